package dev.synod.client;

import io.grpc.Context;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Runs the tasks that change the client's state, one at a time, on its own thread or on that of the caller.
 * It also has a timer. It drops tasks that arrive after {@link #close}.
 */
final class Loop implements Executor, AutoCloseable {
    private final ScheduledThreadPoolExecutor executor;
    /** Held by the thread that runs a task. Only the loop's own thread waits for it. */
    private final ReentrantLock turn = new ReentrantLock();
    /** Tasks of {@link #execute} that have not ended. */
    private final AtomicInteger waiting = new AtomicInteger();

    Loop() {
        executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread created = new Thread(task, "synod-client");
            created.setDaemon(true);
            return created;
        }, new ThreadPoolExecutor.DiscardPolicy());
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public void execute(Runnable task) {
        waiting.incrementAndGet();
        executor.execute(guarded(() -> {
            try {
                task.run();
            } finally {
                waiting.decrementAndGet();
            }
        }));
    }

    /**
     * Runs {@code task} on this thread if no other task runs or waits, and as {@link #execute} otherwise.
     * This saves a switch to another thread, which takes longer than the task. Tasks keep their order.
     */
    void executeHere(Runnable task) {
        // A waiting thread goes first: it may be the timer that renews the session. A virtual thread that
        // parked in the task would stop the timer for as long as other virtual threads keep all processors
        // busy.
        if (Thread.currentThread().isVirtual() || turn.isHeldByCurrentThread() || turn.hasQueuedThreads()
                || !turn.tryLock()) {
            execute(task);
            return;
        }
        try {
            if (waiting.get() == 0 && !executor.isShutdown()) {
                // The calls of the task must not end with the gRPC call that the application is serving.
                Context.ROOT.run(guarded(task));
                return;
            }
        } finally {
            turn.unlock();
        }
        execute(task);
    }

    /** Runs {@code task} at once if this thread is running a task, and as {@link #execute} otherwise. */
    void executeWithin(Runnable task) {
        if (turn.isHeldByCurrentThread()) {
            task.run();
        } else {
            execute(task);
        }
    }

    /**
     * Runs {@code task} after {@code delayNanos}, unless another task runs the returned action before. That
     * also works if the timer is due and waits for its turn.
     */
    Runnable cancellable(Runnable task, long delayNanos) {
        var isCancelled = new AtomicBoolean();
        Future<?> timer = schedule(() -> {
            if (!isCancelled.get()) {
                task.run();
            }
        }, delayNanos);
        return () -> {
            isCancelled.set(true);
            timer.cancel(false);
        };
    }

    /** Runs {@code task} after {@code delayNanos}, unless the returned future is cancelled before. */
    Future<?> schedule(Runnable task, long delayNanos) {
        return executor.schedule(guarded(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    /** Runs {@code task} after {@code delayNanos}. */
    void later(Runnable task, long delayNanos) {
        var _ = schedule(task, delayNanos);
    }

    /** Drops scheduled tasks, runs those that were already handed over, and ends the thread. */
    @Override
    public void close() {
        executor.shutdown();
    }

    /** Returns a task that runs alone and reports its exceptions, which a scheduled executor would hide. */
    private Runnable guarded(Runnable task) {
        return () -> {
            turn.lock();
            try {
                task.run();
            } catch (RuntimeException | Error defect) {
                Callbacks.report(defect);
            } finally {
                turn.unlock();
            }
        };
    }
}
