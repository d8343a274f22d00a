package dev.synod.storage;

import dev.synod.paxos.Bytes;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Recovered;
import dev.synod.paxos.Seal;
import dev.synod.paxos.Snapshot;
import dev.synod.paxos.SnapshotAction;
import dev.synod.paxos.SnapshotRef;
import java.io.ByteArrayOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The complete snapshots of a volume. A snapshot is written under a temporary name and renamed after its
 * fsync, so a file with the name of a snapshot is complete. It is used only after its digest was verified.
 *
 * <p>It keeps the snapshot that the log refers to, all later ones, because the log may soon refer to them,
 * and a number of the newest by index (a store that sorted by term deleted the newest: hashicorp/raft#395).
 */
final class SnapshotStore implements AutoCloseable {
    private static final int PIECE_BYTES = 64 << 10;

    private final CheckedDisk disk;
    private final VolumeLimits limits;
    private final UUID cluster;
    private final TreeSet<String> names = new TreeSet<>();
    private final Staging staging;
    private @Nullable SnapshotWriter writer;
    private @Nullable Snapshot referenced;
    private @Nullable Verified justVerified;

    /** A complete snapshot whose digest matches. */
    private record Verified(SnapshotRef ref, SnapshotHeader header) {}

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
    Snapshot write(long index, Configuration configuration, Seal seal, byte[] state)
            throws DiskFullException {
        SnapshotWriter begun = begin(index, configuration, seal, state.length);
        begun.append(state);
        return begun.finish();
    }

    /** Begins a snapshot with a state of {@code stateBytes} bytes. An unfinished one is dropped. */
    SnapshotWriter begin(long index, Configuration configuration, Seal seal, long stateBytes)
            throws DiskFullException {
        if (writer != null) {
            writer.drop();
        }
        SnapshotHeader header = new SnapshotHeader(cluster, index, stateBytes, seal, configuration, 0);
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
        while (referenced != null && names.first().compareTo(SnapshotNames.of(referenced.ref())) < 0) {
            disk.delete(names.removeFirst());
        }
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
     * @throws DamagedException when the file is missing, does not match the reference, or belongs to another
     *     cluster
     */
    SnapshotReader open(Snapshot snapshot) throws DamagedException {
        SnapshotRef ref = snapshot.ref();
        Verified before = justVerified;
        justVerified = null;
        SnapshotHeader header = before != null && before.ref().equals(ref) ? before.header() : verified(ref);
        return new SnapshotReader(disk.open(SnapshotNames.of(ref)), header.bytes(), ref.lengthBytes());
    }

    /**
     * Verifies the digest of a snapshot. The next {@link #open} does not repeat this for the same snapshot,
     * because a large one takes seconds.
     *
     * @throws DamagedException as {@link #open}
     */
    void verify(Snapshot snapshot) throws DamagedException {
        justVerified = new Verified(snapshot.ref(), verified(snapshot.ref()));
    }

    private SnapshotHeader verified(SnapshotRef ref) throws DamagedException {
        String name = SnapshotNames.of(ref);
        SnapshotHeader header = names.contains(name) ? verified(name, ref) : null;
        if (header == null) {
            throw new DamagedException("snapshot " + name + (names.contains(name)
                    ? " is damaged: its length, digest or header differs"
                    : " is missing"));
        }
        return header;
    }

    /**
     * The whole state, in pieces.
     *
     * @throws DamagedException as {@link #open}
     */
    List<Bytes> readPieces(Snapshot snapshot) throws DamagedException {
        List<Bytes> pieces = new ArrayList<>();
        try (SnapshotReader reader = open(snapshot)) {
            for (Bytes piece = reader.next(); piece.length() > 0; piece = reader.next()) {
                pieces.add(piece);
            }
        }
        return pieces;
    }

    /**
     * The whole state in one array, for small states.
     *
     * @throws DamagedException as {@link #open}
     */
    byte[] readState(Snapshot snapshot) throws DamagedException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        readPieces(snapshot).forEach(piece -> state.writeBytes(piece.array()));
        return state.toByteArray();
    }

    /**
     * Reads a snapshot by its file name, which contains the start of its digest, when no reference to it
     * exists.
     *
     * @throws DamagedException when its content has changed
     */
    Snapshot named(String name) throws DamagedException {
        MessageDigest digest = sha256();
        byte[] start = new byte[SnapshotHeader.BYTES_MAX];
        byte[] piece = new byte[PIECE_BYTES];
        int startBytes;
        long length = 0;
        try (CheckedFile file = disk.open(name)) {
            startBytes = file.read(0, start, start.length);
            int count = file.read(0, piece, piece.length);
            while (count > 0) {
                digest.update(piece, 0, count);
                length += count;
                count = file.read(length, piece, piece.length);
            }
        }
        SnapshotHeader header = SnapshotHeader.decode(start, Math.max(0, startBytes));
        if (header == null) {
            throw new DamagedException("snapshot " + name + " has no intact header");
        }
        SnapshotRef ref = new SnapshotRef(header.index(), length, Bytes.of(digest.digest()));
        if (!SnapshotNames.of(ref).equals(name)) {
            throw new DamagedException("snapshot " + name + " is damaged: its digest differs");
        }
        return new Snapshot(ref, header.configuration(), header.seal());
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
        SnapshotHeader header = staging.isComplete(ref) ? verified(Staging.PART, ref) : null;
        if (header == null) {
            staging.drop();
            return null;
        }
        try {
            staging.sync();
        } catch (DiskFullException e) {
            staging.drop();
            return null;
        }
        complete(Staging.PART, ref);
        staging.forget();
        justVerified = new Verified(ref, header);
        return new Snapshot(ref, header.configuration(), header.seal());
    }

    /** The header of the file, if it is the snapshot that {@code ref} names; else null. */
    private @Nullable SnapshotHeader verified(String name, SnapshotRef ref) {
        MessageDigest digest = sha256();
        byte[] start = new byte[(int) Math.min(SnapshotHeader.BYTES_MAX, ref.lengthBytes())];
        byte[] piece = new byte[PIECE_BYTES];
        try (CheckedFile file = disk.open(name)) {
            file.readFully(0, start);
            for (long at = 0; at < ref.lengthBytes(); at += piece.length) {
                int wanted = (int) Math.min(piece.length, ref.lengthBytes() - at);
                if (file.read(at, piece, wanted) != wanted) {
                    return null;
                }
                digest.update(piece, 0, wanted);
            }
        } catch (DamagedException e) {
            return null;
        }
        SnapshotHeader header = SnapshotHeader.decode(start, start.length);
        boolean whole = header != null
                && Bytes.of(digest.digest()).equals(ref.digest())
                && header.cluster().equals(cluster)
                && header.index() == ref.index()
                && header.bytes() + header.stateBytes() == ref.lengthBytes();
        return whole ? header : null;
    }

    /** Deletes the snapshots that are no longer needed, given the one that the durable log refers to. */
    void retire(@Nullable Snapshot newest) {
        referenced = newest;
        int surplus = names.size() - limits.snapshotsKept();
        if (referenced == null || surplus <= 0) {
            return;
        }
        String kept = SnapshotNames.of(referenced.ref());
        while (surplus > 0 && names.first().compareTo(kept) < 0) {
            disk.delete(names.removeFirst());
            surplus--;
        }
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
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
