package dev.synod.simulation.world;

import dev.synod.bytes.SeededRandom;
import dev.synod.paxos.Role;
import dev.synod.simulation.disk.DiskOperation;
import dev.synod.simulation.disk.SimDisk;
import dev.synod.simulation.disk.SimulatedCrash;
import dev.synod.simulation.port.ProgramView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A machine with its disk, its clock, and at most one process. It stores what the simulation must know about
 * it; {@link Lifecycle} acts on it.
 */
final class SimMachine {
    /** The free space on a disk that is not full. */
    static final long DISK_BYTES = 1L << 30;

    private final World world;
    private final int index;
    private final SeededRandom random;
    private final SimClock clock;
    private final ArrayDeque<Runnable> withheld = new ArrayDeque<>();
    private final SimDisk disk;
    private @Nullable UUID identity;
    private @Nullable SimProcess process;
    private int run;

    private boolean paused;
    private boolean calm;
    private boolean removed;
    private boolean held;
    private boolean member;
    private boolean formatted;
    private boolean leading;
    private long diskStuckUntilNanos;
    private long diskFullUntilNanos;
    private long diskSlowUntilNanos;
    private long diskSlowness = 1;
    private long slowSyncNanos;
    private long slowSyncsUntilNanos;
    private String lastSynced = "";
    private final List<Watch> watches = new ArrayList<>(0);
    private long syncsDone;
    private boolean fragile;
    private long callsUntilCrash;
    private long crashAfterFile = -1;
    private long downtimeNanos;

    private @Nullable String damage;
    /** Whether this damage has already happened; null means yes. */
    private @Nullable BooleanSupplier struck;
    private boolean rolledBack;
    private boolean superseded;
    private boolean condemnAtNextCrash;
    private long forgottenNanos = -1;
    private long campaignedNanos = -1;
    private @Nullable VouchRecord vouches;

    SimMachine(World world, int index, SeededRandom random, SimClock clock, SimDisk disk) {
        this.world = world;
        this.index = index;
        this.random = random;
        this.clock = clock;
        this.disk = disk;
        disk.onOperation(this::beforeDiskOperation);
    }

    private void beforeDiskOperation(long number, DiskOperation operation, String name) {
        switch (operation) {
            case SYNC -> lastSynced = name;
            case CREATE, RENAME, DELETE -> {
                long after = crashAfterFile;
                crashAfterFile = -1;
                if (after == 0) {
                    throw new SimulatedCrash(operation + " of " + name);
                }
                if (after > 0) {
                    disk.crashBefore(number + after);
                }
            }
            case WRITE, TRUNCATE, SYNC_DIRECTORY -> {}
        }
    }

    int index() {
        return index;
    }

    SeededRandom random() {
        return random;
    }

    SimClock clock() {
        return clock;
    }

    long nowNanos() {
        return clock.localNanos(world.nowNanos());
    }

    /** The time or the rate of the clock has changed. */
    void clockChanged() {
        if (process != null) {
            process.clockChanged();
        }
    }

    SimDisk disk() {
        return disk;
    }

    /** The identity that the operator gave to the volume, or null. */
    @Nullable
    UUID identity() {
        return identity;
    }

    void setIdentity(UUID uuid) {
        identity = uuid;
    }

    /** The running process, or null. */
    @Nullable
    SimProcess process() {
        return process;
    }

    /** The number of the running or last process, from 1. */
    int run() {
        return run;
    }

    SimProcess newProcess() {
        run++;
        process = new SimProcess(world, this, random.child("process " + run));
        return process;
    }

    void processEnded() {
        if (process != null) {
            process.end();
        }
        process = null;
        leading = false;
        paused = false;
        withheld.clear();
        callsUntilCrash = 0;
        crashAfterFile = -1;
    }

    /** The state of the running program, or null. */
    @Nullable
    ProgramView view() {
        return process == null ? null : process.view();
    }

    boolean isFaulty() {
        ProgramView view = view();
        return view != null && view.role() == Role.FAULTY;
    }

