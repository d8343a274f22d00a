package dev.synod.node;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import dev.synod.node.core.StartException;
import dev.synod.node.loop.ThreadPause;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Real agents that campaign for an application. Unless a test sets another TTL, it is longer than the test
 * waits, so that each handover is a deliberate one.
 */
@Tag("whole")
@Timeout(420)
@Execution(ExecutionMode.CONCURRENT)
final class LeaderGateTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String ELECTION = "billing/web";
    private static final Map<Setting, String> SHORT_TTL = Map.of(Setting.LEADER_TTL, "3s");
    private static final Map<Setting, String> ROUTE = Map.of(Setting.LEADER_ROUTE, "true",
            Setting.LISTEN_ROUTE, LOOPBACK + ":0", Setting.LISTEN_LINK, LOOPBACK + ":0",
            Setting.LEADER_DRAIN, "5m");

    @TempDir Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<AutoCloseable> started = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // each test starts it
    private Cluster cluster;

    private record Pod(AgentNode agent, GatedApplication application) {
        InetSocketAddress gate() {
            return new InetSocketAddress(InetAddress.ofLiteral(LOOPBACK),
                    agent.ports().port(Setting.LISTEN_GATE));
        }

        InetSocketAddress route() {
            return new InetSocketAddress(gate().getAddress(), agent.ports().port(Setting.LISTEN_ROUTE));
        }
    }

    @AfterEach
    void stop() throws Exception {
        http.close();
        for (AutoCloseable next : started.reversed()) {
            next.close();
        }
        assertThat(cluster.halts).isEmpty();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Cluster.PATIENCE).pollInterval(Duration.ofMillis(20))
                .pollInSameThread().dontCatchUncaughtExceptions();
    }

    private <T extends AutoCloseable> T own(T part) {
        started.add(part);
        return part;
    }

    private void startCluster(int voters, Map<Setting, String> more) throws StartException {
        cluster = own(new Cluster(folder, voters, voters, null, more));
        cluster.awaitLeader();
    }

    private Settings settings(String name, int member) throws StartException {
        return Cluster.settings(Path.of("unused"), name).with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, LOOPBACK + ":" + cluster.nodes.get(member).ports().ofPeers())
                .with(Setting.ELECTION, ELECTION).with(Setting.POD_UID, "uid-" + name);
    }

    private AgentNode agent(Settings settings) throws StartException {
        return own(AgentNode.start(settings, (code, message, cause) -> cluster.halts.add(message)));
    }

    private Pod pod(String name, int member, Map<Setting, String> more) throws Exception {
        String address = more.getOrDefault(Setting.POD_ADDRESS, LOOPBACK);
        GatedApplication application = own(new GatedApplication(name, address));
        Settings settings = settings(name, member).with(Setting.LISTEN_GATE, LOOPBACK + ":0")
                .with(Setting.POD_ADDRESS, address).with(Setting.LEADER_TTL, "5m")
                .with(Setting.LEADER_PORT, Integer.toString(application.port()));
        for (Map.Entry<Setting, String> each : more.entrySet()) {
            settings = settings.with(each.getKey(), each.getValue());
        }
        return new Pod(agent(settings), application);
    }

    private Pod leader(Map<Setting, String> more) throws Exception {
        Pod pod = pod("a", 0, more);
        awaitState(pod, "leading");
        return pod;
    }

    /** Starts a pod that joins the election after the others, and leads if they have failed. */
    private Pod successor(int member) throws Exception {
        return successor(member, Map.of());
    }

    private Pod successor(int member, Map<Setting, String> more) throws Exception {
        Pod pod = pod("b", member, more);
        await().untilAsserted(() -> assertThat(leading(pod.agent)).containsPattern("standby|\"leading\"}"));
        return pod;
    }

    private String get(int port, String path) throws Exception {
        var response =
                http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                        BodyHandlers.ofString());
        return response.statusCode() + " " + response.body().strip();
    }

    private String leading(AgentNode agent) throws Exception {
        return get(agent.ports().ofProbes(), "/v1/leading");
    }

    private void awaitState(Pod pod, String state) {
        await().untilAsserted(() -> assertThat(leading(pod.agent)).endsWith("\"state\":\"" + state + "\"}"));
    }

    private Socket connect(InetSocketAddress gate) throws IOException {
        Socket socket = own(new Socket());
        socket.setReceiveBufferSize(GatedApplication.SOCKET_BYTES);
        socket.setSoTimeout((int) Cluster.PATIENCE.toMillis());
        socket.connect(gate);
        return socket;
    }

    /** Returns a connection over which the application with this name has answered. */
    private Socket connect(InetSocketAddress gate, String name) {
        List<Socket> served = new ArrayList<>();
        await().ignoreExceptionsInstanceOf(SocketException.class)
                .until(() -> {
                    Socket socket = connect(gate);
                    return ask(socket, "first").equals(name) && served.add(socket);
                });
        return served.getFirst();
    }

    private static String ask(Socket socket, String line) throws IOException {
        send(socket, line);
        return new String(socket.getInputStream().readNBytes(2), US_ASCII).strip();
    }

    private static void send(Socket socket, String line) throws IOException {
        socket.getOutputStream().write((line + "\n").getBytes(US_ASCII));
    }

    private static void assertReset(Socket socket) {
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void onlyTheLeadersGateForwardsAndEachAgentNamesItsPod() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(Map.of());
        Pod b = successor(0);

        assertThat(leading(a.agent))
                .isEqualTo("200 {\"leading\":true,\"podUid\":\"uid-a\",\"state\":\"leading\"}");
        assertThat(leading(b.agent))
                .isEqualTo("409 {\"leading\":false,\"podUid\":\"uid-b\",\"state\":\"standby\"}");
        assertThat(ask(connect(a.gate()), "hello")).isEqualTo("a");
        assertThatThrownBy(() -> ask(connect(b.gate()), "hello")).isInstanceOf(SocketException.class);
        assertThat(b.application.lines).isEmpty();
        assertThat(get(b.agent.ports().ofProbes(), "/healthz/ready")).startsWith("200");
        await().untilAsserted(() -> assertThat(get(a.agent.ports().ofProbes(), "/metrics"))
                .contains("synod_gate_leading 1.0", "synod_gate_connections 1.0"));
    }

    @Test
    void theHookHandsOverAndLeavesTheApiWorking() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(Map.of());
        Pod b = successor(0);
        Socket open = connect(a.gate(), "a");

        await().until(() -> Kubelet.resign(a.agent));

        assertReset(open);
        connect(b.gate(), "b");
        awaitState(a, "resigned");
        assertThat(get(a.agent.ports().ofProbes(), "/metrics")).contains("synod_agent_stopping 1");
        assertThat(get(b.agent.ports().ofProbes(), "/metrics")).contains("synod_agent_stopping 0");
        HoldLines application = own(new HoldLines(a.agent.ports().ofHttp())).open("a");
        application.hold(1, "'lock':'last-work'");
        application.granted(1);
    }

    @Test
    void everyRouteLeadsToTheLeaderAndAHandoverLosesNoRequest() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(ROUTE);
        Pod b = successor(0, ROUTE);
        Socket direct = connect(a.route());
        Socket passedOn = connect(b.route());
        assertThat(askOverHttp(passedOn, "GET /name HTTP/1.1\n")).isEqualTo("a");
        send(direct, "GET /name HTTP/1.1");
        await().until(() -> a.application.lines.size() == 2);

        var hook = CompletableFuture.supplyAsync(() -> Kubelet.resign(a.agent));

        await().untilAsserted(() -> assertThat(get(a.agent.ports().ofProbes(), "/metrics"))
                .as("the other route has left").contains("synod_gate_connections 1.0"));
        Socket waiting = connect(a.route());
        send(waiting, "new");
        assertThat(askOverHttp(direct, "")).as("a running request ends").isEqualTo("a");
        assertThat(waiting.getInputStream().read()).isEqualTo('b');
        assertThat(askOverHttp(direct, "GET /name HTTP/1.1\n")).isEqualTo("b");
        assertThat(askOverHttp(passedOn, "GET /name HTTP/1.1\n")).isEqualTo("b");
        assertThat(hook.get()).isTrue();
        assertThat(a.application.lines).hasSize(2);
    }

    @Test
    void theRouteOfAPodWithTheLabelStaysOpenUntilItsNoticeAlsoBeforeASuccessorStarts() throws Exception {
        startCluster(1, Map.of());
        Path files = Files.createDirectory(folder.resolve("pod"));
        for (String name : List.of("candidate", "handover", "leader")) {
            Files.writeString(files.resolve(name), "true");
        }
        Map<Setting, String> labelled = new HashMap<>(ROUTE);
        labelled.putAll(Map.of(Setting.POD_FILES, files.toString(), Setting.POD_GRACE, "3600s"));
        Pod a = leader(labelled);
        Pod other = pod("c", 0, ROUTE);
        Thread leaving = Thread.startVirtualThread(a.agent::drain);
        other.agent.drain(); // a route without the label closes first
        Pod b = pod("b", 0, ROUTE);
        awaitState(b, "leading");
        try (Socket late = connect(a.route())) {
            assertThat(ask(late, "hello")).isEqualTo("b");
        }
        assertThat(Kubelet.probe(a.agent, "POST /v1/unlisted/uid-b")).isFalse();
        URI notice = URI.create("http://127.0.0.1:" + a.agent.ports().ofProbes() + "/v1/unlisted/uid-a");
        await().until(() -> http.send(HttpRequest.newBuilder(notice).POST(HttpRequest.BodyPublishers.noBody())
                .build(), BodyHandlers.discarding()).statusCode() == 200);
        assertThat(leaving.join(Cluster.PATIENCE)).isTrue();
    }

    private static String askOverHttp(Socket socket, String lines) throws IOException {
        send(socket, lines);
        socket.getInputStream().skipNBytes(GatedApplication.HEAD.length());
        return Character.toString(socket.getInputStream().read());
    }

    @Test
    void aStandbyThatIsNotReadyLeadsOnlyIfNoOtherPodCan() throws Exception {
        startCluster(1, Map.of());
        Path files = Files.createDirectory(folder.resolve("pod"));
        for (String name : List.of("candidate", "handover", "not-ready")) {
            Files.writeString(files.resolve(name), "true");
        }
        Pod a = leader(Map.of());
        Pod unready = pod("u", 0, Map.of(Setting.POD_FILES, files.toString()));
        awaitState(unready, "standby");
        Pod b = successor(0);

        a.agent.drain();
        awaitState(b, "leading");
        b.agent.drain();

        awaitState(unready, "leading");
    }

    @Test
    void aLeaderThatFailsItsLivenessProbeHandsOver() throws Exception {
        startCluster(1, Map.of());
        GatedApplication probed = own(new GatedApplication("p", LOOPBACK));
        leader(Map.of(Setting.POD_PROBES, "liveness %s /name 60 1 2".formatted(probed.port())));
        Pod b = successor(0);
        await().until(() -> probed.lines.contains("Accept: */*"));

        probed.close();

        awaitState(b, "leading");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aServerThatRestartsAtOnceLosesTheLeadership() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(ROUTE);
        Pod b = successor(0, ROUTE);

        a.application.restart();

        awaitState(b, "leading");
        assertThat(ask(connect(a.route()), "hello")).isEqualTo("b");
        awaitState(a, "standby");
    }

    @ParameterizedTest
    @CsvSource({"not-ready, '', left-workload", "agent-of, shared, ''"})
    void anIsolatedLeaderHandsOverAndReturnsAsAStandby(String file, String usual, String isolated)
            throws Exception {
        startCluster(1, Map.of());
        Path files = Files.createDirectory(folder.resolve("pod"));
        Files.writeString(files.resolve("candidate"), "true");
        Files.writeString(files.resolve(file), usual);
        Pod a = leader(Map.of(Setting.POD_FILES, files.toString()));
        Pod b = successor(0);

        Files.writeString(files.resolve(file), isolated);
        awaitState(b, "leading");
        awaitState(a, "unavailable");
        Files.writeString(files.resolve(file), usual);

        awaitState(a, "standby");
    }

    @Test
    void theFilesOfThePodDecideWhetherItCampaignsAndWhenItHandsOver() throws Exception {
        startCluster(1, Map.of());
        Path files = Files.createDirectory(folder.resolve("pod"));
        Files.writeString(files.resolve("candidate"), "");
        Files.writeString(files.resolve("handover"), "earlier");
        Pod a = pod("a", 0, Map.of(Setting.POD_FILES, files.toString()));
        awaitState(a, "unavailable");
        Files.writeString(files.resolve("candidate"), "true");
        awaitState(a, "leading");
        Pod b = successor(0);

        Files.writeString(files.resolve("handover"), "now");

        awaitState(b, "leading");
        awaitState(a, "standby");
    }

    @Test
    void aRouteWithoutTheRightToReadDoesNotCampaign() throws Exception {
        Path rules = Files.writeString(folder.resolve("rules"), "agent:default hold default/billing/\n");
        startCluster(1, Map.of(Setting.ACCESS_FILE, rules.toString()));
        Pod a = pod("a", 0, ROUTE);
        awaitState(a, "unavailable");

        Files.writeString(rules, "agent:default read,hold default/billing/\n");

        awaitState(a, "leading");
        assertThat(ask(connect(successor(0, ROUTE).route()), "hello")).isEqualTo("a");
    }

    @Test
    void aStoppingAgentHandsOver() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(Map.of());
        Pod b = successor(0);
        Socket open = connect(a.gate(), "a");

        a.agent.drain();

        assertReset(open);
        connect(b.gate(), "b");
    }

    @Test
    void aPodWhoseCheckFailsHandsOverAndReturnsAsStandby() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(Map.of(Setting.LEADER_CHECK, "/healthz"));
        Pod b = successor(0);
        Socket open = connect(a.gate(), "a");

        a.application.status = 503;

        assertReset(open);
        connect(b.gate(), "b");
        awaitState(a, "unhealthy");
        a.application.status = 204;
        awaitState(a, "standby");
    }

    @Test
    void aTransferByAnAdministratorClosesTheGate() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(Map.of());
        Pod b = successor(0);
        Socket open = connect(a.gate(), "a");
        ManagedChannel channel = NettyChannelBuilder
                .forAddress(LOOPBACK, cluster.nodes.getFirst().ports().ofNative()).usePlaintext().build();
        started.add(channel::shutdownNow);

        // A standby may not have reached the queue yet.
        await().ignoreExceptions().until(() -> ElectionServiceGrpc.newBlockingStub(channel)
                .transferLeadership(TransferLeadershipRequest.newBuilder().setName(ELECTION)
                        .setTargetCandidateId("b").build())
                != null);

        assertReset(open);
        connect(b.gate(), "b");
        awaitState(a, "standby");
    }

    @Test
    void theGateOfAnAgentThatHangsClosesByItself() throws Exception {
        startCluster(1, Map.of());
        Pod a = pod("a", 0, SHORT_TTL);
        Socket open = connect(a.gate(), "a");
        var pause = new ThreadPause(1);
        started.add(pause::end);

        a.agent.loop().execute(pause::stand);

        connect(successor(0).gate(), "b");
        assertThatThrownBy(() -> ask(open, "late")).isInstanceOf(SocketException.class);
        await().until(() -> a.application.clients.get() == 0);
        assertThat(a.application.lines).doesNotContain("late");
        pause.end();
        awaitState(a, "standby");
    }

    @Test
    void anIsolatedAgentForwardsNothingAfterTheNextGrant() throws Exception {
        startCluster(3, Map.of());
        Pod a = pod("a", 0, SHORT_TTL);
        Socket open = connect(a.gate(), "a");

        ThreadPause pause = cluster.nodes.getFirst().standStill();
        started.add(pause::end);

        connect(successor(1).gate(), "b");
        assertThatThrownBy(() -> ask(open, "late")).isInstanceOf(SocketException.class);
        await().until(() -> a.application.clients.get() == 0);
        assertThat(a.application.lines).doesNotContain("late");
        awaitState(a, "unavailable");
        pause.end();
        awaitState(a, "standby");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPausedProcessDoesNotForwardWhatArrivedDuringThePause() throws Exception {
        startCluster(1, Map.of());
        GatedApplication application = own(new GatedApplication("a", LOOPBACK));
        // No other test has this address, so its port is free.
        String host = "127.1.%s.%s".formatted(ThreadLocalRandom.current().nextInt(256),
                ThreadLocalRandom.current().nextInt(1, 255));
        Process process = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path"),
                Main.class.getName(), "--form=agent", "--insecure-peers", "--member-name=a", "--pod-uid=a",
                "--members=127.0.0.1:" + cluster.nodes.getFirst().ports().ofPeers(), "--election=" + ELECTION,
                "--listen-peers=127.0.0.1:0", "--listen-admin=127.0.0.1:0", "--listen-native=127.0.0.1:0",
                "--listen-http=127.0.0.1:0", "--listen-probes=127.0.0.1:0", "--listen-gate=" + host + ":7405",
                "--pod-address=127.0.0.1", "--leader-ttl=3s", "--leader-port=" + application.port())
                .redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start();
        started.add(() -> process.destroyForcibly().waitFor());
        // Without an AOT cache, the start alone can take a minute on a busy machine.
        await().atMost(Cluster.PATIENCE.multipliedBy(3))
                .untilAsserted(() -> assertThat(folder.resolve("log")).content().contains("started in"));
        Socket open = connect(new InetSocketAddress(InetAddress.ofLiteral(host), 7_405), "a");

        signal(process, "STOP");
        connect(successor(0).gate(), "b");

        assertThatThrownBy(() -> {
            try {
                send(open, "late");
            } finally {
                signal(process, "CONT");
            }
            open.getInputStream().read();
        }).isInstanceOf(SocketException.class);
        await().until(() -> application.clients.get() == 0);
        assertThat(application.lines).doesNotContain("late");
    }

    private static void signal(Process process, String name) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor())
                .isZero();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theGateAndTheCheckConnectToTheAddressOfThePod() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(Map.of(Setting.POD_ADDRESS, "127.0.0.2"));

        assertThat(ask(connect(a.gate()), "hello")).isEqualTo("a");
    }

    @Test
    void clientsThatDoNotReadStopTheApplicationAndNotTheAgent() throws Exception {
        startCluster(1, Map.of());
        Pod a = leader(Map.of());
        int readers = 100;
        for (int i = 0; i < readers; i++) {
            send(connect(a.gate()), "flood");
        }

        var before = new AtomicLong();
        await().pollInterval(Duration.ofMillis(300)).until(() -> a.application.clients.get() == readers
                && before.getAndSet(a.application.flooded.get()) == before.get());

        // This includes the buffers of the test itself, and the spare memory of the gate.
        assertThat(a.application.flooded.get()).isBetween(1L, readers * (256L << 10) + (24L << 20));
        assertThat(ask(connect(a.gate()), "hello")).isEqualTo("a");
        HoldLines other = own(new HoldLines(a.agent.ports().ofHttp())).open("other");
        assertThat(other.ping()).isPositive();
        awaitState(a, "leading");
    }

    @Test
    void theAgentNeedsNoTokenButTheRightToHoldAndWaitsForIt() throws Exception {
        Path rules = Files.writeString(folder.resolve("rules"), "agent:default read,hold default/shop/\n");
        startCluster(1, Map.of(Setting.ACCESS_FILE, rules.toString()));
        Path token = Files.writeString(folder.resolve("token"), "0123456789abcdef0123456789abcdef");
        Pod a = pod("a", 0, Map.of(Setting.TOKEN_FILE, token.toString()));
        awaitState(a, "unavailable");
        assertThatThrownBy(() -> ask(connect(a.gate()), "hello")).isInstanceOf(SocketException.class);

        Files.writeString(rules, "agent:default read,hold default/billing/\n");

        connect(a.gate(), "a");
    }

    @Test
    void anAgentWithoutAGateReportsWhetherItsApplicationLeads() throws Exception {
        startCluster(1, Map.of());
        AgentNode a = agent(settings("a", 0));
        AgentNode b = agent(settings("b", 0));
        AgentNode elsewhere = agent(settings("c", 0).with(Setting.ELECTION_NAMESPACE, "other"));
        await().until(() -> a.connected() && b.connected() && elsewhere.connected());
        assertThat(leading(a)).startsWith("409");

        // The name that a candidate gives itself proves nothing.
        HoldLines application = own(new HoldLines(a.ports().ofHttp())).open("b");
        application.hold(1, "'election':'" + ELECTION + "'");
        application.granted(1);

        assertThat(leading(a)).isEqualTo("200 {\"leading\":true,\"podUid\":\"uid-a\",\"state\":\"leading\"}");
        assertThat(leading(b)).startsWith("409");
        HoldLines other = own(new HoldLines(elsewhere.ports().ofHttp()));
        other.send("{'open':{'namespace':'other','ttl':'3600s'}}");
        other.next("opened");
        other.hold(1, "'election':'" + ELECTION + "'");
        other.granted(1);
        assertThat(leading(elsewhere)).startsWith("200");
        application.drop(1);
        application.ended(1);
        assertThat(leading(a)).startsWith("409");
        assertThat(Kubelet.resign(a)).isFalse();
    }
}
