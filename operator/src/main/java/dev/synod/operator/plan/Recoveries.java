package dev.synod.operator.plan;

import dev.synod.operator.plan.Latch.Away;
import dev.synod.operator.plan.Latch.Notes;
import dev.synod.operator.plan.Latch.Recovery;
import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.Observed.RecoveryJob;
import dev.synod.operator.plan.Observed.Replicas;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates a new cluster from one surviving volume, after a quorum was permanently lost and a person requested
 * the recovery. The hazard is that two clusters both work as this one. So all members stop first, then the
 * new cluster is written, then everything else of the old one is deleted, and only then members start again.
 *
 * <ol>
 *   <li>There has been no quorum for a while, too few voters respond to form one, and this request was not
 *   refused before.
 *   <li>The bootstrap record names the survivor, its place, and the identities of the new cluster and its
 *   member.
 *   <li>Both sets are scaled to 0. Up to here a person can withdraw the request, and the recovery also ends
 *   if the quorum comes back, if the survivor's claim is being deleted while its pod still keeps it, or if a
 *   voter responds again that has accepted more.
 *   <li>The record says that the volume may be written. This is never taken back, whatever happens to the
 *   Job.
 *   <li>A Job makes the survivor's volume the volume of the new cluster's only voter.
 *   <li>The record becomes that of the new cluster.
 *   <li>All other volumes are deleted, because two of them together could be a quorum of the old cluster. If
 *   the new cluster's volume is lost before that, they are the only copies and are kept.
 *   <li>The record no longer contains the recovery, and the Job is deleted.
 * </ol>
 *
 * <p>Then the cluster with one voter gets its pods, and grows like any other ({@link Bootstrap},
 * {@link VoterPacking}, {@link VoterScaling}). The operator observes which steps are done, so after a crash
 * it continues with the next one.
 */
final class Recoveries {
    /**
     * How long passes must find no quorum before a recovery begins, because an election or a slow disk is not
     * a loss.
     */
    static final Duration AWAY_MIN = Duration.ofSeconds(60);

    private static final Duration SEEN_EVERY = Duration.ofSeconds(10);

    private Recoveries() {}

    /**
     * Updates what is remembered about a request; null if it is up to date. A request that was refused or
     * cancelled is ignored until it is withdrawn, and the time without a quorum counts only while a recovery
     * is requested.
     */
    static @Nullable Decision remembered(Desired desired, Observed observed) {
        Latch latch = observed.latch();
        if (latch == null || latch.recovery() != null) {
            return null;
        }
        UUID wanted = desired.recoverFrom();
        Notes now = latch.notes();
        boolean meant = wanted != null && (wanted.equals(now.refused()) || wanted.equals(now.done()));
        Notes next = new Notes(wanted != null && wanted.equals(now.refused()) ? wanted : null,
                wanted != null && wanted.equals(now.done()) ? wanted : null,
                wanted == null || meant || observed.confirmed() != null ? null : now.away());
        return next.equals(now)
                ? null
                : act(new Action.Remember(next),
                        "the record of an earlier request for a recovery is deleted");
    }

    /**
     * Refuses a request while there is a quorum, and remembers that; null if the request names no current
     * member.
     */
    static @Nullable Decision needless(Desired desired, Observed observed, Confirmed confirmed) {
        UUID wanted = desired.recoverFrom();
        Latch latch = observed.latch();
        if (wanted == null || latch == null || wanted.equals(latch.notes().done())
                || confirmed.members().stream().noneMatch(one -> wanted.equals(one.id()))) {
            return null;
        }
        return refused(latch, wanted,
                "a recovery from member %s is requested, but the cluster still has a quorum"
                        .formatted(wanted));
    }

