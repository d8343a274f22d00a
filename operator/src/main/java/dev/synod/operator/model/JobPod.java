package dev.synod.operator.model;

import dev.synod.crd.PodTemplate;
import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds the pods of Jobs. They are set up like voters, but have none of the labels that select members. */
final class JobPod {
    /** After this time, a Job that has not ended has failed, and the operator reports that. */
    static final long SECONDS_MAX = 3_600;

    private static final String ISTIO = "sidecar.istio.io/inject";
    private static final String LINKERD = "linkerd.io/inject";

    private JobPod() {}

    /** A pod with one container. Each attempt gets its own pod, so the logs of failed ones are kept. */
    static PodTemplateSpec of(DesiredObjects desired, String component, Map<String, String> own,
            Container container, List<Volume> volumes) {
        Map<String, String> labels = new TreeMap<>(desired.spec().pods().labels());
        labels.putAll(desired.labels());
        desired.selector().keySet().forEach(labels::remove);
        labels.put("app.kubernetes.io/component", component);
        labels.putAll(own);
        Map<String, String> annotations = new TreeMap<>(desired.spec().pods().annotations());
        // Only on request, because a proxy that is an ordinary container may start too late for the Job.
        if (!labels.containsKey(ISTIO) && !labels.containsKey("istio.io/rev")
                && !annotations.containsKey(ISTIO)) {
            labels.put(ISTIO, "false");
            annotations.put(ISTIO, "false");
        }
        annotations.putIfAbsent(LINKERD, "disabled");
        PodTemplate template = desired.spec().template();
        PodSpec asked = template == null ? new PodSpec() : new PodSpecBuilder(template.spec()).build();
        MemberPod.readable(desired, volumes.stream().filter(it -> it.getPersistentVolumeClaim() == null)
                .toList());
        PodSpecBuilder pod = new PodSpecBuilder()
                .withRestartPolicy("Never")
                .withAutomountServiceAccountToken(false)
                .withEnableServiceLinks(false)
                .withImagePullSecrets(asked.getImagePullSecrets())
                .withNodeSelector(asked.getNodeSelector())
                .withTolerations(asked.getTolerations())
                // As in members' pods, because the files on the volume belong to this user and group.
                .withSecurityContext(MemberPod.security(desired, asked.getSecurityContext(), true))
                .withContainers(container)
                .withVolumes(volumes);
        MemberPod.schedule(desired, PodSet.VOTERS, asked, pod);
        MemberPod.identify(desired, asked, pod);
        return new PodTemplateSpecBuilder().withNewMetadata().withLabels(labels).withAnnotations(annotations)
                .endMetadata().withSpec(pod.build()).build();
    }

    static Volume claim(String name, String claim) {
        return new VolumeBuilder().withName(name).withNewPersistentVolumeClaim().withClaimName(claim)
                .endPersistentVolumeClaim().build();
    }
}
