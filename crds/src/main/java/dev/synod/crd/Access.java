package dev.synod.crd;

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
 * @param rules each rule allows something; without rules, everything is allowed
 */
public record Access(
        @JsonPropertyDescription("""
                What clients are allowed to do. Without rules, every client may do everything. Otherwise, \
                everything that no rule allows is denied. Changes apply without a restart, except that \
                adding the \
                first rule and removing the last one restart the pods one by one.""") @Default("[]") @Size(
                max = Access.RULES_MAX) List<Rule> rules) {
    /** Maximum number of rules. */
    static final int RULES_MAX = 64;

    /** The defaults for a spec without this part. */
    public static final Access DEFAULT = new Access(null);

    /**
     * Matches a client that is a container which the template does not have. {@code self} is the whole spec,
     * and {@code c} the client.
     */
    static final String NO_CONTAINER = """
            c.startsWith('container:') && !(has(self.template) \
            && (self.template.spec.containers.exists(t, 'container:' + t.name == c) \
            || has(self.template.spec.initContainers) \
            && self.template.spec.initContainers.exists(t, 'container:' + t.name == c)))""";

    public Access(@Nullable List<Rule> rules) {
        this.rules = rules == null ? List.of() : List.copyOf(rules);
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
