package dev.synod.operator.observe;

import dev.synod.operator.model.Names;
import dev.synod.operator.plan.PodSet;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What Kubernetes reports about the readiness of a cluster's pods. Only the status uses it: no step depends
 * on the application. The lists include pods that a StatefulSet should have, but does not.
 *
 * @param voters the number of pods that the StatefulSet of the voters should have; 0 if it does not exist
 * @param unreadyVoters the voters that a PodDisruptionBudget does not count as healthy
 * @param unreadyApplications the pods in which a container of the application is not ready
 * @param failingApplications the pods in which such a container cannot start, or fails again and again
 */
public record PodReadiness(
        int voters, List<Slot> unreadyVoters, List<Slot> unreadyApplications,
        List<Slot> failingApplications) {
    /** A container without a probe is ready for a moment between two failures. This is longer. */
    private static final Duration RECOVERED = Duration.ofSeconds(15);
    /** A higher exit status means a signal, such as the one that stops a container for a new image. */
    private static final int OWN_STATUS_MAX = 128;

    /** Reads the pods of both sets. */
    public static PodReadiness of(Names names, ObservedObjects objects) {
        List<Slot> unreadyVoters = new ArrayList<>();
        List<Slot> unready = new ArrayList<>();
        List<Slot> failing = new ArrayList<>();
        for (PodSet set : PodSet.values()) {
            StatefulSet pods = objects.set(set);
            for (int ordinal = 0; pods != null && ordinal < ObjectReader.replicas(pods).places(); ordinal++) {
                Slot slot = new Slot(set, ordinal);
                Optional<Pod> pod = staying(objects.pods(), names.pod(slot));
                PodStatus status = pod.map(Pod::getStatus).orElseGet(PodStatus::new);
                if (set == PodSet.VOTERS && pod.filter(PodLife::isReady).isEmpty()) {
                    unreadyVoters.add(slot);
                }
                List<String> containers = application(pods.getSpec().getTemplate().getSpec().getContainers());
                List<String> inits = application(pods.getSpec().getTemplate().getSpec().getInitContainers());
                if (Stream.concat(status.getInitContainerStatuses().stream(),
                        status.getContainerStatuses().stream())
                        .filter(it -> containers.contains(it.getName()) || inits.contains(it.getName()))
                        .anyMatch(it -> fails(it, objects.at()))) {
                    failing.add(slot);
                }
                if (failing.contains(slot) || !status.getContainerStatuses().stream()
                        .filter(it -> Boolean.TRUE.equals(it.getReady())).map(ContainerStatus::getName)
                        .toList().containsAll(containers)) {
                    unready.add(slot);
                }
            }
        }
        StatefulSet voters = objects.voters();
        return new PodReadiness(voters == null ? 0 : ObjectReader.replicas(voters).count(), unreadyVoters,
                unready, failing);
    }

    /** The pod with this name; empty if it does not exist or is being deleted. */
    private static Optional<Pod> staying(List<Pod> pods, String name) {
        return pods.stream()
                .filter(pod -> name.equals(pod.getMetadata().getName()) && !pod.isMarkedForDeletion())
                .findAny();
    }

    private static List<String> application(List<Container> containers) {
        return containers.stream().map(Container::getName).filter(name -> !name.equals(ObjectReader.SIDECAR))
                .toList();
    }

    private static boolean fails(ContainerStatus container, Instant now) {
        ContainerState state = Objects.requireNonNullElseGet(container.getState(), ContainerState::new);
        if (state.getWaiting() != null) {
            String reason = state.getWaiting().getReason();
            return reason != null && !ObjectReader.STARTING.contains(reason);
        }
        ContainerStateTerminated end = PodProblems.end(container);
        int status = end == null || end.getExitCode() == null ? 0 : end.getExitCode();
        boolean failed = end != null && "OOMKilled".equals(end.getReason())
                || status > 0 && status <= OWN_STATUS_MAX;
        return failed && Objects.requireNonNullElse(container.getRestartCount(), 0) > 0
                && (state.getRunning() == null || ObjectReader.time(state.getRunning().getStartedAt())
                        .filter(start -> now.isBefore(start.plus(RECOVERED))).isPresent());
    }
}
