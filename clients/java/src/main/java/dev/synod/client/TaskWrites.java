package dev.synod.client;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the writes that the thread of a task starts. The client replaces the outcome of a task that has lost
 * its lock, and the new error must still say whether a write may have taken effect.
 */
final class TaskWrites {
    /** The causes of an exception can form a cycle. */
    private static final int CAUSES_MAX = 16;
    private static final ThreadLocal<@Nullable TaskWrites> CURRENT = new ThreadLocal<>();

    /** Belongs to the task that waits for this one, if there is one. */
    private final @Nullable TaskWrites outer = CURRENT.get();
    private final BooleanSupplier isHeld;
    private final AtomicInteger open = new AtomicInteger();
    private volatile boolean isUncertain;

    /** Call on the thread that waits for the task. */
    TaskWrites(BooleanSupplier isHeld) {
        this.isHeld = isHeld;
    }

    /** Call on the thread of the task, which must end with it. */
    void enter() {
        CURRENT.set(this);
    }

    /** Counts a write for the task of the current thread. The application must wait for this very future. */
    static <T> CompletableFuture<T> counted(CompletableFuture<T> write) {
        for (TaskWrites task = CURRENT.get(); task != null; task = task.outer) {
            task.follow(write);
        }
        return write;
    }

    /** Returns whether a write may have taken effect unnoticed, for a task that threw {@code thrown}. */
    boolean maybeApplied(@Nullable Throwable thrown) {
        return open.get() > 0 || isUncertain || reportsWrite(thrown);
    }

    /** Adds the error of a cancelled task to the interrupt of its caller, if a write may have taken effect. */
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
            // After the loss, an interrupt may keep the task from seeing a success.
            if (failure == null ? !isHeld.getAsBoolean() : !isRefusal(Client.bare(failure))) {
                isUncertain = true;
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
