package dev.synod.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.Form;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(60)
@ParameterizedClass
@EnumSource(Form.class)
class CallLimitsTest {
    private static final int LARGE = 1_000_000;
    private static final int WAITS_MAX = 3;
    private static final int CALLS_MAX = 64;
    private static final Duration UNREAD_MAX = Duration.ofMillis(200);

    private final ServedCoordinator served;

    CallLimitsTest(Form form) {
        served = new ServedCoordinator(form,
                ApiSettings.of("c", "m", null).with(new CallLimits(1_024, 2_048, 32,
                        256, WAITS_MAX, CALLS_MAX, 1_000, 4 << 20, 8 << 20, 4 << 20, 8 << 20, 4 << 20,
                        UNREAD_MAX)));
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private Received<AcquireLockResponse> acquire(AttachedSession session, String owner) {
        var received = new Received<AcquireLockResponse>();
        LockServiceGrpc.newStub(served.channel).acquireLock(AcquireLockRequest.newBuilder().setName("orders")
                .setSessionId(session.id()).setOwnerId(owner)
                .setWaitForever(Empty.getDefaultInstance()).build(), received);
        return received;
    }

    @Test
    void manyWaitingCallsDoNotPreventTheReleaseOfTheLock() {
        AttachedSession session = served.session("a");
        long token = acquire(session, "first").next().getFencingToken();
        List<Received<AcquireLockResponse>> waiting = new ArrayList<>();
        for (int i = 0; i < WAITS_MAX; i++) {
            waiting.add(acquire(session, "owner-" + i));
        }

        Shown refused = Shown.of(acquire(session, "one too many").error());

        assertThat(refused.reason()).isEqualTo("CONNECTION_LIMIT");
        assertThat(refused.text()).contains("3 open calls that wait for locks");
        served.locks()
                .releaseLock(ReleaseLockRequest.newBuilder().setName("orders").setSessionId(session.id())
                        .setOwnerId("first").setFencingToken(token).build());
        assertThat(waiting.getFirst().next().getAcquired()).isTrue();
    }

    private static Received<GetValueResponse> get(ManagedChannel over, boolean reads) {
        var received = new Received<GetValueResponse>(reads);
        ValueServiceGrpc.newStub(over).getValue(GetValueRequest.newBuilder().setKey("large").build(),
                received);
        return received;
    }

    private void putLargeValue() {
        served.values().putValue(PutValueRequest.newBuilder().setKey("large")
                .setValue(ByteString.copyFrom(new byte[LARGE])).build());
    }

    /**
     * Four clients read the large value, and there is memory for three. Each reads at most 16 KiB in 5 ms, so
     * it needs longer than {@link #UNREAD_MAX}. They run on the event loop of the sidecar, so a busy machine
     * cannot delay them alone.
     */
    private void assertSlowReadersAreServed(Runnable afterTwentyReads) {
        putLargeValue();
        var reads = new AtomicInteger();
        List<ManagedChannel> slow = Stream.generate(() -> served.connect(16_384, new ChannelDuplexHandler() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object bytes) {
                context.executor().schedule(() -> context.fireChannelRead(bytes).fireChannelReadComplete(), 5,
                        TimeUnit.MILLISECONDS);
                if (served.sidecar.unsentBytes() > 3 * LARGE && reads.incrementAndGet() == 20) {
                    afterTwentyReads.run();
                }
            }
        })).limit(4).toList();

        List<Received<GetValueResponse>> answers = slow.stream().map(over -> get(over, true)).toList();

