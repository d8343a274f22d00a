package dev.synod.client;

/**
 * Work to do while a lock is held.
 *
 * @param <R> the result of the work
 * @param <X> the exception that the work may throw
 */
@FunctionalInterface
public interface LockTask<R, X extends Exception> {
    /** Does the work. The client interrupts the thread if the lock is lost. */
    R run(LockHandle handle) throws X;
}
