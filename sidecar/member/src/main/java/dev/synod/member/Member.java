package dev.synod.member;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Effects;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Event;
import dev.synod.paxos.Payload;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.state.Applied;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Limits;
import dev.synod.state.Reply;
import dev.synod.state.StateMachine;
import dev.synod.state.Validity;
import dev.synod.state.registry.StoreRegistry;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One member of a cluster as a pure state machine: {@link Replica} and {@link StateMachine}, and the
 * decisions that connect them. {@code docs/internals/member.md} has the rules.
 *
 * <p>The caller owns time, disk and network. It hands in {@link MemberEvent}s, all events since the last step
 * in one list, and carries out the {@link MemberEffects} of each step before the next one. Not thread-safe.
 *
 * <p>No message of a peer or client can make {@link #step} throw or corrupt the state. It throws
 * {@link dev.synod.paxos.InvariantViolation} when it finds its own state broken; the process must then stop.
 */
public final class Member {
    /** Numbers that one run of a process may use for its messages, before those of the next run begin. */
    private static final int NUMBERS_PER_RUN_BITS = 40;

    private final MemberContext context;
    private final Proposals proposals;
    private final ForwardedCommands forwardedCommands;
    private final Reads reads;
    private final Leases leases;
    private final Attachments attachments;
    private final Claims claims;
    private final Watches watches;
    private final Digests digests;
    private final Levels levels;
    private final Changes changes;
    private final SnapshotSchedule snapshots;
    /** The order in which they are called, and so the order of their proposals and answers in a step. */
    private final List<Part> parts = new ArrayList<>();
    /** The same parts, for the loops of each step: C1 would call an iterator for each element of a list. */
    private final Part[] allParts;
    private boolean stepped;

    /**
     * A member at the start of its process.
     *
     * @param recovered what its volume holds
     * @param restored the state in {@code recovered.snapshot()}; null when there is no snapshot
     * @param options timing and limits
     * @param factories create its parts, one for each further protocol
     * @param random draws timeouts; belongs to this member alone
     * @param nowNanos monotonic time
     */
    public Member(Recovered recovered, @Nullable StateMachine restored, MemberOptions options,
            List<Part.Factory> factories, SeededRandom random, long nowNanos) {
        Snapshot snapshot = recovered.snapshot();
        long restoredIndex = restored == null ? 0 : restored.appliedIndex();
        if (recovered.fault() == null && restoredIndex != (snapshot == null ? 0 : snapshot.index())) {
            throw new IllegalArgumentException("the restored state ends at entry " + restoredIndex
                    + ", but the volume's snapshot is " + snapshot);
        }
        if (nowNanos < 0) {
            throw new IllegalArgumentException("the monotonic time " + nowNanos + " is below 0");
        }
        var state = restored == null ? new StateMachine(recovered.cluster(), StoreRegistry.ALL) : restored;
        var replica = new Replica(recovered.keeping(options.keepEntries(), options.keepBytes()),
                options.paxos(), random, nowNanos);
        long firstNumber = recovered.incarnation() << NUMBERS_PER_RUN_BITS;
        context = new MemberContext(recovered, state, replica, options, nowNanos, this::noteEffects,
                () -> parts.forEach(Part::failAll));
        snapshots = new SnapshotSchedule(context, restoredIndex, random.child("snapshots"));
        reads = new Reads(context);
        digests = new Digests(context);
        changes = new Changes(context);
        levels = new Levels(context, changes, this::established);
        proposals = new Proposals(context, levels, digests, parts, firstNumber);
        forwardedCommands = new ForwardedCommands(context, proposals, digests);
        var claimChanges = new ClaimChanges(context);
        leases = new Leases(context, proposals, reads, claimChanges);
        attachments = new Attachments(context, proposals, leases, parts, firstNumber);
        claims = new Claims(context, proposals, attachments);
        watches = new Watches(context, reads);
        var host = new PartHost(context, proposals, reads, leases, attachments);
        parts.addAll(List.of(proposals, reads, attachments, claims, claimChanges, leases, watches));
        factories.forEach(factory -> parts.add(factory.create(host)));
        parts.addAll(List.of(levels, new HistoryKeeper(context, proposals, leases, digests), changes));
        allParts = parts.toArray(new Part[0]);
    }

    private void noteEffects(Effects effects) {
        for (SnapshotAction action : effects.snapshotActions()) {
            if (action instanceof SnapshotAction.Take) {
                snapshots.want();
            }
        }
        for (Effects.ReadOutcome outcome : effects.reads()) {
            reads.noteOutcome(outcome);
        }
    }

    // ---- stepping -----------------------------------------------------------------------------------------

    /**
     * Handles all events since the last step.
     *
     * @param now monotonic time, never less than in the step before
     * @param events the events, in order
     * @param effectsOut receives the requested actions; the caller clears it before each step
     * @throws dev.synod.paxos.InvariantViolation when this member's own state is broken
     */
    public void step(long now, List<MemberEvent> events, MemberEffects effectsOut) {
        leases.noteGap(now - context.nowNanos(), context.work.isEnough());
        context.beginStep(now, effectsOut);
        stepped = true;
        attachments.update();
        for (int i = 0; i < events.size(); i++) {
            take(events.get(i));
        }
        if (fault() == null && now >= replica().nextDeadlineNanos()) {
            context.paxos(new Event.Tick());
        }
        settle();
    }

    private void take(MemberEvent event) {
        switch (event) {
            case MemberEvent.Tick e -> {}
            case MemberEvent.Received e -> receive(e.frame());
            case MemberEvent.Durable e -> {
                context.paxos(new Event.Durable(e.sequence()));
                changes.durable(e.sequence());
            }
            case MemberEvent.LinkClosed e -> {
                boolean leading = e.peer().equals(leader());
                context.paxos(new Event.LinkClosed(e.peer()));
                if (leading) {
                    proposals.leaderLost();
                }
            }
            case MemberEvent.DiskFull e -> {
                context.paxos(new Event.DiskFull(e.full(), e.spaceBytes()));
                if (e.full()) {
                    snapshots.diskFull();
                }
            }
            case MemberEvent.SnapshotWritten e -> {
                snapshots.written(e.snapshot().index());
                context.paxos(new Event.SnapshotTaken(e.snapshot(), e.base()));
            }
            case MemberEvent.SnapshotNotWritten e -> snapshots.notWritten();
            case MemberEvent.SnapshotStaged e -> context.paxos(new Event.SnapshotStaged(e.snapshot()));
            case MemberEvent.StagingFailed e -> context.paxos(new Event.StagingFailed(e.snapshot()));
            case MemberEvent.ChunkRead e ->
                    context.paxos(new Event.ChunkRead(e.peer(), e.snapshot(), e.offsetBytes(), e.data()));
            case MemberEvent.StateRestored e -> restored(e.snapshot(), e.state());
            case MemberEvent.Submit e -> submit(e.id(), e.command(), e.timeoutNanos());
            case MemberEvent.Attach e -> attach(e);
            case MemberEvent.Detach e ->
                    attachments.detach(e.session(), e.attachGeneration(), e.graceNanos());
            case MemberEvent.Acquire e -> {
                Bytes encoded = encoded(e.id(), e.command());
                if (encoded != null) {
                    claims.acquire(e, encoded);
                }
            }
            case MemberEvent.Stand e -> {
                Bytes encoded = encoded(e.id(), e.command());
                if (encoded != null) {
                    claims.stand(e, encoded);
                }
            }
            case MemberEvent.GiveBack e -> claims.giveBack(e.id(), e.command(), false);
            case MemberEvent.CutOff e -> claims.giveBack(e.id(), e.command(), true);
            case MemberEvent.Read e -> reads.answer(e);
            case MemberEvent.Watch e -> watches.open(e);
            case MemberEvent.Cancel e -> {
                claims.cancel(e.id());
                watches.cancel(e.id());
                reads.cancel(e.id());
            }
            case MemberEvent.OfPart e -> parts.forEach(part -> part.take(e));
            case MemberEvent.WallClock e -> attachments.compare(e.millis());
            case MemberEvent.Activate e -> changes.activate(e.id());
            case MemberEvent.Reconfigure e ->
                    changes.change(e.id(), new Event.Reconfigure(e.expectedEpoch(), e.voters()));
            case MemberEvent.AddObserver e ->
                    changes.change(e.id(), new Event.AddObserver(e.uuid(), e.address()));
            case MemberEvent.RemoveObserver e -> changes.change(e.id(), new Event.RemoveObserver(e.uuid()));
            case MemberEvent.RaiseLevel e -> levels.raise(e);
            case MemberEvent.TransferTo e -> changes.change(e.id(), new Event.TransferTo(e.target()));
        }
    }

    /** Repeats until the events cause no further work. */
    private void settle() {
        for (Part part : allParts) {
            part.tick();
        }
        do {
            apply();
            levels.raiseToFloor();
            leases.lead();
            attachments.update();
            proposals.flush();
            reads.flush();
            apply();
            reads.serve();
            claims.look();
        } while (fault() == null && (proposals.isDirty() || canApply()));
        forwardedCommands.flush();
        snapshots.tick();
        watches.endStep();
        context.endStep();
    }

    // ---- applying -----------------------------------------------------------------------------------------

    private boolean canApply() {
        return fault() == null && !restoring() && state().appliedIndex() < replica().decided()
                && !context.work.isEnough();
    }

    private void apply() {
        while (canApply()) {
            Entry entry = replica().entry(state().appliedIndex() + 1);
            if (entry.payload() instanceof Payload.Agreement next && !levels.knows(next.level())) {
                return;
            }
            long compacted = state().compactedRevision();
            Applied applied = state().apply(entry);
            if (state().compactedRevision() != compacted) {
                context.work.compacted();
            }
            if (applied == null) {
                proposals.applied(entry.index(), entry.proposedAt(), null);
            } else {
                context.work.applied(applied);
                for (Part part : allParts) {
                    part.applied(applied);
                }
                proposals.applied(entry.index(), entry.proposedAt(), applied);
            }
            changes.applied(entry.index(), entry.proposedAt());
            snapshots.applied(entry.weightBytes());
            digests.applied(entry.index());
        }
    }

    private void restored(Snapshot snapshot, StateMachine restored) {
        if (!context.endRestoring(snapshot) || !levels.knows(restored.level())) {
            return;
        }
        StateMachine before = state();
        context.replaceState(restored);
        snapshots.restored(snapshot.index());
        parts.forEach(part -> part.restored(before));
        proposals.skippedTo(snapshot.index());
        changes.skippedTo(snapshot.index());
    }

    // ---- peers --------------------------------------------------------------------------------------------

    private void receive(byte[] frame) {
        if (!PeerCodec.isOfMember(frame)) {
            context.paxos(new Event.Received(frame));
            return;
        }
        PeerCodec.Framed framed = PeerCodec.decode(frame);
        if (framed == null || !context.accepts(framed)) {
            return;
        }
        switch (framed.message()) {
            case PeerMessage.Forward m -> forwardedCommands.onForward(framed.from(), m);
            case PeerMessage.Forwarded m -> proposals.onForwarded(m);
            case PeerMessage.Backlog m -> proposals.onBacklog(m);
            case PeerMessage.Progress m -> leases.onProgress(framed.from(), m);
            case PeerMessage.Renew m -> leases.onRenew(framed.from(), m);
            case PeerMessage.Renewed m -> attachments.onRenewed(m);
            case PeerMessage.Departed m -> leases.onDeparted(m.sessions());
            case PeerMessage.Digest m -> digests.onDigest(framed.from(), m);
            case PeerMessage.Abilities m -> levels.onAbilities(framed.from(), m);
            case PeerMessage.DiskFull m -> proposals.fullDisks().onDiskFull(framed.from());
        }
    }

    // ---- clients ------------------------------------------------------------------------------------------

    private void submit(long id, Command command, long timeoutNanos) {
        Bytes encoded = encoded(id, command);
        if (encoded != null) {
            proposals.submit(encoded, kindOf(command), timeoutNanos, answering(id));
        }
    }

    /** Checks and encodes a command; null when it is invalid, which is then reported to the caller. */
    private @Nullable Bytes encoded(long id, Command command) {
        Reply.Refused refused = Validity.refusalOf(command);
        if (refused != null) {
            context.out().answer(id, new Answer.Replied(state().revision(), refused));
            return null;
        }
        Bytes encoded = CommandCodec.encode(command);
        if (encoded.length() > Limits.REQUEST_BYTES_MAX) {
            context.out().answer(id, new Answer.Failed(Failure.TOO_LARGE, false));
            return null;
        }
        return encoded;
    }

    /** A command may be decided twice if its reply is remembered or a repetition has no effect. */
    private static Proposal.Kind kindOf(Command command) {
        boolean once = command instanceof Command.OfClient c && !c.request().isRemembered();
        return once ? Proposal.Kind.ONCE : Proposal.Kind.REPEATABLE;
    }

    private Proposal.Outcome answering(long id) {
        return new Proposal.Outcome(
                (_, revision, reply) -> context.out().answer(id, new Answer.Replied(revision, reply)),
                (reason, maybeApplied) -> context.out().answer(id, new Answer.Failed(reason, maybeApplied)));
    }

    private void attach(MemberEvent.Attach event) {
        Bytes encoded = encoded(event.id(), event.command());
        if (encoded != null) {
            attachments.attach(event, encoded, answering(event.id()));
        }
    }

    /**
     * Returns the notices of a watch that is {@link MemberEffects.WatchNotice.Due}. Call it between steps, at
     * any later time, and pass them on before the next step. They may end with a further {@code Due}.
     */
    public List<MemberEffects.WatchNotice> report(long watch) {
        return watches.report(watch);
    }

    // ---- views --------------------------------------------------------------------------------------------

    /** When {@link MemberEvent.Tick} is due, by the time of a step; {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        if (!stepped) {
            return context.nowNanos();
        }
        if (fault() != null) {
            return attachments.nextDeadlineNanos(); // its sessions still lose their guarantees
        }
        long next = context.work.isEnough() ? context.nowNanos() : replica().nextDeadlineNanos();
        for (Part part : allParts) {
            next = Math.min(next, part.nextDeadlineNanos());
        }
        return next;
    }

    /**
     * Sets the Synod namespaces of the teams that have their own. As the leader, the member keeps a share
     * of the state for each, also before they store anything. Call it between steps.
     */
    public void separateTeams(Set<String> namespaces) {
        context.shares.set(namespaces);
    }

    /** The memory that is kept free for the shares of teams. */
    public long memoryBytesKept() {
        return context.shares.keptLately();
    }

    /** The state as far as this member has applied it; to be read only, between steps. */
    public StateMachine state() {
        return context.state();
    }

    /** The state of the protocol, for status and metrics; to be read only, between steps. */
    public Replica replica() {
        return context.replica;
    }

    /** The UUID of this member. */
    public UUID self() {
        return context.self;
    }

    /** Why this member is FAULTY; null while it is not. */
    public @Nullable String fault() {
        return context.fault();
    }

    /**
     * Whether this member is a voter or observer, as far as it knows. A new member is not one yet and a
     * removed member no longer is, and neither can serve applications.
     */
    public boolean belongs() {
        return context.belongs();
    }

    /**
     * Whether it is ready to serve: it knows a leader, has applied all known decided entries, does not lag,
     * and does not wait for the lowest level at which it serves.
     */
    public boolean ready() {
        return context.ready() && levels.serves();
    }

    /** Whether its state stays behind the decided entries, so that clients would learn of no change. */
    public boolean lags() {
        return context.lags();
    }

    /** Whether the voters' digests differ and no quorum agrees, so that writes are refused. */
    public boolean diverged() {
        return digests.diverged();
    }

    /** The status of a session; null when it is not attached here. */
    public @Nullable SessionStatus sessionStatus(long session) {
        return attachments.status(session);
    }

    /** How long the session's locks and leaderships are still guaranteed at {@code now}; 0 or less if not. */
    public long guaranteedForNanos(long session, long now) {
        return attachments.guaranteedForNanos(session, now);
    }

    /** Requests that wait for the leader, for the window or for an outcome (I18). */
    public int requestsWaiting() {
        return proposals.waitingCount();
    }

    /** Reads that wait for a confirmation, or until the state has reached their index. */
    public int readsWaiting() {
        return reads.waiting();
    }

    /** Whether it renews a session, or waits for the end of one whose application has gone. */
    public boolean hasSessions() {
        return attachments.hasSessions();
    }

    /** Sessions attached here. */
    public int sessionsAttached() {
        return attachments.size();
    }

    /** Watches that are open on this member. */
    public int watches() {
        return watches.size();
    }

    /** The part of this type, for status and metrics; to be read only, between steps. */
    public <T extends Part> T part(Class<T> type) {
        for (Part part : parts) {
            if (type.isInstance(part)) {
                return type.cast(part);
            }
        }
        throw new IllegalArgumentException("the member has no part " + type.getSimpleName());
    }

    /** The highest level that every member supports, as far as this one has heard from the others. */
    public int levelSupported() {
        return levels.supported();
    }

    /** Why it serves no clients although there is a leader: which peers are too old. Otherwise null. */
    public @Nullable String refusalOfPeers() {
        return levels.refusal();
    }

    /** Until this member raises the level by itself; {@link Long#MAX_VALUE} when it does not. */
    public long raisesLevelAfterNanos() {
        return levels.raisesAfterNanos();
    }

    /** The leader as far as this member knows; itself when it leads. */
    public @Nullable UUID leader() {
        return replica().leader();
    }

    /** Whether this member leads and its sessions' clocks run. */
    public boolean established() {
        return leases.leads();
    }

    /** Whether a received snapshot is being read, to replace the state. */
    public boolean restoring() {
        return context.restoring();
    }
}
