package dev.synod.member;

/**
 * A moment on both clocks of a machine. Some monotonic clocks stop while the machine sleeps, and the time of
 * day then shows how long it slept.
 *
 * @param nanos the time of the monotonic clock
 * @param aheadNanos how far the time of day was ahead of it; {@link #UNKNOWN} before the first
 *     {@link MemberEvent.WallClock}
 */
public record Moment(long nanos, long aheadNanos) {
    public static final long UNKNOWN = Long.MIN_VALUE;

    private static final long MILLISECOND_NANOS = 1_000_000;
    /** Shorter sleeps do not count, because the time of day is not exact. */
    private static final long SLEEP_NANOS_MIN = 100 * MILLISECOND_NANOS;

    /** The moment at which the monotonic clock shows {@code nanos} and the time of day {@code wallMillis}. */
    public static Moment of(long nanos, long wallMillis) {
        return new Moment(nanos, wallMillis * MILLISECOND_NANOS - nanos);
    }

    /** Whether the time of day is known. */
    public boolean hasTimeOfDay() {
        return aheadNanos != UNKNOWN;
    }

    /** The time of day in milliseconds since 1970; far in the past if it is unknown. */
    public long wallMillis() {
        return hasTimeOfDay()
                ? Math.floorDiv(nanos + aheadNanos, MILLISECOND_NANOS)
                : Long.MIN_VALUE / 2;
    }

    /** How long the machine slept between {@code earlier} and this moment; 0 if it is not known to have. */
    public long sleptNanosSince(Moment earlier) {
        if (aheadNanos == UNKNOWN || earlier.aheadNanos == UNKNOWN) {
            return 0;
        }
        long nanos = aheadNanos - earlier.aheadNanos;
        return nanos < SLEEP_NANOS_MIN ? 0 : nanos;
    }

    /**
     * This moment as the monotonic clock would show it if it had not stopped between then and {@code now}.
     */
    Moment seenFrom(Moment now) {
        long sleptNanos = now.sleptNanosSince(this);
        return sleptNanos == 0 ? this : new Moment(nanos - sleptNanos, now.aheadNanos);
    }
}
