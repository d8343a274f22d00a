package dev.synod.node;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpServer;
import dev.synod.node.settings.Kind;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerRole;
import dev.synod.repository.Repository;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the table of ports in SECURITY.md. Each name and text of the applications here has a marker, and a
 * stranger looks for it. The operator has a test for its own rows.
 */
@Tag("whole")
@Timeout(300)
@SuppressWarnings("NullAway.Init") // start sets the fields
final class OpenPortsTest {
    private static final String MARKER = "marked";
    private static final String ADMINISTRATOR = "Authorization: Bearer of-admin";
    private static final String ASK = "GET /v1/elections/%s/is-leader?namespace=marked-names%s";
    private static final List<Setting> LISTENERS =
            Stream.of(Setting.values()).filter(it -> it.kind() instanceof Kind.Address).toList();
    private static final List<Setting> OF_MEMBERS =
            List.of(Setting.LISTEN_PEERS, Setting.LISTEN_ADMIN, Setting.LISTEN_PROBES);
    private static final List<Setting> OF_AGENTS = List.of(Setting.LISTEN_PROBES, Setting.LISTEN_GATE,
            Setting.LISTEN_FINISH, Setting.LISTEN_ROUTE, Setting.LISTEN_LINK);
    private static final List<AutoCloseable> STARTED = new ArrayList<>();

