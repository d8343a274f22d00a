package dev.synod.agent;

import org.jspecify.annotations.Nullable;

/** The effects about connections to members, which are called links. The agent numbers them from 1. */
public sealed interface LinkEffect extends AgentEffect.OfLinks {
    /** Looks up a {@code host:port}. It must end some time, and must not wait for other lookups. */
    record LookUp(String name) implements LinkEffect {}

    /** Connects to a member, and asks for the reports of its readiness and its roster. */
    record Open(long link, Target target) implements LinkEffect {}

    /** Makes a new call that the member answers without its disk and its peers. */
    record Probe(long link, long probe) implements LinkEffect {}

    /** Asks for an answer that only measures a round trip. It needs no new call. */
    record Echo(long link, long echo) implements LinkEffect {}

    /** New requests use this link from now on; 0 if the agent is not connected. */
    record Use(long link) implements LinkEffect {}

    /** For the first time, a member has answered and has room for this agent. It may not be ready. */
    record Accepted() implements LinkEffect {}

    /** Ends the reports and probes of a link now, and the link with its last request. */
    record Retire(long link) implements LinkEffect {}

    /** Ends a link with all its requests. */
    record Close(long link) implements LinkEffect {}

    /** Records for people that a member could not be used, with the error of the connection if it has one. */
    record Unusable(String name, Obstacle obstacle, @Nullable Opaque status) implements LinkEffect {}

    /**
     * No member of a round could be used.
     *
     * @param lasts whether the outage is too long to be a usual election or restart
     */
    record RoundFailed(boolean lasts) implements LinkEffect {}

    /** Records for people that the agent has left a working member for a nearer or less busy one. */
    record Moved(Target from, Target to, long fromTripNanos, long toTripNanos) implements LinkEffect {}
}
