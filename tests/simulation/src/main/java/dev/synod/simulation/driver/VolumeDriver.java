package dev.synod.simulation.driver;

import dev.synod.paxos.Effects;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.WalRecord;
import dev.synod.simulation.port.Admin;
import dev.synod.simulation.port.AdminOutcome;
import dev.synod.simulation.port.DiskWork;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.Machine;
import dev.synod.storage.DamagedException;
import dev.synod.storage.DiskFailedException;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.Volume;
import dev.synod.storage.VolumeLimits;
import dev.synod.storage.VolumeState;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The volume of a process from its start on. It opens the volume, formats it when the operator requests it,
 * recovers it, writes batches, seals the log after a burst, and prepares more space after the disk was full.
 */
public final class VolumeDriver {
    /** How many promises, epochs, snapshots and hints may wait for a stuck disk. */
    private static final int BATCHES_WITHOUT_ENTRIES_MAX = 256;

    private static final long REPLENISH_AFTER_NANOS = 200_000_000;

    /** The owner of the core. */
    public interface Owner {
        /** The volume contains an intact member, so its core can start. Called once. */
        void recovered(Recovered recovered);

        /** All batches up to {@code sequence} are durable, and the frames that waited for them were sent. */
        void durable(long sequence);

        /** The disk became full, or has space again. */
        void diskFull(boolean full, long spaceBytes);
    }

    private final Machine machine;
    private final Knobs knobs;
    private final Owner owner;
    private final ReplicaView view;
    private final WritePipeline pipeline;
    private final SnapshotStore snapshots;
    private @Nullable Volume volume;
    private boolean toldFull;
    private long sealAtNanos = Long.MAX_VALUE;
    private long replenishAtNanos = Long.MAX_VALUE;

    /**
     * Creates a volume that is not open yet.
     *
     * @param view receives the state of the volume
     */
    public VolumeDriver(Machine machine, Knobs knobs, ReplicaView view, Owner owner,
            SnapshotStore.Owner ofSnapshots) {
        this.machine = machine;
        this.knobs = knobs;
        this.view = view;
        this.owner = owner;
        pipeline = new WritePipeline(machine, this::durable);
        snapshots = new SnapshotStore(machine, ofSnapshots);
        view.writtenBy(pipeline);
    }

    /** Group commit, and the frames that wait for it. */
    public WritePipeline pipeline() {
        return pipeline;
    }

    /** The snapshots on the volume. */
    public SnapshotStore snapshots() {
        return snapshots;
    }

    // ---- start --------------------------------------------------------------------------------------------

    /** The process has started. */
    public void start() {
        Volume opened = guarded(() -> Volume.open(
                machine.disk(), VolumeLimits.withSegments(knobs.count(Knob.SEGMENT_BYTES))));
        volume = opened;
        view.open(opened);
        switch (opened.state()) {
            case EMPTY -> {}
            case UNREADABLE -> view.faulty(String.valueOf(opened.fault()));
            case FORMATTED, ACTIVATED -> recover(opened);
        }
    }

    private void recover(Volume opened) {
        long nonce = machine.random().nextLong();
        Recovered recovered = guarded(() -> opened.recover(nonce));
        view.recovered(recovered);
        if (recovered.fault() != null) {
            view.faulty(recovered.fault());
            machine.count(Effect.FAULT_AT_RECOVERY.text());
            return;
        }
        pipeline.use(opened);
        snapshots.use(opened);
        owner.recovered(recovered);
    }

    /**
     * A disk operation that the process needs. After an error, the process ends and starts again with the
     * data on the disk.
     */
    private <T extends @Nullable Object> T guarded(DiskCall<T> call) {
        try {
            return call.run();
        } catch (DiskFailedException e) {
            machine.halt(String.valueOf(e.getMessage()));
            throw e;
        } catch (DiskFullException e) {
            machine.halt("disk full at start: " + e.getMessage());
            throw new DiskFullAtStart(e);
        }
    }

    private static final class DiskFullAtStart extends RuntimeException {
        private static final long serialVersionUID = 1L;

        DiskFullAtStart(DiskFullException cause) {
            super(cause);
        }
    }

    /** Formats an empty volume for a member, starts the member, and answers the operator. */
    public void format(long id, Admin.Format format) {
        Volume opened = volume;
        if (opened == null) {
            machine.answer(id, new AdminOutcome.TryLater("the volume is not open"));
        } else if (opened.state() == VolumeState.EMPTY) {
            machine.onDiskThread(DiskWork.SYNC, () -> {
                if (opened.state() == VolumeState.EMPTY) {
                    guarded(() -> {
                        opened.format(format.cluster(), format.uuid(), format.configuration(),
                                format.joining());
                        return true;
                    });
                    machine.count(Effect.FORMATTED.text());
                    recover(opened);
                }
                machine.answer(id, formatted(format));
            });
        } else {
            machine.answer(id, formatted(format));
        }
    }

