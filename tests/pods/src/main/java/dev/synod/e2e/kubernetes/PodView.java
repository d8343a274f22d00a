package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the object of a pod. Its containers include native sidecars. */
public final class PodView {
    private PodView() {}

    /** Whether the pod is ready and not being deleted. */
    public static boolean isReady(Pod pod) {
        return pod.getMetadata().getDeletionTimestamp() == null && pod.getStatus() != null
                && pod.getStatus().getConditions().stream().anyMatch(
                        condition -> condition.getType().equals("Ready")
                                && condition.getStatus().equals("True"));
    }

    /** The specifications of its init containers and its other containers. */
    static Stream<Container> containers(Pod pod) {
        return Stream.concat(pod.getSpec().getInitContainers().stream(),
                pod.getSpec().getContainers().stream());
    }

    /** The specification of a container, which must exist. */
    public static Container container(Pod pod, String name) {
        return containers(pod).filter(container -> container.getName().equals(name)).findFirst()
                .orElseThrow();
    }

    /** The statuses of its containers, as far as the kubelet has reported them. */
    public static Stream<ContainerStatus> statuses(Pod pod) {
        return pod.getStatus() == null
                ? Stream.empty()
                : Stream.concat(pod.getStatus().getInitContainerStatuses().stream(),
                        pod.getStatus().getContainerStatuses().stream());
    }

    /** The status of a container; empty if the kubelet has not reported it yet. */
    static Optional<ContainerStatus> status(Pod pod, String container) {
        return statuses(pod).filter(status -> status.getName().equals(container)).findFirst();
    }
}
