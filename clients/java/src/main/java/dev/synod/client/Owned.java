package dev.synod.client;

import dev.synod.api.ScopedNames;
import java.util.Set;

/** A lock or a leadership that a session holds or waits for. Called on the loop. */
interface Owned {
    /** The kind, the name and the owner of the claim. */
    record Key(boolean election, String name, String owner) {
        /** The key with the namespace in its name. Both forms of a name are one claim in the cluster. */
        Key stored(String namespace) {
            return new Key(election, ScopedNames.stored(namespace, name), owner);
        }
    }

    /** The state of the session has changed. */
    void sessionStands(SessionState state);

    /** The session is attached again after its stream broke, so the claim may have been lost unnoticed. */
    void reattached();

    /** The client will end the session. Waits end, and work gets its signal and keeps its grant. */
    void sessionEnding(Loss loss);

    /** The session has ended, which is final. */
    void sessionEnded(Loss loss);

    /** The access rules no longer allow the grants with these tokens. They stay until their work ends. */
    void revoked(Set<Long> tokens);

    /** The session still exists, but has lost this claim. */
    void lost(long token, Loss loss);
}
