package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.rpc.CallLimits;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients of a member that do not read their answers, and other clients at the same time. */
@Tag("whole")
@Timeout(120)
@ParameterizedClass
@EnumSource(Form.class)
final class GreedyClientsTest {
    private static final int LARGE = 1_000_000;

    /**
     * How much a client accepts without reading it. By default, this grows with the speed of the connection.
     */
    private static final int WINDOW_BYTES = 65_535;

    @TempDir Path folder;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Form form;
    private WholeMember member;

    GreedyClientsTest(Form form) {
        this.form = form;
    }

    @BeforeEach
    void start() throws StartException {
        member = new WholeMember(form, folder, 1);
        put("large", LARGE);
    }

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        member.close();
    }

    private ManagedChannel connect() {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", member.ports().ofNative())
                .flowControlWindow(WINDOW_BYTES).usePlaintext().maxInboundMessageSize(8 << 20).build();
        channels.add(channel);
        return channel;
    }

    private ValueServiceGrpc.ValueServiceBlockingStub values() {
        return ValueServiceGrpc.newBlockingStub(member.channel);
    }

    private void put(String key, int bytes) {
        values().putValue(PutValueRequest.newBuilder().setKey(key)
                .setValue(ByteString.copyFrom(new byte[bytes])).build());
    }

    private static GetValueRequest get(String key) {
        return GetValueRequest.newBuilder().setKey(key).build();
    }

    /** Sends reads, but never reads the answers. */
    private static ClientCall<GetValueRequest, GetValueResponse> unread(ManagedChannel over, String key) {
        ClientCall<GetValueRequest, GetValueResponse> call =
                over.newCall(ValueServiceGrpc.getGetValueMethod(), CallOptions.DEFAULT);
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(get(key));
        call.halfClose();
        return call;
    }

    @Test
    void unreadAnswersUseOnlyTheirBudgetAndOtherClientsAreServed() {
        AttachedSession session = WholeMember.session(member.channel);
        ManagedChannel greedy = connect();
        for (int i = 0; i < 1_000; i++) {
            unread(greedy, "large");
        }
        await().atMost(Cluster.PATIENCE).until(() -> openCalls() >= 1_000);

        for (int i = 0; i < 20; i++) {
            assertThat(values().getValue(get("large")).getValue().getValue().size()).isEqualTo(LARGE);
        }

        assertThat(member.api().unsentBytes()).isPositive()
                .isLessThan(CallLimits.DEFAULT.answerBytesMax());
        session.heartbeat(1);
        assertThat(session.reply().getSequence()).isEqualTo(1);
    }

    private int openCalls() {
        return member.api().status().join().calls();
    }

    @Test
    void anAnswerThatHadToWaitComesWhenTheClientReads() {
        ManagedChannel slow = connect();
        AtomicLong bytes = new AtomicLong();
        List<ClientCall<GetValueRequest, GetValueResponse>> calls = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            ClientCall<GetValueRequest, GetValueResponse> call =
                    slow.newCall(ValueServiceGrpc.getGetValueMethod(), CallOptions.DEFAULT);
            call.start(new ClientCall.Listener<>() {
                @Override
                public void onMessage(GetValueResponse response) {
                    bytes.addAndGet(response.getValue().getValue().size());
                }
            }, new Metadata());
            call.sendMessage(get("large"));
            call.halfClose();
            calls.add(call);
        }

        calls.forEach(call -> call.request(2));

        await().atMost(Cluster.PATIENCE).until(() -> bytes.get() == 40L * LARGE);
    }

    @Test
    void aThousandWaitsThatAreGivenUpDoNotCutTheConnection() {
        AttachedSession holder = WholeMember.session(member.channel);
        LockServiceGrpc.newBlockingStub(member.channel).acquireLock(acquire(holder, "holder"));
        ManagedChannel patient = connect();
        AttachedSession session = WholeMember.session(patient);

        for (int i = 0; i < 1_000; i++) {
            var wait = new Received<AcquireLockResponse>();
            LockServiceGrpc.newStub(patient).acquireLock(acquire(session, "owner-" + i), wait);
            wait.cancel();
        }

        session.heartbeat(1);
        assertThat(session.reply().getSequence()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void theCancellationsOfSeveralApplicationsDoNotAddUp() {
        AttachedSession holder = WholeMember.session(member.channel);

        for (int application = 0; application < 60; application++) {
            ManagedChannel impatient = connect();
            List<Received<WatchValuesResponse>> watches =
                    Stream.generate(Received<WatchValuesResponse>::new).limit(200).toList();
            for (Received<WatchValuesResponse> watch : watches) {
                ValueServiceGrpc.newStub(impatient).watchValues(WatchValuesRequest.newBuilder()
                        .setRange(KeyRange.newBuilder().setKey("none")).build(), watch);
            }
            watches.forEach(Received::next);
            impatient.shutdownNow();
        }

        put("after", 1);
        holder.heartbeat(1);
        assertThat(holder.next().hasHeartbeatReply()).as("the session was not attached again").isTrue();
    }

    private static AcquireLockRequest acquire(AttachedSession session, String owner) {
        return AcquireLockRequest.newBuilder().setName("taken").setSessionId(session.id()).setOwnerId(owner)
                .setWaitForever(Empty.getDefaultInstance()).build();
    }

    @Test
    void manyWatchersOfOneKeyAllGetItsLargeValues() {
        AtomicLong events = new AtomicLong();
        AtomicLong started = new AtomicLong();
        List<Throwable> ended = new ArrayList<>();
        int watchers = 20; // a copy of one value for each would exceed the memory for answers
        for (int i = 0; i < watchers; i++) {
            ValueServiceGrpc.newStub(connect()).watchValues(WatchValuesRequest.newBuilder()
                    .setRange(KeyRange.newBuilder().setKey("watched")).build(), new StreamObserver<>() {
                        @Override
                        public void onNext(WatchValuesResponse response) {
                            started.addAndGet(response.hasCreated() ? 1 : 0);
                            events.addAndGet(response.getChanges().getEventsCount());
                        }

                        @Override
                        public void onError(Throwable error) {
                            ended.add(error);
                        }

                        @Override
                        public void onCompleted() {}
                    });
        }
        await().atMost(Cluster.PATIENCE).until(() -> started.get() == watchers);

        put("watched", LARGE);
        put("watched", LARGE);
        put("watched", LARGE);

        await().atMost(Cluster.PATIENCE).until(() -> events.get() == 3L * watchers || !ended.isEmpty());
        assertThat(ended).isEmpty();
    }
}
