package dev.synod.client;

import java.util.List;

/** A lock or a leadership that a session holds or waits for. Called on the loop. */
interface Owned {
    /** The kind, the name and the owner of the claim. */
    record Key(boolean election, String name, String owner) {}

    /** The state of the session has changed. */
    void sessionStands(SessionState state);

    /** The session is attached again after its stream broke, so the claim may have been lost unnoticed. */
    void reattached();

    /** The session has ended, which is final. */
    void sessionEnded(Loss loss);

    /** The session still exists, but has lost this claim. */
    void lost(long token, Loss loss);

    /** Returns the open handles of a lock. */
    default List<LockHandle> handles() {
        return List.of();
    }
}
