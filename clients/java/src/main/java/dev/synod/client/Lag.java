package dev.synod.client;

import java.util.concurrent.TimeUnit;

/** How far a cache is behind the cluster. docs/internals/clients.md explains the rules. Thread-safe. */
final class Lag {
    /** A longer step between two bookmarks is the change to another clock. */
    private static final long STEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    private final Time time;
    /** The cache has all changes up to this time. */
    private long completeNanos;
    /** The clock of the last bookmark. */
    private long clockMillis;
    private long arrivedNanos;
    private boolean isAligned;

    Lag(Time time) {
        this.time = time;
    }

    synchronized long nanos() {
        return time.nanos() - completeNanos;
    }

    synchronized void listed(long askedNanos) {
        completeNanos = askedNanos;
        restart();
    }

    /** A new stream has begun. The clock of a paused machine may have stood still since the last one. */
    synchronized void restart() {
        clockMillis = 0;
    }

    /** A bookmark may have waited in a buffer, so only the time that has passed at the member counts. */
    synchronized void mark(long nextClockMillis) {
        long nowNanos = time.nanos();
        long passedNanos = TimeUnit.MILLISECONDS.toNanos(nextClockMillis - clockMillis);
        long waitedNanos = nowNanos - arrivedNanos;
        clockMillis = nextClockMillis;
        arrivedNanos = nowNanos;
        if (nextClockMillis == 0) { // the previous release, to which a cluster can return
            completeNanos = nowNanos;
        } else if (passedNanos <= 0 || passedNanos >= STEP_NANOS_MAX) {
            isAligned = false;
        } else if (!isAligned && Math.abs(waitedNanos - passedNanos) < passedNanos / 5) {
            isAligned = true;
            completeNanos = nowNanos;
        } else {
            completeNanos += Math.min(passedNanos, nowNanos - completeNanos);
        }
    }
}
