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
import java.net.http.HttpClient;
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
    /** Enough to fill the memory for answers with one large value each. */
    private static final int CONNECTIONS = 12;
    private static final GetValueRequest GET = GetValueRequest.newBuilder().setKey("large").build();

    @TempDir Path folder;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private WholeMember member;

    @BeforeEach
    void start() throws StartException {
        member = new WholeMember(folder);
        ValueServiceGrpc.newBlockingStub(member.channel).putValue(PutValueRequest.newBuilder().setKey("large")
                .setValue(ByteString.copyFrom(new byte[LARGE])).build());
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

    /** Sends these calls in a stream, and reads no response yet. */
    private static Received<ExchangeCallsResponse> sendUnread(ManagedChannel channel, int calls,
            String method, ByteString request) {
        var responses = new Received<ExchangeCallsResponse>(false);
        var requests = CallServiceGrpc.newStub(channel).exchangeCalls(responses);
        for (int i = 0; i < calls; i++) {
            requests.onNext(ExchangeCallsRequest.newBuilder().setCallId(i).setMethod(method)
                    .setRequest(request).build());
        }
        return responses;
    }

    private void readWhileMemoryIsShort() {
        await().atMost(Cluster.PATIENCE).until(() -> member.api().unsentBytes() > 9 * LARGE);
        var values = ValueServiceGrpc.newBlockingStub(member.channel).withDeadlineAfter(1, TimeUnit.MINUTES);
        for (int i = 0; i < 5; i++) {
            assertThat(values.getValue(GET).getValue().getValue().size()).isEqualTo(LARGE);
        }
    }

    @Test
    void unreadResponsesMakeWayForOtherClients() {
        for (int i = 0; i < CONNECTIONS; i++) {
            sendUnread(connect(), 8, "ValueService/GetValue", GET.toByteString());
        }

        readWhileMemoryIsShort();
    }

    @Test
    void aStreamStaysIfTheOtherCallsOfItsConnectionFreeTheMemory() {
        int puts = 10_000; // their responses exceed the window
        ManagedChannel first = connect();
        Received<ExchangeCallsResponse> responses = sendUnread(first, puts, "ValueService/PutValue",
                PutValueRequest.newBuilder().setKey("short").build().toByteString());
        await().atMost(Cluster.PATIENCE).until(() -> member.api().unsentBytes() > 0);
        ValueServiceGrpc.newStub(first).getValue(GET, new Received<>(false));
        await().atMost(Cluster.PATIENCE).until(() -> member.api().unsentBytes() > LARGE);
        for (int i = 1; i < CONNECTIONS; i++) {
            ValueServiceGrpc.newStub(connect()).getValue(GET, new Received<>(false));
        }

        readWhileMemoryIsShort();

        responses.read(puts);
        for (int i = 0; i < puts; i++) {
            responses.next();
        }
    }

    @Test
    void streamsEndIfTheirUnreadRequestsExceedTheLimit() {
        int streams = 3 * CallLimits.DEFAULT.requestBytesMax() / LARGE;
        for (int i = 0; i < streams; i++) {
            sendUnread(connect(), 2_000, "m".repeat(500), ByteString.EMPTY);
        }

        try (HttpClient http = HttpClient.newHttpClient()) {
            await().atMost(Cluster.PATIENCE)
                    .untilAsserted(() -> assertThat(MetricsDocumentTest.scrape(http, member.node))
                            .containsPattern("synod_calls_refused_total.*RESOURCE_EXHAUSTED"));
        }
    }
}
