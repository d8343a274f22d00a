package dev.synod.client;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * The replicas of a group, and their shards.
 *
 * @param name the name of the group
 * @param shards the number of shards that is in force; 0 if no replica asks for shards
 * @param replicas the live replicas, sorted by identity
 */
public record GroupView(String name, int shards, List<ReplicaView> replicas) {
    /** Returns the replica that holds a shard of the number that is in force; empty if there is none. */
    public Optional<ReplicaView> owner(int shard) {
        return owner(shard, shards);
    }

    /** Returns the owner of the shard of a key. This is right also while the number of shards changes. */
    public Optional<ReplicaView> ownerOf(String key) {
        return shards == 0 ? Optional.empty() : owner(shardOf(key, shards));
    }

    Optional<ReplicaView> owner(int shard, int count) {
        return replicas.stream()
                .filter(each -> each.shardCount() == count
                        && Collections.binarySearch(each.shards(), shard) >= 0)
                .findAny();
    }

    static int shardOf(String key, int count) {
        var checksum = new CRC32();
        checksum.update(key.getBytes(StandardCharsets.UTF_8));
        return (int) (checksum.getValue() % count);
    }

    static GroupView of(String name, dev.synod.coordination.v1.Group proto) {
        return new GroupView(name, proto.getShards(),
                proto.getReplicasList().stream().map(ReplicaView::of).toList());
    }
}
