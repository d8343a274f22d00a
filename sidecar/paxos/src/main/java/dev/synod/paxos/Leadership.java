package dev.synod.paxos;

import dev.synod.bytes.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The work of a leader at its ballot. It makes every voter's log equal to its own (Sync), sends new entries
 * (Accept), decides entries that q2 voters hold durably at this ballot, and sends heartbeats. It steps down
 * when it no longer hears a quorum. A stuck disk is no reason for that: reads and renewals need a leader but
 * no disk, and an election needs disks. {@link Handover} leaves a disk if the others are better.
 */
final class Leadership {
    private final Core core;
    private Ballot ballot = Ballot.BOTTOM;
    private Ballot adoptedBallot = Ballot.BOTTOM;
    private long adoptedLast;
    private long startIndex;
    private long stopIndex;
    /**
     * A StopSign was proposed or adopted: the voters of the next epoch may decide entries that this leader
     * does not know.
     */
    private boolean readsStopped;
    private long ownMatch;
    /** Own writes that are not durable yet, oldest first, each as (batch, index of its last entry). */
    private ArrayDeque<long[]> ownWrites = new ArrayDeque<>();
    private final Followers followers;
    private final SyncSender syncs;
    private long heartbeatNanos;

    Leadership(Core core) {
        this(core, new Followers(core));
    }

    private Leadership(Core core, Followers followers) {
        this.core = core;
        this.followers = followers;
        this.syncs = new SyncSender(core);
    }

    Leadership copy(Core copied) {
        Leadership copy = new Leadership(copied, followers.copy(copied));
        copy.ballot = ballot;
        copy.adoptedBallot = adoptedBallot;
        copy.adoptedLast = adoptedLast;
        copy.startIndex = startIndex;
        copy.stopIndex = stopIndex;
        copy.readsStopped = readsStopped;
        copy.ownMatch = ownMatch;
        for (long[] write : ownWrites) {
            copy.ownWrites.add(write.clone());
        }
        copy.heartbeatNanos = heartbeatNanos;
        return copy;
    }

    // ---- beginning and end --------------------------------------------------------------------------------

    /** The adopted log is in the batch of this step; so is LeaderStart, unless the log ends in a StopSign. */
    void begin(Ballot own, Ballot adopted, long last, boolean leaderStart) {
        ballot = own;
        adoptedBallot = adopted;
        adoptedLast = last;
        startIndex = leaderStart ? last + 1 : 0;
        stopIndex = leaderStart ? 0 : last;
        readsStopped = !leaderStart;
        ownMatch = core.decided;
        ownWrites.clear();
        noteOwnWrite();
        followers.begin();
        heartbeatNanos = core.nowNanos;
        core.reads.begin(); // what follows is this ballot's
    }

    void clear() {
        followers.clear();
        ownWrites.clear();
        core.handover.clear();
        stopIndex = 0;
        startIndex = 0;
    }

    // ---- time ---------------------------------------------------------------------------------------------

    long nextDeadlineNanos() {
        return core.role() == Role.LEADER ? heartbeatNanos : Long.MAX_VALUE;
    }

    void tick() {
        if (core.role() != Role.LEADER || core.nowNanos < heartbeatNanos
                || core.options.timersOff()) {
            return;
        }
        if (!followers.hearQuorum()) {
            core.roles.stepDown();
            return;
        }
        heartbeatNanos = core.nowNanos + core.timers.heartbeatNanos();
        core.handover.tick(ballot);
        followers.followObservers();
        for (Progress peer : followers.all()) {
            retryIfStalled(peer);
        }
        core.reads.tick();
        confirm();
    }

    void sendHeartbeats() {
        for (Progress peer : followers.all()) {
            sendHeartbeat(peer);
        }
    }

    private void sendHeartbeat(Progress peer) {
        core.send(peer.uuid, new Message.Heartbeat(
                ballot, core.reads.sequence(), core.decided, peer.stream, peer.next - 1));
    }

