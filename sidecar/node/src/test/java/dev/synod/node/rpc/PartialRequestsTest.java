package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.front.grpc.Shown;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PartialRequestsTest {
    private static final int LARGE = 100_000;

    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private final RequestTurns turns = new RequestTurns(LARGE, eventLoop::add);
    private PartialRequests requests = new PartialRequests(turns, LARGE, Duration.ofDays(1), eventLoop::add);
    private final List<String> refused = new ArrayList<>();
    private final List<Shown> errors = new ArrayList<>();
    /** Those of the last call. */
    private PartialRequests.Progress progress;
    private Context context;

    private ServerStreamTracer call() {
        return call(MethodType.UNARY, "one");
    }

    private ServerStreamTracer call(MethodType type, String client) {
        ServerStreamTracer tracer = requests.newServerStreamTracer("service/method", new Metadata());
        context = tracer.filterContext(Context.ROOT);
        tracer.serverCallStarted(new ServerStreamTracer.ServerCallInfo<PutValueRequest, PutValueResponse>() {
            @Override
            public MethodDescriptor<PutValueRequest, PutValueResponse> getMethodDescriptor() {
                return ValueServiceGrpc.getPutValueMethod().toBuilder().setType(type).build();
            }

            @Override
            public Attributes getAttributes() {
                return Attributes.EMPTY;
            }

            @Override
            public String getAuthority() {
                return "localhost";
            }
        });
        context.run(() -> progress = PartialRequests.onRefused(List.of(client), why -> {
            refused.add(client);
            errors.add(Shown.of(why));
        }));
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

    @ParameterizedTest
    @CsvSource({"UNARY, false", "SERVER_STREAMING, false", "BIDI_STREAMING, true"})
    void onlyAStreamOfRequestsMayHaveBeenAppliedAndIsReset(MethodType type, boolean isStream) {
        call(type, "one").inboundWireSize(LARGE + 1);
        runEventLoop();

        assertThat(errors).map(Shown::reason).containsExactly("OVERLOADED");
        assertThat(errors.getFirst().metadata().containsKey("maybe_applied")).isEqualTo(isStream);
        assertThat(context.isCancelled()).isEqualTo(isStream);
    }

    @Test
    void aRequestWhoseLastBytesExceedTheSpaceIsNotRefusedBecauseItMayHaveBeenApplied() {
        ServerStreamTracer call = call();
        call.inboundWireSize(LARGE + 1);
        call.inboundMessageRead(0, LARGE + 1, LARGE);
        progress.delivered();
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

        progress.delivered();

        assertThat(requests.bytes()).isZero();
    }

    @Test
    void streamsOfTheClientThatUsesTheMostEndForTheRequestOfAnother() {
        for (int i = 0; i < 20; i++) {
            call(MethodType.BIDI_STREAMING, "greedy").inboundWireSize(LARGE / 10);
        }
        call(MethodType.UNARY, "other").inboundWireSize(LARGE / 4);
        runEventLoop();

        assertThat(refused).isNotEmpty().containsOnly("greedy");
        assertThat(requests.bytes()).isLessThanOrEqualTo(SharedLimit.withReserve(LARGE));
    }

    @Test
    void stalledRequestsOfManySmallClientsMakeWayForALargerOne() {
        requests = new PartialRequests(turns, LARGE, Duration.ZERO, eventLoop::add);
        for (int i = 0; i < 10; i++) {
            call(MethodType.BIDI_STREAMING, "stalled " + i).inboundWireSize(LARGE / 10);
        }
        call(MethodType.UNARY, "other").inboundWireSize(LARGE / 5);
        runEventLoop();

        assertThat(refused).containsExactly("stalled 0", "stalled 1");
    }

    @Test
    void smallRequestsAreNeverRefused() {
        for (int i = 0; i < 3; i++) {
            call().inboundWireSize(LARGE / 2);
        }
        call().inboundWireSize(1_000);
        runEventLoop();

        assertThat(refused).hasSize(1);
        assertThat(requests.bytes()).isEqualTo(LARGE);
    }
}