    /** Decides on a requested recovery; null if none is requested. */
    static @Nullable Decision asked(Desired desired, Observed observed) {
        UUID wanted = desired.recoverFrom();
        Latch latch = observed.latch();
        if (wanted == null || latch == null || wanted.equals(latch.notes().done())) {
            return null;
        }
        if (wanted.equals(latch.notes().refused())) {
            return refused(latch, wanted, """
                    the recovery from member %s was refused or cancelled earlier, and does not start \
                    again by itself"""
                    .formatted(wanted));
        }
        for (Map.Entry<Slot, ObservedMember> entry : observed.members().entrySet()) {
            if (wanted.equals(entry.getValue().id())) {
                return begin(observed, latch, entry.getKey(), entry.getValue());
            }
        }
        return new Decision.Blocked(Reason.RecoveryRefused, """
                a recovery from the volume of member %s is requested, but no such member responds. Name one \
                of the members that respond in synod.dev/recover-from, or make its pod run. They are: %s"""
                .formatted(wanted, answering(observed)));
    }

    private static String answering(Observed observed) {
        List<String> all =
                observed.members().entrySet().stream().filter(entry -> entry.getValue().id() != null)
                        .map(entry -> entry.getKey() + " is " + entry.getValue().id()).toList();
        return all.isEmpty() ? "none" : String.join(", ", all);
    }

    private static Decision begin(Observed observed, Latch latch, Slot slot, ObservedMember survivor) {
        UUID wanted = Objects.requireNonNull(survivor.id());
        if (survivor.phase() == Phase.BUSY) {
            return await("the member of " + slot + " is still reading its volume");
        }
        String objection = objection(observed, latch, slot, survivor);
        if (objection != null) {
            return refused(latch, wanted, objection);
        }
        Away away = latch.notes().away();
        if (away == null || !away.holdsAt(observed.at())) {
            return act(new Action.Remember(new Notes(null, null, new Away(observed.at(), observed.at()))),
                    "a recovery from %s begins when there has been no quorum for %s s"
                            .formatted(slot, AWAY_MIN.toSeconds()));
        }
        if (Duration.between(away.since(), observed.at()).compareTo(AWAY_MIN) >= 0) {
            return act(new Action.NoteRecovery(slot, wanted),
                    "a new cluster is created from the volume of " + slot + ", as requested");
        }
        return Duration.between(away.seen(), observed.at()).compareTo(SEEN_EVERY) >= 0
                ? act(new Action.Remember(new Notes(null, null, new Away(away.since(), observed.at()))),
                        "there is still no quorum")
                : await(
                        "a recovery from %s begins when there has been no quorum for %s s, since %s"
                                .formatted(slot, AWAY_MIN.toSeconds(), away.since()));
    }

    /** Why no new cluster may be created from this volume; null if it may. */
    private static @Nullable String objection(Observed observed, Latch latch, Slot slot,
            ObservedMember survivor) {
        if (slot.set() != PodSet.VOTERS) {
            return slot + " is an observer: name a voter in synod.dev/recover-from";
        }
        if (survivor.phase() != Phase.RUNNING || !latch.cluster().equals(survivor.cluster())) {
            String state = survivor.phase() == Phase.FAULTY
                    ? "damaged, " + survivor.fault()
                    : survivor.phase() + ", of cluster " + survivor.cluster();
            return "the volume of %s is %s: name another member, or see docs/operate/recovery.md"
                    .formatted(slot, state);
        }
        Claim claim = observed.claims().get(slot);
        if (claim != null && claim.terminating()) {
            return """
                    the claim of %s is being deleted, and its volume is lost when its pod stops: name \
                    another member, or see docs/operate/recovery.md for how to keep the volume"""
                    .formatted(slot);
        }
        List<String> hidden = observed.pods().entrySet().stream().filter(entry -> entry.getValue().running()
                && !observed.claims().containsKey(entry.getKey())).map(entry -> entry.getKey().toString())
                .toList();
        if (!hidden.isEmpty()) {
            // Their volumes would stay, and could be a quorum of the old cluster.
            return """
                    the volume claims of these members have no label synod.dev/cluster, so the operator \
                    does not find them: %s. Add the label with the name of the cluster"""
                    .formatted(String.join(", ", hidden));
        }
        if (observed.mayHaveQuorum()) {
            return """
                    %d of %d voters respond, so their volumes exist, and they should form a quorum again by \
                    themselves"""
                    .formatted(observed.votersAnswering(), observed.electorate().voters().size());
        }
        return newer(observed, latch, slot, survivor);
    }

