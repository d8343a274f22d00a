package dev.synod.node.access;

import dev.synod.node.tls.Teams;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
        this.closed = Stream.concat(separate.stream(), teams.closed().stream())
                .filter(own -> !own.equals(SHARED)).collect(Collectors.toUnmodifiableSet());
        this.hasSeparate = !separate.isEmpty() || !closed.isEmpty();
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

    /** Whether the client is an agent of a separate team. */
    boolean isSeparate(Caller caller) {
        String own = caller.namespace().isEmpty() ? null : synodNamespace(caller);
        return own != null && !own.isEmpty();
    }

    private @Nullable String synodNamespace(Caller agent) {
        return teams.synodNamespace(agent.namespace(), agent.name().substring(AGENT.length()));
    }

    /** The rights of an agent with a Kubernetes namespace in its certificate. */
    private Rights ofTeam(Caller agent) {
        Rights rights = known.get(agent);
        if (rights != null) {
            return rights;
        }
        String own = synodNamespace(agent);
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
