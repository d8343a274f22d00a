package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Role;
import dev.synod.simulation.port.Counters.Group;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.Subject;
import dev.synod.simulation.port.TraceKind;
import dev.synod.storage.VolumeState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The second phase. It chooses a core: of every set of voters that counts, or may come to count because of a
 * pending change, a majority with intact volumes; in a quarter of the runs all members. All faults in the
 * core end. Outside the core, faults remain, and more are added: machines are off, disconnected, or
 * permanently disconnected in one direction. Then the core has a limited time to answer every client, agree
 * on a leader, and reach equal states.
 *
 * <p>Some disks stay too small. In the core, such a disk has space for the log, but not for a new snapshot.
 * Outside the core, it has no free space at all, and its member is otherwise repaired, so that it may lead.
 */
final class Healer {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long CHECK_NANOS = 25_000_000;
    /**
     * The maximum size of a state without large values, and the maximum number of large values in the state
     * and in the log.
     */
    private static final long STATE_BYTES = 1 << 20;

    private static final long VALUES_MAX = 200;

    private static final String SMALL = "in the core: no space for a snapshot";
    private static final String FULL = "outside the core: no space";

    private final World world;
    private final SeededRandom random;
    private final TreeSet<Integer> core = new TreeSet<>();
    /** The core, and the machines whose only fault is a full disk. */
    private final TreeSet<Integer> connected = new TreeSet<>();
    private long deadlineNanos;
    private long nextCheckNanos;
    private boolean unrecoverable;
    private boolean hasOutsideFinished;
    private String missing = "";

    Healer(World world, SeededRandom random) {
        this.world = world;
        this.random = random;
    }

    /** What happens to a machine outside the core. */
    private enum Outside {
        /** Off. */
        OFF,
        /** Its frames reach the core, but it receives none. */
        DEAF,
        /** It receives the frames of the core, which receives none from it. */
        MUTE,
        /** Neither. */
        CUT_OFF;

        String text() {
            return "outside the core: " + this;
        }
    }

    private static final Outside[] OUTSIDE = Outside.values();

    /** Whether the faults left no majority that could continue. */
    boolean isUnrecoverable() {
        return unrecoverable;
    }

    /** The names of everything that may happen to a machine in this phase, for the counts. */
    static List<String> consequences() {
        return Stream.concat(Arrays.stream(OUTSIDE).map(Outside::text), Stream.of(SMALL, FULL)).toList();
    }

    /** The machines of the core. */
    SortedSet<Integer> core() {
        return core;
    }

    /** Whether the machine is connected to the core, and leads. */
    boolean leads(int machine) {
        ProgramView view = world.machine(machine).view();
        return connected.contains(machine) && view != null && view.role() == Role.LEADER;
    }

    /** Heals. */
    void heal() {
        world.retireOperators();
        chooseCore();
        if (unrecoverable) {
            return;
        }
        SortedSet<Integer> small = chooseSmallDisks();
        connected.addAll(core);
        connected.addAll(small);
        for (int index = 0; index < world.machines(); index++) {
            SimMachine machine = world.machine(index);
            machine.endWatches();
            if (machine.isRemoved()) {
                continue;
            }
            if (machine.isSuperseded()) {
                world.lifecycle().remove(machine, "the superseded process is gone");
            } else if (connected.contains(index)) {
                mend(machine);
                if (small.contains(index)) {
                    shrinkDisk(machine);
                }
            } else {
                breakForGood(machine);
            }
        }
        Knobs knobs = world.knobs();
        deadlineNanos = world.nowNanos() + allowance(knobs);
        world.clients().heal();
    }

    /**
     * The time limit: ten election timeouts of the slowest clock, the time in which clients notice missing
     * answers, and the time for snapshots, whose chunks are sent and written one by one.
     */
    private static long allowance(Knobs knobs) {
        long elections = 10 * knobs.get(Knob.ELECTION_TIMEOUT);
        long drift = (long) (elections * 2 * knobs.chance(Knob.CLOCK_DRIFT));
        long clients = 4 * knobs.get(Knob.CLIENT_TIMEOUT);
        long chunks = (64 << 10) / Math.max(1, knobs.get(Knob.CHUNK_BYTES));
        long transfer =
                10 * SECOND_NANOS + 2 * chunks * (SECOND_NANOS / 1_000 + 3 * knobs.get(Knob.DISK_LATENCY));
        long bandwidth = knobs.get(Knob.BANDWIDTH);
        long bytes = STATE_BYTES + VALUES_MAX * knobs.get(Knob.VALUE_BYTES);
        long links = bandwidth == 0 ? 0 : (long) ((double) bytes / bandwidth * SECOND_NANOS);
        return elections + drift + clients + transfer + 3 * links;
    }

    private void chooseCore() {
        if (!world.operator().isLatched()) {
            chooseEverybody();
            return;
        }
        boolean all = world.knobs().isOn(Knob.HEAL_ALL);
        for (List<UUID> voters : world.truth().voterSets()) {
            List<SimMachine> sound = new ArrayList<>();
            for (UUID voter : voters) {
                int holder = world.holderOf(voter);
                if (holder >= 0 && isSound(world.machine(holder))) {
                    sound.add(world.machine(holder));
                }
            }
            int majority = voters.size() / 2 + 1;
            if (sound.size() < majority) {
                unrecoverable = true;
                return;
            }
            while (sound.size() > majority && !all) {
                sound.remove(/* index= */ random.below(sound.size()));
            }
            for (SimMachine machine : sound) {
                core.add(machine.index());
            }
        }
        if (all) {
            for (int index : world.existingMachines()) {
                if (isSound(world.machine(index))) {
                    core.add(index);
                }
            }
        }
    }