    /** Says which voter has accepted more than the survivor; null if none that responds has. */
    private static @Nullable String newer(Observed observed, Latch latch, Slot slot,
            ObservedMember survivor) {
        for (Map.Entry<Slot, ObservedMember> other : observed.members().entrySet()) {
            ObservedMember member = other.getValue();
            if (other.getKey().set() == PodSet.VOTERS && member.phase() == Phase.RUNNING
                    && latch.cluster().equals(member.cluster())
                    && member.log().compareTo(survivor.log()) > 0) {
                return "%s, member %s, has accepted %s, but %s only %s: name that member"
                        .formatted(other.getKey(), member.id(), member.log(), slot, survivor.log());
            }
        }
        return null;
    }

    /** The next step; null if no recovery is in progress and its Job is deleted. */
    static @Nullable Decision underWay(Desired desired, Observed observed) {
        Latch latch = observed.latch();
        Recovery recovery = latch == null ? null : latch.recovery();
        RecoveryJob job = observed.recoveryJob();
        if (latch == null && observed.voters() != null) {
            return null; // the record was lost, and the Job still shows that there was a recovery
        }
        if (latch == null || recovery == null) {
            return job == null || job.terminating()
                    ? null
                    : act(new Action.DeleteRecoveryJob(job.uid()), "the recovery is completed");
        }
        boolean written = latch.cluster().equals(recovery.cluster());
        Decision off = written ? null : calledOff(desired, observed, latch, recovery);
        if (off != null) {
            return off;
        }
        Decision stopping = stop(observed, recovery);
        if (stopping != null) {
            return stopping;
        }
        return written ? clear(observed, recovery) : write(observed, recovery);
    }

    private static @Nullable Decision calledOff(Desired desired, Observed observed, Latch latch,
            Recovery recovery) {
        RecoveryJob job = observed.recoveryJob();
        if (recovery.writing() || job != null && job.cluster().equals(recovery.cluster())) {
            return null; // the Job may have written already
        }
        if (observed.confirmed() != null || observed.mayHaveQuorum()) {
            return act(new Action.ForgetRecovery(), "the quorum is back, so the recovery is cancelled");
        }
        Pod pod = observed.pods().get(recovery.slot());
        if (pod != null && !pod.terminating() && losesVolume(observed, recovery)) {
            return act(new Action.ForgetRecovery(), """
                    the claim of %s is being deleted, and its volume is lost when its pod stops, so the \
                    recovery is cancelled. See docs/operate/recovery.md for how to keep the volume"""
                    .formatted(recovery.slot()));
        }
        ObservedMember survivor = observed.members().get(recovery.slot());
        String newer = survivor == null || survivor.phase() != Phase.RUNNING
                ? null
                : newer(observed, latch, recovery.slot(), survivor);
        if (newer != null) { // that member did not respond when the recovery began
            return act(new Action.ForgetRecovery(), "the recovery is cancelled: " + newer);
        }
        return recovery.survivor().equals(desired.recoverFrom())
                ? null
                : act(new Action.ForgetRecovery(),
                        "the request for a recovery from " + recovery.survivor() + " was withdrawn");
    }

    private static boolean losesVolume(Observed observed, Recovery recovery) {
        Claim claim = observed.claims().get(recovery.slot());
        return claim == null || claim.terminating();
    }

    private static @Nullable Decision stop(Observed observed, Recovery recovery) {
        for (PodSet set : PodSet.values()) {
            Replicas replicas = observed.replicas(set);
            if (replicas != null && replicas.count() > 0) {
                return act(new Action.Scale(set, 0), "all members of the old cluster are stopped");
            }
        }
        if (observed.pods().containsKey(recovery.slot()) && losesVolume(observed, recovery)) {
            return new Decision.Blocked(Reason.RecoveryFailed, """
                    the claim of %s is being deleted, and its volume is lost when its pod has stopped. To \
                    keep the data, set persistentVolumeReclaimPolicy of its volume to Retain now: see \
                    docs/operate/recovery.md"""
                    .formatted(recovery.slot()));
        }
        return observed.pods().isEmpty()
                ? null
                : await("""
                        pods of the old cluster are stopping: %s. If the node of a pod is permanently lost, \
                        delete its Node object""".formatted(observed.pods().keySet()));
    }

