package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.Annotations;
import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.crd.Labels;
import dev.synod.operator.model.Clusters;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The whole operator with a real API server. Members never run, because their image does not exist, so no
 * kubelet is needed.
 */
@Tag("apiserver")
final class OperatorOnApiServerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final String NAMESPACE = "operator-" + UUID.randomUUID().toString().substring(0, 8);
    private static final Duration SOON = Duration.ofSeconds(60);

    private static KubernetesClient client;
    private static Running operator;

    @BeforeAll
    static void start() throws IOException {
        client = new KubernetesClientBuilder().build();
        ClusterDefinition.apply(api);
        client.resource(new NamespaceBuilder().withNewMetadata().withName(NAMESPACE).endMetadata().build())
                .create();
        createWrong("beforehand", "containers: [{name: app, image: app, ports: '80'}]");
        operator = Running.start(OperatorConfig.of(Map.of(
                OperatorConfig.IMAGE, "synod.example/none:1",
                OperatorConfig.NAMESPACE, NAMESPACE,
                OperatorConfig.WATCHED, NAMESPACE,
                OperatorConfig.LEASE, "operator",
                OperatorConfig.LISTEN, "127.0.0.1:0"), "test"), () -> {
                    throw new AssertionError("the Lease was lost");
                });
    }

    /**
     * A cluster whose members never run gets a pass every one to five seconds. On a busy machine, later tests
     * would lack that processor time. The test of "beforehand" may not have run yet, and deletes it itself.
     */
    @AfterEach
    void deleteTheClustersOfTheTest() {
        api.kubectlSucceeds("", "-n", NAMESPACE, "delete", "coordinationclusters.synod.dev", "--wait=false",
                "--field-selector", "metadata.name!=beforehand");
    }

    @AfterAll
    static void stop() {
        operator.stop();
        assertThat(client.leases().inNamespace(NAMESPACE).withName("operator").get().getSpec()
                .getHolderIdentity()).as("an operator that ends gives up its Lease").isNullOrEmpty();
        client.namespaces().withName(NAMESPACE).delete();
        client.close();
    }

    @Test
    void aClusterGetsItsObjectsAndACompleteStatus() {
        create("first", 3);
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(client.apps().statefulSets().inNamespace(NAMESPACE).withName("first").get())
                    .isNotNull().satisfies(set -> assertThat(set.getSpec().getReplicas()).isEqualTo(3));
            assertThat(client.secrets().inNamespace(NAMESPACE).withName("first-member-tls").get())
                    .isNotNull();
            assertThat(
                    client.policy().v1().podDisruptionBudget().inNamespace(NAMESPACE).withName("first").get())
                    .isNotNull();
            assertThat(conditions("first")).containsKeys("Ready", "Available", "Progressing", "Degraded",
                    "ReconciliationPaused", "ApplicationReady", "DisruptionAllowed", "Reconciling",
                    "Stalled", "AccessEnforced");
            assertThat(condition("first", "Progressing").message()).contains("first-0 does not respond");
            assertThat(condition("first", "Available").status()).isEqualTo(Truth.False);
        });
    }

    /** No controller runs here, so the test writes the event that the StatefulSet controller would write. */
    @Test
    void theReasonForAMissingPodIsReadFromAnEventAboutItsStatefulSet() {
        create("refused", 3);
        String set = awaitSet("refused").getMetadata().getUid();
        client.resource(new EventBuilder()
                .withNewMetadata().withName("refused.1").withNamespace(NAMESPACE).endMetadata()
                .withNewInvolvedObject().withApiVersion("apps/v1").withKind("StatefulSet").withName("refused")
                .withNamespace(NAMESPACE).withUid(set).endInvolvedObject()
                .withType("Warning").withReason("FailedCreate").withLastTimestamp("2026-11-23T12:00:00Z")
                .withMessage("create Pod refused-0 in StatefulSet refused failed error: pods \"refused-0\" is"
                        + " forbidden: exceeded quota: small, requested: pods=1, limited: pods=1")
                .build()).create();
        await().atMost(SOON).untilAsserted(() -> assertThat(condition("refused", "Progressing").message())
                .contains("refused-0: the namespace's quota is used up (exceeded quota: small, "));
    }

    @Test
    void aPassWithoutDifferencesWritesNothing() {
        create("still", 3);
        await().atMost(SOON).untilAsserted(() -> assertThat(condition("still", "Progressing").message())
                .contains("does not respond"));
        Map<String, String> versions = versions("still");
        double passes = operator.passes();
        await().atMost(SOON).until(() -> operator.passes() > passes + 5);
        assertThat(versions("still")).isEqualTo(versions).hasSizeGreaterThan(10);
    }

    @Test
    void changesByOthersAreReverted() {
        create("drift", 3);
        awaitSet("drift"); // the operator creates it after the Service and the NetworkPolicy
        client.services().inNamespace(NAMESPACE).withName("drift-peers").edit(service -> {
            service.getSpec().setPublishNotReadyAddresses(false);
            return service;
        });
        client.network().v1().networkPolicies().inNamespace(NAMESPACE).withName("drift").delete();
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(client.services().inNamespace(NAMESPACE).withName("drift-peers").get().getSpec()
                    .getPublishNotReadyAddresses()).isTrue();
            assertThat(client.network().v1().networkPolicies().inNamespace(NAMESPACE).withName("drift").get())
                    .isNotNull();
        });
    }

    /** No controller runs here, so the test creates the pod. It never gets a node. */
    @Test
    void runningPodsGetLabelsWithoutARestartAndIneffectiveSettingsAreReported() {
        String spread = "scheduling: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone,"
                + " whenUnsatisfiable: ScheduleAnyway}]}\n";
        apply("labelled", spread + "pods: {labels: {team: a, old: b}, annotations: {note: c}}");
        StatefulSet set = awaitSet("labelled");
        client.resource(new ServiceAccountBuilder().withNewMetadata().withName("labelled")
                .withNamespace(NAMESPACE).endMetadata().build()).create();
        Pod created = client.resource(new PodBuilder()
                .withNewMetadataLike(set.getSpec().getTemplate().getMetadata()).withName("labelled-0")
                .withNamespace(NAMESPACE).addToLabels("foreign", "d").endMetadata()
                .withNewSpec().withServiceAccountName("labelled").withSchedulerName("none").addNewContainer()
                .withName("synod").withImage("none").withImagePullPolicy("Never").endContainer().endSpec()
                .build()).create();

        apply("labelled", spread + "pods: {labels: {team: e}}");
        await().atMost(SOON).untilAsserted(() -> {
            ObjectMeta pod = client.resource(created).get().getMetadata();
            assertThat(pod.getUid()).isEqualTo(created.getMetadata().getUid());
            assertThat(pod.getLabels()).containsEntry("team", "e").containsEntry("foreign", "d")
                    .doesNotContainKey("old");
            assertThat(pod.getAnnotations()).doesNotContainKey("note");
        });

        api.kubectlSucceeds("", "-n", NAMESPACE, "rollout", "restart", "statefulset/labelled");
        await().atMost(SOON).untilAsserted(() -> assertThat(
                api.kubectlSucceeds("", "-n", NAMESPACE, "events", "--for", "coordinationcluster/labelled"))
                .contains("RestartIgnored", "annotate coordinationcluster labelled synod.dev/restart=",
                        "SpreadSelectsNoPod", "spec.scheduling.topologySpreadConstraints[0]"));
    }

    @Test
    void whatTheApiServerRefusesInThePodsIsReportedWithTheFieldsOfTheSpec() {
        apply("misspelt", """
                scheduling: {tolerations: [{key: a, operator: exists}]}
                sidecar: {resources: {limits: {memroy: 1Gi, cpu: 0.5}}}
                pods: {labels: {team: a b}, serviceAccountName: Members}""");
        apply("misspelt-app", """
                sidecar: {resources: {limits: {memroy: 1Gi}}}
                template: {spec: {containers: [{name: app, image: a}], initContainers: [{name: A, image: a}],
                  tolerations: [{key: a, operator: exists}]}}""");
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(condition("misspelt", "Stalled").reason()).isEqualTo("InvalidSpec");
            assertThat(condition("misspelt", "Stalled").message())
                    .contains("spec.scheduling.tolerations[0].operator", "spec.pods.labels",
                            "spec.sidecar.resources.limits[memroy]", "spec.pods.serviceAccountName")
                    .doesNotContain("spec.template");
            assertThat(condition("misspelt-app", "Stalled").message()).contains(
                    "spec.sidecar.resources.limits[memroy]", "spec.template.spec.initContainers[0].name",
                    "spec.template.spec.tolerations[0].operator");
        });
    }

    private static void apply(String name, String spec) {
        api.kubectlSucceeds("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: %s}
                spec:
                """.formatted(name) + spec.indent(2), "-n", NAMESPACE, "apply", "-f", "-");
    }

    @Test
    void aSingleVoterHasNoBudget() {
        create("single", 1);
        awaitSet("single");
        assertThat(client.policy().v1().podDisruptionBudget().inNamespace(NAMESPACE).withName("single").get())
                .isNull();
    }

    @Test
    void anInvalidAnnotationIsReportedAndIgnored() {
        create("wrong", 3, Map.of(Annotations.PAUSED, "maybe"));
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(condition("wrong", "Degraded").status()).isEqualTo(Truth.True);
            assertThat(condition("wrong", "Degraded").message())
                    .contains("is 'maybe'; allowed: true or false");
        });
        assertThat(client.configMaps().inNamespace(NAMESPACE).withName("wrong-bootstrap").get()).isNull();
        assertThat(client.services().inNamespace(NAMESPACE).withName("wrong-peers").get()).isNull();
    }

    @Test
    void aPausedClusterIsNotChangedUntilTheAnnotationIsRemoved() {
        create("paused", 3, Map.of(Annotations.PAUSED, "true"));
        await().atMost(SOON).untilAsserted(() -> assertThat(
                condition("paused", "ReconciliationPaused").status()).isEqualTo(Truth.True));
        assertThat(client.services().inNamespace(NAMESPACE).withName("paused-peers").get()).isNull();
        client.resources(CoordinationCluster.class).inNamespace(NAMESPACE).withName("paused")
                .edit(cluster -> {
                    cluster.getMetadata().setAnnotations(Map.of());
                    return cluster;
                });
        awaitSet("paused");
    }

    @Test
    void aClusterThatViolatesANewerRuleIsReportedAndNotChanged() throws IOException {
        ClusterDefinition.applyWithoutRules(api);
        try {
            // The new definition applies a moment after it was accepted.
            await().atMost(SOON).ignoreExceptions().until(() -> {
                create("old", 4);
                return true;
            });
        } finally {
            ClusterDefinition.apply(api);
        }
        await().atMost(SOON).untilAsserted(() -> assertThatExceptionOfType(KubernetesClientException.class)
                .isThrownBy(() -> client.resource(cluster("new", 4, Map.of())).dryRun().create())
                .satisfies(refusal -> assertThat(refusal.getCode()).isEqualTo(422)));
        // The status can still be updated later, because the API server ignores errors that existed before.
        client.resources(CoordinationCluster.class).inNamespace(NAMESPACE).withName("old").edit(cluster -> {
            cluster.getMetadata().setAnnotations(Map.of(Annotations.RESTART, "now"));
            return cluster;
        });
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(condition("old", "Degraded").reason()).isEqualTo("InvalidSpec");
            assertThat(condition("old", "Degraded").message())
                    .contains("spec.voters.replicas must be 1, 3, 5 or 7");
        });
        assertThat(client.configMaps().inNamespace(NAMESPACE).withName("old-bootstrap").get()).isNull();
        assertThat(client.apps().statefulSets().inNamespace(NAMESPACE).withName("old").get()).isNull();
    }

    @Test
    void aValueOfAWrongTypeIsReportedAndDelaysNoOtherCluster() {
        createWrong("typed",
                "containers: [{name: app, image: app, stdin: [1]}]\nhostAliases: [{hostnames: 5}]");
        create("beside", 3);
        awaitSet("beside");
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(condition("typed", "Degraded").reason()).isEqualTo("InvalidSpec");
            assertThat(condition("typed", "Degraded").message())
                    .contains("spec.template.spec.containers[0].stdin is [1]; allowed: true or false",
                            "spec.template.spec.hostAliases[0].hostnames is 5; allowed: a list");
        });
        assertNothingIsMadeFor("typed");
    }

    @Test
    void aStoredValueOfAWrongTypeIsReportedAndDelaysNoOtherCluster() {
        await().atMost(SOON).untilAsserted(() -> assertThat(condition("beforehand", "Degraded").message())
                .contains("spec.template.spec.containers[0].ports is \"80\"; allowed: a list"));
        assertNothingIsMadeFor("beforehand");
        raw("beforehand").edit(cluster -> {
            cluster.setAdditionalProperty("spec", Map.of());
            return cluster;
        });
        await().atMost(SOON).untilAsserted(() -> {
            assertThat(client.apps().statefulSets().inNamespace(NAMESPACE).withName("beforehand").get())
                    .as("the cluster is created after the correction").isNotNull();
            assertThat(condition("beforehand", "Degraded").status()).isEqualTo(Truth.False);
        });
        delete("beforehand");
    }

    private static void assertNothingIsMadeFor(String cluster) {
        assertThat(client.configMaps().inNamespace(NAMESPACE).withName(cluster + "-bootstrap").get())
                .isNull();
        assertThat(client.services().inNamespace(NAMESPACE).withName(cluster + "-peers").get()).isNull();
        assertThat(client.secrets().inNamespace(NAMESPACE).withLabel(Labels.CLUSTER, cluster).list()
                .getItems()).isEmpty();
        assertThat(client.apps().statefulSets().inNamespace(NAMESPACE).withName(cluster).get()).isNull();
    }

    @Test
    void objectsThatLostTheirOwnerGetItBack() {
        create("restored", 1);
        await().atMost(SOON).untilAsserted(() -> assertThat(condition("restored", "Progressing").message())
                .contains("does not respond"));
        String[] list = {"get", "secrets,services,networkpolicies,configmaps", "-n", NAMESPACE, "-l",
            Labels.CLUSTER + "=restored", "-o",
            "jsonpath={range .items[*]}{.kind}/{.metadata.name}={.metadata.ownerReferences[*].uid} {end}"};
        String owned = api.kubectlSucceeds("", list);
        // The record is last, because the operator then starts to adopt them.
        Stream<String> objects = Stream.of(owned.split("=\\S* "))
                .sorted(Comparator.comparing(name -> name.endsWith("-bootstrap")));
        api.kubectlSucceeds("", Stream.concat(Stream.of("patch", "-n", NAMESPACE, "--type=merge", "-p",
                "{\"metadata\": {\"ownerReferences\": null}}"), objects).toArray(String[]::new));
        await().atMost(SOON).untilAsserted(() -> assertThat(api.kubectlSucceeds("", list)).isEqualTo(owned));
    }

    @Test
    void objectsOfOtherOwnersAreNotChanged() {
        client.resource(
                new ConfigMapBuilder().withNewMetadata().withName("taken-bootstrap").withNamespace(NAMESPACE)
                        .endMetadata().withData(Map.of("mine", "yes")).build())
                .create();
        create("taken", 3);
        await().atMost(SOON).untilAsserted(() -> assertThat(condition("taken", "Degraded").reason())
                .isEqualTo("NameTaken"));
        assertThat(client.configMaps().inNamespace(NAMESPACE).withName("taken-bootstrap").get().getData())
                .containsExactly(Map.entry("mine", "yes"));
    }

    @Test
    void aLastingProblemIsOneEvent() {
        client.resource(new ConfigMapBuilder().withNewMetadata().withName("told-bootstrap")
                .withNamespace(NAMESPACE).endMetadata().build()).create();
        create("told", 1);
        for (int voters : List.of(3, 5, 7)) {
            String uid = raw("told").edit(cluster -> {
                cluster.setAdditionalProperty("spec", Map.of("voters", Map.of("replicas", voters)));
                return cluster;
            }).getMetadata().getUid();
            await().atMost(SOON).untilAsserted(() -> {
                Condition degraded = condition("told", "Degraded");
                assertThat(degraded.reason()).isEqualTo("NameTaken");
                assertThat(degraded.observedGeneration()).as("a pass has handled this spec")
                        .isEqualTo(raw("told").get().getMetadata().getGeneration());
                assertThat(client.events().v1().events().inNamespace(NAMESPACE).list().getItems())
                        .filteredOn(event -> uid.equals(event.getRegarding().getUid())).singleElement()
                        .satisfies(event -> {
                            assertThat(event.getType()).isEqualTo("Warning");
                            assertThat(event.getReason()).isEqualTo("NameTaken");
                            assertThat(event.getRegarding().getKind()).isEqualTo("CoordinationCluster");
                            assertThat(event.getRegarding().getName()).isEqualTo("told");
                            assertThat(event.getNote()).contains("ConfigMap told-bootstrap");
                        });
            });
        }
    }

    @Test
    void theStatusOfAnEarlierClusterOfTheNameIsRefused() {
        create("again", 3);
        await().atMost(SOON).untilAsserted(() -> condition("again", "Progressing"));
        CoordinationCluster earlier = client.resources(CoordinationCluster.class).inNamespace(NAMESPACE)
                .withName("again").get();
        client.resource(earlier).delete();
        await().atMost(SOON).until(() -> raw("again").get() == null);
        create("again", 3);
        earlier.setMetadata(new ObjectMetaBuilder().withName("again").withNamespace(NAMESPACE)
                .withResourceVersion(earlier.getMetadata().getResourceVersion()).build());
        earlier.setSpec(null);
        PatchContext apply = new PatchContext.Builder().withPatchType(PatchType.SERVER_SIDE_APPLY)
                .withFieldManager("test").withForce(true).build();
        assertThatExceptionOfType(KubernetesClientException.class)
                .isThrownBy(() -> client.resource(earlier).subresource("status").patch(apply))
                .satisfies(refusal -> assertThat(refusal.getCode()).isEqualTo(409));
    }

    /** The first change ends and the second one begins during a pass that has nothing to write. */
    @Test
    void aClusterThatReplacesADeletedOneAtOnceIsManaged() {
        for (int times = 0; times < 5; times++) {
            String name = "heir-" + times;
            create(name, 3);
            await().atMost(SOON).untilAsserted(
                    () -> assertThat(condition(name, "Progressing").message()).contains("does not respond"));
            client.apps().statefulSets().inNamespace(NAMESPACE).withName(name)
                    .patch("{\"metadata\":{\"annotations\":{\"wakes\":\"a pass\"}}}");
            delete(name);
            create(name, 3);
            await().atMost(SOON).untilAsserted(() -> assertThat(conditions(name)).isNotEmpty());
            delete(name); // or it would get passes until the end of the test
        }
    }

    /** Waits for the StatefulSet of the voters. A failure shows the status of the cluster. */
    private static StatefulSet awaitSet(String cluster) {
        Resource<StatefulSet> set = client.apps().statefulSets().inNamespace(NAMESPACE).withName(cluster);
        try {
            return await().atMost(SOON).until(set::get, Objects::nonNull);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(cluster + " has no StatefulSet; its status is " + status(cluster), e);
        }
    }

    private static @Nullable Object status(String cluster) {
        return raw(cluster).get().get("status");
    }

    private static void delete(String name) {
        client.resources(CoordinationCluster.class).inNamespace(NAMESPACE).withName(name).delete();
    }

    private static void create(String name, int voters) {
        create(name, voters, Map.of());
    }

    private static void create(String name, int voters, Map<String, String> annotations) {
        client.resource(cluster(name, voters, annotations)).create();
    }

    private static CoordinationCluster cluster(String name, int voters, Map<String, String> annotations) {
        CoordinationCluster cluster = new CoordinationCluster();
        cluster.setMetadata(new ObjectMetaBuilder().withName(name).withNamespace(NAMESPACE)
                .withAnnotations(annotations).build());
        cluster.setSpec(Clusters.spec("voters: {replicas: " + voters + "}"));
        return cluster;
    }

    /** The objects as they are stored, because some of them do not fit the Java types. */
    private static Resource<GenericKubernetesResource> raw(String name) {
        return client.genericKubernetesResources(
                CoordinationCluster.GROUP + "/" + CoordinationCluster.VERSION, "CoordinationCluster")
                .inNamespace(NAMESPACE).withName(name);
    }

    /**
     * @param pod YAML of the pod in its template
     */
    private static void createWrong(String name, String pod) {
        client.genericKubernetesResources(
                CoordinationCluster.GROUP + "/" + CoordinationCluster.VERSION, "CoordinationCluster")
                .inNamespace(NAMESPACE).resource(Serialization.unmarshal("""
                        apiVersion: synod.dev/v1alpha1
                        kind: CoordinationCluster
                        metadata: {name: %s}
                        spec:
                          template:
                            spec:
                        """.formatted(name) + pod.indent(6), GenericKubernetesResource.class)).create();
    }

    private static Condition condition(String name, String type) {
        Map<String, Condition> conditions = conditions(name);
        assertThat(conditions).containsKey(type); // an assertion, for which the tests wait
        return Objects.requireNonNull(conditions.get(type));
    }

    private static Map<String, Condition> conditions(String name) {
        Map<String, Condition> conditions = new TreeMap<>();
        Object status = status(name);
        assertThat(status).isNotNull();
        client.getKubernetesSerialization().convertValue(status, CoordinationClusterStatus.class).conditions()
                .forEach(condition -> conditions.put(condition.type(), condition));
        return conditions;
    }

    /**
     * The versions of all objects that the operator writes for a cluster. For StatefulSets and budgets, only
     * changes of their specs count.
     */
    private static Map<String, String> versions(String cluster) {
        Map<String, String> versions = new TreeMap<>();
        Stream.<List<? extends HasMetadata>>of(
                client.configMaps().inNamespace(NAMESPACE).withLabel(Labels.CLUSTER, cluster).list()
                        .getItems(),
                client.secrets().inNamespace(NAMESPACE).withLabel(Labels.CLUSTER, cluster).list().getItems(),
                client.services().inNamespace(NAMESPACE).withLabel(Labels.CLUSTER, cluster).list().getItems(),
                client.network().v1().networkPolicies().inNamespace(NAMESPACE)
                        .withLabel(Labels.CLUSTER, cluster)
                        .list().getItems())
                .flatMap(List::stream).forEach(object -> versions.put(
                        object.getKind() + object.getMetadata().getName(),
                        object.getMetadata().getResourceVersion()));
        client.apps().statefulSets().inNamespace(NAMESPACE).withLabel(Labels.CLUSTER, cluster).list()
                .getItems()
                .forEach(set -> versions.put("set " + set.getMetadata().getName(),
                        String.valueOf(set.getMetadata().getGeneration())));
        client.policy().v1().podDisruptionBudget().inNamespace(NAMESPACE).withLabel(Labels.CLUSTER, cluster)
                .list()
                .getItems().forEach(budget -> versions.put("budget", String.valueOf(
                        budget.getMetadata().getGeneration())));
        versions.put("status",
                client.resources(CoordinationCluster.class).inNamespace(NAMESPACE).withName(cluster)
                        .get().getMetadata().getResourceVersion());
        return versions;
    }
}
