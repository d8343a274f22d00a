package dev.synod.node.access;

import dev.synod.node.tls.Teams;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The rights of teams under one set of rules and one list of teams. Used on the event loop. */
final class TeamRights {
    /** Teams that are not separate live here, so a separate team that chooses it has asked to share it. */
    private static final String SHARED = "default";
    private static final String AGENT = "agent:";

    private final Rules rules;
    private final Teams teams;
    private final boolean hasSeparate;
    private final Set<String> closed;
    /** Has at most one entry for each line of the list. */
    private final Map<Caller, Rights> known = new HashMap<>();

    TeamRights(Rules rules, Teams teams) {
        Set<String> separate = teams.separate();
        this.rules = rules;
        this.teams = teams;
        this.hasSeparate = !separate.isEmpty();
        this.closed =
                separate.stream().filter(own -> !own.equals(SHARED)).collect(Collectors.toUnmodifiableSet());
    }

    Teams teams() {
        return teams;
    }

    /** Whether these rights come from those rules. */
    boolean follow(Rules current) {
        return rules == current;
    }

    /** The rights of an agent with a Kubernetes namespace in its certificate. */
    Rights of(Caller agent) {
        Rights rights = known.get(agent);
        if (rights != null) {
            return rights;
        }
        String own = teams.synodNamespace(agent.namespace(), agent.name().substring(AGENT.length()));
        if (own == null) {
            return Rights.NONE;
        }
        if (!own.isEmpty()) {
            rights = rules.ofSeparate(agent, own);
        } else {
            rights = hasSeparate ? rules.ofNeighbour(agent, closed) : rules.of(agent);
        }
        known.put(agent, rights);
        return rights;
    }
}
