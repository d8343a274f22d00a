package dev.synod.operator.act;

import dev.synod.crd.Labels;
import dev.synod.operator.model.BootstrapRecord;
import dev.synod.operator.model.Names;
import dev.synod.operator.model.SidecarContainer;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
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
                || isInUse(client, names, image) ? image : desired;
    }

    private static boolean isInUse(KubernetesClient client, Names names, String image) {
        return client.pods().inNamespace(names.namespace()).withLabel(Labels.CLUSTER, names.cluster()).list()
                .getItems().stream()
                .flatMap(pod -> Stream.concat(pod.getSpec().getInitContainers().stream(),
                        pod.getSpec().getContainers().stream()))
                .anyMatch(container -> container.getName().equals(SidecarContainer.NAME)
                        && image.equals(container.getImage()));
    }
}
