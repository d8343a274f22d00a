package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Labels;
import dev.synod.operator.members.OwnAddress;
import dev.synod.repository.Repository;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A real Prometheus scrapes the operator, its members and an agent, with the rules and queries of the chart.
 */
@Tag("apiserver")
final class MonitoringTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final Path FILES = Repository.path("charts/synod/files");
    private static final Duration HOUR = Duration.ofHours(1);
    /** The record of a replica: its format, its state, one shard, and six empty fields. */
    private static final String SETTLED_REPLICA = "\1\2\1\0\0\0\0\0\0";
    /** The address of the operator, the agent and Prometheus, which no member gets. */
    private static final String HOST = OwnAddress.of(249);

    private final String namespace = "monitoring-" + UUID.randomUUID().toString().substring(0, 8);

    @TempDir Path folder;

    @Test
    void everyQueryOfTheDashboardHasDataAndNoAlertIsRaisedWithoutACause() throws Exception {
        assumeTrue(Prometheus.isInstalled(), "prometheus is missing");
        try (KubernetesClient client = new KubernetesClientBuilder().build()) {
            ClusterDefinition.apply(api);
            client.resource(
                    new NamespaceBuilder().withNewMetadata().withName(namespace).endMetadata().build())
                    .create();
            api.kubectlSucceeds("", "-n", namespace, "create", "secret", "generic", "metrics");
            Running operator = Running.start(
                    OperatorConfig.of(Map.of(OperatorConfig.IMAGE, "synod.example/none:1",
                            OperatorConfig.NAMESPACE, namespace, OperatorConfig.WATCHED, namespace,
                            OperatorConfig.METRICS_SECRET, "metrics",
                            OperatorConfig.LEASE, "operator", OperatorConfig.LISTEN, HOST + ":8080"), "test"),
                    () -> {
                        throw new AssertionError("the Lease was lost");
                    });
            try (PodsInJvm pods = new PodsInJvm(client, namespace, folder)) {
                createCluster(client, pods);
                Process agent = agent(client, pods.pods().getFirst());
                try (Prometheus prometheus = new Prometheus(folder, HOST + ":9090",
                        FILES.resolve("alerts.yaml"), targets(pods), HOST + ":8080", token(client))) {
                    soon(() -> assertThat(prometheus.values("synod_agent_connected")).containsExactly(1.0));
                    useTheCluster(pods, prometheus);
                    checkDashboard(pods, prometheus);
                    checkAlerts(prometheus);
                } finally {
                    agent.destroyForcibly().waitFor();
                }
            } finally {
                operator.stop();
            }
        }
    }

    private static void soon(ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(300))
                .ignoreExceptionsInstanceOf(IOException.class).untilAsserted(assertion);
    }

    private String token(KubernetesClient client) {
        String token = await().atMost(Duration.ofMinutes(2)).until(() -> client.secrets()
                .inNamespace(namespace).withName("metrics").require().getData().getOrDefault("token", ""),
                value -> !value.isEmpty());
        return new String(Base64.getDecoder().decode(token), StandardCharsets.UTF_8);
    }

    private void createCluster(KubernetesClient client, PodsInJvm pods) {
        api.kubectlSucceeds("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: orders}
                spec: {}
                """, "create", "--namespace", namespace, "-f", "-");
        soon(() -> {
            pods.turn();
            assertThat(client.resources(CoordinationCluster.class).inNamespace(namespace).withName("orders")
                    .get()
                    .getStatus()).isNotNull()
                    .matches(status -> status.conditions().stream().anyMatch(it -> it.isTrue("Ready")));
        });
    }

    /** A process of its own, because it needs the name in the certificate of the member. */
    private Process agent(KubernetesClient client, Pod member) throws IOException {
        for (Map.Entry<String, String> file : client.secrets().inNamespace(namespace)
                .withName("orders-client")
                .require().getData().entrySet()) {
            Files.write(folder.resolve(file.getKey()), Base64.getDecoder().decode(file.getValue()));
        }
        Files.writeString(folder.resolve("hosts"), member.getStatus().getPodIP() + " orders-peers\n");
        return new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx128m", "-Djdk.net.hosts.file=hosts",
                "-cp",
                System.getProperty("java.class.path"), "dev.synod.node.Main", "--form=agent",
                "--members=orders-peers:7401", "--tls-cert=tls.crt", "--tls-key=tls.key", "--tls-ca=ca.crt",
                "--listen-native=" + HOST + ":7400", "--listen-http=" + HOST + ":7404",
                "--listen-probes=" + HOST + ":7403").directory(folder.toFile()).inheritIO()
                .redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
    }

    /** The labels are those that the PodMonitors of the chart add. */
    private Map<String, Map<String, String>> targets(PodsInJvm pods) {
        Map<String, Map<String, String>> targets = new HashMap<>(Map.of(
                HOST + ":8080", Map.of("namespace", "synod-system", "pod", "synod-operator-0"),
                HOST + ":7403",
                Map.of("namespace", namespace, "pod", "app-0", "synod_dev_agent_of", "orders")));
        for (Pod pod : pods.pods()) {
            Map<String, String> labels = pod.getMetadata().getLabels();
            targets.put(pod.getStatus().getPodIP() + ":7403",
                    Map.of("namespace", namespace, "pod", pod.getMetadata().getName(),
                            "synod_dev_cluster", Objects.requireNonNull(labels.get(Labels.CLUSTER)),
                            "synod_dev_set", Objects.requireNonNull(labels.get(Labels.SET))));
        }
        return targets;
    }

    /**
     * One client holds a lock, one waits, one dies, one sends an invalid name, one has run a job, and one
     * holds the only shard of a group.
     */
    private static void useTheCluster(PodsInJvm pods, Prometheus prometheus) {
        pods.acquire(pods.open("billing-7d9f8b6c5d-x2k4p", HOUR), "invoices");
        pods.acquire(pods.open("shipping-0", HOUR), "invoices");
        pods.put("default/_synod-job/report", """
                synod-job 1
                @daily\tUTC\t3600\t1\treports\t1\t100000000000
                SUCCEEDED\t1\t0\t1\t1\t1000\t2500\treports""");
        long replica = pods.open("consumer-0", HOUR);
        pods.acquire(replica, "_synod-group/orders/shard-1-0");
        pods.put("default/_synod-group/orders/replica-%s-owner".formatted(replica), SETTLED_REPLICA, replica);
        pods.open("crashed", Duration.ofSeconds(1));
        ManagedChannel channel = NettyChannelBuilder.forAddress(HOST, 7400).usePlaintext().build();
        try {
            assertThatThrownBy(() -> LockServiceGrpc.newBlockingStub(channel)
                    .getLock(GetLockRequest.newBuilder().setName("not a name").build()))
                    .hasMessageContaining("INVALID_ARGUMENT");
        } finally {
            channel.shutdownNow();
        }
        for (String one : List.of("synod_locks_held{client='billing'}",
                "synod_locks_waiters{client='shipping'}",
                "synod_locks_wait_seconds_count{client='billing'}",
                "synod_locks_oldest_grant_seconds{client='billing'} > bool 0",
                "synod_sessions_expired_total{client='crashed'}",
                "synod_calls_refused_total{pod='app-0', code='INVALID_ARGUMENT'}",
                "synod_calls_refused_total{client='agent:default', code='INVALID_ARGUMENT'}")) {
            soon(() -> assertThat(prometheus.values("sum(" + one + ")")).as(one).containsExactly(1.0));
        }
        soon(() -> assertThat(prometheus.values("(synod_certificate_end_timestamp_seconds - time()) / 86400"))
                .as("days that the certificates have left").hasSize(4)
                .allMatch(days -> days > 89 && days < 91));
    }

    private void checkDashboard(PodsInJvm pods, Prometheus prometheus) throws IOException {
        JsonNode dashboard = new ObjectMapper().readTree(FILES.resolve("dashboard.json").toFile());
        List<String> queries = dashboard.findValuesAsText("expr");
        assertThat(queries).hasSizeGreaterThan(20);
        long session = pods.open("reports", HOUR);
        for (String query : queries) {
            soon(() -> {
                pods.acquire(session, UUID.randomUUID().toString()); // a quantile needs new samples
                assertThat(prometheus.values(filled(query))).as(query).isNotEmpty();
            });
        }
        for (JsonNode variable : dashboard.at("/templating/list")) {
            String query = variable.path("query").asText()
                    .replaceFirst("label_values\\((.*), (\\w+)\\)",
                            "count by ($2) ($1) unless on ($2) vector(0)");
            // No client of this cluster belongs to a team.
            if (variable.path("type").asText().equals("query")
                    && !variable.path("name").asText().equals("team")) {
                soon(() -> assertThat(prometheus.values(filled(query))).as(query).isNotEmpty());
            }
        }
    }

    private String filled(String query) {
        return query.replace("$namespace", namespace).replace("$cluster", "orders").replace("$agents", ".+")
                .replace("$team", ".*").replace("$__rate_interval", "5m");
    }

    /** All voters run on one node. Slow disks and processors depend on the machine. */
    private static void checkAlerts(Prometheus prometheus) {
        soon(() -> {
            assertThat(prometheus.get("rules").findValuesAsText("health")).isNotEmpty().containsOnly("ok");
            assertThat(prometheus.get("alerts").findValuesAsText("alertname"))
                    .filteredOn(name -> !List.of("SynodSlowDisk", "SynodDiskHung", "SynodMemberStarved")
                            .contains(name))
                    .containsExactly("SynodMajorityOnOneNode");
        });
    }
}
