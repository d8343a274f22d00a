package dev.synod.group;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.state.GroupNames;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * What a replica publishes about itself, in a key that ends with its session.
 *
 * @param failed the shards whose blocks have failed, until the plan has counted that
 * @param error empty, except in records that were stored without a {@link ReplicaFacts.Report}
 * @param stuck the shards whose blocks ignore their signal
 * @param details its {@link ReplicaFacts}
 */
public record ReplicaRecord(GroupSettings settings, ReplicaState state, BitSet failed, String error,
        BitSet stuck, Bytes details) {
    static final int ERROR_BYTES_MAX = 256;

    private static final int FORMAT = 1;

    /** Stands for a claimant without a record. */
    static ReplicaRecord ofStranger(int shardCount) {
        return new ReplicaRecord(new GroupSettings(shardCount, 0, Bytes.EMPTY, new BitSet()),
                ReplicaState.LEAVING, new BitSet(), "", new BitSet(), Bytes.EMPTY);
    }

    /** Reads its details. */
    public ReplicaFacts facts() {
        return ReplicaFacts.decode(details, settings.shardCount());
    }

    /** Members ignore a larger record. */
    boolean fits() {
        return encode().length() <= GroupNames.RECORD_BYTES_MAX;
    }

    Bytes encode() {
        var out = new ByteWriter(160);
        out.writeByte(FORMAT);
        out.writeByte(state.ordinal());
        out.writeNaturalInt(settings.shardCount());
        out.writeNaturalInt(settings.maxShards());
        out.writeSizedBytes(settings.value());
        writeShards(out, settings.previous());
        writeShards(out, failed);
        out.writeText(error, ERROR_BYTES_MAX);
        writeShards(out, stuck);
        out.writeBytes(details);
        return Bytes.of(out.toArray());
    }

    /** Returns null if the value is not a record. Any client that may write can store such a value. */
    static @Nullable ReplicaRecord decode(Bytes value) {
        try {
            var in = new ByteReader(value.array());
            int format = in.readByte();
            int state = in.readByte();
            if (format != FORMAT || state < 0 || state >= ReplicaState.values().length) {
                return null;
            }
            int count = in.readNaturalInt();
            var settings = new GroupSettings(count, in.readNaturalInt(), in.readSizedBytes(),
                    readShards(in, count));
            return new ReplicaRecord(settings, ReplicaState.values()[state], readShards(in, count),
                    in.readText(ERROR_BYTES_MAX), readShards(in, count), in.readBytes(in.remaining()));
        } catch (MalformedException | IllegalArgumentException e) {
            return null;
        }
    }

    static void writeShards(ByteWriter out, BitSet shards) {
        out.writeSizedBytes(Bytes.of(shards.toByteArray()));
    }

    static BitSet readShards(ByteReader in, int count) {
        return BitSet.valueOf(in.readSizedBytes().array()).get(0, count);
    }
}
