package dev.synod.e2e.workload;

/**
 * The content of a line in a history. Operations are numbered within a run. The values are "run.operation".
 */
public sealed interface Entry {
    /** The kind of an operation. */
    enum Kind {
        /** Sets a value. */
        PUT,
        /** Sets a value if it has not changed since it was read. */
        SWAP,
        /** Sets a value in the store that a lock or an election guards, while the claim is held. */
        GUARDED,
        /** Reads a value, linearizably. */
        READ,
        /** Acquires a lock. */
        ACQUIRE,
        /** Takes part in an election. */
        STAND
    }

    /** The outcome of an operation. */
    enum Outcome {
        /** Done, with an answer. */
        OK,
        /** Had no effect. */
        FAILED,
        /** It may have taken effect, or may still do so. */
        UNKNOWN
    }

    /**
     * The process has started.
     *
     * @param boot the boot id of the machine: processes with the same id have the same clock
     */
    record Begin(String boot) implements Entry {}

    /**
     * An operation begins.
     *
     * @param name the key, lock or election
     * @param value the new value
     * @param expected the revision that a compare-and-swap expects; for a guarded write, the revision of the
     *     value that was read
     * @param token the fencing token of the claim that guards the write
     */
    record Call(long operation, Kind kind, String name, String value, long expected, long token)
            implements Entry {}

    /**
     * An operation has ended.
     *
     * @param done false if a compare-and-swap found another revision, or a lock could not be acquired in time
     * @param revision the revision of the change; for a read, that of the last change, or 0 if there is no
     *     value
     * @param value the value that was read
     * @param token the granted fencing token
     * @param error the error message; empty if there is none
     */
    record Return(long operation, Outcome outcome, boolean done, long revision, String value, long token,
            String error) implements Entry {}

    /**
     * A time during which a client believes that it holds a claim.
     *
     * @param operation the operation that acquired the claim
     * @param name the lock or election
     * @param fromNanos the time at which the client received the grant
     * @param untilNanos the last time at which a check showed that the claim is held
     * @param over whether this is the last line about this grant
     */
    record Held(long operation, String name, long token, long fromNanos, long untilNanos, boolean over)
            implements Entry {}

    /**
     * The time for which a claim was guaranteed to its holder. It ends early if the holder releases the
     * claim.
     */
    record Guaranteed(String name, long token, long fromNanos, long untilNanos) implements Entry {}

    /**
     * The time until which a session was guaranteed to its client, or at which the client closed it.
     *
     * @param untilNanos {@link Long#MIN_VALUE} if it was never guaranteed
     */
    record SessionGuaranteed(long session, long untilNanos) implements Entry {}

    /** A new value, as reported to a watch. */
    record Changed(String key, String value) implements Entry {}

    /** The leader of an election, as reported to an observer. */
    record LedBy(String election, String leader, long session, long token) implements Entry {}

    /** The state of a session; {@code GONE} if it is missing in a list after it was in an earlier one. */
    record Session(long session, String state) implements Entry {}

    /** The process was shut down cleanly, so that no line is missing. */
    record End() implements Entry {}
}
