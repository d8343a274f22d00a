package dev.synod.simulation.agents;

import dev.synod.agent.LinkTimes;

/** What goes wrong in a run with agents. */
public enum Theme {
    /** Members, agents, applications and their connections have faults that come and go. */
    ALL_FAULTS,
    /** A minority of the members stays bad, nothing else fails, and the timing is the default. */
    MINORITY,
    /** The cluster works with the default timing, but names, addresses and the links of agents fail. */
    REACH,
    /** Agents run an HTTP job with the default timing, through outages, handovers and rollouts. */
    JOBS,
    /** Replicas of a group come and go, under the faults of {@link #ALL_FAULTS}. */
    GROUPS,
    /** A group with the default timing has one change or fault at a time, and comes to rest after each. */
    BALANCE,
    /** Crowds take sets of locks and bind keys, at sidecars with small limits. Connections are reset. */
    HOLDS;

    private static final long SHORT_BEAT_NANOS = 250_000_000;

    boolean hasAllFaults() {
        return this == ALL_FAULTS || this == GROUPS || this == HOLDS;
    }

    boolean hasGroup() {
        return this == GROUPS || this == BALANCE;
    }

    LinkTimes times() {
        return hasAllFaults() ? new LinkTimes(SHORT_BEAT_NANOS) : LinkTimes.DEFAULT;
    }
}
