package dev.synod.node.tls;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The Kubernetes namespaces whose agents a member accepts.
 *
 * @param agents the Synod namespace of each accepted certificate
 */
public record Teams(Map<Agent, String> agents) {
    /** No agent of another Kubernetes namespace is accepted. */
    public static final Teams NONE = new Teams(Map.of());

    private static final Pattern LINE =
            Pattern.compile("([^\\s,-][^\\s,]*)\\s+([^\\s,]+)\\s+([A-Za-z0-9._-]{1,63})");

    /** The Kubernetes namespace and the name in the certificate of an agent. */
    public record Agent(String namespace, String name) {}

    /** Copies the map. */
    public Teams {
        agents = Map.copyOf(agents);
    }

    /**
     * Reads lines {@code NAMESPACE NAME SYNOD-NAMESPACE}. An invalid line admits nobody, and neither do lines
     * that disagree about the Synod namespace of a team.
     *
     * @param ignored receives the reason for each line that admits nobody
     */
    public static Teams parse(List<String> lines, Consumer<String> ignored) {
        Map<Agent, String> agents = new HashMap<>();
        Map<String, String> byTeam = new HashMap<>();
        Set<String> disputed = new HashSet<>();
        for (int i = 0; i < lines.size(); i++) {
            Matcher line = LINE.matcher(lines.get(i).strip());
            if (line.matches()) {
                String team = line.group(1);
                String own = line.group(3);
                agents.put(new Agent(team, line.group(2)), own);
                if (!byTeam.computeIfAbsent(team, _ -> own).equals(own) && disputed.add(team)) {
                    ignored.accept("the lines of %s disagree about its Synod namespace".formatted(team));
                }
            } else if (!lines.get(i).isBlank()) {
                ignored.accept("""
                        line %s is invalid; allowed: NAMESPACE NAME SYNOD-NAMESPACE, the last one with 1 \
                        to 63 characters of [A-Za-z0-9._-]""".formatted(i + 1));
            }
        }
        agents.keySet().removeIf(agent -> disputed.contains(agent.namespace()));
        return new Teams(agents);
    }

    /** The Synod namespace of an agent; null if it is not accepted. */
    public @Nullable String synodNamespace(String namespace, String name) {
        return agents.get(new Agent(namespace, name));
    }

    /** The Synod namespaces that keep the teams separate. */
    public Set<String> separate() {
        return Set.copyOf(agents.values());
    }
}
