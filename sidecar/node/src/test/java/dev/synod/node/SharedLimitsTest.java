package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetLockResponse;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ReadOptions;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.job.JobRecord;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.Shown;
import dev.synod.node.rpc.CallLimits;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One client fills a limit of a real member, directly or through an agent, and others are still served. */
@Tag("whole")
@Timeout(300)
final class SharedLimitsTest {
    @TempDir Path folder;
    private final List<ManagedChannel> channels = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // each test starts it
    private WholeMember member;

    private void start(Form form) throws StartException {
        member = new WholeMember(form, folder, 1);
    }

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        member.close();
    }

    private ManagedChannel connect(Ports to) {
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", to.ofNative()).usePlaintext().build());
        return channels.getLast();
    }

    private static AcquireLockRequest.Builder acquire(AttachedSession session, String name, String owner) {
        return AcquireLockRequest.newBuilder().setSessionId(session.id()).setName(name).setOwnerId(owner);
    }

    private static void release(ManagedChannel over, AttachedSession session, String name, long token) {
        LockServiceGrpc.newBlockingStub(over).releaseLock(ReleaseLockRequest.newBuilder()
                .setSessionId(session.id()).setName(name).setOwnerId("holder").setFencingToken(token)
                .build());
    }

    private static long lock(ManagedChannel over, AttachedSession session, String name) {
        AcquireLockResponse granted =
                LockServiceGrpc.newBlockingStub(over).acquireLock(acquire(session, name, "holder").build());
        assertThat(granted.getAcquired()).isTrue();
        return granted.getFencingToken();
    }

    private static Received<WatchLockResponse> watch(ManagedChannel over) {
        var watch = new Received<WatchLockResponse>();
        LockServiceGrpc.newStub(over).watchLock(WatchLockRequest.newBuilder().setName("watched")
                .setBookmarkInterval(Durations.fromSeconds(600)).build(),
                watch);
        return watch;
    }

    /** New clients of the same sidecar, and of the member itself, can make calls of every kind. */
    private void assertOthersAreServed() {
        for (Ports ports : List.of(member.ports(), member.node.ports())) {
            ManagedChannel other = connect(ports);
            AttachedSession session = WholeMember.session(other);
            long token = lock(other, session, "other");
            assertThat(watch(other).next().hasState()).isTrue();
            assertThat(LockServiceGrpc.newBlockingStub(other)
                    .getLock(GetLockRequest.newBuilder().setName("other").build()).getLock().getHoldersList())
                    .hasSize(1);
            ValueServiceGrpc.newBlockingStub(other).putValue(PutValueRequest.newBuilder().setKey("other")
                    .setValue(ByteString.copyFrom(new byte[1_000_000])).build());
            session.heartbeat(1);
            assertThat(session.reply().getSequence()).isEqualTo(1);
            release(other, session, "other", token);
        }
    }

    private static void awaitRefusal(List<? extends Received<?>> calls) {
        Object first = await().atMost(Cluster.PATIENCE).until(
                () -> calls.stream().map(Received::arrived).filter(Objects::nonNull).findFirst().orElse(null),
                Objects::nonNull);
        assertThat(Shown.of((Throwable) first).reason()).isEqualTo("OVERLOADED");
    }

    @ParameterizedTest
    @EnumSource
    void largeRequestsThatWaitForALockLeaveMemoryForOthersAndForTheRelease(Form form) throws Exception {
        start(form);
        ManagedChannel greedy = connect(member.ports());
        AttachedSession session = WholeMember.session(greedy);
        long token = lock(greedy, session, "taken");
        int owners = 0;
        for (int bytes : new int[] {60_000, 4_000, 200, 0}) {
            var padding = UnknownFieldSet.newBuilder().addField(99, UnknownFieldSet.Field.newBuilder()
                    .addLengthDelimited(ByteString.copyFrom(new byte[bytes])).build()).build();
            List<Received<AcquireLockResponse>> waits = new ArrayList<>();
            for (int i = 0; i < (bytes == 60_000 ? 150 : 40); i++) {
                waits.add(new Received<>());
                LockServiceGrpc.newStub(greedy).acquireLock(acquire(session, "taken", "o" + ++owners)
                        .setWaitForever(Empty.getDefaultInstance()).setUnknownFields(padding).build(),
                        waits.getLast());
            }
            awaitRefusal(waits);
        }

        assertOthersAreServed();
        release(greedy, session, "taken", token);
    }

    /** Fills the places for reads with some that never end. */
    private ManagedChannel waitForTheFuture() {
        ManagedChannel greedy = connect(member.ports());
        var request = GetLockRequest.newBuilder().setName("any")
                .setRead(ReadOptions.newBuilder().setAtLeastRevision(1L << 60)).build();
        List<Received<GetLockResponse>> reads =
                Stream.generate(Received<GetLockResponse>::new).limit(CallLimits.CALLS_OF_KIND_MAX + 1)
                        .toList();
        reads.forEach(read -> LockServiceGrpc.newStub(greedy).withDeadlineAfter(1, TimeUnit.DAYS)
                .getLock(request, read));
        awaitRefusal(reads);
        return greedy;
    }

    @ParameterizedTest
    @EnumSource
    void readsOfAFutureRevisionLeavePlacesForOthersAndEndWithTheirClient(Form form) throws Exception {
        start(form);
        waitForTheFuture().shutdownNow();
        await().atMost(Cluster.PATIENCE).until(() -> member.api().status().join().calls() == 0);

        waitForTheFuture();

        assertOthersAreServed();
    }

    @Test
    void watchesOfJobsLeaveAllPlacesToTheOtherWatchesOfTheirClient() throws Exception {
        start(Form.MEMBER);
        var ofJob = WatchValuesRequest.newBuilder()
                .setRange(KeyRange.newBuilder().setKey(JobRecord.KEY_PREFIX + "report")).build();
        Function<ManagedChannel, Received<WatchValuesResponse>> watchJob = channel -> {
            var received = new Received<WatchValuesResponse>();
            ValueServiceGrpc.newStub(channel).watchValues(ofJob, received);
            return received;
        };
        int each = CallLimits.DEFAULT.watchesMax() / 2;
        for (int open = 0; open < CallLimits.CALLS_OF_KIND_MAX; open += each) {
            ManagedChannel client = connect(member.node.ports());
            Stream.generate(() -> watchJob.apply(client)).limit(each).toList().forEach(Received::next);
        }
        assertThat(Shown.of(watchJob.apply(channels.getFirst()).error()).reason()).isEqualTo("OVERLOADED");

        for (ManagedChannel client : channels) {
            Stream.generate(() -> watch(client)).limit(each / 2).toList().forEach(Received::next);
        }
    }

    @ParameterizedTest
    @EnumSource
    void watchesOfManyConnectionsLeavePlacesForOthers(Form form) throws Exception {
        start(form);
        int each = CallLimits.DEFAULT.watchesMax() / 2;
        for (int open = 0; open < CallLimits.CALLS_OF_KIND_MAX; open += each) {
            ManagedChannel greedy = connect(member.ports());
            Stream.generate(() -> watch(greedy)).limit(each).toList().forEach(Received::next);
        }
        assertThat(Shown.of(watch(channels.getFirst()).error()).reason()).isEqualTo("OVERLOADED");

        assertOthersAreServed();
    }
}
