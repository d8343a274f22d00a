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
 *   <li>None, if a rule names the team for the shared Synod namespace: it shares locks with others there.
 *   <li>The name of its Kubernetes namespace, or {@code team.NAME} if others use that name.
 * </ol>
 */
public final class TeamChoice {
    /** The Synod namespace of a request that names none. Members never reserve it for a team. */
    private static final String DEFAULT = "default";
    private static final int NAME_MAX = 63;

    private final CoordinationClusterSpec spec;
    private final Situation situation;
    private final Map<String, Allowed> listed;
    private final Map<String, Optional<String>> known;
    /** The teams without their own Synod namespace. */
    private final Set<String> sharing = new HashSet<>();
    /** By team, why the value in its entry is not applied. */
    private final Map<String, String> delays = new TreeMap<>();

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
            Map<String, Optional<String>> known) {
        this.spec = spec;
        this.situation = situation;
        this.listed = listed;
        this.known = known;
    }

    /**
     * Decides for all entries of the spec.
     *
     * @param listed the teams that the members accept so far
     * @param known all teams that they have ever accepted, as in the {@link TeamRecord}
     */
    public static Teams of(CoordinationClusterSpec spec, Situation situation, Map<String, Allowed> listed,
            Map<String, Optional<String>> known) {
        TeamChoice choice = new TeamChoice(spec, situation, listed, known);
        List<Allowed> accepted = choice.accepted();
        Situation fresh = new Situation(situation.shared(), Map.of(), true, true);
        Set<Allowed> fromSpec = Set.copyOf(new TeamChoice(spec, fresh, Map.of(), Map.of()).accepted());
        List<Allowed> notInSpec = accepted.stream().filter(team -> team.synodNamespace() != null
                && !fromSpec.contains(team) && !choice.delays.containsKey(team.namespace())).toList();
        return new Teams(new Agents(accepted), List.copyOf(choice.delays.values()), notInSpec);
    }

    private List<Allowed> accepted() {
        spec.agents().allow().stream().filter(this::shares).map(Allowed::namespace).forEach(sharing::add);
        // A team whose change is delayed still shares its names, which can delay others.
        for (int before = -1; before != sharing.size();) {
            before = sharing.size();
            Set<String> inUse = usedBySharingTeams();
            spec.agents().allow().forEach(entry -> delayIfHarmful(entry, inUse));
        }
        Set<String> taken = usedBySharingTeams();
        taken.addAll(List.of(DEFAULT, spec.sidecar().namespace(), situation.shared()));
        spec.agents().allow().stream().map(Allowed::synodNamespace).filter(Objects::nonNull)
                .forEach(taken::add);
        known.values().forEach(own -> own.ifPresent(taken::add));
        List<Allowed> accepted = new ArrayList<>();
        spec.agents().allow().forEach(entry -> line(entry, taken).ifPresent(accepted::add));
        return accepted;
    }

    private boolean shares(Allowed entry) {
        if (entry.synodNamespace() != null) {
            return false;
        }
        return known.containsKey(entry.namespace())
                ? ownOf(entry) == null
                : spec.access().rules().stream().anyMatch(rule -> rule.namespace().equals(situation.shared())
                        && rule.clients().contains(AccessRule.AGENT + entry.agent()));
    }

    /** The Synod namespace that a team has had so far; null if it is new, or has had none. */
    private @Nullable String ownOf(Allowed entry) {
        return known.getOrDefault(entry.namespace(), Optional.empty()).orElse(null);
    }

    private Set<String> usedBySharingTeams() {
        Set<String> used = new HashSet<>();
        Map<String, Set<String>> bound = Objects.requireNonNullElseGet(situation.bound(), HashMap::new);
        for (String team : sharing) {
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
        boolean isHarmless = asked.equals(DEFAULT) || (situation.allReadRules()
                && !spec.access().rules().isEmpty() && spec.access().mode() != Access.Mode.Audit);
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
            // A new team, or a new name, would have all rights at a member that lacks the rules of the spec.
            return situation.allReadRules()
                    ? Optional.of(new Allowed(team, entry.agent()))
                    : Optional.ofNullable(listed.get(team)).map(line -> new Allowed(team, line.agent()));
        }
        String own = entry.synodNamespace() == null || delays.containsKey(team)
                ? ownOf(entry)
                : entry.synodNamespace();
        if (own == null && entry.synodNamespace() == null && !lacksBindings()) {
            own = unused(entry, taken);
            taken.add(own);
        }
        return own == null ? Optional.empty() : Optional.of(new Allowed(team, entry.agent(), own));
    }

    /** No Kubernetes namespace has a dot, so no later team has such a name as its first choice. */
    private String unused(Allowed entry, Set<String> taken) {
        String name = entry.namespace();
        for (int attempt = 1; taken.contains(name) || isGivenToOthers(name, entry); attempt++) {
            name = shortened((attempt == 1 ? "team." : "team" + attempt + ".") + entry.namespace());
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
