package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.State;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.api.TolerantReading;
import dev.synod.operator.members.MemberAdmin;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.OperatorSettings;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.NotedLevels;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Reason;
import dev.synod.operator.status.PassResult;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Whole passes with a mock of the API server. No member ever runs. */
final class PassTest {
    private static final OperatorSettings SETTINGS = Passes.SETTINGS;
    private static final String RECORD = "/api/v1/namespaces/shop/configmaps/orders-bootstrap";
    private static final String SETS = "/apis/apps/v1/namespaces/shop/statefulsets/";

    private ScriptedApi api;
    private MemberAdmin members;
    private boolean leads = true;
    private LongSupplier nanos = () -> 0;
    private Instant now = Instant.parse("2026-11-23T12:00:00Z");

    @BeforeEach
    void start() throws IOException {
        api = new ScriptedApi();
        members = new MemberAdmin();
    }

    @AfterEach
    void stop() {
        members.close();
        api.close();
    }

    @Test
    void theFirstPassRecordsTheIdentity() {
        assertThat(decision(cluster(3))).isInstanceOf(Decision.Act.class);
        assertThat(api.stored()).containsKey(RECORD);
    }

    @Test
    void noStepUsesATemplateThatWasNotWritten() {
        api.answers("PATCH", 409);
        Decision decision = decision(cluster(3));
        assertThat(decision).isInstanceOf(Decision.Await.class);
        assertThat(decision.message()).contains("an object has changed meanwhile");
        assertThat(api.stored()).doesNotContainKey(RECORD);
    }

    @Test
    void aRefusalIsReportedWithTheMessageOfTheApiServer() {
        for (int code : List.of(403, 422)) { // a quota, a permission, an admission webhook or a rule
            api.answers("POST", code);
            assertThat(outcome(api, cluster(3))).isInstanceOfSatisfying(PassResult.Failed.class,
                    failed -> assertThat(failed.message()).contains("the API server refused", "scripted"));
        }
    }

    @Test
    void aTruncatedResponseIsReportedAsAFailureOfTheApiServer() {
        api.breaksOff();
        assertThat(outcome(api, cluster(3))).isInstanceOfSatisfying(PassResult.Failed.class,
                failed -> assertThat(failed.message()).contains("the API server"));
    }

    @Test
    void noStepIsTakenLongAfterItsObservation() {
        AtomicLong clock = new AtomicLong();
        nanos = () -> clock.addAndGet(Pass.OBSERVATION_AGE_MAX.toNanos() + 1);
        assertThat(decision(cluster(3)).message()).contains("because it was decided 8 s ago");
        assertThat(api.stored()).doesNotContainKey(RECORD);
    }

    @Test
    void noStepIsTakenOnceTheLeaseHasRunOutDuringThePass() {
        leads = false;
        Decision decision = decision(cluster(3));
        assertThat(decision).isInstanceOf(Decision.Await.class);
        assertThat(decision.message()).contains("has not renewed its Lease in time");
        assertThat(api.stored()).doesNotContainKey(RECORD);
    }

    @Test
    void aSecretThatAnotherOperatorCreatedFirstIsNotAnError() {
        api.answers("POST", 409);
        Decision decision = decision(cluster(3));
        assertThat(decision).isInstanceOf(Decision.Await.class);
        assertThat(decision.message()).contains("an object has changed meanwhile");
    }

    @Test
    void threeVotersKeepTheirBudgetUntilTwoHaveLeft() {
        decision(cluster(3));
        CoordinationCluster smaller = cluster(1);
        api.has(SETS + "orders", desired(smaller).set(PodSet.VOTERS, 3, "1Gi"));
        decision(smaller);
        assertThat(budget()).isTrue();
        api.has(SETS + "orders", desired(smaller).set(PodSet.VOTERS, 1, "1Gi"));
        decision(smaller);
        assertThat(budget()).isFalse();
    }

