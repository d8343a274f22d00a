package dev.synod.node;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.time.Duration;
import java.util.Optional;

/**
 * Returns memory to the system after a load has ended. The Serial collector cleans the old generation only
 * when the heap is full, so an idle process would keep its garbage. A full collection stops the process for
 * 40 ms or more, so this class never starts one under load. Not thread-safe.
 */
final class IdleCollection {
    /** The time between two calls of {@link #check}. */
    static final Duration INTERVAL = Duration.ofSeconds(15);

    /** Up to this size of the old generation, a collection would return nothing. */
    private static final long LEAST_BYTES = 16 << 20;

    private final MemoryPoolMXBean old;
    private final GarbageCollectorMXBean young;
    private long youngCollections;
    private long livingBytes;

    private IdleCollection(MemoryPoolMXBean old, GarbageCollectorMXBean young) {
        this.old = old;
        this.young = young;
    }

    /** The collection for this JVM; empty with collectors other than Serial. */
    static Optional<IdleCollection> ofThisJvm() {
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen")).findFirst()
                .flatMap(old -> ManagementFactory.getGarbageCollectorMXBeans().stream()
                        .filter(collector -> collector.getName().equals("Copy")).findFirst()
                        .map(young -> new IdleCollection(old, young)));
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
        if (wasIdle && old.getUsage().getUsed() > Math.max(LEAST_BYTES, livingBytes * 3 / 2)) {
            System.gc();
            livingBytes = old.getUsage().getUsed();
        }
    }
}
