package dev.synod.bench.cluster;

import java.time.Duration;

/**
 * The idle client of one pod. It has one connection to a member, holds one lock with a timeout of 10 s, and
 * changes to another member when its own one fails. Thousands of them fit into one process.
 */
public interface Holder extends AutoCloseable {
    /** Runs a task after each change of a value, on any thread, until the member fails. */
    void watch(String key, Runnable changed) throws Exception;

    /** The shortest time for which its lock was still guaranteed; zero if it has lost the lock. */
    Duration leastGuarantee();

    @Override
    void close();
}
