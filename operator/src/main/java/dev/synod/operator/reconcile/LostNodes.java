package dev.synod.operator.reconcile;

import dev.synod.operator.model.Names;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.Observed.LostNode;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the local volumes whose node was deleted. It looks only at pods without a node: Kubernetes removes
 * the pods of a deleted node, and their successors cannot be scheduled. A volume may be deleted because of
 * the result, so every doubt starts the time again: a failed request, a long pause, or another operator.
 * Any thread.
 */
final class LostNodes {
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);
    private static final String HOSTNAME = "kubernetes.io/hostname";
    private static final String SELECTED_NODE = "volume.kubernetes.io/selected-node";

    private final KubernetesClient client;
    private final Map<Names, Look> looks = new ConcurrentHashMap<>();
    private volatile boolean hasRights;

    private record Look(Instant at, Map<String, LostNode> lost, @Nullable String failure) {}

    LostNodes(KubernetesClient client) {
        this.client = client;
    }

    /** The lost nodes of a cluster, by the UID of the claim. */
    Map<String, LostNode> of(Names names, ObservedObjects objects) {
        looks.values().removeIf(look -> objects.at().isAfter(look.at().plus(PAUSE_MAX)));
        Map<String, LostNode> before = Optional.ofNullable(looks.get(names)).map(Look::lost).orElse(Map.of());
        Map<String, LostNode> lost = new HashMap<>();
        String failure = null;
        try {
            for (PersistentVolumeClaim claim : objects.claims()) {
                String uid = claim.getMetadata().getUid();
                if (isWaitedFor(claim, names, objects)) {
                    deletedNode(claim).ifPresent(
                            node -> lost.put(uid,
                                    before.getOrDefault(uid, new LostNode(node, objects.at()))));
                }
            }
        } catch (KubernetesClientException e) {
            failure = explained(e);
        }
        looks.put(names, new Look(objects.at(), lost, failure));
        return lost;
    }

    /** Why the last search for this cluster failed, or why the first one will. */
    Optional<String> warning(Names names) {
        return Optional.ofNullable(looks.get(names)).map(Look::failure).or(this::missingRight);
    }

    private Optional<String> missingRight() {
        try {
            if (!hasRights) {
                client.nodes().list(new ListOptionsBuilder().withLimit(1L).build());
                client.persistentVolumes().withName("any").get();
                hasRights = true;
            }
            return Optional.empty();
        } catch (KubernetesClientException e) {
            return Optional.of(e).filter(ExpectedFailures::isRefusal).map(LostNodes::explained);
        }
    }

    private static String explained(KubernetesClientException failure) {
        return """
                spec.storage.replaceLostAfter has no effect while the operator cannot read nodes and \
                volumes; check rbac.readNodes in its chart: %s"""
                .formatted(ExpectedFailures.message(failure));
    }

    private static boolean isWaitedFor(PersistentVolumeClaim claim, Names names, ObservedObjects objects) {
        Slot slot = names.slotOfClaim(claim.getMetadata().getName());
        return slot != null && claim.getSpec().getVolumeName() != null && objects.pods().stream().anyMatch(
                pod -> pod.getMetadata().getName().equals(names.pod(slot))
                        && pod.getSpec().getNodeName() == null);
    }

    private Optional<String> deletedNode(PersistentVolumeClaim claim) {
        PersistentVolume volume = client.persistentVolumes().withName(claim.getSpec().getVolumeName()).get();
        List<NodeSelectorTerm> places = Optional.ofNullable(volume).map(it -> it.getSpec().getNodeAffinity())
                .map(VolumeNodeAffinity::getRequired).map(NodeSelector::getNodeSelectorTerms)
                .orElse(List.of());
        if (places.size() != 1) {
            return Optional.empty(); // the volume can move
        }
        // Drivers such as TopoLVM have a label of their own, whose value is the name of the node.
        String selected = claim.getMetadata().getAnnotations().get(SELECTED_NODE);
        NodeSelectorTerm place = places.getFirst();
        return Stream.concat(place.getMatchFields().stream(), place.getMatchExpressions().stream()
                .filter(it -> it.getKey().equals(HOSTNAME) || it.getValues().contains(selected)))
                .filter(it -> it.getOperator().equals("In") && it.getValues().size() == 1).findFirst()
                .filter(it -> !exists(it)).map(it -> it.getValues().getFirst());
    }

    /** A host name may differ from the name of its node, and a new node gets a driver's label only later. */
    private boolean exists(NodeSelectorRequirement node) {
        String name = node.getValues().getFirst();
        return client.nodes().withName(name).get() != null || !node.getKey().equals("metadata.name")
                && !client.nodes().withLabel(node.getKey(), name).list().getItems().isEmpty();
    }
}
