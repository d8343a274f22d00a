package dev.synod.node.rpc;

import dev.synod.node.core.Turns;

/** The place of one call among the {@link Turns} of all clients. Its waiting work ends with the call. */
public interface CallTurn {
    /** Returns the turn, which counts for the namespace that its first user has named. */
    Turns.Turn in(String namespace);
}