    boolean isUp() {
        return process != null;
    }

    // Pauses.

    boolean isPaused() {
        return paused;
    }

    void pause() {
        paused = true;
    }

    void withhold(Runnable event) {
        withheld.add(event);
    }

    /** Ends the pause; returns the delayed events, in order. */
    ArrayDeque<Runnable> resume() {
        paused = false;
        ArrayDeque<Runnable> events = new ArrayDeque<>(withheld);
        withheld.clear();
        return events;
    }

    // Disk.

    boolean diskIsIdle() {
        return process == null || process.diskIsIdle();
    }

    long diskStuckUntilNanos() {
        return diskStuckUntilNanos;
    }

    void stickDisk(long untilNanos) {
        diskStuckUntilNanos = untilNanos;
    }

    /** Limits the free space of the disk until then, or for longer if it was full before. */
    void fillDisk(long spaceBytes, long untilNanos) {
        disk.quota(disk.usedBytes() + spaceBytes);
        diskFullUntilNanos = Math.max(diskFullUntilNanos, untilNanos);
    }

    /** Restores the free space of the disk, unless it must stay full for longer. */
    void freeDisk(long nowNanos) {
        if (nowNanos >= diskFullUntilNanos) {
            disk.quota(DISK_BYTES);
        }
    }

    void slowDisk(long slowness, long untilNanos) {
        diskSlowness = slowness;
        diskSlowUntilNanos = untilNanos;
    }

    /** The factor by which disk operations are slower than usual. */
    long diskSlowness() {
        return world.nowNanos() < diskSlowUntilNanos ? diskSlowness : 1;
    }

    void slowSyncs(long syncNanos, long untilNanos) {
        slowSyncNanos = syncNanos;
        slowSyncsUntilNanos = untilNanos;
    }

    /** The earliest end of a sync that began then, and takes this multiple of the time of a slow one. */
    long syncEndsNanos(long beganNanos, double share) {
        return Math.min(slowSyncsUntilNanos, beganNanos + (long) (share * slowSyncNanos));
    }

    /** The number of completed disk operations that contained a sync. */
    long syncsDone() {
        return syncsDone;
    }

    void noteSync() {
        syncsDone++;
    }

    /**
     * Whether a power failure now would damage the disk in a way that no format can distinguish from an
     * interrupted write.
     */
    boolean isFragile() {
        return fragile;
    }

    void setFragile(boolean isFragile) {
        fragile = isFragile;
    }

    /** The name of the last synced file; empty before the first sync. */
    String lastSynced() {
        return lastSynced;
    }

    /**
     * Whether any damage on the disk can now be distinguished from an interrupted write, because all durable
     * data is sealed.
     */
    boolean isSealed() {
        ProgramView view = view();
        return view != null && view.sealed() && diskIsIdle();
    }

    /** Waits for a condition on a machine. */
    interface Watch {
        /** Checks the condition; returns true if the wait is over. */
        boolean isOver();
    }

    /** Checks now and after every step until the wait is over. */
    void watch(Watch watch) {
        if (!watch.isOver()) {
            watches.add(watch);
        }
    }

    /** Something has happened on the machine. */
    void look() {
        for (int i = watches.size() - 1; i >= 0; i--) {
            Watch watch = watches.get(i);
            if (watch.isOver()) {
                watches.remove(watch);
            }
        }
    }

    void endWatches() {
        watches.clear();
    }

    // Planned crashes.

    /** Kills the process in the middle of the {@code calls}-th call from now, for {@code downNanos}. */
    void crashAtCall(long calls, long downNanos) {
        callsUntilCrash = calls;
        downtimeNanos = downNanos;
    }

    /**
     * Cuts the power {@code operations} disk operations after the next one that concerns the name of a file.
     */
    void crashAtFile(long operations, long downNanos) {
        crashAfterFile = operations;
        downtimeNanos = downNanos;
    }

    void countCall() {
        if (callsUntilCrash > 0 && --callsUntilCrash == 0) {
            throw new ProcessEnded("killed between two effects", false);
        }
    }

