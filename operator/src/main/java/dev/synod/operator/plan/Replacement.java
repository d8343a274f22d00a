package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a member whose volume is lost or damaged by a new member in the same place. The old identity never
 * votes again, because the promises that it made are lost (etcd#11410).
 *
 * <ol>
 *   <li>An observer that is no longer in its place is removed from the configuration.
 *   <li>A damaged volume, or one whose replacement a person requested, is deleted together with its pod. A
 *   damaged member does not serve, so nothing is lost by that. A healthy member is only stopped while all
 *   others are healthy, and after it has transferred the leadership.
 *   <li>The empty volume is formatted for a new member.
 *   <li>The new member joins as an observer.
 *   <li>When it has caught up, one change of the configuration makes it a voter in place of the old member.
 * </ol>
 */
final class Replacement implements Rule {
    @Override
    public @Nullable Decision next(Desired desired, Observed observed, MemberHealth health) {
        for (Configured observer : health.observers()) {
            ObservedMember there = health.member(observer.slot());
            boolean elsewhere = observer.slot() == null
                    || there != null && there.phase() != Phase.BUSY && !observer.id().equals(there.id());
            if (elsewhere) {
                return act(new Action.RemoveObserver(observer.id()), Reason.MemberGone,
                        "observer " + observer.id() + " no longer runs in any pod");
            }
        }
        for (Configured configured : health.confirmed().members()) {
            ObservedMember there = health.member(configured.slot());
            if (there != null && there.phase() == Phase.FAULTY && configured.id().equals(there.id())) {
                Decision cleared = Newcomers.clear(observed, configured.slot(), Reason.MemberFaulty,
                        "the volume of " + configured.slot() + " is damaged");
                if (cleared != null) {
                    return cleared;
                }
            }
        }
        for (Configured voter : health.voters()) {
            Decision swap = swap(observed, health, voter);
            if (swap != null) {
                return swap;
            }
        }
        // If a user started to delete a claim, Kubernetes deletes it as soon as its pod ends, whenever that
        // is. So the operator replaces the member now, in a safe order.
        Decision waiting = null;
        for (Configured member : health.confirmed().members()) {
            Claim claim = member.slot() == null ? null : observed.claims().get(member.slot());
            if (claim != null && claim.terminating()) {
                Decision going =
                        giveUp(desired, observed, health, member, Reason.VolumeLost,
                                "has a claim that is being deleted");
                if (going instanceof Decision.Act) {
                    return going; // the others may wait for this member, whose volume is full
                }
                waiting = waiting == null ? going : waiting;
            }
        }
        if (waiting != null) {
            return waiting;
        }
        Configured unwanted = health.configured(desired.replace());
        return unwanted == null
                ? null
                : giveUp(desired, observed, health, unwanted, Reason.ReplaceRequested, "will be replaced");
    }

    private static @Nullable Decision swap(Observed observed, MemberHealth health, Configured voter) {
        Slot slot = voter.slot();
        ObservedMember there = health.member(slot);
        if (slot == null || there == null || voter.id().equals(there.id())) {
            return null;
        }
        Decision joining = Newcomers.join(observed, health, slot, Reason.VolumeLost);
        if (joining != null) {
            return joining;
        }
        Configured known = health.configured(there.id());
        if (known == null) {
            return null;
        }
        Claim claim = observed.claims().get(slot);
        Decision again = claim != null && claim.terminating() && !known.voter()
                ? Newcomers.clear(observed, slot, Reason.VolumeLost,
                        "the claim of the new member in %s is being deleted before it votes".formatted(slot))
                : null;
        if (again != null) {
            return again;
        }
        if (!health.isHealthy(known)) {
            return new Decision.Await(Reason.VolumeLost, "the new member in " + slot + " is catching up");
        }
        if (!health.confirmed().established()) {
            return new Decision.Await(Reason.VolumeLost,
                    "epoch " + health.confirmed().epoch() + " has no leader yet");
        }
        List<UUID> voters = new ArrayList<>(health.voters().stream().map(Configured::id).toList());
        voters.set(voters.indexOf(voter.id()), known.id());
        return act(new Action.Reconfigure(health.confirmed().epoch(), voters), Reason.VolumeLost,
                "the new member in " + slot + " replaces " + voter.id() + " as a voter");
    }

    /**
     * Checks again before the claim is deleted and before the pod is deleted, because another voter may have
     * gone down between the two. A place whose member does not respond may already have the new member's
     * volume, so nothing is deleted there.
     */
    private static @Nullable Decision giveUp(Desired desired, Observed observed, MemberHealth health,
            Configured member, Reason reason, String why) {
        ObservedMember there = health.member(member.slot());
        if (there == null || !member.id().equals(there.id())) {
            return null;
        }
        String what = member.slot() + " " + why;
        if (member.voter()) {
            if (health.voters().size() == 1 && desired.voters() > 1) {
                return null; // other voters are added first
            }
            if (health.voters().size() == 1) {
                return new Decision.Blocked(reason, """
                        %s, but it is the only voter and has the only copy of the data: raise \
                        spec.voters.replicas to 3 first"""
                        .formatted(what));
            }
            // A member with a full volume accepts no writes. Without it, the cluster tolerates as many
            // failures as before.
            boolean isSpare = health.isFull(member) && health.hasQuorumWithout(member);
            if (!isSpare && !health.mayTakeDown(member)) {
                return new Decision.Await(reason, "%s, but these voters must be healthy first: %s"
                        .formatted(what, MemberHealth.names(health.unhealthyVoters())));
            }
            Configured successor = health.successor(health.voters());
            if (health.isLeader(member) && successor != null) {
                return act(new Action.TransferLeadership(successor.id()), reason,
                        what + ", and transfers the leadership first");
            }
        }
        return Newcomers.clear(observed, member.slot(), reason, what);
    }

    private static Decision act(Action action, Reason reason, String message) {
        return new Decision.Act(action, reason, message);
    }
}
