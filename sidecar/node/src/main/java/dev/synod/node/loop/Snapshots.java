package dev.synod.node.loop;

import dev.synod.member.MemberEffects.WriteSnapshot;
import dev.synod.member.MemberEvent;
import dev.synod.paxos.Bytes;
import dev.synod.paxos.MalformedException;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.state.Restore;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import dev.synod.storage.DamagedException;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.SnapshotReader;
import dev.synod.storage.SnapshotWriter;
import dev.synod.storage.Volume;
import java.util.function.Consumer;

/**
 * Carries out the snapshot operations of the member. Bytes are read and written on the volume's thread;
 * states are encoded and decoded on the bulk thread. Call on the event loop.
 */
final class Snapshots {
    private final DiskThread disk;
    private final BulkThread bulk;
    private final Consumer<MemberEvent> report;
    private final Consumer<String> damaged;
    private final Consumer<String> outdated;

    /**
     * @param report receives events on any thread
     * @param damaged receives the reason on any thread if the member cannot continue
     * @param outdated called on any thread with the reason if only a later release can read the snapshot
     */
    Snapshots(DiskThread disk, BulkThread bulk, Consumer<MemberEvent> report, Consumer<String> damaged,
            Consumer<String> outdated) {
        this.disk = disk;
        this.bulk = bulk;
        this.report = report;
        this.damaged = damaged;
        this.outdated = outdated;
    }

    void carryOut(SnapshotAction action) {
        switch (action) {
            case SnapshotAction.Begin begin -> disk.execute(volume -> volume.begin(begin));
            case SnapshotAction.Store store -> disk.execute(volume -> volume.store(store));
            case SnapshotAction.Finish finish ->
                    disk.execute(volume -> {
                        Snapshot staged = volume.finish(finish.snapshot());
                        report.accept(
                                staged == null
                                        ? new MemberEvent.StagingFailed(finish.snapshot())
                                        : new MemberEvent.SnapshotStaged(staged));
                    });
            case SnapshotAction.ReadChunk read ->
                    disk.execute(volume -> {
                        Bytes data = volume.readChunk(
                                read.snapshot(), read.offsetBytes(), read.lengthBytesMax());
                        report.accept(new MemberEvent.ChunkRead(
                                read.peer(), read.snapshot(), read.offsetBytes(), data));
                    });
            case SnapshotAction.Take take ->
                    throw new IllegalStateException("the member takes its snapshots itself");
            case SnapshotAction.Restore restore -> restore(restore.snapshot());
        }
    }

    private void restore(Snapshot snapshot) {
        disk.execute(volume -> {
            try {
                readOn(snapshot, volume.openSnapshot(snapshot), new Restore(StoreRegistry.ALL));
            } catch (DamagedException e) {
                damaged.accept(String.valueOf(e.getMessage()));
            }
        });
    }

    /** Reads each piece on the volume's thread and decodes it on the bulk thread, one after the other. */
    private void readOn(Snapshot snapshot, SnapshotReader reader, Restore restore) throws DamagedException {
        Bytes piece = reader.next();
        if (piece.length() == 0) {
            reader.close();
        }
        bulk.execute(() -> {
            try {
                if (piece.length() == 0) {
                    report.accept(new MemberEvent.StateRestored(snapshot, restore.finish()));
                    return;
                }
                restore.accept(piece.array(), 0, piece.length());
            } catch (MalformedException e) {
                if (e.isOfLaterRelease()) {
                    outdated.accept(String.valueOf(e.getMessage()));
                } else {
                    damaged.accept(unreadable(snapshot, e));
                }
                return;
            }
            disk.execute(volume -> {
                try {
                    readOn(snapshot, reader, restore);
                } catch (DamagedException e) {
                    damaged.accept(String.valueOf(e.getMessage()));
                }
            });
        });
    }

    static String unreadable(Snapshot snapshot, MalformedException e) {
        return "the snapshot at " + snapshot.index() + " is whole, but holds no state: " + e.getMessage();
    }

    /** Returns the state in a snapshot; called on the volume's thread. */
    static StateMachine decode(Volume volume, Snapshot snapshot) throws DamagedException {
        Restore restore = new Restore(StoreRegistry.ALL);
        try (SnapshotReader reader = volume.openSnapshot(snapshot)) {
            for (Bytes piece = reader.next(); piece.length() > 0; piece = reader.next()) {
                restore.accept(piece.array(), 0, piece.length());
            }
        }
        return restore.finish();
    }

    /** Encodes and writes a state piece by piece. Only one is written at a time. */
    void write(WriteSnapshot wanted) {
        disk.execute(volume -> {
            try {
                long stateBytes = wanted.state().lengthBytes();
                writeOn(wanted, volume.beginSnapshot(
                        wanted.state().index(), wanted.configuration(), wanted.seal(), stateBytes));
            } catch (DiskFullException e) {
                report.accept(new MemberEvent.SnapshotNotWritten());
            }
        });
    }

    /** Encodes each piece on the bulk thread and writes it on the volume's thread, one after the other. */
    private void writeOn(WriteSnapshot wanted, SnapshotWriter writer) {
        bulk.execute(() -> {
            Bytes piece = wanted.state().next();
            boolean last = !wanted.state().hasNext();
            disk.execute(volume -> {
                try {
                    writer.append(piece);
                    if (last) {
                        report.accept(new MemberEvent.SnapshotWritten(writer.finish(), wanted.base()));
                    } else {
                        writeOn(wanted, writer);
                    }
                } catch (DiskFullException e) {
                    report.accept(new MemberEvent.SnapshotNotWritten());
                }
            });
        });
    }
}
