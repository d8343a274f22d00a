package dev.synod.simulation.agents;

/** Uses the session of an {@link Application} for one purpose, as a stream of {@code Hold} does. */
interface SessionOwner {
    /** Where the session opens or continues. */
    Sidecar sidecar();

    /** The session was attached, for the first time or again. */
    void attached();

    void noticed(Frame.Loss loss);

    /** The session has ended, or can no longer be used. */
    void sessionEnded();
}
