package dev.synod.client;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** The threads that call the application's listeners, which may block them. */
final class Callbacks implements Executor, AutoCloseable {
    private final CallbackThreads threads = new CallbackThreads();
    private final AtomicInteger pending = new AtomicInteger();
    private final ConcurrentLinkedQueue<CompletableFuture<Void>> waitingForIdle =
            new ConcurrentLinkedQueue<>();
    private final ThreadLocal<Boolean> inside = ThreadLocal.withInitial(() -> false);

    @Override
    public void execute(Runnable task) {
        threads.execute(() -> runReporting(task));
    }

    /** Returns whether the current thread runs a listener. It must not wait for other callbacks. */
    boolean isInside() {
        return inside.get();
    }

    /** Returns a future that is completed once no callback runs or waits. */
    CompletableFuture<Void> idle() {
        CompletableFuture<Void> idle = new CompletableFuture<>();
        waitingForIdle.add(idle);
        if (pending.get() == 0) {
            idle.complete(null);
        }
        return idle;
    }

    /** Returns a new queue for one listener. */
    Queue newQueue() {
        return new Queue();
    }

    /** Stops the threads after the callbacks that already wait. */
    @Override
    public void close() {
        threads.close();
    }

    /** Passes an exception of the application's code to the thread's handler for uncaught exceptions. */
    static void report(Throwable defect) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, defect);
    }

    private static void runReporting(Runnable task) {
        try {
            task.run();
        } catch (Throwable defect) { // Kotlin's listeners also throw checked exceptions
            report(defect);
        }
    }

    /** Runs the callbacks of one listener, one at a time and in order. */
    final class Queue {
        private final ReentrantLock lock = new ReentrantLock();
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private boolean running;
        private volatile @Nullable Thread thread;

        void add(Runnable task) {
            pending.incrementAndGet();
            lock.lock();
            try {
                tasks.add(task);
                if (running) {
                    return;
                }
                running = true;
            } finally {
                lock.unlock();
            }
            execute(this::drain);
        }

        /**
         * Returns whether the current thread runs a callback of this queue. It must not wait for the queue.
         */
        boolean isCurrent() {
            return thread == Thread.currentThread();
        }

        private void drain() {
            thread = Thread.currentThread();
            for (Runnable task = next(); task != null; task = next()) {
                inside.set(true);
                runReporting(task);
                inside.set(false);
                returned();
            }
        }

        private void returned() {
            if (pending.decrementAndGet() == 0) {
                waitingForIdle.forEach(idle -> idle.complete(null));
                waitingForIdle.clear();
            }
        }

        private @Nullable Runnable next() {
            lock.lock();
            try {
                Runnable task = tasks.poll();
                if (task == null) {
                    running = false;
                    thread = null;
                }
                return task;
            } finally {
                lock.unlock();
            }
        }
    }
}
