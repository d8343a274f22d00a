package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationBinding;
import dev.synod.crd.CoordinationBindingStatus;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.Labels;
import dev.synod.operator.model.ClusterSecrets;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Bindings with the whole operator and a real API server. Members never run. */
@Tag("apiserver")
final class BindingsOnApiServerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final String RUN = UUID.randomUUID().toString().substring(0, 8);
    private static final String PLATFORM = "platform-" + RUN;
    private static final String TEAM = "team-" + RUN;
    private static final String UNWATCHED = "unwatched-" + RUN;
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final List<Class<? extends HasMetadata>> OWNED = List.of(Secret.class, ConfigMap.class,
            Service.class, StatefulSet.class, NetworkPolicy.class, PodDisruptionBudget.class);

    private static KubernetesClient client;
    private static Running operator;

    @BeforeAll
    static void start() throws IOException {
        client = new KubernetesClientBuilder().build();
        ClusterDefinition.apply(api);
        for (String name : List.of(PLATFORM, TEAM, UNWATCHED)) {
            client.resource(new NamespaceBuilder().withNewMetadata().withName(name).endMetadata().build())
                    .create();
        }
        // The operator starts without the definition of bindings, as in an installation of an earlier
        // release.
        operator = Running.start(OperatorConfig.of(Map.of(
                OperatorConfig.IMAGE, "synod.example/none:1",
                OperatorConfig.NAMESPACE, PLATFORM,
                OperatorConfig.WATCHED, PLATFORM + "," + TEAM,
                OperatorConfig.LISTEN, "127.0.0.1:0"), "test"), () -> {
                    throw new AssertionError("a watch has ended");
                });
        try (InputStream definition = CoordinationBinding.class
                .getResourceAsStream("/META-INF/fabric8/coordinationbindings.synod.dev-v1.yml")) {
            client.resource(Objects.requireNonNull(definition)).forceConflicts().serverSideApply();
        }
        await().atMost(SOON).ignoreExceptions()
                .until(() -> client.resources(CoordinationBinding.class).inNamespace(TEAM).list() != null);
    }

    @AfterAll
    static void stop() {
        operator.stop();
        List.of(PLATFORM, TEAM, UNWATCHED).forEach(name -> client.namespaces().withName(name).delete());
        client.close();
    }

    private static void applyCluster(String name, String allowed) {
        client.resource("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: %s, namespace: %s}
                spec: {agents: {allow: [{namespace: %s}]}}""".formatted(name, PLATFORM, allowed))
                .serverSideApply();
    }

    private static Resource<CoordinationBinding> bind(String namespace, String name, String ofCluster) {
        client.resource("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationBinding
                metadata: {name: %s, namespace: %s}
                spec:
                  cluster: {namespace: %s, name: %1$s}
                  agent: {resources: {limits: {cpu: 0.5}}}""".formatted(name, namespace, ofCluster))
                .create();
        return client.resources(CoordinationBinding.class).inNamespace(namespace).withName(name);
    }

    private static CoordinationBindingStatus awaitStatus(Resource<CoordinationBinding> binding, String text) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(binding.get().getStatus().problem()).contains(text));
        return binding.get().getStatus();
    }

    private static Secret secret(String namespace, String name) {
        return client.secrets().inNamespace(namespace).withName(name).require();
    }

    /** Deletes the objects of the cluster with this name and UID, because no garbage collector runs here. */
    private static void collectGarbage(String cluster, String uid) {
        for (Class<? extends HasMetadata> type : OWNED) {
            var labelled = client.resources(type).inNamespace(PLATFORM).withLabel(Labels.CLUSTER, cluster);
            for (HasMetadata object : labelled.list().getItems()) {
                if (object.hasOwnerReferenceFor(uid)) {
                    client.resource(object).delete();
                }
            }
        }
    }

    private static List<String> namespacesInThePolicy(String cluster) {
        return client.network().v1().networkPolicies().inNamespace(PLATFORM).withName(cluster).require()
                .getSpec().getIngress().stream()
                .filter(rule -> rule.getPorts().getFirst().getPort().getIntVal() == 7401)
                .flatMap(rule -> rule.getFrom().stream()).map(NetworkPolicyPeer::getNamespaceSelector)
                .filter(Objects::nonNull)
                .flatMap(selector -> selector.getMatchExpressions().getFirst().getValues().stream()).toList();
    }

    @Test
    void aBindingIsReadyExactlyWhileItsNamespaceIsAllowed() {
        Resource<CoordinationBinding> binding = bind(TEAM, "orders", PLATFORM);
        String unknown = awaitStatus(binding, "does not exist or does not allow").problem();

        applyCluster("orders", TEAM);
        assertThat(awaitStatus(binding, "use synodctl inject --binding orders").conditions())
                .allMatch(condition -> condition.isTrue(condition.type())).hasSize(2);
        assertThat(secret(TEAM, "orders-binding").hasOwnerReferenceFor(binding.get())).isTrue();
        assertThat(client.configMaps().inNamespace(TEAM).withName("orders-binding").require().getData())
                .containsEntry("SYNOD_MEMBERS", "orders-peers." + PLATFORM + ".svc:7401")
                .containsEntry("SYNOD_NAMESPACE", TEAM).containsEntry("SYNOD_DEFAULT_NAMESPACE", TEAM);
        assertThat(namespacesInThePolicy("orders")).containsExactly(TEAM);

        binding.patch(PatchContext.of(PatchType.JSON_MERGE), """
                {"spec": {"agent": {"resources": {"limits": {"odd": [1]}}}}}""");
        assertThat(awaitStatus(binding, "the odd limit of the agent is '[1]'").agent()).isNull();

        applyCluster("orders", "other");
        assertThat(awaitStatus(binding, unknown).agent()).isNull();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(namespacesInThePolicy("orders")).containsExactly("other"));
    }

    @Test
    void aBindingFollowsAClusterThatIsCreatedAgainWithAnotherAuthority() {
        applyCluster("again", TEAM);
        Resource<CoordinationBinding> binding = bind(TEAM, "again", PLATFORM);
        awaitStatus(binding, "--binding again");
        Secret before = secret(TEAM, "again-binding");

        var cluster = client.resources(CoordinationCluster.class).inNamespace(PLATFORM).withName("again");
        String deleted = cluster.require().getMetadata().getUid();
        cluster.delete();
        awaitStatus(binding, "does not exist");
        collectGarbage("again", deleted);
        applyCluster("again", TEAM);

        // A pass that began before the deletion may still create objects, for which the new cluster waits.
        await().atMost(SOON).pollInterval(Duration.ofSeconds(1)).untilAsserted(() -> {
            collectGarbage("again", deleted);
            assertThat(binding.get().getStatus().problem()).contains("--binding again");
        });
        Secret after = secret(TEAM, "again-binding");
        assertThat(after.getMetadata().getUid()).isEqualTo(before.getMetadata().getUid());
        assertThat(ClusterSecrets.trusted(after)).isNotEqualTo(ClusterSecrets.trusted(before))
                .isEqualTo(ClusterSecrets.trusted(secret(PLATFORM, "again-member-tls")));
    }

    @Test
    void theStatusNamesANamespaceThatTheOperatorDoesNotWatch() {
        awaitStatus(bind(TEAM, "far", UNWATCHED), "does not watch the namespace " + UNWATCHED);
        assertThat(bind(UNWATCHED, "far", PLATFORM).get().getStatus().conditions()).singleElement()
                .satisfies(ready -> assertThat(ready.message()).contains("watches this namespace"));
    }

    @Test
    void aBindingCannotMoveItsPodsToOtherLocks() {
        Resource<CoordinationBinding> binding = bind(UNWATCHED, "fixed", PLATFORM);
        Map.of("{\"cluster\":{\"name\":\"other\"}}", "was: fixed, given: other",
                "{\"agent\":{\"synodNamespace\":\"other\"}}", "was: not set, given: other")
                .forEach((change, refusal) -> assertThatThrownBy(
                        () -> binding.patch(PatchContext.of(PatchType.JSON_MERGE),
                                "{\"spec\":" + change + "}"))
                        .hasMessageContainingAll("must stay as it was", refusal));
    }
}
