package dev.synod.storage;

import dev.synod.bytes.Bytes;
import dev.synod.paxos.SnapshotRef;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Reads the state from a complete snapshot piece by piece, and verifies its digest in the same pass. So the
 * pieces may be damaged, and anything built from them may be used only after the end was read. The snapshot
 * can still be read after it was deleted.
 */
public final class SnapshotReader implements AutoCloseable {
    private static final int PIECE_BYTES = 64 << 10;

    private final CheckedFile file;
    private final SnapshotRef ref;
    private final SnapshotHeader header;
    private final SnapshotDigest digest;
    private long at;

    private SnapshotReader(CheckedFile file, SnapshotRef ref, UUID cluster) throws DamagedException {
        byte[] start = new byte[SnapshotHeader.BYTES_MAX];
        SnapshotHeader found = SnapshotHeader.decode(start, file.read(0, start, start.length));
        if (found == null || !found.cluster().equals(cluster) || found.index() != ref.index()
                || found.bytes() + found.stateBytes() != ref.lengthBytes()) {
            throw damaged(ref);
        }
        this.file = file;
        this.ref = ref;
        this.header = found;
        this.digest = new SnapshotDigest(found.format());
        this.at = found.bytes();
        digest.update(start, found.bytes());
    }

    /**
     * Takes ownership of the file.
     *
     * @throws DamagedException when its header does not match the reference or the cluster
     */
    static SnapshotReader of(CheckedFile file, SnapshotRef ref, UUID cluster) throws DamagedException {
        try {
            return new SnapshotReader(file, ref, cluster);
        } catch (DamagedException e) {
            file.close();
            throw e;
        }
    }

    SnapshotHeader header() {
        return header;
    }

    /**
     * The next bytes of the state. An empty array is the end, and means that all bytes were intact.
     *
     * @throws DamagedException when they cannot be read, or at the end when the digest differs
     */
    public Bytes next() throws DamagedException {
        byte[] piece = new byte[(int) Math.min(PIECE_BYTES, ref.lengthBytes() - at)];
        if (file.read(at, piece, piece.length) != piece.length) {
            throw damaged(ref);
        }
        digest.update(piece, piece.length);
        at += piece.length;
        if (piece.length == 0 && !digest.finish().equals(ref.digest())) {
            throw damaged(ref);
        }
        return Bytes.of(piece);
    }

    /** Passes all remaining pieces to {@code state}; they were intact if this returns. */
    void readAll(Consumer<Bytes> state) throws DamagedException {
        for (Bytes piece = next(); piece.length() > 0; piece = next()) {
            state.accept(piece);
        }
    }

    private static DamagedException damaged(SnapshotRef ref) {
        return new DamagedException(
                "snapshot " + SnapshotNames.of(ref) + " is damaged: its length, digest or header differs");
    }

    @Override
    public void close() {
        file.close();
    }
}
