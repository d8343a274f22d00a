package dev.synod.state;

/** Why a command or read was refused. A refused command has changed nothing. */
public enum Refusal {
    /** The bytes are not a command. */
    MALFORMED,
    /** The command is longer than {@link Limits#REQUEST_BYTES_MAX}. */
    REQUEST_TOO_LARGE,
    /** A name is not 1 to 256 characters of {@code [A-Za-z0-9._/-]}. */
    NAME_INVALID,
    /** A value is longer than {@link Limits#VALUE_BYTES_MAX}. */
    VALUE_TOO_LARGE,
    /** Another field of the command is invalid. */
    ARGUMENT_INVALID,
    /** The state is full: only commands that add nothing are accepted. */
    STATE_QUOTA,

    /** The session never existed, or the command needs a session and has none. */
    SESSION_NOT_FOUND,
    /** The session was closed or has expired. */
    SESSION_ENDED,
    /** The secret of the session is wrong. */
    SECRET_WRONG,
    /** The client has already acknowledged the reply to this request. */
    REQUEST_ACKNOWLEDGED,
    /** The session has {@link Limits#REPLIES_MAX} replies that it has not acknowledged. */
    TOO_MANY_OUTSTANDING,

    /** The lock is in use as the other kind, mutex or semaphore, or below level 6 with other permits. */
    LOCK_KIND_MISMATCH,
    /** The claimant holds or waits for the lock in another mode; there is no upgrade. */
    LOCK_MODE_MISMATCH,
    /** The claimant does not hold the lock. */
    LOCK_NOT_HELD,
    /** The grant of the token has ended; {@link Reply.Refused#current} is the newest valid token. */
    FENCING_TOKEN_STALE,
    /** The token is from another cluster. */
    FENCING_TOKEN_UNKNOWN,
    /** The candidate does not lead. */
    NOT_LEADER,
    /** The election has no candidate with that name. */
    CANDIDATE_NOT_FOUND,

    /**
     * The requested history was deleted; {@link Reply.Refused#current} is the lowest revision that can be
     * read.
     */
    REVISION_COMPACTED,
    /** The revision is in the future; {@link Reply.Refused#current} is the current one. */
    REVISION_FUTURE,
    /** A branch of a commit puts a key twice, or puts and deletes it. */
    DUPLICATE_KEY,

    // Known from level 2 on.

    /** The session has used the request's id for another command. */
    REQUEST_ID_REUSED
}