    /** A voter looks for a leader, for example because it has just started: it need not wait for a tick. */
    void greet(UUID voter) {
        Progress peer = followers.of(voter);
        if (peer != null) {
            sendHeartbeat(peer);
        }
    }

    /**
     * Repeats messages to a peer that has not answered for a while: they are treated as lost. If its entries
     * only wait for its disk, a new Sync would interrupt the stream again and again. Then only the last entry
     * is repeated, in case the acknowledgement was lost.
     */
    private void retryIfStalled(Progress peer) {
        boolean waiting = peer.state == Progress.State.SYNCING
                || (peer.state == Progress.State.STREAMING && peer.match < peer.next - 1);
        if (!waiting || core.nowNanos - peer.movedNanos < core.timers.entriesRetryNanos(peer.retries)) {
            return;
        }
        peer.retries++;
        long sent = peer.next - 1;
        if (peer.received > peer.match && peer.paused == null && core.log.holds(sent)) {
            peer.movedNanos = core.nowNanos;
            List<Entry> last = List.of(core.log.get(sent));
            core.send(peer.uuid, new Message.Accept(ballot, peer.stream, sent - 1, last, core.decided));
        } else {
            sync(peer);
        }
    }

    // ---- bringing voters to this log ----------------------------------------------------------------------

    void onPromise(UUID from, Message.Promise promise) {
        Progress peer = followers.of(from);
        if (peer == null || !core.isElector(from)) {
            return;
        }
        peer.heardNanos = core.nowNanos;
        boolean stale = promise.stream() < peer.stream;
        boolean justSent = peer.state == Progress.State.SYNCING
                && core.nowNanos - peer.syncedNanos < core.timers.resendNanos()
                && !core.options.timersOff();
        if (stale || justSent) {
            return;
        }
        peer.promise = promise;
        sync(peer);
    }

    /** Sends the follower the entries after the last one that both logs are known to share. */
    private void sync(Progress peer) {
        Message.Promise promise = peer.promise;
        if (promise == null) {
            return;
        }
        // I7: a voter accepts this ballot only together with the whole log that this leader began with.
        boolean accepted = peer.match > 0 || promise.accepted().equals(ballot);
        syncs.begin(peer, commonPrefix(peer, promise), accepted ? 0 : Math.max(adoptedLast, startIndex));
    }

    /**
     * The last index up to which the logs of the follower and the leader are known to be equal. If the
     * follower's log has this ballot, that is the index it reports. If it has the adopted ballot, it is at
     * most the end of the adopted log, without entries added since (omnipaxos#19). Otherwise it is the
     * follower's decided index.
     */
    private long commonPrefix(Progress peer, Message.Promise promise) {
        if (peer.match > 0) {
            return peer.match;
        }
        if (promise.accepted().equals(ballot)) {
            return Math.min(promise.last(), core.log.last());
        }
        if (promise.accepted().equals(adoptedBallot)) {
            return Math.min(core.log.last(),
                    Math.max(promise.decided(), Math.min(promise.last(), adoptedLast)));
        }
        return Math.min(promise.decided(), core.log.last());
    }

    void onPrepareRequest(UUID from, Message.PrepareRequest request) {
        Progress peer = followers.of(from);
        if (core.role() == Role.LEADER && peer != null && core.isElector(from)
                && request.ballot().equals(ballot)) {
            core.candidacy.prepareAgain(from);
        }
    }

    // ---- phase 2 ------------------------------------------------------------------------------------------

    /** Proposes commands, all or none, if this member leads and the window has space. */
    void propose(Event.Propose event) {
        List<Bytes> commands = event.commands();
        Effects.Refusal refusal = event.freeing() ? refusalOfTransfer() : refusal();
        String wrong = refusal == null ? ProposalWindow.neverFits(core, commands) : null;
        if (wrong != null) {
            refusal = Effects.Refusal.NOT_ALLOWED;
        } else if (refusal == null && ProposalWindow.isFull(core, commands)) {
            refusal = Effects.Refusal.BUSY;
        }
        List<Entry> entries = new ArrayList<>(commands.size());
        for (Bytes command : commands) {
            entries.add(
                    new Entry(core.log.last() + 1 + entries.size(), ballot, new Payload.Command(command)));
        }
        if (refusal == null && !core.space.holds(entries)) {
            refusal = Effects.Refusal.DISK_FULL;
        }
        if (refusal != null) {
            core.out.refuse(refusal, wrong);
            return;
        }
        core.out.proposed(core.log.last() + 1, ballot);
        entries.forEach(core::append);
        appended();
    }

