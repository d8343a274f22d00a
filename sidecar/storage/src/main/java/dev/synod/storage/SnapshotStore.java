package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Seal;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.SnapshotRef;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The complete snapshots of a volume. A snapshot is written under a temporary name and renamed after its
 * fsync, so a file with the name of a snapshot is complete. Its digest is verified whenever it is read.
 *
 * <p>It keeps the snapshot that the log refers to, all later ones, because the log may soon refer to them,
 * and a number of the newest by index (a store that sorted by term deleted the newest: hashicorp/raft#395).
 * One that is being written or received counts among them, which leaves space on the volume for a long log.
 */
final class SnapshotStore implements AutoCloseable {
    private final CheckedDisk disk;
    private final VolumeLimits limits;
    private final UUID cluster;
    private final TreeSet<String> names = new TreeSet<>();
    private final Staging staging;
    private @Nullable SnapshotWriter writer;
    private @Nullable Snapshot referenced;

    SnapshotStore(CheckedDisk disk, VolumeLimits limits, UUID cluster) {
        this.disk = disk;
        this.limits = limits;
        this.cluster = cluster;
        this.staging = new Staging(disk, limits);
    }

    /** Registers the complete snapshots of earlier runs; changes nothing. */
    void find(List<String> found) {
        for (String name : found) {
            if (SnapshotNames.isSnapshot(name)) {
                names.add(name);
            }
        }
    }

    /** Deletes unfinished snapshots of an earlier run, and returns the received part of a snapshot. */
    Recovered.@Nullable Staged adopt(List<String> found) {
        if (found.contains(SnapshotNames.WRITING)) {
            disk.delete(SnapshotNames.WRITING);
        }
        return staging.adopt(found);
    }

    /** Writes a snapshot taken by this member; complete and durable when this returns. */
    Snapshot write(SnapshotFormat format, long index, Configuration configuration, Seal seal, byte[] state)
            throws DiskFullException {
        SnapshotWriter begun = begin(format, index, configuration, seal, state.length);
        begun.append(state);
        return begun.finish();
    }

    /** Begins a snapshot with a state of {@code stateBytes} bytes. An unfinished one is dropped. */
    SnapshotWriter begin(SnapshotFormat format, long index, Configuration configuration, Seal seal,
            long stateBytes) throws DiskFullException {
        if (writer != null) {
            writer.drop();
        }
        keep(limits.snapshotsKept() - 1);
        var header = new SnapshotHeader(format, cluster, index, stateBytes, seal, configuration, 0);
        SnapshotWriter begun = new SnapshotWriter(this, disk.create(SnapshotNames.WRITING), header);
        writer = begun;
        begun.append(header.encode());
        return begun;
    }

    /**
     * Called when the disk is full: deletes snapshots older than the one that the log refers to, although
     * peers may still be fetching them.
     */
    void makeSpace() {
        keep(0);
    }

    /** Deletes the snapshot that is being written. */
    void dropWriting() {
        disk.delete(SnapshotNames.WRITING);
    }

    void complete(String written, SnapshotRef ref) {
        String name = SnapshotNames.of(ref);
        disk.rename(written, name);
        disk.syncDirectory();
        names.add(name);
    }

    /**
     * The state in a snapshot, to be read piece by piece.
     *
     * @throws DamagedException when the file is missing, its header does not match the reference, or it
     *     belongs to another cluster
     */
    SnapshotReader open(Snapshot snapshot) throws DamagedException {
        SnapshotRef ref = snapshot.ref();
        String name = SnapshotNames.of(ref);
        if (!names.contains(name)) {
            throw new DamagedException("snapshot " + name + " is missing");
        }
        return SnapshotReader.of(disk.open(name), ref, cluster);
    }

    /**
     * Passes the state in a snapshot to {@code state}, piece by piece. It was intact if this returns.
     *
     * @throws DamagedException as {@link #open}, and when the digest differs
     */
    void read(Snapshot snapshot, Consumer<Bytes> state) throws DamagedException {
        try (SnapshotReader reader = open(snapshot)) {
            reader.readAll(state);
        }
    }

    /**
     * The whole state, in pieces.
     *
     * @throws DamagedException as {@link #read}
     */
    List<Bytes> readPieces(Snapshot snapshot) throws DamagedException {
        List<Bytes> pieces = new ArrayList<>();
        read(snapshot, pieces::add);
        return pieces;
    }

    /**
     * The whole state in one array, for small states.
     *
     * @throws DamagedException as {@link #read}
     */
    byte[] readState(Snapshot snapshot) throws DamagedException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        read(snapshot, piece -> state.writeBytes(piece.array()));
        return state.toByteArray();
    }

    /**
     * Reads a snapshot by its file name, which contains the start of its digest, when no reference to it
     * exists.
     *
     * @throws DamagedException when its content has changed
     */
    Snapshot named(String name) throws DamagedException {
        try (CheckedFile file = disk.open(name)) {
            SnapshotHeader header = SnapshotHeader.of(file);
            if (header == null) {
                throw new DamagedException("snapshot " + name + " has no intact header");
            }
            var ref = new SnapshotRef(header.index(), file.size(), SnapshotDigest.of(file, header.format()));
            if (!SnapshotNames.of(ref).equals(name)) {
                throw new DamagedException("snapshot " + name + " is damaged: its digest differs");
            }
            return new Snapshot(ref, header.configuration(), header.seal());
        }
    }

    /** Bytes of a snapshot's file; none when the file does not exist or ends before {@code offsetBytes}. */
    Bytes readChunk(SnapshotRef ref, long offsetBytes, int lengthBytesMax) {
        String name = SnapshotNames.of(ref);
        if (!names.contains(name) || offsetBytes < 0 || offsetBytes >= ref.lengthBytes()) {
            return Bytes.EMPTY;
        }
        byte[] bytes = new byte[(int) Math.min(lengthBytesMax, ref.lengthBytes() - offsetBytes)];
        try (CheckedFile file = disk.open(name)) {
            file.readFully(offsetBytes, bytes);
            return Bytes.of(bytes);
        } catch (DamagedException e) {
            return Bytes.EMPTY; // the peer handles this like a missing snapshot, and asks another member
        }
    }

    void begin(SnapshotAction.Begin begin) {
        keep(limits.snapshotsKept() - 1);
        staging.begin(begin.snapshot(), begin.offsetBytes());
    }

    void store(SnapshotAction.Store store) {
        staging.store(store.snapshot(), store.offsetBytes(), store.data());
    }

    /**
     * The received snapshot, complete and durable; null when it is another one or incomplete, and was
     * deleted.
     */
    @Nullable
    Snapshot finish(SnapshotRef ref) {
        SnapshotHeader header = staging.isComplete(ref) ? verifiedPart(ref) : null;
        if (header == null) {
            staging.drop();
            return null;
        }
        try {
            staging.sync();
        } catch (DiskFullException e) {
            staging.giveUp(e);
            return null;
        }
        complete(Staging.PART, ref);
        staging.forget();
        return new Snapshot(ref, header.configuration(), header.seal());
    }

    @Nullable
    DiskFullException receivingFailure() {
        return staging.failure();
    }

    /** The header of the received file, if it is the snapshot that {@code ref} names; else null. */
    private @Nullable SnapshotHeader verifiedPart(SnapshotRef ref) {
        try (SnapshotReader reader = SnapshotReader.of(disk.open(Staging.PART), ref, cluster)) {
            reader.readAll(piece -> {});
            return reader.header();
        } catch (DamagedException e) {
            return null;
        }
    }

    /** Deletes the snapshots that are no longer needed, given the one that the durable log refers to. */
    void retire(@Nullable Snapshot newest) {
        referenced = newest;
        keep(limits.snapshotsKept());
    }

    /** Deletes the oldest snapshots until {@code count} are left, but none that the log may need. */
    private void keep(int count) {
        if (referenced == null) {
            return;
        }
        String needed = SnapshotNames.of(referenced.ref());
        while (names.size() > count && names.first().compareTo(needed) < 0) {
            disk.delete(names.removeFirst());
        }
    }

    @Override
    public void close() {
        if (writer != null) {
            writer.close();
        }
        staging.close();
    }
}
