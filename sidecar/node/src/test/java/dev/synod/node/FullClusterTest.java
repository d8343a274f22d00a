package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.settings.Setting;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three whole members with a low limit have as many whole agents as two of them can serve. */
@Tag("whole")
@Timeout(900)
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("NullAway.Init") // the test starts the cluster
final class FullClusterTest {
    private static final int MEMBER_AGENTS_MAX = 3;
    private static final int AGENTS = 2 * MEMBER_AGENTS_MAX;
    /** Enough for several attempts of a refused agent. */
    private static final Duration ATTEMPTS = Duration.ofMinutes(4);

    @TempDir Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<AutoCloseable> started = new ArrayList<>();
    private final List<HoldLines> holders = new ArrayList<>();
    private Cluster cluster;

    @AfterEach
    void stop() throws Exception {
        http.close();
        for (AutoCloseable next : started.reversed()) {
            next.close();
        }
        assertThat(cluster.halts).isEmpty();
    }

    private AgentNode startAgent() throws Exception {
        String members = cluster.nodes.stream().map(node -> "127.0.0.1:" + node.ports().ofPeers())
                .collect(Collectors.joining(","));
        AgentNode agent = AgentNode.start(Cluster.settings(folder.resolve("none"), "agent")
                .with(Setting.FORM, "agent").with(Setting.MEMBERS, members),
                (code, message, cause) -> cluster.halts.add(code + ": " + message));
        started.add(agent);
        return agent;
    }

    private String get(int port, String path) throws Exception {
        var response =
                http.send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
                        BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private double metric(Running sidecar, String name) throws Exception {
        return Pattern.compile("\n" + Pattern.quote(name) + " (\\S+)")
                .matcher(get(sidecar.ports().ofProbes(), "/metrics")).results()
                .mapToDouble(line -> Double.parseDouble(line.group(1))).findFirst().orElseThrow();
    }

    private double refusals(AgentNode agent) throws Exception {
        return metric(agent, "synod_agent_failures_total{reason=\"full\"}");
    }

    /** Each holder must have its guarantee all the time, and must hear of no loss. */
    private void awaitWhileHolding(Callable<Boolean> condition) {
        await().atMost(ATTEMPTS).until(() -> {
            for (HoldLines holder : holders) {
                assertThat(holder.ping()).isPositive();
            }
            return condition.call();
        });
    }

    private void assertRefusedBy(int members, AgentNode newcomer) throws Exception {
        double before = refusals(newcomer);
        awaitWhileHolding(() -> newcomer.connected() || refusals(newcomer) >= before + members);
        assertThat(get(newcomer.ports().ofProbes(), "/healthz/started")).startsWith("503");
    }

    @Test
    void aNewcomerIsRefusedAndTheOthersKeepTheirLocksWhenTheLeaderDiesAndReturns() throws Exception {
        cluster = new Cluster(folder, 3, 3, null,
                Map.of(Setting.MAX_AGENTS, Integer.toString(MEMBER_AGENTS_MAX)));
        started.add(cluster);
        cluster.awaitLeader();
        for (int i = 0; i < AGENTS; i++) {
            AgentNode agent = startAgent();
            awaitWhileHolding(agent::connected);
            var holder = new HoldLines(agent.ports().ofHttp()).open("holder-" + i, "60s", true);
            started.add(holder);
            holder.hold(1, "'lock':'lock-" + i + "'");
            holder.granted(1);
            holders.add(holder);
        }

        var log = new AgentLog();
        AgentNode newcomer = startAgent();
        awaitWhileHolding(() -> refusals(newcomer) >= 3);
        assertThat(log.messages()).anyMatch(line -> line.contains("raise spec.agents.max"));
        assertThat(get(newcomer.ports().ofHttp(), "/v1/values/a")).startsWith("503")
                .contains("no room for another agent");

        int leader = cluster.awaitLeader();
        List<Node> survivors = new ArrayList<>(cluster.nodes);
        survivors.remove(leader).abandon();
        awaitWhileHolding(
                () -> survivors.stream().mapToInt(node -> node.status().sessionsAttached()).sum() == AGENTS);
        for (Node survivor : survivors) {
            assertThat(metric(survivor, "synod_member_agents_max")).isEqualTo(MEMBER_AGENTS_MAX);
            awaitWhileHolding(() -> metric(survivor, "synod_member_agents") == MEMBER_AGENTS_MAX);
        }
        assertRefusedBy(2, newcomer);

        cluster.restart(leader);
        cluster.awaitLeader();
        assertRefusedBy(3, newcomer);
    }
}
