package dev.synod.operator.plan;

import dev.synod.operator.plan.Observed.Replicas;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stops all pods and keeps the volumes.
 *
 * <ol>
 *   <li>A quorum confirms that the voters are those of the spec and that no change of them is in progress. No
 *   claim of a voter is being deleted, because its volume would end with its pod.
 *   <li>A backup that runs or was requested ends. The schedule starts no other one meanwhile.
 *   <li>The set of voters is scaled to 0. This one write starts the hibernation, and nothing else records it.
 *   <li>The set of observers is scaled to 0. No other rule applies until the spec changes.
 * </ol>
 *
 * <p>Waking needs no rule. {@link Bootstrap} gives each volume of a voter a pod, and then each observer of
 * the configuration. No member is replaced for being slow, but only if it reports another volume.
 */
public final class Hibernation implements Rule {
    Hibernation() {}

    /** Whether the voters are stopped, or are stopping, because the spec asks for it. */
    public static boolean hasBegun(boolean asked, Observed observed) {
        Latch latch = observed.latch();
        Replicas voters = observed.voters();
        return asked && latch != null && latch.initialised() && latch.recovery() == null
                && (voters == null ? observed.pods().isEmpty() : voters.count() == 0);
    }

    /** The decision for a cluster whose hibernation has begun; null for any other. */
    static @Nullable Decision underWay(Desired desired, Observed observed) {
        Latch latch = observed.latch();
        if (latch == null || !hasBegun(desired.hibernate(), observed)) {
            return null;
        }
        Replicas observers = observed.observers();
        if (observers != null && observers.count() > 0) {
            return new Decision.Act(new Action.Scale(PodSet.OBSERVERS, 0), Reason.Hibernating,
                    "the observers are stopped, and keep their volumes");
        }
        UUID survivor = desired.recoverFrom();
        if (survivor != null && !survivor.equals(latch.notes().done())) {
            // It would start while the cluster wakes, and treat voters that start slowly as lost.
            return Recoveries.refused(latch, survivor,
                    "a recovery is requested, but the cluster hibernates: set spec.hibernate to false first");
        }
        return observed.pods().isEmpty()
                ? new Decision.Settled(Reason.Hibernated,
                        "all pods are stopped, and the volumes are kept: spec.hibernate is true")
                : new Decision.Await(Reason.Hibernating, "pods are stopping: " + observed.pods().keySet());
    }

    /** Runs after the rules that change the voters, so these have nothing left to do. */
    @Override
    public @Nullable Decision next(Desired desired, Observed observed, MemberHealth health) {
        if (!desired.hibernate()) {
            return null;
        }
        List<Slot> ending = Observed.ofSet(observed.claims(), PodSet.VOTERS).entrySet().stream()
                .filter(entry -> entry.getValue().terminating()).map(entry -> entry.getKey()).toList();
        if (!ending.isEmpty()) {
            return new Decision.Await(Reason.VolumeLost,
                    "the claims of %s are being deleted, so these voters are replaced first"
                            .formatted(ending));
        }
        boolean hasNewcomer = health.observers().stream().map(Confirmed.Configured::slot)
                .anyMatch(slot -> slot != null && slot.set() == PodSet.VOTERS);
        if (hasNewcomer || !health.confirmed().established()) {
            return new Decision.Await(Reason.ScalingVoters, "a change of the voters is completed first");
        }
        if (observed.backingUp()) {
            return new Decision.Await(Reason.AwaitingBackup, """
                    the pods stop when the backup has ended. To stop them without it, remove the annotation \
                    synod.dev/backup-now if it is set, and delete the Job of the backup""");
        }
        return new Decision.Act(new Action.Scale(PodSet.VOTERS, 0), Reason.Hibernating,
                "the voters are stopped, and keep their volumes");
    }
}