        answers.forEach(answer -> assertThat(answer.next().getValue().getValue().size()).isEqualTo(LARGE));
        assertThat(reads).as("reads while the memory was full").hasValueGreaterThan(20);
    }

    @Test
    void aClientThatReadsSlowlyKeepsItsAnswerWhileOthersWait() {
        assertSlowReadersAreServed(() -> {});
    }

    @Test
    void aPauseOfTheSidecarDoesNotCountAgainstItsClients() {
        assertSlowReadersAreServed(() -> {
            long endNanos = System.nanoTime() + 2 * UNREAD_MAX.toNanos();
            while (System.nanoTime() - endNanos < 0) {
                LockSupport.parkNanos(endNanos - System.nanoTime());
            }
        });
    }

    @Test
    void answersOfClientsThatReadNothingGiveTheirSpaceToThoseOfOthers() {
        putLargeValue();
        List<Received<GetValueResponse>> unread = new ArrayList<>();
        for (int connection = 0; connection < 4; connection++) {
            ManagedChannel greedy = served.connect();
            for (int i = 0; i < 6; i++) { // more than there is space for, so some always wait
                unread.add(get(greedy, false));
            }
        }
        await().until(() -> served.sidecar.unsentBytes() > 3 * LARGE / 2);

        for (int i = 0; i < 5; i++) {
            assertThat(get(served.channel, true).next().getValue().getValue().size()).isEqualTo(LARGE);
        }

        List<Shown> refused = new ArrayList<>();
        await().until(() -> {
            unread.stream().map(Received::arrived).filter(Throwable.class::isInstance)
                    .map(error -> Shown.of((Throwable) error)).forEach(refused::add);
            return refused.stream().anyMatch(shown -> shown.text().contains("has not read earlier answers"));
        });
    }

    @Test
    void waitingWatchesOfAClientThatReadsNothingEndInsteadOfTakingTheSpaceAgain() {
        List<Received<WatchValuesResponse>> watches = new ArrayList<>();
        for (int connection = 0; connection < 4; connection++) {
            var frozen = ValueServiceGrpc.newStub(served.connect());
            for (int i = 0; i < 10; i++) {
                watches.add(new Received<>(false));
                frozen.watchValues(WatchValuesRequest.newBuilder()
                        .setRange(KeyRange.newBuilder().setKey("large")).build(), watches.getLast());
                watches.getLast().read(1);
                watches.getLast().next();
            }
        }
        putLargeValue();

        await().until(() -> {
            assertThat(get(served.channel, true).next().getValue().getValue().size()).isEqualTo(LARGE);
            return watches.stream().map(Received::arrived).filter(Throwable.class::isInstance)
                    .anyMatch(error -> Shown.of((Throwable) error).text().contains("has not read earlier"));
        });
    }

    @Test
    void watchesThatFillTheCallsOfAllConnectionsLeaveRoomForSessionsWritesAndLocks() {
        AttachedSession session = served.session("a");
        acquire(session, "first").next();
        CreateSessionResponse other =
                served.sessions().createSession(CreateSessionRequest.newBuilder()
                        .setTtl(Durations.fromSeconds(60)).build());
        List<Received<?>> watches = new ArrayList<>();
        for (int i = 0; i <= CALLS_MAX; i++) {
            var watch = new Received<dev.synod.coordination.v1.WatchLockResponse>();
            LockServiceGrpc.newStub(served.channel).watchLock(dev.synod.coordination.v1.WatchLockRequest
                    .newBuilder().setName("orders").build(), watch);
            watches.add(watch);
        }

        assertThat(watches.stream().map(Received::any).filter(Throwable.class::isInstance).map(
                error -> Shown.of((Throwable) error).reason())).isNotEmpty().containsOnly("OVERLOADED");
        served.attach(served.channel, other).received().next();
        served.values().putValue(PutValueRequest.newBuilder().setKey("written").build());
        assertThat(served.locks().acquireLock(AcquireLockRequest.newBuilder().setName("free")
                .setSessionId(session.id()).setOwnerId("next").build()).getAcquired()).isTrue();
    }

    /**
     * Starts 40 calls, and sends nothing before the last one has started. Otherwise, a busy machine could
     * send and serve each of them before the next one starts.
     */
    private <T> List<Received<T>> allAtOnce(BiConsumer<Integer, Received<T>> start) {
        var started = new CompletableFuture<Void>();
        served.loop().execute(started::join); // it also sends what the clients of these tests write
        List<Received<T>> answers = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            var received = new Received<T>();
            start.accept(i, received);
            answers.add(received);
        }
        started.complete(null);
        return answers;
    }

    @Test
    void largeRequestsThatArriveAllAtOnceAreServedInTurn() {
        var padding = Field.newBuilder().addLengthDelimited(ByteString.copyFrom(new byte[LARGE])).build();
        var request = PutValueRequest.newBuilder().setKey("k") // such large values would fill the state
                .setUnknownFields(UnknownFieldSet.newBuilder().addField(999, padding).build()).build();
        var values = ValueServiceGrpc.newStub(served.channel);

        List<Received<PutValueResponse>> puts = allAtOnce((i, put) -> values.putValue(request, put));

        assertThat(puts).map(Received::any).hasOnlyElementsOfType(PutValueResponse.class);
    }

    @Test
    void clientsThatStopInALargeRequestMakeWayForAnother() throws Exception {
        var request = PutValueRequest.newBuilder().setKey("never")
                .setValue(ByteString.copyFrom(new byte[LARGE])).build();
        List<RawCalls> stalled = new ArrayList<>();
        for (int i = 0; i < CallLimits.DEFAULT.turnBytesMax() / LARGE; i++) {
            stalled.add(new RawCalls(served.port()));
            stalled.getLast().call(ValueServiceGrpc.getPutValueMethod().getFullMethodName(),
                    Arrays.copyOf(RawCalls.framed(request), RequestFrames.FIRST_WINDOW_BYTES), false);
        }
        await().until(() -> served.loop().submit(served.sidecar.common()::openCalls).get() == stalled.size());

        putLargeValue();

        await().untilAsserted(() -> {
            List<Shown> errors = new ArrayList<>();
            for (RawCalls client : stalled) {
                errors.addAll(client.errors());
            }
            assertThat(errors).map(Shown::reason).containsOnly("OVERLOADED");
            assertThat(errors).noneMatch(error -> error.metadata().containsKey("maybe_applied"));
        });
        for (RawCalls client : stalled) {
            client.close();
        }
    }

    @Test
    void largeRequestsToTheHealthServiceTakeTurnsToo() {
        List<Received<HealthCheckResponse>> checks = allAtOnce((i, received) -> HealthGrpc
                .newStub(served.channel).check(
                        HealthCheckRequest.newBuilder().setService("x".repeat(LARGE)).build(), received));

        assertThat(checks).map(check -> Shown.of(check.error()).reason()).containsOnly("REQUEST_TOO_LARGE");
        HealthGrpc.newBlockingStub(served.channel).check(HealthCheckRequest.getDefaultInstance());
    }
}
