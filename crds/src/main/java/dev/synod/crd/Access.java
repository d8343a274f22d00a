package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Access rules for clients.
 *
 * @param rules each rule allows something; without rules, only teams are restricted
 * @param mode null for {@link Mode#Enforce}. The definition has no default, because earlier operators do not
 *     know the field
 * @param zookeeper the rules for ZooKeeper's port; null if there are none
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record Access(
        @JsonPropertyDescription("""
                What clients are allowed to do. A team always has its own Synod namespace, and needs a rule \
                for anything else. Other clients may do everything until the first rule exists. From then \
                on, each port denies what no rule allows. Changes apply without a restart, except that \
                adding the first rule and removing the last one restart the pods one by one. synodctl in \
                the sidecar's container may always do everything.""") @Default("[]") @Size(
                max = Access.RULES_MAX) List<Rule> rules,
        @JsonPropertyDescription("""
                Enforce: requests that no rule allows are refused. Audit: they are served, and the audit \
                log says that they would be refused. Teams stay separate in both modes. If not set, \
                Enforce.""") @Nullable Mode mode,
        @JsonPropertyDescription("""
                Rules for ZooKeeper's port. Once this is set or spec.access.rules has a rule, each port \
                denies what no rule allows. A team with its own Synod namespace always has the nodes below \
                /teams/SYNOD-NAMESPACE, and needs a rule for any other.""") @Nullable ZooKeeper zookeeper) {
    /** Maximum number of rules: one for each of 256 allowed namespaces, and 64 more. */
    static final int RULES_MAX = 320;

    /** The defaults for a spec without this part. */
    public static final Access DEFAULT = new Access(null, null, null);

    /**
     * Matches a client that is a container which the template does not have. {@code self} is the whole spec,
     * and {@code c} the client. The API server estimates the cost of a rule for the longest lists, and
     * refuses the CRD if the names are compared with {@code ==} or built for each container.
     */
    static final String NO_CONTAINER = """
            c.startsWith('container:') && !(has(self.template) && [c.substring(10, size(c))].exists(n, \
            self.template.spec.containers.exists(t, t.name in [n]) \
            || has(self.template.spec.initContainers) \
            && self.template.spec.initContainers.exists(t, t.name in [n])))""";

    public Access(@Nullable List<Rule> rules, @Nullable Mode mode, @Nullable ZooKeeper zookeeper) {
        this.rules = rules == null ? List.of() : List.copyOf(rules);
        this.mode = mode;
        this.zookeeper = zookeeper;
    }

    /** What happens to a request that no rule allows. The names are those in the API. */
    public enum Mode {
        /** It is refused. */
        Enforce,
        /** It is served and logged. */
        Audit
    }

    /**
     * The rules for ZooKeeper's port. They have their own list: if an older definition dropped a field for
     * paths from a {@link Rule}, the rule would allow a whole namespace.
     *
     * @param rules each rule allows something
     * @param mode null for the mode of the other rules
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record ZooKeeper(
            @JsonPropertyDescription("""
                    What clients of ZooKeeper are allowed to do. Everything else is denied, also if the \
                    list is empty.""") @Default("[]") @Size(max = Access.RULES_MAX) List<PathRule> rules,
            @JsonPropertyDescription("""
                    Enforce or Audit, for this port only. If not set, \
                    spec.access.mode applies.""") @Nullable Mode mode) {
        public ZooKeeper(@Nullable List<PathRule> rules, @Nullable Mode mode) {
            this.rules = rules == null ? List.of() : List.copyOf(rules);
            this.mode = mode;
        }
    }

    /**
     * Allows some clients of ZooKeeper to do something with some nodes.
     *
     * @param clients to which the rule applies
     * @param verbs what they may do
     * @param paths the nodes, with all nodes below them
     */
    public record PathRule(
            @JsonPropertyDescription("""
                    Clients to which the rule applies: agent:NAME for all containers beside that agent, \
                    container:NAME for a container of the template that sends its token, * for all of \
                    these, anonymous for containers of the template that send no \
                    token.""") @Required @Size(min = 1, max = 16) List<String> clients,
            @JsonPropertyDescription("""
                    What the clients may do: read (also list and watch), write (create, change and \
                    delete), or * for both.""") @Required @Size(min = 1, max = 3) List<String> verbs,
            @JsonPropertyDescription("""
                    Paths of nodes, such as /orders. The rule also applies to all nodes below \
                    them.""") @Required @Size(min = 1, max = 16) List<String> paths) {
        public PathRule(@Nullable List<String> clients, @Nullable List<String> verbs,
                @Nullable List<String> paths) {
            this.clients = clients == null ? List.of() : List.copyOf(clients);
            this.verbs = verbs == null ? List.of() : List.copyOf(verbs);
            this.paths = paths == null ? List.of() : List.copyOf(paths);
        }
    }

    /**
     * Allows some clients to do something with some names.
     *
     * @param clients to which the rule applies
     * @param verbs what they may do
     * @param namespace the namespace of Synod, or * for all
     * @param prefixes the prefixes of names in that namespace; empty for all names
     */
    @ValidationRule(value = "self.namespace != '*' || size(self.prefixes) == 0",
            reason = "FieldValueInvalid",
            message = """
                    spec.access.rules[].prefixes must be empty when the namespace is *: name one namespace \
                    for each prefix""",
            messageExpression = "'given: ' + self.prefixes[0]")
    public record Rule(
            @JsonPropertyDescription("""
                    Clients to which the rule applies: container:NAME for a container of the template, \
                    agent:NAME for agents with the certificate of that name, agent:default for other agents, \
                    user:NAME-OR-UID for a process on a Unix socket, application for synodctl in the \
                    sidecar's container, * for all clients.""") @Required @Size(
                    min = 1,
                    max = 16) List<String> clients,
            @JsonPropertyDescription("""
                    What the clients may do: read, write, hold (locks and elections), break (locks and \
                    sessions of others), administer, or * for everything.""") @Required @Size(
                    min = 1,
                    max = 6) List<String> verbs,
            @JsonPropertyDescription("Synod namespace of the names, * for all namespaces.") @Size(min = 1,
                    max = 63) @Default("default") @ValidationRule(
                            value = "self.matches('^([A-Za-z0-9._-]+|[*])$')", reason = "FieldValueInvalid",
                            message = """
                                    spec.access.rules[].namespace must be made of A-Z, a-z, 0-9, '.', '_' \
                                    and '-', or be * for all namespaces""",
                            messageExpression = "'given: ' + self") String namespace,
            @JsonPropertyDescription("""
                    Prefixes of the names, such as config/. If empty, the rule applies to all names of the \
                    namespace.""") @Size(
                    max = 16) @Default("[]") List<String> prefixes) {
        public Rule(@Nullable List<String> clients, @Nullable List<String> verbs, @Nullable String namespace,
                @Nullable List<String> prefixes) {
            this.clients = clients == null ? List.of() : List.copyOf(clients);
            this.verbs = verbs == null ? List.of() : List.copyOf(verbs);
            this.namespace = namespace == null ? "default" : namespace;
            this.prefixes = prefixes == null ? List.of() : List.copyOf(prefixes);
        }
    }
}
