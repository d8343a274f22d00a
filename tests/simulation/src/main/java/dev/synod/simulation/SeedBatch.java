package dev.synod.simulation;

import dev.synod.simulation.port.RunResult;
import dev.synod.simulation.report.Figures;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs seeds on a few threads, {@code simulation-0} and so on, until a limit is reached. Each run uses one
 * thread. The threads share only the next seed and the measurements.
 */
final class SeedBatch {
    private static final long LOOK_MILLIS = 200;

    private final LongFunction<RunResult> run;
    private final LongFunction<SubjectKind> kind;
    private final long firstSeed;
    private final long seedsMax;
    private final long deadlineNanos;
    private final int failuresMax;

    private final AtomicLong next = new AtomicLong();
    private final Object lock = new Object();
    private final Figures figures = new Figures();
    private final Map<SubjectKind, Figures> bySubject = new EnumMap<>(SubjectKind.class);
    private final List<RunResult> failures = new ArrayList<>();
    private @Nullable Throwable broken;
    private volatile boolean ended;

    /**
     * Creates a batch.
     *
     * @param kind returns the subject of a seed
     * @param seedsMax maximum number of seeds
     * @param deadlineNanos no new run starts after this time of {@link System#nanoTime}
     * @param failuresMax no new run starts after this number of failures
     */
    SeedBatch(LongFunction<RunResult> run, LongFunction<SubjectKind> kind, long firstSeed, long seedsMax,
            long deadlineNanos, int failuresMax) {
        this.run = run;
        this.kind = kind;
        this.firstSeed = firstSeed;
        this.seedsMax = seedsMax;
        this.deadlineNanos = deadlineNanos;
        this.failuresMax = failuresMax;
    }

    /**
     * Runs the batch until its end.
     *
     * @param look called at intervals on this thread, with the current measurements
     * @param failed called for each failed run as soon as it fails, on its thread; never at the same time as
     *     another call or {@code look}
     * @throws IllegalStateException if a run did not end normally, which is a bug of the simulator
     */
    void run(int threads, Consumer<Figures> look, Consumer<RunResult> failed) {
        long cpuBefore = CpuClock.processNanos();
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            workers.add(Thread.ofPlatform().name("simulation-" + i).start(() -> work(failed)));
        }
        for (Thread worker : workers) {
            while (!joined(worker) && !ended) {
                synchronized (lock) {
                    figures.setCoreNanos(CpuClock.processNanos() - cpuBefore);
                    look.accept(figures);
                }
            }
        }
        figures.setCoreNanos(CpuClock.processNanos() - cpuBefore);
        if (broken != null) {
            throw new IllegalStateException("the simulator itself failed: " + broken.getMessage(), broken);
        }
    }

    /** Ends the batch: {@link #run} returns soon, and incomplete runs are not counted. */
    void end() {
        synchronized (lock) {
            ended = true;
        }
    }

    boolean isEnded() {
        return ended;
    }

    private static boolean joined(Thread worker) {
        try {
            worker.join(LOOK_MILLIS);
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted", e);
        }
        return !worker.isAlive();
    }

    private void work(Consumer<RunResult> failed) {
        try {
            for (long index = next.getAndIncrement(); index < seedsMax && goOn();
                    index = next.getAndIncrement()) {
                RunResult result = run.apply(firstSeed + index);
                synchronized (lock) {
                    if (ended) {
                        return;
                    }
                    figures.add(result);
                    figures(kind.apply(result.seed())).add(result);
                    if (!result.passed()) {
                        failures.add(result);
                        failed.accept(result);
                    }
                }
            }
        } catch (Throwable e) {
            synchronized (lock) {
                broken = e;
            }
        }
    }

    private boolean goOn() {
        synchronized (lock) {
            return !ended && broken == null && failures.size() < failuresMax
                    && System.nanoTime() - deadlineNanos < 0;
        }
    }

    /** The measurements, complete when {@link #run} has returned. */
    Figures figures() {
        return figures;
    }

    /** The measurements of the runs with {@code subject}, without their processor time. */
    Figures figures(SubjectKind subject) {
        return bySubject.computeIfAbsent(subject, any -> new Figures());
    }

    /** The failed runs, sorted by seed. */
    List<RunResult> failures() {
        List<RunResult> sorted = new ArrayList<>(failures);
        sorted.sort((a, b) -> Long.compareUnsigned(a.seed() - firstSeed, b.seed() - firstSeed));
        return sorted;
    }
}
