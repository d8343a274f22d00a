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
 * @param priorityClassName null for the default
 * @param spread null if nothing is required. The definition has no default for it, because earlier operators
 *     refuse a cluster with a field that they do not know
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
        @JsonPropertyDescription("""
                Priority class of the pods. If not set, members without spec.template get that of the \
                chart.""") @Size(min = 1, max = 253) @Nullable String priorityClassName,
        @JsonPropertyDescription("""
                Whether the voters must run on different nodes or in different zones. A change restarts the \
                voters one by one, but moves no volume.""") @Nullable Spread spread) {
    /** The defaults for a spec without this part. */
    public static final Scheduling DEFAULT = new Scheduling(null, null, null, null, null, null);

    public Scheduling(@Nullable Map<String, String> nodeSelector, @Nullable Affinity affinity,
            @Nullable List<Toleration> tolerations,
            @Nullable List<TopologySpreadConstraint> topologySpreadConstraints,
            @Nullable String priorityClassName, @Nullable Spread spread) {
        this.nodeSelector = nodeSelector == null ? Map.of() : Map.copyOf(nodeSelector);
        this.affinity = affinity;
        this.tolerations = tolerations == null ? List.of() : List.copyOf(tolerations);
        this.topologySpreadConstraints =
                topologySpreadConstraints == null ? null : List.copyOf(topologySpreadConstraints);
        this.priorityClassName = priorityClassName;
        this.spread = spread;
    }

    /**
     * How strictly the voters are kept apart.
     *
     * @param nodes over nodes
     * @param zones over zones
     */
    public record Spread(
            @JsonPropertyDescription("""
                    With Required, no two voters run on the same node, and a voter stays Pending if no other \
                    node is free.""") @Default("Preferred") Strictness nodes,
            @JsonPropertyDescription("""
                    With Required, the voters are spread evenly over at least three zones, and a voter stays \
                    Pending if that is not possible.""") @Default("Preferred") Strictness zones) {
        public Spread(@Nullable Strictness nodes, @Nullable Strictness zones) {
            this.nodes = nodes == null ? Strictness.Preferred : nodes;
            this.zones = zones == null ? Strictness.Preferred : zones;
        }
    }

    /** What the scheduler does if it cannot keep the voters apart. The names are those in the API. */
    public enum Strictness {
        /** It schedules the pod anyway. */
        Preferred,
        /** It leaves the pod Pending. */
        Required
    }
}
