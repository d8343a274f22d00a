package dev.synod.operator.plan;

import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.JobState;
import dev.synod.operator.plan.Observed.RecoveryJob;
import org.jspecify.annotations.Nullable;

/**
 * Creates a cluster from a backup. The hazards are an empty cluster in place of the restored one, and members
 * with different states. So only one volume is written, and no member runs before that has succeeded:
 *
 * <ol>
 *   <li>If there is no bootstrap record, volume or pod, {@link Bootstrap} records the identities of the
 *   cluster and of its first voter, and that the cluster is being restored.
 *   <li>The operator creates the claim of that voter.
 *   <li>A Job writes the volume, also if there is no backup and the spec allows an empty cluster. It is
 *   repeated until its deadline, and recreated if the spec changes. It never overwrites a volume.
 *   <li>The record says that the cluster is initialised, so no volume is ever formatted for a first voter.
 *   <li>The Job is deleted.
 * </ol>
 *
 * <p>Then the cluster with one voter gets its pod, and the other members copy its state, as after a recovery.
 * The operator observes which steps are done, so after a crash it continues with the next one.
 */
final class Restoring {
    private Restoring() {}

    /** The next step; null if no restore is in progress and its Job is deleted. */
    static @Nullable Decision next(Desired desired, Observed observed) {
        Latch latch = observed.latch();
        RecoveryJob job = observed.recoveryJob();
        if (latch == null || latch.restore() != Latch.Restore.RUNNING) {
            return latch != null && job != null && job.generation() > 0 && !job.terminating()
                    ? delete(job, "the restore is completed")
                    : null;
        }
        if (job != null && job.terminating() || job == null && !observed.attempts().isEmpty()) {
            return await("an earlier Job is being deleted");
        }
        Claim claim = observed.claims().get(Slot.voter(0));
        boolean hasVolume = claim != null && !claim.terminating();
        if (job != null && (!hasVolume || !job.cluster().equals(latch.cluster()))) {
            return delete(job, "the Job for an earlier volume is deleted");
        }
        if (job != null && job.state() == JobState.SUCCEEDED) {
            return observed.attempts().isEmpty() ? finish(job) : await("pods of the Job are stopping");
        }
        if (desired.restore().isEmpty()) {
            return job != null
                    ? delete(job, "the spec no longer asks for a restore")
                    : new Decision.Blocked(Reason.RestoreFailed, """
                            spec.bootstrap.restore was removed before the restore had ended. Set it again, \
                            or delete the cluster and its volume claim to start with an empty one""");
        }
        if (!hasVolume) {
            return claim == null
                    ? act(new Action.CreateFirstClaim(), "the volume of the first voter is created")
                    : await("the claim of the first voter is being deleted");
        }
        return write(desired, observed, job);
    }

    /** In doubt, the cluster is treated as empty, so that its backups cannot hide earlier ones. */
    private static Decision finish(RecoveryJob job) {
        return job.message().isEmpty()
                ? delete(job, "the pod with the result was deleted, so another Job examines the volume")
                : act(new Action.FinishRestore(!job.restored()),
                        "the first volume is written: " + job.message());
    }

    private static Decision write(Desired desired, Observed observed, @Nullable RecoveryJob job) {
        // A person raises the sizes if the backup does not fit.
        Decision growth = VolumeGrowth.claims(desired, observed);
        if (growth != null) {
            return growth;
        }
        if (observed.provisionedBytes() < desired.stateBytes()) {
            return act(new Action.ProvideMemory(desired.stateBytes()), "the restore gets more memory");
        }
        long generation = desired.restore().orElseThrow();
        if (job == null) {
            return act(new Action.RunRestore(generation), "a Job restores the backup to the first volume");
        }
        if (job.generation() != generation) {
            return delete(job, "the restore starts again with the current spec");
        }
        if (job.state() == JobState.FAILED) {
            // Kubernetes deletes the pod at the deadline, and the cause with it.
            return new Decision.Blocked(Reason.RestoreFailed, """
                    the cluster is not created, and the restore is no longer tried: %s. Delete the Job \
                    NAME-recovery, or change the spec. The restore then starts again, and reports what \
                    fails""".formatted(job.message()));
        }
        return job.message().isEmpty()
                ? await("a Job restores the backup" + (observed.attempts().isEmpty()
                        ? "; it has no pod yet"
                        : ", in pod " + observed.attempts().getFirst()))
                : new Decision.Blocked(Reason.RestoreFailed,
                        "the cluster is not created, and the restore is tried again: " + job.message());
    }

    private static Decision delete(RecoveryJob job, String message) {
        return act(new Action.DeleteRecoveryJob(job.uid()), message);
    }

    private static Decision act(Action action, String message) {
        return new Decision.Act(action, Reason.Restoring, message);
    }

    private static Decision await(String message) {
        return new Decision.Await(Reason.Restoring, message);
    }
}
