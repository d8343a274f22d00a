package dev.synod.operator.status;

import dev.synod.crd.CoordinationClusterStatus.Truth;

/** The content of a condition without its time. */
record Fact(Truth truth, String reason, String message) {
    /** For a condition that depends on an observation that failed. */
    static final Fact NOT_OBSERVED =
            new Fact(Truth.Unknown, "NotObserved", "the operator could not observe the cluster");

    boolean isTrue() {
        return truth == Truth.True;
    }

    /** Returns the same reason and message with another status. */
    Fact as(Truth other) {
        return new Fact(other, reason, message);
    }
}
