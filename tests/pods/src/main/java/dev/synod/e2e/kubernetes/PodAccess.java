package dev.synod.e2e.kubernetes;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.LocalPortForward;
import io.fabric8.kubernetes.client.dsl.LogWatch;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Access to pods: to their ports and logs through the API server, and to their processes if the node is this
 * machine.
 */
final class PodAccess {
    private final KubernetesClient client;

    PodAccess(KubernetesClient client) {
        this.client = client;
    }

    private PodResource resource(Pod pod) {
        return client.pods().inNamespace(pod.getMetadata().getNamespace())
                .withName(pod.getMetadata().getName());
    }

    /** Forwards a port of this machine to a port of the pod, until it is closed. */
    LocalPortForward open(Pod pod, int port) {
        return resource(pod).portForward(port);
    }

    /** The process of a container, if it runs on this machine. */
    Optional<ProcessHandle> process(Pod pod, String container) {
        String id = containerId(resource(pod).require(), container);
        try (Stream<ProcessHandle> all = ProcessHandle.allProcesses()) {
            // The first process in the container is its main process.
            return all.filter(process -> isIn(process, id)).min(Comparator.comparingLong(ProcessHandle::pid));
        }
    }

    private static String containerId(Pod pod, String container) {
        return PodView.status(pod, container).map(ContainerStatus::getContainerID)
                .map(id -> id.replaceFirst(".*//", "")).orElseThrow();
    }

    private static boolean isIn(ProcessHandle process, String container) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cgroup")).contains(container);
        } catch (IOException gone) {
            return false;
        }
    }

    /** The log of the container until it ends. */
    InputStream log(Pod pod, String container) {
        LogWatch watch = resource(pod).inContainer(container).watchLog();
        return new FilterInputStream(watch.getOutput()) {
            @Override
            public void close() {
                watch.close();
            }
        };
    }

    /** The log of the previous start of the container. */
    String logBefore(Pod pod, String container) {
        return resource(pod).inContainer(container).terminated().getLog();
    }
}
