package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.Shown;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.tls.PeerRole;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** An agent that cannot use its members says why. */
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class AgentOutageTest {
    @TempDir Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<AutoCloseable> started = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // each test starts it
    private AgentNode agent;
    private AgentLog log = new AgentLog();

    @AfterEach
    void stop() throws Exception {
        http.close();
        for (AutoCloseable next : started.reversed()) {
            next.close();
        }
    }

    private static Settings settings(String members) throws StartException {
        return Cluster.settings(Path.of("unused"), "agent").with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, members);
    }

    private void start(Settings settings) throws StartException {
        log = new AgentLog();
        agent = AgentNode.start(settings, (code, message, cause) -> fail(message));
        started.add(agent);
    }

    private String get(int port, String path) throws Exception {
        var response =
                http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                        BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private String probe(String path) throws Exception {
        return get(agent.ports().ofProbes(), path);
    }

    private void awaitProbe(String path, String pattern) {
        await().atMost(Cluster.PATIENCE)
                .untilAsserted(() -> assertThat(probe(path)).containsPattern(pattern));
    }

    /** The error of a read with a deadline. A busy machine may deliver it too late, so it is repeated. */
    private Shown errorOfRead() {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", agent.ports().ofNative()).usePlaintext().build();
        started.add(channel::shutdownNow);
        return await().atMost(Cluster.PATIENCE).until(
                () -> Shown.of(() -> ValueServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(500, TimeUnit.MILLISECONDS)
                        .getValue(GetValueRequest.newBuilder().setKey("a").build())),
                shown -> shown.code() != Status.Code.DEADLINE_EXCEEDED);
    }

    private String ask(String word) throws IOException {
        try (var socket =
                new Socket(InetAddress.getLoopbackAddress(), agent.ports().port(Setting.LISTEN_ZOOKEEPER))) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void aRefusedConnectionIsReportedOnEveryPortOfThePod() throws Exception {
        var unused = new Socket(); // bound, so that nothing else listens there
        started.add(unused);
        unused.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        String member = "127.0.0.1:" + unused.getLocalPort();
        String reason = member + ": the connection was refused";

        start(settings(member));

        awaitProbe("/healthz/started", "^503 starting: this agent reaches no member");
        awaitProbe("/healthz/ready?or=started", "^503 starting: this agent reaches no member");
        awaitProbe("/healthz/ready", "^503 not ready: this agent reaches no member");
        log.awaitReason(unused.getLocalPort(), "the connection was refused");
        awaitProbe("/metrics", "synod_agent_failures_total.reason=\"refused\". [1-9]");
        assertThat(probe("/metrics")).contains("\nsynod_agent_connected 0");
        assertThat(probe("/healthz/live")).startsWith("200");
        Shown shown = errorOfRead();
        assertThat(shown.reason()).isEqualTo("SIDECAR_UNAVAILABLE");
        assertThat(shown.text()).contains(reason);
        assertThat(get(agent.ports().ofHttp(), "/v1/values/a")).startsWith("503").contains(reason);
        assertThat(ask("ruok")).isEqualTo("imok");
        assertThat(ask("srvr\n")).contains("not currently serving");
    }

    @Test
    void aCertificateOfAnotherClusterIsReported() throws Exception {
        var own = new Certificates(Files.createDirectory(folder.resolve("own")));
        var other = new Certificates(Files.createDirectory(folder.resolve("other")));
        var cluster = new Cluster(folder, 1, own.issue(PeerRole.MEMBER));
        started.add(cluster);
        int port = cluster.nodes.getFirst().ports().ofPeers();
        Settings settings = settings("127.0.0.1:" + port);

        for (var files : List.of(other.issue(PeerRole.AGENT), own.issue(PeerRole.OPERATOR))) {
            start(LoopbackMember.secured(settings, files));
            log.awaitReason(port, "a certificate was not accepted");
            assertThat(probe("/healthz/started")).startsWith("503");
        }
    }

    @Test
    void anAgentStartsWhileItsClusterHasNoQuorumAndStaysStartedWithoutMembers() throws Exception {
        int port;
        try (var member = new WholeMember(Form.MEMBER, folder, 3)) {
            port = member.ports().ofPeers();
            start(settings("127.0.0.1:" + port));

            awaitProbe("/healthz/started", "^200");
            log.awaitReason(port, "it is not ready");
            awaitProbe("/healthz/ready", "^503");
            awaitProbe("/healthz/ready?or=started", "^200");
            assertThat(errorOfRead().reason()).isEqualTo("NO_LEADER");
        }

        log.awaitReason(port, "refused");
        awaitProbe("/healthz/ready", "^503");
        assertThat(probe("/healthz/started")).startsWith("200");
    }
}