    /**
     * The core needs new snapshots if large values fill its logs, and a new member needs at least an old one.
     */
    private SortedSet<Integer> chooseSmallDisks() {
        Knobs knobs = world.knobs();
        SeededRandom choice = random.child("small disks");
        boolean needsSnapshots = knobs.get(Knob.VALUE_BYTES) > 0 || knobs.isOn(Knob.HEAL_ALL);
        SortedSet<Integer> small = new TreeSet<>();
        for (int index : world.existingMachines()) {
            SimMachine machine = world.machine(index);
            boolean allowed = !core.contains(index) || (!needsSnapshots && machine.disk().hasSnapshot());
            if (allowed && isSound(machine) && choice.chance(knobs.chance(Knob.SMALL_DISKS))) {
                small.add(index);
            }
        }
        return small;
    }

    private void shrinkDisk(SimMachine machine) {
        boolean inCore = core.contains(machine.index());
        world.count(Group.CONSEQUENCE, inCore ? SMALL : FULL);
        world.journal().note(TraceKind.FAULT, machine.index(), -1, 0, inCore ? SMALL : FULL, null);
        if (inCore) {
            machine.disk().refuseSnapshots();
        } else {
            machine.fillDisk(0, Long.MAX_VALUE);
        }
    }

    /** A cluster that is still being created needs all of its initial voters. */
    private void chooseEverybody() {
        for (int index : world.existingMachines()) {
            core.add(index);
            unrecoverable |= !isSound(world.machine(index));
        }
    }

    /**
     * Whether the member can take part: its volume is intact, belongs to it, and has completed the bootstrap.
     */
    private boolean isSound(SimMachine machine) {
        return machine.damage() == null && !machine.isFaulty() && !machine.isRemoved()
                && !machine.isSuperseded();
    }

    private void mend(SimMachine machine) {
        machine.calm();
        for (int other : connected) {
            if (other != machine.index()) {
                world.network().mend(machine.index(), other);
            }
        }
        if (world.knobs().isOn(Knob.HEAL_RESTART) && machine.isUp()) {
            world.lifecycle().stop(machine, "restarted to heal");
        }
        if (machine.isUp()) {
            world.lifecycle().resume(machine);
        } else {
            // In the next step, so that the whole core is repaired before any of its processes starts.
            world.lifecycle().startAfter(machine, 0);
        }
    }

    private void breakForGood(SimMachine machine) {
        Outside how = OUTSIDE[random.below(OUTSIDE.length)];
        world.count(Group.CONSEQUENCE, how.text());
        world.journal().note(TraceKind.FAULT, machine.index(), -1, how.ordinal(), "for good: " + how, null);
        if (how == Outside.OFF) {
            world.lifecycle().stop(machine, "off for good");
            machine.setHeld(true);
            return;
        }
        for (int other : connected) {
            world.network().mend(machine.index(), other);
            if (how != Outside.DEAF) {
                world.network().cut(machine.index(), other);
            }
            if (how != Outside.MUTE) {
                world.network().cut(other, machine.index());
            }
        }
    }

    /** Whether the processes outside the machines have finished their work. */
    boolean hasOutsideFinished() {
        return hasOutsideFinished;
    }

    /** The time of the next check. */
    long nextCheckNanos() {
        return nextCheckNanos;
    }

    /** Whether the core has reached all of its goals. Fails the run if the time limit is exceeded. */
    boolean isDone(Subject subject) {
        nextCheckNanos = world.nowNanos() + CHECK_NANOS;
        if (unrecoverable) {
            return true;
        }
        String unfinished = hasOutsideFinished ? null : subject.unfinished();
        if (unfinished == null && !hasOutsideFinished) {
            hasOutsideFinished = true;
            deadlineNanos = world.nowNanos() + allowance(world.knobs());
        }
        if (unfinished != null) {
            missing = unfinished;
        } else if (!world.clients().areDone()) {
            missing = world.clients().describeWaiting();
        } else if (isConverged()) {
            return true;
        }
        if (world.nowNanos() > deadlineNanos + (hasOutsideFinished ? 0 : subject.finishNanos())) {
            throw new RunFailed("liveness", "the core " + core + " has been healthy since "
                    + world.safetyNanos() + " ns, but " + missing);
        }
        return false;
    }

    /**
     * Whether a connected member leads, and all members of its configuration in the core have the same state.
     */
    private boolean isConverged() {
        ProgramView leader = leader();
        if (leader == null) {
            missing = "it has no leader";
            return false;
        }
        for (int index : core) {
            UUID identity = world.machine(index).identity();
            if (identity == null || leader.configuration().member(identity) == null) {
                continue; // removed since, or never added
            }
            ProgramView view = world.machine(index).view();
            if (view == null || view.volume() != VolumeState.ACTIVATED) {
                missing = "machine " + index + " is not an active member";
                return false;
            }
            if (view.applied() != leader.applied()) {
                missing = "machine " + index + " has applied " + view.applied() + ", the leader "
                        + leader.applied();
                return false;
            }
            if (view.stateDigest() != leader.stateDigest()) {
                throw new RunFailed("I8", "states differ at " + view.applied() + " between machine " + index
                        + " and the leader");
            }
        }
        return true;
    }

    private @Nullable ProgramView leader() {
        @Nullable
        ProgramView leader = null;
        for (int index : connected) {
            ProgramView view = world.machine(index).view();
            if (view != null
                    && view.role() == Role.LEADER
                    && (leader == null || leader.promised().isBelow(view.promised()))) {
                leader = view;
            }
        }
        return leader;
    }
}
