package dev.synod.paxos;

/**
 * All times that the protocol derives from the heartbeat and the election timeout. They count on the clock
 * {@link RunningTime}, except for {@link #ownDelayNanos} and {@link #lagNanosMax}. No rule of safety relies
 * on them. Each has a row in docs/internals/timers.md.
 */
record Timers(long heartbeatNanos, long electionTimeoutNanos) {
    private static final int RETRY_DOUBLINGS_MAX = 4;
    private static final int SEALED_DOUBLINGS_MAX = 5;
    /** Up to this time between two signs of life, in heartbeats, a leader is punctual. */
    private static final double PUNCTUAL = 1.5;
    /** From this time on, in heartbeats, it is late. */
    private static final double LATE = 2;

    Timers(Options options) {
        this(options.heartbeatNanos(), options.electionTimeoutNanos());
    }

    // ---- elections ----------------------------------------------------------------------------------------

    /** The silence after which a punctual leader no longer counts as running. */
    long silenceNanosMin() {
        return Math.min(Math.max(4 * heartbeatNanos, (long) (0.4 * electionTimeoutNanos)),
                silenceNanosMax());
    }

    /** The same for a leader that was late. */
    long silenceNanosMax() {
        return electionTimeoutNanos;
    }

    /**
     * Voters that have a reason to probe at the same moment do so within this time. It is short, because two
     * candidates at once cost only one more write: the higher ballot wins.
     */
    long spreadNanosMin() {
        return heartbeatNanos / 4;
    }

    /** The same after a leader that was late, and before each further attempt. */
    long spreadNanosMax() {
        return electionTimeoutNanos;
    }

    /** From 0 for a punctual leader to 1 for a late one, by the longest time between its signs of life. */
    double caution(long gapNanos) {
        return Math.clamp((gapNanos / (double) heartbeatNanos - PUNCTUAL) / (LATE - PUNCTUAL), 0.0, 1.0);
    }

    /** A voter waits at least this long for the outcome of a probe: its own, or that of a rival. */
    long probeNanos() {
        return 2 * heartbeatNanos;
    }

    /** A voter that would be a poor leader leaves the others at least this time to win. */
    long giveWayNanos() {
        return electionTimeoutNanos;
    }

    /** After its own promise, a voter waits this long for those of others, whose disks may be slower. */
    long otherPromisesNanos(long ownWriteNanos) {
        return Math.min(ownWriteNanos / 2, 2 * electionTimeoutNanos);
    }

    /** A leader waits this long for the voter that it has asked to take over. */
    long transferNanos() {
        return electionTimeoutNanos;
    }

    // ---- slow peers, processes and disks ------------------------------------------------------------------

    /** How long a member waits for a quorum, a candidate, a read index or a decided entry. */
    long patienceNanos(boolean starved) {
        return (starved ? 3 : 1) * electionTimeoutNanos;
    }

    /** A leader counts a silent peer as up to date for this long, and an observer keeps its source. */
    long contactNanos() {
        return electionTimeoutNanos;
    }

    /** While the leader is silent, a timer is due at this interval, so that an own pause is noticed. */
    long lookNanos() {
        return 3 * heartbeatNanos;
    }

    /** A process that handles a timer later than this was delayed. */
    long ownDelayNanos() {
        return heartbeatNanos;
    }

    /** A quorum that answers nothing for this time was delayed. */
    long quorumDelayNanos() {
        return 3 * heartbeatNanos;
    }

    /** A member is starved after three delays within this time, and for as long. */
    long starvedNanos() {
        return 10 * electionTimeoutNanos;
    }

    /** After this much real time, a member lags or forgets a silent leader, however little it has run. */
    long lagNanosMax() {
        return 5 * electionTimeoutNanos;
    }

    /** A disk that has finished no batch for this time is stuck. */
    long stuckNanos() {
        return electionTimeoutNanos;
    }

    /** With syncs of up to this time, an election ends long before the guarantee of a session. */
    long trialNanos() {
        return electionTimeoutNanos / 2;
    }

    /** How long writes must have stopped before an election is worth its risk on disks that may be slow. */
    long stallNanos() {
        return 10 * electionTimeoutNanos;
    }

    // ---- messages that may be lost ------------------------------------------------------------------------

    /** The least time before a Probe, a Prepare, a request for a Sync or its answer is repeated. */
    long resendNanos() {
        return heartbeatNanos;
    }

    /** A leader repeats entries that a peer has not acknowledged for this time. */
    long entriesRetryNanos(int retries) {
        return (heartbeatNanos + electionTimeoutNanos / 2) << Math.min(retries, RETRY_DOUBLINGS_MAX);
    }

    /** A candidate asks again for a piece of a log. Over a slow link, it waits longer. */
    long pieceRetryNanos(long lastPieceNanos, int retries) {
        return (2 * Math.max(heartbeatNanos, lastPieceNanos)) << Math.min(retries, RETRY_DOUBLINGS_MAX);
    }

    /** Sealed is repeated until the next epoch is established. */
    long sealedRetryNanos(int retries) {
        return heartbeatNanos << Math.min(retries + 1, SEALED_DOUBLINGS_MAX);
    }

    /** The least time before a Fetch is repeated. */
    long fetchRetryNanos() {
        return 2 * heartbeatNanos;
    }

    /** A member asks again for a chunk of a snapshot. */
    long chunkRetryNanos() {
        return 2 * heartbeatNanos + electionTimeoutNanos / 2;
    }
}
