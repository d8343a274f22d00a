package dev.synod.operator.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import org.junit.jupiter.api.Test;

final class SpreadingTest {
    private static String hash(String spec, PodSet set) {
        return Clusters.desired(spec).podHash(set);
    }

    @Test
    void podsRestartOnlyIfTheyAreVotersAndSomethingIsRequired() {
        String voters = hash("voters: {}", PodSet.VOTERS);
        assertThat(hash("scheduling: {spread: {nodes: Preferred}}\nhibernate: true", PodSet.VOTERS))
                .isEqualTo(voters);
        assertThat(hash("scheduling: {spread: {zones: Required}}", PodSet.VOTERS)).isNotEqualTo(voters);
        assertThat(hash("scheduling: {spread: {nodes: Required, zones: Required}}", PodSet.OBSERVERS))
                .isEqualTo(hash("voters: {}", PodSet.OBSERVERS));
    }

    @Test
    void requiredRulesAreAddedToThoseOfTheUser() {
        PodSpec pod = MemberPod.of(Clusters.desired("""
                scheduling:
                  spread: {nodes: Required, zones: Required}
                  affinity:
                    podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: rack}]}
                  topologySpreadConstraints:
                  - {topologyKey: rack, maxSkew: 2}
                  - {topologyKey: topology.kubernetes.io/zone, maxSkew: 2, whenUnsatisfiable: DoNotSchedule}
                """), PodSet.VOTERS).getSpec();
        assertThat(pod.getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .extracting(PodAffinityTerm::getTopologyKey)
                .containsExactly("rack", "kubernetes.io/hostname");
        assertThat(pod.getTopologySpreadConstraints())
                .extracting(TopologySpreadConstraint::getTopologyKey, TopologySpreadConstraint::getMaxSkew)
                .containsExactly(tuple("rack", 2), tuple(Spreading.ZONE, 1));
    }

    @Test
    void anOlderPodIsLabelledForTheRequiredRuleAndKeepsItsHash() {
        DesiredObjects desired = Clusters.desired("scheduling: {spread: {nodes: Required}}");
        PodTemplateSpec older = MemberPod.of(desired, PodSet.VOTERS);
        PodTemplateSpec current = desired.set(PodSet.VOTERS, 3, "1Gi").getSpec().getTemplate();
        assertThat(current.getMetadata().getAnnotations()).containsEntry(PodHash.ANNOTATION,
                PodHash.of(older));
        assertThat(Spreading.patch(desired, PodSet.VOTERS,
                new PodBuilder().withMetadata(older.getMetadata()).build())).isPresent();
        assertThat(Spreading.patch(desired, PodSet.VOTERS,
                new PodBuilder().withMetadata(current.getMetadata()).build())).isEmpty();
    }
}
