package dev.synod.group;

import org.jspecify.annotations.Nullable;

/** One shard in a {@link Plan}. */
final class ShardRow {
    private static final int FAILURES_MIN = 3;

    final int number;
    /** The replica for whose share it counts. If that replica has gone, the shard is reserved for it. */
    @Nullable ReplicaRow home;
    /** The replica that has it on trial. If the trial succeeds, that becomes its home. */
    @Nullable ReplicaRow host;
    /** Whether its target may run it now. */
    boolean isAssigned;
    boolean isPaused;

    /** The holder of its lock, and since when. */
    @Nullable ReplicaRow owner;
    long sinceMillis;

    /** Whether its work has ended, and has not been allowed to start again. */
    boolean isWaiting;
    long endedMillis;
    long dueMillis;
    /** How often in a row its block has ended by itself, and how many of these ends were failures. */
    int ends;
    int failures;
    /** How many of its owners in a row have died soon after they started it. */
    int crashes;
    /** How long the last failed attempt lasted; 0 if it had run well before. */
    int ranSeconds;
    boolean isRecovered;
    @Nullable ReplicaRow failedAt;
    String error = "";
    /** The version in which it has worked after it had failed in another one; null if there is none. */
    @Nullable Integer goodVersion;

    /** Not stored: the participants that hold its lock, and that are the first in its queue. */
    @Nullable Replica holder;
    @Nullable Replica waiter;

    ShardRow(int number) {
        this.number = number;
    }

    /** The replica that runs it, or runs it next. */
    @Nullable
    ReplicaRow target() {
        return host == null ? home : host;
    }

    boolean goesTo(ReplicaRow replica) {
        return replica.equals(target());
    }

    /** Whether its block runs at this replica, or is about to start there. */
    boolean runsAt(@Nullable ReplicaRow replica) {
        return replica != null && replica.equals(owner) && !isWaiting && !replica.hasEnded(number);
    }

    /** Whether its block ignores the signal, so that no other replica can try it. */
    boolean isStuck() {
        return holder != null && holder.record().stuck().get(number);
    }

    boolean isReserved() {
        return home != null && home.reservedMillis != 0;
    }

    /** Whether its work has failed or crashed, and has not succeeded since. */
    boolean hasTrouble() {
        return failures > 0 && !isRecovered || crashes > 0;
    }

    /** Whether its failures are more than an accident. Work that fails after a timeout needs fewer. */
    boolean keepsFailing() {
        return isCrashing() || failures >= (Backoffs.isSlow(ranSeconds) ? FAILURES_MIN - 1 : FAILURES_MIN);
    }

    /** Whether a pod of this version must show that it can run the shard. */
    boolean isInQuestionFor(int version) {
        return goodVersion != null && goodVersion != version;
    }

    boolean isCrashing() {
        return crashes >= Backoffs.CRASHES_MIN;
    }

    /** How long it must run to count as a success. Work that waits for a timeout looks well at first. */
    long proofMillis() {
        return crashes > 0
                ? Backoffs.SURVIVAL_MILLIS
                : Timing.millis(Timing.PROOF_NANOS) + 1_000L * ranSeconds;
    }

    void waitFor(long nowMillis, long millis) {
        isWaiting = true;
        endedMillis = nowMillis;
        dueMillis = nowMillis + millis;
    }

    void forgetFailures() {
        failures = 0;
        ranSeconds = 0;
        isRecovered = false;
        error = "";
    }
}
