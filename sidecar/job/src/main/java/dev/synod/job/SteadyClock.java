package dev.synod.job;

import org.jspecify.annotations.Nullable;

/**
 * The time of day for jobs. A clock that is hours ahead for a moment would use up the planned times of all
 * jobs. So a large jump counts only when it has lasted a minute; until then, the previous time continues by
 * the monotonic clock. Smaller jumps count at once, because jobs recover from them within minutes.
 *
 * <p>A clock that stays far ahead would do the same harm. So the time of the member counts instead while it
 * is much earlier. If the member is the one that is wrong, runs only start late or in other pods.
 */
public final class SteadyClock {
    private static final long JUMP_MILLIS = JobRecord.AHEAD_SECONDS * 1_000;
    private static final long DOUBT_MILLIS = 60_000;

    private boolean isSet;
    /** The accepted time of day, less the monotonic time. */
    private long offsetMillis;
    /** The monotonic time at which the time of day last agreed with that. */
    private long agreedMillis;
    /** The time of day of the member, less the monotonic time; null until a member has reported it. */
    private @Nullable Long memberOffsetMillis;

    /** A member has just reported its time of day. Returns whether that replaces the own time. */
    public boolean compare(long memberMillis, long monotonicNanos) {
        memberOffsetMillis = memberMillis - monotonicNanos / 1_000_000;
        return offsetInUse() != offsetMillis;
    }

    /** Returns the time of day, from the readings of both clocks. */
    public long millis(long wallMillis, long monotonicNanos) {
        long monotonicMillis = monotonicNanos / 1_000_000;
        long offset = wallMillis - monotonicMillis;
        if (!isSet || Math.abs(offset - offsetMillis) <= JUMP_MILLIS
                || monotonicMillis - agreedMillis > DOUBT_MILLIS) {
            isSet = true;
            offsetMillis = offset;
            agreedMillis = monotonicMillis;
        }
        return monotonicMillis + offsetInUse();
    }

    private long offsetInUse() {
        return memberOffsetMillis != null && offsetMillis - memberOffsetMillis > JUMP_MILLIS
                ? memberOffsetMillis
                : offsetMillis;
    }
}
