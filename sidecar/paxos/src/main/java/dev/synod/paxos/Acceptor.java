package dev.synod.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How a voter answers the Prepare of a candidate and the Sync, Accept and Heartbeat of its leader.
 *
 * <p>Decision table for a message of ballot b at a voter with (promised P, accepted A):
 *
 * <pre>
 *            b &lt; P    b = P, A &lt; b              b = P = A                      b &gt; P
 * Prepare    Nack     promise again             promise again                  promise unless led
 * Sync       Nack     stage; at the end adopt   compare and skip, append rest  ask to be prepared
 * Accept     Nack     ask for a Sync            append if it follows, or ask   ask to be prepared
 * Heartbeat  Nack     acknowledge               acknowledge, advance decided   ask to be prepared
 * </pre>
 *
 * <p>A voter does not answer a Prepare while it takes a snapshot that the candidate needs. While its promise
 * waits for the disk, it answers a repeated Prepare with a HeartbeatAck, which is not a vote. It then also
 * acknowledges the heartbeats of the previous leader and learns its decisions from them, but ignores its
 * entries without a Nack.
 */
final class Acceptor {
    private final Core core;
    /** The newest stream that this voter has seen from the leader of the promised ballot; 0 for none. */
    private long stream;
    /** The stream whose Accept messages are processed: that of the last Sync adopted; 0 for none. */
    private long adoptedStream;
    private Message.@Nullable Sync staging;
    private List<Entry> staged = new ArrayList<>();
    private long askedNanos = Long.MIN_VALUE;

    Acceptor(Core core) {
        this.core = core;
    }

    Acceptor copy(Core copied) {
        Acceptor copy = new Acceptor(copied);
        copy.stream = stream;
        copy.adoptedStream = adoptedStream;
        copy.staging = staging;
        copy.staged = new ArrayList<>(staged);
        copy.askedNanos = askedNanos;
        return copy;
    }

    /** Called when the ballot or the epoch changes: streams are counted from the start again. */
    void clear() {
        stream = 0;
        adoptedStream = 0;
        unstage();
        askedNanos = Long.MIN_VALUE;
    }

    private void unstage() {
        staging = null;
        staged = new ArrayList<>();
    }

    // ---- phase 1 ------------------------------------------------------------------------------------------

    void onPrepare(UUID from, Message.Prepare prepare) {
        Ballot ballot = prepare.ballot();
        core.seeBallot(from, ballot);
        if (!core.mayVote() || !isOwner(from, ballot)) {
            return;
        }
        if (ballot.isBelow(core.promised)) {
            core.send(from, new Message.Nack(ballot, core.promised));
            return;
        }
        if (core.promised.isBelow(ballot)) {
            if (sticksAgainst(prepare)) {
                return;
            }
            promise(ballot);
        } else if (core.promising()) {
            core.send(from, new Message.HeartbeatAck(ballot, 0)); // the Promise waits for the disk
            return;
        }
        answer(from, prepare);
    }

    private boolean isOwner(UUID from, Ballot ballot) {
        if (!ballot.epochIs(core.epoch()) || ballot.round() >= MessageValidation.NATURAL_MAX) {
            return false;
        }
        MemberRef owner = core.configuration.voterNumbered(ballot.member());
        return owner != null && owner.uuid().equals(from);
    }

    /**
     * A voter that hears its leader promises only to that leader, or to the voter that the leader hands over
     * to.
     */
    private boolean sticksAgainst(Message.Prepare prepare) {
        if (!core.sticksToLeader()) {
            return false;
        }
        boolean ownLeader = prepare.ballot().member() == core.promised.member();
        Ballot handedOverBy = prepare.transferredBy();
        boolean handedOver = handedOverBy != null && handedOverBy.equals(core.promised);
        return !ownLeader && !handedOver;
    }

    private void promise(Ballot ballot) {
        core.roles.stepDown();
        clear();
        core.forgetLeader();
        core.election.postpone();
        core.election.promise(ballot);
    }

