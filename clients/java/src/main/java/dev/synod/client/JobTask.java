package dev.synod.client;

/**
 * The work of a {@link Job}. A run has succeeded if the task returns, and failed if it throws. If it ends
 * after its signal, the run is lost, unless the task has called {@link Run#markFinished} and returns.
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
