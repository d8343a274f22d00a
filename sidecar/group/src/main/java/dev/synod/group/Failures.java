package dev.synod.group;

import dev.synod.group.ReplicaDetails.Health;
import java.util.BitSet;

/**
 * What a replica remembers of work that has ended by itself, and what it does about that.
 *
 * <ol>
 *   <li>The work starts again at the same replica. Each further end doubles the pause before that.
 *   <li>After the third end, it lends a shard that fails, if another replica had room for it during the whole
 *   attempt. In an outage that all share, none has. After the outage, the attempt succeeds.
 *   <li>It takes a shard back that fails at the other replica too, and all shards when work that has failed
 *   here succeeds again.
 *   <li>To find that out, it takes a single shard back from time to time, and waits twice as long each time.
 * </ol>
 */
final class Failures {
    /** A failure is forgotten when the work has run for this time, or the shard is gone for this time. */
    static final long HEALTHY_NANOS = 60 * Timing.SECOND_NANOS;

    private static final long FIRST_PAUSE_NANOS = Timing.SECOND_NANOS;
    private static final long PAUSE_NANOS_MAX = 60 * Timing.SECOND_NANOS;
    private static final long FIRST_LOAN_NANOS = 20 * Timing.SECOND_NANOS;
    private static final long LOAN_NANOS_MAX = 16 * HEALTHY_NANOS;
    /** More doublings would exceed the longest pause. */
    private static final int DOUBLINGS_MAX = 6;
    private static final int ENDS_TO_LEND = 3;

    /** For each shard, how often in a row its work has ended early here. */
    private final byte[] ends;
    /** For each failed shard, when it was last failing or lent here. */
    private final long[] failedNanos;
    private final BitSet failed = new BitSet();
    private final BitSet lent = new BitSet();
    /** The shards that have not succeeded here since they failed. */
    private final BitSet failing = new BitSet();
    /** Its shards whose work has succeeded since it last failed. */
    private final BitSet working = new BitSet();
    private String error = "";
    private long proofNanos = Timing.PROOF_NANOS;
    private long loanNanos = FIRST_LOAN_NANOS;
    private long recallNanos;

    Failures(int shardCount) {
        ends = new byte[shardCount];
        failedNanos = new long[shardCount];
    }

    BitSet failed() {
        return (BitSet) failed.clone();
    }

    BitSet lent() {
        return (BitSet) lent.clone();
    }

    String error() {
        return failed.isEmpty() ? "" : error;
    }

    /** How long a block must run to count as a success. */
    long proofNanos() {
        return proofNanos;
    }

    /** Whether it has to know when the work of this shard succeeds. */
    boolean awaitsSuccess(int shard) {
        return !working.get(shard);
    }

    /** Whether it remembers an end of this shard. */
    boolean knows(int shard) {
        return ends[shard] != 0;
    }

    /** The number of shards that may be lent when an attempt that starts now has failed. */
    int loansMax(Outlook now) {
        return now.lent.cardinality() + now.roomForGuests;
    }

    /** @param own the shards whose locks it has or wants */
    Health health(BitSet own, Outlook now) {
        int failures = (int) failing.stream().filter(shard -> own.get(shard) || lent.get(shard)).count();
        if (working.isEmpty() ? !failing.isEmpty() : failures >= working.cardinality()) {
            return Health.FAILING;
        }
        return working.stream().anyMatch(shard -> now.failuresElsewhere(shard) > 0 && !failed.get(shard))
                ? Health.PROVEN
                : Health.WORKING;
    }

    // ---- events -------------------------------------------------------------------------------------------

    /** A block has returned, or has run for {@link #proofNanos}. */
    void succeeded(int shard) {
        working.set(shard);
        if (failing.get(shard)) {
            failing.clear(shard);
            failed.andNot(lent);
            proofNanos = Timing.PROOF_NANOS;
            loanNanos = FIRST_LOAN_NANOS;
        }
    }

