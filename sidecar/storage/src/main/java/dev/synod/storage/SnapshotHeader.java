package dev.synod.storage;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.MalformedException;
import dev.synod.paxos.Codec;
import dev.synod.paxos.Configuration;
import dev.synod.paxos.Seal;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The header of a snapshot file; the bytes of the state machine follow. There is no checksum: the digest of
 * the whole file is part of its reference. All numbers are little-endian.
 *
 * <pre>
 * offset bytes
 *      0     8  magic
 *      8     4  version of the {@link SnapshotFormat}
 *     12     4  size of this header
 *     16    16  cluster
 *     32     8  index of the last entry whose effect the state holds
 *     40     8  size of the state
 *     48    24  seal
 *     72        configuration
 * </pre>
 */
record SnapshotHeader(SnapshotFormat format, UUID cluster, long index, long stateBytes, Seal seal,
        Configuration configuration, int bytes) {
    /** Maximum size of a header. */
    static final int BYTES_MAX = 32 << 10;

    private static final long MAGIC = 0x5041_4E53_4F4E_5953L; // "SYNOSNAP"
    private static final int SIZE_AT = 12;

    /** The bytes of the header; the field {@code bytes} is computed. */
    byte[] encode() {
        ByteWriter out = new ByteWriter(72 + Codec.bytesOf(configuration));
        out.writeLong(MAGIC);
        out.writeInt(format.version);
        out.writeInt(0);
        out.writeUuid(cluster);
        out.writeNatural(index);
        out.writeNatural(stateBytes);
        Codec.writeSeal(out, seal);
        Codec.writeConfiguration(out, configuration);
        out.setInt(SIZE_AT, out.size());
        return out.toArray();
    }

    /**
     * The header at the start of the first {@code length} of {@code bytes}; null when there is no header of a
     * known format.
     */
    static @Nullable SnapshotHeader decode(byte[] bytes, int length) {
        try {
            ByteReader in = new ByteReader(bytes, 0, length);
            SnapshotFormat format = in.readLong() == MAGIC ? formatOf(in.readInt()) : null;
            if (format == null) {
                return null;
            }
            int size = in.readNaturalInt();
            UUID cluster = in.readUuid();
            long index = in.readNatural();
            long stateBytes = in.readNatural();
            Seal seal = Codec.readSeal(in);
            Configuration configuration = Codec.readConfiguration(in);
            return in.position() != size
                    ? null
                    : new SnapshotHeader(format, cluster, index, stateBytes, seal, configuration, size);
        } catch (MalformedException e) {
            return null;
        }
    }

    /** The header at the start of a file; null as for {@link #decode}. */
    static @Nullable SnapshotHeader of(CheckedFile file) throws DamagedException {
        byte[] start = new byte[BYTES_MAX];
        return decode(start, file.read(0, start, start.length));
    }

    private static @Nullable SnapshotFormat formatOf(int version) {
        for (SnapshotFormat format : SnapshotFormat.values()) {
            if (format.version == version) {
                return format;
            }
        }
        return null;
    }
}