    private static Decision write(Observed observed, Recovery recovery) {
        RecoveryJob job = observed.recoveryJob();
        if (losesVolume(observed, recovery)) {
            boolean begun = recovery.writing() || job != null;
            String advice = begun
                    ? "see docs/operate/recovery.md for how to name another member"
                    : "remove the annotation synod.dev/recover-from, and name another member";
            return new Decision.Blocked(Reason.RecoveryFailed,
                    "the chosen volume in %s is lost: %s".formatted(recovery.slot(), advice));
        }
        if (job != null && job.terminating()) {
            return await("an earlier Job is being deleted");
        }
        if (job != null && !job.cluster().equals(recovery.cluster())) {
            return act(new Action.DeleteRecoveryJob(job.uid()), "the Job of an earlier recovery is deleted");
        }
        if (job == null && !observed.attempts().isEmpty()) {
            return await("pods of an earlier Job are stopping: " + attempts(observed));
        }
        if (!recovery.writing()) {
            return act(new Action.NoteWriting(), """
                    the chosen volume will now belong to cluster %s, and the recovery can no longer be \
                    cancelled"""
                    .formatted(recovery.cluster()));
        }
        if (job == null) {
            return act(new Action.RunRecovery(recovery),
                    "a Job writes the chosen volume for cluster " + recovery.cluster());
        }
        return switch (job.state()) {
            case RUNNING -> await("""
                    the Job writes the volume of cluster %s%s. If the Job does not end, delete it: the \
                    operator creates it again"""
                    .formatted(recovery.cluster(),
                            observed.attempts().isEmpty() ? "" : ", in pod " + attempts(observed)));
            case SUCCEEDED -> observed.attempts().isEmpty()
                    ? act(new Action.SwitchLatch(recovery.cluster()),
                            "cluster %s is written".formatted(recovery.cluster()))
                    : await("pods of the Job are stopping: " + attempts(observed));
            case FAILED -> new Decision.Blocked(Reason.RecoveryFailed, """
                    the Job that writes the volume of the new cluster failed. The logs and events of its \
                    pods say why. Fix the cause and delete the Job, and the operator tries again. Removing \
                    the annotation no longer cancels the recovery, because the volume may already belong to \
                    the new cluster: see docs/operate/recovery.md""");
        };
    }

    private static String attempts(Observed observed) {
        return String.join(", ", observed.attempts().stream().map(Observed.Attempt::toString).toList());
    }

    private static Decision clear(Observed observed, Recovery recovery) {
        if (losesVolume(observed, recovery)) {
            return new Decision.Blocked(Reason.RecoveryFailed, """
                    the recovered volume in %s is lost, so the other volumes of the old cluster are kept: \
                    see docs/operate/recovery.md for how to name another member"""
                    .formatted(recovery.slot()));
        }
        boolean going = false;
        for (Map.Entry<Slot, Claim> entry : observed.claims().entrySet()) {
            if (entry.getKey().equals(recovery.slot())) {
                continue;
            }
            if (!entry.getValue().terminating()) {
                return act(new Action.DeleteClaim(entry.getKey(), entry.getValue().uid()),
                        "the volume of " + entry.getKey() + " belongs to the old cluster, and is deleted");
            }
            going = true;
        }
        return going
                ? await("volumes of the old cluster are being deleted")
                : act(new Action.FinishRecovery(), "nothing of the old cluster is left");
    }

    private static Decision act(Action action, String message) {
        return new Decision.Act(action, Reason.RecoveryRequested, message);
    }

    private static Decision await(String message) {
        return new Decision.Await(Reason.RecoveryRequested, message);
    }

    /**
     * Refuses a recovery: the refusal is recorded first, and then reported as long as the request remains.
     */
    static Decision refused(Latch latch, UUID wanted, String why) {
        String message =
                """
                        %s. Remove the annotation synod.dev/recover-from. If you still need a recovery, set \
                        it again"""
                        .formatted(why);
        return wanted.equals(latch.notes().refused())
                ? new Decision.Blocked(Reason.RecoveryRefused, message)
                : new Decision.Act(new Action.Remember(new Notes(wanted, latch.notes().done(), null)),
                        Reason.RecoveryRefused, message);
    }
}
