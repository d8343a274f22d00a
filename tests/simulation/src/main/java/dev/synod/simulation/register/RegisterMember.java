package dev.synod.simulation.register;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Effects;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Event;
import dev.synod.paxos.Options;
import dev.synod.paxos.Payload;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Replica;
import dev.synod.paxos.Role;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotRef;
import dev.synod.simulation.check.RegisterModel.Kind;
import dev.synod.simulation.check.RegisterModel.Output;
import dev.synod.simulation.driver.Effect;
import dev.synod.simulation.driver.ReplicaView;
import dev.synod.simulation.driver.SnapshotStore;
import dev.synod.simulation.driver.VolumeDriver;
import dev.synod.simulation.port.Admin;
import dev.synod.simulation.port.AdminOutcome;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.Machine;
import dev.synod.simulation.port.Program;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.register.RegisterCodec.Reply;
import dev.synod.simulation.register.RegisterCodec.Request;
import dev.synod.simulation.register.RegisterCodec.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The process of a member: {@link Replica}, {@link Volume} and {@link RegisterState}. It makes no decisions.
 *
 * <p>It carries out the effects of each step in the order that {@link Effects} requires. Only one batch is
 * written at a time; later records are collected and written together.
 */
public final class RegisterMember
        implements
            Program,
            VolumeDriver.Owner,
            SnapshotStore.Owner,
            ReplicaView.State {
    /** Writes a snapshot earlier than necessary. */
    static final String SNAPSHOT_NOW = "snapshot-now";

    static final String APPLIED = "applied";
    static final String READ_GRANTED = "read granted";
    static final String READ_REFUSED = "read refused";
    static final String REFUSED = "refused";

    /** Shows the state of the replica. */
    private static final class View extends ReplicaView {}

    private final Machine machine;
    private final Knobs knobs;
    private final Effects effects = new Effects();
    private final ReplicaView view = new View();
    private final VolumeDriver driver;
    private final Pending pending;
    private @Nullable Replica replica;
    private RegisterState state;
    private long lastSnapshotIndex;

    /** Creates a process that has not started yet. */
    public RegisterMember(Machine machine, Knobs knobs) {
        this.machine = machine;
        this.knobs = knobs;
        this.driver = new VolumeDriver(machine, knobs, view, this, this);
        this.pending = new Pending(machine);
        this.state = new RegisterState();
    }

    // ---- start --------------------------------------------------------------------------------------------

    @Override
    public void start() {
        driver.start();
    }

    @Override
    public void recovered(Recovered recovered) {
        state = new RegisterState();
        Replica started =
                new Replica(recovered, options(), machine.random().child("replica"), machine.nowNanos());
        replica = started;
        view.running(started, this, queues(started));
        Snapshot snapshot = recovered.snapshot();
        if (snapshot != null) {
            become(snapshot);
        }
        if (replica != null) {
            apply(started, started.decided());
            driver.checkFull();
            schedule();
        }
    }

    private List<ReplicaView.Queue> queues(Replica core) {
        List<ReplicaView.Queue> queues = new ArrayList<>(driver.queues(options().logBytesMax()));
        queues.add(new ReplicaView.Queue("proposals", core::proposalsUndecided,
                () -> knobs.count(Knob.WINDOW_ENTRIES)));
        queues.add(new ReplicaView.Queue("reads", core::readsQueued, () -> 2L * knobs.count(Knob.READS)));
        return queues;
    }

    private Options options() {
        return new Options(
                knobs.get(Knob.HEARTBEAT),
                knobs.get(Knob.ELECTION_TIMEOUT),
                knobs.count(Knob.WINDOW_ENTRIES),
                knobs.count(Knob.WINDOW_BYTES),
                knobs.count(Knob.FRAME_BYTES),
                knobs.count(Knob.CHUNK_BYTES),
                knobs.count(Knob.READS)).withTinyLogBlocks();
    }

    // ---- what happens -------------------------------------------------------------------------------------

    @Override
    public void received(UUID from, byte[] frame) {
        step(new Event.Received(frame));
    }

    @Override
    public void linkClosed(UUID peer) {
        step(new Event.LinkClosed(peer));
    }

    @Override
    public void wake() {
        driver.wake();
        Replica member = replica;
        if (member != null && machine.nowNanos() >= member.nextDeadlineNanos()) {
            step(new Event.Tick());
        } else {
            schedule();
        }
    }

    @Override
    public void durable(long sequence) {
        pending.durable(sequence);
        step(new Event.Durable(sequence));
    }

    @Override
    public void diskFull(boolean full, long spaceBytes) {
        step(new Event.DiskFull(full, spaceBytes));
    }

    // ---- one step -----------------------------------------------------------------------------------------

    /**
     * Passes an event to the core and carries out its effects, in the order that {@link Effects} requires.
     */
    private void step(Event event) {
        Replica member = replica;
        if (member == null) {
            return;
        }
        effects.clear();
        member.step(machine.nowNanos(), event, effects);
        carryOut(member);
    }

    private void carryOut(Replica member) {
        if (effects.batchSequence() != 0) {
            driver.write(effects.batchSequence(), effects.records());
        }
        driver.snapshots().carryOut(effects.snapshotActions());
        driver.send(effects.outgoing());
        List<Effects.ReadOutcome> reads = List.copyOf(effects.reads());
        if (effects.fault() != null) {
            machine.count(Effect.FAULT_WHILE_RUNNING.text());
            driver.silence(effects.fault());
        }
        if (replica != member) {
            return; // the snapshot is damaged
        }
        if (effects.decided() > state.applied()) {
            apply(member, effects.decided());
        }
        for (Effects.ReadOutcome read : reads) {
            machine.count(read.index() < 0 ? READ_REFUSED : READ_GRANTED);
            pending.readOutcome(read);
        }
        answerReads(member);
        takeSnapshotIfDue(member);
        schedule();
    }

    private void schedule() {
        Replica member = replica;
        long deadline = member == null ? Long.MAX_VALUE : member.nextDeadlineNanos();
        deadline = Math.min(deadline, driver.nextDeadlineNanos());
        if (deadline != Long.MAX_VALUE) {
            machine.wakeAt(deadline);
        }
    }

    // ---- applying -----------------------------------------------------------------------------------------

    private void apply(Replica member, long decided) {
        long from = state.applied() + 1;
        for (long index = from; index <= decided; index++) {
            Entry entry = member.entry(index);
            if (entry.payload() instanceof Payload.Command command) {
                Reply reply = state.apply(index, command.body().array());
                pending.applied(index, entry.proposedAt(), reply);
            } else {
                state.skip(index);
                pending.applied(index, entry.proposedAt(), null);
            }
        }
        machine.count(APPLIED);
    }

    /**
     * Replaces the state machine by the state in a snapshot. The core requests this in the step that installs
     * the snapshot.
     */
    @Override
    public void restore(Snapshot snapshot) {
        become(snapshot);
        pending.skippedTo(snapshot.index());
    }

    private void become(Snapshot snapshot) {
        byte[] bytes = driver.read(snapshot);
        if (bytes == null) {
            replica = null;
        } else {
            state.restore(bytes);
            lastSnapshotIndex = snapshot.index();
        }
    }

    private void takeSnapshotIfDue(Replica member) {
        long applied = state.applied() - lastSnapshotIndex;
        long every = knobs.get(Knob.SNAPSHOT_EVERY);
        if (applied >= every || (applied > every / 2 && machine.buggify(SNAPSHOT_NOW))) {
            takeSnapshot(member);
        }
    }

    /** The core needs a snapshot for a new member, and there is none. */
    @Override
    public void take() {
        Replica member = replica;
        if (member != null) {
            takeSnapshot(member);
        }
    }

    private void takeSnapshot(Replica member) {
        if (state.applied() != member.decided() || driver.snapshots().isWriting()) {
            return;
        }
        lastSnapshotIndex = state.applied();
        long base = Math.max(0, state.applied() - knobs.get(Knob.KEEP_ENTRIES));
        driver.snapshots().write(state.applied(), member.configuration(), member.seal(), state.encode(),
                base);
    }

    @Override
    public void written(Snapshot snapshot, long base) {
        step(new Event.SnapshotTaken(snapshot, base));
    }

    @Override
    public void notWritten() {
        step(new Event.SnapshotNotTaken());
    }

    @Override
    public void staged(Snapshot snapshot) {
        step(new Event.SnapshotStaged(snapshot));
    }

    @Override
    public void stagingFailed(SnapshotRef snapshot) {
        step(new Event.StagingFailed(snapshot));
    }

    @Override
    public void chunkRead(UUID peer, SnapshotRef snapshot, long offsetBytes, Bytes data) {
        step(new Event.ChunkRead(peer, snapshot, offsetBytes, data));
    }

    // ---- clients ------------------------------------------------------------------------------------------

    @Override
    public void request(long client, long request, byte[] body) {
        Replica member = replica;
        if (member == null || member.role() == Role.FAULTY) {
            machine.reply(client, request, RegisterCodec.encode(Reply.notLeader(null)));
        } else if (RegisterCodec.kindOf(body) == Kind.READ) {
            long id = pending.read(client, request, body);
            step(new Event.Read(id));
        } else {
            propose(member, client, request, body);
        }
    }

    private void propose(Replica member, long client, long request, byte[] body) {
        effects.clear();
        member.step(machine.nowNanos(), new Event.Propose(List.of(Bytes.of(body))), effects);
        Effects.Refusal refusal = effects.refusal();
        Ballot ballot = effects.proposedAt();
        if (refusal == null && ballot != null) {
            pending.proposed(effects.proposedFrom(), ballot, client, request);
        } else if (refusal == Effects.Refusal.NOT_LEADER) {
            UUID leader = member.leader();
            machine.reply(client, request, RegisterCodec.encode(Reply.notLeader(leader)));
        } else {
            machine.reply(client, request, RegisterCodec.encode(Reply.of(Status.BUSY)));
        }
        if (refusal != null) {
            machine.count(REFUSED);
        }
        carryOut(member);
    }

    private void answerReads(Replica member) {
        for (Pending.GrantedRead read : pending.servable(state.applied())) {
            Admin.Status status = read.status();
            if (status != null) {
                machine.answer(
                        read.request(),
                        new AdminOutcome.Status(
                                member.configuration(), member.decided(), member.established(),
                                member.leader()));
            } else if (read.index() < 0) {
                // A removed member never works again, so clients must not wait for it.
                UUID self = view.member();
                boolean removed = self != null && member.configuration().member(self) == null;
                Reply reply = removed ? Reply.notLeader(null) : Reply.of(Status.BUSY);
                machine.reply(read.client(), read.request(), RegisterCodec.encode(reply));
            } else {
                Request request = RegisterCodec.decodeRequest(read.body());
                Output output = new Output(true, state.state(request.input().key()));
                machine.reply(
                        read.client(), read.request(),
                        RegisterCodec.encode(Reply.ok(output, state.applied())));
            }
        }
    }

    // ---- operator -----------------------------------------------------------------------------------------

    @Override
    public void admin(long id, Admin command) {
        Replica member = replica;
        if (command instanceof Admin.Format format) {
            driver.format(id, format);
        } else if (member == null || member.role() == Role.FAULTY) {
            machine.answer(id, new AdminOutcome.TryLater("no member runs here"));
        } else {
            administer(member, id, command);
        }
    }

    private void administer(Replica member, long id, Admin command) {
        if (command instanceof Admin.Status status) {
            step(new Event.Read(pending.status(id, status)));
            return;
        }
        if (member.role() != Role.LEADER && !(command instanceof Admin.Activate)) {
            machine.answer(id, new AdminOutcome.NotLeader(member.leader()));
            return;
        }
        effects.clear();
        member.step(machine.nowNanos(), event(command), effects);
        answer(id, command);
        carryOut(member);
    }

    private static Event event(Admin command) {
        return switch (command) {
            case Admin.Activate activate -> new Event.Activate();
            case Admin.Reconfigure change -> new Event.Reconfigure(change.expectedEpoch(), change.voters());
            case Admin.AddObserver add -> new Event.AddObserver(add.uuid(), add.address());
            case Admin.RemoveObserver remove -> new Event.RemoveObserver(remove.uuid());
            case Admin.TransferTo transfer -> new Event.TransferTo(transfer.target());
            case Admin.Format format -> throw new IllegalStateException("handled before");
            case Admin.Status status -> throw new IllegalStateException("handled before");
        };
    }

    private void answer(long id, Admin command) {
        Effects.Refusal refusal = effects.refusal();
        Ballot ballot = effects.proposedAt();
        if (refusal == Effects.Refusal.NOT_ALLOWED || refusal == Effects.Refusal.WRONG_EPOCH) {
            machine.answer(id, new AdminOutcome.Refused(refusal + ": " + effects.refusalReason()));
        } else if (refusal != null) {
            machine.answer(id, new AdminOutcome.TryLater(refusal.name()));
        } else if (ballot != null) {
            pending.administered(effects.proposedFrom(), ballot, id);
        } else if (command instanceof Admin.Activate) {
            pending.activation(effects.batchSequence(), id);
        } else {
            machine.answer(id, new AdminOutcome.Done());
        }
        if (refusal != null) {
            machine.count(REFUSED);
        }
    }

    // ---- view ---------------------------------------------------------------------------------------------

    @Override
    public ProgramView view() {
        return view;
    }

    @Override
    public long applied() {
        return state.applied();
    }

    @Override
    public long digest() {
        return state.digest();
    }
}
