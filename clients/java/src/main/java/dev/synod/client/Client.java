package dev.synod.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The parts that everything in one client shares.
 *
 * @param link the connection to the sidecar
 * @param loop runs the tasks that change the client's state
 * @param callbacks the threads that call the application
 * @param time the clocks
 * @param namespace the prefix of all names
 * @param callNanos the timeout of calls that do not wait for other clients
 * @param own the sessions of this client
 */
record Client(Link link, Loop loop, Callbacks callbacks, Time time, String namespace, long callNanos,
        OwnSessions own) {
    /**
     * Returns the future for the application. Its dependent stages run on a callback thread and not on a
     * thread of the client. If the application cancels or completes it, for example with a timeout,
     * {@code inner} is cancelled.
     *
     * @param unclaimed receives a result that arrives after that
     */
    <T> CompletableFuture<T> handedOut(CompletableFuture<T> inner, java.util.function.Consumer<T> unclaimed) {
        CompletableFuture<T> outer = new CompletableFuture<>();
        Futures.whenDone(outer, (result, failure) -> inner.cancel(false));
        Futures.whenDone(inner, onCallbackThread((result, failure) -> {
            if (failure != null) {
                outer.completeExceptionally(bare(failure));
            } else if (!outer.complete(result)) {
                unclaimed.accept(result);
            }
        }));
        return outer;
    }

    /** Returns the future for the application, for a result that need not be released. */
    <T> CompletableFuture<T> handedOut(CompletableFuture<T> inner) {
        return handedOut(inner, result -> {});
    }

    /** Returns the future of a write for the application. */
    <T> CompletableFuture<T> writeHandedOut(CompletableFuture<T> inner) {
        return TaskWrites.counted(handedOut(inner));
    }

    private <T> BiConsumer<T, @Nullable Throwable> onCallbackThread(
            BiConsumer<T, @Nullable Throwable> action) {
        return (result, failure) -> callbacks.execute(() -> action.accept(result, failure));
    }

    /**
     * Waits for a result. Throws the original exception, with the stack trace of the caller added. An
     * interrupt cancels the call. If the result arrives at that moment, it is returned, because nobody else
     * would release it, and the thread stays interrupted.
     */
    static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        try {
            return future.get();
        } catch (InterruptedException interrupted) {
            if (future.cancel(false) || future.isCompletedExceptionally()) {
                throw interrupted;
            }
            Thread.currentThread().interrupt();
            return future.join();
        } catch (ExecutionException failed) {
            throw thrown(failed);
        }
    }

    /**
     * Waits for a call that takes at most {@link #callNanos}. An interrupt cancels the call, and the thread
     * stays interrupted.
     */
    static <T> T awaitBriefly(CompletableFuture<T> future, boolean changes) {
        try {
            T answer = await(future);
            TaskWrites.note(changes);
            return answer;
        } catch (CoordinationException failure) {
            TaskWrites.note(changes && failure.maybeApplied());
            throw failure;
        } catch (InterruptedException interrupted) {
            TaskWrites.note(changes);
            Thread.currentThread().interrupt();
            throw new CoordinationException(io.grpc.Status.Code.CANCELLED,
                    dev.synod.coordination.v1.ErrorReason.ERROR_REASON_UNSPECIFIED,
                    "the calling thread was interrupted before the sidecar answered", changes, 0, 0,
                    interrupted);
        }
    }

    /** Logs a warning, on a thread that a slow logger may block. */
    void warn(String text) {
        callbacks.execute(() -> System.getLogger("dev.synod.client").log(System.Logger.Level.WARNING, text));
    }

    /** Returns the original exception without the wrappers that futures add. */
    static Throwable bare(Throwable failure) {
        Throwable bare = failure;
        while ((bare instanceof CompletionException || bare instanceof ExecutionException)
                && bare.getCause() != null) {
            bare = bare.getCause();
        }
        return bare;
    }

    /** Returns the original exception, to be thrown on the thread that has waited. */
    static RuntimeException thrown(ExecutionException failed) {
        Throwable bare = bare(failed);
        if (bare instanceof RuntimeException unchecked) {
            unchecked.addSuppressed(new AwaitedHere());
            return unchecked;
        }
        if (bare instanceof Error error) {
            throw error;
        }
        return new IllegalStateException("a call failed with an unexpected exception", bare);
    }

    /** Shows the stack trace of the thread that waited for a call that failed on another thread. */
    private static final class AwaitedHere extends Exception {
        private static final long serialVersionUID = 1;

        AwaitedHere() {
            super("awaited here");
        }
    }
}
