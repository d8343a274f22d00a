package dev.synod.operator.model;

import dev.synod.crd.Access;
import dev.synod.crd.Agents;
import dev.synod.crd.Agents.Allowed;
import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.spec.AccessRule;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides the Synod namespace of each team. If it changed by itself, old and new pods would both lead, and
 * the values of the team would be hidden. So it is the first of these:
 *
 * <ol>
 *   <li>{@code synodNamespace} of its entry, as soon as that cuts nobody off.
 *   <li>What the team has had before. For a team of release 0.10.0, that is none.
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
    private final Situation situation;
    private final Map<String, Allowed> listed;
    private final Map<String, Optional<String>> known;
    private final Set<String> forgotten;
    private final Origin origin;
    /** The teams without their own Synod namespace. */
    private final Set<String> sharing = new HashSet<>();
    /** Those of them that were removed. Their values are still there, and they may return. */
    private final Set<String> absent = new HashSet<>();
    /** By team, why the value in its entry is not applied. */
    private final Map<String, String> delays = new TreeMap<>();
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

    /**
     * What a pass knows about the cluster.
     *
     * @param shared the Synod namespace of the teams that have none of their own
     * @param bound by team, the Synod namespaces that its bindings ask for; null if they are not known now
     * @param allSeparate whether each member is known to accept separate teams
     * @param allReadRules whether each member reads the rules of the spec
     */
    public record Situation(String shared, @Nullable Map<String, Set<String>> bound, boolean allSeparate,
            boolean allReadRules) {}

    private TeamChoice(CoordinationClusterSpec spec, Situation situation, Map<String, Allowed> listed,
            Map<String, Optional<String>> known, Set<String> forgotten, Origin origin) {
        this.spec = spec;
        this.situation = situation;
        this.listed = listed;
        this.known = known;
        this.forgotten = forgotten;
        this.origin = origin;
    }

    /**
     * Decides for all entries of the spec.
     *
     * @param listed the teams that the members accept so far
     * @param known all teams that they have ever accepted, as in the {@link TeamRecord}
     * @param forgotten the teams that may have data from an earlier cluster, in an unknown Synod namespace
     */
    public static Teams of(CoordinationClusterSpec spec, Situation situation, Map<String, Allowed> listed,
            Map<String, Optional<String>> known, Set<String> forgotten, Origin origin) {
        TeamChoice choice = new TeamChoice(spec, situation, listed, known, forgotten, origin);
        List<Allowed> accepted = choice.accepted();
        Situation fresh = new Situation(situation.shared(), Map.of(), true, true);
        Set<Allowed> fromSpec = Set
                .copyOf(new TeamChoice(spec, fresh, Map.of(), Map.of(), Set.of(), Origin.EMPTY).accepted());
        List<Allowed> notInSpec = accepted.stream().filter(team -> team.synodNamespace() != null
                && !fromSpec.contains(team) && !choice.delays.containsKey(team.namespace())).toList();
        return new Teams(new Agents(accepted), List.copyOf(choice.delays.values()), notInSpec,
                choice.undecided, List.of());
    }

    private List<Allowed> accepted() {
        spec.agents().allow().stream().filter(this::shares).map(Allowed::namespace).forEach(sharing::add);
        known.entrySet().stream().filter(team -> team.getValue().isEmpty()).map(Map.Entry::getKey)
                .filter(team -> spec.agents().allowed(team).isEmpty()).forEach(absent::add);
        // A team whose change is delayed still shares its names, which can delay others.
        for (int before = -1; before != sharing.size();) {
            before = sharing.size();
            Set<String> inUse = usedBy(sharing);
            spec.agents().allow().forEach(entry -> delayIfHarmful(entry, inUse));
        }
        Set<String> taken = usedBy(sharing);
        taken.addAll(usedBy(absent));
        taken.addAll(List.of(DEFAULT, spec.sidecar().namespace(), situation.shared()));
        spec.agents().allow().stream().map(Allowed::synodNamespace).filter(Objects::nonNull)
                .forEach(taken::add);
        known.values().forEach(own -> own.ifPresent(taken::add));
        List<Allowed> accepted = new ArrayList<>();
        spec.agents().allow().forEach(entry -> line(entry, taken).ifPresent(accepted::add));
        return accepted;
    }

    private boolean shares(Allowed entry) {
        return entry.synodNamespace() == null && known.containsKey(entry.namespace()) && ownOf(entry) == null;
    }

    /** The Synod namespace that a team has had so far; null if it is new, or has had none. */
    private @Nullable String ownOf(Allowed entry) {
        return known.getOrDefault(entry.namespace(), Optional.empty()).orElse(null);
    }

    private Set<String> usedBy(Set<String> teams) {
        Set<String> used = new HashSet<>();
        Map<String, Set<String>> bound = Objects.requireNonNullElseGet(situation.bound(), HashMap::new);
        for (String team : teams) {
            used.add(situation.shared());
            used.addAll(bound.getOrDefault(team, Set.of()));
        }
        return used;
    }

    /** Whether teams without their own Synod namespace may use one that the operator does not know of. */
    private boolean lacksBindings() {
        return situation.bound() == null && !sharing.isEmpty();
    }

    private void delayIfHarmful(Allowed entry, Set<String> inUse) {
        String team = entry.namespace();
        String asked = entry.synodNamespace();
        if (asked == null || asked.equals(ownOf(entry)) || delays.containsKey(team)) {
            return;
        }
        boolean hasShared = known.containsKey(team) && ownOf(entry) == null;
        // With enforced rules, the others have only what a rule gives them, and they keep that.
        boolean isHarmless = asked.equals(DEFAULT) || (situation.allReadRules() && enforcesRules());
        if (hasShared && listed.containsKey(team) && !situation.allSeparate()) {
            delays.put(team, "%s gets %s when all members respond, and run release 0.11.0 or later"
                    .formatted(team, asked));
        } else if (!isHarmless && inUse.contains(asked)) {
            delays.put(team, """
                    %s gets %s when the other teams that use it have a synodNamespace too, because they \
                    would lose their access""".formatted(team, asked));
        } else if (!isHarmless && lacksBindings()) {
            delays.put(team, "%s gets %s when the operator has read the bindings".formatted(team, asked));
        }
        if (hasShared && delays.containsKey(team)) {
            sharing.add(team);
        }
    }

    /** What the members are to accept for an entry; empty if the team has to wait. */
    private Optional<Allowed> line(Allowed entry, Set<String> taken) {
        String team = entry.namespace();
        if (sharing.contains(team)) {
            // A team that returns, or a new name, would have all rights at a member that lacks the rules.
            return situation.allReadRules()
                    ? Optional.of(new Allowed(team, entry.agent()))
                    : Optional.ofNullable(listed.get(team)).map(line -> new Allowed(team, line.agent()));
        }
        String own = entry.synodNamespace() == null || delays.containsKey(team)
                ? ownOf(entry)
                : entry.synodNamespace();
        if (own == null && entry.synodNamespace() == null && !lacksBindings()) {
            own = ofNewTeam(entry, taken);
        }
        return own == null ? Optional.empty() : Optional.of(new Allowed(team, entry.agent(), own));
    }

    /** Chooses a Synod namespace, and adds it to the taken ones; null if the team has to wait. */
    private @Nullable String ofNewTeam(Allowed entry, Set<String> taken) {
        String team = entry.namespace();
        // Without enforced rules, the code of a team that is not separate can use any Synod namespace.
        boolean hasOldTeams = !sharing.isEmpty() || !absent.isEmpty();
        boolean mayBeUsed = hasOldTeams && (!enforcesRules() || givesAllNamesToOldTeams());
        String name = mayBeUsed || taken.contains(team) ? dotted(team, taken) : team;
        if (forgotten.contains(team)) {
            if (origin == Origin.EARLIER) {
                undecided.put(team, """
                        the cluster has restored data, but no record of %s: use the Synod namespace that it \
                        has had, usually %s if it is from release 0.10.0, or else %s"""
                        .formatted(team, situation.shared(), name));
            }
        } else if (isNamedForShared(entry)) {
            undecided.put(team, """
                    a rule gives %s names in %s: use %2$s to share all names there, or %s to have its own"""
                    .formatted(team, situation.shared(), name));
        } else if (!taken.contains(team) && isGivenToOthers(team, entry)) {
            // The team would get all rights on names that others use, only because of its own name.
            undecided.put(team, """
                    a rule gives others names in %s: use %1$s if these are the names of that team, or else \
                    %s""".formatted(team, dotted(team, taken)));
        } else {
            taken.add(name);
            return name;
        }
        return null;
    }

    private boolean enforcesRules() {
        return !spec.access().rules().isEmpty() && spec.access().mode() != Access.Mode.Audit
                && spec.access().rules().stream().noneMatch(AccessObjects::opensAll);
    }

    private boolean givesAllNamesToOldTeams() {
        Set<String> clients = new HashSet<>(List.of("*"));
        absent.forEach(team -> clients.add(AccessRule.AGENT + team));
        spec.agents().allow().stream().filter(entry -> sharing.contains(entry.namespace()))
                .forEach(entry -> clients.add(AccessRule.AGENT + entry.agent()));
        return spec.access().rules().stream().filter(rule -> rule.namespace().equals("*"))
                .anyMatch(rule -> rule.clients().stream().anyMatch(clients::contains));
    }

    /** No Kubernetes namespace has a dot, so no later team has such a name as its first choice. */
    private static String dotted(String team, Set<String> taken) {
        String name = shortened("team." + team);
        for (int attempt = 2; taken.contains(name); attempt++) {
            name = shortened("team" + attempt + "." + team);
        }
        return name;
    }

    /** In release 0.10.0, such a rule meant that the team shares locks with others there. */
    private boolean isNamedForShared(Allowed entry) {
        return spec.access().rules().stream().filter(rule -> rule.namespace().equals(situation.shared()))
                .anyMatch(rule -> rule.clients().contains(AccessRule.AGENT + entry.agent())
                        || (!sharing.isEmpty() && rule.clients().contains("*")));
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