    /** The work of a shard has run here for {@link #HEALTHY_NANOS}. */
    void forget(int shard) {
        ends[shard] = 0;
        failed.clear(shard);
        failing.clear(shard);
    }

    /** Counts the end of a block, and returns the pause. A shard that has failed at others waits longer. */
    long pauseAfterEnd(int shard, Outlook now) {
        int doublings = Math.min(ends[shard] + now.failuresElsewhere(shard), DOUBLINGS_MAX);
        ends[shard] = (byte) Math.min(ends[shard] + 1, DOUBLINGS_MAX);
        return Math.min(FIRST_PAUSE_NANOS << doublings, PAUSE_NANOS_MAX);
    }

    /**
     * Counts the failure of a block, and returns the pause.
     *
     * @param loansMax see {@link #loansMax}, at the start of the block
     */
    long pauseAfterFailure(int shard, String why, long ranNanos, int loansMax, Outlook now, long nowNanos) {
        if (failing.get(shard) || ranNanos < HEALTHY_NANOS && knows(shard)) {
            // Otherwise work that waits for a timeout would look successful in each attempt.
            proofNanos = Timing.PROOF_NANOS + Math.min(ranNanos, HEALTHY_NANOS);
        }
        // The earlier ends may have been returns without an error.
        boolean isFirstFailure = !failed.get(shard) && !failing.get(shard);
        failed.set(shard);
        failing.set(shard);
        working.clear(shard);
        failedNanos[shard] = nowNanos;
        error = "shard " + shard + ": " + why;
        lent.clear(shard);
        long pauseNanos = pauseAfterEnd(shard, now);
        if (isFirstFailure || ends[shard] < ENDS_TO_LEND || now.borrowed.get(shard)
                || lent.cardinality() >= Math.min(loansMax, loansMax(now))) {
            return pauseNanos;
        }
        long untilLoanNanos = now.failuresElsewhere(shard) == 0 ? FIRST_PAUSE_NANOS : pauseNanos;
        recallNanos = lent.isEmpty() ? nowNanos + untilLoanNanos + loanNanos : recallNanos;
        lent.set(shard);
        return untilLoanNanos;
    }

    // ---- time and views -----------------------------------------------------------------------------------

    /** @param own the shards whose locks it has or wants */
    void advance(BitSet own, Outlook now, Alarm alarm) {
        var kept = (BitSet) own.clone();
        kept.or(now.planned); // it releases a lock for a moment before each restart
        working.and(kept);
        lent().stream().forEach(shard -> followLoan(shard, now));
        if (lent.intersects(failed) && alarm.hasPassed(recallNanos)) {
            lent.stream().filter(failed::get).findFirst().ifPresent(failed::clear);
            loanNanos = Math.min(2 * loanNanos, LOAN_NANOS_MAX);
            recallNanos = alarm.nowNanos() + loanNanos;
            alarm.ringAt(recallNanos);
        }
        BitSet known = failed();
        known.or(failing);
        known.stream().forEach(shard -> {
            if (lent.get(shard) || own.get(shard) && failing.get(shard)) {
                failedNanos[shard] = alarm.nowNanos();
            } else if (alarm.hasPassed(failedNanos[shard] + HEALTHY_NANOS)) {
                forget(shard);
            }
        });
    }

    private void followLoan(int shard, Outlook now) {
        // A shard that it has taken back can fail again before the view shows that.
        boolean isShown = now.lent.get(shard) && now.failed.get(shard) == failed.get(shard);
        boolean isHome = isShown && now.planned.get(shard) && now.held.get(shard);
        if (isHome || !now.isInForce || !now.seesDetails) {
            lent.clear(shard);
            failed.set(shard, failing.get(shard)); // the plan gives it back after its pause only with this
        } else if (now.failingElsewhere.get(shard)) {
            failed.clear(shard);
        }
    }
}
