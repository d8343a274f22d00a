package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.ApiServer;
import dev.synod.operator.api.ApiClients;
import dev.synod.operator.api.Watched;
import dev.synod.operator.api.WriteGate;
import dev.synod.operator.sources.Sources;
import dev.synod.spec.inject.PodFilesVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("apiserver")
final class ReadinessMarksOnApiServerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final Duration SOON = Duration.ofSeconds(60);
    private static final String OWNER = """
            [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web", "uid": "u",
              "controller": true}]""";

    private final String namespace = "marks-" + UUID.randomUUID();

    private void create(KubernetesClient client, String name, String node, String file) {
        client.resource(Serialization.unmarshal("""
                metadata: {name: %s, namespace: %s, labels: {synod.dev/agent-of: shared}}
                spec:
                  nodeName: %s
                  containers: [{name: app, image: app}]
                  volumes:
                    - name: synod-pod
                      downwardAPI: {items: [{path: %s, fieldRef: {fieldPath: metadata.name}}]}
                """.formatted(name, namespace, node, file), Pod.class)).create();
    }

    private static KubernetesClient recording(List<String> methodsForSinglePods) {
        return ApiClients.create(ApiClients.config(), new KubernetesSerialization(), new Interceptor() {
            @Override
            public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
                if (request.uri().getPath().contains("/pods/")) {
                    methodsForSinglePods.add(request.method());
                }
            }
        }, new WriteGate(() -> true, _ -> {}, System::nanoTime));
    }

    private boolean isMarked(KubernetesClient client, String name) {
        return client.pods().inNamespace(namespace).withName(name).require().getMetadata().getAnnotations()
                .containsKey(PodFilesVolume.NOT_READY);
    }

    private void setReady(String name, String ready) {
        api.kubectlSucceeds("", "-n", namespace, "patch", "pod", name, "--subresource=status",
                "--type=merge",
                "-p", "{\"status\": {\"conditions\": [{\"type\": \"Ready\", \"status\": \"%s\"}]}}"
                        .formatted(ready));
    }

    private void createInDeployment(KubernetesClient client, String name, String hash) {
        create(client, name, "node", PodFilesVolume.NOT_READY_FILE);
        patch(name, """
                {"metadata": {"generateName": "web-%s-", "ownerReferences": %s}}""".formatted(hash, OWNER));
        setReady(name, "True");
    }

    private void patch(String name, String change) {
        api.kubectlSucceeds("", "-n", namespace, "patch", "pod", name, "--type=merge", "-p", change);
    }

    private void setOwners(String name, String owners) {
        patch(name, "{\"metadata\": {\"ownerReferences\": %s}}".formatted(owners));
    }

    private void awaitMark(KubernetesClient client, String mark, String event) {
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(client.pods().inNamespace(namespace).withName("isolated").require().getMetadata()
                    .getAnnotations().getOrDefault(PodFilesVolume.NOT_READY, "")).isEqualTo(mark);
            assertThat(client.events().v1().events().inNamespace(namespace).list().getItems())
                    .anySatisfy(it -> assertThat(it.getNote()).contains(event));
        });
    }

    @Test
    void aPodThatHasLeftItsWorkloadHasTheMarkUntilItIsAdopted() {
        api.kubectlSucceeds("", "create", "namespace", namespace);
        try (KubernetesClient client = new KubernetesClientBuilder().build()) {
            var scope = new Watched.Scope(client, Set.of(namespace), new SimpleMeterRegistry());
            try (var sources = new Sources(scope);
                    var survey = new AgentSurvey(scope, sources,
                            new Events(client, InstantSource.system(), "test"), pod -> {})) {
                createInDeployment(client, "isolated", "5d9c7b6f84");
                createInDeployment(client, "newer", "67f9b8cd5");
                create(client, "bare", "node", PodFilesVolume.NOT_READY_FILE);
                setReady("bare", "True");
                survey.start(() -> true);

                setOwners("isolated", "null");
                awaitMark(client, PodFilesVolume.LEFT_WORKLOAD, "has left its workload");

                setOwners("newer", "null");
                await().atMost(SOON).during(Workloads.QUIET.multipliedBy(3))
                        .until(() -> isMarked(client, "isolated") && !isMarked(client, "newer"));

                // The adopted pod is ready, but the other orphan may be adopted next.
                setOwners("isolated", OWNER);
                awaitMark(client, "", "is in its workload again");
                await().atMost(SOON).during(Workloads.QUIET.multipliedBy(3))
                        .until(() -> !isMarked(client, "newer"));
                assertThat(isMarked(client, "bare")).isFalse();
            } finally {
                client.pods().inNamespace(namespace).withGracePeriod(0).delete();
                client.namespaces().withName(namespace).delete();
            }
        }
    }

    @Test
    void aPodHasTheMarkWhileItIsNotReadyUnlessItsAgentCouldNotSeeIt() {
        api.kubectlSucceeds("", "create", "namespace", namespace);
        List<String> ofSinglePods = new CopyOnWriteArrayList<>();
        try (KubernetesClient client = new KubernetesClientBuilder().build();
                KubernetesClient ofOperator = recording(ofSinglePods)) {
            var scope = new Watched.Scope(ofOperator, Set.of(namespace), new SimpleMeterRegistry());
            try (var sources = new Sources(scope);
                    var survey = new AgentSurvey(scope, sources,
                            new Events(client, InstantSource.system(), "test"), pod -> {})) {
                survey.start(() -> true);
                create(client, "unscheduled", "null", PodFilesVolume.NOT_READY_FILE);
                create(client, "older", "node", "candidate");
                create(client, "app", "node", PodFilesVolume.NOT_READY_FILE);
                await().atMost(SOON).until(() -> isMarked(client, "app"));

                setReady("app", "True");
                await().atMost(SOON).until(() -> !isMarked(client, "app"));
                setReady("app", "False");
                await().atMost(SOON).until(() -> isMarked(client, "app"));

                assertThat(isMarked(client, "unscheduled")).isFalse();
                assertThat(isMarked(client, "older")).isFalse();
                assertThat(ofSinglePods).as("one request for each change")
                        .containsExactly("PATCH", "PATCH", "PATCH");
            } finally {
                client.pods().inNamespace(namespace).withGracePeriod(0).delete();
                client.namespaces().withName(namespace).delete();
            }
        }
    }
}
