package dev.synod.storage;

/** The formats of a snapshot file. They differ only in how the digest of the file is computed. */
public enum SnapshotFormat {
    /** Version 1: the digest is the SHA-256 of the file. Backups always have this format. */
    SHA_256(1),
    /**
     * Version 2: the digest is the SHA-256 of the CRC-32C of each 64 KiB of the file, four bytes each and
     * little-endian. The JVM of the sidecar computes it several hundred times as fast.
     */
    CRC_32C(2);

    /** Every member of a cluster at this level can verify {@link #CRC_32C}. */
    private static final int CRC_32C_LEVEL = 5;

    final int version;

    SnapshotFormat(int version) {
        this.version = version;
    }

    /** The format for a state at this level. */
    public static SnapshotFormat ofLevel(int level) {
        return level >= CRC_32C_LEVEL ? CRC_32C : SHA_256;
    }
}
