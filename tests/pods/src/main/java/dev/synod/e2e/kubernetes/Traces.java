package dev.synod.e2e.kubernetes;

import dev.synod.crd.CoordinationCluster;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Saves the state of a namespace after a failure: CoordinationClusters, pods, their logs, and events. */
final class Traces {
    /** Only the end of each log is saved, because a workload logs every call. */
    private static final int LINES_MAX = 20_000;

    private Traces() {}

    static void leave(KubernetesClient client, String namespace, Path folder) throws IOException {
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("clusters.yaml"), Serialization
                .asYaml(client.resources(CoordinationCluster.class).inNamespace(namespace).list()));
        for (Pod pod : client.pods().inNamespace(namespace).list().getItems()) {
            String name = pod.getMetadata().getName();
            Files.writeString(folder.resolve(name + ".yaml"), Serialization.asYaml(pod));
            for (String container : PodView.containers(pod).map(Container::getName).toList()) {
                Files.writeString(folder.resolve(name + "." + container + ".log"),
                        log(client, namespace, name, container));
            }
        }
        List<String> events = new ArrayList<>();
        client.v1().events().inNamespace(namespace).list().getItems().forEach(event -> events.add(
                event.getLastTimestamp() + " " + event.getInvolvedObject().getName() + " "
                        + event.getReason() + ": " + event.getMessage()));
        Files.write(folder.resolve("events"), events);
    }

    private static String log(KubernetesClient client, String namespace, String pod, String container) {
        try {
            return client.pods().inNamespace(namespace).withName(pod).inContainer(container)
                    .tailingLines(LINES_MAX).withReadyWaitTimeout(0).getLog();
        } catch (RuntimeException gone) {
            return "no log: " + gone;
        }
    }
}
