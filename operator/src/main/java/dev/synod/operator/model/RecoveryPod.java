package dev.synod.operator.model;

import dev.synod.crd.Bootstrap;
import dev.synod.operator.plan.Latch.Recovery;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Builds the Job of a recovery: the sidecar's image with the survivor's claim, which runs
 * {@code synodctl volume recover --in-place}. It may run any number of times.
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

    private RecoveryPod() {}

    /** The Job for this recovery. It is never changed. */
    public static Job of(DesiredObjects desired, Recovery recovery) {
        Names names = desired.names();
        return new JobBuilder()
                .withNewMetadataLike(desired.meta(names.recovery()))
                .addToAnnotations(CLUSTER, recovery.cluster().toString())
                .endMetadata()
                .withNewSpec()
                .withBackoffLimit(RETRIES)
                .withActiveDeadlineSeconds(JobPod.SECONDS_MAX)
                .withTemplate(JobPod.of(desired, "recovery", Map.of(LABEL, names.cluster()),
                        container(desired, recovery), volumes(desired, recovery.slot())))
                .endSpec()
                .build();
    }

    /** The volume of a member, and its key. */
    static List<Volume> volumes(DesiredObjects desired, Slot slot) {
        return Stream.concat(Stream.of(JobPod.claim(Names.VOLUME, desired.names().claim(slot))),
                new KeyMount(desired).volumes().stream()).toList();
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
