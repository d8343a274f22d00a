package dev.synod.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.ApiServer;
import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Member;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The real scheduler places the pods on Node objects without a kubelet. Zone a has three nodes, and the zones
 * b and c have one each.
 */
@Tag("apiserver")
@Tag("long")
final class ZonesTest {
    @RegisterExtension static final ApiServer api = new ApiServer("control-plane");

    private static final List<String> NODES = List.of("a1", "a2", "a3", "b1", "c1");
    private static final int VOLUMES_OF_NODE = 8;

    private static KubernetesClient client;

    @BeforeAll
    static void createNodes() throws IOException {
        client = new KubernetesClientBuilder().build();
        ClusterDefinition.apply(api);
        StringBuilder objects = new StringBuilder("""
                apiVersion: storage.k8s.io/v1
                kind: StorageClass
                metadata: {name: local}
                provisioner: kubernetes.io/no-provisioner
                volumeBindingMode: WaitForFirstConsumer
                """);
        for (String node : NODES) {
            objects.append("""
                    ---
                    apiVersion: v1
                    kind: Node
                    metadata:
                      name: %1$s
                      labels: {kubernetes.io/hostname: %1$s, topology.kubernetes.io/zone: %2$s, %3$s: "yes"}
                    status:
                      allocatable: {cpu: "64", memory: 64Gi, pods: "100"}
                    """.formatted(node, node.charAt(0), node.equals("c1") ? "far" : "near"));
            for (int volume = 0; volume < VOLUMES_OF_NODE; volume++) {
                objects.append("""
                        ---
                        apiVersion: v1
                        kind: PersistentVolume
                        metadata: {name: %1$s-%2$d}
                        spec:
                          storageClassName: local
                          capacity: {storage: 100Gi}
                          accessModes: [ReadWriteOnce]
                          local: {path: /unused}
                          nodeAffinity:
                            required:
                              nodeSelectorTerms:
                              - matchExpressions:
                                - {key: kubernetes.io/hostname, operator: In, values: [%1$s]}
                        """.formatted(node, volume));
            }
        }
        api.kubectlSucceeds(objects.toString(), "create", "-f", "-");
    }

    @AfterAll
    static void close() {
        client.close();
    }

    /** The pods tolerate that their nodes are never ready. */
    private static void expect(String name, int voters, String scheduling,
            Consumer<CoordinationClusterStatus> assertion) {
        api.kubectlSucceeds("""
                apiVersion: synod.dev/v1alpha1
                kind: CoordinationCluster
                metadata: {name: %s, namespace: default}
                spec:
                  voters: {replicas: %d}
                  storage: {storageClassName: local}
                  scheduling: {tolerations: [{operator: Exists}], %s}
                """.formatted(name, voters, scheduling), "apply", "-f", "-");
        try (var operator =
                new OperatorLife("default", name, write -> false, InstantSource.system(), write -> {})) {
            await().atMost(Duration.ofMinutes(2)).pollInterval(Duration.ofMillis(200)).untilAsserted(() -> {
                operator.pass();
                assertion.accept(client.resources(CoordinationCluster.class).inNamespace("default")
                        .withName(name).require().getStatus());
            });
        }
    }

    private static String condition(CoordinationClusterStatus status, String type) {
        return status.conditions().stream().filter(it -> it.type().equals(type))
                .map(it -> it.status() + " " + it.reason() + ": " + it.message()).findAny().orElse("");
    }

    private static List<String> nodes(CoordinationClusterStatus status) {
        return status.members().stream().map(Member::node).filter(Objects::nonNull).toList();
    }

    @Test
    void requiredZonesGiveEachVoterAnotherZone() {
        expect("zones", 3, "spread: {zones: Required}", status -> {
            assertThat(status.members()).extracting(Member::zone).containsExactlyInAnyOrder("a", "b", "c");
            assertThat(condition(status, "FaultTolerant")).startsWith("True Spread");
        });
    }

    @Test
    void withTwoZonesTheThirdVoterWaitsAndTheStatusSaysWhy() {
        expect("two", 3, "spread: {zones: Required}, nodeSelector: {near: 'yes'}", status -> {
            assertThat(nodes(status)).hasSize(2);
            assertThat(condition(status, "Progressing")).contains("topology spread constraints");
            assertThat(condition(status, "FaultTolerant")).startsWith("Unknown NotScheduled");
        });
    }

    @Test
    void requiredNodesGiveEachVoterAnotherNodeAndAZoneWithAMajorityIsReported() {
        expect("nodes", 7, "spread: {nodes: Required}", status -> {
            assertThat(nodes(status)).containsExactlyInAnyOrderElementsOf(NODES);
            assertThat(condition(status, "Progressing")).contains("anti-affinity");
        });
        // No kubelet ends the placed pods, so they keep their rule.
        expect("nodes", 7, "spread: {nodes: Preferred}", status -> assertThat(nodes(status)).hasSize(7));
        expect("near", 3, "spread: {nodes: Required}, nodeSelector: {topology.kubernetes.io/zone: a}",
                status -> assertThat(condition(status, "FaultTolerant"))
                        .startsWith("False ZoneHasMajority: 3 of 3 voters run in the zone a"));
    }

    @Test
    void byDefaultAllVotersMayShareANodeWhichIsReported() {
        expect("one", 3, "nodeSelector: {far: 'yes'}",
                status -> assertThat(condition(status, "FaultTolerant"))
                        .startsWith("False NodeHasMajority: 3 of 3 voters run on the node c1"));
    }
}
