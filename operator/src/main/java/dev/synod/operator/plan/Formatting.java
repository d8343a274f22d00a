package dev.synod.operator.plan;

import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.ObservedMember.Phase;
import dev.synod.spec.OldestRelease;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Formats the volumes of the initial voters, and then sets the latch. The hazard is that they start with
 * different states:
 *
 * <ol>
 *   <li>When all of them respond with an empty volume, the operator records the initial state: the highest
 *   level that all support, and the first revision. A member that is too old is refused.
 *   <li>Each volume is formatted with the recorded state, so another operator continues with the same one.
 *   <li>The latch is set when each member reports that it has this state. Before that, no member votes, and
 *   so no fencing token is issued.
 * </ol>
 */
final class Formatting {
    private final Desired desired;
    private final Observed observed;
    private final Latch latch;

    Formatting(Desired desired, Observed observed, Latch latch) {
        this.desired = desired;
        this.observed = observed;
        this.latch = latch;
    }

    Decision next() {
        SortedMap<Slot, ObservedMember> empty = new TreeMap<>();
        Slot missing = null;
        for (int ordinal = 0; ordinal < latch.initial().size(); ordinal++) {
            Slot slot = Slot.voter(ordinal);
            ObservedMember member = observed.members().get(slot);
            if (member == null || member.phase() == Phase.BUSY) {
                missing = missing == null ? slot : missing;
            } else if (member.phase() == Phase.EMPTY) {
                if (member.isTooOld()) {
                    return tooOld(slot, OldestRelease.refusal(
                            "the image %s (release %s)".formatted(desired.image(), member.version())));
                }
                empty.put(slot, member);
            } else {
                Decision objection = objection(slot, member);
                if (objection != null) {
                    return objection;
                }
            }
        }
        Latch.Start start = latch.start();
        if (missing != null && (start == null || empty.isEmpty())) {
            return awaiting(missing);
        }
        if (empty.isEmpty()) {
            return act(new Action.SetLatch(), "all initial voters are formatted");
        }
        return start == null ? start(empty) : format(empty.firstEntry(), start);
    }

    /** Why a formatted volume cannot be that of an initial voter; null if it can. */
    private @Nullable Decision objection(Slot slot, ObservedMember member) {
        UUID planned = latch.initial().get(slot.ordinal());
        if (!planned.equals(member.id()) || !latch.cluster().equals(member.cluster())) {
            return new Decision.Blocked(Reason.VolumeTaken, """
                    the volume of %s belongs to member %s of cluster %s, not to member %s of cluster %s: \
                    delete its claim and its pod if you do not need its data"""
                    .formatted(slot, member.id(), member.cluster(), planned, latch.cluster()));
        }
        if (member.activated()) {
            return new Decision.Blocked(Reason.LatchLost, """
                    the member of %s already votes, but the ConfigMap says that the cluster is not \
                    initialised, so the ConfigMap was restored to an earlier state. If nothing else was \
                    restored, set initialised to true in it""".formatted(slot));
        }
        return latch.start() != null && member.applied() == latch.firstIndex()
                ? null
                : new Decision.Blocked(Reason.VolumeTaken,
                        """
                                the volume of %s does not have the initial state of the cluster, probably \
                                because an older image or operator formatted it. It contains no data: delete \
                                its claim and its pod"""
                                .formatted(slot));
    }

    private Decision start(SortedMap<Slot, ObservedMember> all) {
        int level = all.values().stream().mapToInt(ObservedMember::startLevelMax).min().orElseThrow();
        long revision = desired.firstRevision().at(observed.at());
        return act(new Action.NoteStart(new Latch.Start(level, revision)),
                "the cluster starts at revision %d, and at level %d of the data formats"
                        .formatted(revision, level));
    }

    private Decision format(Map.Entry<Slot, ObservedMember> voter, Latch.Start start) {
        Slot slot = voter.getKey();
        if (voter.getValue().startLevelMax() < start.level()) {
            return tooOld(slot, """
                    the image %s of %s does not support the initial state of the cluster: set spec.image to \
                    a later release, or delete the cluster and its volume claims, and create it again"""
                    .formatted(desired.image(), slot));
        }
        return act(new Action.Format(slot, latch.initial().get(slot.ordinal())),
                "the volume of " + slot + " is formatted for an initial voter");
    }

    private boolean isOutdated(Slot slot) {
        Pod pod = observed.pods().get(slot);
        return pod != null && !pod.hash().equals(desired.hash(slot.set()));
    }

    /** No rolling restart happens before the cluster exists, so an outdated pod is recreated here. */
    private Decision tooOld(Slot slot, String refusal) {
        Pod pod = observed.pods().get(slot);
        if (pod == null || pod.terminating()) {
            return awaiting(slot);
        }
        return isOutdated(slot)
                ? act(new Action.DeletePod(slot, pod.uid()),
                        "the pod of " + slot + " has an outdated template, and an empty volume")
                : new Decision.Blocked(Reason.ImageTooOld, refusal);
    }

    private Decision awaiting(Slot missing) {
        int first = latch.initial().size();
        String fewer = desired.voters() >= first
                ? ""
                : """
                        . The cluster is created with %d voters, and is then scaled down to %d. To create it \
                        with %2$d, delete it and its volume claims, and create it again"""
                        .formatted(first, desired.voters());
        return new Decision.Await(Reason.Bootstrapping,
                "the pod of " + missing + " does not respond yet" + fewer);
    }

    private static Decision act(Action action, String message) {
        return new Decision.Act(action, Reason.Bootstrapping, message);
    }
}
