package dev.synod.agent;

/** Why the agent itself ends a call or a stream of an application with an error. */
public enum Problem {
    /** No member could take it in time. */
    NO_MEMBER,
    /** The connection to the member ended, and the call cannot be repeated. */
    MEMBER_LOST,
    /** The session was attached again while a member had the call, and the call cannot be repeated. */
    OUTDATED,
    /** The session expired before its grant could be reported. */
    SESSION_EXPIRED,
    /** The session was closed before its grant could be reported. */
    SESSION_CLOSED,
    /** The session left this agent before its grant could be reported. */
    NOT_ATTACHED,
    /** The session is here with another secret. */
    SECRET_WRONG,
    /** The application sent no heartbeat for the TTL. */
    SILENT,
    /** The agent stops. */
    STOPPED
}
