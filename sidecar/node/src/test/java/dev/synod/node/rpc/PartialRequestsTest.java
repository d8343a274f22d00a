package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;

final class PartialRequestsTest {
    private static final int LARGE = 100_000;

    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private final PartialRequests requests = new PartialRequests(LARGE, eventLoop::add);
    private int refused;

    private ServerStreamTracer call() {
        ServerStreamTracer tracer = requests.newServerStreamTracer("service/method", new Metadata());
        tracer.filterContext(Context.ROOT).run(() -> PartialRequests.onRefused(() -> refused++));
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
        runEventLoop();

        assertThat(refused).isZero();
        assertThat(requests.bytes()).isZero();
    }
}
