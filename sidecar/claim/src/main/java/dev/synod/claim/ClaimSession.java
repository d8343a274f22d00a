package dev.synod.claim;

/** What the claims of one session share. They all run on its event loop. */
public interface ClaimSession {
    /** Returns the request ids of the session. */
    RequestWindow window();

    /** Returns the time limit of a call that does not wait for other clients. */
    long callNanos();

    /** Returns the TTL of the session. */
    long ttlNanos();

    /** Returns whether the owner of a lock may receive a grant now; it needs a guarantee for that. */
    boolean acceptsGrants();

    /**
     * Ends the session, because that is the only way to remove a claim. The work under its other claims must
     * be stopped first.
     */
    void giveUp(CallError refusal);

    /** Returns the time of a monotonic clock. */
    long nowNanos();

    /** Returns any random number. */
    long random();

    /** Runs {@code task} on the event loop after a delay, and returns an action that cancels it. */
    Runnable schedule(long delayNanos, Runnable task);

    /** Runs {@code task} on the event loop. The default is for a window that no other thread uses. */
    default void execute(Runnable task) {
        task.run();
    }
}
