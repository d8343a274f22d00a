package dev.synod.spec;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@code spec.access}, and the file that passes it to members ({@code --access-file}).
 *
 * @param rules the rules for names; once either list exists, both ports deny what no rule allows
 * @param audits whether calls that {@code rules} do not allow are only logged
 * @param zookeeper the rules for ZooKeeper's port; null if the spec has none
 */
public record AccessPolicy(List<AccessRule> rules, boolean audits, @Nullable ZooKeeper zookeeper) {
    /** Every client may do everything. */
    public static final AccessPolicy NONE = new AccessPolicy(List.of(), false, null);

    /** Copies the list. */
    public AccessPolicy {
        rules = List.copyOf(rules);
    }

    /**
     * The rules for ZooKeeper's port.
     *
     * @param rules what clients may do; without any, only the administrator may use the port
     * @param audits whether other requests are only logged
     */
    public record ZooKeeper(List<PathRule> rules, boolean audits) {
        /** Copies the list. */
        public ZooKeeper {
            rules = List.copyOf(rules);
        }
    }

    /** Allows clients to read or write the nodes with these paths, and all nodes below them. */
    public record PathRule(List<String> clients, List<String> verbs, List<String> paths) {
        /** Copies the lists. */
        public PathRule {
            clients = List.copyOf(clients);
            verbs = List.copyOf(verbs);
            paths = List.copyOf(paths);
        }

        private Stream<String> lines() {
            return clients.stream().flatMap(client -> paths.stream()
                    .map(path -> client + " " + String.join(",", verbs) + " path:" + path));
        }
    }

    /** Whether members need the file, and containers their own tokens. */
    public boolean exists() {
        return !rules.isEmpty() || zookeeper != null;
    }

    /** Whether calls for names that no rule allows are only logged. */
    public boolean auditsNames() {
        // A cluster that only tries rules for ZooKeeper's port must not lose its names by that.
        return rules.isEmpty() ? zookeeper != null && (audits || zookeeper.audits()) : audits;
    }

    private Stream<PathRule> pathRules() {
        return zookeeper == null ? Stream.empty() : zookeeper.rules().stream();
    }

    /** One line for each client and prefix or path of the rules. */
    public List<String> lines() {
        return Stream.concat(rules.stream().flatMap(rule -> rule.lines().stream()),
                pathRules().flatMap(PathRule::lines)).toList();
    }

    /** What members read. The client {@code application} is the administrator, and always has all rights. */
    public String file() {
        List<String> lines = new ArrayList<>(
                List.of("# Written from spec.access", exists() ? "application * *" : "* * *"));
        if (auditsNames()) {
            lines.add("mode names audit");
        }
        if (zookeeper != null) {
            lines.add("mode paths " + (zookeeper.audits() ? "audit" : "enforce"));
            lines.add("application * path:/");
        }
        lines.addAll(lines());
        return String.join("\n", lines) + '\n';
    }

    /** The clients in the rules; each once, in the order of the rules. */
    public List<String> clients() {
        return Stream.concat(rules.stream().map(AccessRule::clients), pathRules().map(PathRule::clients))
                .flatMap(List::stream).distinct().toList();
    }

    /** The valid names of agents in the rules, except {@value AccessRule#DEFAULT_AGENT}; sorted. */
    public List<String> agents() {
        return clients().stream().filter(client -> client.startsWith(AccessRule.AGENT))
                .map(client -> client.substring(AccessRule.AGENT.length()))
                .filter(name -> AccessRule.isAgent(name) && !name.equals(AccessRule.DEFAULT_AGENT)).sorted()
                .toList();
    }
}
