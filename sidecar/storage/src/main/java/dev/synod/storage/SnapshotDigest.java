package dev.synod.storage;

import dev.synod.bytes.Bytes;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.zip.CRC32C;

/** Computes the digest of a snapshot file from pieces of any size; see {@link SnapshotFormat}. */
final class SnapshotDigest {
    private static final int BLOCK_BYTES = 64 << 10;

    private final SnapshotFormat format;
    private final MessageDigest sha256 = sha256();
    private final CRC32C block = new CRC32C();
    private int blockBytes;

    SnapshotDigest(SnapshotFormat format) {
        this.format = format;
    }

    /** The digest of a whole file. */
    static Bytes of(CheckedFile file, SnapshotFormat format) throws DamagedException {
        SnapshotDigest digest = new SnapshotDigest(format);
        byte[] piece = new byte[BLOCK_BYTES];
        long size = file.size();
        for (long at = 0; at < size; at += piece.length) {
            digest.update(piece, file.read(at, piece, piece.length));
        }
        return digest.finish();
    }

    /** Adds the first {@code length} bytes of the piece. */
    void update(byte[] piece, int length) {
        if (format == SnapshotFormat.SHA_256) {
            sha256.update(piece, 0, length);
            return;
        }
        int at = 0;
        while (at < length) {
            int count = Math.min(length - at, BLOCK_BYTES - blockBytes);
            block.update(piece, at, count);
            at += count;
            blockBytes += count;
            if (blockBytes == BLOCK_BYTES) {
                endBlock();
            }
        }
    }

    private void endBlock() {
        for (int shift = 0; shift < Integer.SIZE; shift += Byte.SIZE) {
            sha256.update((byte) (block.getValue() >>> shift));
        }
        block.reset();
        blockBytes = 0;
    }

    /** The digest of all pieces. Call it once. */
    Bytes finish() {
        if (blockBytes > 0) {
            endBlock();
        }
        return Bytes.of(sha256.digest());
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }
}
