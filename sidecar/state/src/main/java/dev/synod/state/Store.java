package dev.synod.state;

/**
 * The data of one protocol in the replicated state. A store shares the revision, the sessions, the size limit
 * and the digest with the rest of the state, through a {@link StoreHost}. Like the rest, it must be
 * deterministic. Only the {@link StateMachine} calls these methods.
 */
public interface Store {
    /** Carries out a valid command of one of the types that the {@link StoreType} declares. */
    Reply apply(StoreCommand command);

    /**
     * Called after the members agreed on a level. A store must stay empty and refuse its commands below the
     * level that introduced it, so that its state is equal to that of members of earlier releases.
     */
    void agreed();

    /**
     * The bytes that this store counts beside its encoded elements when it decides whether the state is full.
     */
    default long overheadBytes() {
        return 0;
    }

    /** Deletes everything that belongs to a session. Called before its locks are granted again. */
    void end(long session);

    /** Adds all elements to {@code parts}, in the order of their places. */
    void capture(SnapshotParts parts);

    /**
     * Adds an element of a snapshot.
     *
     * @throws dev.synod.bytes.MalformedException if it contradicts the elements before it
     */
    void restore(StoreElement element);

    /**
     * Checks what can be checked only when all elements are restored.
     *
     * @throws dev.synod.bytes.MalformedException if they describe an impossible state
     */
    void checkRestored();
}
