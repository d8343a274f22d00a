package dev.synod.simulation.walk;

/**
 * Receives the progress of a search at intervals. Called on any of its threads, but never at the same time.
 */
@FunctionalInterface
public interface ProgressListener {
    /**
     * Reports the progress.
     *
     * @param depth steps from the beginning
     * @param states distinct states so far
     * @param transitions steps so far
     */
    void at(int depth, long states, long transitions);
}
