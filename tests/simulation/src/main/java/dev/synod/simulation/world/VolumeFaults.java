package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Configuration;
import dev.synod.simulation.disk.DiskFault;
import dev.synod.simulation.disk.SimDisk;
import dev.synod.simulation.port.Admin;
import dev.synod.simulation.port.Fault;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.TraceKind;
import dev.synod.storage.VolumeState;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Faults of the data on a disk: errors, damage, and replaced volumes. */
final class VolumeFaults {
    private static final long WAIT_NANOS_MAX = 10_000_000_000L;
    private static final int SYNCS_AFTER = 5;
    private static final int FRESH_BYTES = 400;
    private static final int FOREIGN_VOTERS_MIN = 3;

    /** The meaning of the bits in the amount of a bit rot. */
    static final long ROT_READ = 1;

    static final long ROT_FRESH = 2;

    private final World world;

    VolumeFaults(World world) {
        this.world = world;
    }

    boolean strike(Fault fault, SimMachine machine) {
        SimDisk disk = machine.disk();
        return switch (fault.kind()) {
            case DISK_FULL -> fill(fault, machine);
            case SYNC_ERROR -> failSync(fault, machine);
            case WRITE_ERROR -> {
                disk.order(DiskFault.WRITE_FAILED, Math.max(1, fault.amount()));
                yield true;
            }
            case READ_ERROR -> {
                boolean allowed = mayDamage(machine);
                if (allowed) {
                    long before = disk.hits(DiskFault.READ_FAILED);
                    disk.order(DiskFault.READ_FAILED, Math.max(1, fault.amount()));
                    machine.threaten("a read fails", () -> disk.hits(DiskFault.READ_FAILED) > before);
                }
                yield allowed;
            }
            case MISDIRECTED_WRITE -> spoilWrite(fault, machine, DiskFault.MISDIRECTED);
            case LOST_WRITE -> spoilWrite(fault, machine, DiskFault.WRITE_LOST);
            case BIT_ROT -> rot(fault, machine);
            case WIPE -> wipe(fault, machine);
            case ROLLBACK -> rollBack(fault, machine);
            case FOREIGN_VOLUME -> replaceByForeign(fault, machine);
            case FORK_LIVE -> forkLive(fault, machine);
            case FORK_STOPPED -> forkStopped(fault, machine);
            default -> false;
        };
    }

    private boolean fill(Fault fault, SimMachine machine) {
        long until = world.nowNanos() + fault.durationNanos();
        machine.fillDisk(fault.amount(), until);
        world.at(until, () -> machine.freeDisk(until));
        return true;
    }

    /**
     * Whether the volume of a member may be damaged now. A cluster that is being created needs all of its
     * volumes.
     */
    private boolean mayDamage(SimMachine machine) {
        return world.operator().isLatched() && world.atlas().allowsDamage(machine);
    }

    /**
     * Changes a bit as soon as the volume is sealed. Before that, a changed bit cannot be distinguished from
     * an interrupted write.
     */
    private boolean rot(Fault fault, SimMachine machine) {
        if (!mayDamage(machine) || !machine.isUp()) {
            return false;
        }
        machine.threaten("bit rot", () -> false);
        long until = world.nowNanos() + WAIT_NANOS_MAX;
        machine.watch(() -> {
            if (machine.isSealed() && !machine.isPaused()) {
                flip(fault, machine);
                return true;
            }
            boolean late = world.nowNanos() > until;
            if (late) {
                machine.spare();
            }
            return late;
        });
        return true;
    }

    private void flip(Fault fault, SimMachine machine) {
        machine.setDamage("bit rot");
        String where = (fault.amount() & ROT_FRESH) == 0
                ? machine.disk().rotSomewhere()
                : rotWhereLastWritten(machine, new SeededRandom(fault.salt()));
        world.count(where == null ? Consequence.NOTHING_THERE_TO_ROT : Consequence.A_BIT_FLIPPED);
        world.journal().note(TraceKind.FAULT, machine.index(), -1, 0, String.valueOf(where), null);
        if ((fault.amount() & ROT_READ) != 0) {
            world.lifecycle().cutPower(machine, "power cut, to be read again", fault.durationNanos());
        }
    }

    /**
     * Only the data that was written last is not confirmed by later data. A random bit would hit it only once
     * in a thousand times.
     */
    private static @Nullable String rotWhereLastWritten(SimMachine machine, SeededRandom random) {
        SimDisk disk = machine.disk();
        String name = machine.lastSynced();
        if (!disk.list().contains(name)) {
            return null;
        }
        byte[] bytes = disk.bytes(name);
        int end = bytes.length;
        while (end > 0 && bytes[end - 1] == 0) {
            end--; // files are filled with zeros in advance
        }
        if (end == 0) {
            return null;
        }
        int offset = end - 1 - random.below(Math.min(end, FRESH_BYTES));
        disk.rot(name, offset, random.below(8));
        return name + " at " + offset;
    }

