package dev.synod.node.rpc;

/** The sessions whose applications are attached to this process. Call it on the event loop. */
public interface LocalSessions {
    /**
     * Whether the locks and leaderships of a session are guaranteed at this moment, as far as this process
     * knows.
     */
    boolean guarantees(long session);
}
