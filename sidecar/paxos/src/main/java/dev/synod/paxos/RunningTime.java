package dev.synod.paxos;

/**
 * The clock of the protocol. It stands still from when a timer is due until the process runs again. So a
 * member never treats its own pause as the silence of others, or as a stuck disk.
 *
 * <p>A member that is delayed again and again is <em>starved</em>. The others probably are too, and an
 * election would take processor time that none of them has. So a starved member waits longer for them.
 *
 * <p>No rule of safety relies on this clock. Sessions use the monotonic clock itself.
 */
final class RunningTime {
    private final Timers timers;
    /** How far this clock is behind the monotonic clock. */
    private long pausedNanos;
    /** Until when the last delay counts, and the one before it. */
    private long lastDelayEndsNanos = Long.MIN_VALUE;
    private long earlierDelayEndsNanos = Long.MIN_VALUE;
    private long starvedUntilNanos = Long.MIN_VALUE;

    RunningTime(Timers timers) {
        this.timers = timers;
    }

    RunningTime copy() {
        RunningTime copy = new RunningTime(timers);
        copy.pausedNanos = pausedNanos;
        copy.lastDelayEndsNanos = lastDelayEndsNanos;
        copy.earlierDelayEndsNanos = earlierDelayEndsNanos;
        copy.starvedUntilNanos = starvedUntilNanos;
        return copy;
    }

    /** The time of this clock at a time of the monotonic clock. */
    long at(long monotonicNanos) {
        return monotonicNanos - pausedNanos;
    }

    /** The time of the monotonic clock at which this clock reaches a deadline. */
    long monotonic(long deadlineNanos) {
        return deadlineNanos == Long.MAX_VALUE ? deadlineNanos : deadlineNanos + pausedNanos;
    }

    /** The process did not run for this time, although a timer was due. */
    void paused(long nanos) {
        pausedNanos += nanos;
    }

    /** Notes a delay that another leader would not avoid: of this process, or of a quorum. */
    void delayed(long nowNanos) {
        long endsNanos = nowNanos + timers.starvedNanos();
        if (nowNanos < earlierDelayEndsNanos) {
            starvedUntilNanos = endsNanos;
        }
        earlierDelayEndsNanos = lastDelayEndsNanos;
        lastDelayEndsNanos = endsNanos;
    }

    boolean isStarved(long nowNanos) {
        return nowNanos < starvedUntilNanos;
    }
}
