package dev.synod.operator.model;

import dev.synod.crd.Scheduling;
import dev.synod.crd.Scheduling.Strictness;
import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAffinityTermBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraintBuilder;
import java.util.List;
import java.util.stream.Stream;

/**
 * Keeps the pods of a set apart. The user's rules replace the default ones, which are only preferred, because
 * a required rule would leave pods pending in a small Kubernetes cluster. What {@code spec.scheduling.spread}
 * requires is added to either.
 */
public final class Spreading {
    /** The label of a node that names its zone. */
    public static final String ZONE = "topology.kubernetes.io/zone";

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
        Scheduling.Spread spread = scheduling.spread();
        return set == PodSet.VOTERS && spread != null && spread.nodes() == Strictness.Required
                ? new AffinityBuilder(affinity).editOrNewPodAntiAffinity()
                        .addToRequiredDuringSchedulingIgnoredDuringExecution(apart).endPodAntiAffinity()
                        .build()
                : affinity;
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
