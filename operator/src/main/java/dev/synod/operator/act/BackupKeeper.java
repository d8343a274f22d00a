package dev.synod.operator.act;

import dev.synod.crd.Annotations;
import dev.synod.crd.BackupStatus;
import dev.synod.operator.api.Selection;
import dev.synod.operator.model.BackupJobs;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.observe.JobRun;
import dev.synod.operator.observe.ObjectReader;
import dev.synod.operator.observe.ObservedBackups;
import dev.synod.operator.plan.Latch;
import dev.synod.operator.plan.Observed.JobState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the CronJob for backups and the Job for a requested one, and reads their results. */
public final class BackupKeeper {
    private final KubernetesClient client;
    private final Applier applier;
    private final Deletions deletions;
    private final Patches patches;

    BackupKeeper(KubernetesClient client) {
        this.client = client;
        this.applier = new Applier(client);
        this.deletions = new Deletions(client);
        this.patches = new Patches(client);
    }

    /**
     * Observes the backups of a cluster with {@code spec.backup}.
     *
     * @param request the value of the annotation that requests a backup; empty if there is none
     * @param reported the stored status of the backups
     * @param created the record of the cluster if it exists and its objects may be written, and else null
     * @param stopped whether the members are stopped for a hibernation
     * @param stopping whether they stop as soon as no backup runs
     */
    public ObservedBackups keep(DesiredObjects desired, String request, @Nullable BackupStatus reported,
            @Nullable Latch created, boolean stopped, boolean stopping) {
        String namespace = desired.names().namespace();
        Map<String, String> selector = BackupJobs.selector(desired);
        CronJob schedule = schedule(desired.names());
        Job now = requested(desired.names());
        Stream.of(schedule, now).filter(Objects::nonNull).forEach(it -> Ownership.check(desired, it));
        List<Job> jobs = Selection.labelled(client, Job.class, namespace, selector).items();
        // After the Jobs, so that the pod of a Job that has ended has its message.
        List<Pod> pods = Selection.labelled(client, Pod.class, namespace, selector).items();
        boolean isCurrent = now != null && now.getMetadata().getAnnotations() != null
                && request.equals(now.getMetadata().getAnnotations().get(Annotations.BACKUP_NOW));
        // The status comes first, because only it shows later that there is something to remove.
        if (created != null && reported != null) {
            BackupJobs wanted = new BackupJobs(desired);
            applier.apply(schedule, wanted.schedule(created, stopped || stopping), false);
            patches.endFailedAttempts(pods);
            // Such a Job would block the schedule. Its result is deleted with it, so the status comes first.
            jobs.stream().filter(job -> lingersWithRecordedResult(JobRun.of(job, pods), reported))
                    .filter(job -> !isCurrent || reported.hasEnded(request)
                            || !job.getMetadata().getName().equals(desired.names().backupNow()))
                    .forEach(deletions::batchObject);
            if (stopped) {
                // Such a Job started as the members stopped, and can only fail. A request is repeated later.
                jobs.stream().filter(job -> JobRun.of(job, pods).state() == JobState.RUNNING)
                        .forEach(deletions::batchObject);
            }
            if (!isCurrent && !request.isEmpty() && !reported.hasEnded(request) && !stopped) {
                if (now == null) {
                    client.resource(wanted.requested(created, request)).create();
                } else {
                    deletions.batchObject(now); // a new request replaces an earlier one, which may be stuck
                }
            }
        }
        return new ObservedBackups(
                schedule == null
                        ? null
                        : ObjectReader.time(schedule.getMetadata().getCreationTimestamp()).orElse(null),
                jobs.stream().map(job -> JobRun.of(job, pods)).toList(), request,
                now != null && isCurrent ? JobRun.of(now, pods) : null, stopped, "");
    }

    private static boolean lingersWithRecordedResult(JobRun run, BackupStatus reported) {
        return run.lingers() && ObjectReader.time(reported.lastSuccessTime())
                .filter(last -> !last.isBefore(run.ended())).isPresent();
    }

    /** Whether a backup runs, or a requested one has not ended. Writes nothing. */
    public boolean isBusy(DesiredObjects desired, String request, @Nullable BackupStatus reported) {
        return keep(desired, request, reported, null, false, false).runs().stream()
                .anyMatch(run -> run.state() == JobState.RUNNING)
                || !request.isEmpty() && (reported == null || !reported.hasEnded(request));
    }

    /** Deletes the objects of a cluster that no longer has {@code spec.backup}. The backups remain. */
    public void remove(DesiredObjects desired) {
        Stream.<HasMetadata>of(schedule(desired.names()), requested(desired.names()))
                .filter(it -> it != null && it.hasOwnerReferenceFor(desired.owner().getUid()))
                .forEach(deletions::batchObject);
    }

    private @Nullable CronJob schedule(Names names) {
        return client.batch().v1().cronjobs().inNamespace(names.namespace()).withName(names.backup()).get();
    }

    private @Nullable Job requested(Names names) {
        return client.batch().v1().jobs().inNamespace(names.namespace()).withName(names.backupNow()).get();
    }
}
