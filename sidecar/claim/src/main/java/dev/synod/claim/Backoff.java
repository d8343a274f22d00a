package dev.synod.claim;

/**
 * The time to wait before the next attempt. It doubles from 50 ms to 1 s, and each wait is a random part
 * between half and all of it, so that clients do not return at the same moment.
 */
public final class Backoff {
    private static final long FIRST_NANOS = 50_000_000;
    private static final long LAST_NANOS = 1_000_000_000;

    private long nextNanos = FIRST_NANOS;

    /** Returns how long to wait before the next attempt. {@code random} is any random number. */
    public long nanos(long random) {
        long whole = nextNanos;
        nextNanos = Math.min(LAST_NANOS, whole * 2);
        return whole / 2 + Math.floorMod(random, whole / 2 + 1);
    }

    /** Starts again with the shortest time, after an attempt that succeeded. */
    public void reset() {
        nextNanos = FIRST_NANOS;
    }
}
