package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class PartialRequestsTest {
    private static final int LARGE = 100_000;

    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private final PartialRequests requests = new PartialRequests(LARGE, eventLoop::add);
    private int refused;
    /** Delivers the request of the last call. */
    private Runnable deliver;

    private ServerStreamTracer call() {
        return call(MethodType.UNARY);
    }

    private ServerStreamTracer call(MethodType type) {
        ServerStreamTracer tracer = requests.newServerStreamTracer("service/method", new Metadata());
        tracer.filterContext(Context.ROOT)
                .run(() -> deliver = PartialRequests.onRefused(type, why -> refused++));
        return tracer;
    }

    private void runEventLoop() {
        for (Runnable next = eventLoop.poll(); next != null; next = eventLoop.poll()) {
            next.run();
        }
    }

    @Test
    void aRequestWithoutSpaceIsRefusedAndGivesBackWhatItTook() {
        call().inboundWireSize(LARGE + 1);
        runEventLoop();

        assertThat(refused).isEqualTo(1);
        assertThat(requests.bytes()).isZero();
    }

    @Test
    void aRequestWhoseLastBytesExceedTheSpaceIsNotRefusedBecauseItMayHaveBeenApplied() {
        ServerStreamTracer call = call();
        call.inboundWireSize(LARGE + 1);
        call.inboundMessageRead(0, LARGE + 1, LARGE);
        deliver.run();
        runEventLoop();

        assertThat(refused).isZero();
        assertThat(requests.bytes()).isZero();
    }

    @Test
    void aWholeRequestCountsUntilItIsDelivered() {
        ServerStreamTracer call = call();
        call.inboundWireSize(LARGE);
        call.inboundMessageRead(0, LARGE, LARGE);
        assertThat(requests.bytes()).isEqualTo(LARGE);

        deliver.run();

        assertThat(requests.bytes()).isZero();
    }

    @Test
    void aStreamOfRequestsOnlyEndsForALargeOne() {
        for (int i = 0; i < 5; i++) {
            call(MethodType.BIDI_STREAMING).inboundWireSize(LARGE / 2);
        }
        call(MethodType.BIDI_STREAMING).inboundWireSize(LARGE);
        runEventLoop();

        assertThat(refused).isEqualTo(1);
        assertThat(requests.bytes()).isEqualTo(5 * LARGE / 2);
    }

    @Test
    void mediumRequestsGetTwiceTheSpaceAndSmallOnesAreNeverRefused() {
        for (int i = 0; i < 5; i++) {
            call().inboundWireSize(LARGE / 2);
        }
        call().inboundWireSize(1_000);
        runEventLoop();

        assertThat(refused).isEqualTo(1);
        assertThat(requests.bytes()).isEqualTo(2 * LARGE + 1_000);
    }
}
