package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What {@code spec.pods}, the settings for the log and the operator's choice of the user do to pods. */
final class PodSettingsTest {
    private static final String METADATA = "pods: {labels: {team: b, tier: '1'}, annotations: {note: c}}\n";

    private static PodTemplateSpec member(DesiredObjects desired) {
        return desired.set(PodSet.VOTERS, 3, "1Gi").getSpec().getTemplate();
    }

    private static PodTemplateSpec recovery(DesiredObjects desired) {
        UUID id = new UUID(1, 2);
        return RecoveryPod.of(desired, new Latch.Recovery(Slot.voter(0), id, id, id)).getSpec().getTemplate();
    }

    private static String hash(String spec) {
        return Clusters.desired(spec).podHash(PodSet.VOTERS);
    }

    private static Pod podOf(String spec) {
        return new PodBuilder().withMetadata(member(Clusters.desired(spec)).getMetadata()).build();
    }

    /** The patch without the record. */
    private static Optional<String> patch(Pod pod, String spec) {
        return PodMetadata.patch(Clusters.desired(spec), PodSet.VOTERS, pod).map(patch -> {
            patch.withObjectProperty("annotations").remove(PodMetadata.ANNOTATION);
            return patch.toString().replace("\"", "");
        });
    }

    @Test
    void aMemoryLimitThatEqualsTheRequestIsNotRaised() {
        Map.of("256Mi", "256Mi", "268435456", "256Mi", "255Mi", "288Mi")
                .forEach((request, limit) -> {
                    String spec = "sidecar: {resources: {requests: {memory: '%s'}, limits: {memory: 256Mi}}}"
                            .formatted(request);
                    assertThat(MemberResources.of(Clusters.desired(spec)).getLimits()).as(request)
                            .containsEntry("memory", new Quantity(limit));
                });
    }

    @Test
    void membersAndRecoveriesGetAllSettings() {
        DesiredObjects desired = Clusters.desired("""
                pods:
                  labels: {team: b}
                  annotations: {note: c}
                  serviceAccountName: members
                  imagePullSecrets: [{name: registry}]
                """);
        assertThat(List.of(member(desired), recovery(desired))).allSatisfy(pod -> {
            assertThat(pod.getMetadata().getLabels()).containsEntry("team", "b");
            assertThat(pod.getMetadata().getAnnotations()).containsEntry("note", "c");
            assertThat(pod.getSpec().getServiceAccountName()).isEqualTo("members");
            assertThat(pod.getSpec().getAutomountServiceAccountToken()).isFalse();
            assertThat(pod.getSpec().getImagePullSecrets())
                    .containsExactly(new LocalObjectReference("registry"));
        });
    }

    /** Argo CD prunes claims that have its label. */
    @Test
    void claimsAndSelectorsGetNoLabels() {
        StatefulSet set = Clusters.desired(METADATA).set(PodSet.VOTERS, 3, "1Gi");
        assertThat(set.getSpec().getSelector().getMatchLabels()).doesNotContainKey("team");
        assertThat(set.getSpec().getVolumeClaimTemplates().getFirst().getMetadata().getLabels())
                .doesNotContainKey("team");
    }

    @Test
    void pullSecretsAreAddedToThoseOfTheTemplate() {
        assertThat(member(Clusters.desired("""
                pods: {imagePullSecrets: [{name: b}, {name: a}]}
                template: {spec: {containers: [{name: app}], imagePullSecrets: [{name: a}]}}
                """)).getSpec().getImagePullSecrets()).extracting(LocalObjectReference::getName)
                .containsExactly("a", "b");
    }

