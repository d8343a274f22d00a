package dev.synod.member;

import dev.synod.state.Growth;
import dev.synod.state.Limits;
import dev.synod.state.StateMachine;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps space for each separate team, whatever the others store first. Three eighths of the space for values
 * are divided equally among the teams. The rest is free for all, so one team can still use most of that
 * space. All sizes are bytes of memory, because only these are counted for each namespace.
 */
final class TeamShares {
    private static final long ADD_UP_NANOS = 100_000_000;

    private final MemberContext context;
    /** What the commands add that are proposed, and not yet applied. */
    private final TreeMap<String, Long> underWay = new TreeMap<>();
    private Set<String> teams = new TreeSet<>();
    private long kept;
    private long addUpAtNanos = Long.MIN_VALUE;

    TeamShares(MemberContext context) {
        this.context = context;
    }

    /** Sets the Synod namespaces of the teams. */
    void set(Set<String> namespaces) {
        teams = new TreeSet<>(namespaces);
    }

    int count() {
        return teams.size();
    }

    /** A lone team gets no more than one of two, because other clients need space too. */
    long share() {
        long forValues = Admission.forValues(Limits.memoryMax(context.state().bytesMax()));
        return forValues / 8 * 3 / Math.max(2, count());
    }

    /** Counts a command that was admitted, or with a sign of -1, one that is no longer under way. */
    void countUnderWay(Growth growth, int sign) {
        for (String namespace : growth.namespaces()) {
            underWay.merge(namespace, sign * growth.memoryBytes(), Long::sum);
            underWay.remove(namespace, 0L);
        }
    }

    private long unused(String team) {
        StateMachine state = context.state();
        return Math.max(0, share() - state.memoryBytesOf(team) - state.storeMemoryBytesOf(team)
                - underWay.getOrDefault(team, 0L));
    }

    /** Whether a command adds only to teams, and fits into what is left of the share of each. */
    boolean covers(Growth growth) {
        for (String team : growth.namespaces()) {
            if (!teams.contains(team) || growth.memoryBytes() > unused(team)) {
                return false;
            }
        }
        return !growth.namespaces().isEmpty();
    }

    /**
     * What is kept for the teams. A command may use what is left for its own namespace, unless it has
     * several, whose parts are not known.
     */
    long keptFrom(List<String> namespaces) {
        String own = namespaces.size() == 1 ? namespaces.getFirst() : "";
        long sum = 0;
        for (String team : teams) {
            sum += team.equals(own) ? 0 : unused(team);
        }
        return sum;
    }

    /** What was kept for all teams a moment ago. It is too expensive to add up in each step. */
    long keptLately() {
        if (context.nowNanos() >= addUpAtNanos) {
            addUpAtNanos = context.nowNanos() + ADD_UP_NANOS;
            kept = keptFrom(List.of());
        }
        return kept;
    }

    /** The most data that fits into this much memory. */
    static long dataIn(long memoryBytes) {
        return memoryBytes / 4 * 3;
    }
}