    private AdminOutcome formatted(Admin.Format format) {
        boolean same = format.cluster().equals(view.cluster()) && format.uuid().equals(view.member());
        return same
                ? new AdminOutcome.Done()
                : new AdminOutcome.Refused("this volume belongs to member " + view.member() + " of cluster "
                        + view.cluster());
    }

    // ---- writing ------------------------------------------------------------------------------------------

    /** Accepts a batch of the core. */
    public void write(long sequence, List<WalRecord> records) {
        List<WalRecord> copy = List.copyOf(records);
        view.wrote(sequence, copy);
        pipeline.write(sequence, copy);
    }

    /** Sends frames, each when the batch that it depends on is durable. */
    public void send(List<Effects.Outgoing> frames) {
        for (Effects.Outgoing outgoing : frames) {
            pipeline.send(outgoing);
        }
    }

    /** The member is FAULTY and sends nothing more. */
    public void silence(String why) {
        view.faulty(why);
        pipeline.silence();
    }

    private void durable(long sequence) {
        view.durable(sequence);
        pipeline.release();
        sealAtNanos =
                machine.nowNanos()
                        + knobs.get(Knob.SEAL_AFTER) * (Failpoint.LATE_SEAL.fires(machine) ? 10 : 1);
        Volume opened = volume;
        if (opened != null && opened.mustReplenish()) {
            guarded(opened::replenish);
        }
        owner.durable(sequence);
        if (!checkFull() && toldFull) {
            tellFull(); // the free space after the last write
        }
    }

    /** Notifies the owner if the disk became full or has space again; returns whether that happened. */
    public boolean checkFull() {
        Volume opened = volume;
        boolean changed = opened != null && opened.isFull() != toldFull;
        if (changed) {
            toldFull = !toldFull;
            machine.count(toldFull ? Effect.DISK_FULL.text() : Effect.DISK_NO_LONGER_FULL.text());
            tellFull();
        }
        boolean wanting = toldFull || opened != null && opened.mayReplenish();
        replenishAtNanos = wanting ? machine.nowNanos() + REPLENISH_AFTER_NANOS : Long.MAX_VALUE;
        return changed;
    }

    private void tellFull() {
        Volume opened = volume;
        owner.diskFull(toldFull, toldFull && opened != null ? opened.spaceBytes() : 0);
    }

    /** Does everything that is due. */
    public void wake() {
        if (machine.nowNanos() >= sealAtNanos) {
            sealAtNanos = Long.MAX_VALUE;
            pipeline.seal();
        }
        if (machine.nowNanos() >= replenishAtNanos) {
            // If the disk is busy, this is repeated.
            replenishAtNanos = machine.nowNanos() + REPLENISH_AFTER_NANOS;
            pipeline.whenIdle(Volume::replenish, this::checkFull);
        }
    }

    /** When {@link #wake} must be called next; {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        return Math.min(sealAtNanos, replenishAtNanos);
    }

    // ---- reading ------------------------------------------------------------------------------------------

    /**
     * The state in a snapshot on the volume; null if the snapshot is damaged, which makes the member FAULTY.
     */
    public byte @Nullable [] read(Snapshot snapshot) {
        Volume opened = volume;
        if (opened == null) {
            return null;
        }
        try {
            return opened.readSnapshotState(snapshot);
        } catch (DamagedException e) {
            machine.count(Effect.FAULT_OF_A_SNAPSHOT.text());
            silence(String.valueOf(e.getMessage()));
        } catch (DiskFailedException e) {
            machine.halt(String.valueOf(e.getMessage()));
        }
        return null;
    }

    // ---- bounds -------------------------------------------------------------------------------------------

    /**
     * The queues of every process.
     *
     * @param logBytesMax the limit of the log in memory. It also limits the entries that wait for the disk:
     *     while the disk of a leader is stuck, the other members still decide entries, so no window does.
     */
    public List<ReplicaView.Queue> queues(long logBytesMax) {
        return List.of(
                new ReplicaView.Queue("writes without entries", pipeline::waitingWithoutEntries,
                        () -> BATCHES_WITHOUT_ENTRIES_MAX),
                new ReplicaView.Queue("bytes of entries to write", pipeline::waitingEntryBytes,
                        () -> logBytesMax),
                new ReplicaView.Queue("frames that wait for the disk", pipeline::held,
                        () -> WritePipeline.HELD_MAX));
    }
}
