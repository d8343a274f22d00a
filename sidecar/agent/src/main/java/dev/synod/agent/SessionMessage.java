package dev.synod.agent;

import dev.synod.member.SessionStatus;

/** A message on the stream of a session: from a member to an agent, or from a sidecar to an application. */
public sealed interface SessionMessage {
    /**
     * The session is attached.
     *
     * @param number the number of the session; 0 if the sender does not report it
     * @param guaranteedNanos counted from when the receiver sent its request to attach
     */
    record Attached(long number, long generation, long ttlNanos, SessionStatus status, long guaranteedNanos)
            implements SessionMessage {}

    /**
     * The reply to a heartbeat.
     *
     * @param guaranteedNanos counted from when the receiver sent that heartbeat
     */
    record HeartbeatReply(long sequence, SessionStatus status, long guaranteedNanos)
            implements SessionMessage {}

    /**
     * The status has changed. EXPIRED and MOVED end the stream.
     *
     * @param guaranteedNanos may shorten a guarantee, but never extends it
     * @param closed for EXPIRED: whether a client closed the session
     */
    record StateChange(SessionStatus status, long guaranteedNanos, boolean closed) implements SessionMessage {
        /** Whether this is the last message of its stream. */
        public boolean isLast() {
            return status == SessionStatus.EXPIRED || status == SessionStatus.MOVED;
        }
    }

    /** Somebody took a lock or a leadership from the session, or the right to one from its client. */
    record ClaimLost(Opaque notice) implements SessionMessage {}
}
