package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.GetMetricsRequest;
import dev.synod.node.settings.Setting;
import dev.synod.repository.Repository;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code -Dsynod.update=true} writes the table again. */
final class MetricsDocumentTest {
    private static final String MARK = "<!-- table -->\n";

    @TempDir Path folder;

    @Test
    void thePageListsAllMetricsOfMembersAndAgents() throws Exception {
        Path page = Repository.path("docs", "operate", "metrics.md");
        String text = Files.readString(page);
        String head = text.substring(0, text.indexOf(MARK) + MARK.length());
        String wanted = head + table(scrape());
        if (Boolean.getBoolean("synod.update")) {
            Files.writeString(page, wanted);
        }
        assertThat(Files.readString(page))
                .as("docs/operate/metrics.md is out of date; run this test with -Dsynod.update=true")
                .isEqualTo(wanted);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"docs/operate/metrics.md", "docs/operate/alerts.md", "charts/synod/files/alerts.yaml"})
    void thePagesAndTheAlertRulesNameOnlyMetricsThatExist(String file) throws Exception {
        Path tree = Repository.root();
        String page = Files.readString(tree.resolve("docs/operate/metrics.md"));
        // synod_dev_cluster is a label, and the tier company checks the metrics of the operator.
        Pattern names = Pattern.compile("synod_(?!dev_|operator_)\\w+");
        assertThat(names.matcher(Files.readString(tree.resolve(file))).results()).isNotEmpty()
                .allSatisfy(metric -> assertThat(page.substring(page.indexOf(MARK))).contains(
                        "\n| `" + metric.group().replaceFirst("_(bucket|count)$", "") + "` |"));
    }

    private String scrape() throws Exception {
        try (var cluster = new Cluster(folder, 3); var http = HttpClient.newHttpClient()) {
            int leader = cluster.awaitLeader();
            JobMetricsTest.storeStoppingJob(cluster, leader);
            Node member = cluster.nodes.get(leader);
            GroupMetricsTest.store(member, 1, "shop/limited", 8, 2);
            GroupMetricsTest.storeCrashing(member);
            member.metrics().ofLog(() -> 0);
            try (AgentNode agent = AgentNode.start(
                    Cluster.settings(folder, "agent").with(Setting.FORM, "agent")
                            .with(Setting.MEMBERS, "127.0.0.1:" + member.ports().ofPeers())
                            .with(Setting.ELECTION, "web").with(Setting.POD_UID, "uid")
                            .with(Setting.LISTEN_GATE, "127.0.0.1:0").with(Setting.POD_ADDRESS, "127.0.0.1")
                            .with(Setting.LEADER_ROUTE, "true").with(Setting.LISTEN_ROUTE, "127.0.0.1:0")
                            .with(Setting.LISTEN_LINK, "127.0.0.1:0")
                            .with(Setting.LEADER_PORT, Integer.toString(member.ports().ofProbes())),
                    (code, text, cause) -> {})) {
                return JobMetricsTest.metricsWith(member, "synod_job_stopping")
                        + JobMetricsTest.metricsWith(member, "synod_group_crashing_shard")
                        + scrape(http, agent);
            }
        }
    }

    /** The metrics with names, as the operator reads them. */
    static String scrapeNames(Node member) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", member.ports().ofAdmin()).usePlaintext().build();
        try {
            return AdminServiceGrpc.newBlockingStub(channel)
                    .getMetrics(GetMetricsRequest.getDefaultInstance()).getText().toStringUtf8();
        } finally {
            channel.shutdownNow();
        }
    }

    static String scrape(HttpClient http, Running sidecar) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + sidecar.ports().ofProbes() + "/metrics");
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString()).body();
    }

    /** The metrics of Synod. Those of the JVM come from Micrometer. */
    private static String table(String scraped) {
        Map<String, String> types = new HashMap<>();
        List<String> rows = new ArrayList<>();
        Map<String, String> helps = new HashMap<>();
        for (String line : scraped.split("\n", -1)) {
            String[] words = line.split(" ", 4);
            if (words.length == 4 && words[2].startsWith("synod_")) {
                (words[1].equals("HELP") ? helps : types).put(words[2], words[3]);
            }
        }
        types.forEach((name, type) -> rows.add(
                "| `" + name + "` | " + type + " | " + helps.getOrDefault(name, "") + " |\n"));
        rows.sort(null);
        assertThat(rows).hasSizeGreaterThan(20);
        return "| Metric | Type | Meaning |\n|---|---|---|\n" + String.join("", rows);
    }
}
