package dev.synod.node.loop;

import java.util.concurrent.TimeUnit;

/**
 * Decides when the member must receive the time of day: every second, and at once after the machine slept.
 * Callers pass the monotonic clock, which may stop while the machine sleeps, and the time of day.
 */
final class TimeOfDay {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A tenth of the shortest time to live of a session. */
    private static final long SLEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    private boolean told;
    private long toldNanos;
    private long toldMillis;

    boolean isDue(long nowNanos, long wallMillis) {
        return !told || nowNanos - toldNanos >= EVERY_NANOS || hasSlept(nowNanos, wallMillis);
    }

    /** Whether the machine slept since the member was last told the time. */
    boolean hasSlept(long nowNanos, long wallMillis) {
        long wallNanos = TimeUnit.MILLISECONDS.toNanos(wallMillis - toldMillis);
        return told && wallNanos - (nowNanos - toldNanos) >= SLEEP_NANOS_MIN;
    }

    void told(long nowNanos, long wallMillis) {
        told = true;
        toldNanos = nowNanos;
        toldMillis = wallMillis;
    }
}
