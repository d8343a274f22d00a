package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.core.SharedLimit;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class PartialRequestsTest {
    private static final int LARGE = 100_000;

    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private PartialRequests requests = new PartialRequests(LARGE, Duration.ofDays(1), eventLoop::add);
    private final List<String> refused = new ArrayList<>();
    /** Delivers the request of the last call. */
    private Runnable deliver;

    private ServerStreamTracer call() {
        return call(MethodType.UNARY);
    }

    private ServerStreamTracer call(MethodType type) {
        return call(type, "one");
    }

    private ServerStreamTracer call(MethodType type, String client) {
        ServerStreamTracer tracer = requests.newServerStreamTracer("service/method", new Metadata());
        tracer.filterContext(Context.ROOT)
                .run(() -> deliver =
                        PartialRequests.onRefused(type, List.of(client), why -> refused.add(client)));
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

        assertThat(refused).hasSize(1);
        assertThat(requests.bytes()).isZero();
    }

    @Test
    void aRequestWhoseLastBytesExceedTheSpaceIsNotRefusedBecauseItMayHaveBeenApplied() {
        ServerStreamTracer call = call();
        call.inboundWireSize(LARGE + 1);
        call.inboundMessageRead(0, LARGE + 1, LARGE);
        deliver.run();
        runEventLoop();

        assertThat(refused).isEmpty();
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
    void streamsOfTheClientThatUsesTheMostEndForTheRequestOfAnother() {
        for (int i = 0; i < 20; i++) {
            call(MethodType.BIDI_STREAMING, "greedy").inboundWireSize(LARGE / 10);
        }
        call(MethodType.UNARY, "other").inboundWireSize(LARGE / 2);
        runEventLoop();

        assertThat(refused).isNotEmpty().containsOnly("greedy");
        assertThat(requests.bytes()).isLessThanOrEqualTo(SharedLimit.withReserve(2 * LARGE));
    }

    @Test
    void stalledRequestsOfManySmallClientsMakeWayForALargerOne() {
        requests = new PartialRequests(LARGE, Duration.ZERO, eventLoop::add);
        for (int i = 0; i < 20; i++) {
            call(MethodType.BIDI_STREAMING, "stalled " + i).inboundWireSize(LARGE / 10);
        }
        call(MethodType.UNARY, "other").inboundWireSize(LARGE / 5);
        runEventLoop();

        assertThat(refused).containsExactly("stalled 0", "stalled 1");
    }

    @Test
    void mediumRequestsGetTwiceTheSpaceAndSmallOnesAreNeverRefused() {
        for (int i = 0; i < 5; i++) {
            call().inboundWireSize(LARGE / 2);
        }
        call().inboundWireSize(1_000);
        runEventLoop();

        assertThat(refused).hasSize(1);
        assertThat(requests.bytes()).isEqualTo(2 * LARGE);
    }
}