    @Test
    void aClusterThatLostItsRecordKeepsItsImageAndMemoryAndIsNotCreatedAgain() {
        CoordinationCluster cluster = cluster(3);
        StatefulSet set = DesiredObjects.of(cluster, Optional.of("synod/sidecar:1"), SETTINGS)
                .provisionedFor(OptionalLong.of(64 << 20)).set(PodSet.VOTERS, 3, "1Gi");
        api.has(SETS + "orders", set);
        api.has("/api/v1/namespaces/shop/persistentvolumeclaims/synod-orders-0",
                new PersistentVolumeClaimBuilder().withNewMetadata()
                        .withName("synod-orders-0").withUid("claim-0").endMetadata()
                        .withNewSpec().withNewResources().addToRequests("storage",
                                new Quantity("1Gi"))
                        .endResources().endSpec().build());
        cluster.setStatus(new CoordinationClusterStatus(1L, new UUID(1, 2).toString(), "synod/sidecar:1",
                null, null, null, 0, null, new State("64Mi", "40Mi", "64Mi"), null, null, null, null, null,
                null, null));
        assertThat(decision(cluster).reason()).isEqualTo(Reason.LatchLost);
        Container sidecar = api.client.apps().statefulSets().inNamespace("shop").withName("orders").get()
                .getSpec().getTemplate().getSpec().getContainers().getFirst();
        assertThat(sidecar.getImage()).isEqualTo("synod/sidecar:1");
        assertThat(sidecar.getResources().getLimits()).containsEntry("memory", new Quantity("464Mi"));
    }

    @Test
    void claimsGetTheirOwnerOnlyAfterTheyAreAdopted() {
        CoordinationCluster cluster = read("spec: {storage: {retention: Delete, existing: Adopt}}");
        hasClaim();
        decision(cluster);
        assertThat(api.stored()).containsKey(SETS + "orders");
        decision(cluster);
        assertThat(ownersOfTheClaim()).isEmpty();
        api.has("/api/v1/namespaces/shop/configmaps/orders-bootstrap",
                new BootstrapRecord(new Latch(new UUID(1, 2), List.of(), true), "synod/sidecar:2", 16 << 20)
                        .toConfigMap(desired(cluster)));
        decision(cluster);
        assertThat(ownersOfTheClaim()).containsExactly("cluster-1");
    }

    @Test
    void volumesOfAnEarlierClusterAreNotDeletedWithANewOneThatDoesNotUseThem() {
        hasClaim();
        decision(read("spec: {storage: {retention: Delete}}"));
        assertThat(ownersOfTheClaim()).isEmpty();
    }

    @Test
    void theRetentionRetainAppliesWhenNothingElseIsChanged() {
        for (CoordinationCluster cluster : List.of(
                read("spec: {storage: {encryptionKeySecret: missing}}"),
                read("spec: {storage: {size: [1]}}"),
                cluster(4),
                held(cluster(3)),
                cluster(3))) { // valid, but it has no StatefulSet
            hasClaim("cluster-1", "another-owner");
            outcome(api, cluster);
            assertThat(ownersOfTheClaim()).as("%s", cluster).containsExactly("another-owner");
        }
    }

    @Test
    void theRetentionRetainAppliesIfTheNameOfTheStatefulSetIsTaken() {
        StatefulSet foreign = desired(cluster(3)).set(PodSet.VOTERS, 3, "1Gi");
        foreign.getMetadata().getOwnerReferences().getFirst().setUid("cluster-0");
        api.has(SETS + "orders", foreign);
        hasClaim("cluster-1");
        assertThat(outcome(api, cluster(3))).isInstanceOf(PassResult.Failed.class);
        assertThat(ownersOfTheClaim()).isEmpty();
    }

    @Test
    void anUnreadableRetentionIsNotTreatedAsRetain() {
        hasClaim("cluster-1");
        for (String spec : List.of("spec: {storage: {retention: Archive}}", "spec: {storage: [1]}")) {
            outcome(api, read(spec));
            assertThat(ownersOfTheClaim()).as(spec).containsExactly("cluster-1");
        }
    }

