package dev.synod.operator.plan;

import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides for a cluster whose configuration no quorum confirms, and says what a person can do. */
final class NoQuorum {
    private NoQuorum() {}

    static Decision next(Desired desired, Observed observed) {
        Decision memory = StateMemory.more(desired, observed);
        if (memory != null) {
            return memory;
        }
        Decision recovery = Recoveries.asked(desired, observed);
        if (recovery != null) {
            return recovery;
        }
        // Members may lack space, or need larger volumes before they get more memory.
        Decision growth = VolumeGrowth.claims(desired, observed);
        return growth == null ? withRemedies(report(observed), desired, observed) : growth;
    }

    private static Decision report(Observed observed) {
        List<String> kept = observed.pods().entrySet().stream()
                .filter(entry -> !entry.getValue().running() && !entry.getValue().terminating()
                        && StuckPods.holdsVolume(observed, entry.getKey()))
                .map(entry -> entry.getKey().toString()).toList();
        if (!kept.isEmpty()) {
            return new Decision.Blocked(Reason.VolumeLost, """
                    there is no quorum, and the claims of these members are being deleted: %s. Their volumes \
                    are lost when their pods end, so the operator does not recreate these pods. See \
                    docs/operate/recovery.md for how to keep the volumes. If you do not need them, delete \
                    the pods"""
                    .formatted(String.join(", ", kept)));
        }
        Latch latch = observed.latch();
        boolean anyAnswers = observed.members().values().stream()
                .anyMatch(member -> latch != null && latch.cluster().equals(member.cluster()));
        if (observed.isBeginning()) {
            return new Decision.Await(Reason.Bootstrapping,
                    "the initial voters are electing their first leader");
        }
        List<String> faulty = voters(observed, member -> member.phase() == Phase.FAULTY);
        if (faulty.size() >= MemberHealth.majority(observed.placesWithClaims(PodSet.VOTERS))) {
            return new Decision.Blocked(Reason.QuorumLost, """
                    there is no quorum, because these members cannot read their volumes: %s. Do not delete \
                    the claims. If spec.image was changed, set it back, because an older release treats \
                    newer data as damaged. Otherwise see docs/operate/recovery.md"""
                    .formatted(String.join(", ", faulty)));
        }
        Decision lost = anyAnswers ? null : lostVolumes(observed, latch);
        if (lost != null) {
            return lost;
        }
        if (!anyAnswers) {
            return new Decision.Await(Reason.MembersUnreachable, """
                    no member of the cluster responds to the operator, so nothing is changed. Check the \
                    pods, and check that no NetworkPolicy blocks the operator from port 7402 of the pods. \
                    If the volumes are permanently lost, see docs/operate/recovery.md""");
        }
        return new Decision.Await(Reason.QuorumLost, """
                members respond, but no quorum of the voters confirms the configuration, so nothing is \
                changed. Wait for the other voters to come back. If the volumes of a majority are \
                permanently lost, see docs/operate/recovery.md""");
    }

    /** Adds what else may bring a quorum back to a decision that waits for one. */
    static Decision withRemedies(Decision decision, Desired desired, Observed observed) {
        return switch (decision) {
            case Decision.Await(Reason reason, String message) ->
                    new Decision.Await(reason, message + remedies(desired, observed));
            case Decision.Blocked(Reason reason, String message) ->
                    new Decision.Blocked(reason, message + remedies(desired, observed));
            default -> decision;
        };
    }

    /** The operator restarts no member that may be part of a quorum which it cannot reach. */
    private static String remedies(Desired desired, Observed observed) {
        List<String> full = voters(observed, ObservedMember::diskFull);
        List<String> outdated = Roll.outdated(desired, observed).stream()
                .filter(slot -> slot.set() == PodSet.VOTERS && !StuckPods.holdsVolume(observed, slot))
                .filter(slot -> !StuckPods.isFaulty(observed, slot)).map(Slot::toString).toList();
        String space =
                ". The volume of %s is full: raise spec.storage.size".formatted(String.join(", ", full));
        String restart = """
                . If the current spec corrects the cause, delete these outdated pods, but not their claims: \
                %s""".formatted(String.join(", ", outdated));
        return (full.isEmpty() ? "" : space) + (outdated.isEmpty() ? "" : restart);
    }

    private static List<String> voters(Observed observed, Predicate<ObservedMember> which) {
        return Observed.ofSet(observed.members(), PodSet.VOTERS).entrySet().stream()
                .filter(entry -> which.test(entry.getValue())).map(entry -> entry.getKey().toString())
                .toList();
    }

    /**
     * Reports that the members that respond have empty volumes or belong to another cluster; null if no
     * member responds. They are reachable, so the advice about NetworkPolicies would mislead.
     */
    private static @Nullable Decision lostVolumes(Observed observed, @Nullable Latch latch) {
        String others = String.join(", ", observed.members().entrySet().stream()
                .filter(entry -> entry.getValue().cluster() != null)
                .map(entry -> entry.getKey() + " of cluster " + entry.getValue().cluster()).toList());
        if (!others.isEmpty()) {
            return new Decision.Blocked(Reason.VolumeTaken, """
                    the members that respond belong to another cluster: %s%s. Nothing is changed. Restore \
                    the volumes of this cluster, or restore the ConfigMap that records its identity"""
                    .formatted(others, latch == null ? "" : "; this cluster is " + latch.cluster()));
        }
        long empty =
                observed.members().values().stream().filter(member -> member.phase() == Phase.EMPTY).count();
        return empty == 0
                ? null
                : new Decision.Await(Reason.QuorumLost, """
                        %d of %d volumes are empty, and no member of the cluster responds, so nothing is \
                        changed. Wait for the other members to come back. If their volumes are permanently \
                        lost, see docs/operate/recovery.md. To restore a backup if no volume is left, delete \
                        the cluster and its claims, and its ConfigMap NAME-bootstrap if that remains, and \
                        apply it again with spec.bootstrap.restore"""
                        .formatted(empty, observed.pods().size()));
    }
}
