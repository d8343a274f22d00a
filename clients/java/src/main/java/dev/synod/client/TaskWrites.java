package dev.synod.client;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the writes that the thread of a task starts. The client replaces the result of a task that has lost
 * its lock with an error, which must not deny them. So a write that has succeeded counts too.
 */
final class TaskWrites {
    /** The causes of an exception can form a cycle. */
    private static final int CAUSES_MAX = 16;
    private static final ThreadLocal<@Nullable TaskWrites> CURRENT = new ThreadLocal<>();

    /** Belongs to the task that has created this one, and waits for it. */
    private final @Nullable TaskWrites outer = CURRENT.get();
    private final AtomicInteger open = new AtomicInteger();
    private volatile boolean mayHaveWritten;

    /** Call on the thread of the task, which must end with it. */
    void enter() {
        CURRENT.set(this);
    }

    /** Notes the outcome of a call for which the current thread has waited. */
    static void note(boolean maybeApplied) {
        for (TaskWrites task = CURRENT.get(); maybeApplied && task != null; task = task.outer) {
            task.mayHaveWritten = true;
        }
    }

    /** Counts an asynchronous write of the current thread. */
    static <T> CompletableFuture<T> counted(CompletableFuture<T> write) {
        for (TaskWrites task = CURRENT.get(); task != null; task = task.outer) {
            task.follow(write);
        }
        return write;
    }

    /** Returns whether a write may have taken effect, for a task that threw {@code thrown}. */
    boolean maybeApplied(@Nullable Throwable thrown) {
        return open.get() > 0 || mayHaveWritten || reportsWrite(thrown);
    }

    /**
     * Adds the error of a cancelled task to the interrupt of its caller, if a write may have taken effect.
     */
    static InterruptedException explained(InterruptedException interrupted, @Nullable Throwable failure) {
        if (failure != null && reportsWrite(failure)) {
            interrupted.addSuppressed(failure);
        }
        return interrupted;
    }

    static Stream<Throwable> withCauses(@Nullable Throwable thrown) {
        return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(CAUSES_MAX);
    }

    private void follow(CompletableFuture<?> write) {
        open.incrementAndGet();
        Futures.whenDone(write, (answer, failure) -> {
            if (failure == null || !isRefusal(Client.bare(failure))) {
                mayHaveWritten = true;
            }
            open.decrementAndGet();
        });
    }

    /** Other errors, such as a cancellation or a timeout of the application, leave the outcome open. */
    private static boolean isRefusal(Throwable failure) {
        return failure instanceof CoordinationException known && !known.maybeApplied();
    }

    private static boolean reportsWrite(@Nullable Throwable thrown) {
        return withCauses(thrown)
                .anyMatch(cause -> cause instanceof CoordinationException known && known.maybeApplied());
    }
}
