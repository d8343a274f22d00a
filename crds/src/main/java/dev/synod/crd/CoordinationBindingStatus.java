package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Whether pods can use a binding. It says nothing about a cluster that does not allow the namespace, not even
 * that the cluster exists.
 *
 * @param observedGeneration generation of the spec to which this status applies
 * @param conditions one of each type
 * @param agent what new pods get; null unless the binding is ready
 * @param troubles the jobs and groups of the team that are in trouble
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@JsonIgnoreProperties(ignoreUnknown = true)
public record CoordinationBindingStatus(
        @JsonPropertyDescription("""
                Generation of the spec to which this status applies.""") @Nullable Long observedGeneration,
        @JsonPropertyDescription("""
                Allowed: the cluster allows this namespace. Ready: pods can use this binding. Degraded, only \
                while it is true: the binding is ready, but its objects cannot be kept current. NamesShared, \
                only while it is true: the team has no Synod namespace of its own. WorkHealthy, once \
                the members have reported: no job or group of this namespace is in trouble.""") @Size(
                max = 16) List<Condition> conditions,
        @JsonPropertyDescription("""
                What new pods get. Set only while the binding is ready.""") @Nullable Agent agent,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonPropertyDescription("""
                The jobs and groups of this namespace that are refused, overdue or failing, and its stuck \
                work. The most serious cases come first.""") @Size(
                max = TeamTrouble.LISTED_MAX) List<TeamTrouble> troubles) {
    /** The type of the condition that says whether the cluster allows the namespace. */
    public static final String ALLOWED = "Allowed";
    /** The type of the condition that says whether pods can use the binding. */
    public static final String READY = "Ready";
    /** The type of the condition that a ready binding has while its objects cannot be written. */
    public static final String DEGRADED = "Degraded";
    /** The type of the condition of a binding, and of its cluster, while its team is not separate. */
    public static final String NAMES_SHARED = "NamesShared";
    /** The type of the condition that says whether {@link #troubles} is empty. */
    public static final String WORK_HEALTHY = "WorkHealthy";

    /** The message of a binding whose status no operator has written. */
    static final String UNSEEN = """
            no operator has seen this binding yet: if this stays, check that the operator runs and watches \
            this namespace""";

    public CoordinationBindingStatus(@Nullable Long observedGeneration, @Nullable List<Condition> conditions,
            @Nullable Agent agent, @Nullable List<TeamTrouble> troubles) {
        this.observedGeneration = observedGeneration;
        this.conditions = conditions == null ? List.of() : List.copyOf(conditions);
        this.agent = agent;
        this.troubles = troubles == null ? List.of() : List.copyOf(troubles);
    }

    /** A status without troubles. */
    public CoordinationBindingStatus(@Nullable Long observedGeneration, @Nullable List<Condition> conditions,
            @Nullable Agent agent) {
        this(observedGeneration, conditions, agent, null);
    }

    /** Why {@link #agent} is null, as one sentence for the user. */
    public String problem() {
        return conditions.stream().filter(condition -> condition.type().equals(READY))
                .map(Condition::message).findFirst().orElse(UNSEEN);
    }

    /**
     * The agent of new pods.
     *
     * @param name its name in the access rules
     * @param image the image of the cluster
     * @param members the address of the members
     * @param synodNamespace the Synod namespace of the applications
     * @param ports on which it listens
     * @param podWait how new pods wait for it; null for the default
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Agent(
            @JsonPropertyDescription("""
                    Name of the agents: they are the client agent:NAME in the access rules of the \
                    cluster.""") @Required String name,
            @JsonPropertyDescription("Image of the agent: that of the cluster.") @Required String image,
            @JsonPropertyDescription("Address of the members.") @Required String members,
            @JsonPropertyDescription("Synod namespace of the applications.") @Required String synodNamespace,
            @JsonPropertyDescription("Ports of the agent: those of the cluster.") @Required Ports ports,
            @JsonProperty("wait") @JsonPropertyDescription("""
                    spec.agents.wait of the cluster, which applies unless this binding has \
                    spec.agent.wait.""") @Nullable String podWait) {
        /** An agent of a cluster without {@code spec.agents.wait}. */
        public Agent(String name, String image, String members, String synodNamespace, Ports ports) {
            this(name, image, members, synodNamespace, ports, null);
        }
    }

    /**
     * The ports of an agent.
     *
     * @param api native gRPC, on loopback
     * @param http HTTP and JSON, on loopback
     * @param probes the port for metrics and health
     * @param zookeeper ZooKeeper's protocol, on loopback; null if the cluster does not serve it
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @JsonIgnoreProperties(ignoreUnknown = true)
    public record Ports(
            @JsonPropertyDescription("Port of the native gRPC API, on loopback.") @Required Integer api,
            @JsonPropertyDescription("Port of the HTTP/JSON API, on loopback.") @Required Integer http,
            @JsonPropertyDescription("Port for metrics and probes.") @Required Integer probes,
            @JsonPropertyDescription("""
                    Port of ZooKeeper's protocol, on loopback, if the cluster serves \
                    it.""") @Nullable Integer zookeeper) {}
}
