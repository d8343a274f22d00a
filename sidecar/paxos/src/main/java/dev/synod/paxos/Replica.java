package dev.synod.paxos;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One member of a Paxos group as a pure state machine: Multi-Paxos over one contiguous log with a log-wide
 * ballot, whose voters change by StopSign epochs. {@code docs/internals/protocol.md} has the rules and the
 * argument for them.
 *
 * <p>The caller owns time, disk and network. It hands in {@link Event}s one at a time, in the order in which
 * they happen, and carries out the {@link Effects} of each before the next one. Not thread-safe.
 *
 * <p>No message from a peer can make {@link #step} throw or corrupt the state. It throws
 * {@link InvariantViolation} when it finds its own state broken; the process must then stop.
 */
public final class Replica {
    private final Core core;

    /**
     * A member at the start of its process.
     *
     * @param recovered what its volume holds
     * @param options timing and limits
     * @param random draws timeouts; belongs to this member alone
     * @param nowNanos monotonic time
     */
    public Replica(Recovered recovered, Options options, SeededRandom random, long nowNanos) {
        core = new Core(recovered, options, random, nowNanos);
    }

    private Replica(Core core) {
        this.core = core;
    }

    /**
     * Takes one event.
     *
     * @param nowNanos monotonic time, never less than in the step before
     * @param event the event
     * @param out receives the requested actions; the caller clears it before each step
     * @throws InvariantViolation when this member's own state is broken
     */
    public void step(long nowNanos, Event event, Effects out) {
        core.begin(runningNanos(nowNanos), out);
        if (core.role() == Role.FAULTY) {
            refuse(event);
            return;
        }
        switch (event) {
            case Event.Tick tick -> tick();
            case Event.Received received -> receive(received.frame());
            case Event.Durable durable -> durable(durable.sequence());
            case Event.LinkClosed closed -> core.election.linkClosed(closed.peer());
            case Event.Propose propose -> core.leadership.propose(propose);
            case Event.Read read -> core.reads.onRead(read.id());
            case Event.AddObserver add -> addObserver(add);
            case Event.RemoveObserver remove ->
                    core.leadership.proposePayload(new Payload.RemoveObserver(remove.uuid()));
            case Event.Agree agree -> core.leadership.proposePayload(
                    new Payload.Agreement(agree.level(), agree.stateBytes()));
            case Event.Reconfigure change -> core.leadership.reconfigure(change);
            case Event.TransferTo transfer -> core.handover.transferTo(transfer.target());
            case Event.Campaign campaign -> core.election.campaign(null);
            case Event.Activate activate -> activate();
            case Event.SnapshotTaken taken -> snapshotTaken(taken);
            case Event.SnapshotNotTaken failed -> core.space.snapshotFailed(true);
            case Event.SnapshotStaged staged -> snapshotStaged(staged.snapshot());
            case Event.StagingFailed failed -> core.transfer.onFailed(failed.snapshot());
            case Event.ChunkRead read -> core.transfer.onChunkRead(read);
            case Event.DiskFull full -> diskFull(full);
        }
        core.end();
    }

    /** The time of a step by {@link RunningTime}, which never passes a timer that is due. */
    private long runningNanos(long monotonicNanos) {
        long nanos = core.time.at(monotonicNanos);
        long dueNanos = nanos == core.nowNanos ? nanos : Math.max(core.nowNanos, dueNanos());
        if (nanos <= dueNanos) {
            return nanos;
        }
        long lateNanos = nanos - dueNanos;
        core.nowNanos = dueNanos;
        core.time.paused(lateNanos);
        if (lateNanos > core.timers.ownDelayNanos()) {
            core.time.delayed(dueNanos);
            core.contact.ranLate(lateNanos);
        }
        return dueNanos;
    }

    /** A FAULTY member does nothing, but it refuses requests at once, so that callers do not wait. */
    private void refuse(Event event) {
        switch (event) {
            case Event.Read read -> core.out.read(read.id(), -1);
            case Event.Propose propose -> core.out.refuse(Effects.Refusal.NOT_LEADER, null);
            case Event.AddObserver add -> core.out.refuse(Effects.Refusal.NOT_LEADER, null);
            case Event.RemoveObserver remove -> core.out.refuse(Effects.Refusal.NOT_LEADER, null);
            case Event.Agree agree -> core.out.refuse(Effects.Refusal.NOT_LEADER, null);
            case Event.Reconfigure change -> core.out.refuse(Effects.Refusal.NOT_LEADER, null);
            case Event.TransferTo transfer -> core.out.refuse(Effects.Refusal.NOT_LEADER, null);
            default -> {}
        }
    }

    private void tick() {
        core.contact.tick();
        core.leadership.tick();
        core.election.tick();
        core.learner.tick();
        core.transfer.tick();
        core.reads.tickAsked();
    }

    private void durable(long sequence) {
        core.election.diskMoved(sequence);
        core.durable(sequence);
        core.leadership.onDurable(sequence);
        core.candidacy.durable();
        if (!core.enteringEpoch()) {
            Envelope held = core.learner.takeHeld();
            if (held != null && held.epoch() == core.epoch()) {
                dispatch(held);
            }
        }
    }

    private void diskFull(Event.DiskFull event) {
        core.space.diskFull(event.full(), event.spaceBytes());
        if (event.full()) {
            core.handover.leaveFullDisk(core.leadership.ballot());
        }
        core.acceptor.adoptStaged(); // even a full disk may have more space than when these entries arrived
        core.candidacy.tryAdopt();
    }

    private void addObserver(Event.AddObserver add) {
        String wrong = Reconfiguration.wrongObserver(core, add);
        if (core.role() == Role.LEADER && wrong != null) {
            core.out.refuse(Effects.Refusal.NOT_ALLOWED, wrong);
        } else {
            core.leadership.proposePayload(new Payload.AddObserver(add.uuid(), add.address()));
        }
    }

    private void activate() {
        if (!core.activated) {
            core.activated = true;
            core.write(new WalRecord.Activated());
            core.epochSequence = core.appendedSequence; // a member votes only with its activation durable
            if (core.roles.mayBecomeVoter()) {
                core.roles.becomeVoter();
            }
            core.election.startUp();
        }
    }

    private void snapshotTaken(Event.SnapshotTaken taken) {
        Snapshot snapshot = taken.snapshot();
        Snapshot own = core.snapshot;
        boolean dropsMore = snapshot.equals(own) && taken.base() > core.log.base();
        if (snapshot.index() > core.decided
                || (own != null && snapshot.index() <= own.index() && !dropsMore)) {
            return; // a received snapshot is newer
        }
        long base = Math.max(core.log.base(), Math.min(taken.base(), snapshot.index()));
        core.snapshot = snapshot;
        if (!dropsMore) {
            core.space.snapshotFailed(false);
        }
        core.write(new WalRecord.SnapshotTaken(snapshot, base));
        core.log.dropUpTo(base);
    }

    private void snapshotStaged(Snapshot snapshot) {
        if (!MessageValidation.snapshot(snapshot)) {
            core.transfer.onFailed(snapshot.ref());
            return;
        }
        core.transfer.onStaged(snapshot);
        core.learner.onStaged(snapshot);
        core.acceptor.adoptStaged();
        core.candidacy.tryAdopt();
    }

    // ---- messages -----------------------------------------------------------------------------------------

    private void receive(byte[] frame) {
        Envelope envelope = Codec.decode(frame);
        if (envelope == null
                || !envelope.cluster().equals(core.cluster)
                || !envelope.to().equals(core.self)
                || envelope.from().equals(core.self)) {
            return;
        }
        // A Refused also shows which process of its sender is the newest. It is never answered with another
        // Refused.
        Message.Refused refusal = core.peers.admit(envelope, core.configuration);
        if (envelope.message() instanceof Message.Refused refused) {
            refused(refused);
            return;
        }
        if (refusal != null) {
            core.send(envelope.from(), refusal);
            return;
        }
        boolean forAnother = envelope.addressee() != 0 && envelope.addressee() != core.nonce;
        if (forAnother) {
            return;
        }
        core.seeBallot(envelope.from(), envelope.promised());
        if (learns(envelope)) {
            return;
        }
        if (core.blank()) {
            core.learner.onHigherEpoch(envelope);
        } else if (envelope.epoch() > core.epoch()) {
            core.learner.onHigherEpoch(envelope);
        } else if (core.enteringEpoch()) {
            return;
        } else if (envelope.epoch() < core.epoch()) {
            core.learner.onLowerEpoch(envelope.from(), envelope.message());
        } else {
            dispatch(envelope);
        }
    }

    /** Handles messages that are valid in any epoch: decided entries and snapshots. */
    private boolean learns(Envelope envelope) {
        UUID from = envelope.from();
        switch (envelope.message()) {
            case Message.Fetch fetch -> core.learner.onFetch(from, fetch);
            case Message.LogChunk chunk -> core.learner.onChunk(envelope, chunk);
            case Message.SnapshotOffer offer -> core.learner.onOffer(envelope, offer);
            case Message.ChunkRequest request -> core.transfer.onChunkRequest(from, request);
            case Message.Chunk chunk -> core.transfer.onChunk(chunk);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void dispatch(Envelope envelope) {
        UUID from = envelope.from();
        switch (envelope.message()) {
            case Message.Probe probe -> core.election.onProbe(from, probe);
            case Message.ProbeReply reply -> core.election.onProbeReply(from, reply);
            case Message.Prepare prepare -> core.acceptor.onPrepare(from, prepare);
            case Message.Promise promise -> core.candidacy.onPromise(from, promise);
            case Message.Nack nack -> core.election.onNack(from, nack);
            case Message.Sync sync -> core.acceptor.onSync(from, sync);
            case Message.Accept accept -> core.acceptor.onAccept(from, accept);
            case Message.Accepted accepted -> core.leadership.onAccepted(from, accepted);
            case Message.Heartbeat heartbeat -> {
                core.acceptor.onHeartbeat(from, heartbeat);
                core.contact.heartbeat(envelope, heartbeat);
            }
            case Message.HeartbeatAck ack -> {
                core.candidacy.onHeartbeatAck(from, ack);
                core.leadership.onHeartbeatAck(envelope, ack);
            }
            case Message.PrepareRequest request -> core.leadership.onPrepareRequest(from, request);
            case Message.Transfer transfer -> core.acceptor.onTransfer(from, transfer);
            case Message.ReadRequest request ->
                    core.reads.onReadRequest(from, envelope.promised(), request);
            case Message.ReadReply reply -> core.reads.onReadReply(from, reply);
            case Message.Sealed sealed -> core.learner.onSealed(from, sealed);
            case Message.Fetch fetch -> {}
            case Message.LogChunk chunk -> {}
            case Message.SnapshotOffer offer -> {}
            case Message.ChunkRequest request -> {}
            case Message.Chunk chunk -> {}
            case Message.Refused refused -> {}
        }
    }

    /** A peer knows a newer process with this identity, or remembers state that this volume has lost. */
    private void refused(Message.Refused refused) {
        boolean newer = refused.incarnation() > core.incarnation
                || (refused.incarnation() == core.incarnation && refused.nonce() != core.nonce);
        if (newer) {
            core.roles.becomeFaulty(
                    "another process runs with this volume's identity: incarnation " + refused.incarnation()
                            + " is known, this is " + core.incarnation);
            return;
        }
        boolean forgot = refused.incarnation() < core.incarnation
                && (core.startPromised.isBelow(refused.promised())
                        || Peers.isBelow(core.startAccepted, core.startLast, refused.accepted(),
                                refused.index()));
        if (forgot) {
            core.roles.becomeFaulty("the volume forgot what it acknowledged: a peer remembers promised "
                    + refused.promised()
                    + " and log " + refused.accepted() + "/" + refused.index() + ", it started with promised "
                    + core.startPromised + " and log " + core.startAccepted + "/" + core.startLast);
        }
    }

    // ---- views --------------------------------------------------------------------------------------------

    /** When {@link Event.Tick} is due, in the clock of {@code step}; {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        return core.time.monotonic(dueNanos());
    }

    private long dueNanos() {
        if (core.role() == Role.FAULTY || core.options.timersOff()) {
            return Long.MAX_VALUE;
        }
        long deadline = Math.min(core.leadership.nextDeadlineNanos(), core.election.nextDeadlineNanos());
        deadline = Math.min(deadline, core.contact.nextDeadlineNanos());
        deadline = Math.min(deadline, core.learner.nextDeadlineNanos());
        deadline = Math.min(deadline, core.transfer.nextDeadlineNanos());
        return Math.min(deadline, core.reads.nextDeadlineNanos());
    }

    /** The role of this member. */
    public Role role() {
        return core.role();
    }

    /** The leader as far as this member knows; itself when it leads. */
    public @Nullable UUID leader() {
        return core.leader;
    }

    /** The ballot at which this member leads; bottom while its role is not {@link Role#LEADER}. */
    public Ballot leadershipBallot() {
        return core.role() == Role.LEADER ? core.leadership.ballot() : Ballot.BOTTOM;
    }

    /** The epoch this member is in. */
    public int epoch() {
        return core.epoch();
    }

    /** Where the previous epoch ended. */
    public Seal seal() {
        return core.seal;
    }

    /**
     * Whether the first entry of this epoch is known decided: only then may removed members' volumes be
     * deleted.
     */
    public boolean established() {
        return core.established();
    }

    /** The configuration after {@link #decided()}. */
    public Configuration configuration() {
        return core.configuration;
    }

    /** Highest ballot promised; its record may still be on its way to the disk. */
    public Ballot promised() {
        return core.promised;
    }

    /** Ballot of the log; its record may still be on its way to the disk. */
    public Ballot accepted() {
        return core.accepted;
    }

    /** The log holds entries above this index. */
    public long base() {
        return core.log.base();
    }

    /** Index of the last entry. */
    public long last() {
        return core.log.last();
    }

    /**
     * The base for a snapshot at {@code index}: the lowest that leaves at most {@code entriesMax} entries of
     * at most {@code bytesMax} in the log behind the snapshot.
     */
    public long baseKeeping(long index, int entriesMax, long bytesMax) {
        return core.log.baseKeeping(index, entriesMax, bytesMax);
    }

    /** Bytes of the log's entries; see {@link Options#logBytesMax()}. */
    public long logBytes() {
        return core.log.weightBytes();
    }

    /** Whether the disk is full; see {@link Event.DiskFull}. */
    public boolean diskFull() {
        return core.space.diskFull();
    }

    /** Whether the disk is full, or the log is nearly full and there is no space for a snapshot. */
    public boolean spaceExhausted() {
        return core.space.isExhausted();
    }

    /** Whether the log accepts no more entries until a snapshot allows the oldest to be dropped. */
    public boolean logFull() {
        return core.space.logFull();
    }

    /** Entries up to here are decided. */
    public long decided() {
        return core.decided;
    }

    /** Newest snapshot installed or taken. */
    public @Nullable Snapshot snapshot() {
        return core.snapshot;
    }

    /** The entry at {@code index}, {@code base < index <= last}. */
    public Entry entry(long index) {
        return core.log.get(index);
    }

    /** Whether the member may vote in its epoch. */
    public boolean votes() {
        return core.role() != Role.FAULTY && core.role() != Role.OBSERVER;
    }

    /** Whether the cluster's latch is known here. */
    public boolean activated() {
        return core.activated;
    }

    /** Whether a leader's window and log have space for these commands; if not, it refuses them as BUSY. */
    public boolean hasSpaceFor(List<Bytes> commands) {
        return !ProposalWindow.isFull(core, commands);
    }

    /** The number of other voters that answer this leader and receive its entries; 0 if it does not lead. */
    public int followersInSync() {
        return role() == Role.LEADER ? core.leadership.followers().inSync() : 0;
    }

    /** Whether this member stays behind the entries that its leader has decided, whatever the cause. */
    public boolean lags() {
        return core.contact.lags();
    }

    /** The ballot at which this member leads, or else that of the last leader whose heartbeat it received. */
    public Ballot leaderBallot() {
        return core.role() == Role.LEADER ? core.leadership.ballot() : core.contact.leaderBallot();
    }

    /** The highest index that is known to be decided, which may be beyond this log. */
    public long leaderDecided() {
        return Math.max(core.decided, core.contact.leaderDecided());
    }

    /** The last index of the leader's log at its last heartbeat, which may be beyond this log. */
    public long leaderLast() {
        return core.contact.leaderLast();
    }

    /** How long this member waits for its peers: an election timeout, or longer while it is starved. */
    public long patienceNanos() {
        return core.patienceNanos();
    }

    /** Own proposals that are not decided; bounded by {@link Options#windowEntries()} (I18). */
    public long proposalsUndecided() {
        return core.leadership.proposalsUndecided();
    }

    /**
     * Reads that wait for a confirmation; at most twice {@link Options#readsMax()}, own and forwarded (I18).
     */
    public int readsQueued() {
        return core.reads.queued();
    }

    // ---- for exhaustive walks -----------------------------------------------------------------------------

    /**
     * A member in the same state that shares nothing mutable with this one. Not to be called during a step.
     */
    public Replica copy() {
        return new Replica(core.copy());
    }

    /**
     * A hash of everything that decides future behaviour. It omits time and all values that only timers use,
     * the last decided hint that was written, because the volume contains it, and the state that peers once
     * acknowledged, see {@link #memoryFingerprint}.
     */
    public long fingerprint() {
        return core.fingerprint();
    }

    /**
     * A hash of the state that each peer once acknowledged to this process. It matters only when a peer has a
     * new incarnation, which is compared with it.
     */
    public long memoryFingerprint() {
        return core.peers.memoryFingerprint();
    }
}
