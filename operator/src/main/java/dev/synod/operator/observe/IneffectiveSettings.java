package dev.synod.operator.observe;

import dev.synod.crd.Annotations;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.Labels;
import dev.synod.operator.model.AccessObjects;
import dev.synod.operator.model.Names;
import dev.synod.operator.plan.Slot;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.util.List;
import java.util.Optional;

/**
 * Finds what Kubernetes accepts although it has no effect on a cluster. The operator only warns: if it gave
 * them an effect, its own upgrade would restart pods or keep them from being scheduled.
 */
public final class IneffectiveSettings {
    /** What {@code kubectl rollout restart} writes into the template of a StatefulSet. */
    private static final String RESTARTED_AT = "kubectl.kubernetes.io/restartedAt";

    private IneffectiveSettings() {}

    /** A warning while a pod is older than a {@code kubectl rollout restart} of its StatefulSet. */
    public static Optional<String> rolloutRestart(Names names, ObservedObjects objects) {
        for (Pod pod : objects.pods()) {
            Slot slot = names.slotOfPod(pod.getMetadata().getName());
            StatefulSet set = slot == null ? null : objects.set(slot.set());
            String asked = set == null
                    ? null
                    : set.getSpec().getTemplate().getMetadata().getAnnotations().get(RESTARTED_AT);
            if (asked != null && !asked.equals(pod.getMetadata().getAnnotations().get(RESTARTED_AT))) {
                return Optional.of("""
                        kubectl rollout restart does not restart members, because it does not protect their \
                        quorum. Use: kubectl -n %s annotate coordinationcluster %s %s=%s --overwrite"""
                        .formatted(names.namespace(), names.cluster(), Annotations.RESTART, asked));
            }
        }
        return Optional.empty();
    }

    /** A warning if a topology spread constraint selects no pod. */
    public static Optional<String> spreadWithoutSelector(Names names, CoordinationClusterSpec spec) {
        List<TopologySpreadConstraint> constraints = spec.scheduling().topologySpreadConstraints();
        String part = "spec.scheduling";
        if (constraints == null && spec.template() != null) {
            constraints = spec.template().spec().getTopologySpreadConstraints();
            part = "spec.template.spec";
        }
        for (int i = 0; constraints != null && i < constraints.size(); i++) {
            if (constraints.get(i).getLabelSelector() == null) {
                return Optional.of("""
                        %s.topologySpreadConstraints[%d] has no labelSelector, so it spreads no pods, but it \
                        replaces the default constraint. Add labelSelector: \
                        {matchLabels: {%s: %s, %s: voter}}"""
                        .formatted(part, i, Labels.CLUSTER, names.cluster(), Labels.SET));
            }
        }
        return Optional.empty();
    }

    /** A warning if the access rules do not limit a container. */
    public static Optional<String> bypassedRules(CoordinationClusterSpec spec) {
        return AccessObjects.administrators(spec).stream().findFirst().map(container -> """
                the container %s mounts the volume synod-token, so it has all rights despite spec.access. \
                Remove that mount: the container gets its own token in SYNOD_TOKEN_FILE"""
                .formatted(container));
    }
}
