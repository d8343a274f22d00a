package dev.synod.operator.model;

import dev.synod.crd.Bootstrap;
import dev.synod.crd.PodTemplate;
import dev.synod.operator.plan.Latch.Recovery;
import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodSpecBuilder;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Builds the Job of a recovery: the sidecar's image with the survivor's claim, which runs
 * {@code synodctl volume recover --in-place}. It may run any number of times. Its pod has none of the labels
 * that select members.
 */
public final class RecoveryPod {
    /** Annotation of the Job: the cluster for which it was created. */
    public static final String CLUSTER = "synod.dev/recovery-cluster";

    /**
     * Label of the Job's pods, with the cluster's name. It finds pods that may write, even if the Job was
     * deleted.
     */
    public static final String LABEL = "synod.dev/recovery";

    private static final int RETRIES = 3;
    /** After this time, a Job that does not end has failed, and the operator reports that. */
    private static final long SECONDS_MAX = 3_600;
    /** An injected container that never ends would keep the Job from ending. */
    private static final Map<String, String> NOT_INJECTED =
            Map.of("sidecar.istio.io/inject", "false", "linkerd.io/inject", "disabled");

    private RecoveryPod() {}

    /** The Job for this recovery. It is never changed. */
    public static Job of(DesiredObjects desired, Recovery recovery) {
        Names names = desired.names();
        Map<String, String> labels = new TreeMap<>(desired.spec().pods().labels());
        labels.putAll(desired.labels());
        desired.selector().keySet().forEach(labels::remove);
        labels.put("app.kubernetes.io/component", "recovery");
        labels.put(LABEL, names.cluster());
        labels.put("sidecar.istio.io/inject", "false");
        Map<String, String> annotations = new TreeMap<>(desired.spec().pods().annotations());
        annotations.putAll(NOT_INJECTED);
        return new JobBuilder()
                .withNewMetadataLike(desired.meta(names.recovery()))
                .addToAnnotations(CLUSTER, recovery.cluster().toString())
                .endMetadata()
                .withNewSpec()
                .withBackoffLimit(RETRIES)
                .withActiveDeadlineSeconds(SECONDS_MAX)
                .withNewTemplate()
                .withNewMetadata().withLabels(labels).withAnnotations(annotations)
                .endMetadata()
                .withSpec(pod(desired, recovery))
                .endTemplate()
                .endSpec()
                .build();
    }

    private static PodSpec pod(DesiredObjects desired, Recovery recovery) {
        PodTemplate template = desired.spec().template();
        PodSpec asked = template == null ? new PodSpec() : new PodSpecBuilder(template.spec()).build();
        PodSpecBuilder pod = new PodSpecBuilder()
                // Each attempt gets its own pod, so the logs of failed ones are kept.
                .withRestartPolicy("Never")
                .withAutomountServiceAccountToken(false)
                .withEnableServiceLinks(false)
                .withImagePullSecrets(asked.getImagePullSecrets())
                .withNodeSelector(asked.getNodeSelector())
                .withTolerations(asked.getTolerations())
                // As in members' pods, because the files on the volume belong to this user and group.
                .withSecurityContext(MemberPod.security(desired, asked.getSecurityContext(), true))
                .withContainers(container(desired, recovery))
                .withVolumes(new VolumeBuilder().withName(Names.VOLUME)
                        .withNewPersistentVolumeClaim()
                        .withClaimName(desired.names().claim(recovery.slot()))
                        .endPersistentVolumeClaim().build())
                .addAllToVolumes(MemberPod.readable(desired, new KeyMount(desired).volumes()));
        MemberPod.schedule(desired, PodSet.VOTERS, asked, pod);
        MemberPod.identify(desired, asked, pod);
        return pod.build();
    }

    private static Container container(DesiredObjects desired, Recovery recovery) {
        int peers = desired.spec().sidecar().ports().peers();
        Container tool = SidecarContainer.tool(desired, "recover", List.of("volume", "recover",
                SidecarContainer.DATA_FOLDER, "--in-place",
                "--cluster-id=" + recovery.cluster(),
                "--member-id=" + recovery.member(),
                "--address=" + desired.names().address(recovery.slot(), peers),
                "--yes"));
        // An older image ignores an unknown variable, but refuses an unknown option.
        return new ContainerBuilder(tool).addToEnv(SidecarContainer.variable("SYNOD_FIRST_REVISION",
                Objects.requireNonNullElse(desired.spec().bootstrap().firstRevision(), Bootstrap.TIME)))
                .build();
    }
}
