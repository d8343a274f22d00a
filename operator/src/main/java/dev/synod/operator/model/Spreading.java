package dev.synod.operator.model;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.crd.Scheduling;
import dev.synod.crd.Scheduling.Strictness;
import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the pods of a set apart. The user's rules replace the default ones, which are only preferred, because
 * a required rule would leave pods pending in a small Kubernetes cluster. What {@code spec.scheduling.spread}
 * requires is added to either.
 */
public final class Spreading {
    /** The label of a node that names its zone. */
    public static final String ZONE = "topology.kubernetes.io/zone";

    /** The label of voters that must not share a node. */
    private static final String APART = "synod.dev/own-node";
    /** With fewer zones, one of them has a majority of the voters. */
    private static final int ZONES_MIN = 3;

    private Spreading() {}

    static Affinity overNodes(DesiredObjects desired, PodSet set, PodSpec asked) {
        Scheduling scheduling = desired.spec().scheduling();
        PodAffinityTerm apart = new PodAffinityTermBuilder().withTopologyKey("kubernetes.io/hostname")
                .withNewLabelSelector().withMatchLabels(desired.selector(set)).endLabelSelector().build();
        Affinity affinity = scheduling.affinity() == null ? asked.getAffinity() : scheduling.affinity();
        if (affinity == null) {
            affinity = new AffinityBuilder().withNewPodAntiAffinity()
                    .addNewPreferredDuringSchedulingIgnoredDuringExecution().withWeight(100)
                    .withPodAffinityTerm(apart).endPreferredDuringSchedulingIgnoredDuringExecution()
                    .endPodAntiAffinity().build();
        }
        return needsOwnNode(desired, set)
                ? new AffinityBuilder(affinity).editOrNewPodAntiAffinity()
                        .addToRequiredDuringSchedulingIgnoredDuringExecution(apart).endPodAntiAffinity()
                        .build()
                : affinity;
    }

    private static boolean needsOwnNode(DesiredObjects desired, PodSet set) {
        Scheduling.Spread spread = desired.spec().scheduling().spread();
        return set == PodSet.VOTERS && spread != null && spread.nodes() == Strictness.Required;
    }

    /**
     * Limits the required rule of a template to pods with a label. The rule of a running pod cannot be
     * changed, and would otherwise keep new pods off its node after the spec has stopped requiring that.
     */
    static void makeRevocable(DesiredObjects desired, PodSet set, PodTemplateSpec template) {
        if (needsOwnNode(desired, set)) {
            template.getMetadata().getLabels().put(APART, "true");
            required(template.getSpec()).getLast().getLabelSelector().getMatchLabels().put(APART, "true");
        }
    }

    /** The patch for the metadata of an older pod, so that new pods avoid it; empty if it needs none. */
    public static Optional<ObjectNode> patch(DesiredObjects desired, PodSet set, Pod pod) {
        if (!needsOwnNode(desired, set) || pod.getMetadata().getLabels().containsKey(APART)) {
            return Optional.empty();
        }
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("labels").put(APART, "true");
        return Optional.of(patch);
    }

    /** Whether a pod keeps another one away with a rule of a kind that the other one no longer has. */
    public static boolean repelsByEarlierRule(Pod placed, Pod pending) {
        Map<String, String> labels = pending.getMetadata().getLabels();
        List<String> current = required(pending.getSpec()).stream()
                .filter(rule -> selects(rule.getLabelSelector(), labels)).map(PodAffinityTerm::getTopologyKey)
                .toList();
        return placed.getSpec().getNodeName() != null && required(placed.getSpec()).stream().anyMatch(
                rule -> selects(rule.getLabelSelector(), labels) && !current.contains(rule.getTopologyKey()));
    }

    private static boolean selects(@Nullable LabelSelector selector, Map<String, String> labels) {
        return selector != null && labels.entrySet().containsAll(selector.getMatchLabels().entrySet())
                && selector.getMatchExpressions().stream().allMatch(it -> switch (it.getOperator()) {
                    case "In" -> it.getValues().contains(labels.get(it.getKey()));
                    case "NotIn" -> !it.getValues().contains(labels.get(it.getKey()));
                    case "Exists" -> labels.containsKey(it.getKey());
                    default -> !labels.containsKey(it.getKey());
                });
    }

    private static List<PodAffinityTerm> required(PodSpec pod) {
        return Optional.ofNullable(pod.getAffinity()).map(Affinity::getPodAntiAffinity)
                .map(PodAntiAffinity::getRequiredDuringSchedulingIgnoredDuringExecution).orElse(List.of());
    }

    static List<TopologySpreadConstraint> overZones(DesiredObjects desired, PodSet set, PodSpec asked) {
        Scheduling scheduling = desired.spec().scheduling();
        TopologySpreadConstraint even = new TopologySpreadConstraintBuilder().withMaxSkew(1)
                .withTopologyKey(ZONE).withWhenUnsatisfiable("ScheduleAnyway")
                .withNewLabelSelector().withMatchLabels(desired.selector(set)).endLabelSelector().build();
        List<TopologySpreadConstraint> constraints = scheduling.topologySpreadConstraints();
        if (constraints == null) {
            constraints = asked.getTopologySpreadConstraints().isEmpty()
                    ? List.of(even)
                    : asked.getTopologySpreadConstraints();
        }
        Scheduling.Spread spread = scheduling.spread();
        if (set != PodSet.VOTERS || spread == null || spread.zones() != Strictness.Required) {
            return constraints;
        }
        // The API server refuses two required constraints for zones.
        return Stream.concat(constraints.stream().filter(it -> !ZONE.equals(it.getTopologyKey())),
                Stream.of(new TopologySpreadConstraintBuilder(even).withWhenUnsatisfiable("DoNotSchedule")
                        .withMinDomains(ZONES_MIN).build()))
                .toList();
    }
}
