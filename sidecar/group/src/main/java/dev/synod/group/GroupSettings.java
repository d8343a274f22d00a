package dev.synod.group;

import dev.synod.bytes.Bytes;
import java.util.BitSet;

/**
 * The settings with which a replica joins.
 *
 * @param shardCount the number of shards that it asks for; 0 if it is only listed
 * @param maxShards the greatest number of shards that it holds; 0 for no limit
 * @param value what others may read about it, such as its address
 * @param previous the shards that it had before it lost its place in the group
 */
public record GroupSettings(int shardCount, int maxShards, Bytes value, BitSet previous) {
    public static final int SHARDS_MAX = 1_024;
    public static final int REPLICAS_MAX = 256;
    public static final int VALUE_BYTES_MAX = 512;

    /** Checks the limits. The sidecar has told the client about a violation before. */
    public GroupSettings {
        if (shardCount < 0 || shardCount > SHARDS_MAX || maxShards < 0 || maxShards > SHARDS_MAX
                || value.length() > VALUE_BYTES_MAX || previous.length() > shardCount) {
            throw new IllegalArgumentException("the settings of a replica exceed a limit");
        }
    }

    /** The number of shards that the replica can hold. */
    int capacity() {
        return maxShards == 0 ? shardCount : maxShards;
    }

    GroupSettings withoutPrevious() {
        return new GroupSettings(shardCount, maxShards, value, new BitSet());
    }
}
