package dev.synod.operator.model;

import dev.synod.crd.Agents;
import dev.synod.crd.Agents.Allowed;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.spec.AccessRule;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides the Synod namespace of each team. If it changed by itself, old and new pods would both lead, and
 * the values of the team would be hidden. So it is the first of these:
 *
 * <ol>
 *   <li>{@code synodNamespace} of its entry.
 *   <li>What the team has had before.
 *   <li>The name of its Kubernetes namespace, or {@code team.NAME} if others use that name, or may use it.
 * </ol>
 *
 * <p>If a team may expect other names than those of the last step, it waits until its entry has the field.
 */
public final class TeamChoice {
    /** The Synod namespace of a request that names none. Members never reserve it for a team. */
    static final String DEFAULT = "default";

    private static final int NAME_MAX = 63;

    private final CoordinationClusterSpec spec;
    private final String ofAgents;
    private final Map<String, Optional<String>> known;
    private final Set<String> forgotten;
    private final Origin origin;
    /** By team that waits for the field, its likely values. */
    private final Map<String, String> undecided = new TreeMap<>();

    /** Whether a cluster has the data of an earlier one. */
    public enum Origin {
        /** It has started empty. */
        EMPTY,
        /** A restore or an adoption of volumes has not ended yet. */
        PENDING,
        /** It was restored or recovered, or has adopted volumes. */
        EARLIER
    }

    private TeamChoice(CoordinationClusterSpec spec, String ofAgents, Map<String, Optional<String>> known,
            Set<String> forgotten, Origin origin) {
        this.spec = spec;
        this.ofAgents = ofAgents;
        this.known = known;
        this.forgotten = forgotten;
        this.origin = origin;
    }

    /**
     * Decides for all entries of the spec.
     *
     * @param ofAgents the Synod namespace of the agents beside the cluster
     * @param known all teams that the members have ever accepted, as in the {@link TeamRecord}
     * @param forgotten the teams that may have data from an earlier cluster, in an unknown Synod namespace
     */
    public static Teams of(CoordinationClusterSpec spec, String ofAgents, Map<String, Optional<String>> known,
            Set<String> forgotten, Origin origin) {
        TeamChoice choice = new TeamChoice(spec, ofAgents, known, forgotten, origin);
        List<Allowed> accepted = choice.accepted();
        Set<Allowed> fromSpec =
                Set.copyOf(new TeamChoice(spec, ofAgents, Map.of(), Set.of(), Origin.EMPTY).accepted());
        List<Allowed> notInSpec = accepted.stream().filter(team -> !fromSpec.contains(team)).toList();
        return new Teams(new Agents(accepted), notInSpec, choice.undecided, List.of());
    }

    private List<Allowed> accepted() {
        Set<String> taken = new HashSet<>(List.of(DEFAULT, spec.sidecar().namespace(), ofAgents));
        spec.agents().allow().stream().map(Allowed::synodNamespace).filter(Objects::nonNull)
                .forEach(taken::add);
        known.values().forEach(own -> own.ifPresent(taken::add));
        List<Allowed> accepted = new ArrayList<>();
        for (Allowed entry : spec.agents().allow()) {
            Optional.ofNullable(entry.synodNamespace())
                    .or(() -> known.getOrDefault(entry.namespace(), Optional.empty()))
                    .or(() -> choose(entry, taken))
                    .ifPresent(own -> accepted.add(new Allowed(entry.namespace(), entry.agent(), own)));
        }
        return accepted;
    }

    /** Chooses a Synod namespace, and adds it to the taken ones; empty if the team has to wait. */
    private Optional<String> choose(Allowed entry, Set<String> taken) {
        String team = entry.namespace();
        // A recorded team without a Synod namespace may have left its values in any.
        boolean mayBeUsed = known.containsValue(Optional.empty());
        String name = mayBeUsed || taken.contains(team) ? dotted(team, taken) : team;
        if (known.containsKey(team)) {
            undecided.put(team, """
                    %s has had no Synod namespace of its own: use the one that has its values, usually %s, \
                    or else %s""".formatted(team, ofAgents, name));
        } else if (forgotten.contains(team)) {
            if (origin == Origin.EARLIER) {
                undecided.put(team, """
                        the cluster has restored data, but no record of %s: use the Synod namespace that it \
                        has had, usually %s, or %s if it has shared its names with other teams"""
                        .formatted(team, name, ofAgents));
            }
        } else if (!taken.contains(team) && isGivenToOthers(team, entry)) {
            // The team would get all rights on names that others use, only because of its own name.
            undecided.put(team, """
                    a rule gives others names in %s: use %1$s if these are the names of that team, or else \
                    %s""".formatted(team, dotted(team, taken)));
        } else {
            taken.add(name);
            return Optional.of(name);
        }
        return Optional.empty();
    }

    /** No Kubernetes namespace has a dot, so no later team has such a name as its first choice. */
    private static String dotted(String team, Set<String> taken) {
        String name = shortened("team." + team);
        for (int attempt = 2; taken.contains(name); attempt++) {
            name = shortened("team" + attempt + "." + team);
        }
        return name;
    }

    private boolean isGivenToOthers(String name, Allowed entry) {
        String client = AccessRule.AGENT + entry.agent();
        return spec.access().rules().stream().anyMatch(rule -> rule.namespace().equals(name)
                && rule.clients().stream().anyMatch(other -> !other.equals(client)));
    }

    /** The hash keeps two long names apart, in whatever order their entries are. */
    private static String shortened(String name) {
        String hash = "." + HexFormat.of().toHexDigits(name.hashCode());
        return name.length() <= NAME_MAX ? name : name.substring(0, NAME_MAX - hash.length()) + hash;
    }
}
