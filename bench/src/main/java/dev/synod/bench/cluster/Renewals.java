package dev.synod.bench.cluster;

import java.time.Duration;

/** The guarantee of a session of etcd or ZooKeeper, which lasts for 10 s after each answer. Thread-safe. */
final class Renewals {
    static final Duration TIMEOUT = Duration.ofSeconds(10);

    private long untilNanos = System.nanoTime() + TIMEOUT.toNanos();
    private long leastNanos = TIMEOUT.toNanos();

    /** Begins to count, because the session has just been created. */
    synchronized void began() {
        untilNanos = System.nanoTime() + TIMEOUT.toNanos();
    }

    synchronized void renewed() {
        leastNanos = least().toNanos();
        began();
    }

    synchronized void lost() {
        leastNanos = 0;
    }

    /** See {@link Holder#leastGuarantee}. */
    synchronized Duration least() {
        return Duration.ofNanos(Math.clamp(untilNanos - System.nanoTime(), 0, leastNanos));
    }
}
