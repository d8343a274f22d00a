package dev.synod.node.rpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reports exceptions that are caused by bugs. The handler for uncaught exceptions then ends the process. */
public final class Uncaught {
    private Uncaught() {}

    /** Passes {@code cause} to the handler of uncaught exceptions of this thread. */
    public static void report(Throwable cause) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, cause);
    }

    /**
     * Runs {@code task} after a delay, unless the loop has ended, and reports an exception that it throws.
     */
    public static Future<?> after(ScheduledExecutorService loop, long nanos, Runnable task) {
        try {
            return loop.schedule(() -> {
                try {
                    task.run();
                } catch (RuntimeException e) {
                    report(e);
                }
            }, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Runs {@code step} when {@code future} is done, and reports an exception that it throws. */
    public static <T extends @Nullable Object> void whenDone(CompletableFuture<T> future,
            BiConsumer<? super @Nullable T, ? super @Nullable Throwable> step) {
        future.whenComplete((value, error) -> {
            try {
                step.accept(value, error);
            } catch (RuntimeException e) {
                report(e);
            }
        });
    }

    /** Runs {@code step} when a future that never fails is done, and reports an exception that it throws. */
    public static <T extends @Nullable Object> void then(CompletableFuture<T> future, Consumer<T> step) {
        future.thenAccept(value -> {
            try {
                step.accept(value);
            } catch (RuntimeException e) {
                report(e);
            }
        });
    }
}
