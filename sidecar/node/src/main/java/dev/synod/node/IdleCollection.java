package dev.synod.node;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Returns memory to the system after a load has ended. The Serial collector cleans the old generation only
 * when the heap is full, so an idle process would keep its garbage. A full collection stops the process for
 * 40 ms or more, so this class never starts one under load, or in a process that lacks processor time. Not
 * thread-safe.
 */
final class IdleCollection {
    /** The time between two calls of {@link #check}. */
    static final Duration INTERVAL = Duration.ofSeconds(15);

    /** Up to this size of the old generation, a collection would return little. A new member uses 16 MiB. */
    private static final long LEAST_BYTES = 20 << 20;
    /** A trial uses this much processor time, which is more than a low CPU limit allows at once. */
    private static final long TRIAL_NANOS = Duration.ofMillis(20).toNanos();
    /** How many times longer the trial may take in real time. */
    private static final int SLOWDOWN_MAX = 4;

    private final MemoryPoolMXBean old;
    private final GarbageCollectorMXBean young;
    private final LongSupplier processorNanos;
    private long youngCollections;
    private long livingBytes;

    private IdleCollection(MemoryPoolMXBean old, GarbageCollectorMXBean young, LongSupplier processorNanos) {
        this.old = old;
        this.young = young;
        this.processorNanos = processorNanos;
    }

    /** The collection for this JVM; empty with collectors other than Serial. */
    static Optional<IdleCollection> ofThisJvm() {
        return ofThisJvm(() -> ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime());
    }

    /** @param processorNanos the processor time of the calling thread */
    static Optional<IdleCollection> ofThisJvm(LongSupplier processorNanos) {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen")).findFirst()
                .flatMap(old -> ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .filter(collector -> collector.getName().equals("Copy")).findFirst()
                        .map(young -> new IdleCollection(old, young, processorNanos)));
    }

    /**
     * Collects the heap if the process was idle since the previous call, and the old generation has grown by
     * half since its previous collection. Heartbeats alone fill the young generation from time to time, so
     * one collection of it still counts as idle.
     */
    void check() {
        boolean wasIdle = young.getCollectionCount() - youngCollections <= 1;
        youngCollections = young.getCollectionCount();
        // The JVM may have collected a full heap meanwhile, which leaves less than at the previous call.
        livingBytes = Math.min(livingBytes, old.getUsage().getUsed());
        if (wasIdle && old.getUsage().getUsed() > Math.max(LEAST_BYTES, livingBytes * 3 / 2)
                && getsProcessorTime()) {
            System.gc();
            livingBytes = old.getUsage().getUsed();
        }
    }

    /**
     * With 30 millicores, a collection takes seconds, which costs locks. An idle process is not throttled, so
     * this method uses processor time, and measures how long that takes.
     */
    private boolean getsProcessorTime() {
        long usedBeforeNanos = processorNanos.getAsLong();
        long beganNanos = System.nanoTime();
        long passedNanos;
        long usedNanos;
        do {
            passedNanos = System.nanoTime() - beganNanos;
            usedNanos = processorNanos.getAsLong() - usedBeforeNanos;
        } while (usedNanos < TRIAL_NANOS && passedNanos <= SLOWDOWN_MAX * TRIAL_NANOS);
        return passedNanos <= SLOWDOWN_MAX * usedNanos;
    }
}
