package dev.synod.node.rpc;

/** The sessions whose applications are attached to this process. Call it on the event loop. */
public interface LocalSessions {
    /**
     * Whether the locks and leaderships of a session are guaranteed at this moment, as far as this process
     * knows.
     */
    boolean guarantees(long session);

    /** The same for the clients of this pod alone. A member also has the sessions of its agents. */
    default boolean guaranteesOwn(long session) {
        return guarantees(session);
    }
}
