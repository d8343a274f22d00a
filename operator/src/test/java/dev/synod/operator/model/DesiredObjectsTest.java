package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationCluster;
import dev.synod.node.settings.Setting;
import dev.synod.operator.plan.PodSet;
import dev.synod.repository.Repository;
import dev.synod.spec.SidecarMemory;
import dev.synod.spec.inject.ConsulPorts;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecurityContext;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DesiredObjectsTest {
    private static StatefulSet set(String spec) {
        return Clusters.desired(spec).set(PodSet.VOTERS, 3, "1Gi");
    }

    private static PodSpec pod(String spec) {
        return set(spec).getSpec().getTemplate().getSpec();
    }

    private static Map<String, String> env(Container container) {
        return container.getEnv().stream().filter(variable -> variable.getValue() != null)
                .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
    }

    @ParameterizedTest
    @ValueSource(strings = {"dedicated", "compact"})
    void theSetOfVotersIsAsReviewed(String form) throws IOException {
        // If an upgrade of the operator changes this, it restarts the members of every cluster. Check such a
        // change twice.
        Golden.holds(form, set(form.equals("compact") ? Clusters.COMPACT : "voters: {}"));
    }

    @Test
    void podsStartTogetherAndOnlyTheOperatorRecreatesThem() {
        StatefulSet set = set("voters: {}");
        assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(set.getSpec().getUpdateStrategy().getType()).isEqualTo("OnDelete");
        assertThat(set.getSpec().getServiceName()).isEqualTo("orders-peers");
        assertThat(Clusters.desired("voters: {}").set(PodSet.OBSERVERS, 2, "1Gi").getMetadata().getName())
                .isEqualTo("orders-observers");
    }

    @Test
    void volumesAreNeverDeletedWithTheirStatefulSet() {
        var policy = set("storage: {retention: Delete}").getSpec().getPersistentVolumeClaimRetentionPolicy();
        assertThat(policy.getWhenDeleted()).isEqualTo("Retain");
        assertThat(policy.getWhenScaled()).isEqualTo("Retain");
    }

    @Test
    void theSidecarStartsBeforeTheApplicationAndStaysUp() {
        PodSpec pod = pod(Clusters.COMPACT);
        assertThat(pod.getInitContainers()).extracting(Container::getName).containsExactly("synod",
                "migrate");
        assertThat(pod.getInitContainers().getFirst().getRestartPolicy()).isEqualTo("Always");
        assertThat(pod.getContainers()).extracting(Container::getName).containsExactly("app");
        assertThat(pod("voters: {}").getContainers()).extracting(Container::getName).containsExactly("synod");
    }

    @Test
    void emptyEntriesInATemplateAreLeftToTheApiServer() {
        String spec = "template: {spec: {containers: [{name: app, env: [null, {}], ports: [null]}]}}";
        assertThat(pod(spec).getContainers().getFirst().getEnv()).anyMatch(it -> it.getName() == null);
        assertThat(Clusters.desired(spec).networkPolicy()).isNotNull();
    }

    @Test
    void probesAskTheProcessAndNeverTheCluster() {
        Container sidecar = pod("sidecar: {ports: {probes: 9403}}").getContainers().getFirst();
        assertThat(sidecar.getStartupProbe().getHttpGet().getPath()).isEqualTo("/healthz/started");
        assertThat(sidecar.getLivenessProbe().getHttpGet().getPath()).isEqualTo("/healthz/live");
        assertThat(sidecar.getReadinessProbe().getHttpGet().getPath()).isEqualTo("/healthz/ready");
        assertThat(
                List.of(sidecar.getStartupProbe(), sidecar.getLivenessProbe(), sidecar.getReadinessProbe()))
                .extracting(Probe::getHttpGet).allMatch(get -> get.getPort().getIntVal() == 9403);
    }

    @Test
    void pollingIsAVariableSoThatAnOlderImageStarts() {
        Container sidecar = pod("tuning: {polling: true}").getContainers().getFirst();
        assertThat(sidecar.getEnv()).contains(SidecarContainer.variable(Setting.POLLING.variable(), "true"));
        assertThat(sidecar.getArgs()).isEqualTo(pod("tuning: {}").getContainers().getFirst().getArgs());
    }

    @Test
    void settingsAreThoseOfTheConfigurationPage() throws IOException {
        String page = Files.readString(Repository.path("docs/operate/configuration.md"));
        List<String> arguments = pod("tuning: {heartbeat: 50ms}").getContainers().getFirst().getArgs();
        assertThat(arguments).contains("--heartbeat=50ms", "--election-timeout=1s", "--cluster-name=orders")
                .allSatisfy(argument -> assertThat(page).contains("| `" + argument.split("=", 2)[0] + "` |"));
    }

    @Test
    void theDefaultPortsAreThoseOfTheMembers() {
        assertThat(pod("{}").getContainers().getFirst().getArgs())
                .filteredOn(argument -> argument.startsWith("--listen-")).hasSize(5).isSubsetOf(
                        Arrays.stream(Setting.values()).map(set -> set.flag() + "=" + set.fallback())
                                .toList());
    }

    @Test
    void membersServeZooKeepersProtocolOnlyIfItHasAPort() {
        PodSpec without = pod(Clusters.COMPACT);
        assertThat(without.getInitContainers().getFirst().getArgs())
                .noneMatch(argument -> argument.startsWith("--listen-zookeeper"));
        assertThat(env(without.getContainers().getFirst())).doesNotContainKey("SYNOD_ZOOKEEPER");

        PodSpec with = pod(Clusters.COMPACT + "sidecar: {ports: {zookeeper: 2181}}");
        assertThat(with.getInitContainers().getFirst().getArgs())
                .contains("--listen-zookeeper=localhost:2181");
        assertThat(with.getInitContainers()).allSatisfy(
                container -> assertThat(env(container)).containsEntry("SYNOD_ZOOKEEPER", "127.0.0.1:2181"));
        assertThat(env(with.getContainers().getFirst())).containsEntry("SYNOD_ZOOKEEPER", "127.0.0.1:2181");
        assertThat(podAddress(without)).isEmpty();
        assertThat(podAddress(with)).containsExactly("status.podIP");
    }

    private static List<String> podAddress(PodSpec pod) {
        return pod.getInitContainers().getFirst().getEnv().stream()
                .filter(variable -> variable.getName().equals("SYNOD_POD_ADDRESS"))
                .map(variable -> variable.getValueFrom().getFieldRef().getFieldPath()).toList();
    }

    private static void assertMemory(Container sidecar, String request, String limit, String heap) {
        assertThat(sidecar.getResources().getRequests()).containsEntry("memory", new Quantity(request));
        assertThat(sidecar.getResources().getLimits()).containsEntry("memory", new Quantity(limit));
        assertThat(env(sidecar)).containsEntry("_JAVA_OPTIONS", "-Xmx" + heap);
    }

    @Test
    void heapAndContainerFollowFromTheSizeOfTheState() {
        for (Container sidecar : List.of(pod("sidecar: {stateSize: 64Mi}").getContainers().getFirst(),
                pod(Clusters.COMPACT + "sidecar: {stateSize: 64Mi}").getInitContainers().getFirst())) {
            assertMemory(sidecar, "206Mi", "464Mi", "284m");
            assertThat(env(sidecar)).containsEntry("SYNOD_STATE_SIZE", "64MiB");
            assertThat(sidecar.getResources().getRequests()).containsEntry("cpu", new Quantity("100m"));
        }
        assertThat(env(pod("sidecar: {stateSize: 100M}").getContainers().getFirst()))
                .containsEntry("SYNOD_STATE_SIZE", "96MiB").containsEntry("_JAVA_OPTIONS", "-Xmx388m");
    }

    @Test
    void theOptimizingCompilerGetsMoreMemory() {
        String tuning = "tuning: {optimizingCompiler: true}";
        Container sidecar = pod(tuning).getContainers().getFirst();
        assertThat(env(sidecar)).containsEntry(Setting.OPTIMIZING_COMPILER.variable(), "true");
        assertMemory(sidecar, "208Mi", "468Mi", "160m");
        assertMemory(pod(tuning + "\nsidecar: {stateSize: 64Mi}").getContainers().getFirst(),
                "305Mi", "688Mi", "355m");
    }

    @ParameterizedTest
    @CsvSource({"1, 30000, 31200", "3, 10000, 5200", "5, 10000, 5200", "3, 100, 52"})
    void twoVotersCanServeAllAgents(int voters, int all, String each) {
        Container sidecar = pod("{voters: {replicas: %s}, agents: {max: %s}}".formatted(voters, all))
                .getContainers().getFirst();
        assertThat(env(sidecar)).containsEntry(Setting.MAX_AGENTS.variable(), each);
        assertThat(Integer.parseInt(each)).isLessThanOrEqualTo(SidecarMemory.AGENTS_MAX);
        assertThat(env(pod("agents: {}").getContainers().getFirst()))
                .doesNotContainKeys(Setting.MAX_AGENTS.variable(), "_JAVA_OPTIONS");
    }

    @Test
    void resourcesInTheSpecApplyIfTheyAreLargeEnoughForTheState() {
        String spec = "sidecar: {stateSize: 64Mi, resources: {requests: {memory: %s}, limits: {memory: %s}}}";
        assertMemory(pod(spec.formatted("300Mi", "1Gi")).getContainers().getFirst(), "300Mi", "1Gi", "284m");
        assertMemory(pod(spec.formatted("96Mi", "256Mi")).getContainers().getFirst(), "96Mi", "464Mi",
                "284m");
        Container unlimited = pod("sidecar: {stateSize: 64Mi, resources: {requests: {cpu: 1}, limits: {}}}")
                .getContainers().getFirst();
        assertThat(unlimited.getResources().getLimits()).isEmpty();
        assertThat(unlimited.getResources().getRequests()).containsOnlyKeys("cpu");
    }

    @ParameterizedTest
    @CsvSource({"256Mi, 212Mi, 477Mi, 296m", "412Mi, 206Mi, 412Mi, 284m", "1Gi, 212Mi, 1Gi, 296m"})
    void clientsOfZooKeeperGetMoreMemoryIfTheLimitAllowsIt(String asked, String request, String limit,
            String heap) {
        String spec = "sidecar: {stateSize: 64Mi, ports: {zookeeper: 2181}, resources: {limits: {memory: "
                + asked + "}}}";
        assertMemory(pod(spec).getContainers().getFirst(), request, limit, heap);
    }

    @Test
    void withASmallerSizeMembersKeepTheRecordedMemory() {
        Container sidecar = Clusters.desired("sidecar: {stateSize: 32Mi}")
                .provisionedFor(OptionalLong.of(64 << 20)).set(PodSet.VOTERS, 3, "1Gi").getSpec()
                .getTemplate().getSpec().getContainers().getFirst();
        assertMemory(sidecar, "206Mi", "464Mi", "284m");
        assertThat(env(sidecar)).containsEntry("SYNOD_STATE_SIZE", "32MiB");
    }

    @Test
    void noPodIsRestartedForALargerSizeBeforeItIsRecorded() {
        String before = Clusters.desired("voters: {}").podHash(PodSet.VOTERS);
        DesiredObjects larger = Clusters.desired("sidecar: {stateSize: 64Mi}");
        assertThat(larger.provisionedFor(OptionalLong.of(16 << 20)).podHash(PodSet.VOTERS)).isEqualTo(before);
        assertThat(larger.provisionedFor(OptionalLong.of(64 << 20)).podHash(PodSet.VOTERS))
                .isNotEqualTo(before);
        assertThat(Clusters.desired("sidecar: {stateSize: 16Mi}").podHash(PodSet.VOTERS)).isEqualTo(before);
    }

    @Test
    void theApplicationGetsTheAddressOfItsSidecarUnlessItSetsOne() {
        Container app = pod(Clusters.COMPACT).getContainers().getFirst();
        assertThat(env(app)).containsEntry("SYNOD_ENDPOINT", "127.0.0.1:7400")
                .containsEntry("SYNOD_NAMESPACE", "mine")
                .containsEntry("SYNOD_TOKEN_FILE", "/var/run/synod/token/token");
        assertThat(env(pod(Clusters.COMPACT).getInitContainers().get(1))).containsKey("SYNOD_ENDPOINT");
        assertThat(app.getVolumeMounts()).extracting("name").containsExactly("synod-token");
    }

    @Test
    void onlyTheSidecarCanReadTheVolumeAndTheKeys() {
        PodSpec pod = pod(Clusters.COMPACT);
        assertThat(pod.getInitContainers().getFirst().getVolumeMounts()).extracting("name")
                .containsExactly("synod", "synod-tls", "synod-token");
        assertThat(pod.getContainers()).allSatisfy(container -> assertThat(container.getVolumeMounts())
                .extracting("name").doesNotContain("synod", "synod-tls"));
        assertThat(pod.getVolumes()).extracting("name").containsExactly("scratch", "synod-tls",
                "synod-token");
    }

    @Test
    void onlyTheSidecarGetsTheKeyOfEncryptedVolumes() {
        PodSpec pod = pod(Clusters.COMPACT + "\nstorage: {encryptionKeySecret: orders-key}");
        Container sidecar = pod.getInitContainers().getFirst();
        assertThat(sidecar.getArgs()).contains("--volume-key=/etc/synod/volume-key/key");
        assertThat(env(sidecar)).containsEntry("SYNOD_VOLUME_KEY", "/etc/synod/volume-key/key");
        assertThat(sidecar.getVolumeMounts()).extracting("name").contains("synod-volume-key");
        assertThat(pod.getContainers()).allSatisfy(container -> assertThat(container.getVolumeMounts())
                .extracting("name").doesNotContain("synod-volume-key"));
        assertThat(pod.getVolumes()).filteredOn("name", "synod-volume-key").singleElement()
                .matches(volume -> volume.getSecret().getSecretName().equals("orders-key"));
    }

    @Test
    void aPodWithoutAnApplicationMeetsTheRestrictedLevel() {
        PodSpec pod = pod("voters: {}");
        assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
        assertThat(pod.getSecurityContext().getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
        assertThat(pod.getSecurityContext().getFsGroup()).isEqualTo(65_532);
        assertThat(pod.getAutomountServiceAccountToken()).isFalse();
        for (Container sidecar : List.of(pod.getContainers().getFirst(),
                pod(Clusters.COMPACT).getInitContainers().getFirst())) {
            SecurityContext context = sidecar.getSecurityContext();
            assertThat(context.getRunAsNonRoot()).isTrue();
            assertThat(context.getAllowPrivilegeEscalation()).isFalse();
            assertThat(context.getReadOnlyRootFilesystem()).isTrue();
            assertThat(context.getCapabilities().getDrop()).containsExactly("ALL");
            assertThat(context.getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
        }
    }

    @Test
    void labelsOfSynodWinOverThoseOfTheTemplate() {
        assertThat(set(Clusters.COMPACT).getSpec().getTemplate().getMetadata().getLabels())
                .containsEntry("synod.dev/cluster", "orders").containsEntry("synod.dev/set", "voter")
                .containsEntry("team", "a");
    }

    @Test
    void selectorsUseOnlyFixedLabels() {
        assertThat(set("voters: {}").getSpec().getSelector().getMatchLabels())
                .containsOnlyKeys("synod.dev/cluster", "synod.dev/set");
    }

    @Test
    void onlyOneVoterAtATimeMayBeEvictedAndASingleOneAlways() {
        var budget = Clusters.desired("voters: {replicas: 3}").disruptionBudget(3).orElseThrow();
        assertThat(budget.getSpec().getMaxUnavailable().getIntVal()).isEqualTo(1);
        assertThat(budget.getSpec().getUnhealthyPodEvictionPolicy()).isEqualTo("IfHealthyBudget");
        assertThat(budget.getSpec().getSelector().getMatchLabels()).containsEntry("synod.dev/set", "voter");
        assertThat(Clusters.desired("voters: {replicas: 1}").disruptionBudget(1)).isEmpty();
        assertThat(Clusters.desired("voters: {replicas: 1}").disruptionBudget(3)).isPresent();
    }

    @Test
    void peersFindEachOtherBeforeTheyAreReady() {
        var service = Clusters.desired("voters: {}").peers();
        assertThat(service.getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(service.getSpec().getClusterIP()).isEqualTo("None");
        assertThat(service.getSpec().getPorts()).extracting("port").containsExactly(7401, 7402, 7403);
    }

    @Test
    void theAdministrationIsOpenToTheOperatorAndTheApplicationToAll() {
        var rules = Clusters.desired(Clusters.COMPACT).networkPolicy().getSpec().getIngress();
        assertThat(rules.get(1).getPorts().getFirst().getPort().getIntVal()).isEqualTo(7402);
        assertThat(rules.get(1).getFrom().getFirst().getNamespaceSelector().getMatchLabels())
                .containsEntry("kubernetes.io/metadata.name", "synod-system");
        List<NetworkPolicyPort> open = rules.get(2).getPorts();
        assertThat(open).filteredOn(port -> port.getProtocol().equals("TCP"))
                .noneMatch(port -> covers(port, 7401) || covers(port, 7402))
                .anyMatch(port -> covers(port, 7403)).anyMatch(port -> covers(port, 1))
                .anyMatch(port -> covers(port, 65_535));
    }

    @Test
    void dedicatedMembersOpenOnlyTheirProbesAndThePortsOfMeshesToEverybody() {
        var rule = Clusters.desired("voters: {}").networkPolicy().getSpec().getIngress().get(2);
        assertThat(rule.getFrom()).isEmpty();
        assertThat(rule.getPorts()).allMatch(port -> port.getEndPort() == null)
                .map(port -> port.getPort().getIntVal()).containsExactly(7403, 4143, 15_008);
    }

    /** Some network plugins open only the first port of a range. */
    @Test
    void portsThatTheTemplateNamesAreOpenWithoutARange() {
        DesiredObjects desired = Clusters.desired("""
                template:
                  spec:
                    initContainers: [{name: proxy, ports: [{containerPort: 15021}]}]
                    containers:
                    - name: app
                      ports: [{containerPort: 8080}, {containerPort: 7402}]
                    - name: names
                      ports: [{containerPort: 53, protocol: UDP}]
                """);
        List<NetworkPolicyPort> open =
                desired.networkPolicy().getSpec().getIngress().get(2).getPorts();
        assertThat(open).filteredOn(port -> port.getPort() != null && port.getEndPort() == null)
                .extracting(port -> port.getProtocol() + " " + port.getPort().getIntVal())
                .containsExactly("TCP 7403", "TCP 4143", "TCP 8080", "TCP 15008", "TCP 15021");
    }

    @Test
    void podsWithTheBackupLabelReachTheAdministrationPort() {
        var from = Clusters.desired("voters: {}").networkPolicy().getSpec().getIngress().get(1).getFrom();
        assertThat(from).hasSize(2);
        assertThat(from.get(1).getNamespaceSelector()).isNull();
        assertThat(from.get(1).getPodSelector().getMatchLabels())
                .containsExactly(Map.entry("synod.dev/backup", "orders"));
    }

    private static boolean covers(NetworkPolicyPort port, int number) {
        int from = port.getPort().getIntVal();
        int to = port.getEndPort() == null ? from : port.getEndPort();
        return from <= number && number <= to;
    }

    @Test
    void allObjectsAreDeletedWithTheCluster() {
        DesiredObjects desired = Clusters.desired("voters: {}");
        assertThat(List.of(desired.peers(), desired.networkPolicy(),
                desired.disruptionBudget(3).orElseThrow(),
                desired.set(PodSet.VOTERS, 3, "1Gi"))).allSatisfy(object -> {
                    assertThat(object.getMetadata().getOwnerReferences()).singleElement()
                            .matches(owner -> owner.getUid().equals("5e1f1c1e-0000-4000-8000-000000000001")
                                    && owner.getController());
                    assertThat(object.getMetadata().getNamespace()).isEqualTo("shop");
                });
    }

    /** The hashes of the previous release: a pod with another hash is restarted. */
    @Test
    void anUpgradeOfTheOperatorAloneRestartsNoMember() {
        DesiredObjects alone = Clusters.desired("voters: {}");
        DesiredObjects compact = Clusters.desired(Clusters.COMPACT);
        assertThat(List.of(alone.podHash(PodSet.VOTERS), alone.podHash(PodSet.OBSERVERS),
                compact.podHash(PodSet.VOTERS), compact.podHash(PodSet.OBSERVERS)))
                .containsExactly("456dce0c014f8c79", "648c9c63c4ab23f3", "1f0342ed8c690131",
                        "d0e1bf6d7459913c");
    }

    @Test
    void consulLetsTheKubeletProbeAMemberThatIsAnInitContainer() {
        String own = "pods: {annotations: {%s: '9090'}}\n".formatted(ConsulPorts.ANNOTATION);

        assertThat(set(own + Clusters.COMPACT).getSpec().getTemplate().getMetadata().getAnnotations())
                .containsEntry(ConsulPorts.ANNOTATION, "9090,7403");
        assertThat(set("voters: {}").getSpec().getTemplate().getMetadata().getAnnotations())
                .doesNotContainKey(ConsulPorts.ANNOTATION);
    }

    @Test
    void theHashDoesNotDependOnTheImagesOfTheApplication() {
        DesiredObjects one = Clusters.desired(Clusters.COMPACT);
        assertThat(Clusters.desired(Clusters.COMPACT).podHash(PodSet.VOTERS))
                .isEqualTo(one.podHash(PodSet.VOTERS));
        DesiredObjects image = Clusters.desired(Clusters.COMPACT.replace("  image: app:1", "  image: app:2"));
        assertThat(image.podHash(PodSet.VOTERS)).isEqualTo(one.podHash(PodSet.VOTERS));
        assertThat(image.appImages()).isEqualTo("app=app:2").isNotEqualTo(one.appImages());
        assertThat(set(Clusters.COMPACT).getSpec().getTemplate().getMetadata().getAnnotations())
                .containsEntry(PodHash.ANNOTATION, one.podHash(PodSet.VOTERS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"image: synod/sidecar:2", "tuning: {heartbeat: 50ms}",
        "sidecar: {resources: {limits: {memory: 512Mi}}}", "scheduling: {nodeSelector: {disk: fast}}"})
    void everyOtherChangeOfThePodChangesTheHash(String change) {
        assertThat(Clusters.desired(change).podHash(PodSet.VOTERS))
                .isNotEqualTo(Clusters.desired("voters: {}").podHash(PodSet.VOTERS));
    }

    @ParameterizedTest
    @ValueSource(strings = {"voters: {replicas: 7}", "observers: {replicas: 9}", "storage: {size: 2Gi}"})
    void changesOutsideThePodTemplateRestartNoPod(String change) {
        assertThat(Clusters.desired(change).podHash(PodSet.VOTERS))
                .isEqualTo(Clusters.desired("voters: {}").podHash(PodSet.VOTERS));
    }

    @Test
    void aRestartAnnotationRestartsAllPodsOnce() {
        CoordinationCluster asked = Clusters.cluster("voters: {}");
        asked.getMetadata().setAnnotations(Map.of(Annotations.RESTART, "2026-11-23T13:00:00Z"));
        assertThat(DesiredObjects.of(asked, Optional.empty(), Clusters.SETTINGS).podHash(PodSet.VOTERS))
                .isNotEqualTo(Clusters.desired("voters: {}").podHash(PodSet.VOTERS));
    }

    @Test
    void anUpgradeOfTheOperatorDoesNotChangeTheImage() {
        OperatorSettings newer = new OperatorSettings("synod/sidecar:9", "synod-system", Map.of());
        CoordinationCluster cluster = Clusters.cluster("voters: {}");
        assertThat(
                DesiredObjects.of(cluster, Optional.of("synod/sidecar:0.1.0"), newer).podHash(PodSet.VOTERS))
                .isEqualTo(Clusters.desired("voters: {}").podHash(PodSet.VOTERS));
        assertThat(DesiredObjects.of(Clusters.cluster("image:"
                + " mine:1"), Optional.of("synod/sidecar:0.1.0"), newer).image())
                .isEqualTo("mine:1");
    }
}