    /** How long the machine stays down after the next planned crash. */
    long downtimeNanos() {
        return downtimeNanos;
    }

    void setDowntimeNanos(long downNanos) {
        downtimeNanos = downNanos;
    }

    // Facts for the network and the atlas.

    /** Whether the machine was repaired, so that random faults no longer affect it. */
    boolean isCalm() {
        return calm;
    }

    void calm() {
        calm = true;
        disk.cancelOrders();
        disk.crashBefore(Long.MAX_VALUE);
        disk.quota(DISK_BYTES);
        diskStuckUntilNanos = 0;
        diskFullUntilNanos = 0;
        diskSlowUntilNanos = 0;
        slowSyncsUntilNanos = 0;
        callsUntilCrash = 0;
        crashAfterFile = -1;
    }

    /** Whether the machine was deleted by the operator or at the end of a fault, and never returns. */
    boolean isRemoved() {
        return removed;
    }

    void remove() {
        removed = true;
    }

    /** Whether the machine must not be started until it is released. */
    boolean isHeld() {
        return held;
    }

    void setHeld(boolean holds) {
        held = holds;
    }

    /** Whether a configuration has ever named it; the operator stores this as a label of the machine. */
    boolean wasMember() {
        return member;
    }

    void noteMember() {
        member = true;
    }

    /**
     * Whether its volume was ever formatted for a new member; the operator stores this as a label of the
     * machine.
     */
    boolean wasFormatted() {
        return formatted;
    }

    void noteFormatted() {
        formatted = true;
    }

    /** Whether its process was the leader at the last check. */
    boolean isLeading() {
        return leading;
    }

    /** What made the volume lose or change data; null if nothing did. */
    @Nullable
    String damage() {
        return damage;
    }

    void setDamage(String what) {
        damage = what;
        struck = null;
    }

    void rollBack(SimDisk image) {
        disk().replaceBy(image);
        setDamage("rolled back");
        rolledBack = true;
    }

    boolean isRolledBack() {
        return rolledBack;
    }

    /** Damage is planned. Nothing else may damage this machine, but its volume is intact until then. */
    void threaten(String what, BooleanSupplier hasStruck) {
        damage = what;
        struck = hasStruck;
    }

    /** The planned damage did not happen. */
    void spare() {
        damage = null;
        struck = null;
    }

    /** Whether the volume has lost or changed data. */
    boolean isDamaged() {
        return damage != null && (struck == null || struck.getAsBoolean());
    }

    /** Whether another machine has taken over its identity. */
    boolean isSuperseded() {
        return superseded;
    }

    void supersede() {
        superseded = true;
    }

    /** Its volume will be lost in the next crash. */
    void condemnAtNextCrash() {
        condemnAtNextCrash = true;
    }

    boolean isCondemned() {
        return condemnAtNextCrash;
    }

    void reprieve() {
        condemnAtNextCrash = false;
    }

    /** Its volume is lost now. */
    void condemn() {
        condemnAtNextCrash = true;
        world.lifecycle().condemned(this);
    }

    /** Frames that were sent before this time never arrive. */
    long forgottenNanos() {
        return forgottenNanos;
    }

    void forgetFrames(long upToNanos) {
        forgottenNanos = upToNanos;
    }

    /** When it last sent Prepare or led; -1 for never. */
    long campaignedNanos() {
        return campaignedNanos;
    }

    /** Stores the role of its process; returns true if it has just become the leader. */
    boolean noteRole(Role role) {
        boolean elected = role == Role.LEADER && !leading;
        leading = role == Role.LEADER;
        if (role == Role.PREPARING || role == Role.LEADER) {
            campaignedNanos = world.nowNanos();
        }
        return elected;
    }

    /** What it has told others since its volume was copied; null if there is no such copy. */
    @Nullable
    VouchRecord vouches() {
        return vouches;
    }

    void setVouches(@Nullable VouchRecord record) {
        vouches = record;
    }
}