    long proposalsUndecided() {
        return core.role() == Role.LEADER && startIndex != 0
                ? core.log.last() - Math.max(core.decided, startIndex)
                : 0;
    }

    /** Why nothing can be proposed now, or null. */
    Effects.@Nullable Refusal refusal() {
        Effects.Refusal refusal = refusalOfTransfer();
        return refusal == null && core.space.diskFull() ? Effects.Refusal.DISK_FULL : refusal;
    }

    /** Why leadership cannot be handed over now, or null; a full disk does not prevent it. */
    Effects.@Nullable Refusal refusalOfTransfer() {
        if (core.role() != Role.LEADER) {
            return Effects.Refusal.NOT_LEADER;
        }
        return stopIndex != 0 || core.handover.underWay() ? Effects.Refusal.CHANGING : null;
    }

    /** Appends one entry that is not a command. */
    void proposePayload(Payload payload) {
        Effects.Refusal refusal = payload instanceof Payload.Agreement ? refusalOf(payload) : refusal();
        if (refusal == null && core.log.last() - core.decided >= core.options.windowEntries()) {
            refusal = Effects.Refusal.BUSY;
        }
        if (refusal != null) {
            core.out.refuse(refusal, null);
            return;
        }
        if (payload instanceof Payload.StopSign) {
            onlyStopSign();
        }
        core.out.proposed(core.log.last() + 1, ballot);
        core.append(new Entry(core.log.last() + 1, ballot, payload));
        if (payload instanceof Payload.StopSign) {
            stopIndex = core.log.last();
            readsStopped = true;
            if (readsStopped) {
                core.reads.refuseAll();
            }
        }
        appended();
    }

    /** An agreement may use the reserve of a full disk, because commands that free space can wait for it. */
    private Effects.@Nullable Refusal refusalOf(Payload agreement) {
        Effects.Refusal refusal = refusalOfTransfer();
        return refusal != null || core.space.holds(List.of(new Entry(core.log.last() + 1, ballot, agreement)))
                ? refusal
                : Effects.Refusal.DISK_FULL;
    }

    private void onlyStopSign() {
        for (long index = core.decided + 1; index <= core.log.last(); index++) {
            if (core.log.get(index).payload() instanceof Payload.StopSign) {
                throw new InvariantViolation("I13", "StopSign " + index + " is undecided");
            }
        }
    }

    private void appended() {
        noteOwnWrite();
        core.handover.appended();
        for (Progress peer : followers.all()) {
            stream(peer);
        }
    }

    private void noteOwnWrite() {
        ownWrites.add(new long[] {core.appendedSequence, core.log.last()});
    }

    /** Sends what fits into the window, or a single larger entry when nothing is in flight. */
    private void stream(Progress peer) {
        if (peer.state == Progress.State.STREAMING && peer.next <= core.log.base()) {
            sync(peer); // the next entry is no longer in the log: the peer needs a snapshot
            return;
        }
        while (peer.state == Progress.State.STREAMING
                && peer.next <= core.log.last()
                && peer.next - 1 - peer.match < core.options.windowEntries()) {
            boolean inFlight = peer.match < peer.next - 1;
            long spaceBytes = core.options.windowBytes()
                    - (inFlight ? core.log.weightBytes(peer.match + 1, peer.next - 1) : 0);
            if (inFlight && core.log.get(peer.next).weightBytes() > spaceBytes) {
                return;
            }
            long space = peer.match + core.options.windowEntries();
            List<Entry> entries = core.log.slice(
                    peer.next,
                    Math.min(core.log.last(), space),
                    (int) Math.min(core.options.frameBytesMax(), spaceBytes));
            if (!inFlight) {
                peer.movedNanos = core.nowNanos;
            }
            core.send(
                    peer.uuid,
                    new Message.Accept(ballot, peer.stream, peer.next - 1, entries, core.decided));
            peer.next += entries.size();
        }
    }

