package dev.synod.operator.plan;

import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.ObservedMember.Phase;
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
 *   level that all support, and the first revision. If a member is too old for that, none gets a state.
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
        boolean begun = latch.start() != null;
        for (int ordinal = 0; ordinal < latch.initial().size(); ordinal++) {
            Slot slot = Slot.voter(ordinal);
            ObservedMember member = observed.members().get(slot);
            if (member == null || member.phase() == Phase.BUSY) {
                missing = missing == null ? slot : missing;
            } else if (member.phase() == Phase.EMPTY) {
                empty.put(slot, member);
            } else {
                Decision objection = objection(slot, member);
                if (objection != null) {
                    return objection;
                }
                begun = true;
            }
        }
        if (missing != null && (!begun || empty.isEmpty())) {
            return awaiting(missing);
        }
        if (empty.isEmpty()) {
            return act(new Action.SetLatch(), "all initial voters are formatted");
        }
        Decision start = begun ? null : start(empty);
        return start == null ? format(empty.firstEntry()) : start;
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
        boolean asRecorded = member.applied() == latch.firstIndex()
                && (latch.start() != null || !desired.firstRevision().required());
        return asRecorded
                ? null
                : new Decision.Blocked(Reason.VolumeTaken,
                        """
                                the volume of %s does not have the initial state of the cluster, probably \
                                because an older image or operator formatted it. It contains no data: delete \
                                its claim and its pod"""
                                .formatted(slot));
    }

    /** The step that leads to an initial state; null if the cluster starts without one. */
    private @Nullable Decision start(SortedMap<Slot, ObservedMember> all) {
        int level = Integer.MAX_VALUE;
        for (Map.Entry<Slot, ObservedMember> voter : all.entrySet()) {
            if (voter.getValue().startLevelMax() == 0
                    && (desired.firstRevision().required() || isOutdated(voter.getKey()))) {
                return tooOld(voter.getKey(), "remove spec.bootstrap.firstRevision");
            }
            level = Math.min(level, voter.getValue().startLevelMax());
        }
        long revision = desired.firstRevision().at(observed.at());
        return level == 0
                ? null
                : act(new Action.NoteStart(new Latch.Start(level, revision)),
                        "the cluster starts at revision %d, and at level %d of the data formats"
                                .formatted(revision, level));
    }

    private Decision format(Map.Entry<Slot, ObservedMember> voter) {
        Slot slot = voter.getKey();
        Latch.Start start = latch.start();
        if (start != null && voter.getValue().startLevelMax() < start.level()) {
            return tooOld(slot, "delete the cluster and its volume claims, and create it again");
        }
        return act(new Action.Format(slot, latch.initial().get(slot.ordinal())),
                "the volume of " + slot + " is formatted for an initial voter" + (start == null ? """
                        . Fencing tokens start at 1, because an image or operator before release 0.3.0 takes \
                        part""" : ""));
    }

    private boolean isOutdated(Slot slot) {
        Pod pod = observed.pods().get(slot);
        return pod != null && !pod.hash().equals(desired.hash(slot.set()));
    }

    /** No rolling restart happens before the cluster exists, so an outdated pod is recreated here. */
    private Decision tooOld(Slot slot, String otherwise) {
        Pod pod = observed.pods().get(slot);
        if (pod == null || pod.terminating()) {
            return awaiting(slot);
        }
        return isOutdated(slot)
                ? act(new Action.DeletePod(slot, pod.uid()),
                        "the pod of " + slot + " has an outdated template, and an empty volume")
                : new Decision.Blocked(Reason.ImageTooOld, """
                        the image %s of %s does not support the initial state of the cluster: set spec.image \
                        to a later release, or %s""".formatted(desired.image(), slot, otherwise));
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
