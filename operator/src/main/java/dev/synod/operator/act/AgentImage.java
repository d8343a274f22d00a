package dev.synod.operator.act;

import dev.synod.crd.CoordinationCluster;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.Labels;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.SidecarContainer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Chooses the image of new agents, so that a wrong {@code spec.image} does not stop the pods of teams. */
public final class AgentImage {
    private AgentImage() {}

    /** The last image that all members ran; {@code desired} if none is known. */
    public static String of(KubernetesClient client, Names names, String desired) {
        ConfigMap stored =
                client.configMaps().inNamespace(names.namespace()).withName(names.bootstrap()).get();
        if (stored == null) {
            return desired;
        }
        BootstrapRecord record;
        try {
            record = BootstrapRecord.of(stored);
        } catch (IllegalArgumentException e) {
            return desired; // the status of the cluster reports it
        }
        String image = record.image();
        // The record of a new cluster has the default image, even if its members never ran that one.
        return image.equals(desired) || record.levels().byImage().containsKey(image)
                || !podsWith(client, names, image).isEmpty() ? image : desired;
    }

    /** The version that the members with this image report; empty if none does, or a request fails. */
    public static String version(KubernetesClient client, Supplier<CoordinationCluster> cluster,
            String image) {
        try {
            return Optional.ofNullable(cluster.get()).map(it -> reported(client, it, image)).orElse("");
        } catch (KubernetesClientException e) {
            return ""; // the tag of the image decides
        }
    }

    private static String reported(KubernetesClient client, CoordinationCluster cluster, String image) {
        CoordinationClusterStatus status = cluster.getStatus();
        if (status == null) {
            return "";
        }
        List<String> versions = versions(status.members().stream());
        if (!image.equals(status.image()) || versions.size() > 1) { // during a rollout
            List<String> pods = podsWith(client, Names.of(cluster), image);
            versions = versions(status.members().stream().filter(member -> pods.contains(member.name())));
        }
        return versions.size() == 1 ? versions.getFirst() : "";
    }

    private static List<String> versions(Stream<CoordinationClusterStatus.Member> members) {
        return members.flatMap(member -> Stream.ofNullable(member.version())).distinct().toList();
    }

    private static List<String> podsWith(KubernetesClient client, Names names, String image) {
        return client.pods().inNamespace(names.namespace()).withLabel(Labels.CLUSTER, names.cluster()).list()
                .getItems().stream()
                .filter(pod -> Stream.concat(pod.getSpec().getInitContainers().stream(),
                        pod.getSpec().getContainers().stream())
                        .anyMatch(container -> container.getName().equals(SidecarContainer.NAME)
                                && image.equals(container.getImage())))
                .map(pod -> pod.getMetadata().getName()).toList();
    }
}
