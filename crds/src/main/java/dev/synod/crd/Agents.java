package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The agents of a cluster, also those in other namespaces.
 *
 * @param allow one entry for each namespace whose bindings the cluster accepts
 * @param podWait how new pods wait for their agent; null for the default
 * @param max the number of agents for which the members are sized; null for their default
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Agents(
        @JsonPropertyDescription("""
                Namespaces (teams) that may use this cluster through a CoordinationBinding. When you remove \
                one, the members refuse its agents and close their connections. No change restarts a \
                pod.""") @Default("[]") @Size(max = 256) List<Allowed> allow,
        @JsonProperty("wait") @JsonPropertyDescription("""
                Default of the annotation synod.dev/wait for new pods with an agent, also through bindings. \
                With readiness, the application starts at once, and the pod becomes ready when its agent has \
                connected. No change restarts a pod.""") @Pattern(WAIT) @Nullable String podWait,
        @JsonPropertyDescription("""
                Number of agents of all namespaces that the cluster must serve, also when a voter has \
                failed. Members get more memory for it, and refuse new agents that would not fit. If not \
                set, each member serves 2048 agents, so three voters serve 4096. A change restarts the pods \
                one by one.""") @Min(100) @Max(30_000) @Nullable Integer max) {
    /** The defaults for a spec without this part. */
    public static final Agents DEFAULT = new Agents(null);

    /** The form of the names of namespaces, agents and clusters. */
    static final String LABEL = "^([a-z0-9][-a-z0-9]*)?[a-z0-9]$";

    /** The values of the annotation synod.dev/wait. */
    static final String WAIT = "^(member|readiness|none)$";

    /** Agents whose pods wait as they do by default. */
    public Agents(@Nullable List<Allowed> allow) {
        this(allow, null, null);
    }

    public Agents(@Nullable List<Allowed> allow, @Nullable String podWait, @Nullable Integer max) {
        this.allow = allow == null ? List.of() : List.copyOf(allow);
        this.podWait = podWait;
        this.max = max;
    }

    /** The entry for a namespace; empty if the namespace is not allowed. */
    public Optional<Allowed> allowed(String namespace) {
        return allow.stream().filter(entry -> entry.namespace().equals(namespace)).findFirst();
    }

    /**
     * An allowed namespace.
     *
     * @param namespace a namespace of Kubernetes
     * @param name the name of its agents; null if it is that of the namespace
     * @param synodNamespace its own Synod namespace. In a spec, null lets the operator choose. In the list of
     *     the members, null means that the team has none
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(
            value = "has(self.name) || size(self.namespace) <= 40 && self.namespace != 'default'",
            reason = "FieldValueRequired",
            message = """
                    spec.agents.allow[].name must be set for a namespace of more than 40 characters, and for \
                    the namespace default, whose agents would get the rights of agent:default""",
            // The API server does not know the length of self.namespace, because CEL reserves that word.
            messageExpression = """
                    'given: ' + (self.namespace == 'default' ? 'default' : \
                    'a namespace of more than 40 characters')""")
    public record Allowed(
            @JsonPropertyDescription("Namespace of Kubernetes.") @Required @Pattern(LABEL) @Size(min = 1,
                    max = 63) String namespace,
            @JsonPropertyDescription("""
                    Name of its agents: they are the client agent:NAME in spec.access.rules. If not set, the \
                    name of the namespace.""") @Pattern(LABEL) @Size(min = 1,
                    max = 40) @Nullable String name,
            @JsonPropertyDescription("""
                    Synod namespace of the team. It may read, write, hold and break all names there, and \
                    otherwise only what spec.access.rules allow. Entries with the same value share their \
                    names. If not set, the team keeps what it has, and a new team gets the name of its \
                    namespace, or team.NAME if others use that name. See status.teams. After a change, the \
                    team gets no new pods until all its pods have \
                    stopped.""") @Pattern("^[A-Za-z0-9._-]+$") @Size(min = 1,
                    max = 63) @Nullable String synodNamespace) {
        /** An entry without a Synod namespace. */
        public Allowed(@Nullable String namespace, @Nullable String name) {
            this(namespace, name, null);
        }

        public Allowed(@Nullable String namespace, @Nullable String name, @Nullable String synodNamespace) {
            this.namespace = namespace == null ? "" : namespace;
            this.name = name;
            this.synodNamespace = synodNamespace;
        }

        /** The name of the agents in access rules. */
        public String agent() {
            return name == null ? namespace : name;
        }
    }
}
