package dev.synod.node.loop;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.member.MemberEffects.WriteSnapshot;
import dev.synod.member.MemberEvent;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.SnapshotRef;
import dev.synod.state.StateSnapshot;
import dev.synod.storage.DamagedException;
import dev.synod.storage.DiskFullException;
import dev.synod.storage.SnapshotFormat;
import dev.synod.storage.SnapshotReader;
import dev.synod.storage.SnapshotWriter;
import dev.synod.storage.Volume;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the snapshot operations of the member on the {@link SnapshotThread}. A state is written or
 * restored one piece at a time, so that peers get their chunks in between. Call on the event loop.
 */
final class Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

    /** @param neededBelow the member no longer needs the snapshot when it has applied this index */
    private record Failure(String text, long neededBelow) {}

    private final DiskThread disk;
    private final LoopMeters meters;
    private final Consumer<MemberEvent> report;
    private final Consumer<String> damaged;
    private final Consumer<String> outdated;
    /** The newest snapshot to restore. Reading an earlier one stops, because both would not fit the heap. */
    private volatile @Nullable Snapshot restoring;
    /** Written only on the thread of the snapshots. */
    private volatile @Nullable Failure failure;

    /**
     * @param report receives events on any thread
     * @param damaged receives the reason on any thread if the member cannot continue
     * @param outdated called on any thread with the reason if only a later release can read the snapshot
     */
    Snapshots(DiskThread disk, LoopMeters meters, Consumer<MemberEvent> report, Consumer<String> damaged,
            Consumer<String> outdated) {
        this.disk = disk;
        this.meters = meters;
        this.report = report;
        this.damaged = damaged;
        this.outdated = outdated;
    }

    void carryOut(SnapshotAction action) {
        switch (action) {
            case SnapshotAction.Begin begin -> disk.executeOnSnapshots(volume -> volume.begin(begin));
            case SnapshotAction.Store store -> disk.executeOnSnapshots(volume -> volume.store(store));
            case SnapshotAction.Finish finish ->
                    disk.executeOnSnapshots(volume -> finish(volume, finish.snapshot()));
            case SnapshotAction.ReadChunk read ->
                    disk.executeOnSnapshots(volume -> {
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

    private void finish(Volume volume, SnapshotRef received) {
        Snapshot staged = volume.finish(received);
        if (staged != null) {
            succeeded();
            report.accept(new MemberEvent.SnapshotStaged(staged));
            return;
        }
        DiskFullException full = volume.receivingFailure();
        if (full != null) {
            failed(full, received.lengthBytes(), received.index());
        }
        report.accept(new MemberEvent.StagingFailed(received));
    }

    private void restore(Snapshot snapshot) {
        restoring = snapshot;
        disk.executeOnSnapshots(volume -> {
            try {
                readOn(snapshot, volume.openSnapshot(snapshot), new StateDecoder());
            } catch (DamagedException e) {
                damaged.accept(String.valueOf(e.getMessage()));
            }
        });
    }

    private void readOn(Snapshot snapshot, SnapshotReader reader, StateDecoder decoder) {
        if (!snapshot.equals(restoring)) {
            reader.close();
            return;
        }
        try {
            Bytes piece = reader.next();
            if (piece.length() > 0) {
                decoder.accept(piece);
                disk.executeOnSnapshots(volume -> readOn(snapshot, reader, decoder));
                return;
            }
            succeeded(); // the member does not repeat a snapshot of its previous state
            report.accept(new MemberEvent.StateRestored(snapshot, decoder.finish()));
        } catch (DamagedException e) {
            damaged.accept(String.valueOf(e.getMessage()));
        } catch (MalformedException e) {
            if (e.isOfLaterRelease()) {
                outdated.accept(String.valueOf(e.getMessage()));
            } else {
                damaged.accept(unreadable(snapshot, e));
            }
        }
        reader.close();
    }

    static String unreadable(Snapshot snapshot, MalformedException e) {
        return "the snapshot at " + snapshot.index() + " is whole, but holds no state: " + e.getMessage();
    }

    /** Encodes and writes a state. Only one is written at a time. */
    void write(WriteSnapshot wanted) {
        StateSnapshot state = wanted.state();
        disk.writingSnapshot(true);
        disk.executeOnSnapshots(volume -> {
            try {
                writeOn(wanted, volume.beginSnapshot(SnapshotFormat.ofLevel(wanted.level()), state.index(),
                        wanted.configuration(), wanted.seal(), state.lengthBytes()));
            } catch (DiskFullException e) {
                notWritten(wanted, e);
            }
        });
    }

    private void writeOn(WriteSnapshot wanted, SnapshotWriter writer) {
        try {
            writer.append(wanted.state().next());
            if (wanted.state().hasNext()) {
                disk.executeOnSnapshots(volume -> writeOn(wanted, writer));
            } else {
                Snapshot written = writer.finish();
                disk.writingSnapshot(false);
                succeeded();
                meters.snapshotWritten(written.ref().lengthBytes());
                report.accept(new MemberEvent.SnapshotWritten(written, wanted.base()));
            }
        } catch (DiskFullException e) {
            notWritten(wanted, e);
        }
    }

    private void notWritten(WriteSnapshot wanted, DiskFullException cause) {
        failed(cause, wanted.state().lengthBytes(), Long.MAX_VALUE);
        wanted.state().close();
        disk.writingSnapshot(false);
        report.accept(new MemberEvent.SnapshotNotWritten());
    }

    private void failed(DiskFullException cause, long lengthBytes, long neededBelow) {
        String text =
                "a snapshot of %s bytes cannot be written: %s".formatted(lengthBytes, cause.getMessage());
        if (failure == null) {
            LOG.warn("{}; the member tries again, and accepts no more writes when its log is full", text);
        }
        failure = new Failure(text, neededBelow);
    }

    private void succeeded() {
        if (failure != null) {
            failure = null;
            LOG.info("there is space for snapshots again");
        }
    }

    /** Why the last snapshot was not written; null if it was, or if the member caught up without it. */
    @Nullable
    String failure(long appliedIndex) {
        Failure last = failure;
        return last == null || appliedIndex >= last.neededBelow() ? null : last.text();
    }
}