    private void answer(UUID to, Message.Prepare prepare) {
        boolean better = Peers.isBelow(prepare.accepted(), prepare.last(), core.accepted, core.log.last());
        long lacking = core.accepted.equals(prepare.accepted()) ? prepare.last() + 1 : prepare.decided() + 1;
        long base = core.transfer.baseFor(core.decided);
        if (better && lacking <= base && core.transfer.reaching(base) == null) {
            return; // the candidate repeats its Prepare
        }
        long from = prepare.suffixFrom();
        if (from == 0 && better) {
            from = lacking;
        }
        List<Entry> suffix = List.of();
        if (from > 0) {
            from = Math.max(from, promisedBase() + 1);
            suffix = from <= core.log.last()
                    ? core.log.slice(from, core.log.last(), core.options.frameBytesMax())
                    : List.of();
        }
        sendPromise(to, suffix);
    }

    /** The same in every Promise: a candidate that sees an earlier base starts to fetch again. */
    private long promisedBase() {
        long base = core.transfer.baseFor(core.decided);
        return core.snapshot != null && core.snapshot.index() >= base ? base : core.log.base();
    }

    private void sendPromise(UUID to, List<Entry> suffix) {
        Message.Promise promise = new Message.Promise(
                core.promised,
                core.accepted,
                core.log.last(),
                core.decided,
                promisedBase(),
                core.snapshot == null ? null : core.snapshot.ref(),
                stream,
                suffix.isEmpty() ? 0 : suffix.getFirst().index(),
                suffix);
        core.sendDurable(to, promise); // I4: promise before Promise
    }

    // ---- phase 2 ------------------------------------------------------------------------------------------

    /** Handles messages of ballots other than the promised one; returns true when the caller may continue. */
    private boolean promisedExactly(UUID from, Ballot ballot) {
        core.seeBallot(from, ballot);
        if (!core.mayVote() || !isOwner(from, ballot)) {
            return false;
        }
        if (ballot.isBelow(core.promised)) {
            if (!core.election.stillConfirms(from, ballot)) {
                core.contact.leaderTimeout().heardReplaced(from, core.nowNanos);
                core.send(from, new Message.Nack(ballot, core.promised));
            }
            return false;
        }
        if (core.promised.equals(core.startPromised)) {
            core.contact.leaderTimeout().joinsLeader();
        }
        if (core.promised.isBelow(ballot)) {
            core.send(from, new Message.PrepareRequest(ballot));
            return false;
        }
        return true;
    }

    /**
     * Whether this member cannot accept entries of {@code ballot} now, because the disk or the log is full.
     */
    private boolean hasNoSpace(Ballot ballot) {
        return core.space.diskShut() || (core.space.logFull() && core.accepted.equals(ballot));
    }

    void onSync(UUID from, Message.Sync sync) {
        if (!promisedExactly(from, sync.ballot()) || core.role() == Role.LEADER
                || core.role() == Role.PREPARING) {
            return;
        }
        core.hearLeader(from);
        if (sync.stream() < stream || hasNoSpace(sync.ballot()) || !MessageValidation.sync(core, sync)) {
            return;
        }
        if (sync.stream() > stream || staging == null || staging.stream() != sync.stream()) {
            if (sync.stream() == adoptedStream) {
                acknowledge(from, sync.ballot()); // a repeated piece of a Sync that is already adopted
                return;
            }
            unstage();
            staging = sync;
            stream = sync.stream();
        }
        for (Entry entry : sync.entries()) {
            if (entry.index() == staging.from() + staged.size() + 1 && entry.index() <= staging.through()) {
                staged.add(entry);
            }
        }
        adoptIfComplete(from);
    }

    /** Continues the current Sync when its snapshot has arrived or the disk has space again. */
    void adoptStaged() {
        if (staging != null && core.leader != null) {
            adoptIfComplete(core.leader);
        }
    }

    private void adoptIfComplete(UUID from) {
        Message.Sync sync = staging;
        if (sync == null || !core.space.holds(staged) || sync.from() + staged.size() < sync.through()) {
            return;
        }
        if (!MessageValidation.entries(core, staged, sync.ballot())) {
            unstage();
            return;
        }
        if (core.accepted.equals(sync.ballot())) {
            if (!appendBeyondOwn(sync, from)) {
                return;
            }
        } else if (!adopt(sync, from)) {
            return;
        }
        adoptedStream = sync.stream();
        unstage();
        core.candidacy.forgetPieces();
        acknowledge(from, sync.ballot());
        advanceDecided(sync.ballot(), sync.decided());
    }

