package dev.synod.agent;

/** Why the agent cannot use a member. */
public enum Obstacle {
    /** The last lookup of its name found nothing. */
    NO_ADDRESS,
    /** It sends nothing. */
    NO_ANSWER,
    /** New calls do not reach it, although earlier streams may still work. */
    NO_NEW_CALLS,
    /** It reports that it is not ready. */
    NOT_READY,
    /** It has no room for another agent. */
    FULL,
    /** A member of another cluster has taken over a remembered address. */
    OTHER_CLUSTER,
    /** The connection has ended, or could not be opened. */
    BROKEN
}
