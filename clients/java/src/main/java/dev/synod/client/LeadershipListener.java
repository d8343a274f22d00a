package dev.synod.client;

/**
 * Receives the events of a candidate, one call at a time and in order, on a separate thread. Each
 * {@link #onElected} is followed by exactly one {@link #onDeposed}. Between the two, {@link #onJeopardy} and
 * {@link #onRestored} alternate.
 *
 * <p>Return quickly, because a callback that does not return delays the next ones.
 */
public interface LeadershipListener {
    /** The candidate now leads. If this throws, the candidate resigns, and tries again after a second. */
    void onElected(Leadership leadership);

    /**
     * The leadership is no longer guaranteed, so pause all side effects. The client calls this method before
     * the guarantee ends.
     */
    default void onJeopardy(Leadership leadership) {}

    /** The candidate still leads, with the same fencing token, so continue. */
    default void onRestored(Leadership leadership) {}

    /**
     * The candidate no longer leads, so stop. After a resignation, the next leader is elected when this
     * method has returned.
     */
    void onDeposed(Leadership leadership, Loss why);
}