    /** Removes the owners of Services, NetworkPolicies, Secrets and ConfigMaps, and returns their paths. */
    private List<String> orphans() {
        settle(api, cluster(3));
        List<String> paths = api.stored().keySet().stream()
                .filter(path -> path.matches(".*/(services|networkpolicies|secrets|configmaps)/.*")).toList();
        for (String path : paths) {
            GenericKubernetesResource orphan = api.client.getKubernetesSerialization()
                    .convertValue(Objects.requireNonNull(api.stored().get(path)),
                            GenericKubernetesResource.class);
            orphan.getMetadata().setOwnerReferences(List.of());
            orphan.getMetadata().setUid(path);
            orphan.getMetadata().setResourceVersion("0");
            api.has(path, orphan);
        }
        return paths;
    }

    private List<String> withoutOwner() {
        return api.stored().entrySet().stream()
                .filter(it -> it.getValue().at("/metadata/ownerReferences").isEmpty()).map(Map.Entry::getKey)
                .toList();
    }

    @Test
    void theObjectsOfARestoredNamespaceGetTheirOwnerBack() {
        orphans();
        api.losesTheAnswerAfter(2);
        outcome(api, cluster(3));
        settle(api, cluster(3));
        assertThat(withoutOwner()).singleElement().asString().endsWith("/orders-synod-namespace");
    }

    @Test
    void objectsThatADeletionHasJustReleasedAreNotAdopted() {
        List<String> paths = orphans();
        CoordinationCluster deleted = cluster(3);
        deleted.getMetadata().setDeletionTimestamp(now.toString());
        outcome(api, deleted);
        assertThat(withoutOwner()).hasSameElementsAs(paths);
    }

    /** OpenShift refuses a change of the owners without the permission to delete the object. */
    @Test
    void objectsThatTheOperatorMayNotAdoptAreUpdatedWithoutAnOwner() {
        List<String> paths = orphans();
        Map<String, JsonNode> before = api.stored();
        now = now.plus(Duration.ofDays(85));
        api.answers("PUT", 403);
        assertThat(outcome(api, cluster(3))).isInstanceOf(PassResult.Decided.class);
        assertThat(written(before)).contains("orders-peers", "orders-member-tls");
        assertThat(withoutOwner()).hasSameElementsAs(paths);
    }

    private void hasClaim(String... owners) {
        PersistentVolumeClaimBuilder claim = new PersistentVolumeClaimBuilder().withNewMetadata()
                .withName("synod-orders-0").withNamespace("shop").withUid("claim-0").withResourceVersion("1")
                .endMetadata().withNewSpec().withNewResources().addToRequests("storage", new Quantity("1Gi"))
                .endResources().endSpec();
        for (String owner : owners) {
            claim.editMetadata().addNewOwnerReference().withUid(owner).endOwnerReference().endMetadata();
        }
        api.has("/api/v1/namespaces/shop/persistentvolumeclaims/synod-orders-0", claim.build());
    }

    private List<String> ownersOfTheClaim() {
        return api.client.persistentVolumeClaims().inNamespace("shop").withName("synod-orders-0").get()
                .getMetadata().getOwnerReferences().stream().map(OwnerReference::getUid).toList();
    }

    /** The registry in the values of the chart is often corrected only after the first pods do not start. */
    @Test
    void anotherDefaultImageReachesOnlyAClusterThatIsNotCreatedYet() {
        CoordinationCluster cluster = cluster(3);
        api.has(SETS + "orders", desired(cluster).keeping("wrong/sidecar:1").set(PodSet.VOTERS, 3, "1Gi"));
        for (boolean created : List.of(false, true)) {
            ConfigMap record =
                    new BootstrapRecord(new Latch(new UUID(1, 2), List.of(new UUID(1, 3)), created),
                            "wrong/sidecar:1", 16 << 20).toConfigMap(desired(cluster));
            api.has("/api/v1/namespaces/shop/configmaps/orders-bootstrap", record);
            decision(cluster);
            assertThat(api.client.apps().statefulSets().inNamespace("shop").withName("orders").get().getSpec()
                    .getTemplate().getSpec().getContainers().getFirst().getImage())
                    .as("created: %s", created).isEqualTo(created ? "wrong/sidecar:1" : "synod/sidecar:2");
        }
    }