    /**
     * Makes a sync fail. If the fault has a duration, the power fails soon after it, because pages that look
     * clean may not be on the disk.
     */
    private boolean failSync(Fault fault, SimMachine machine) {
        SimDisk disk = machine.disk();
        long before = disk.hits(DiskFault.SYNC_FAILED);
        disk.order(DiskFault.SYNC_FAILED, Math.max(1, fault.amount()));
        if (fault.durationNanos() > 0) {
            machine.watch(() -> {
                boolean failed = disk.hits(DiskFault.SYNC_FAILED) > before;
                if (failed) {
                    world.at(world.nowNanos() + fault.durationNanos(), () -> world.lifecycle()
                            .cutPower(machine, "power cut after a failed sync", fault.durationNanos()));
                }
                return failed;
            });
        }
        return true;
    }

    /**
     * Makes a sync write to a wrong place, or write nothing. Until the next data is sealed, a power failure
     * would leave damage that no format can distinguish from an interrupted write. Until then the machine is
     * fragile, and directly after that it loses power. If only a promise was lost, which is stored in two
     * places, it loses power at once.
     */
    private boolean spoilWrite(Fault fault, SimMachine machine, DiskFault how) {
        if (!mayDamage(machine) || !machine.isUp()) {
            return false;
        }
        SimDisk disk = machine.disk();
        long before = disk.hits(how);
        machine.threaten(how == DiskFault.MISDIRECTED ? "a write goes elsewhere" : "a write is lost",
                () -> disk.hits(how) > before);
        if (fault.amount() == 0) {
            machine.watch(() -> {
                boolean promising = isPromising(machine.view());
                if (promising) {
                    orderSpoiled(fault, machine, how);
                }
                return promising;
            });
        } else {
            orderSpoiled(fault, machine, how);
        }
        return true;
    }

    private static boolean isPromising(@Nullable ProgramView view) {
        return view != null
                && view.durablePromised().isBelow(view.promised())
                && view.durableLast() == view.last()
                && view.durableAccepted().equals(view.accepted());
    }

    private void orderSpoiled(Fault fault, SimMachine machine, DiskFault how) {
        long before = machine.disk().hits(how);
        machine.setFragile(true);
        machine.disk().order(how, Math.max(1, fault.amount()));
        boolean[] promising = {isPromising(machine.view())};
        machine.watch(() -> {
            ProgramView view = machine.view();
            if (machine.disk().hits(how) == before) {
                promising[0] = isPromising(view);
                return false;
            }
            if (promising[0] && view != null && view.durablePromised().equals(view.promised())
                    && !isPromising(view)) {
                world.count(Consequence.THE_WRITE_OF_A_PROMISE_WAS_SPOILED);
                comeToLight(fault, machine);
            } else {
                awaitSealed(fault, machine);
            }
            return true;
        });
    }

    private void awaitSealed(Fault fault, SimMachine machine) {
        long syncs = machine.syncsDone() + SYNCS_AFTER;
        machine.watch(() -> {
            boolean sealed = machine.syncsDone() >= syncs && machine.isSealed();
            if (sealed) {
                comeToLight(fault, machine);
            }
            return sealed;
        });
    }

    private void comeToLight(Fault fault, SimMachine machine) {
        machine.setFragile(false);
        world.count(Consequence.A_SPOILED_WRITE_CAME_TO_LIGHT);
        world.lifecycle().cutPower(machine, "power cut, to be read again", fault.durationNanos());
    }

    /**
     * Before the end of the bootstrap, only volumes that were never active may be lost. A lost active volume
     * would leave no trace on the others, and nothing would show that the latch was lost with it.
     */
    private boolean mayLose(SimMachine machine) {
        ProgramView view = machine.view();
        return world.atlas().allowsDamage(machine)
                && (world.operator().isBootstrapped()
                        || view != null && view.volume() != VolumeState.ACTIVATED);
    }

    private boolean wipe(Fault fault, SimMachine machine) {
        if (!mayLose(machine)) {
            return false;
        }
        world.lifecycle().stop(machine, "volume wiped");
        machine.disk().wipe();
        machine.setDamage("wiped");
        world.lifecycle().startAfter(machine, fault.durationNanos());
        return true;
    }

    private boolean replaceByForeign(Fault fault, SimMachine machine) {
        UUID identity = machine.identity();
        if (identity == null || !world.operator().isBootstrapped() || !mayLose(machine)) {
            return false;
        }
        world.lifecycle().stop(machine, "a foreign volume was mounted");
        machine.disk().wipe();
        machine.setDamage("foreign volume");
        SeededRandom random = new SeededRandom(fault.salt());
        UUID cluster = new UUID(random.nextLong(), random.nextLong());
        Configuration foreign = foreignConfiguration(identity, random);
        world.at(world.nowNanos() + fault.durationNanos(), () -> {
            world.lifecycle().start(machine);
            SimProcess process = machine.process();
            if (process != null) {
                // Negative, because nobody waits for these answers.
                process.admin(-1, new Admin.Format(cluster, identity, foreign, false));
            }
        });
        world.at(world.nowNanos() + fault.durationNanos() + 1_000_000_000, () -> {
            SimProcess process = machine.process();
            if (process != null) {
                process.admin(-2, new Admin.Activate());
            }
        });
        return true;
    }