    private static Node member;
    /** Its team is separate. It has a job, a lock, a leader, and a group whose work fails. */
    private static AgentNode agent;
    /** Its team shares names, and has a job and a group. */
    private static AgentNode sharing;
    /** The member refuses it, with the name of its team. */
    private static AgentNode refused;
    /** It has a gate, a route and a job. Its cluster has no TLS, so that the gate may be on loopback. */
    private static AgentNode gate;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        var authority = new Certificates(folder);
        Files.writeString(folder.resolve("allowed-agents"),
                "marked-team marked-agent marked-names\nmarked-sharer marked-sharer default\n");
        Path tokens = Files.createDirectory(folder.resolve("tokens"));
        Files.writeString(tokens.resolve("admin"), "of-admin");
        Files.writeString(tokens.resolve("marked-reader"), "of-reader");
        Path rules = Files.writeString(folder.resolve("rules"), """
                container:admin administer *
                container:marked-reader read *
                agent:marked-sharer read,write,hold default/
                """);
        var cluster = new Cluster(folder, 1, 1, authority.issue(PeerRole.MEMBER),
                Map.of(Setting.CLIENT_TOKENS, tokens.toString(), Setting.ACCESS_FILE, rules.toString()));
        STARTED.add(cluster);
        member = cluster.nodes.get(cluster.awaitLeader());
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0,
                "/", exchange -> {
                    exchange.sendResponseHeaders(204, -1);
                    exchange.close();
                });
        server.start();
        STARTED.add(() -> server.stop(0));
        String port = Integer.toString(server.getAddress().getPort());
        String job = "marked-job schedule=@daily path=/marked finish-within=1h port=" + port;
        agent = agent(settings(authority.issueToNamespace("marked-team", "marked-agent"))
                .with(Setting.DEFAULT_NAMESPACE, "marked-names").with(Setting.JOBS, job)
                .with(Setting.ELECTION, "marked-election").with(Setting.POD_UID, "uid"));
        var plain = new Cluster(Files.createDirectory(folder.resolve("plain")), 1);
        STARTED.add(plain);
        gate = agent(settings(plain.nodes.get(plain.awaitLeader())).with(Setting.JOBS, job)
                .with(Setting.ELECTION, "marked-service").with(Setting.POD_UID, "uid")
                .with(Setting.POD_ADDRESS, "127.0.0.1").with(Setting.LEADER_PORT, port)
                .with(Setting.LEADER_ROUTE, "true"));
        sharing = agent(settings(authority.issueToNamespace("marked-sharer", "marked-sharer"))
                .with(Setting.MEMBER_NAME, "sharing").with(Setting.JOBS, job));
        var log = new AgentLog();
        refused = agent(settings(authority.issueToNamespace("marked-removed", "marked-removed")));
        until(() -> agent.connected() && sharing.connected());
        log.awaitReason(member.ports().ofPeers(), "marked-removed");
        work();
    }

    private static Settings settings(CertificateFiles files) throws Exception {
        return LoopbackMember.secured(settings(member), files);
    }

    private static Settings settings(Node target) throws Exception {
        Settings settings = Cluster.settings(Path.of("unused"), "agent").with(Setting.FORM, "agent")
                .with(Setting.MEMBERS, "127.0.0.1:" + target.ports().ofPeers());
        for (Setting listener : OF_AGENTS) {
            settings = settings.with(listener, "127.0.0.1:0");
        }
        return settings;
    }

    private static AgentNode agent(Settings settings) throws Exception {
        AgentNode started = AgentNode.start(settings, (code, message, cause) -> fail(message));
        STARTED.add(started);
        return started;
    }

    private static HoldLines client(AgentNode sidecar, String identity) throws IOException {
        HoldLines client = new HoldLines(sidecar.ports().ofHttp()).open(identity);
        STARTED.add(client);
        client.hold(1, "'group':{'name':'marked-group','shards':1,'settleAfter':'0s'}");
        return client;
    }

    private static void work() throws IOException {
        var _ = client(sharing, "marked-guest");
        HoldLines client = client(agent, "marked-client");
        client.hold(2, "'lock':'marked-lock'");
        client.hold(3, "'election':'marked-election'");
        client.hold(4, "'shardOf':'marked-group'");
        until(() -> {
            client.send("{'ping':{'sequence':1}}");
            for (JsonObject line = client.next(); !line.has("pong"); line = client.next()) {
                if (line.has("granted") && line.getAsJsonObject("granted").get("id").getAsInt() == 4) {
                    client.send("{'drop':{'id':4,'outcome':'JOB_OUTCOME_FAILED','error':'marked-error'}}");
                    client.hold(5, "'shardOf':'marked-group'");
                }
            }
            return CompletableFuture.supplyAsync(
                    () -> agent.api().common().standing().probe().ask(Duration.ofHours(1).toNanos()),
                    agent.loop()).join().contains("marked-error");
        });
        until(() -> ask(agent, "GET /v1/leading").contains(" 200 ")
                && ask(gate, "GET /v1/leading").contains(" 200 ")
                && ask(member, "GET /metrics", ADMINISTRATOR).lines()
                        .filter(line -> line.matches("synod_(job_state|group_replicas)\\{.*marked.*"))
                        .count() == 4);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable next : STARTED.reversed()) {
            next.close();
        }
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Cluster.PATIENCE).pollInterval(Duration.ofMillis(200)).until(condition);
    }

    private static String ask(Running sidecar, String request, String... headers) throws IOException {
        return ask(sidecar.ports().ofProbes(), request, headers);
    }

    /** All bytes that a port sends. */
    private static String ask(int port, String request, String... headers) throws IOException {
        var answer = new ByteArrayOutputStream();
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) Cluster.PATIENCE.toMillis());
            List<String> lines = new ArrayList<>(List.of(request + " HTTP/1.1", "Connection: close"));
            lines.addAll(List.of(headers));
            try {
                socket.getOutputStream()
                        .write((String.join("\r\n", lines) + "\r\n\r\n").getBytes(ISO_8859_1));
                socket.getInputStream().transferTo(answer);
            } catch (SocketException e) {
                return answer.toString(ISO_8859_1) + " (reset)";
            }
        }
        return answer.toString(ISO_8859_1);
    }

    private static String row(Setting listener) throws IOException {
        int port = listener == Setting.LISTEN_ZOOKEEPER ? 2181 : Settings.defaults().address(listener).port();
        return Files.readAllLines(Repository.path("SECURITY.md")).stream()
                .filter(line -> line.startsWith("| " + port + " |")).findAny()
                .orElseGet(() -> fail("SECURITY.md has no row for the port %s of %s", port, listener.flag()));
    }

    private static List<String> routes(String text) {
        return Pattern.compile("/(healthz|metrics|v1)[\\w/{}-]*").matcher(text).results()
                .map(found -> found.group()).toList();
    }

    @Test
    void eachPortIsInTheTableAndIsOnLoopbackOrIsTriedHere() throws IOException {
        for (Setting listener : LISTENERS) {
            boolean isLocal = ((Kind.Address) listener.kind()).loopbackOnly();
            assertThat(row(listener).contains("only on loopback")).as(listener.flag()).isEqualTo(isLocal);
            assertThat(OF_MEMBERS.contains(listener) || OF_AGENTS.contains(listener)).as(listener.flag())
                    .isEqualTo(!isLocal);
        }
        assertThat(routes(row(Setting.LISTEN_PROBES))).containsAll(routes(ask(member, "GET /")));
    }

    @Test
    void noRouteOfThePortForProbesShowsAMarker() throws IOException {
        List<String> paths = new ArrayList<>(routes(row(Setting.LISTEN_PROBES)));
        paths.addAll(List.of("/", "/healthz/ready?or=started", "/v1/status", "/v1/values/a", "/v1/locks/a",
                "/v1/elections/a", "/v1/elections/a/is-leader?namespace=other",
                "/v1/elections/a%20b/is-leader", "/v1/OverviewService/GetOverview"));
        for (Running sidecar : List.of(member, agent, sharing, refused, gate)) {
            for (String path : paths) {
                // This pod may resign, and the test is on loopback.
                for (String method : path.equals("/v1/resign") ? List.of("GET") : List.of("GET", "POST")) {
                    String request = method + " " + path.replaceAll("\\{\\w+}", "a")
                            .replace("/work", "/work?seconds=3600");
                    assertThat(ask(sidecar, request)).as(request).startsWith("HTTP/1.1 ")
                            .doesNotContain(MARKER);
                }
            }
        }
    }

    @Test
    void noOtherPortShowsAMarker() throws IOException {
        String padding = "Padding: " + "x".repeat(100); // as long as the greeting of a route
        for (Setting listener : OF_MEMBERS) {
            assertThat(ask(member.ports().port(listener), "GET /", padding)).doesNotContain(MARKER);
        }
        for (Setting listener : OF_AGENTS) {
            assertThat(ask(gate.ports().port(listener), "GET /", padding)).doesNotContain(MARKER);
        }
    }

    @Test
    void onlyThePodThatLeadsAnElectionAnswersOtherwiseThanForAnUnknownName() throws IOException {
        String candidate = "&identity=" + ask(agent.ports().ofHttp(), "GET /v1/elections/marked-election",
                "Host: localhost").replaceFirst("(?s).*\"leader\":\"([^\"]+)\".*", "$1");
        String unknown = ask(member, ASK.formatted("unknown", ""));

        assertThat(unknown).contains(" 409 ", "\"isLeader\":false");
        for (String query : List.of("", candidate)) {
            assertThat(ask(agent, ASK.formatted("marked-election", query))).contains(" 200 ");
            assertThat(ask(member, ASK.formatted("marked-election", query))).isEqualTo(unknown);
            assertThat(ask(sharing, ASK.formatted("marked-election", query))).isEqualTo(unknown);
        }
        assertThat(ask(agent, ASK.formatted("marked-election", "&identity=other"))).isEqualTo(unknown);
    }

    @Test
    void onlyTheTokenOfAnAdministratorGetsTheMetricsWithNames() throws IOException {
        for (String token : List.of("of-reader", "wrong", "")) {
            assertThat(ask(member, "GET /metrics", "Authorization: Bearer " + token))
                    .contains(" 200 ", "\nsynod_groups ").doesNotContain(MARKER);
        }
        assertThat(ask(member, "GET /metrics", ADMINISTRATOR).lines()
                .filter(line -> line.startsWith("# TYPE"))).doesNotHaveDuplicates()
                .contains("# TYPE synod_jobs gauge", "# TYPE synod_member_ready gauge");
    }

    @Test
    void jobsAndGroupsHaveTheirTeamInASeparateAndInASharedNamespace() {
        await().atMost(Cluster.PATIENCE).untilAsserted(() -> assertThat(
                ask(member, "GET /metrics", ADMINISTRATOR).lines()
                        .filter(line -> line.matches("synod_(job_state|group_replicas)\\{.*"))
                        .map(line -> line.replaceFirst(".*(job|group)_namespace=(.*?),.*team=(.*)}.*",
                                "$1 $2 $3").replace("\"", "")))
                .containsExactlyInAnyOrder("job marked-names marked-team", "group marked-names marked-team",
                        "job default marked-sharer", "group default marked-sharer"));
    }
}
