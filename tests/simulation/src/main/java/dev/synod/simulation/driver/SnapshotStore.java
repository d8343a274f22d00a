package dev.synod.simulation.driver;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Seal;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.SnapshotRef;
import dev.synod.simulation.port.DiskWork;
import dev.synod.simulation.port.Machine;
import dev.synod.storage.DiskFailedException;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.SnapshotFormat;
import dev.synod.storage.Volume;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the snapshot operations of the core on the disk thread, and reports the results to its owner.
 */
public final class SnapshotStore {
    /** The owner of the core. */
    public interface Owner {
        /** A snapshot of this member's state is complete and durable. */
        void written(Snapshot snapshot, long base);

        /** There was no space for the snapshot. */
        void notWritten();

        /** A snapshot from a peer is complete, verified and durable. */
        void staged(Snapshot snapshot);

        /** A snapshot from a peer was wrong. */
        void stagingFailed(SnapshotRef snapshot);

        /** The bytes that a peer requested; empty if the snapshot no longer exists. */
        void chunkRead(UUID peer, SnapshotRef snapshot, long offsetBytes, Bytes data);

        /** The core needs a snapshot now. */
        void take();

        /** The state must be replaced by the state in this snapshot at once. */
        void restore(Snapshot snapshot);
    }

    private final Machine machine;
    private final Owner owner;
    private @Nullable Volume volume;
    private boolean writing;

    SnapshotStore(Machine machine, Owner owner) {
        this.machine = machine;
        this.owner = owner;
    }

    void use(Volume opened) {
        volume = opened;
    }

    /** Whether a snapshot of this member's state is being written. */
    public boolean isWriting() {
        return writing;
    }

    /** Writes a snapshot of the state at {@code index}. */
    public void write(long index, Configuration configuration, Seal seal, byte[] state, long base) {
        write(index, configuration, seal, () -> state, base);
    }

    /** Writes a snapshot whose state is encoded only when the disk gets to it, after further commands. */
    public void write(long index, Configuration configuration, Seal seal, Supplier<byte[]> encoder,
            long base) {
        Volume disk = volume;
        if (disk == null) {
            return;
        }
        writing = true;
        machine.count(Effect.SNAPSHOT_TAKEN.text());
        machine.onDiskThread(DiskWork.SYNC, () -> {
            writing = false;
            byte[] state = encoder.get();
            // Simulated members can read both formats, so every run stores and transfers both.
            SnapshotFormat format = index % 2 == 0 ? SnapshotFormat.SHA_256 : SnapshotFormat.CRC_32C;
            Snapshot snapshot = onDisk(() -> disk.writeSnapshot(format, index, configuration, seal, state));
            if (snapshot != null) {
                owner.written(snapshot, base);
            } else {
                owner.notWritten();
            }
        });
    }

    /** Carries out an operation of the core. */
    public void carryOut(List<SnapshotAction> actions) {
        for (SnapshotAction action : List.copyOf(actions)) {
            carryOut(action);
        }
    }

    private void carryOut(SnapshotAction action) {
        Volume disk = volume;
        if (disk == null) {
            return;
        }
        switch (action) {
            case SnapshotAction.Begin begin -> {
                machine.count(begin.offsetBytes() > 0
                        ? Effect.SNAPSHOT_RESUMED.text()
                        : Effect.SNAPSHOT_BEGUN.text());
                later(DiskWork.WRITE, () -> disk.begin(begin));
            }
            case SnapshotAction.Store store -> {
                machine.count(Effect.CHUNK_STORED.text());
                later(DiskWork.WRITE, () -> disk.store(store));
            }
            case SnapshotAction.Finish finish ->
                    machine.onDiskThread(DiskWork.SYNC, () -> {
                        Snapshot staged = onDisk(() -> disk.finish(finish.snapshot()));
                        machine.count(staged == null
                                ? Effect.STAGING_FAILED.text()
                                : Effect.SNAPSHOT_STAGED.text());
                        if (staged == null) {
                            owner.stagingFailed(finish.snapshot());
                        } else {
                            owner.staged(staged);
                        }
                    });
            case SnapshotAction.ReadChunk read ->
                    machine.onDiskThread(DiskWork.READ, () -> {
                        Bytes data = onDisk(
                                () -> disk.readChunk(read.snapshot(), read.offsetBytes(),
                                        read.lengthBytesMax()));
                        machine.count(Effect.CHUNK_READ.text());
                        owner.chunkRead(read.peer(), read.snapshot(), read.offsetBytes(),
                                data == null ? Bytes.EMPTY : data);
                    });
            case SnapshotAction.Take take -> owner.take();
            case SnapshotAction.Restore restore -> {
                machine.count(Effect.STATE_RESTORED.text());
                owner.restore(restore.snapshot());
            }
        }
    }

    /** A disk operation without a result. */
    private interface Work {
        void run() throws DiskFullException;
    }

    private void later(DiskWork kind, Work work) {
        machine.onDiskThread(kind, () -> onDisk(() -> {
            work.run();
            return true;
        }));
    }

    /** On a full disk, the operation fails and nothing is lost. Any other error ends the process. */
    private <T> @Nullable T onDisk(DiskCall<@Nullable T> call) {
        try {
            return call.run();
        } catch (DiskFullException e) {
            machine.count(Effect.SNAPSHOT_WORK_ON_A_FULL_DISK.text());
            return null;
        } catch (DiskFailedException e) {
            machine.halt(String.valueOf(e.getMessage()));
            throw e;
        }
    }
}
