package dev.synod.member;

import java.util.Collection;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Decides whether a member has room for a new agent. The voters together accept only as many agents as fit
 * into all voters but one, so that the agents of a failed voter find a place and keep their sessions.
 *
 * <ol>
 *   <li>Voters report their {@link Load} to each other. A member counts each other voter with the reported
 *   agents, but with at least as many as it has itself, because the others accept new agents at the same
 *   time. So with three even voters, each accepts two thirds of its limit.
 *   <li>A voter that has fallen silent still counts for 30 s, while its agents move. Then the others use
 *   their whole limit. When it returns, it accepts only as many new agents as the others leave room for.
 *   <li>A cluster that was full stays full for 30 s. Agents on their way to another member are counted
 *   nowhere, and the refused ones would otherwise take their places.
 * </ol>
 *
 * <p>An agent that was served before needs no room, and is bound only by the limit of its next member.
 */
public final class AgentRoom {
    private static final long SECOND_NANOS = 1_000_000_000;
    /** Enough for all agents of a failed voter to move. */
    private static final long MOVE_NANOS = 30 * SECOND_NANOS;
    /** More than two intervals of {@link #review}. For this long, an agent that moves may count twice. */
    private static final long STALE_NANOS = 5 * SECOND_NANOS;
    /** No agent moves because another member has up to a twentieth fewer agents than its own. */
    private static final int UNEVEN_DIVISOR = 20;

    /**
     * What a member reports to the others.
     *
     * @param limit the most agents that it serves
     * @param wasFull whether it has seen a full cluster in the last 30 s. A member that has just started
     *     cannot know that
     */
    public record Load(int agents, int limit, boolean wasFull) {}

    private record Report(Load load, long atNanos) {}

    private final int limit;
    private final TreeMap<UUID, Report> others = new TreeMap<>();
    private long fullSinceNanos;
    private boolean isFullNow;
    private long wasFullNanos;
    private boolean wasEverFull;

    /** @param limit the most agents that this member serves */
    public AgentRoom(int limit) {
        this.limit = limit;
    }

    /** Sets the other voters; none for an observer. A new one counts at once, also before it reports. */
    public void configured(Collection<UUID> otherVoters, long nowNanos) {
        others.keySet().retainAll(otherVoters);
        otherVoters
                .forEach(voter -> others.putIfAbsent(voter, new Report(new Load(0, limit, false), nowNanos)));
    }

    /** Records the load of a peer. Those of observers are ignored. */
    public void reported(UUID peer, Load load, long nowNanos) {
        others.replace(peer, new Report(load, nowNanos));
    }

    /** Notes whether the cluster is full. Call it every two seconds, and then report the {@link #load}. */
    public void review(int agents, long nowNanos) {
        int fewest = agents;
        for (Report report : others.values()) {
            fewest = nowNanos - report.atNanos < STALE_NANOS ? Math.min(fewest, report.load.agents) : fewest;
        }
        fullSinceNanos = isFullNow ? fullSinceNanos : nowNanos;
        isFullNow = !others.isEmpty() && exceeds(agents, fewest + 1, STALE_NANOS, nowNanos);
        if (isFullNow && nowNanos - fullSinceNanos > STALE_NANOS) {
            wasEverFull = true;
            wasFullNanos = nowNanos;
        }
    }

    /** The load of this member with these agents. */
    public Load load(int agents, long nowNanos) {
        return new Load(agents, limit, wasFull(nowNanos));
    }

    /**
     * Whether a new agent must be refused.
     *
     * @param agents the agents of this member, including the new one
     */
    public boolean isFull(int agents, long nowNanos) {
        for (Report report : others.values()) {
            if (report.load.wasFull && nowNanos - report.atNanos < STALE_NANOS) {
                return true;
            }
        }
        return agents > limit || wasFull(nowNanos) || exceeds(agents, agents, MOVE_NANOS, nowNanos);
    }

    /** Whether it is known that no other voter has clearly fewer agents than this member has. */
    public boolean isEven(int agents, long nowNanos) {
        for (Report report : others.values()) {
            if (nowNanos - report.atNanos >= STALE_NANOS || isClearlyFewer(report.load.agents, agents)) {
                return false;
            }
        }
        return !others.isEmpty();
    }

    /** A small difference does not count, because agents would move back and forth to even it out. */
    public static boolean isClearlyFewer(int agents, int than) {
        return than - agents > 1 + than / UNEVEN_DIVISOR;
    }

    private boolean wasFull(long nowNanos) {
        return wasEverFull && nowNanos - wasFullNanos < MOVE_NANOS;
    }

    /** Whether there are too many agents if each voter with a recent report has {@code least} or more. */
    private boolean exceeds(int agents, int least, long ageNanosMax, long nowNanos) {
        long total = Math.max(agents, least);
        int lowestLimit = limit;
        for (Report report : others.values()) {
            if (nowNanos - report.atNanos < ageNanosMax) {
                total += Math.max(report.load.agents, least);
                lowestLimit = Math.min(lowestLimit, report.load.limit);
            }
        }
        return total > (long) Math.max(1, others.size()) * lowestLimit;
    }
}