    void onAccepted(UUID from, Message.Accepted accepted) {
        core.peers.acknowledged(from, accepted.ballot(), accepted.upTo());
        Progress peer = followers.of(from);
        if (core.role() != Role.LEADER || peer == null || !core.isElector(from)
                || !accepted.ballot().equals(ballot)) {
            return;
        }
        long upTo = accepted.upTo();
        if (upTo > core.log.last()) {
            return; // I15: no peer can have accepted an entry that was never sent
        }
        followers.heard(peer);
        if (upTo > peer.match) {
            peer.match = upTo;
            peer.movedNanos = core.nowNanos;
            peer.retries = 0;
        }
        boolean synchronised = accepted.stream() == peer.stream && peer.state == Progress.State.SYNCING;
        if (synchronised) {
            peer.state = Progress.State.STREAMING;
            peer.forgetFetches();
        }
        peer.next = Math.max(peer.next, peer.match + 1);
        long decidedBefore = core.decided;
        decideWhatQuorumHolds();
        if (core.role() != Role.LEADER) {
            return;
        }
        if (synchronised && core.decided == decidedBefore) {
            propagate(peer); // entries that were decided during its Sync
        }
        stream(peer);
        core.handover.advance(ballot);
    }

    void onDurable(long sequence) {
        boolean moved = false;
        while (!ownWrites.isEmpty() && ownWrites.getFirst()[0] <= sequence) {
            ownMatch = Math.max(ownMatch, ownWrites.removeFirst()[1]);
            moved = true;
        }
        if (moved && core.role() == Role.LEADER) {
            decideWhatQuorumHolds();
        }
    }

    /**
     * I10: an index is decided when q2 voters of the epoch hold it durably at this ballot; the leader's own
     * vote counts only when its write is durable.
     */
    private void decideWhatQuorumHolds() {
        long index = followers.heldByQuorum(ownMatch);
        if (index <= core.decided) {
            return;
        }
        core.decide(index, ballot);
        if (core.role() != Role.LEADER) {
            return;
        }
        core.reads.decidedAdvanced();
        for (Progress peer : followers.all()) {
            propagate(peer);
        }
    }

    /** Sends a peer the decided index at once, unless entries on their way to it will carry it anyway. */
    private void propagate(Progress peer) {
        if (core.configuration.isObserver(peer.uuid)) {
            feed(peer);
        } else if (peer.state == Progress.State.STREAMING && peer.next > core.log.last()) {
            core.send(peer.uuid,
                    new Message.Accept(ballot, peer.stream, peer.next - 1, List.of(), core.decided));
        } else {
            stream(peer);
        }
    }

    // ---- observers ----------------------------------------------------------------------------------------

    /** An observer requests decided entries from {@code from} on; it has all earlier ones. */
    void onObserverFetch(UUID observer, long from) {
        Progress peer = followers.of(observer);
        if (core.role() != Role.LEADER || peer == null || from - 1 > core.log.last()) {
            return; // every decided entry is in the leader's log
        }
        peer.heardNanos = core.nowNanos;
        peer.next = from;
        peer.match = Math.max(peer.match, from - 1);
        peer.fetching = true;
        feed(peer);
    }

    private void feed(Progress peer) {
        if (peer.fetching && peer.next <= core.decided && peer.next > core.log.base()) {
            peer.fetching = false;
            core.learner.sendChunk(peer.uuid, peer.next);
        }
    }

    // ---- reads --------------------------------------------------------------------------------------------

