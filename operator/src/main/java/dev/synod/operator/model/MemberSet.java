package dev.synod.operator.model;

import dev.synod.crd.Labels;
import dev.synod.operator.plan.PodSet;
import dev.synod.spec.inject.ConsulPorts;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import java.util.List;
import java.util.Map;

/**
 * Builds a StatefulSet that only creates pods and claims. All pods start at the same time, because a member
 * that waits for peers that do not exist yet would wait forever (rabbitmq#609). Pods are recreated only when
 * the operator deletes them.
 */
final class MemberSet {
    private MemberSet() {}

    static StatefulSet of(DesiredObjects desired, PodSet set, int replicas, String claimSize) {
        return new StatefulSetBuilder()
                .withMetadata(desired.meta(desired.names().set(set)))
                .withNewSpec()
                .withReplicas(replicas)
                .withServiceName(desired.names().peers())
                .withPodManagementPolicy("Parallel")
                .withNewUpdateStrategy().withType("OnDelete").endUpdateStrategy()
                .withRevisionHistoryLimit(10)
                .withNewPersistentVolumeClaimRetentionPolicy()
                .withWhenDeleted("Retain") // people delete a StatefulSet to restart its pods
                .withWhenScaled("Retain") // the operator deletes a volume after its member has left
                .endPersistentVolumeClaimRetentionPolicy()
                .withNewSelector().withMatchLabels(desired.selector(set)).endSelector()
                .withTemplate(template(desired, set))
                .withVolumeClaimTemplates(claim(desired, set, claimSize))
                .endSpec()
                .build();
    }

    /** Running pods are not recreated for what is added after the hash. */
    private static PodTemplateSpec template(DesiredObjects desired, PodSet set) {
        PodTemplateSpec pod = MemberPod.of(desired, set);
        PodTemplateSpec template = new PodTemplateSpecBuilder(pod).editMetadata()
                .addToAnnotations(PodHash.ANNOTATION, PodHash.of(pod))
                .addToAnnotations(AppImages.ANNOTATION, AppImages.text(pod.getSpec().getContainers()))
                .endMetadata().build();
        PodMetadata.add(desired.spec().pods(), template.getMetadata());
        if (desired.spec().template() != null) { // only then is the member an init container
            Map<String, String> annotations = template.getMetadata().getAnnotations();
            annotations.put(ConsulPorts.ANNOTATION,
                    ConsulPorts.merged(annotations.getOrDefault(ConsulPorts.ANNOTATION, ""), List.of(),
                            List.of(desired.spec().sidecar().ports().probes())));
        }
        MemberPod.addClientSettings(desired, template.getSpec());
        Spreading.makeRevocable(desired, set, template);
        if (desired.hasDefaultPriority()) {
            template.getSpec().setPriorityClassName(desired.settings().priorityClass());
        }
        return template;
    }

    static PersistentVolumeClaim claim(DesiredObjects desired, PodSet set, String size) {
        Map<String, String> labels = desired.selector(set);
        labels.put(Labels.OWNER, desired.owner().getUid());
        return new PersistentVolumeClaimBuilder()
                .withNewMetadata().withName(Names.VOLUME).withLabels(labels).endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .withVolumeMode("Filesystem")
                .withStorageClassName(desired.spec().storage().storageClassName())
                .withNewResources().withRequests(Map.of("storage", new Quantity(size))).endResources()
                .endSpec()
                .build();
    }
}
