package dev.synod.group;

import dev.synod.claim.Standing;
import dev.synod.group.ReplicaDetails.Health;
import java.util.BitSet;

/**
 * What a replica remembers of work that has ended by itself, and what it does about that.
 *
 * <ol>
 *   <li>The work starts again at the same replica. Each further end doubles the pause before that.
 *   <li>After the third end, it lends a shard that fails, if another replica had room for it during the whole
 *   attempt. In an outage that all share, none has. After the outage, the attempt succeeds.
 *   <li>It takes a single shard back as a canary, after a backoff that doubles. When work that has failed
 *   here succeeds again, it takes all back.
 *   <li>A pod that is not ready has no share, so it lends nothing. It gives a shard up at its first failure.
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
    /** The shards that have failed here recently. Its record shows them, and plans avoid it for them. */
    private final BitSet failed = new BitSet();
    private final BitSet lent = new BitSet();
    /** The shards that have not succeeded here since they failed. */
    private final BitSet broken = new BitSet();
    /** Its shards whose work has succeeded since it last failed. */
    private final BitSet working = new BitSet();
    private final Doubt doubt = new Doubt();
    private String error = "";
    private long proofNanos = Timing.PROOF_NANOS;
    private long loanNanos = FIRST_LOAN_NANOS;
    private long recallNanos;
    /** See {@link Health#PROVEN}. That lasts until its next failure, or until no other replica has one. */
    private boolean isProven;
    /** The shard that it has taken back from a replica at which it worked. */
    private int canary = GroupLock.NO_SHARD;

    Failures(int shardCount) {
        ends = new byte[shardCount];
        failedNanos = new long[shardCount];
    }

    BitSet failed() {
        return (BitSet) failed.clone();
    }

    /** The failed shards whose work has succeeded since. */
    BitSet recovered() {
        BitSet recovered = failed();
        recovered.and(working);
        return recovered;
    }

    BitSet lent() {
        return (BitSet) lent.clone();
    }

    Doubt doubt() {
        return doubt;
    }

    String error() {
        return failed.isEmpty() ? "" : error;
    }

    /** The error of its last failure, however long ago that was. */
    String lastError() {
        return error;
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
    Health health(BitSet own) {
        int failures = (int) broken.stream().filter(shard -> own.get(shard) || lent.get(shard)).count();
        if (working.isEmpty() ? !broken.isEmpty() : failures >= working.cardinality()) {
            return Health.FAILING;
        }
        return isProven ? Health.PROVEN : Health.WORKING;
    }

    // ---- events -------------------------------------------------------------------------------------------

    /** A block has returned, or has run for {@link #proofNanos}. */
    void succeeded(int shard) {
        working.set(shard);
        doubt.succeeded(shard);
        if (broken.get(shard)) {
            broken.clear(shard);
            failed.andNot(lent);
            proofNanos = Timing.PROOF_NANOS;
            loanNanos = FIRST_LOAN_NANOS;
        }
    }

    /** The work of a shard has run here for {@link #HEALTHY_NANOS}. */
    void forget(int shard) {
        ends[shard] = 0;
        failed.clear(shard);
        broken.clear(shard);
    }

    /** Counts the end of a block, and returns the pause. A shard that has failed at others waits longer. */
    long pauseAfterEnd(int shard, Outlook now) {
        int elsewhere = now.failuresElsewhere(shard) + (now.borrowed.get(shard) ? 1 : 0);
        int doublings = Math.min(ends[shard] + elsewhere, DOUBLINGS_MAX);
        ends[shard] = (byte) Math.min(ends[shard] + 1, DOUBLINGS_MAX);
        return Math.min(FIRST_PAUSE_NANOS << doublings, PAUSE_NANOS_MAX);
    }

    /**
     * Counts the failure of a block, and returns the pause.
     *
     * @param loansMax see {@link #loansMax}, at the start of the block
     */
    long pauseAfterFailure(int shard, String why, long ranNanos, int loansMax, Outlook now, long nowNanos) {
        if (broken.get(shard) || ranNanos < HEALTHY_NANOS && knows(shard)) {
            // Otherwise work that waits for a timeout would look successful in each attempt.
            proofNanos = Timing.PROOF_NANOS + Math.min(ranNanos, HEALTHY_NANOS);
        }
        // The earlier ends may have been returns without an error.
        boolean isFirstFailure = !failed.get(shard) && !broken.get(shard);
        boolean wasCanary = shard == canary;
        canary = wasCanary ? GroupLock.NO_SHARD : canary;
        failed.set(shard);
        broken.set(shard);
        working.clear(shard);
        doubt.failed(shard);
        isProven = false;
        failedNanos[shard] = nowNanos;
        error = "shard " + shard + ": " + why;
        lent.clear(shard);
        long pauseNanos = pauseAfterEnd(shard, now);
        if (now.standing != Standing.READY) {
            return now.roomForGuests > 0 ? FIRST_PAUSE_NANOS : pauseNanos;
        }
        if (isFirstFailure || ends[shard] < ENDS_TO_LEND || now.borrowed.get(shard)
                || lent.cardinality() >= Math.min(loansMax, loansMax(now))) {
            return pauseNanos;
        }
        // A shard that fails everywhere may find no host, and must not start again without its backoff.
        long untilLoanNanos = wasCanary || now.failuresElsewhere(shard) == 0 ? FIRST_PAUSE_NANOS : pauseNanos;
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
        isProven = isProven && now.hasFailuresElsewhere()
                || working.stream().anyMatch(shard -> now.failuresElsewhere(shard) > 0 && !failed.get(shard));
        lent().stream().forEach(shard -> followLoan(shard, now));
        if (lent.intersects(failed) && alarm.hasPassed(recallNanos)) {
            lent.stream().filter(shard -> failed.get(shard) && !now.failingElsewhere.get(shard)).findFirst()
                    .ifPresent(shard -> {
                        canary = shard;
                        failed.clear(shard);
                    });
            loanNanos = Math.min(2 * loanNanos, LOAN_NANOS_MAX);
            recallNanos = alarm.nowNanos() + loanNanos;
            alarm.ringAt(recallNanos);
        }
        BitSet known = failed();
        known.or(broken);
        known.stream().forEach(shard -> {
            if (lent.get(shard) || own.get(shard) && broken.get(shard)) {
                failedNanos[shard] = alarm.nowNanos();
            } else if (alarm.hasPassed(failedNanos[shard] + HEALTHY_NANOS)) {
                forget(shard);
            }
        });
        doubt.advance(now, alarm);
    }

    private void followLoan(int shard, Outlook now) {
        // A shard that it has taken back can fail again before the view shows that.
        boolean isShown = now.lent.get(shard) && now.failed.get(shard) == failed.get(shard);
        // A canary counts as lent until it has worked, or the plan would give this replica its whole share.
        boolean isOnTrial = !failed.get(shard) && broken.get(shard);
        boolean isHome = isShown && now.planned.get(shard) && now.held.get(shard) && !isOnTrial;
        if (isHome || !now.isInForce || now.standing != Standing.READY) {
            lent.clear(shard);
            failed.set(shard, broken.get(shard)); // the plan gives it back after its pause only with this
        }
    }
}