    @Test
    void anotherDefaultImageReachesARestoredClusterThatHasNeverRun() {
        CoordinationCluster cluster = read("spec: {storage: {existing: Adopt}}");
        hasClaim();
        api.has(SETS + "orders", desired(cluster).keeping("wrong/sidecar:1").set(PodSet.VOTERS, 1, "1Gi"));
        cluster.setStatus(new CoordinationClusterStatus(1L, null, "wrong/sidecar:1", null, null, null, 0,
                null, null, null, null, null, null, null, null, null));
        decision(cluster);
        assertThat(String.valueOf(api.stored().get(SETS + "orders"))).contains("synod/sidecar:2")
                .doesNotContain("wrong/sidecar:1");
    }

    @Test
    void anImageThatCannotReadTheVolumesIsGivenToNoPod() {
        CoordinationCluster cluster = read("spec: {image: 'synod/sidecar:1', voters: {replicas: 1}}");
        DesiredObjects running = desired(cluster).keeping("synod/sidecar:2");
        api.has(SETS + "orders", running.set(PodSet.VOTERS, 3, "1Gi"));
        NotedLevels levels = NotedLevels.ofFirstRelease("synod/sidecar:1").with("synod/sidecar:2", 2);
        Latch latch = new Latch(new UUID(1, 2), List.of(), true);
        for (int level = 1; level <= 2; level++) {
            ConfigMap record = new BootstrapRecord(latch, "synod/sidecar:2", 16 << 20, levels.raisedTo(level))
                    .toConfigMap(running);
            api.has("/api/v1/namespaces/shop/configmaps/" + record.getMetadata().getName(), record);
            decision(cluster);
            assertThat(api.client.apps().statefulSets().inNamespace("shop").withName("orders").get().getSpec()
                    .getTemplate().getSpec().getContainers().getFirst().getImage())
                    .as("at level %s", level).isEqualTo("synod/sidecar:" + level);
        }
    }

    @Test
    void aClusterIsCreatedOnceWhicheverResponseIsLost() throws IOException {
        Map<String, Set<String>> wanted = begun(api);
        int writes = api.requests.size();
        assertThat(writes).isGreaterThan(8);
        for (int lost = 0; lost < writes; lost++) {
            try (ScriptedApi other = new ScriptedApi()) {
                other.losesTheAnswerAfter(lost);
                assertThat(begun(other)).as("the answer to write %s is lost", lost).isEqualTo(wanted);
            }
        }
    }

    @Test
    void aNewTemplateIsRolledOutWhicheverResponseIsLost() throws IOException {
        begun(api);
        assertThat(endsAlike(read("spec: {sidecar: {ports: {admin: 9402}}}"))).containsExactlyInAnyOrder(
                "Service", "NetworkPolicy", "StatefulSet");
    }

    @Test
    void certificatesAreRenewedWhicheverResponseIsLost() throws IOException {
        begun(api);
        now = now.plus(Duration.ofDays(61));
        assertThat(endsAlike(cluster(3))).containsExactly("Secret", "Secret", "Secret");
        now = now.plus(Duration.ofDays(3_600));
        assertThat(endsAlike(cluster(3))).containsExactly("Secret", "Secret", "Secret", "Secret");
    }

