package dev.synod.group;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.bytes.MalformedException;
import dev.synod.state.GroupNames;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * What a replica publishes about itself, in a key that ends with its session. Later releases may append
 * fields, which this one ignores.
 *
 * @param failed the shards whose work has recently failed at this replica
 * @param error the error of the last of these failures
 * @param stuck the shards whose blocks ignore their signal
 * @param details null for a stranger, if they are malformed, and in a record that release 0.8.0 has stored
 */
public record ReplicaRecord(GroupSettings settings, ReplicaState state, BitSet failed, String error,
        BitSet stuck, @Nullable ReplicaDetails details) {
    private static final int FORMAT = 1;
    private static final int ERROR_BYTES_MAX = 256;

    /** Stands for a claimant without a record, whose shards others should take over. */
    static ReplicaRecord ofStranger(int shardCount) {
        return new ReplicaRecord(new GroupSettings(shardCount, 0, Bytes.EMPTY, new BitSet()),
                ReplicaState.LEAVING, new BitSet(), "", new BitSet(), null);
    }

    /**
     * This record, cut to the size above which members ignore it. Plans depend on the sets of its details,
     * so they are left out only if a shorter error does not suffice.
     */
    ReplicaRecord fitting() {
        if (details == null || withError("").excess() <= 0) {
            return withFittingError();
        }
        return new ReplicaRecord(settings, state, failed, error, stuck, details.shortened())
                .withFittingError();
    }

    private ReplicaRecord withFittingError() {
        int excess = error.isEmpty() ? 0 : excess();
        if (excess <= 0) {
            return this;
        }
        int kept = Math.max(0, error.codePointCount(0, error.length()) - excess);
        return withError(error.substring(0, error.offsetByCodePoints(0, kept)));
    }

    private ReplicaRecord withError(String other) {
        return new ReplicaRecord(settings, state, failed, other, stuck, details);
    }

    private int excess() {
        return encode().length() - GroupNames.RECORD_BYTES_MAX;
    }

    Bytes encode() {
        var out = new ByteWriter(64);
        out.writeByte(FORMAT);
        out.writeByte(state.ordinal());
        out.writeNaturalInt(settings.shardCount());
        out.writeNaturalInt(settings.maxShards());
        out.writeSizedBytes(settings.value());
        writeShards(out, settings.previous());
        writeShards(out, failed);
        out.writeText(error, ERROR_BYTES_MAX);
        writeShards(out, stuck);
        if (details != null) {
            out.writeBytes(details.encode());
        }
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
                    in.readText(ERROR_BYTES_MAX), readShards(in, count),
                    ReplicaDetails.decode(in.readBytes(in.remaining()), count));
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
