package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.TeamTrouble;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The way of a trouble from a real member to the binding and the pod of its team. */
@Tag("apiserver")
final class TroublesOnApiServerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final String RECORD = "synod-job 1\n@daily\tUTC\t3600\t1\tweb-1\t1\t";

    private final String platform = "troubles-" + UUID.randomUUID().toString().substring(0, 8);
    private final String team = platform + "-team";

    @TempDir Path folder;

    @Test
    void anOverdueJobShowsInTheBindingAndOnItsPodUntilItIsWell() throws Exception {
        try (KubernetesClient client = new KubernetesClientBuilder().build();
                InputStream definition = CoordinationBinding.class
                        .getResourceAsStream("/META-INF/fabric8/coordinationbindings.synod.dev-v1.yml")) {
            ClusterDefinition.apply(api);
            client.resource(Objects.requireNonNull(definition)).forceConflicts().serverSideApply();
            for (String name : List.of(platform, team)) {
                client.resource(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build())
                        .create();
            }
            Running operator = Running.start(OperatorConfig.of(Map.of(
                    OperatorConfig.IMAGE, "synod.example/none:1",
                    OperatorConfig.NAMESPACE, platform,
                    OperatorConfig.WATCHED, platform + "," + team,
                    OperatorConfig.LISTEN, "127.0.0.1:0"), "test"), () -> {
                        throw new AssertionError("a watch has ended");
                    });
            try (PodsInJvm members = new PodsInJvm(client, platform, folder)) {
                createObjects();
                check(client, members);
            } finally {
                operator.stop();
                List.of(platform, team).forEach(name -> client.namespaces().withName(name).delete());
            }
        }
    }

    private void createObjects() {
        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> api.kubectlSucceeds("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: shared, namespace: %1$s}
                spec: {voters: {replicas: 1}, agents: {allow: [{namespace: %2$s}]}}
                ---
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationBinding
                metadata: {name: shared, namespace: %2$s}
                spec: {cluster: {namespace: %1$s, name: shared}}
                ---
                apiVersion: v1
                kind: ServiceAccount
                metadata: {name: web, namespace: %2$s}
                ---
                apiVersion: v1
                kind: Pod
                metadata: {name: web-1, namespace: %2$s, labels: {synod.dev/agent-of: shared}}
                spec:
                  serviceAccountName: web
                  schedulerName: none
                  containers: [{name: app, image: none, imagePullPolicy: Never}]
                """.formatted(platform, team), "apply", "-f", "-"));
    }

    private void check(KubernetesClient client, PodsInJvm members) {
        var binding = client.resources(CoordinationBinding.class).inNamespace(team).withName("shared");
        ThrowingRunnable isHealthy = () -> assertThat(binding.get().getStatus().conditions())
                .anyMatch(it -> it.isTrue(CoordinationBindingStatus.WORK_HEALTHY));
        soon(members, isHealthy);

        members.put(team + "/_synod-job/report", RECORD + 2);
        soon(members, () -> assertThat(binding.get().getStatus().troubles())
                .extracting(TeamTrouble::name, TeamTrouble::reason, TeamTrouble::pod)
                .containsExactly(tuple("report", "Overdue", "web-1")));
        assertThat(api.kubectlSucceeds("", "-n", team, "get", "coordinationbindings"))
                .contains("WORK", "JobOverdue");
        soon(members, () -> assertThat(api.kubectlSucceeds("", "-n", team, "describe", "pod", "web-1"))
                .containsPattern("Warning +JobOverdue .* the job report is overdue"));

        members.put(team + "/_synod-job/report", RECORD + 100_000_000_000L);
        soon(members, isHealthy);
        assertThat(binding.get().getStatus().troubles()).isEmpty();
    }

    private static void soon(PodsInJvm members, ThrowingRunnable assertion) {
        await().atMost(Duration.ofMinutes(5)).pollInterval(Duration.ofSeconds(1)).pollInSameThread()
                .untilAsserted(() -> {
                    members.turn();
                    assertion.run();
                });
    }
}
