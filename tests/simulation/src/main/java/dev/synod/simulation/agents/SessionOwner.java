package dev.synod.simulation.agents;

import dev.synod.claim.CallError;

/** Uses the session of an {@link Application} for one purpose, as a stream of {@code Hold} does. */
interface SessionOwner {
    /** The identity of the session that this process opens. */
    default String identity(Pod process) {
        return process.toString();
    }

    /** Where the session opens or continues. */
    Sidecar sidecar();

    /** The session was attached, for the first time or again. */
    void attached();

    /** A frame has arrived, perhaps over a connection from which the session is moving away. */
    default void received(Socket socket, boolean isCurrent, Frame frame) {}

    /** The session needs another connection. Returns whether it may continue there. */
    default boolean moves() {
        return true;
    }

    /** A call or the stream has ended with an error. */
    default void failed(CallError error) {}

    void noticed(Frame.Loss loss);

    /** The session has ended, or can no longer be used. */
    void sessionEnded();
}
