package dev.synod.operator.observe;

import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads Synod's own container in the pod of a Job. It alone decides about the Job, because a webhook may add
 * a container that never ends, and Kubernetes would wait for that one.
 */
public final class JobContainer {
    private static final Set<String> NAMES = Set.of("backup", "restore", "recover");

    private JobContainer() {}

    /** Its latest end; empty if it has never ended. */
    static Optional<ContainerStateTerminated> end(Pod pod) {
        return Stream.ofNullable(pod.getStatus()).flatMap(status -> status.getContainerStatuses().stream())
                .filter(it -> NAMES.contains(it.getName())).findFirst().map(PodProblems::end);
    }

    static boolean hasSucceeded(Pod pod) {
        return end(pod).filter(it -> Integer.valueOf(0).equals(it.getExitCode())).isPresent();
    }

    /** Whether it does not run any more, and will not start again. */
    static boolean hasEnded(Pod pod) {
        return PodLife.isOver(pod) || hasSucceeded(pod) || hasFailed(pod);
    }

    /** Whether it has failed, and added containers keep the Job from starting its next attempt. */
    public static boolean blocksRetry(Pod pod) {
        return hasFailed(pod) && hasCompany(pod) && !PodLife.isOver(pod);
    }

    /** Whether the pod has added containers that Kubernetes waits for. It stops native sidecars itself. */
    static boolean hasCompany(Pod pod) {
        return pod.getSpec().getContainers().size() > 1;
    }

    private static boolean hasFailed(Pod pod) {
        return end(pod).isPresent() && !hasSucceeded(pod) && "Never".equals(pod.getSpec().getRestartPolicy());
    }
}