    /**
     * If accepted = b, a Sync(b) never truncates the log: known entries are compared, later ones are
     * appended.
     */
    private boolean appendBeyondOwn(Message.Sync sync, UUID from) {
        if (sync.from() > core.log.last()) {
            return adoptAfterSnapshot(sync, from);
        }
        if (contradicts("I7", staged, core.log.last())) {
            return false;
        }
        if (isStop(core.log.last()) && sync.through() > core.log.last()) {
            unstage(); // I12: nothing follows it
            return false;
        }
        for (Entry entry : staged) {
            if (entry.index() > core.log.last() && !core.space.logFull()) {
                core.append(entry);
            }
        }
        return true;
    }

    /**
     * Whether {@code entries} differ from this member's log at or below {@code through}, which must never
     * happen. Either the log or the message is wrong. This member cannot know which one, so it must stop.
     */
    private boolean contradicts(String invariant, List<Entry> entries, long through) {
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.index() <= through
                    && core.log.holds(entry.index())
                    && !core.log.get(entry.index()).isSameProposalAs(entry)) {
                core.roles.becomeFaulty(invariant + " broken: entry " + entry.index() + " of accepted ballot "
                        + core.accepted + " is proposed at " + core.log.get(entry.index()).proposedAt()
                        + ", the leader of " + core.promised + " sent one proposed at "
                        + entry.proposedAt());
                unstage();
                return true;
            }
        }
        return false;
    }

    private boolean adopt(Message.Sync sync, UUID from) {
        SnapshotRef snapshot = sync.snapshot();
        // Below the snapshot this member's log may differ.
        boolean unknownBelow = snapshot != null && snapshot.index() > core.decided;
        if (unknownBelow || sync.from() > core.log.last()) {
            return adoptAfterSnapshot(sync, from);
        }
        long keep = Math.max(sync.from(), core.decided); // I6: decided entries are never removed
        if (contradicts("I8", staged, core.decided)) {
            return false;
        }
        if (isStop(keep) && sync.through() > keep) {
            unstage();
            return false;
        }
        writeAdopted(sync, keep);
        return true;
    }

    /** Whether the log ends in the StopSign of this epoch: no entry may follow it (I12). */
    boolean isStop(long index) {
        return index > core.seal.index()
                && core.log.holds(index)
                && core.log.get(index).payload() instanceof Payload.StopSign;
    }

    /** The leader's log begins above the last entry of this voter: the snapshot goes into the same batch. */
    private boolean adoptAfterSnapshot(Message.Sync sync, UUID from) {
        SnapshotRef wanted = sync.snapshot();
        if (wanted == null) {
            unstage();
            ask(from);
            return false;
        }
        Snapshot snapshot = core.transfer.stagedOrBegin(wanted, from);
        if (snapshot == null) {
            return false;
        }
        if (snapshot.index() != sync.from()
                || snapshot.index() <= core.decided
                || snapshot.configuration().epoch() != core.epoch()) {
            unstage(); // from another epoch, or no longer needed
            return false;
        }
        core.install(snapshot);
        writeAdopted(sync, snapshot.index());
        return true;
    }

    private void writeAdopted(Message.Sync sync, long keep) {
        long last = Math.max(keep, sync.through());
        core.log.truncate(keep);
        core.write(new WalRecord.Adopted(sync.ballot(), keep, last));
        for (Entry entry : staged) {
            if (entry.index() > keep) {
                core.append(entry);
            }
        }
        core.accepted = sync.ballot();
    }

    void onAccept(UUID from, Message.Accept accept) {
        if (!promisedExactly(from, accept.ballot()) || core.role() == Role.LEADER
                || core.role() == Role.PREPARING) {
            return;
        }
        core.hearLeader(from);
        if (hasNoSpace(accept.ballot()) || !core.space.holds(accept.entries()) || accept.stream() < stream) {
            return; // once there is space, a heartbeat shows which entries are missing
        }
        stream = accept.stream();
        boolean inStream = accept.stream() == adoptedStream
                && core.accepted.equals(accept.ballot());
        boolean follows = accept.previous() <= core.log.last();
        if (!inStream || !follows) {
            ask(from); // a message was lost: only a new Sync can repeat it
            return;
        }
        boolean grows = accept.previous() + accept.entries().size() > core.log.last();
        if (!MessageValidation.entries(core, accept.entries(), accept.ballot())
                || (grows && isStop(core.log.last()))) {
            return;
        }
        if (core.accepted.equals(accept.ballot())
                && contradicts("I7", accept.entries(), core.log.last())) {
            return;
        }
        for (Entry entry : accept.entries()) {
            appendAccepted(entry);
        }
        if (!accept.entries().isEmpty()) {
            acknowledge(from, accept.ballot());
        }
        advanceDecided(accept.ballot(), accept.decided());
    }

    private void appendAccepted(Entry entry) {
        long next = core.log.last() + 1;
        if (entry.index() == next) {
            core.append(entry);
        } else if (entry.index() > next) {
            core.append(new Entry(next, entry.proposedAt(), entry.payload())); // R11 only
        }
    }

    /** I4: Accepted(b, i) leaves only when accepted = b and the log up to i are durable. */
    private void acknowledge(UUID to, Ballot ballot) {
        Message.Accepted accepted = new Message.Accepted(ballot, adoptedStream, core.log.last());
        core.sendDurable(to, accepted);
    }

    void onHeartbeat(UUID from, Message.Heartbeat heartbeat) {
        if (!core.mayVote()) {
            core.learner.onHeartbeat(from, heartbeat);
            return;
        }
        if (isOwner(from, heartbeat.ballot()) && core.election.stillConfirms(from, heartbeat.ballot())) {
            core.contact.hear(from);
            core.leader = from;
            core.send(from, new Message.HeartbeatAck(heartbeat.ballot(), heartbeat.readSequence()));
            // Otherwise it would lag until its disk returns, and its sessions could lose their guarantees.
            advanceDecided(heartbeat.ballot(), heartbeat.decided());
            return;
        }
        if (!promisedExactly(from, heartbeat.ballot())
                || core.role() == Role.LEADER
                || core.role() == Role.PREPARING) {
            return;
        }
        core.hearLeader(from);
        core.send(from, new Message.HeartbeatAck(heartbeat.ballot(), heartbeat.readSequence()));
        if (lacksSync(heartbeat) && !core.promising()) {
            ask(from);
        }
        advanceDecided(heartbeat.ballot(), heartbeat.decided());
    }

    /** Whether a message of the leader was lost that the leader would not repeat soon by itself. */
    private boolean lacksSync(Message.Heartbeat heartbeat) {
        if (heartbeat.stream() < stream || hasNoSpace(heartbeat.ballot())) {
            return false; // the heartbeat is old, or this voter would reject a Sync
        }
        stream = heartbeat.stream();
        if (stream == 0) {
            return !core.accepted.equals(heartbeat.ballot()); // the Promise was lost
        }
        if (stream != adoptedStream) {
            return staging == null || staging.stream() != stream; // the Sync or its first piece was lost
        }
        return heartbeat.sent() > core.log.last(); // the last Accept of a burst was lost
    }

    /** Decided advances only at the leader's own ballot: only then is this log a prefix of the leader's. */
    private void advanceDecided(Ballot ballot, long decided) {
        if (core.accepted.equals(ballot)) {
            core.decide(decided, ballot);
        }
    }

    /** Asks the leader for a new Sync, not more often than once a heartbeat. */
    private void ask(UUID leader) {
        if (askedNanos != Long.MIN_VALUE
                && core.nowNanos - askedNanos < core.timers.resendNanos()
                && !core.options.timersOff()) {
            return;
        }
        askedNanos = core.nowNanos;
        sendPromise(leader, List.of());
    }

    /**
     * The leader hands over: campaign at once, with the token that overrides stickiness. A voter with a full
     * disk does not campaign: it could not adopt a log, and the current leader can still serve reads.
     */
    void onTransfer(UUID from, Message.Transfer transfer) {
        if (core.role() == Role.FOLLOWER
                && !core.space.isExhausted()
                && core.promised.equals(transfer.ballot())
                && isOwner(from, transfer.ballot())
                && core.accepted.equals(transfer.ballot())) {
            core.election.campaign(transfer.ballot());
        }
    }

    long fingerprint(long hash) {
        long h = Fingerprint.add(Fingerprint.add(hash, stream), adoptedStream);
        Message.Sync sync = staging;
        if (sync == null) {
            return Fingerprint.add(h, -1);
        }
        h = Fingerprint.add(Fingerprint.add(h, sync.ballot()), sync.stream());
        h = Fingerprint.add(Fingerprint.add(h, sync.from()), sync.snapshot());
        h = Fingerprint.add(Fingerprint.add(h, sync.through()), sync.decided());
        return Fingerprint.add(h, staged);
    }
}
