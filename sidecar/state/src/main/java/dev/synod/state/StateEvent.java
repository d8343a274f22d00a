package dev.synod.state;

/** A change that watches report. */
public sealed interface StateEvent {
    /** A session was opened, attached or ended. */
    sealed interface OfSession extends StateEvent {
        /** The number of the session. */
        long session();
    }

    /** A lock or its queue changed. */
    sealed interface OfLock extends StateEvent {
        /** The lock. */
        String name();
    }

    /** An election changed. */
    sealed interface OfElection extends StateEvent {
        /** The election. */
        String name();
    }

    /** An event of a {@link Store}, which declares its own types of events. */
    non-sealed interface OfStore extends StateEvent {}

    /** A value changed. */
    sealed interface OfValue extends StateEvent {
        /** The key. */
        String key();

        /** The revision of the change, which all changes of one commit share. */
        long revision();
    }

    /**
     * A session was opened or attached.
     *
     * @param session its number
     * @param attachGeneration its new generation
     * @param ttlMillis its TTL
     */
    record SessionAttached(long session, long attachGeneration, int ttlMillis) implements OfSession {}

    /**
     * A session ended. The end of its claims and keys is reported by further events.
     *
     * @param session its number
     * @param cause whether it was closed or expired
     */
    record SessionEnded(long session, Cause cause) implements OfSession {}

    /**
     * A claimant joined the queue of a lock.
     *
     * @param name name of the lock
     * @param waiter the claimant
     */
    record LockQueued(String name, Waiter waiter) implements OfLock {}

    /**
     * A lock was granted.
     *
     * @param name name of the lock
     * @param holder the new holder
     */
    record LockGranted(String name, Holder holder) implements OfLock {}

    /**
     * A claimant no longer holds a lock or waits for it.
     *
     * @param name name of the lock
     * @param claimant the claimant
     * @param token token of the ended grant; 0 if the claimant was only waiting
     * @param cause the cause
     * @param reason the reason given with {@link Command.BreakLock}; otherwise empty
     */
    record LockLeft(String name, Claimant claimant, long token, Cause cause, String reason)
            implements OfLock {}

    /**
     * A candidate joined the queue of an election.
     *
     * @param name name of the election
     * @param candidate the candidate
     */
    record CandidateQueued(String name, Candidate candidate) implements OfElection {}

    /**
     * A leader was elected.
     *
     * @param name name of the election
     * @param leader the leader, and the value that it proclaims
     */
    record LeaderElected(String name, Leader leader) implements OfElection {}

    /**
     * The leader proclaimed another value.
     *
     * @param name name of the election
     * @param leader the leader, and the new value
     */
    record LeaderProclaimed(String name, Leader leader) implements OfElection {}

    /**
     * A candidate no longer leads or waits.
     *
     * @param name name of the election
     * @param claimant the candidate
     * @param token token of the ended leadership; 0 if the candidate was only waiting
     * @param cause the cause
     */
    record ElectionLeft(String name, Claimant claimant, long token, Cause cause) implements OfElection {}

    /**
     * A value was set.
     *
     * @param value the key with its new value
     */
    record ValuePut(KeyValue value) implements OfValue {
        @Override
        public String key() {
            return value.key();
        }

        @Override
        public long revision() {
            return value.modRevision();
        }
    }

    /**
     * A key was deleted.
     *
     * @param key the key
     * @param revision the revision of the deletion
     */
    record ValueDeleted(String key, long revision) implements OfValue {}
}
