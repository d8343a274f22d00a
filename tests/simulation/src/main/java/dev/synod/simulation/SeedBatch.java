package dev.synod.simulation;

import dev.synod.simulation.port.RunResult;
import dev.synod.simulation.report.Figures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PrimitiveIterator;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Runs seeds on a few threads, {@code simulation-0} and so on, until a limit is reached. Each run uses one
 * thread. The threads share only the next seed and the measurements.
 */
final class SeedBatch {
    private static final long LOOK_MILLIS = 200;

    private final LongFunction<RunResult> run;
    private final LongFunction<SubjectKind> kind;
    private final PrimitiveIterator.OfLong seeds;
    private final long deadlineNanos;
    private final int failuresMax;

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
     * @param seeds the seeds, in the order in which they start
     * @param deadlineNanos no new run starts after this time of {@link System#nanoTime}
     * @param failuresMax no new run starts after this number of failures
     */
    SeedBatch(LongFunction<RunResult> run, LongFunction<SubjectKind> kind, LongStream seeds,
            long deadlineNanos, int failuresMax) {
        this.run = run;
        this.kind = kind;
        this.seeds = seeds.iterator();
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
            for (OptionalLong seed = next(); seed.isPresent(); seed = next()) {
                long cpuBefore = CpuClock.threadNanos();
                RunResult result = run.apply(seed.getAsLong());
                synchronized (lock) {
                    if (ended) {
                        return;
                    }
                    figures.add(result);
                    Figures ofSubject = figures(kind.apply(result.seed()));
                    ofSubject.add(result);
                    ofSubject.addCoreNanos(CpuClock.threadNanos() - cpuBefore);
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

    private OptionalLong next() {
        synchronized (lock) {
            boolean goesOn = !ended && broken == null && failures.size() < failuresMax
                    && System.nanoTime() - deadlineNanos < 0 && seeds.hasNext();
            return goesOn ? OptionalLong.of(seeds.nextLong()) : OptionalLong.empty();
        }
    }

    /** The measurements, complete when {@link #run} has returned. */
    Figures figures() {
        return figures;
    }

    /** The measurements of the runs with {@code subject}. Their time lacks the threads of the JVM. */
    Figures figures(SubjectKind subject) {
        return bySubject.computeIfAbsent(subject, any -> new Figures());
    }

    /** The failed runs, sorted by seed. */
    List<RunResult> failures() {
        List<RunResult> sorted = new ArrayList<>(failures);
        sorted.sort(Comparator.comparing(RunResult::seed, Long::compareUnsigned));
        return sorted;
    }
}
