package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Configuration;
import dev.synod.simulation.port.Admin;
import dev.synod.simulation.port.AdminOutcome;
import dev.synod.simulation.port.Counters.Group;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.TraceKind;
import dev.synod.storage.VolumeState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The operator, which creates the cluster and repairs it. It observes the cluster at intervals and takes one
 * step towards the desired state. Its latch, the machines and the desired state are stored and survive its
 * crashes; it forgets everything else.
 *
 * <p>The bootstrap has these steps:
 * <ol>
 * <li>It begins only when the volumes of all initial voters are visible, and none of them is active.
 * <li>Each empty volume is formatted with the identity of the cluster and of the member, and with the first
 * configuration. The member cannot vote yet.
 * <li>When all volumes are formatted, the latch is set. From then on, no empty volume can belong to a first
 * voter.
 * <li>Only then are the volumes activated. If a volume is active and the latch is missing, the latch was
 * lost, and the operator refuses to continue.
 * </ol>
 */
final class OperatorModel {
    private static final int BUSY = 5;

    private final World world;
    private final SeededRandom random;
    private final AdminLine line;
    private final Reconciler reconciler;
    private final Configuration initial;
    private final long tickNanos;
    private final long restNanosMax;
    private final long timeoutNanos;

    private final OperatorNotes notes;

    private boolean bootstrapped;

    /** Forgotten in a crash. */
    private @Nullable UUID leader;

    private long restUntilNanos;
    private long[] suspectSinceNanos = new long[0];

    private boolean busy = true;
    private boolean up = true;
    private boolean retired;

    /**
     * @param line a connection that no other operator uses
     */
    OperatorModel(World world, Configuration initial, OperatorNotes notes, AdminLine line,
            SeededRandom random) {
        this.world = world;
        this.random = random;
        this.initial = initial;
        this.notes = notes;
        this.line = line;
        reconciler = new Reconciler(world, this, random.child("reconciler"));
        tickNanos = world.knobs().get(Knob.OPERATOR_TICK);
        restNanosMax = world.knobs().get(Knob.BOOTSTRAP_REST);
        timeoutNanos = Math.max(500_000_000, 2 * world.knobs().get(Knob.ELECTION_TIMEOUT));
    }

    void begin() {
        world.at(world.nowNanos(), this::tick);
    }

    /** The operator stops for a while, and forgets its state. */
    void crash(long downNanos) {
        note(Move.DOWN);
        up = false;
        line.forget();
        leader = null;
        restUntilNanos = 0;
        suspectSinceNanos = new long[0];
        world.at(world.nowNanos() + downNanos, () -> {
            up = true;
            note(Move.UP);
        });
    }

    /** The latch appears to be missing for a while, and the operator restarts. */
    void loseLatch(long nanos) {
        notes.latchLostUntilNanos = world.nowNanos() + nanos;
        crash(tickNanos / BUSY);
    }

    /** The operator stops, except for the rest of the bootstrap. */
    void retire() {
        retired = true;
        up = true;
        notes.latchLostUntilNanos = 0;
        line.forget();
    }

    boolean isUp() {
        return up;
    }

    /** Whether all initial voters have been activated. */
    boolean isBootstrapped() {
        return bootstrapped;
    }

    /** Whether the latch was ever set. */
    boolean isLatched() {
        return notes.latch;
    }

    void want(int voters) {
        notes.wantedVoters = voters;
    }

    void wantObservers(int observers) {
        notes.wantedObservers = observers;
    }

    void wantReplaced(UUID voter) {
        notes.wantedReplaced = voter;
    }

    void wantLeader(UUID voter) {
        notes.wantedLeader = voter;
    }

    int wantedVoters() {
        return notes.wantedVoters;
    }

    int wantedObservers() {
        return notes.wantedObservers;
    }

    @Nullable
    UUID wantedReplaced() {
        return notes.wantedReplaced;
    }

    void replaced() {
        notes.wantedReplaced = null;
    }

    Configuration initial() {
        return initial;
    }

    void answered(long id, AdminOutcome outcome) {
        line.answered(id, outcome);
    }

    private void tick() {
        long pace = busy ? tickNanos / BUSY : tickNanos;
        world.at(world.nowNanos() + pace / 2 + random.below(pace + 1), this::tick);
        if (up && !line.isBusy() && world.nowNanos() >= restUntilNanos) {
            act();
        }
    }

    private void act() {
        busy = true;
        boolean latched = notes.latch && world.nowNanos() >= notes.latchLostUntilNanos;
        if (!latched) {
            bootstrap();
        } else if (!activateNext() && !retired) {
            askStatus();
        }
    }

    // Bootstrap.

    private void bootstrap() {
        @Nullable
        SimMachine empty = null;
        boolean allFormatted = true;
        boolean anyActive = world.existing() > initial.voters().size();
        for (int slot = 0; slot < initial.voters().size(); slot++) {
            SimMachine machine = initialMachine(slot);
            ProgramView view = machine == null ? null : machine.view();
            if (machine == null || view == null || machine.isPaused()) {
                return; // some volumes are not visible
            }
            anyActive |= view.volume() == VolumeState.ACTIVATED || view.volume() == VolumeState.UNREADABLE;
            if (view.volume() == VolumeState.EMPTY) {
                empty = machine;
                allFormatted = false;
            }
        }
        if (anyActive) {
            note(Move.REFUSES_TO_BOOTSTRAP_BESIDE_ACTIVE_VOLUMES);
        } else if (empty != null) {
            formatInitial(empty);
        } else if (allFormatted) {
            note(Move.LATCHED);
            notes.latch = true;
            notes.latchLostUntilNanos = 0;
            rest();
        }
    }

