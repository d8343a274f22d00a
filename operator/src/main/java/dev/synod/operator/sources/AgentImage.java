package dev.synod.operator.sources;

import dev.synod.crd.Labels;
import dev.synod.operator.api.Selection;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.SidecarContainer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The image of new agents, chosen so that a wrong {@code spec.image} does not stop the pods of teams.
 *
 * @param image the last image that all members ran, or the desired one if none is known
 * @param versions by image, the releases that the members with this image report
 */
public record AgentImage(String image, Map<String, Set<String>> versions) {
    /** The release of an image; empty if members do not show it. */
    public String version(String ofImage) {
        Set<String> reported = versions.getOrDefault(ofImage, Set.of());
        return reported.size() == 1 ? reported.iterator().next() : "";
    }

    /** Reads the bootstrap record, and during a rollout also the pods. */
    static AgentImage read(KubernetesClient client, ClusterOffer cluster, String desired) {
        Names names = cluster.names();
        BootstrapRecord record = record(client, names);
        String recorded = record == null ? desired : record.image();
        Set<String> reported = Set.copyOf(cluster.versions().values());
        if (recorded.equals(desired) && reported.size() <= 1) {
            return new AgentImage(desired, Map.of(desired, reported));
        }
        Map<String, Set<String>> versions = new HashMap<>();
        Map<String, String> labels = Map.of(Labels.CLUSTER, names.cluster());
        Selection.labelled(client, Pod.class, names.namespace(), labels).forEach(pod -> {
            String known = cluster.versions().get(pod.getMetadata().getName());
            List<String> version = known == null ? List.of() : List.of(known);
            Stream.concat(pod.getSpec().getInitContainers().stream(), pod.getSpec().getContainers().stream())
                    .filter(container -> container.getName().equals(SidecarContainer.NAME))
                    .forEach(it -> versions.computeIfAbsent(it.getImage(), _ -> new HashSet<>())
                            .addAll(version));
        });
        // The record of a new cluster has the default image, even if its members never ran that one.
        boolean hasRun = versions.containsKey(recorded)
                || (record != null && record.levels().byImage().containsKey(recorded));
        return new AgentImage(hasRun ? recorded : desired, versions);
    }

    private static @Nullable BootstrapRecord record(KubernetesClient client, Names names) {
        ConfigMap stored =
                client.configMaps().inNamespace(names.namespace()).withName(names.bootstrap()).get();
        try {
            return stored == null ? null : BootstrapRecord.of(stored);
        } catch (IllegalArgumentException e) {
            return null; // the status of the cluster reports it
        }
    }
}
