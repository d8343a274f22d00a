package dev.synod.storage;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Seal;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A backup: the bytes of a snapshot file, beginning with its header, followed by a seal that shows whether
 * the copy is complete and undamaged. It can be written as a stream. The seal, all numbers little-endian:
 *
 * <pre>
 * offset bytes
 *      0     8  magic
 *      8     4  format
 *     12     8  length of the snapshot before it
 *     20    32  SHA-256 of the snapshot before it
 * </pre>
 *
 * <p>For one thread.
 */
public final class BackupFile {
    private static final long MAGIC = 0x4C41_4553_4F4E_5953L; // "SYNOSEAL"
    private static final int FORMAT = 1;
    private static final int SEAL_BYTES = 52;
    private static final int PIECE_BYTES = 256 << 10;
    private static final int BYTES_MAX = VolumeLimits.DEFAULT.snapshotBytesMax();

    private final OutputStream out;
    private final MessageDigest digest = SnapshotDigest.sha256();
    private long length;

    /** Begins a backup that is written to {@code out}; the caller closes the stream. */
    public BackupFile(OutputStream out) {
        this.out = out;
    }

    /** The header of a snapshot file, for callers that stream a state without a snapshot file. */
    public static Bytes header(
            UUID cluster, long index, long stateBytes, Configuration configuration, Seal seal) {
        return Bytes.of(new SnapshotHeader(
                SnapshotFormat.SHA_256, cluster, index, stateBytes, seal, configuration, 0).encode());
    }

    /** Writes the next bytes of the snapshot. */
    public void write(byte[] piece, int from, int count) throws IOException {
        out.write(piece, from, count);
        digest.update(piece, from, count);
        length += count;
    }

    /** Ends the backup; without this seal it is incomplete. */
    public void seal() throws IOException {
        ByteWriter seal = new ByteWriter(SEAL_BYTES);
        seal.writeLong(MAGIC);
        seal.writeInt(FORMAT);
        seal.writeNatural(length);
        byte[] sha256 = digest.digest();
        seal.writeBytes(sha256, 0, sha256.length);
        out.write(seal.toArray());
    }

    /** A complete backup; its state is in pieces. */
    record Content(SnapshotHeader header, List<Bytes> state) {}

    static Content read(InputStream in) throws NotRecoverableException, IOException {
        byte[] start = in.readNBytes(SnapshotHeader.BYTES_MAX);
        SnapshotHeader header = SnapshotHeader.decode(start, start.length);
        if (header == null) {
            throw new NotRecoverableException(
                    "it is not a backup of Synod, or it has a format that this program does not support");
        }
        long length = header.bytes() + header.stateBytes();
        if (header.stateBytes() > BYTES_MAX) {
            throw new NotRecoverableException("""
                    the header announces %s bytes, but a backup has at most %s: copy the backup again, or \
                    use another one"""
                    .formatted(header.stateBytes(), BYTES_MAX));
        }
        InputStream rest = new SequenceInputStream(new ByteArrayInputStream(start), in);
        MessageDigest sha256 = SnapshotDigest.sha256();
        sha256.update(rest.readNBytes(header.bytes()));
        List<Bytes> state = new ArrayList<>();
        long left = header.stateBytes();
        byte[] piece = rest.readNBytes((int) Math.min(PIECE_BYTES, left));
        while (piece.length > 0) {
            sha256.update(piece);
            state.add(Bytes.of(piece));
            left -= piece.length;
            piece = rest.readNBytes((int) Math.min(PIECE_BYTES, left));
        }
        byte[] seal = rest.readNBytes(SEAL_BYTES + 1);
        if (left > 0 || seal.length != SEAL_BYTES || !isSeal(seal, length, sha256.digest())) {
            throw new NotRecoverableException("""
                    the backup of cluster %s at entry %s is incomplete or damaged: its digest is missing or \
                    differs after %s bytes; copy the backup again, or use another one"""
                    .formatted(header.cluster(), header.index(), length));
        }
        return new Content(header, state);
    }

    private static boolean isSeal(byte[] seal, long length, byte[] sha256) {
        try {
            ByteReader in = new ByteReader(seal);
            return in.readLong() == MAGIC
                    && in.readInt() == FORMAT
                    && in.readNatural() == length
                    && in.readBytes(sha256.length).equals(Bytes.of(sha256));
        } catch (MalformedException e) {
            return false;
        }
    }
}
