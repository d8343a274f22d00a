package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Moves voters into the first places, because a StatefulSet can delete only its last pods. After a recovery,
 * the only voter may be in a place behind free ones. A new member in the first free place then catches up,
 * and replaces that voter in one change of the configuration. The old pod and volume are deleted like those
 * of any removed voter.
 */
final class VoterPacking implements Rule {
    @Override
    public @Nullable Decision next(Desired desired, Observed observed, MemberHealth health) {
        List<Configured> voters = health.voters();
        Configured outsider = voters.stream()
                .filter(voter -> voter.slot() == null || !isAmong(voter.slot(), voters.size()))
                .findFirst().orElse(null);
        if (outsider == null) {
            return null;
        }
        Slot free = Slot.voter(0);
        for (int ordinal = 0; voters.stream().map(Configured::slot).toList().contains(free); ordinal++) {
            free = Slot.voter(ordinal);
        }
        Decision raised =
                Newcomers.raise(observed, PodSet.VOTERS, free.ordinal() + 1, Reason.ScalingVoters);
        Decision joining = raised != null
                ? raised
                : Newcomers.join(observed, health, free, Reason.ScalingVoters);
        if (joining != null) {
            return joining;
        }
        Slot place = free;
        Configured newcomer = health.observers().stream().filter(one -> place.equals(one.slot())).findAny()
                .orElse(null);
        if (newcomer == null || !health.isHealthy(newcomer)) {
            return await("the new member in " + free + " is starting and catching up");
        }
        if (!health.confirmed().established()) {
            return await("epoch " + health.confirmed().epoch() + " has no leader yet");
        }
        Configured successor =
                health.successor(voters.stream().filter(one -> !one.equals(outsider)).toList());
        if (health.isLeader(outsider) && successor != null) {
            return act(new Action.TransferLeadership(successor.id()),
                    "a member in another pod will replace the leader, which transfers the leadership first");
        }
        List<UUID> next = new ArrayList<>(voters.stream().map(Configured::id).toList());
        next.set(next.indexOf(outsider.id()), newcomer.id());
        return act(new Action.Reconfigure(health.confirmed().epoch(), next),
                "the new member in %s replaces %s as a voter"
                        .formatted(free, MemberHealth.names(List.of(outsider))));
    }

    private static boolean isAmong(Slot slot, int first) {
        return slot.set() == PodSet.VOTERS && slot.ordinal() < first;
    }

    private static Decision act(Action action, String message) {
        return new Decision.Act(action, Reason.ScalingVoters, message);
    }

    private static Decision await(String message) {
        return new Decision.Await(Reason.ScalingVoters, message);
    }
}