    void onHeartbeatAck(Envelope envelope, Message.HeartbeatAck ack) {
        Progress peer = followers.of(envelope.from());
        if (core.role() != Role.LEADER
                || peer == null
                || !ack.ballot().equals(ballot)
                || ack.readSequence() > core.reads.sequence()) {
            return;
        }
        followers.heard(peer);
        peer.received = envelope.accepted().equals(ballot) ? envelope.last() : 0;
        if (ack.readSequence() > peer.readSequence) {
            peer.readSequence = ack.readSequence();
            core.reads.confirmed(followers.confirmedByQuorum());
            syncs.onRoundAcknowledged(peer);
        }
    }

    /**
     * Sends the newest sequence: acknowledgements of it are sent after this moment. A single voter needs
     * none.
     */
    void confirm() {
        sendHeartbeats();
        core.reads.confirmed(followers.confirmedByQuorum());
    }

    /**
     * Whether reads may be served: decided through LeaderStart, which a leader that adopted a StopSign never
     * has (I14).
     */
    boolean servesReads() {
        boolean startDecided = startIndex != 0 && core.decided >= startIndex;
        return core.role() == Role.LEADER && startDecided;
    }

    /** Whether reads must be refused rather than wait: the leader is about to hand over. */
    boolean refusesReads() {
        return core.role() != Role.LEADER || readsStopped || core.handover.underWay();
    }

    // ---- change of voters ---------------------------------------------------------------------------------

    /** Proposes a StopSign when the change is allowed; see {@link Reconfiguration}. */
    void reconfigure(Event.Reconfigure change) {
        Effects.Refusal refusal = refusal();
        if (refusal == null && change.expectedEpoch() != core.epoch()) {
            refusal = Effects.Refusal.WRONG_EPOCH;
        }
        if (refusal == null && (startIndex == 0 || core.decided < startIndex || changesObservers())) {
            refusal = Effects.Refusal.BUSY;
        }
        if (refusal != null) {
            core.out.refuse(refusal, null);
            return;
        }
        String wrong = Reconfiguration.wrong(core.configuration, change.voters(), this::caughtUp);
        if (wrong != null) {
            core.out.refuse(Effects.Refusal.NOT_ALLOWED, wrong);
            return;
        }
        proposePayload(new Payload.StopSign(core.configuration.nextEpoch(change.voters())));
    }

    /**
     * Whether a change of observers is undecided: a StopSign proposed before it is decided would leave it out
     * of the next configuration.
     */
    private boolean changesObservers() {
        for (long index = core.decided + 1; index <= core.log.last(); index++) {
            Payload payload = core.log.get(index).payload();
            if (payload instanceof Payload.AddObserver || payload instanceof Payload.RemoveObserver) {
                return true;
            }
        }
        return false;
    }

    /** Whether a member has nearly the whole log and was heard within an election timeout. */
    private boolean caughtUp(UUID uuid) {
        if (uuid.equals(core.self)) {
            return true;
        }
        Progress peer = followers.of(uuid);
        return peer != null
                && peer.match + core.options.windowEntries() >= core.decided
                && (core.configuration.isVoter(uuid) || peer.match > 0 || core.decided == 0)
                && core.nowNanos - peer.heardNanos <= core.timers.contactNanos();
    }

    Ballot ballot() {
        return ballot;
    }

    SyncSender syncs() {
        return syncs;
    }

    Followers followers() {
        return followers;
    }

    long fingerprint(long hash) {
        if (core.role() != Role.LEADER) {
            return hash; // all fields are reset when it leads again
        }
        long h = Fingerprint.add(Fingerprint.add(hash, startIndex), stopIndex);
        h = Fingerprint.add(Fingerprint.add(h, ballot), adoptedBallot);
        h = Fingerprint.add(Fingerprint.add(h, adoptedLast), ownMatch);
        h = Fingerprint.add(h, readsStopped ? 1 : 0);
        for (long[] write : ownWrites) {
            h = Fingerprint.add(Fingerprint.add(h, core.unfinished(write[0])), write[1]);
        }
        return Fingerprint.add(followers.fingerprint(h), ownWrites.size());
    }
}
