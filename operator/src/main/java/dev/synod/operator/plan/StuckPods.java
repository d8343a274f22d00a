package dev.synod.operator.plan;

import dev.synod.operator.plan.Observed.Claim;
import dev.synod.operator.plan.Observed.Pod;
import dev.synod.operator.plan.ObservedMember.Phase;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Recreates pods of an outdated template that serve no requests, so that a bad template can be corrected in
 * the spec alone. Kubernetes does not replace them by itself (kubernetes#67250), and this needs no quorum.
 * Silence is no evidence: a member that does not respond to the operator may still respond to others.
 */
final class StuckPods {
    private StuckPods() {}

    /** The next pod to recreate; null if there is none. */
    static @Nullable Decision next(Desired desired, Observed observed) {
        for (Map.Entry<Slot, Pod> entry : observed.pods().entrySet()) {
            Slot slot = entry.getKey();
            Pod pod = entry.getValue();
            if (!pod.terminating() && !pod.hash().equals(desired.hash(slot.set()))
                    && isStuck(desired, observed, slot, pod) && !holdsVolume(observed, slot)) {
                return new Decision.Act(new Action.DeletePod(slot, pod.uid()), Reason.PodStuck,
                        "the pod of %s serves no requests, and has an outdated template".formatted(slot));
            }
        }
        return null;
    }

    private static boolean isStuck(Desired desired, Observed observed, Slot slot, Pod pod) {
        ObservedMember member = observed.members().get(slot);
        return switch (pod.sidecar()) {
            case NOT_YET, TOO_OLD -> true;
            case ENDED -> false; // Kubernetes restarts it
            // If the current template does not run either, the old pod may recover sooner.
            case FAILING -> Roll.newTemplateRuns(desired, observed) || mayEndOutage(desired, observed);
            // An image that knows no initial state is so old that it treats an intact volume as damaged, and
            // cannot join with an empty one.
            case RUNNING -> member != null && (isFaulty(observed, slot)
                    ? member.isTooOld() && member.startLevelMax() == 0
                    : member.phase() == Phase.EMPTY && observed.confirmed() != null
                            && Roll.newTemplateRuns(desired, observed));
        };
    }

    /**
     * A faulty member must not restart on its volume, unless its image is the cause. It would forget what
     * only its peers could show, for example that the volume was rolled back, and would vote again.
     */
    static boolean isFaulty(Observed observed, Slot slot) {
        ObservedMember member = observed.members().get(slot);
        return member != null && member.phase() == Phase.FAULTY;
    }

    /**
     * A pod of the current template may only lack its node. That must not prolong an outage if the template
     * runs in another pod, or if no template runs at all.
     */
    private static boolean mayEndOutage(Desired desired, Observed observed) {
        List<String> running = Observed.ofSet(observed.pods(), PodSet.VOTERS).values().stream()
                .filter(Pod::running).map(Pod::hash).toList();
        return observed.confirmed() == null && (running.isEmpty() || running.contains(desired.voterHash()));
    }

    /**
     * Whether deleting this pod would delete a volume that a quorum may still need. If a user has requested
     * the deletion of a claim, Kubernetes deletes it as soon as its pod ends.
     */
    static boolean holdsVolume(Observed observed, Slot slot) {
        Claim claim = observed.claims().get(slot);
        Latch latch = observed.latch();
        return claim != null && claim.terminating() && observed.confirmed() == null
                && (latch == null || latch.initialised());
    }
}
