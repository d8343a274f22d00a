package dev.synod.client;

import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks that may block, so that none waits for another one to end. Waking a thread for each task would
 * take longer than most tasks. So a thread continues with the next waiting task, and as long as tasks wait,
 * one more thread has been requested for them.
 */
final class CallbackThreads {
    private static @Nullable CallbackThreads shared;
    private static int clients;

    private final AtomicLong created = new AtomicLong();
    private final ExecutorService pool = Executors.newCachedThreadPool(this::newThread);
    private final ConcurrentLinkedQueue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    /** Whether a thread was requested that has not looked at the waiting tasks yet. */
    private final AtomicBoolean isRequested = new AtomicBoolean();

    /** Returns the threads that all clients of this JVM share. Each client calls {@link #release} once. */
    static synchronized CallbackThreads share() {
        if (shared == null) {
            shared = new CallbackThreads();
        }
        clients++;
        return shared;
    }

    /** Ends the shared threads with the last client, so that an application can be unloaded. */
    static synchronized void release() {
        if (--clients == 0 && shared != null) {
            shared.close();
            shared = null;
        }
    }

    /** Runs a task that throws nothing. After {@link #close}, it runs on the calling thread. */
    void execute(Runnable task) {
        if (pool.isShutdown()) {
            task.run();
        } else {
            waiting.add(task);
            requestThread();
        }
    }

    /** Ends the threads after the tasks that already wait. */
    void close() {
        pool.shutdown();
    }

    private void requestThread() {
        if (waiting.isEmpty() || !isRequested.compareAndSet(false, true)) {
            return;
        }
        boolean started = false;
        try {
            start(this::work);
            started = true;
        } finally {
            if (!started) {
                isRequested.set(false); // the JVM could not start a thread; the next task tries again
            }
        }
    }

    private void start(Runnable work) {
        try {
            pool.execute(work);
        } catch (RejectedExecutionException closed) {
            newThread(work).start();
        }
    }

    private void work() {
        isRequested.set(false);
        for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
            try {
                requestThread(); // before the task, because it may block
            } catch (OutOfMemoryError noThread) {
                Callbacks.report(noThread); // this thread runs all tasks, one after the other
            }
            task.run();
            Thread.interrupted(); // an interrupt of one task must not reach the next one
        }
    }

    private Thread newThread(Runnable work) {
        Thread thread = new Thread(work, "synod-callback-" + created.incrementAndGet());
        thread.setDaemon(true);
        return thread;
    }
}
