package dev.synod.client;

import dev.synod.coordination.v1.Cause;

/**
 * The reason why a lock, a leadership, a shard or a place in a queue ended.
 *
 * @param kind the reason, for programs
 * @param text the reason as a sentence, for logs; it includes the text that was given to break the lock
 */
public record Loss(Kind kind, String text) {
    /** The kinds of reasons. */
    public enum Kind {
        /** The owner released the lock. */
        RELEASED,
        /** The owner left the queue. */
        CANCELLED,
        /** The candidate resigned. */
        RESIGNED,
        /** The leadership was transferred to another candidate. */
        TRANSFERRED,
        /** Somebody broke the lock. */
        BROKEN,
        /** The session was closed. */
        SESSION_CLOSED,
        /** The session expired. */
        SESSION_EXPIRED,
        /**
         * The session is no longer guaranteed, because it was not renewed in time or this process was paused
         * for too long. The session may still exist.
         */
        GUARANTEE_ENDED,
        /** The sidecar is newer than this client and reported an unknown reason. */
        OTHER,
        /** The shard moves to another replica. It stays held until its task has ended. */
        MOVED,
        /**
         * The access rules no longer allow the hold. It stays held until its work has ended, but if that
         * takes longer than one TTL, the session expires.
         */
        PERMISSION_DENIED
    }

    static final Loss GUARANTEE_ENDED = new Loss(Kind.GUARANTEE_ENDED,
            "the session was not renewed in time, so it is no longer guaranteed");

    static final Loss REVOKED = new Loss(Kind.PERMISSION_DENIED, "the access rules no longer allow it");
    static final Loss CLIENT_CLOSED = new Loss(Kind.SESSION_CLOSED, "the client was closed");

    static Loss of(Cause cause, String reason) {
        return switch (cause) {
            case CAUSE_RELEASED -> new Loss(Kind.RELEASED, "its owner released it");
            case CAUSE_CANCELLED -> new Loss(Kind.CANCELLED, "its owner left the queue");
            case CAUSE_RESIGNED -> new Loss(Kind.RESIGNED, "the candidate resigned");
            case CAUSE_TRANSFERRED ->
                    new Loss(Kind.TRANSFERRED, "it was transferred to another candidate");
            case CAUSE_BROKEN -> new Loss(Kind.BROKEN,
                    reason.isEmpty() ? "somebody broke it" : "somebody broke it: " + reason);
            case CAUSE_SESSION_CLOSED -> new Loss(Kind.SESSION_CLOSED, "the session was closed");
            case CAUSE_SESSION_EXPIRED -> new Loss(Kind.SESSION_EXPIRED, "the session has expired");
            default -> new Loss(Kind.OTHER, "it ended with cause " + cause.name());
        };
    }
}
