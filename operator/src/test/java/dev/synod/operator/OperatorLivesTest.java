package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.operator.OperatorLife.Write;
import dev.synod.operator.model.Names;
import dev.synod.state.Reply;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.awaitility.pollinterval.PollInterval;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Operators that are killed, that act on outdated data, and that enlarge volumes, with a real API server and
 * real members in the pods. {@link PodsInJvm} plays the rest of Kubernetes.
 */
@Tag("apiserver")
final class OperatorLivesTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final String CLUSTER = "orders";
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final String namespace = "lives-" + UUID.randomUUID().toString().substring(0, 8);
    private final KubernetesClient client = new KubernetesClientBuilder().build();
    /** The writes of all operators that were killed. */
    private final List<Write> writes = new ArrayList<>();
    private PodsInJvm pods;

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        assumeThat(client.leases().inNamespace("kube-system").withName("kube-controller-manager").get())
                .as("the controllers of this cluster, which this test plays").isNull();
        ClusterDefinition.apply(api);
        client.resource(new NamespaceBuilder().withNewMetadata().withName(namespace).endMetadata().build())
                .create();
        pods = new PodsInJvm(client, namespace, folder);
    }

    @AfterEach
    void stop() {
        if (pods != null) {
            pods.close();
        }
        client.close();
    }

    @Test
    void whicheverWriteKillsTheOperatorTheNextOneFinishesTheWork() {
        create("");
        killUntil(() -> isReady(3));
        assertThat(writes).as("the initial voters are no change").allMatch(write -> write.change() == null);
        assertThat(pods.revisions()).containsOnly(Long.valueOf(client.configMaps().inNamespace(namespace)
                .withName("orders-bootstrap").require().getData().get("firstRevision")));
        pods.put("kept", "yes");

        patch("{voters: {replicas: 5}}");
        killUntil(() -> isReady(5));
        patch("{voters: {replicas: 3}}");
        killUntil(() -> isReady(3) && pods.claims().size() == 3);

        int started = pods.started();
        patch("{image: 'synod.example/sidecar:2'}");
        killUntil(() -> isReady(3) && haveImage("synod.example/sidecar:2"));
        assertThat(pods.started()).as("pods started by then").isEqualTo(started + 3);

        Set<String> before = members();
        String lost = "orders-1".equals(status().leader()) ? "orders-2" : "orders-1";
        client.persistentVolumeClaims().inNamespace(namespace).withName("synod-" + lost).delete();
        client.pods().inNamespace(namespace).withName(lost).delete();
        killUntil(() -> isReady(3) && !members().equals(before));
        assertThat(members()).hasSize(3).filteredOn(before::contains).hasSize(2);

        assertThat(pods.get("kept")).isEqualTo("yes");
        assertOneChangeAtATime(writes);
    }

    @Test
    @Tag("long")
    void whicheverWriteKillsTheOperatorAClusterWakesWithItsDataAlthoughItsCertificatesHaveExpired()
            throws IOException {
        create("voters: {replicas: 1}, observers: {replicas: 1}");
        try (OperatorLife operator = operator(write -> false, write -> {})) {
            settle(operator, () -> isReady(2));
        }
        pods.put("kept", "yes");
        long token = ((Reply.Granted) pods.acquire(pods.open("app", Duration.ofHours(1)), "a")).token();

        patch("{voters: {replicas: 3}, hibernate: true}");
        killUntil(() -> status().conditions().stream().anyMatch(it -> it.isTrue("Hibernated")));
        assertThat(pods.pods()).isEmpty();
        assertThat(pods.claims()).as("the change of the voters was completed first").hasSize(4);
        Set<String> volumes = uids(pods.claims());

        ExpiredCertificates certificates = new ExpiredCertificates(client, new Names(CLUSTER, namespace));
        certificates.putIntoSecrets();
        for (PersistentVolumeClaim claim : pods.claims()) {
            certificates.putOnto(pods.volume(claim));
        }
        killUntil(certificates::areRenewed);
        assertThat(pods.pods()).isEmpty();

        int before = writes.size();
        patch("{hibernate: false}");
        killUntil(() -> isReady(4));
        assertThat(writes.subList(before, writes.size())).extracting(Write::what)
                .anyMatch(what -> what.startsWith("InstallCertificate"))
                .noneMatch(what -> what.matches("(?s)(DELETE|Format|Reconfigure|\\w+Observer).*"));
        assertThat(uids(pods.claims())).isEqualTo(volumes);
        assertThat(pods.get("kept")).isEqualTo("yes");
        assertThat(((Reply.Granted) pods.acquire(pods.open("app", Duration.ofHours(1)), "b")).token())
                .isGreaterThan(token);
    }

    /**
     * Runs one operator after the other until the condition is true. The first write kills an operator. If it
     * was a report, which may be repeated many times, the next operator lives until it changes the cluster.
     */
    private void killUntil(BooleanSupplier done) {
        int before = writes.size();
        boolean reportsKill = true;
        while (!done.getAsBoolean()) {
            boolean anyKills = reportsKill;
            try (OperatorLife life = operator(write -> anyKills || write.acts(), write -> {})) {
                settle(life, () -> life.hasEnded() || done.getAsBoolean());
                writes.addAll(life.writes());
                reportsKill = life.writes().isEmpty() || life.writes().getLast().acts();
            }
        }
        assertThat(writes.subList(before, writes.size())).filteredOn(Write::acts).hasSizeGreaterThan(1);
    }

    /** Before each of its writes, another operator that knows nothing about it makes two passes. */
    @Test
    @Tag("long")
    void anOperatorWhoseWritesAllComeTooLateDoesNothingTwice() {
        create("");
        OperatorLife first = operator(write -> false, write -> {});
        OperatorLife late = operator(write -> false, write -> {
            for (int pass = 0; pass < 2 && write.acts(); pass++) {
                turn();
                first.pass();
            }
        });
        try (first; late) {
            settle(late, () -> isReady(3));
            patch("{voters: {replicas: 5}}");
            settle(late, () -> isReady(5));
            int started = pods.started();
            patch("{image: 'synod.example/sidecar:2'}");
            settle(late, () -> isReady(5) && haveImage("synod.example/sidecar:2"));
            assertThat(pods.started()).as("pods started by then").isEqualTo(started + 5);
            patch("{voters: {replicas: 3}}");
            settle(late, () -> isReady(3) && pods.claims().size() == 3);
            writes.addAll(first.writes());
            writes.addAll(late.writes());
        }
        assertOneChangeAtATime(writes);
    }

    @Test
    void volumesGrowUnderTheirPodsAndOutliveTheirSet() {
        String storage = "storage: {size: 1Gi, retention: Delete, storageClassName: " + PodsInJvm.GROWS + "}";
        create("voters: {replicas: 1}, " + storage);
        try (OperatorLife operator = operator(write -> false, write -> {})) {
            settle(operator, () -> isReady(1));
            int started = pods.started();
            Set<String> volumes = uids(pods.claims());
            patch("{storage: {size: 2Gi}}");
            settle(operator, () -> isReady(1) && haveSize("2Gi") && sizeOfNewVolumes().equals("2Gi"));
            turn();
            assertThat(uids(pods.claims())).isEqualTo(volumes);
            assertThat(owners()).as("owners of the volumes")
                    .containsOnly(resource().require().getMetadata().getUid());
            assertThat(pods.started()).as("pods started by then").isEqualTo(started);
            patch("{voters: {replicas: 3}}");
            settle(operator, () -> isReady(3));
            assertThat(haveSize("2Gi")).isTrue();
            patch("{storage: {retention: Retain}}");
            settle(operator, () -> isReady(3) && owners().isEmpty());
        }
    }

    @Test
    @Tag("long")
    void podsRestartOnceIfVolumesGrowOnlyWhenMounted() {
        create("storage: {size: 1Gi, storageClassName: " + PodsInJvm.GROWS_WHEN_MOUNTED + "}");
        try (OperatorLife operator = operator(write -> false, write -> {})) {
            settle(operator, () -> isReady(3));
            int started = pods.started();
            Set<String> members = members();
            patch("{storage: {size: 2Gi}}");
            settle(operator, () -> isReady(3) && haveSize("2Gi"));
            assertThat(pods.started()).as("pods started by then").isEqualTo(started + 3);
            assertThat(members()).isEqualTo(members);
        }
    }

    // ---- The cluster --------------------------------------------------------------------------------------

    private OperatorLife operator(Predicate<Write> kills, Consumer<Write> beforeWrite) {
        // A resize that waits for a mount, and a rollout that waits for DNS caches, take real time.
        InstantSource clock = InstantSource.offset(InstantSource.system(), Duration.ofMinutes(3));
        return new OperatorLife(namespace, CLUSTER, kills, clock, beforeWrite);
    }

    /** The operator and the rest of Kubernetes work until the condition is true. */
    private void settle(OperatorLife operator, BooleanSupplier done) {
        PollInterval pause = (_, _) -> operator.pause();
        await().atMost(PATIENCE).pollDelay(Duration.ZERO).pollInterval(pause).until(() -> {
            turn();
            operator.pass();
            return done.getAsBoolean();
        });
    }

    private void turn() {
        assertThat(pods.pods().stream().filter(HasMetadata::isMarkedForDeletion))
                .as("pods that an operator takes down at a time").hasSizeLessThan(2);
        pods.turn();
    }

    private Resource<CoordinationCluster> resource() {
        return client.resources(CoordinationCluster.class).inNamespace(namespace).withName(CLUSTER);
    }

    /** The UIDs of the owners of all claims. */
    private Set<String> owners() {
        return pods.claims().stream().flatMap(claim -> claim.getMetadata().getOwnerReferences().stream())
                .map(OwnerReference::getUid).collect(Collectors.toSet());
    }

    private void create(String spec) {
        client.resource(Serialization.unmarshal("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: %s, namespace: %s}
                spec: {%s}
                """.formatted(CLUSTER, namespace, spec), GenericKubernetesResource.class)).create();
    }

    private void patch(String spec) {
        resource().patch(PatchContext.of(PatchType.JSON_MERGE),
                Serialization.asJson(Serialization.unmarshal("spec: " + spec, Map.class)));
    }

    private CoordinationClusterStatus status() {
        return resource().require().getStatus();
    }

    private boolean isReady(int voters) {
        CoordinationCluster now = resource().require();
        CoordinationClusterStatus status = now.getStatus();
        return status != null && now.getMetadata().getGeneration().equals(status.observedGeneration())
                && status.conditions().stream().anyMatch(condition -> condition.isTrue("Ready"))
                && status.members().size() == voters && pods.pods().size() == voters;
    }

    private Set<String> members() {
        return status().members().stream().map(member -> String.valueOf(member.id()))
                .collect(Collectors.toSet());
    }

    private boolean haveImage(String image) {
        return pods.pods().stream().allMatch(
                pod -> pod.getSpec().getContainers().getFirst().getImage().equals(image));
    }

    private boolean haveSize(String size) {
        return pods.claims().stream().allMatch(
                claim -> new Quantity(size).equals(claim.getStatus().getCapacity().get("storage")));
    }

    private StatefulSet set() {
        return client.apps().statefulSets().inNamespace(namespace).withName(CLUSTER).require();
    }

    private String sizeOfNewVolumes() {
        return String.valueOf(set().getSpec().getVolumeClaimTemplates().getFirst().getSpec().getResources()
                .getRequests().get("storage"));
    }

    private static Set<String> uids(List<? extends HasMetadata> objects) {
        return objects.stream().map(object -> object.getMetadata().getUid()).collect(Collectors.toSet());
    }

    /**
     * Each epoch has one next configuration, whichever operator requested it. It replaces one voter, or adds
     * or removes up to two.
     */
    private static void assertOneChangeAtATime(List<Write> writes) {
        SortedMap<Integer, Set<String>> after = new TreeMap<>();
        writes.stream().map(Write::change).filter(Objects::nonNull).forEach(change -> {
            Set<String> voters = Set.copyOf(change.getVotersList());
            assertThat(after.getOrDefault(change.getExpectedEpoch(), voters))
                    .as("the voters after epoch %s", change.getExpectedEpoch()).isEqualTo(voters);
            after.put(change.getExpectedEpoch(), voters);
        });
        assertThat(after).isNotEmpty();
        after.forEach((epoch, voters) -> {
            Set<String> changed = new HashSet<>(after.getOrDefault(epoch - 1, voters));
            Set<String> same = new HashSet<>(changed);
            same.retainAll(voters);
            changed.addAll(voters);
            changed.removeAll(same);
            assertThat(changed).as("voters that come or go after epoch %s", epoch).hasSizeLessThan(3);
        });
    }
}
