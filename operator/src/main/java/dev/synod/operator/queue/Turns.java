package dev.synod.operator.queue;

import dev.synod.operator.queue.Task.Outcome;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks in the order of {@link TurnOrder}. It has one entry for each watched object at most, so the
 * caches limit its memory. The controllers of the framework cannot do this: they know no ranks and no
 * namespaces, keep whole objects, and do not start without a definition and the permission to watch it.
 * Thread-safe.
 */
public final class Turns implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Turns.class);
    private static final Duration TICK = Duration.ofMillis(200);
    /** A single failure is usually a conflict, or an object that was deleted meanwhile. */
    private static final int FAILURES_UNTIL_WARNING = 3;

    private final TurnOrder order = new TurnOrder();
    private final LongSupplier nanoTime;
    private final long createdNanos;
    private final Timer times;
    private volatile boolean isClosed;

    /**
     * Creates a queue, which only collects tasks until {@link #start}.
     *
     * @param name for the metrics
     */
    public Turns(String name, MeterRegistry registry, LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.createdNanos = nanoTime.getAsLong();
        this.times = Timer.builder("synod.operator.queue.turns").tag("queue", name)
                .description("time of the turns of a queue").register(registry);
        Gauge.builder("synod.operator.queue.waiting", this::waiting).tag("queue", name)
                .description("tasks that are due, but have not started").register(registry);
        Gauge.builder("synod.operator.queue.failing", this::failing).tag("queue", name)
                .description("tasks whose last turn has failed").register(registry);
    }

    /** Runs the task before the routine, because its object is new or has changed. */
    public synchronized void changed(Task task) {
        order.changed(task, now());
        notifyAll();
    }

    /** Runs the task when there is time. */
    public void routine(Task task) {
        routine(task, Duration.ZERO);
    }

    /** The same, but not earlier than {@code gap} after the start of its last turn. */
    public synchronized void routine(Task task, Duration gap) {
        order.routine(task, gap, now());
        notifyAll();
    }

    /** Forgets a task whose object is gone. A queue that may not run would keep it forever. */
    public synchronized void cancel(Task task) {
        order.cancel(task);
    }

    /** Starts turns whenever {@code mayRun} is true. */
    public void start(BooleanSupplier mayRun) {
        Thread.ofPlatform().daemon().name("synod-turns").start(() -> {
            while (!isClosed) {
                Task task = await(mayRun.getAsBoolean());
                if (task != null) {
                    Thread.ofVirtual().name("synod-turn").start(() -> run(task));
                }
            }
        });
    }

    /** Runs all tasks that are due on this thread, one after the other, in a queue that was not started. */
    public void runDue() {
        for (Task task = next(); task != null; task = next()) {
            run(task);
        }
    }

    private synchronized @Nullable Task next() {
        return order.start(now());
    }

    private synchronized @Nullable Task await(boolean mayRun) {
        Task task = mayRun ? next() : null;
        if (task == null) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, TICK.toNanos());
            } catch (InterruptedException e) {
                throw new IllegalStateException("nothing interrupts the thread that starts turns", e);
            }
        }
        return task;
    }

    private void run(Task task) {
        long startedNanos = now();
        Outcome outcome;
        Throwable bug = null;
        try {
            outcome = task.run();
        } catch (RuntimeException | StackOverflowError e) { // a bug that one team meets must not stop others
            outcome = new Outcome.Failed(e.toString());
            bug = e;
        }
        times.record(now() - startedNanos, TimeUnit.NANOSECONDS);
        int failures = end(task, outcome);
        if (failures == FAILURES_UNTIL_WARNING && !isClosed && outcome instanceof Outcome.Failed failed) {
            LOG.atWarn().setCause(bug).log("{}: {}; the operator tries again", task, failed.problem());
        }
    }

    private synchronized int end(Task task, Outcome outcome) {
        notifyAll();
        return order.end(task, outcome, now());
    }

    private synchronized int waiting() {
        return order.waiting();
    }

    private synchronized long failing() {
        return order.failing();
    }

    private long now() {
        return nanoTime.getAsLong() - createdNanos;
    }

    /**
     * Starts no further turn. One that runs writes only the versions that it has read, so it does no harm.
     */
    @Override
    public void close() {
        isClosed = true;
    }
}
