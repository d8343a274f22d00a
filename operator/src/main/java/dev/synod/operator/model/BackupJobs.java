package dev.synod.operator.model;

import dev.synod.crd.Annotations;
import dev.synod.crd.Backup;
import dev.synod.crd.Bootstrap;
import dev.synod.crd.Labels;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpec;
import io.fabric8.kubernetes.api.model.batch.v1.JobSpecBuilder;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Builds the objects that run {@code synod-backup} from the sidecar's image. */
public final class BackupJobs {
    /** Annotation of a restore's Job: the generation of the spec from which it was built. */
    public static final String GENERATION = "synod.dev/restore-generation";

    /** With the pauses of Kubernetes, a backup is tried for a minute or two, as during an election. */
    private static final int RETRIES = 4;
    private static final String FOLDER = "/backups";
    private static final String KEY_FOLDER = "/etc/synod/backup-key";
    private static final String CA_FOLDER = "/etc/synod/s3-ca";

    private final DesiredObjects desired;
    private final Names names;

    /** Creates a builder for one cluster. */
    public BackupJobs(DesiredObjects desired) {
        this.desired = desired;
        this.names = desired.names();
    }

    private Backup backup() {
        return Objects.requireNonNull(desired.spec().backup(), "a Job without spec.backup");
    }

    private Bootstrap.Source ownStore() {
        Backup backup = backup();
        return new Bootstrap.Source(null, backup.s3(), backup.persistentVolumeClaim(),
                backup.encryptionKeySecret(), backup.serviceAccountName());
    }

    /** Selects the Jobs and pods that back up this cluster, and not those of an earlier one. */
    public static Map<String, String> selector(DesiredObjects desired) {
        return new TreeMap<>(
                Map.of(Labels.BACKUP, desired.names().cluster(), Labels.OWNER, desired.owner().getUid()));
    }

    /**
     * Takes the scheduled backups, also while no operator runs.
     *
     * @param stopped whether the members are stopped for a hibernation
     */
    public CronJob schedule(Latch latch, boolean stopped) {
        return new CronJobBuilder().withMetadata(desired.meta(names.backup())).withNewSpec()
                .withSchedule(backup().schedule()).withTimeZone("Etc/UTC").withConcurrencyPolicy("Forbid")
                .withSuspend(stopped)
                .withSuccessfulJobsHistoryLimit(1).withFailedJobsHistoryLimit(1)
                .withNewJobTemplate().withNewMetadata().withLabels(selector(desired)).endMetadata()
                .withSpec(oneBackup(latch)).endJobTemplate().endSpec().build();
    }

    /** Takes the backup that an annotation with this value requests. */
    public Job requested(Latch latch, String request) {
        return new JobBuilder().withNewMetadataLike(desired.meta(names.backupNow()))
                .addToLabels(selector(desired)).addToAnnotations(Annotations.BACKUP_NOW, request)
                .endMetadata().withSpec(oneBackup(latch)).build();
    }

    private JobSpec oneBackup(Latch latch) {
        KeyMount key = new KeyMount(desired);
        ContainerBuilder container = new ContainerBuilder(SidecarContainer.tool(desired, "backup",
                List.of("create", "--keep=" + backup().keep(),
                        "--admin=" + names.members(desired.spec().sidecar().ports().admin()))))
                // The certificate that all members share may read the state, and change nothing.
                .withEnv(SidecarContainer.tls(desired))
                .withVolumeMounts(SidecarContainer.mount(SidecarContainer.TLS_VOLUME,
                        SidecarContainer.TLS_FOLDER, true))
                .addAllToEnv(key.environment()).addAllToVolumeMounts(key.mounts())
                // A backup is a stream, so the size of the state does not matter.
                .editResources().addToRequests("memory", new Quantity("128Mi"))
                .addToLimits("memory", new Quantity("256Mi")).endResources();
        // A copy from another source does not continue the backups of this store either.
        Bootstrap.Restore restore = desired.spec().bootstrap().restore();
        if (latch.startedEmpty() || restore != null && restore.source() != null) {
            container.addToArgs("--started-empty");
        }
        List<Volume> volumes = new ArrayList<>(key.volumes());
        volumes.addFirst(MemberPod.secret(SidecarContainer.TLS_VOLUME, names.memberTls()));
        PodTemplateSpec pod = pod("backup", selector(desired), container, ownStore(), volumes);
        // Rules that keep voters apart would leave no node for this pod.
        Affinity affinity = pod.getSpec().getAffinity();
        pod.getSpec().setAffinity(affinity.getNodeAffinity() == null
                ? null
                : new AffinityBuilder().withNodeAffinity(affinity.getNodeAffinity()).build());
        pod.getSpec().setTopologySpreadConstraints(List.of());
        return new JobSpecBuilder().withBackoffLimit(RETRIES).withActiveDeadlineSeconds(JobPod.SECONDS_MAX)
                .withTemplate(pod).build();
    }

    /** The claim of the first voter, as its StatefulSet would create it. */
    public PersistentVolumeClaim firstClaim() {
        PersistentVolumeClaim claim =
                MemberSet.claim(desired, PodSet.VOTERS, desired.spec().storage().size());
        claim.getMetadata().setName(names.claim(Slot.voter(0)));
        claim.getMetadata().setNamespace(names.namespace());
        return claim;
    }

