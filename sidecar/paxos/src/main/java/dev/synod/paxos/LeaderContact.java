package dev.synod.paxos;

import java.util.UUID;

/**
 * What a follower or observer knows about the leader that it follows: whether the leader runs, whether it
 * still gets entries decided, and whether this member keeps up with it.
 */
final class LeaderContact {
    /** After one or two own pauses, the heartbeats of a working leader may still wait to be read. */
    private static final int SILENT_DELAYS = 3;

    private final Core core;
    private final AdaptiveTimeout leaderTimeout;
    private boolean heard;
    private long heardNanos;
    private long heardMonotonicNanos;
    private int delaysSinceHeard;
    private long lookNanos;
    /** The decided index in the last heartbeat. */
    private long leaderDecided;
    /** The end of the leader's log at that heartbeat. */
    private long leaderLast;
    /** The ballot of the last heartbeat that came from a leader, and not from a candidate. */
    private Ballot leaderBallot = Ballot.BOTTOM;
    /** A decided index that this member has to reach, and when a heartbeat reported it, by both clocks. */
    private long awaitedIndex;
    private long awaitedSinceNanos;
    private long awaitedSinceMonotonicNanos;
    private boolean lags;
    /** When this member last saw a decision or a new ballot, or had nothing to wait for. */
    private long progressNanos;

    LeaderContact(Core core, AdaptiveTimeout leaderTimeout) {
        this.core = core;
        this.leaderTimeout = leaderTimeout;
    }

    LeaderContact copy(Core copied) {
        LeaderContact copy = new LeaderContact(copied, leaderTimeout.copy());
        copy.heard = heard;
        copy.heardNanos = heardNanos;
        copy.heardMonotonicNanos = heardMonotonicNanos;
        copy.delaysSinceHeard = delaysSinceHeard;
        copy.lookNanos = lookNanos;
        copy.leaderDecided = leaderDecided;
        copy.leaderLast = leaderLast;
        copy.leaderBallot = leaderBallot;
        copy.awaitedIndex = awaitedIndex;
        copy.awaitedSinceNanos = awaitedSinceNanos;
        copy.awaitedSinceMonotonicNanos = awaitedSinceMonotonicNanos;
        copy.lags = lags;
        copy.progressNanos = progressNanos;
        return copy;
    }

    AdaptiveTimeout leaderTimeout() {
        return leaderTimeout;
    }

    // ---- whether the leader runs --------------------------------------------------------------------------

    void hear(UUID leader) {
        leaderTimeout.heard(leader, core.nowNanos);
        heard = true;
        heardNanos = core.nowNanos;
        heardMonotonicNanos = core.time.monotonic(core.nowNanos);
        delaysSinceHeard = 0;
        lookLater();
    }

    void forget() {
        heard = false;
    }

    /** Whether the leader was heard, and has not been forgotten since. */
    boolean wasHeard() {
        return heard;
    }

    /** Whether the leader was heard so recently that it probably runs. */
    boolean isHeard() {
        return heard && core.nowNanos - heardNanos < silenceNanos() && !isSilentInRealTime();
    }

    /**
     * The clock of a starved member hardly moves. If it can only send, it would renew its sessions for
     * minutes after their guarantees have ended, and nobody could use their locks.
     */
    private boolean isSilentInRealTime() {
        return heard && delaysSinceHeard >= SILENT_DELAYS && !core.options.timersOff()
                && core.time.monotonic(core.nowNanos) - heardMonotonicNanos >= core.timers.lagNanosMax();
    }

    /** The silence after which a leader no longer counts as running. */
    long silenceNanos() {
        return core.time.isStarved(core.nowNanos) ? core.patienceNanos() : leaderTimeout.silenceNanos();
    }

    /** This process ran late. Its clock hides that, but on a busy machine the leader may be late too. */
    void ranLate(long nanos) {
        if (heard) {
            delaysSinceHeard++;
            leaderTimeout.heard(core.nowNanos, core.nowNanos - heardNanos + nanos);
        }
    }

    long nextDeadlineNanos() {
        return heard ? lookNanos : Long.MAX_VALUE;
    }

    void tick() {
        if (core.promising() || isSilentInRealTime()) {
            core.forgetLeaderIfSilent(); // the timer of the election, which does so otherwise, hardly moves
        }
        if (core.nowNanos >= lookNanos) {
            lookLater();
        }
    }

    private void lookLater() {
        lookNanos = core.nowNanos + core.timers.lookNanos();
    }

    // ---- progress of both ---------------------------------------------------------------------------------

    /** Called at the end of each step, with whether it has decided entries or promised a ballot. */
    void stepped(boolean advanced) {
        lags &= core.role() != Role.LEADER; // a leader gets no heartbeat that would clear it
        if (advanced || (core.log.last() == core.decided && core.accepted.equals(core.promised))) {
            progressNanos = core.nowNanos;
        }
    }

    /**
     * Whether this voter has done its part, and has waited long for a decision. The leader or candidate then
     * reaches no quorum with working disks, and in a partial partition another voter might.
     */
    boolean isStalled() {
        return core.nowNanos - progressNanos >= core.timers.stallNanos() && !core.options.timersOff()
                && !core.diskStuck() && leaderDecided <= core.decided;
    }

    /** Called after a heartbeat was handled. Its envelope shows the log of its sender. */
    void heartbeat(Envelope envelope, Message.Heartbeat heartbeat) {
        if (!envelope.from().equals(core.leader)) {
            return;
        }
        leaderDecided = heartbeat.decided();
        leaderLast = envelope.last();
        if (envelope.accepted().equals(heartbeat.ballot())) {
            leaderBallot = heartbeat.ballot();
        }
        // The entries of this heartbeat may still be on their way, so an earlier one counts.
        long monotonicNanos = core.time.monotonic(core.nowNanos);
        boolean isLate = core.nowNanos - awaitedSinceNanos >= core.patienceNanos()
                || monotonicNanos - awaitedSinceMonotonicNanos >= core.timers.lagNanosMax();
        if (core.decided < awaitedIndex) {
            lags |= isLate;
        } else {
            lags &= isLate && core.decided < leaderDecided;
            awaitedIndex = leaderDecided;
            awaitedSinceNanos = core.nowNanos;
            awaitedSinceMonotonicNanos = monotonicNanos;
        }
    }

    Ballot leaderBallot() {
        return leaderBallot;
    }

    long leaderDecided() {
        return leaderDecided;
    }

    long leaderLast() {
        return leaderLast;
    }

    /** Whether this member needs more than an election timeout to learn decided entries, for any reason. */
    boolean lags() {
        return core.role() != Role.LEADER && lags;
    }
}