    private @Nullable SimMachine initialMachine(int slot) {
        int holder = world.holderOf(initial.voters().get(slot).uuid());
        return holder < 0 ? null : world.machine(holder);
    }

    private void formatInitial(SimMachine machine) {
        UUID identity = machine.identity();
        if (identity != null) {
            note(Move.FORMATS_A_FIRST_VOTER);
            call(machine, new Admin.Format(world.cluster(), identity, initial, false), outcome -> rest());
        }
    }

    /** Activates a formatted initial voter; returns false if there is none. */
    private boolean activateNext() {
        boolean all = true;
        for (int slot = 0; slot < initial.voters().size(); slot++) {
            SimMachine machine = initialMachine(slot);
            ProgramView view = machine == null ? null : machine.view();
            if (machine == null || machine.isFaulty()) {
                continue; // replaced, or to be replaced
            }
            if (view == null || machine.isPaused()) {
                all = false;
            } else if (view.volume() == VolumeState.FORMATTED && world.cluster().equals(view.cluster())) {
                note(Move.ACTIVATES_A_FIRST_VOTER);
                call(machine, new Admin.Activate(), outcome -> rest());
                return true;
            }
        }
        bootstrapped |= all;
        return false;
    }

    private void rest() {
        restUntilNanos = world.nowNanos() + random.below(restNanosMax + 1);
    }

    // The existing cluster.

    private void askStatus() {
        SimMachine machine = spokesman();
        if (machine == null) {
            return;
        }
        call(machine, new Admin.Status(), outcome -> {
            if (outcome instanceof AdminOutcome.Status status) {
                leader = status.leader();
                busy = transfer() || world.knobs().get(Knob.MEMBERSHIPS) > 0 && reconciler.reconcile(status);
            } else {
                follow(outcome);
            }
        });
    }

    /** A user sends a command to the same member at the same time as the next command of the operator. */
    void interfere(Admin command) {
        SimMachine machine = spokesman();
        if (machine != null) {
            line.sendUnread(machine, command);
        }
    }

    /** Sends a command to the leader, or to a member that may know it. */
    long ask(Admin command, AdminLine.Reader reader) {
        SimMachine machine = spokesman();
        if (machine == null) {
            reader.read(new AdminOutcome.TryLater("no member is in sight"));
            return 0;
        }
        return call(machine, command, outcome -> {
            follow(outcome);
            reader.read(outcome);
        });
    }

    private void follow(@Nullable AdminOutcome outcome) {
        if (outcome instanceof AdminOutcome.NotLeader elsewhere) {
            leader = elsewhere.leader();
        } else if (!(outcome instanceof AdminOutcome.Done)) {
            leader = null;
        }
    }

    private @Nullable SimMachine spokesman() {
        UUID named = leader;
        int holder = named == null ? -1 : world.holderOf(named);
        if (holder >= 0) {
            return world.machine(holder);
        }
        List<SimMachine> candidates = new ArrayList<>();
        for (int index : world.serving()) {
            if (world.machine(index).isUp()) {
                candidates.add(world.machine(index));
            }
        }
        return candidates.isEmpty() ? null : candidates.get(random.below(candidates.size()));
    }

    private boolean transfer() {
        UUID target = notes.wantedLeader;
        if (target == null) {
            return false;
        }
        notes.wantedLeader = null;
        if (target.equals(leader) || leader == null) {
            return false;
        }
        note(Move.TRANSFERS_LEADERSHIP);
        ask(new Admin.TransferTo(target), outcome -> {
            if (outcome instanceof AdminOutcome.Done) {
                world.count(Move.TRANSFER_BEGUN);
            }
        });
        return true;
    }

    /** Sends a command to one machine. */
    long call(SimMachine machine, Admin command, AdminLine.Reader reader) {
        world.count(Group.OPERATOR, "asks " + command.getClass().getSimpleName());
        return line.send(machine, command, timeoutNanos, outcome -> {
            if (outcome != null) {
                world.count(Group.OPERATOR, "answered " + outcome.getClass().getSimpleName());
            }
            reader.read(outcome);
        });
    }

    void note(Move move) {
        world.count(move);
        world.journal().note(TraceKind.OPERATOR, -1, -1, 0, move.text(), null);
    }

    // Unhealthy members, as far as the operator can see.

    /** Whether the machine has been empty, FAULTY or foreign for so long that it must be replaced. */
    boolean isBroken(SimMachine machine) {
        if (!looksBroken(machine)) {
            suspect(machine, 0);
            return false;
        }
        if (since(machine) == 0) {
            suspect(machine, Math.max(1, world.nowNanos()));
        }
        return world.nowNanos() - since(machine) >= world.knobs().get(Knob.PATIENCE);
    }

    private boolean looksBroken(SimMachine machine) {
        ProgramView view = machine.view();
        if (view == null) {
            return since(machine) != 0; // not visible, so the last observation counts
        }
        return view.volume() == VolumeState.EMPTY
                || view.volume() == VolumeState.UNREADABLE
                || !world.cluster().equals(view.cluster())
                || machine.isFaulty();
    }

    private long since(SimMachine machine) {
        return machine.index() < suspectSinceNanos.length ? suspectSinceNanos[machine.index()] : 0;
    }

    private void suspect(SimMachine machine, long sinceNanos) {
        if (machine.index() >= suspectSinceNanos.length) {
            suspectSinceNanos = Arrays.copyOf(suspectSinceNanos, world.machines() + 4);
        }
        suspectSinceNanos[machine.index()] = sinceNanos;
    }
}
