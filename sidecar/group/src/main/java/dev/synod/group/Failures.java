package dev.synod.group;

import java.util.BitSet;

/**
 * What a replica remembers of work that has ended by itself.
 *
 * <p>Each further end of a shard doubles the pause before it starts again. A failure is also published, which
 * keeps the shard away from this replica, and the replica from taking another shard instead.
 *
 * <p>A failure is forgotten when the shard has worked for a minute, here or elsewhere. The replica then gets
 * more shards again, although it may still be broken. So it forgets one failure at first, and twice as many
 * every ten seconds. If a new failure follows, it waits twice as long before the next attempt.
 */
final class Failures {
    /** Work that has run for this time is considered healthy. */
    static final long HEALTHY_NANOS = 60 * Timing.SECOND_NANOS;

    private static final long FIRST_PAUSE_NANOS = Timing.SECOND_NANOS;
    private static final long PAUSE_NANOS_MAX = 60 * Timing.SECOND_NANOS;
    private static final long FORGETTING_NANOS = 10 * Timing.SECOND_NANOS;
    private static final long PROBATION_NANOS_MAX = 16 * HEALTHY_NANOS;
    /** More doublings would exceed the longest pause. */
    private static final int DOUBLINGS_MAX = 6;

    /** For each shard, how often in a row its work has ended early here. */
    private final byte[] ends;
    /** For each failed shard, when it last had no holder at which it works. */
    private final long[] unwellNanos;
    private final BitSet failed = new BitSet();
    private String error = "";
    private long probationNanos = HEALTHY_NANOS;
    private long forgetNanos;
    private int forgetCount = 1;

    Failures(int shardCount) {
        ends = new byte[shardCount];
        unwellNanos = new long[shardCount];
    }

    BitSet failed() {
        return (BitSet) failed.clone();
    }

    String error() {
        return failed.isEmpty() ? "" : error;
    }

    /** Counts the end of a block, and returns the pause. A shard that has failed at others waits longer. */
    long pauseAfterEnd(int shard, int failuresElsewhere) {
        int doublings = Math.min(ends[shard] + failuresElsewhere, DOUBLINGS_MAX);
        ends[shard] = (byte) Math.min(ends[shard] + 1, DOUBLINGS_MAX);
        return Math.min(FIRST_PAUSE_NANOS << doublings, PAUSE_NANOS_MAX);
    }

    void add(int shard, String why, long nowNanos) {
        if (!failed.get(shard)) {
            if (failed.isEmpty()) {
                probationNanos = HEALTHY_NANOS;
            } else if (forgetCount > 1) {
                probationNanos = Math.min(2 * probationNanos, PROBATION_NANOS_MAX);
            }
            forgetCount = 1;
            forgetNanos = nowNanos + probationNanos;
        }
        failed.set(shard);
        unwellNanos[shard] = nowNanos;
        error = "shard " + shard + ": " + why;
    }

    /** Whether it remembers an end of this shard. */
    boolean knows(int shard) {
        return ends[shard] != 0;
    }

    /** The work of a shard has run here for {@link #HEALTHY_NANOS}. */
    void recovered(int shard) {
        ends[shard] = 0;
        failed.clear(shard);
    }

    /** Forgets the failures of some shards that work elsewhere. */
    void forget(BitSet unwell, Alarm alarm) {
        if (failed.isEmpty()) {
            return;
        }
        long nowNanos = alarm.nowNanos();
        failed.stream().filter(unwell::get).forEach(shard -> unwellNanos[shard] = nowNanos);
        while (alarm.hasPassed(forgetNanos)) {
            int[] forgotten = failed.stream().filter(shard -> nowNanos - unwellNanos[shard] >= HEALTHY_NANOS)
                    .limit(forgetCount).toArray();
            for (int shard : forgotten) {
                recovered(shard);
            }
            forgetCount += forgotten.length;
            forgetNanos = nowNanos + FORGETTING_NANOS;
        }
    }
}
