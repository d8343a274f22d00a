package dev.synod.agent;

import dev.synod.bytes.Bytes;

/** What the caller of {@link AgentCore#step} must do, in the order of the list. */
public sealed interface AgentEffect {
    /** See {@link LinkEffect}. */
    sealed interface OfLinks extends AgentEffect permits LinkEffect {}

    // To members. A new request uses the link of the last LinkEffect.Use.

    /** Reads the attach generation of a session, linearizably. */
    record ReadGeneration(long request, long session) implements AgentEffect {}

    /**
     * Opens the stream of a session. The application may be alive when this stream breaks, so the member must
     * then keep the session for its TTL.
     */
    record AttachSession(long request, long session, Bytes secret, long application) implements AgentEffect {}

    /** Sends a heartbeat on such a stream. */
    record SendHeartbeat(long request, long sequence) implements AgentEffect {}

    /** Completes such a stream. The member then ends the session, unless it was attached again since. */
    record EndSession(long request) implements AgentEffect {}

    /** Sends the request of a call. */
    record Forward(long request, long call) implements AgentEffect {}

    /**
     * Sends the request of a watch again. The call that brought it may have ended, if others share it.
     *
     * @param startRevision replaces that of the request; 0 unless the watch has a {@link AgentEvent.History}
     */
    record ContinueWatch(long request, Opaque watch, long startRevision) implements AgentEffect {}

    /** Cancels a request of any kind. */
    record Cancel(long request) implements AgentEffect {}

    // To applications.

    /**
     * Sends a message on a stream, and completes the stream if it is the last one.
     *
     * @param application the name that the application keeps for as long as the session is here
     */
    record SendToStream(long stream, long revision, long application, SessionMessage message)
            implements AgentEffect {}

    /** Ends a stream with the error of a member. */
    record RefuseStream(long stream, Opaque status) implements AgentEffect {}

    /** Ends a stream with an error of the agent. The number and the TTL of the session are 0 if unknown. */
    record FailStream(long stream, Problem problem, long number, long ttlNanos) implements AgentEffect {}

    /** Passes on a message of a call. */
    record Answer(long call, Opaque answer) implements AgentEffect {}

    /**
     * Ends a call with the status of a member.
     *
     * @param maybeApplied whether the error must say that the call may have taken effect, even if the member
     *     does not say so
     */
    record EndCall(long call, Opaque status, boolean maybeApplied) implements AgentEffect {}

    /** Ends a call with an error of the agent. */
    record FailCall(long call, Problem problem, boolean maybeApplied) implements AgentEffect {}
}
