package dev.synod.client;

import java.util.concurrent.TimeUnit;

/**
 * How far a listener is behind the cluster. A bookmark may have waited in a buffer, so only the time that has
 * passed at the member counts. Thread-safe.
 */
final class Lag {
    private final Time time;
    /** When the last list was asked for. */
    private long listedNanos;
    /** When the last bookmark was sent, by the clock of this process. */
    private long markedNanos;
    /** The clock of the member in that bookmark. */
    private long clockMillis = Long.MAX_VALUE;

    Lag(Time time) {
        this.time = time;
        listedNanos = time.nanos();
        markedNanos = listedNanos;
    }

    /** The listener has a list that it asked for at this time. */
    synchronized void listed(long askedNanos) {
        listedNanos = askedNanos;
    }

    /** The listener has handled all changes before a bookmark with this clock. */
    synchronized void mark(long nextClockMillis) {
        long passedNanos = TimeUnit.MILLISECONDS.toNanos(nextClockMillis - clockMillis);
        long nowNanos = time.nanos();
        long lagNanos = passedNanos > 0 ? nowNanos - markedNanos - passedNanos : 0;
        markedNanos = nowNanos - Math.clamp(lagNanos, 0, nowNanos - listedNanos);
        clockMillis = nextClockMillis;
    }

    /** The time since the listener was last known to have all changes. */
    synchronized long nanos() {
        long nowNanos = time.nanos();
        return Math.min(nowNanos - markedNanos, nowNanos - listedNanos);
    }
}
