package dev.synod.client;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** Calls the listeners of one client, on threads that all clients share. A listener may block its thread. */
final class Callbacks implements Executor, AutoCloseable {
    /** The client whose listener the current thread runs. */
    private static final ThreadLocal<@Nullable Callbacks> INSIDE = new ThreadLocal<>();

    private final CallbackThreads threads = CallbackThreads.share();
    /** A shared thread has inherited the class loader of whichever application started it. */
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicInteger pending = new AtomicInteger();
    private final ConcurrentLinkedQueue<CompletableFuture<Void>> waitingForIdle =
            new ConcurrentLinkedQueue<>();

    /** Runs a task that may block. After {@link #close}, it runs on the calling thread. */
    @Override
    public void execute(Runnable task) {
        if (closed.get()) {
            runReporting(task);
            return;
        }
        threads.execute(() -> {
            Thread thread = Thread.currentThread();
            ClassLoader before = thread.getContextClassLoader();
            thread.setContextClassLoader(loader);
            runReporting(task);
            thread.setContextClassLoader(before);
        });
    }

    /** Returns whether the current thread runs a listener. It must not wait for other callbacks. */
    boolean isInside() {
        return INSIDE.get() == this;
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
        return new Queue(true);
    }

    /**
     * Returns a new queue for the listener of a watch. It may never become empty, so {@link #idle} waits only
     * for its running callback.
     */
    Queue newWatchQueue() {
        return new Queue(false);
    }

    /** Releases the threads. Callbacks that already wait still run. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            CallbackThreads.release();
        }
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
        /** Whether a callback is pending from when it is added, and not only while it runs. */
        private final boolean countsWaiting;
        private boolean running;
        private volatile @Nullable Thread thread;

        private Queue(boolean countsWaiting) {
            this.countsWaiting = countsWaiting;
        }

        void add(Runnable task) {
            if (countsWaiting) {
                pending.incrementAndGet();
            }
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
            Callbacks outer = INSIDE.get();
            for (Runnable task = next(); task != null; task = next()) {
                if (!countsWaiting) {
                    pending.incrementAndGet();
                }
                INSIDE.set(Callbacks.this);
                runReporting(task);
                INSIDE.set(outer);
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
