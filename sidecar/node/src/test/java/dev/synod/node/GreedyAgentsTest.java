package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.PutValueResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.rpc.CallLimits;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients on the port for agents that do not read their responses. */
@Tag("whole")
@Timeout(120)
final class GreedyAgentsTest {
    private static final int LARGE = 1_000_000;
    private static final int WINDOW_BYTES = 65_535;

    @TempDir Path folder;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private WholeMember member;

    @BeforeEach
    void start() throws StartException {
        member = new WholeMember(folder);
    }

    @AfterEach
    void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        member.close();
    }

    private ManagedChannel connect() {
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", member.ports().ofPeers())
                .flowControlWindow(WINDOW_BYTES).usePlaintext().build());
        return channels.getLast();
    }

    /** The limits of the peer port count single calls. */
    @Test
    void aStreamOfCallsIsRefused() {
        var responses = new Received<ExchangeCallsResponse>();

        CallServiceGrpc.newStub(connect()).exchangeCalls(responses);

        assertThat(Status.fromThrowable(responses.error()).getCode()).isEqualTo(Status.Code.UNIMPLEMENTED);
    }

    @Test
    void unreadResponsesMakeWayForOtherClients() {
        var values = ValueServiceGrpc.newBlockingStub(member.channel).withDeadlineAfter(1, TimeUnit.MINUTES);
        values.putValue(PutValueRequest.newBuilder().setKey("large")
                .setValue(ByteString.copyFrom(new byte[LARGE])).build());
        GetValueRequest get = GetValueRequest.newBuilder().setKey("large").build();
        for (int i = 0; i < 12; i++) {
            ManagedChannel greedy = connect();
            for (int call = 0; call < 8; call++) {
                var unread = greedy.newCall(ValueServiceGrpc.getGetValueMethod(), CallOptions.DEFAULT);
                unread.start(new ClientCall.Listener<>() {}, new Metadata());
                unread.sendMessage(get);
                unread.halfClose();
            }
        }
        await().atMost(Cluster.PATIENCE).until(() -> member.api().unsentBytes() > 9 * LARGE);

        for (int i = 0; i < 5; i++) {
            assertThat(values.getValue(get).getValue().getValue().size()).isEqualTo(LARGE);
        }
    }

    @Test
    void largeWritesOfManyAgentsAreAllStored() {
        var request = PutValueRequest.newBuilder().setKey("large")
                .setValue(ByteString.copyFrom(new byte[LARGE])).build();
        List<Received<PutValueResponse>> writes = new ArrayList<>();
        for (int agent = 0; agent < 10; agent++) {
            var values = ValueServiceGrpc.newStub(connect()).withDeadlineAfter(1, TimeUnit.MINUTES);
            for (int i = 0; i < 3; i++) {
                writes.add(new Received<>());
                values.putValue(request, writes.getLast());
            }
        }

        assertThat(writes).map(Received::any).hasOnlyElementsOfType(PutValueResponse.class);
    }

    @Test
    void streamsEndIfTheirUnreadRequestsExceedTheLimit() {
        int streams = 3 * CallLimits.DEFAULT.requestBytesMax() / LARGE;
        for (int i = 0; i < streams; i++) {
            var requests = HoldServiceGrpc.newStub(connect()).hold(new Received<HoldResponse>(false));
            requests.onNext(HoldRequest.newBuilder().setOpen(HoldRequest.Open.getDefaultInstance()).build());
            for (int id = 1; id <= 3_000; id++) { // their errors are enough to stop the stream
                requests.onNext(HoldRequest.newBuilder()
                        .setHold(HoldRequest.Hold.newBuilder().setId(id).setLock("!".repeat(500))).build());
            }
        }

        await().atMost(Cluster.PATIENCE)
                .untilAsserted(() -> assertThat(MetricsDocumentTest.scrapeNames(member.node))
                        .containsPattern("synod_calls_refused_total.*RESOURCE_EXHAUSTED"));
    }
}