    /**
     * Uses the same voters, so that the member contacts them, and at least three, so that it cannot form a
     * cluster alone.
     */
    private Configuration foreignConfiguration(UUID identity, SeededRandom random) {
        List<UUID> voters = new ArrayList<>();
        voters.add(identity);
        for (UUID voter : ClusterTruth.uuids(world.truth().newest().voters())) {
            if (!voter.equals(identity)) {
                voters.add(voter);
            }
        }
        while (voters.size() < FOREIGN_VOTERS_MIN) {
            voters.add(new UUID(random.nextLong(), random.nextLong()));
        }
        List<UUID> few = voters.subList(0, Math.min(voters.size(), Configuration.VOTERS_MAX));
        return Configuration.initial(few, few.stream().map(UUID::toString).toList());
    }

    /** Whether the machine runs a member of the cluster whose volume may be rolled back or copied. */
    private boolean isLiveVoter(SimMachine machine) {
        UUID identity = machine.identity();
        ProgramView view = machine.view();
        return identity != null
                && view != null
                && view.volume() == VolumeState.ACTIVATED
                && !machine.isFaulty()
                && machine.damage() == null
                && world.truth().newest().isVoter(identity);
    }

    private boolean rollBack(Fault fault, SimMachine machine) {
        ProgramView view = machine.view();
        if (view == null || machine.vouches() != null || !isLiveVoter(machine) || !mayDamage(machine)) {
            return false;
        }
        SimDisk image = machine.disk().durableCopy(new SeededRandom(fault.salt()));
        long takenNanos = world.nowNanos();
        VouchRecord vouches = new VouchRecord(view);
        machine.setVouches(vouches);
        world.at(takenNanos + fault.durationNanos(), () -> {
            mountOld(machine, image, takenNanos, vouches);
            machine.setVouches(null);
        });
        return true;
    }

    /** {@link Quarantine} explains these conditions. */
    private void mountOld(SimMachine machine, SimDisk image, long takenNanos, VouchRecord vouches) {
        SimMachine witness = vouches.witness();
        if (world.isHealed()
                || !isLiveVoter(machine)
                || !mayDamage(machine)
                || machine.campaignedNanos() >= takenNanos
                || witness == null) {
            world.count(Consequence.ROLLBACK_CALLED_OFF);
            return;
        }
        world.lifecycle().stop(machine, "an old image was mounted");
        machine.rollBack(image);
        machine.forgetFrames(world.nowNanos());
        world.quarantine().guard(machine, witness, vouches.mustBeRefused());
        world.count(Consequence.ROLLED_BACK);
        world.journal().note(TraceKind.FAULT_ENDED, machine.index(), witness.index(), 0, "rolled back", null);
        world.lifecycle().startAfter(machine, 1_000_000);
    }

    private boolean forkLive(Fault fault, SimMachine machine) {
        if (!isLiveVoter(machine) || !world.atlas().allowsFork(machine)) {
            return false;
        }
        long until = world.nowNanos() + WAIT_NANOS_MAX;
        machine.watch(() -> {
            boolean allowed = isLiveVoter(machine) && world.atlas().allowsFork(machine);
            if (allowed && isSettled(machine)) {
                SimDisk image = machine.disk().durableCopy(new SeededRandom(fault.salt()));
                world.count(Consequence.IDENTITY_FORKED_ALIVE);
                world.lifecycle().start(takeOver(machine, image));
                endAfter(machine, fault.durationNanos());
                return true;
            }
            return !allowed || world.nowNanos() > until;
        });
        return true;
    }

    /**
     * Whether all data of the process is on its disk, and so in the copy. Otherwise a disconnected old leader
     * that has the votes of its followers could decide an entry with its own vote, and the new process would
     * not know it.
     */
    private static boolean isSettled(SimMachine machine) {
        ProgramView view = machine.view();
        return view != null
                && machine.diskIsIdle()
                && view.durableLast() == view.last()
                && view.durableAccepted().equals(view.accepted())
                && view.durablePromised().equals(view.promised());
    }

    private boolean forkStopped(Fault fault, SimMachine machine) {
        if (!isLiveVoter(machine) || !world.atlas().allowsFork(machine)) {
            return false;
        }
        world.count(Consequence.IDENTITY_FORKED_STOPPED);
        world.lifecycle().stop(machine, "stopped, to be started twice");
        SimDisk image = machine.disk().durableCopy(new SeededRandom(fault.salt()));
        SimMachine heir = takeOver(machine, image);
        world.lifecycle().start(machine);
        world.lifecycle().start(heir);
        endAfter(machine, fault.durationNanos());
        return true;
    }

    private SimMachine takeOver(SimMachine old, SimDisk image) {
        SimMachine heir = world.createHeir(old, image);
        world.quarantine().fork(old, heir);
        old.supersede();
        world.network().closeAll(old, true);
        return heir;
    }

    private void endAfter(SimMachine old, long nanos) {
        world.at(world.nowNanos() + nanos, () -> {
            if (!old.isRemoved()) {
                world.lifecycle().remove(old, "the superseded process is gone");
            }
        });
    }
}
