package dev.synod.operator.reconcile;

import dev.synod.operator.model.Spreading;
import dev.synod.operator.observe.Location;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the nodes and zones of pods, only for the status. The zone of a node hardly changes, so a response is
 * reused for some minutes. Any thread.
 */
final class NodeReader {
    private static final Duration FRESH = Duration.ofMinutes(10);
    private static final Duration AFTER_FAILURE = Duration.ofMinutes(1);

    private final KubernetesClient client;
    private final Map<String, Answer> kept = new ConcurrentHashMap<>();

    private record Answer(Location location, Instant until) {}

    NodeReader(KubernetesClient client) {
        this.client = client;
    }

    /** The locations of the pods that have a node, by the names of the pods. */
    Map<String, Location> locations(List<Pod> pods, Instant now) {
        Map<String, Location> locations = new HashMap<>();
        for (Pod pod : pods) {
            String node = pod.getSpec().getNodeName();
            if (node != null) {
                Location read = of(node, now);
                // Some installations of Kubernetes copy the label from the node.
                String copied = pod.getMetadata().getLabels().get(Spreading.ZONE);
                locations.put(pod.getMetadata().getName(),
                        read.zone() == null && copied != null ? new Location(node, copied, "") : read);
            }
        }
        kept.values().removeIf(answer -> now.isAfter(answer.until().plus(FRESH)));
        return locations;
    }

    private Location of(String node, Instant now) {
        Answer answer = kept.get(node);
        if (answer == null || now.isAfter(answer.until())) {
            answer = read(node, answer, now);
            kept.put(node, answer);
        }
        return answer.location();
    }

    private Answer read(String name, @Nullable Answer before, Instant now) {
        try {
            Node node = client.nodes().withName(name).get();
            String zone = node == null ? null : node.getMetadata().getLabels().get(Spreading.ZONE);
            return new Answer(new Location(name, zone, ""), now.plus(FRESH));
        } catch (KubernetesClientException e) {
            String why = e.getCode() == HttpURLConnection.HTTP_FORBIDDEN
                    ? "the operator may not read nodes: set rbac.readNodes to true in its chart"
                    : "the API server did not return the node " + name;
            return new Answer(before == null ? new Location(name, null, why) : before.location(),
                    now.plus(AFTER_FAILURE));
        }
    }
}
