package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Labels;
import dev.synod.node.testing.PortBlock;
import dev.synod.operator.api.ApiClients;
import dev.synod.operator.api.Selection;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.OddObjects;
import dev.synod.repository.Repository;
import dev.synod.spec.inject.AgentPod;
import dev.synod.spec.inject.LeaderInjection;
import io.fabric8.kubernetes.api.model.events.v1.Event;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.HttpClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The whole operator beside a team that stores odd objects in a real API server. Members never run. */
@Tag("apiserver")
@SuppressWarnings("NullAway.Init") // start sets the fields
final class GeneratedObjectsOnApiServerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final Duration SOON = Duration.ofMinutes(5);
    private static final String SYNOD = "apis/synod.dev/v1alpha1";
    private static final String DEEP = "[".repeat(1_100) + "]".repeat(1_100);

    private final String run = UUID.randomUUID().toString().substring(0, 8);
    private final String odd = "odd-" + run;
    private final String other = "other-" + run;
    private final Names shared = new Names("shared", other);
    private final List<String> ends = new CopyOnWriteArrayList<>();
    private KubernetesClient client;
    private PortBlock ports;
    private Running operator;

    @BeforeAll
    static void define() throws IOException {
        ClusterDefinition.apply(api);
        api.kubectlSucceeds("", "apply", "--server-side", "--force-conflicts", "-f",
                Repository.path("crds/coordinationbindings.synod.dev-v1.yml").toString());
        api.awaitDefinition("crd/coordinationbindings.synod.dev");
    }

    @BeforeEach
    void start() throws IOException {
        client = new KubernetesClientBuilder().withKubernetesSerialization(TolerantReading.serialization())
                .build();
        ports = PortBlock.reserve();
        for (String namespace : List.of(odd, other)) {
            assertThat(post("api/v1/namespaces", "{\"metadata\": {\"name\": \"" + namespace + "\"}}"))
                    .isTrue();
        }
        var _ = create("api/v1", odd, "serviceaccounts", "{\"metadata\": {\"name\": \"default\"}}");
        assertThat(create(SYNOD, other, "coordinationclusters",
                """
                        {"apiVersion": "synod.dev/v1alpha1", "kind": "CoordinationCluster",
                         "metadata": {"name": "shared"},
                         "spec": {"agents": {"allow": [{"namespace": "%s"}, {"namespace": "%s"}]}}}"""
                        .formatted(odd, other)))
                .isTrue();
        api.kubectlSucceeds("", "-n", other, "create", "secret", "generic", "metrics",
                "--from-literal=token=" + run);
        startOperator();
    }

    private void startOperator() throws IOException {
        operator = Running.start(OperatorConfig.of(Map.of(
                OperatorConfig.IMAGE, "synod.example/none:1",
                OperatorConfig.NAMESPACE, other,
                OperatorConfig.METRICS_SECRET, "metrics",
                OperatorConfig.WATCHED, odd + "," + other,
                OperatorConfig.LISTEN, "127.0.0.1:" + ports.ports().getFirst()), "test"),
                () -> ends.add("a watch has ended"));
    }

    @AfterEach
    void stop() throws IOException {
        operator.stop();
        // No controller empties a namespace here, and other tests share this server.
        for (String path : List.of(SYNOD + "/namespaces/%s/coordinationclusters",
                SYNOD + "/namespaces/%s/coordinationbindings", "api/v1/namespaces/%s/pods")) {
            HttpClient http = client.getHttpClient();
            http.sendAsync(http.newHttpRequestBuilder().uri(client.getMasterUrl() + path.formatted(odd))
                    .delete("application/json", "{}").build(), byte[].class).join();
        }
        client.close();
        ports.close();
    }

    @Test
    void noObjectOfOneTeamStopsTheOperatorForAnother() throws IOException {
        tryOut(0, 16);
    }

    @Test
    @Tag("long")
    void neitherDoManyMore() throws IOException {
        tryOut(16, 120);
    }

    private void tryOut(int fromSeed, int toSeed) throws IOException {
        List<String> bindings = new ArrayList<>();
        List<String> clusters = new ArrayList<>();
        int pods = 0;
        for (int seed = fromSeed; seed < toSeed; seed++) {
            OddObjects objects = new OddObjects(seed);
            String name = "seed-" + seed;
            if (create(SYNOD, odd, "coordinationbindings", objects.binding(name, shared))) {
                bindings.add(name);
            }
            if (create(SYNOD, odd, "coordinationclusters", objects.cluster(name))) {
                clusters.add(name);
            }
            pods += create("api/v1", odd, "pods", objects.pod(name, Map.of(AgentPod.AGENT_OF, name,
                    LeaderInjection.CANDIDATE, "true", Labels.CLUSTER, "seed-" + fromSeed))) ? 1 : 0;
        }
        assertThat(List.of(bindings.size(), clusters.size(), pods)).as("the API server accepts most")
                .allMatch(accepted -> accepted > (toSeed - fromSeed) / 2);

        awaitServed("beside-watches");
        bindings.forEach(name -> await(name).atMost(SOON).pollDelay(Duration.ZERO)
                .until(() -> isDecided(binding(odd, name))));
        clusters.forEach(this::awaitDecided);
        assertThat(get("/metrics")).as("new pods and sets trigger passes").contains("event=\"Event\"");
        operator.stop();
        startOperator();
        awaitServed("after-lists");
        assertThat(ends).isEmpty();
    }

    private static boolean isDecided(CoordinationBinding binding) {
        return binding.getStatus().conditions().stream().anyMatch(it -> it.type().equals("Ready")
                && List.of("Ready", "InvalidSpec", "Unreadable").contains(it.reason()));
    }

    /** The cluster has its StatefulSet, or its status says why not. A bug has the name of its exception. */
    private void awaitDecided(String name) {
        await(name).atMost(SOON).pollDelay(Duration.ZERO).untilAsserted(() -> {
            var status = client.resources(CoordinationCluster.class).inNamespace(odd).withName(name).require()
                    .getStatus();
            assertThat(status).isNotNull();
            assertThat(status.conditions()).noneMatch(it -> it.reason().endsWith("Exception"));
            if (client.apps().statefulSets().inNamespace(odd).withName(name).get() == null) {
                // The API server refuses an unknown field with the code of a temporary failure.
                assertThat(status.conditions()).anyMatch(it -> it.isTrue("Stalled")
                        || it.isTrue("ReconciliationPaused") || it.reason().equals("ApiServerError"));
            }
        });
    }

    @Test
    void anUnreadableObjectIsNamedUntilItIsRepaired() throws IOException {
        assertThat(bind(odd, "deep", DEEP)).isTrue();
        assertThat(create("api/v1", odd, "pods",
                """
                        {"metadata": {"name": "huge",
                              "labels": {"synod.dev/agent-of": "deep", "synod.dev/cluster": "a"}},
                         "spec": {"containers": [{"name": "a", "image": "a", "args": [%s""]}]}}"""
                        .formatted("\"\",".repeat(40_000))))
                .isTrue();

        await().atMost(SOON).untilAsserted(() -> assertThat(binding(odd, "deep").getStatus().problem())
                .startsWith("the operator cannot read this CoordinationBinding: "
                        + "spec.agent.resources.requests.cpu is nested too deeply"));
        await().atMost(SOON).untilAsserted(() -> assertThat(get("/metrics/applications")).contains(
                "synod_operator_unreadable{cache=\"bindings\",object_name=\"deep\",object_namespace=\"" + odd,
                "synod_operator_unreadable{cache=\"pods with agents\",object_name=\"huge\"",
                "synod_operator_unreadable{cache=\"pods of clusters\",object_name=\"huge\""));
        assertThat(get("/metrics")).doesNotContain("object_name");
        await().atMost(SOON).untilAsserted(() -> assertThat(
                new Selection<>(client, Event.class, odd, "", "reason=Unreadable").items())
                .extracting(it -> it.getRegarding().getKind() + " " + it.getRegarding().getName())
                .containsOnly("CoordinationBinding deep", "Pod huge"));

        api.kubectlSucceeds("", "-n", odd, "delete", "pod", "huge");
        api.kubectlSucceeds("", "-n", odd, "patch", "coordinationbinding", "deep", "--type=merge", "-p", """
                {"spec": {"agent": {"resources": {"requests": {"cpu": "10m"}}}}}""");
        await().atMost(SOON).until(() -> binding(odd, "deep").getStatus().agent() != null);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(get("/metrics/applications"))
                        .contains("coordination_operator_names")
                        .doesNotContain("synod_operator_unreadable{"));
    }

    /** The operator is ready, has all its lists, and serves a new binding of the other team. */
    private void awaitServed(String name) {
        assertThat(bind(other, name, "\"10m\"")).isTrue();
        await().atMost(SOON).until(() -> binding(other, name).getStatus().agent() != null);
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(get("/healthz/ready")).isEqualTo("ok\n");
            assertThat(get("/metrics").lines().filter(it -> it.startsWith("synod_operator_cache_stale")))
                    .hasSize(5).allMatch(it -> it.endsWith(" 0.0"));
        });
    }

    private boolean bind(String namespace, String name, String cpu) {
        return create(SYNOD, namespace, "coordinationbindings",
                """
                        {"apiVersion": "synod.dev/v1alpha1", "kind": "CoordinationBinding",
                         "metadata": {"name": "%s"},
                         "spec": {"cluster": {"namespace": "%s", "name": "shared"},
                                  "agent": {"resources": {"requests": {"cpu": %s}}}}}"""
                        .formatted(name, other, cpu));
    }

    private CoordinationBinding binding(String namespace, String name) {
        return client.resources(CoordinationBinding.class).inNamespace(namespace).withName(name).require();
    }

    private boolean create(String group, String namespace, String kind, String json) {
        return post(group + "/namespaces/" + namespace + "/" + kind, json);
    }

    /** Whether the API server accepts the object. */
    private boolean post(String path, String json) {
        HttpClient http = ApiClients.withoutRetries(client).getHttpClient();
        return http.sendAsync(http.newHttpRequestBuilder().uri(client.getMasterUrl() + path)
                .post("application/json", json).build(), byte[].class).join().isSuccessful();
    }

    private String get(String path) throws IOException {
        var probe =
                (HttpURLConnection) URI.create("http://127.0.0.1:" + ports.ports().getFirst() + path).toURL()
                        .openConnection();
        probe.setRequestProperty("Authorization", "Bearer " + run);
        try (InputStream body = probe.getResponseCode() == HttpURLConnection.HTTP_OK
                ? probe.getInputStream()
                : probe.getErrorStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