    /** The kinds of objects that passes write for a new cluster, whichever answer is lost. */
    private List<String> endsAlike(CoordinationCluster cluster) throws IOException {
        Map<String, JsonNode> before = api.stored();
        Map<String, JsonNode> wanted;
        int writes;
        try (ScriptedApi server = api.copy()) {
            settle(server, cluster);
            wanted = server.stored();
            writes = server.requests.size();
        }
        List<String> changed = wanted.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(before.get(entry.getKey())))
                .map(entry -> entry.getValue().path("kind").asText()).toList();
        for (int lost = 0; lost < writes; lost++) {
            try (ScriptedApi server = api.copy()) {
                server.losesTheAnswerAfter(lost);
                settle(server, cluster);
                assertThat(withoutKeys(server.stored())).as("the answer to write %s is lost", lost)
                        .isEqualTo(withoutKeys(wanted));
            }
        }
        return changed;
    }

    /** Without random parts. Certificates must match their keys, so that a pass writes nothing more. */
    private static Map<String, JsonNode> withoutKeys(Map<String, JsonNode> stored) {
        stored.forEach((path, object) -> {
            if (path.contains("/secrets/")) {
                object.path("data").properties().forEach(field -> field.setValue(TextNode.valueOf("drawn")));
            }
        });
        return stored;
    }

    @Test
    void certificatesOfAPausedClusterAreRenewedAndNothingElseIsWritten() {
        begun(api);
        Map<String, JsonNode> before = api.stored();
        now = now.plus(Duration.ofDays(61));
        assertThat(outcome(api, held(cluster(5)))).isInstanceOf(PassResult.Paused.class);
        assertThat(written(before)).containsExactlyInAnyOrder("orders-client", "orders-member-tls",
                "orders-operator-tls");
        int writes = api.requests.size();
        outcome(api, held(cluster(5)));
        assertThat(api.requests).hasSize(writes);
    }

    @Test
    void certificatesOfAClusterWithAnInvalidSpecOrAnnotationAreRenewedAndNothingElseIsWritten() {
        begun(api);
        for (CoordinationCluster wrong : List.of(cluster(4),
                annotated(cluster(5), Map.of(Annotations.PAUSED, "yes")))) {
            Map<String, JsonNode> before = api.stored();
            now = now.plus(Duration.ofDays(61));
            assertThat(outcome(api, wrong)).isInstanceOf(PassResult.Failed.class);
            assertThat(written(before)).containsExactlyInAnyOrder("orders-client", "orders-member-tls",
                    "orders-operator-tls");
        }
    }

    @Test
    void duringAPauseAnAuthorityIsReplacedOnlyBeforeItExpires() {
        begun(api);
        Map<String, JsonNode> before = api.stored();
        outcome(api, annotated(held(cluster(3)), Map.of(Annotations.RENEW_CERTIFICATES, "now")));
        assertThat(written(before)).isEmpty();
        now = now.plus(Duration.ofDays(3_600));
        outcome(api, held(cluster(3)));
        assertThat(written(before)).containsExactlyInAnyOrder("orders-ca", "orders-client",
                "orders-member-tls", "orders-operator-tls");
        assertThat(api.client.secrets().inNamespace("shop").withName("orders-ca").get().getMetadata()
                .getAnnotations()).containsEntry("synod.dev/rotation-stage", "TRUSTING");
    }

    @Test
    void nothingIsCreatedForAClusterThatIsPausedFromTheStart() {
        assertThat(outcome(api, held(cluster(3)))).isInstanceOf(PassResult.Paused.class);
        assertThat(api.requests).isEmpty();
    }

    @Test
    void certificatesThatMayBelongToAnotherClusterAreNotChanged() {
        begun(api);
        Map<String, JsonNode> before = api.stored();
        now = now.plus(Duration.ofDays(61));
        outcome(api, read("spec: {tls: {provider: Vault}}"));
        outcome(api, held(read("spec: {tls: {provider: Secret}}")));
        assertThat(written(before)).isEmpty();
    }

    @Test
    void agentsWithoutASecretHoldUpNoStep() {
        decision(cluster(3));
        api.has("/api/v1/namespaces/shop/secrets/orders-client", null);
        Decision decision = decision(read("spec: {tls: {provider: Secret}}"));
        assertThat(decision).isInstanceOf(Decision.Act.class);
    }

    @Test
    void noPodIsRestartedForAVolumeKeyThatDoesNotExist() {
        api.has(SETS + "orders", desired(cluster(3)).set(PodSet.VOTERS, 3, "1Gi"));
        CoordinationCluster encrypted = read("spec: {storage: {encryptionKeySecret: disk-key}}");
        for (Map<String, String> data : List.of(Map.<String, String>of(), Map.of("other", "AAAA"))) {
            assertThat(outcome(api, encrypted)).isInstanceOfSatisfying(PassResult.Failed.class, failed -> {
                assertThat(failed.reason()).isEqualTo("SecretMissing");
                assertThat(failed.message()).contains("Secret disk-key");
            });
            assertThat(String.valueOf(api.stored().get(SETS + "orders"))).doesNotContain("disk-key");
            api.has("/api/v1/namespaces/shop/secrets/disk-key", new SecretBuilder().withNewMetadata()
                    .withName("disk-key").endMetadata().withData(data).build());
        }
        api.has("/api/v1/namespaces/shop/secrets/disk-key", new SecretBuilder().withNewMetadata()
                .withName("disk-key").endMetadata().withData(Map.of("key", "AAAA")).build());
        outcome(api, encrypted);
        assertThat(String.valueOf(api.stored().get(SETS + "orders"))).contains("disk-key");
    }

    private static CoordinationCluster held(CoordinationCluster cluster) {
        return annotated(cluster, Map.of(Annotations.PAUSED, "true"));
    }

    private static CoordinationCluster annotated(CoordinationCluster cluster,
            Map<String, String> annotations) {
        cluster.getMetadata().getAnnotations().putAll(annotations);
        return cluster;
    }

    /** The names of objects that have changed since then. */
    private Set<String> written(Map<String, JsonNode> before) {
        Map<String, JsonNode> changed = api.stored();
        changed.entrySet().removeIf(entry -> entry.getValue().equals(before.get(entry.getKey())));
        return changed.values().stream().map(object -> object.at("/metadata/name").asText())
                .collect(Collectors.toSet());
    }

    /**
     * The stored fields when a pass writes nothing more; only their names, because keys and identities are
     * random.
     */
    private Map<String, Set<String>> begun(ScriptedApi server) {
        settle(server, cluster(3));
        assertThat(server.stored()).containsKey(SETS + "orders");
        Map<String, Set<String>> fields = new TreeMap<>();
        server.stored().forEach((path, object) -> {
            Set<String> names = new TreeSet<>();
            names(object, "", names);
            fields.put(path, names);
        });
        return fields;
    }

    /** Runs passes until one writes nothing. */
    private void settle(ScriptedApi server, CoordinationCluster cluster) {
        int before = -1;
        for (int pass = 0; server.requests.size() > before; pass++) {
            assertThat(pass).as("passes that write").isLessThan(12);
            before = server.requests.size();
            outcome(server, cluster);
        }
    }

    private static void names(JsonNode object, String above, Set<String> names) {
        names.add(above);
        object.properties().forEach(field -> names(field.getValue(), above + "/" + field.getKey(), names));
    }

    private boolean budget() {
        return api.client.policy().v1().podDisruptionBudget().inNamespace("shop").withName("orders")
                .get() != null;
    }

    private Decision decision(CoordinationCluster cluster) {
        PassResult outcome = outcome(api, cluster);
        assertThat(outcome).isInstanceOf(PassResult.Decided.class);
        return ((PassResult.Decided) outcome).decision();
    }

    private PassResult outcome(ScriptedApi server, CoordinationCluster cluster) {
        return new Passes(members, () -> now, () -> leads, nanos).run(server, cluster).outcome();
    }

    private static DesiredObjects desired(CoordinationCluster cluster) {
        return DesiredObjects.of(cluster, Optional.empty(), SETTINGS);
    }

    private static CoordinationCluster read(String spec) {
        return TolerantReading.serialization().unmarshal(Serialization.unmarshal("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: orders, namespace: shop, uid: cluster-1}
                """ + spec, JsonNode.class).toString(), CoordinationCluster.class);
    }

    private static CoordinationCluster cluster(int voters) {
        CoordinationCluster cluster = new CoordinationCluster();
        cluster.setMetadata(new ObjectMetaBuilder().withName("orders").withNamespace("shop")
                .withUid("cluster-1").withGeneration(1L).build());
        cluster.setSpec(Clusters.spec("voters: {replicas: " + voters + "}"));
        return cluster;
    }
}
