package dev.synod.client;

/**
 * The work of a {@link Job}. A run has succeeded if the task returns, and failed if it throws. If it throws
 * after an interrupt or a loss, the run is lost.
 *
 * @param <X> the exception that the work may throw
 */
@FunctionalInterface
public interface JobTask<X extends Exception> {
    /**
     * Does the work. The client interrupts the thread if the run is lost or stopped, or its job or client is
     * closed.
     */
    void run(Run run) throws X;
}
