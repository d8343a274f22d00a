package dev.synod.operator.plan;

import dev.synod.operator.plan.Confirmed.Configured;
import dev.synod.operator.plan.Observed.Pod;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives up a local volume whose node was deleted, on request or after the time in the spec. The place gets an
 * empty volume, and {@link Replacement} continues. The node may still come back, so all other members must be
 * healthy: then no write and no quorum depends on this volume.
 */
final class LostVolumes implements Rule {
    @Override
    public @Nullable Decision next(Desired desired, Observed observed, MemberHealth health) {
        for (Configured member : health.confirmed().members()) {
            Slot slot = member.slot();
            Observed.LostNode node = observed.lostNode(slot).orElse(null);
            if (slot == null || node == null || health.member(slot) != null) {
                continue;
            }
            Duration after = desired.replaceLostAfter();
            boolean isDue = member.id().equals(desired.replace())
                    || after != null && !observed.at().isBefore(node.since().plus(after));
            Pod pod = observed.pods().get(slot);
            if (isDue && pod != null && !pod.terminating() && isSpare(member, observed, health)) {
                String claim = Objects.requireNonNull(observed.claims().get(slot)).uid();
                return new Decision.Act(new Action.AbandonVolume(slot, claim, pod.uid()), Reason.NodeGone,
                        "the node %s was deleted, so %s gets an empty volume".formatted(node.name(), slot));
            }
        }
        return null;
    }

    /** A node may also have had observers. They follow the voter, each after the previous one has joined. */
    private static boolean isSpare(Configured lost, Observed observed, MemberHealth health) {
        return health.hasQuorumWithout(lost)
                && observed.claims().values().stream().noneMatch(Observed.Claim::terminating)
                && (lost.voter() || observed.members().keySet().stream().allMatch(observed::isConfigured))
                && health.confirmed().members().stream()
                        .allMatch(other -> other.equals(lost) || health.isHealthy(other)
                                || !other.voter() && observed.lostNode(other.slot()).isPresent());
    }
}
