package dev.synod.paxos;

import dev.synod.bytes.ByteWriter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * When a voter tries to become leader.
 *
 * <ol>
 *   <li>When the voter has heard no leader for a random time that depends on {@link AdaptiveTimeout}, or the
 *   leader closed its connection, it asks the other voters whether they would promise ({@link Role#PROBING}).
 *   No ballot is used for that, so an isolated member does not disturb the others.
 *   <li>When q1 voters have granted the probe, it takes a ballot above every round seen, and begins its
 *   {@link Candidacy}.
 *   <li>If another voter has promised a higher ballot, or the candidacy makes no progress in time, it steps
 *   down. It probes again unless it hears a leader.
 * </ol>
 *
 * <p>An election finishes at any speed of the disks. While the promise of a voter waits for its disk, its
 * timer stands still, it grants no probe, and it tells the candidate to wait for it. Nobody has counted that
 * promise yet, so the voter still confirms the previous leader.
 */
final class LeaderElection {
    /** Why a voter lets others try first. */
    private enum GiveWay {
        /** As the leader, it could accept no writes. */
        FULL_DISK,
        /** It would have to fetch a snapshot before it could lead. */
        NEEDS_SNAPSHOT,
        /** A voter with a higher number probes too. If both campaigned, this one would write two promises. */
        RIVAL
    }

    private final Core core;
    private long deadlineNanos;
    /** Since when the timer has stood still for a promise; {@link Long#MAX_VALUE} if it was set since. */
    private long stoppedNanos = Long.MAX_VALUE;
    /** Until then, the election for which this voter has promised may still wait for other disks. */
    private long grantsFromNanos = Long.MIN_VALUE;
    /** Until this batch is durable, no candidate has counted a promise above {@link #countedPromise}. */
    private long uncountedSequence;
    private Ballot countedPromise = Ballot.BOTTOM;
    /** Whether only its stuck disk has kept this voter from probing. */
    private boolean awaitsDisk;
    private long probeId;
    private List<UUID> granted = new ArrayList<>();
    /** The reasons for which this voter has already let others try first. */
    private final Set<GiveWay> gaveWay = EnumSet.noneOf(GiveWay.class);
    private boolean behind;
    private long resendNanos;

    LeaderElection(Core core) {
        this.core = core;
    }

    LeaderElection copy(Core copied) {
        LeaderElection copy = new LeaderElection(copied);
        copy.deadlineNanos = deadlineNanos;
        copy.probeId = probeId;
        copy.granted = new ArrayList<>(granted);
        copy.gaveWay.addAll(gaveWay);
        copy.behind = behind;
        copy.stoppedNanos = stoppedNanos;
        copy.uncountedSequence = uncountedSequence;
        copy.countedPromise = countedPromise;
        copy.grantsFromNanos = grantsFromNanos;
        copy.awaitsDisk = awaitsDisk;
        copy.resendNanos = resendNanos;
        return copy;
    }

    // ---- timers -------------------------------------------------------------------------------------------

    /**
     * A member that starts or was activated has heard no leader, so it probes without waiting for a timeout.
     * If there is a leader, it answers the probe with a heartbeat. The random time only makes it rare that
     * voters prepare at the same moment; a single voter does not wait at all.
     */
    void startUp() {
        boolean alone = core.configuration.voters().size() == 1 && core.configuration.isVoter(core.self);
        deadlineNanos = alone ? core.nowNanos : core.nowNanos + jitter(core.timers.spreadNanosMin());
    }

    /** The leader was heard: the voter probes when it has been silent for longer than is usual here. */
    void follow() {
        gaveWay.remove(GiveWay.RIVAL);
        gaveWay.remove(GiveWay.FULL_DISK);
        setTimer(core.contact.silenceNanos() + jitter(core.contact.leaderTimeout().spreadNanos()));
    }

    /** Leaves others time for an election: a random time between one and two election timeouts. */
    void postpone() {
        gaveWay.remove(GiveWay.FULL_DISK);
        setTimer(spread(core.patienceNanos()));
    }

    private void setTimer(long afterNanos) {
        deadlineNanos = core.nowNanos + afterNanos;
        stoppedNanos = Long.MAX_VALUE;
        awaitsDisk = false;
        grantsFromNanos = Long.MIN_VALUE;
    }

    private void probeSoon() {
        setTimer(Math.min(deadlineNanos - core.nowNanos, jitter(core.timers.spreadNanosMin())));
    }

    /** Promises a higher ballot, and stops the timer until that is durable. */
    void promise(Ballot higher) {
        core.write(new WalRecord.Promised(higher));
        if (core.durableSequence >= uncountedSequence) {
            uncountedSequence = core.appendedSequence;
            countedPromise = core.promised;
        }
        core.promised = higher;
        core.promiseSequence = core.appendedSequence;
        stoppedNanos = core.nowNanos;
    }

    /**
     * Whether this voter still confirms the leader of a ballot below its promise. Every leader that relies on
     * the promise begins after it is durable, and so after the confirmation (I14).
     */
    boolean stillConfirms(UUID leader, Ballot lower) {
        return core.durableSequence < uncountedSequence && !lower.isBelow(countedPromise)
                && lower.isBelow(core.promised) && (core.leader == null || core.leader.equals(leader));
    }

    private boolean followsPreviousLeader() {
        MemberRef candidate = core.configuration.voterNumbered(core.promised.member());
        return core.durableSequence < uncountedSequence && core.leader != null && candidate != null
                && !candidate.uuid().equals(core.leader);
    }

    /** Called before the batches up to {@code sequence} count as durable. */
    void diskMoved(long sequence) {
        if (sequence >= uncountedSequence && followsPreviousLeader()) {
            core.forgetLeader();
        }
        if (core.promising() && sequence >= core.promiseSequence && stoppedNanos != Long.MAX_VALUE) {
            long othersNanos = core.timers.otherPromisesNanos(core.nowNanos - stoppedNanos);
            setTimer(deadlineNanos - stoppedNanos + othersNanos);
            grantsFromNanos = core.nowNanos + othersNanos;
            core.contact.stepped(true); // the wait for its own disk does not count against the candidate
            resendNanos = core.nowNanos + core.timers.resendNanos();
        } else if (awaitsDisk) {
            probeSoon();
        }
    }

    private long spread(long leastNanos) {
        return leastNanos + jitter(core.timers.spreadNanosMax());
    }

    private long jitter(long spanNanos) {
        if (spanNanos <= 0) {
            return 0;
        }
        return core.random.below(spanNanos);
    }

    /** A connection closed. If it was the leader's, the voter probes soon instead of after a timeout. */
    void linkClosed(UUID peer) {
        if (peer.equals(core.leader) && followsPreviousLeader()) {
            core.forgetLeader(); // the election of its successor is under way
        } else if (core.role() != Role.LEADER && (peer.equals(core.leader) || awaitsCandidate(peer))) {
            core.forgetLeader();
            probeSoon();
        }
    }

    /** Whether this voter has promised {@code peer}, and waits only for that one to lead. */
    private boolean awaitsCandidate(UUID peer) {
        MemberRef candidate = core.configuration.voterNumbered(core.promised.member());
        return core.role() == Role.FOLLOWER && core.leader == null
                && !gaveWay.contains(GiveWay.NEEDS_SNAPSHOT) && !gaveWay.contains(GiveWay.FULL_DISK)
                && candidate != null && candidate.uuid().equals(peer);
    }

    long nextDeadlineNanos() {
        if (core.promising()) {
            return Long.MAX_VALUE;
        }
        return switch (core.role()) {
            case FOLLOWER -> core.enteringEpoch() ? Long.MAX_VALUE : deadlineNanos;
            case PROBING, PREPARING -> Math.min(deadlineNanos, resendNanos);
            case LEADER, OBSERVER, FAULTY -> Long.MAX_VALUE;
        };
    }

    void tick() {
        if (core.options.timersOff() || core.promising()) {
            return;
        }
        switch (core.role()) {
            case FOLLOWER, PROBING -> {
                if (core.enteringEpoch()) {
                    return; // it probes as soon as its epoch or activation is durable
                }
                if (core.nowNanos >= deadlineNanos) {
                    probe();
                } else if (core.role() == Role.PROBING && core.nowNanos >= resendNanos) {
                    sendProbes();
                }
            }
            case PREPARING -> {
                if (core.nowNanos >= deadlineNanos) {
                    core.roles.stepDown();
                    probe();
                } else if (core.nowNanos >= resendNanos) {
                    resendNanos = core.nowNanos + core.timers.resendNanos();
                    core.candidacy.resend();
                }
            }
            case LEADER, OBSERVER, FAULTY -> {}
        }
    }

    void clear() {
        granted.clear();
        core.candidacy.clear();
        if (!core.options.timersOff()) {
            postpone();
        }
    }

    /**
     * Called when an epoch was entered: the leader that decided its StopSign campaigns at once, without probe
     * or timer.
     */
    void entered(boolean decidedAsLeader) {
        clear();
        core.candidacy.entered();
        gaveWay.remove(GiveWay.NEEDS_SNAPSHOT);
        boolean handedOver = core.learner.takesOver(core.epoch());
        if ((decidedAsLeader || handedOver) && core.role() == Role.FOLLOWER) {
            campaign(null);
        }
    }

    // ---- probing ------------------------------------------------------------------------------------------

    private void probe() {
        if (core.role() == Role.OBSERVER) {
            return; // it stepped down, and a peer's false snapshot had removed it from the voters
        }
        core.forgetLeaderIfSilent();
        setTimer(spread(core.timers.probeNanos()));
        resendNanos = Long.MAX_VALUE;
        awaitsDisk = core.diskStuck(); // as a candidate, it would hold up the voters whose disks work
        if (awaitsDisk || core.space.diskShut() || core.enteringEpoch()) {
            return;
        }
        if (core.space.isExhausted() && core.electorate().size() > 1 && giveWayOnce(GiveWay.FULL_DISK)) {
            return;
        }
        core.roles.becomeProbing();
        probeId++;
        behind = false;
        granted.clear();
        sendProbes();
        grantedBy(core.self);
    }

    /**
     * Asks the voters that have not granted the probe. When a cluster starts, the first probes are lost,
     * because the other members do not listen yet.
     */
    private void sendProbes() {
        resendNanos = core.nowNanos + core.timers.resendNanos();
        for (MemberRef voter : core.electorate()) {
            if (!granted.contains(voter.uuid())) {
                core.send(voter.uuid(), new Message.Probe(probeId));
            }
        }
    }

    void onProbe(UUID from, Message.Probe probe) {
        if (!core.mayVote() || !core.isElector(from)) {
            return;
        }
        if (from.equals(core.leader)) {
            core.forgetLeader(); // it has stepped down, so this voter may promise any candidate
        }
        // A second candidate would undo the syncs of the first one, and need this disk just as much.
        boolean grant = !core.sticksToLeader() && !core.promising() && core.nowNanos >= grantsFromNanos;
        core.send(from, new Message.ProbeReply(probe.id(), grant, core.transfer.baseFor(core.decided)));
        if (!grant && core.role() == Role.LEADER) {
            core.leadership.greet(from);
        }
        MemberRef rival = core.configuration.member(from);
        if (grant && core.role() == Role.PROBING && rival != null && rival.number() > core.ownNumber()
                && giveWayOnce(GiveWay.RIVAL)) {
            core.roles.becomeFollower();
            awaitsDisk = false;
        }
    }

    /**
     * Delays the next probe, so that another voter can win, and returns whether it did. It does so only once
     * for each reason, because the others may be unable to lead.
     */
    private boolean giveWayOnce(GiveWay reason) {
        if (!gaveWay.add(reason)) {
            return false;
        }
        deadlineNanos = core.nowNanos + switch (reason) {
            case RIVAL -> core.timers.probeNanos();
            case FULL_DISK, NEEDS_SNAPSHOT -> spread(core.timers.giveWayNanos());
        };
        return true;
    }

    void onProbeReply(UUID from, Message.ProbeReply reply) {
        if (core.role() != Role.PROBING || reply.id() != probeId || !reply.granted()
                || !core.isElector(from)) {
            return;
        }
        behind |= reply.base() > core.log.last();
        grantedBy(from);
    }

    /** A snapshot could not be stored, so a voter that needs none must get another chance to lead. */
    void snapshotNotStored() {
        gaveWay.remove(GiveWay.NEEDS_SNAPSHOT);
    }

    private void grantedBy(UUID voter) {
        if (granted.contains(voter)) {
            return;
        }
        granted.add(voter);
        if (granted.size() < core.prepareQuorum()) {
            return;
        }
        if (behind && giveWayOnce(GiveWay.NEEDS_SNAPSHOT)) {
            core.roles.becomeFollower();
            return;
        }
        campaign(null);
    }

    // ---- campaigning --------------------------------------------------------------------------------------

    /**
     * Takes a new ballot and asks for promises.
     *
     * @param handedOverBy ballot of the leader that handed over, or null
     */
    void campaign(@Nullable Ballot handedOverBy) {
        int number = core.ownNumber();
        if (!core.mayVote() || number == 0) {
            return;
        }
        core.leadership.clear();
        granted.clear();
        core.candidacy.clearVotes();
        long rounds = Math.max(core.roundSeen, core.promised.round());
        if (rounds >= ByteWriter.NATURAL_MAX) {
            return; // real rounds stay far below this limit, and a higher one could not be sent
        }
        Ballot ballot = new Ballot(core.epoch(), rounds + 1, number);
        core.roundSeen = ballot.round();
        core.roles.becomePreparing();
        setTimer(spread(core.patienceNanos()));
        promise(ballot);
        resendNanos = core.nowNanos + core.timers.resendNanos();
        core.candidacy.begin(ballot, handedOverBy);
    }

    /** The candidacy makes progress, or waits for a voter that does. */
    void extendCandidacy() {
        deadlineNanos = Math.max(deadlineNanos, core.nowNanos + core.patienceNanos());
    }

    /** The candidacy cannot succeed, so the next tick ends it. */
    void expireCandidacy() {
        deadlineNanos = core.nowNanos;
    }

    /** This voter leads. If it needs a snapshot in a later election, it gives way again. */
    void won() {
        gaveWay.remove(GiveWay.NEEDS_SNAPSHOT);
    }

    /** Another voter has promised a higher ballot. */
    void onNack(UUID from, Message.Nack nack) {
        core.seeBallot(from, nack.promised());
        Ballot ballot = core.candidacy.ballot();
        if (!core.isElector(from) || !nack.promised().epochIs(core.epoch())
                || !ballot.isBelow(nack.promised())) {
            return;
        }
        if (core.role() == Role.PREPARING && nack.refused().equals(ballot)) {
            core.roles.stepDown();
        } else if (core.role() == Role.LEADER && nack.refused().equals(ballot)) {
            // Either this process did not run for a while and there is another leader, which must not be
            // disturbed, or one voter promised a candidate that never became leader. Its old followers grant
            // the probe, and a higher ballot brings that voter back without an election by timer. Not done
            // against a voter that this leader handed over to, nor with a full disk, on which it could not
            // adopt a log.
            boolean leaves = core.handover.underWay() || core.space.isExhausted();
            core.roles.stepDown();
            if (!leaves && core.options.timersOff()) {
                campaign(null);
            } else if (!leaves) {
                probe();
            }
        }
    }

    long fingerprint(long hash) {
        long h = Fingerprint.add(hash, probeId);
        if (core.durableSequence < uncountedSequence) {
            h = Fingerprint.add(Fingerprint.add(h, countedPromise), core.unfinished(uncountedSequence));
        }
        h = Fingerprint.add(h, (gaveWay.contains(GiveWay.NEEDS_SNAPSHOT) ? 1 : 0) + (behind ? 2 : 0)
                + (gaveWay.contains(GiveWay.FULL_DISK) ? 4 : 0));
        for (UUID voter : granted) {
            h = Fingerprint.add(h, voter);
        }
        return Fingerprint.add(h, granted.size());
    }
}
