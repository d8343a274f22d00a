package dev.synod.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs a task on a separate thread, and interrupts the thread if the lock is lost. */
final class LockedCall {
    private LockedCall() {}

    static <R, X extends Exception> R run(LockHandle handle, LockTask<R, X> task)
            throws X, InterruptedException {
        if (Thread.interrupted()) { // acquire returns a lock that is granted at the moment of an interrupt
            throw new InterruptedException();
        }
        CompletableFuture<Outcome<R>> ended = new CompletableFuture<>();
        var writes = new TaskWrites();
        Thread.ofVirtual().name("synod-locked").start(() -> ended.complete(outcome(handle, task, writes)));
        Outcome<R> outcome;
        try {
            outcome = ended.get();
        } catch (InterruptedException interrupted) {
            // The lock must not be released while the task still runs.
            handle.signal("its task was cancelled");
            Outcome<R> cancelled = ended.join();
            throw TaskWrites.explained(interrupted,
                    cancelled.lost == null ? cancelled.failure : cancelled.lost);
        } catch (ExecutionException never) {
            throw new IllegalStateException(never);
        }
        if (outcome.lost != null || outcome.failure != null) {
            handle.signal("its task has failed"); // work that the task has started may still run
        }
        if (outcome.lost != null) {
            throw outcome.lost;
        }
        if (outcome.failure != null) {
            LockedCall.<X>rethrow(outcome.failure);
        }
        return result(outcome);
    }

    @SuppressWarnings("NullAway") // null only where the task itself returned null
    private static <R> R result(Outcome<R> outcome) {
        return outcome.result;
    }

    private record Outcome<R>(
            @Nullable R result, @Nullable Throwable failure, @Nullable LockLostException lost) {}

    private static <R, X extends Exception> Outcome<R> outcome(
            LockHandle handle, LockTask<R, X> task, TaskWrites writes) {
        writes.enter();
        R result = null;
        Throwable failure = null;
        Thread thread = Thread.currentThread();
        handle.asBlock().onLost(loss -> thread.interrupt());
        try {
            handle.ensureHeld(); // a client that was closed a moment ago does not wait for this task
            result = task.run(handle);
        } catch (Throwable thrown) { // the waiting thread throws it again
            failure = thrown;
        }
        try {
            handle.ensureHeld();
            return new Outcome<>(result, failure, null);
        } catch (LockLostException lost) {
            return new Outcome<>(result, failure, lost.ofTask(writes, failure));
        }
    }

    /** Throws the exception of the task, which is an X or unchecked. */
    @SuppressWarnings("unchecked")
    static <X extends Exception> void rethrow(Throwable failure) throws X {
        if (failure instanceof Error error) {
            throw error;
        }
        throw (X) failure;
    }
}
