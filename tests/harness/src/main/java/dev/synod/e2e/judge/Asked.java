package dev.synod.e2e.judge;

import dev.synod.e2e.workload.Entry;
import dev.synod.e2e.workload.Entry.Kind;
import dev.synod.e2e.workload.Entry.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * An operation as its run recorded it.
 *
 * @param answer null if no answer was recorded
 */
record Asked(String run, Entry.Call call, Entry.@Nullable Return answer, long calledAt, long returnedAt) {
    Kind kind() {
        return call.kind();
    }

    /** Whether it is an operation on a value. */
    boolean isOnValue() {
        return kind() != Kind.ACQUIRE && kind() != Kind.STAND;
    }

    boolean isWrite() {
        return isOnValue() && kind() != Kind.READ;
    }

    boolean isOk() {
        return answer != null && answer.outcome() == Outcome.OK;
    }

    /** Whether the answer said that the operation took effect. */
    boolean isAcknowledged() {
        return answer != null && answer.outcome() == Outcome.OK && answer.done();
    }

    /** Whether the answer said that the operation had no effect. */
    boolean isFailed() {
        return answer != null && answer.outcome() == Outcome.FAILED;
    }

    String claimant() {
        return run + "." + call.operation();
    }
}
