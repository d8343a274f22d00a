package dev.synod.node.access;

import dev.synod.node.tls.Teams;
import java.util.HashMap;
import java.util.Map;

/** The rights of teams under one set of rules and one list of teams. Used on the event loop. */
final class TeamRights {
    private static final String AGENT = "agent:";

    private final Rules rules;
    private final Teams teams;
    /** Has at most one entry for each line of the list. */
    private final Map<Caller, Rights> known = new HashMap<>();

    TeamRights(Rules rules, Teams teams) {
        this.rules = rules;
        this.teams = teams;
    }

    Teams teams() {
        return teams;
    }

    /** Whether these rights come from those rules. */
    boolean follow(Rules current) {
        return rules == current;
    }

    /** The rights of any client. */
    Rights of(Caller caller) {
        if (caller.namespace().isEmpty()) {
            return caller.key() == Caller.MEMBER.key() ? Rights.ALL : rules.of(caller);
        }
        return ofTeam(caller);
    }

    /** The rights of an agent with a Kubernetes namespace in its certificate. */
    private Rights ofTeam(Caller agent) {
        Rights rights = known.get(agent);
        if (rights != null) {
            return rights;
        }
        String own = teams.synodNamespace(agent.namespace(), agent.name().substring(AGENT.length()));
        if (own == null) {
            return Rights.NONE;
        }
        rights = rules.ofTeam(agent, own);
        known.put(agent, rights);
        return rights;
    }
}
