package dev.synod.spec;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One rule of {@code spec.access.rules} in a {@code CoordinationCluster}, and the lines that pass it to
 * members ({@code --access-file}). {@link AccessPolicy} has all rules.
 *
 * @param clients the clients to which the rule applies: {@code container:NAME}, {@code agent:NAME},
 *     {@code user:NAME-OR-UID}, {@code application} or {@code *}
 * @param verbs the actions that the rule allows
 * @param namespace the Synod namespace in which it applies, or {@code *} for all
 * @param prefixes the prefixes of the names in that namespace; empty for all names
 */
public record AccessRule(List<String> clients, List<String> verbs, String namespace, List<String> prefixes) {
    /** The prefix for the name of a container of the cluster's template. */
    public static final String CONTAINER = "container:";
    /** The prefix for the name of agents. */
    public static final String AGENT = "agent:";
    /** The name of agents whose certificate has none. */
    public static final String DEFAULT_AGENT = "default";

    private static final String ALL = "*";
    /** What a rule may allow. Members know the same verbs, and {@code *} for all of them. */
    public static final List<String> VERBS =
            List.of("read", "write", "hold", "break", "administer", ALL);
    private static final String LABEL = "[a-z0-9]([-a-z0-9]{0,%d}[a-z0-9])?";
    private static final Pattern CLIENT = Pattern.compile(
            "container:%s|agent:%s|user:[A-Za-z0-9._-]{1,32}|application|[*]"
                    .formatted(LABEL.formatted(61), LABEL.formatted(38)));
    private static final Pattern NAMESPACE = Pattern.compile("[A-Za-z0-9._-]{1,63}|[*]");
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9._/-]{1,192}");

    /** Copies the lists. */
    public AccessRule {
        clients = List.copyOf(clients);
        verbs = List.copyOf(verbs);
        prefixes = List.copyOf(prefixes);
    }

    /**
     * An invalid field of a rule.
     *
     * @param field the name of the field
     * @param value its value
     * @param allowed the allowed values
     */
    public record Problem(String field, String value, String allowed) {}

    /** The first thing that is wrong with this rule; empty when nothing is. */
    public Optional<Problem> problem() {
        if (clients.isEmpty()) {
            return problem("clients", "", "at least one client");
        }
        if (verbs.isEmpty()) {
            return problem("verbs", "", "at least one of read, write, hold, break, administer or *");
        }
        for (String client : clients) {
            if (!CLIENT.matcher(client).matches()) {
                return problem("clients", client,
                        "container:NAME, agent:NAME, user:NAME-OR-UID, application or *");
            }
        }
        for (String verb : verbs) {
            if (!VERBS.contains(verb)) {
                return problem("verbs", verb, "read, write, hold, break, administer or *");
            }
        }
        if (!NAMESPACE.matcher(namespace).matches()) {
            return problem("namespace", namespace,
                    "1 to 63 of A-Z, a-z, 0-9, '.', '_' and '-', or * for all");
        }
        for (String prefix : prefixes) {
            if (!PREFIX.matcher(prefix).matches()) {
                return problem("prefixes", prefix, "1 to 192 of A-Z, a-z, 0-9, '.', '_', '/' and '-'");
            }
        }
        return namespace.equals(ALL) && !prefixes.isEmpty()
                ? problem("prefixes", prefixes.get(0),
                        "no prefix when the namespace is *: name one namespace")
                : Optional.empty();
    }

    /** Whether agents may have this name. */
    public static boolean isAgent(String name) {
        return CLIENT.matcher(AGENT + name).matches();
    }

    /** Whether a container may have this name. */
    public static boolean isContainer(String name) {
        return CLIENT.matcher(CONTAINER + name).matches();
    }

    private static Optional<Problem> problem(String field, String value, String allowed) {
        return Optional.of(new Problem(field, value, allowed));
    }

    /** One line for each client and prefix, in the order of the rule: {@code CLIENT VERBS NAMES}. */
    public List<String> lines() {
        List<String> names = new ArrayList<>();
        if (namespace.equals(ALL)) {
            names.add(ALL);
        } else if (prefixes.isEmpty()) {
            names.add(namespace + "/");
        }
        prefixes.forEach(prefix -> names.add(namespace + "/" + prefix));
        List<String> lines = new ArrayList<>();
        for (String client : clients) {
            for (String name : names) {
                lines.add(client + " " + String.join(",", verbs) + " " + name);
            }
        }
        return lines;
    }
}
