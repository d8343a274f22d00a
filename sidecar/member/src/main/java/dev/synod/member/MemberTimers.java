package dev.synod.member;

import dev.synod.paxos.Options;

/**
 * All times that a member derives from the heartbeat and the election timeout, besides those of the protocol.
 * They count on the monotonic clock. Each has a row in docs/internals/timers.md.
 */
record MemberTimers(long heartbeatNanos, long electionTimeoutNanos) {
    MemberTimers(Options options) {
        this(options.heartbeatNanos(), options.electionTimeoutNanos());
    }

    /** A leader takes a step with each heartbeat. After a longer gap than this, its process did not run. */
    long gapNanos() {
        return 2 * heartbeatNanos;
    }

    /** The pause before a command or a read is repeated that the leader has refused. */
    long refusedRetryNanos() {
        return heartbeatNanos / 4;
    }

    /** The pause before a withdrawal is repeated. */
    long withdrawalRetryNanos() {
        return heartbeatNanos;
    }

    /** How long a claim whose connection has broken waits for its repetition. */
    long repetitionNanos() {
        return 3 * electionTimeoutNanos;
    }

    /** The interval at which a leader with a full window reports its backlog. */
    long backlogNanos() {
        return heartbeatNanos;
    }

    /** A forwarded command without an answer is in doubt after this time. */
    long doubtNanos() {
        return Math.max(1, electionTimeoutNanos);
    }

    /** It is lost this long after the entries of the leader's log were decided. */
    long lostNanos(long patienceNanos) {
        return patienceNanos / 2;
    }
}
