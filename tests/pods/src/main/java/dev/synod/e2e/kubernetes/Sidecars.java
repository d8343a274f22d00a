package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the order of the containers in a pod: the member must be ready before the application starts, and
 * end after it. The times come from the kubelet, in seconds. The caller must synchronize.
 */
public final class Sidecars {
    /** Numbers of observed pods. */
    public record Seen(int begun, int ended) {}

    private final Set<String> begun = new HashSet<>();
    private final Set<String> ended = new HashSet<>();
    private final List<String> found = new ArrayList<>();

    /** Reports that a pod has changed. */
    void seen(Pod pod) {
        Optional<ContainerStatus> sidecar = PodView.status(pod, ClusterUnderTest.SIDECAR);
        Optional<ContainerStatus> app = PodView.status(pod, ClusterUnderTest.APP);
        if (sidecar.isEmpty() || app.isEmpty()) {
            return;
        }
        String uid = pod.getMetadata().getUid();
        if (sidecar.get().getRestartCount() == 0 && app.get().getRestartCount() == 0) {
            if (started(app.get()).isPresent() && !begun.contains(uid) && !serves(pod)) {
                found.add("in " + pod.getMetadata().getName()
                        + " the application started before the member was ready");
            }
            compare(pod, started(sidecar.get()), started(app.get()), begun, "began");
        }
        // A member that ends while the application continues is restarted; only the end of all containers
        // counts.
        if (pod.getMetadata().getDeletionTimestamp() != null && !ended.contains(uid)) {
            compare(pod, finished(app.get()), finished(sidecar.get()), ended, "ended");
        }
    }

    private void compare(Pod pod, Optional<Instant> first, Optional<Instant> second, Set<String> reported,
            String what) {
        if (first.isPresent() && second.isPresent() && reported.add(pod.getMetadata().getUid())
                && second.get().isBefore(first.get())) {
            found.add("in " + pod.getMetadata().getName() + " the containers " + what
                    + " in the wrong order: one at " + second.get() + ", before the other at " + first.get());
        }
    }

    /** According to its startup probe, which must succeed before the application starts. */
    private static boolean serves(Pod pod) {
        return pod.getStatus().getInitContainerStatuses().stream()
                .anyMatch(each -> each.getName().equals(ClusterUnderTest.SIDECAR)
                        && Boolean.TRUE.equals(each.getStarted()));
    }

    private static Optional<Instant> started(ContainerStatus status) {
        return Optional.ofNullable(status.getState()).map(state -> state.getRunning())
                .map(running -> Instant.parse(running.getStartedAt()));
    }

    private static Optional<Instant> finished(ContainerStatus status) {
        return Optional.ofNullable(status.getState()).map(state -> state.getTerminated())
                .map(terminated -> Instant.parse(terminated.getFinishedAt()));
    }

    /** The number of pods in which the start of both containers was observed, and the end of both. */
    Seen seen() {
        return new Seen(begun.size(), ended.size());
    }

    /** The errors since the last call. */
    List<String> found() {
        List<String> all = List.copyOf(found);
        found.clear();
        return all;
    }
}
