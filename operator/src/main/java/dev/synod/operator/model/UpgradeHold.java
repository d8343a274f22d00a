package dev.synod.operator.model;

import dev.synod.crd.Agents.Allowed;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.spec.AccessPolicy;
import io.fabric8.kubernetes.api.model.ConfigMap;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes two states that release 0.11.0 has stored, and that no spec describes: teams without a Synod
 * namespace, and a port that is open despite the rules. Ending either would take names from applications
 * that run. So the state stays as it is, and the members keep their image, until a user changes the spec.
 */
public final class UpgradeHold {
    private UpgradeHold() {}

    /** Whether no team may be added or changed. The teams switch together, so none shuts out another. */
    public static boolean keepsTeams(CoordinationClusterSpec spec, Collection<Allowed> listed) {
        return sharing(listed).anyMatch(team -> lacksField(spec, team));
    }

    private static Stream<String> sharing(Collection<Allowed> listed) {
        return listed.stream().filter(line -> line.synodNamespace() == null).map(Allowed::namespace);
    }

    private static boolean lacksField(CoordinationClusterSpec spec, String team) {
        return spec.agents().allowed(team).filter(entry -> entry.synodNamespace() == null).isPresent();
    }

    /**
     * The Synod namespaces of removed teams, which a team without its own could reach without a rule.
     *
     * @param owned the Synod namespaces that teams have had
     */
    public static List<String> reserved(List<Allowed> listed, Stream<String> owned) {
        if (sharing(listed).findAny().isEmpty()) {
            return List.of();
        }
        return owned.filter(name -> !name.equals(TeamChoice.DEFAULT))
                .filter(name -> listed.stream().noneMatch(team -> name.equals(team.synodNamespace())))
                .distinct().toList();
    }

    /** What to set for the listed teams; empty if each has a Synod namespace. */
    public static Optional<String> ofTeams(CoordinationClusterSpec spec, Collection<Allowed> listed) {
        boolean waits = keepsTeams(spec, listed);
        List<String> teams = sharing(listed).filter(team -> !waits || lacksField(spec, team)).toList();
        if (teams.isEmpty()) {
            return Optional.empty();
        }
        String message = """
                these teams have no Synod namespace of their own: %s. Set synodNamespace in their entries of \
                spec.agents.allow. A team keeps its values with the Synod namespace in \
                status.agent.synodNamespace of its binding, and needs rules for all others that it uses. \
                Until each has the field, no team is added or changed. See docs/operate/upgrade.md"""
                .formatted(Teams.named(teams, ", "));
        return Optional.of(message);
    }

    /**
     * Whether the stored rules are those of the spec, but leave the port without rules open.
     *
     * @param stored reads the ConfigMap with the rules; called only if one port has no rules
     */
    public static boolean keepsPortOpen(CoordinationClusterSpec spec, Supplier<@Nullable ConfigMap> stored) {
        AccessPolicy policy = AccessObjects.policy(spec);
        String open;
        if (policy.rules().isEmpty() && policy.zookeeper() != null) {
            open = policy.file().replace("application * *\n", "* * *\n").replace("mode names audit\n", "");
        } else if (policy.exists() && policy.zookeeper() == null
                && spec.sidecar().ports().zookeeper() != null) {
            open = policy.file() + "* * path:/\nanonymous * path:/\n";
        } else {
            return false;
        }
        return Optional.ofNullable(stored.get()).map(ConfigMap::getData)
                .filter(data -> open.equals(data.get(AccessObjects.RULES))).isPresent();
    }

    /** What to set for a port that is kept open. */
    public static String ofPort(CoordinationClusterSpec spec) {
        return spec.access().rules().isEmpty() ? """
                keys, locks and elections are open to all clients, and any change of spec.access closes \
                them. Set spec.access.rules to the rules that their clients need, or keep them open to \
                clients outside teams with [{clients: ["*"], verbs: ["*"], namespace: "*"}]""" : """
                ZooKeeper's port is open to all clients, and any change of spec.access closes it. Set \
                spec.access.zookeeper.rules to the rules that its clients need, or keep it open to \
                clients outside teams with \
                [{clients: ["*", anonymous], verbs: [read, write], paths: [/]}]""";
    }
}