    /**
     * Writes the volume of the first voter, in the place of a recovery's Job. The kubelet repeats it until
     * the deadline, so a store that comes back or a corrected Secret needs no further step.
     */
    public Job restore(Latch latch, long generation, Instant now) {
        Bootstrap.Restore restore = Objects.requireNonNull(desired.spec().bootstrap().restore());
        Slot first = Slot.voter(0);
        ContainerBuilder container = new ContainerBuilder(SidecarContainer.tool(desired, "restore",
                List.of("restore", restore.backup(), "--into=" + SidecarContainer.DATA_FOLDER,
                        "--cluster-id=" + latch.cluster(), "--member-id=" + latch.initial().getFirst(),
                        "--address=" + names.address(first, desired.spec().sidecar().ports().peers()),
                        "--first-revision=" + firstRevision(now), "--yes")));
        if (restore.ifMissing() == Bootstrap.IfMissing.Empty) {
            container.addToArgs("--or-empty");
        }
        if (Boolean.TRUE.equals(restore.allowPlainText())) {
            container.addToArgs("--allow-plain-text");
        }
        PodTemplateSpec pod = pod("restore", Map.of(RecoveryPod.LABEL, names.cluster()), container,
                Objects.requireNonNullElseGet(restore.source(), this::ownStore),
                RecoveryPod.volumes(desired, first));
        pod.getSpec().setRestartPolicy("OnFailure");
        return new JobBuilder().withNewMetadataLike(desired.meta(names.recovery()))
                .addToAnnotations(RecoveryPod.CLUSTER, latch.cluster().toString())
                .addToAnnotations(GENERATION, String.valueOf(generation)).endMetadata()
                .withNewSpec().withBackoffLimit(Integer.MAX_VALUE)
                .withActiveDeadlineSeconds(JobPod.SECONDS_MAX).withTemplate(pod).endSpec().build();
    }

    /** With a number below the clock, two restores of one backup would issue the same fencing tokens. */
    private String firstRevision(Instant now) {
        String asked = desired.spec().bootstrap().firstRevision();
        return asked == null || asked.equals(Bootstrap.TIME)
                || Long.parseLong(asked) < ChronoUnit.MICROS.between(Instant.EPOCH, now)
                        ? Bootstrap.TIME
                        : asked;
    }

    /**
     * Adds the store. Its Secret and ConfigMap are optional volumes, so that the program fails with a message
     * if one is missing. Otherwise the pod would only wait.
     */
    private PodTemplateSpec pod(String component, Map<String, String> labels, ContainerBuilder container,
            Bootstrap.Source store, List<Volume> own) {
        List<Volume> volumes = new ArrayList<>(own);
        container.withCommand("/usr/bin/synod-backup")
                .addToArgs("--name=" + Objects.requireNonNullElse(store.name(), names.cluster()),
                        "--report=/dev/termination-log")
                .addToEnv(SidecarContainer.variable("SYNOD_REPORT_FORMAT", "fields"));
        Backup.S3 s3 = store.s3();
        if (s3 == null) {
            volumes.add(JobPod.claim("backups", Objects.requireNonNull(store.persistentVolumeClaim())));
            container.addToArgs("--store=" + FOLDER).addToVolumeMounts(
                    SidecarContainer.mount("backups", FOLDER, component.equals("restore")));
        } else {
            addBucket(s3, container, volumes);
        }
        if (store.encryptionKeySecret() != null) {
            Volume key = MemberPod.secret("backup-key", store.encryptionKeySecret());
            key.getSecret().setOptional(true);
            volumes.add(key);
            container.addToArgs("--key=" + KEY_FOLDER + "/key")
                    .addToVolumeMounts(SidecarContainer.mount(key.getName(), KEY_FOLDER, true));
        } else {
            container.addAllToArgs(new KeyMount(desired).backupArguments());
        }
        PodTemplateSpec pod = JobPod.of(desired, component, labels, container.build(), volumes);
        if (store.serviceAccountName() != null) {
            pod.getSpec().setServiceAccountName(store.serviceAccountName());
        }
        return pod;
    }

    private void addBucket(Backup.S3 s3, ContainerBuilder container, List<Volume> volumes) {
        container.addToArgs("--store=s3://%s/%s".formatted(s3.bucket(),
                Objects.requireNonNullElse(s3.prefix(), names.namespace())))
                .addToEnv(SidecarContainer.variable("AWS_REGION", s3.region()));
        if (s3.endpoint() != null) {
            container.addToArgs("--s3-endpoint=" + s3.endpoint());
        }
        if (Boolean.TRUE.equals(s3.virtualHosted())) {
            container.addToArgs("--s3-virtual-hosted");
        }
        if (s3.kmsKey() != null) {
            container.addToArgs("--s3-kms-key=" + s3.kmsKey());
        }
        if (s3.proxy() != null) {
            // The AWS SDK also uses these for workload identity. The connection to a member ignores them.
            container.addToEnv(SidecarContainer.variable("HTTP_PROXY", s3.proxy()),
                    SidecarContainer.variable("HTTPS_PROXY", s3.proxy()));
        }
        if (s3.credentialsSecret() != null) {
            for (String name : List.of("AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY")) {
                container.addNewEnv().withName(name).withNewValueFrom()
                        .withNewSecretKeyRef(name, s3.credentialsSecret(), null).endValueFrom().endEnv();
            }
        }
        if (s3.caConfigMap() != null) {
            volumes.add(new VolumeBuilder().withName("s3-ca").withNewConfigMap().withName(s3.caConfigMap())
                    .withOptional(true).endConfigMap().build());
            container.addToArgs("--s3-ca=" + CA_FOLDER + "/ca.crt")
                    .addToVolumeMounts(SidecarContainer.mount("s3-ca", CA_FOLDER, true));
        }
    }
}
