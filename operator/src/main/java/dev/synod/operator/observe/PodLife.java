package dev.synod.operator.observe;

import io.fabric8.kubernetes.api.model.Pod;

/** Reads where a pod is in its life. A pod may have no status yet. */
public final class PodLife {
    private PodLife() {}

    /** Whether its containers have ended, and will not start again. */
    public static boolean isOver(Pod pod) {
        String phase = pod.getStatus() == null ? null : pod.getStatus().getPhase();
        return "Succeeded".equals(phase) || "Failed".equals(phase);
    }

    /** Whether it is over, or is being deleted. */
    public static boolean hasEnded(Pod pod) {
        return isOver(pod) || pod.isMarkedForDeletion();
    }

    /** Whether its condition {@code Ready} is true. */
    public static boolean isReady(Pod pod) {
        return pod.getStatus() != null && pod.getStatus().getConditions().stream()
                .anyMatch(it -> "Ready".equals(it.getType()) && "True".equals(it.getStatus()));
    }
}
