package dev.synod.client;

/**
 * Receives the events of a candidate, one call at a time and in order, on a separate thread. Each
 * {@link #onElected} is followed by exactly one {@link #onDeposed}. Between the two, {@link #onJeopardy} and
 * {@link #onRestored} alternate.
 *
 * <p>Return quickly, because a callback that does not return delays the next ones. The client interrupts
 * an {@link #onElected} or {@link #onRestored} that still runs when the leadership is no longer guaranteed,
 * is taken away, or its client is closed.
 */
public interface LeadershipListener {
    /** The candidate now leads. If this throws, the candidate resigns, and tries again after a second. */
    void onElected(Leadership leadership);

    /**
     * The leadership is no longer guaranteed, so pause all side effects. The client calls this method before
     * the guarantee ends.
     *
     * <p>Override it only if the work can pause. By default, and if this throws, the client calls
     * {@link #onDeposed} at once, and the candidate campaigns again for as long as its session exists.
     */
    default void onJeopardy(Leadership leadership) {
        leadership.cannotPause();
    }

    /** The candidate still leads, with the same fencing token, so continue. */
    default void onRestored(Leadership leadership) {}

    /**
     * The candidate no longer leads, so stop, and return when the work has ended. The client gives the
     * leadership up only then, however long that takes.
     */
    void onDeposed(Leadership leadership, Loss why);
}
