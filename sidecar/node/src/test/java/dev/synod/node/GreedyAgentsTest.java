package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.rpc.CallLimits;
import io.grpc.ManagedChannel;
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

/** Clients on the port for agents that do not read their streams of calls. */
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

    /** Sends these calls in a stream of a new connection, and reads no response. */
    private void sendUnread(int calls, String method, ByteString request) {
        channels.add(NettyChannelBuilder.forAddress("127.0.0.1", member.ports().ofPeers())
                .flowControlWindow(WINDOW_BYTES).usePlaintext().build());
        var requests = CallServiceGrpc.newStub(channels.getLast())
                .exchangeCalls(new Received<ExchangeCallsResponse>(false));
        for (int i = 0; i < calls; i++) {
            requests.onNext(ExchangeCallsRequest.newBuilder().setCallId(i).setMethod(method)
                    .setRequest(request).build());
        }
    }

    @Test
    void unreadResponsesMakeWayForOtherClients() {
        var values = ValueServiceGrpc.newBlockingStub(member.channel).withDeadlineAfter(1, TimeUnit.MINUTES);
        values.putValue(PutValueRequest.newBuilder().setKey("large")
                .setValue(ByteString.copyFrom(new byte[LARGE])).build());
        GetValueRequest get = GetValueRequest.newBuilder().setKey("large").build();
        for (int i = 0; i < 12; i++) {
            sendUnread(8, "ValueService/GetValue", get.toByteString());
        }
        await().atMost(Cluster.PATIENCE).until(() -> member.api().unsentBytes() > 9 * LARGE);

        for (int i = 0; i < 5; i++) {
            assertThat(values.getValue(get).getValue().getValue().size()).isEqualTo(LARGE);
        }
    }

    @Test
    void streamsEndIfTheirUnreadRequestsExceedTheLimit() {
        int streams = 3 * CallLimits.DEFAULT.requestBytesMax() / LARGE;
        for (int i = 0; i < streams; i++) {
            sendUnread(2_000, "m".repeat(500), ByteString.EMPTY);
        }

        await().atMost(Cluster.PATIENCE)
                .untilAsserted(() -> assertThat(MetricsDocumentTest.scrapeNames(member.node))
                        .containsPattern("synod_calls_refused_total.*RESOURCE_EXHAUSTED"));
    }
}
