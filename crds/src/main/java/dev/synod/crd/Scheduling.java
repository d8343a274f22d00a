package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where the pods may run. Missing fields come from the template, or else from Synod's defaults.
 *
 * @param nodeSelector labels that a node must have
 * @param affinity null for the default
 * @param tolerations the taints that the pods tolerate
 * @param topologySpreadConstraints null for the default
 * @param priorityClassName null for none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Scheduling(
        @JsonPropertyDescription("Labels that a node must have.") @Size(
                max = 32) @Default("{}") Map<String, String> nodeSelector,
        @JsonPropertyDescription("""
                Affinity, as in a pod. If not set, a pod prefers a node without another pod of this \
                cluster.""") @Nullable Affinity affinity,
        @JsonPropertyDescription("Tolerations, as in a pod.") @Size(
                max = 32) @Default("[]") List<Toleration> tolerations,
        @JsonPropertyDescription("""
                Topology spread constraints, as in a pod. If not set, the pods of this cluster prefer \
                different zones.""") @Size(
                max = 16) @Nullable List<TopologySpreadConstraint> topologySpreadConstraints,
        @JsonPropertyDescription("Priority class of the pods.") @Size(min = 1,
                max = 253) @Nullable String priorityClassName) {
    /** The defaults for a spec without this part. */
    public static final Scheduling DEFAULT = new Scheduling(null, null, null, null, null);

    public Scheduling(@Nullable Map<String, String> nodeSelector, @Nullable Affinity affinity,
            @Nullable List<Toleration> tolerations,
            @Nullable List<TopologySpreadConstraint> topologySpreadConstraints,
            @Nullable String priorityClassName) {
        this.nodeSelector = nodeSelector == null ? Map.of() : Map.copyOf(nodeSelector);
        this.affinity = affinity;
        this.tolerations = tolerations == null ? List.of() : List.copyOf(tolerations);
        this.topologySpreadConstraints =
                topologySpreadConstraints == null ? null : List.copyOf(topologySpreadConstraints);
        this.priorityClassName = priorityClassName;
    }
}
