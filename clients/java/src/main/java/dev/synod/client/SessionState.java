package dev.synod.client;

/** The state of a session, as this process knows it. */
public enum SessionState {
    /** The session is renewed in time. */
    ACTIVE,
    /**
     * The session was not renewed for three heartbeats. Its locks and leaderships are still guaranteed:
     * finish the current work and start nothing new.
     */
    SUSPENDED,
    /**
     * The guarantee has ended, and the session may or may not exist. Stop all side effects. The session can
     * become {@link #ACTIVE} again, with the same fencing tokens.
     */
    JEOPARDY,
    /** The session has ended, together with everything that it held. This state is final. */
    EXPIRED
}