    @Test
    void onlyTheSidecarsImageWithoutARegistryIsNeverPulledAndNoMemberRestartsForThat() {
        Map.of("synod/sidecar:1", "Never", "synod/sidecar:1@sha256:0a", "IfNotPresent",
                "registry.example.com/synod/sidecar:1", "IfNotPresent", "team/sidecar:1", "IfNotPresent")
                .forEach((image, policy) -> {
                    String spec = "image: '%s'".formatted(image);
                    DesiredObjects desired = DesiredObjects.of(Clusters.cluster(spec), Optional.empty(),
                            new OperatorSettings("other", "synod-system", Map.of(), true,
                                    Pulling.NOT_WITHOUT_REGISTRY, ""));
                    assertThat(List.of(member(desired), recovery(desired))).as(image)
                            .extracting(pod -> pod.getSpec().getContainers().getFirst().getImagePullPolicy())
                            .containsOnly(policy);
                    assertThat(member(desired).getMetadata().getAnnotations())
                            .containsEntry(PodHash.ANNOTATION, hash(spec));
                });
    }

    @Test
    void onlyLabelsAndAnnotationsChangeWithoutARestart() {
        assertThat(hash(METADATA)).isEqualTo(hash("voters: {}"));
        assertThat(hash(METADATA + Clusters.COMPACT)).isEqualTo(hash(Clusters.COMPACT));
        assertThat(List.of(hash("voters: {}"), hash("pods: {serviceAccountName: a}"),
                hash("pods: {imagePullSecrets: [{name: a}]}"), hash("sidecar: {logLevel: warn}"),
                hash("sidecar: {logFormat: json}"))).doesNotHaveDuplicates();
    }

    @Test
    void aRunningPodGetsWhatHasChanged() {
        assertThat(patch(podOf("voters: {}"), "voters: {}")).isEmpty();
        assertThat(patch(podOf(METADATA), METADATA)).isEmpty();
        assertThat(patch(podOf("voters: {}"), "pods: {labels: {team: b}}"))
                .hasValue("{labels:{team:b},annotations:{}}");
        assertThat(patch(podOf(METADATA), "pods: {labels: {team: b}, annotations: {note: d}}"))
                .hasValue("{labels:{tier:null},annotations:{note:d}}");
    }

    @Test
    void aRemovedEntryGetsTheValueOfTheTemplateAgain() {
        Pod pod = podOf(METADATA + Clusters.COMPACT);
        assertThat(pod.getMetadata().getLabels()).containsEntry("team", "b");
        assertThat(patch(pod, Clusters.COMPACT)).hasValue("{labels:{team:a,tier:null},annotations:{note:b}}");
    }

    @Test
    void aValueThatAWebhookHasRewrittenStays() {
        Pod pod = podOf(METADATA);
        pod.getMetadata().getAnnotations().put("note", "rewritten");
        assertThat(patch(pod, METADATA)).isEmpty();
    }

    @Test
    void aRecordThatCannotBeReadIsReplaced() {
        Pod pod = podOf(METADATA);
        pod.getMetadata().getAnnotations().put(PodMetadata.ANNOTATION, "{");
        assertThat(patch(pod, "pods: {labels: {team: b}}")).hasValue("{labels:{team:b},annotations:{}}");
    }

    @Test
    void theLogIsSetWithVariablesThatEveryReleaseKnows() {
        assertThat(member(Clusters.desired("sidecar: {logLevel: debug, logFormat: json}")).getSpec()
                .getContainers().getFirst().getEnv()).contains(
                        SidecarContainer.variable("SYNOD_LOG_LEVEL", "debug"),
                        SidecarContainer.variable("SYNOD_LOG_FORMAT", "json"));
    }

    @Test
    void withoutAFixedUserNoPodNamesAnIdAndEveryUserCanReadItsSecrets() {
        String secrets = """
                storage: {encryptionKeySecret: key}
                access: {rules: [{clients: ['*'], verbs: [read]}]}
                """;
        for (String spec : List.of(secrets, secrets + Clusters.COMPACT)) {
            DesiredObjects desired = DesiredObjects.of(Clusters.cluster(spec), Optional.empty(),
                    new OperatorSettings("synod/sidecar:1", "synod-system", Map.of(), false));
            assertThat(List.of(member(desired), recovery(desired)))
                    .allSatisfy(pod -> assertThat(Serialization.asYaml(pod))
                            .contains("runAsNonRoot: true", "defaultMode: " + 0444)
                            .doesNotContain("runAsUser", "runAsGroup", "fsGroup:", "defaultMode: " + 0440));
        }
    }
}
