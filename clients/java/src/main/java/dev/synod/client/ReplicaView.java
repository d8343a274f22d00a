package dev.synod.client;

import dev.synod.coordination.v1.GroupReplica;
import dev.synod.coordination.v1.ReplicaState;
import java.util.List;

/**
 * One participant of a group.
 *
 * @param id unique in the cluster; a replica gets a new one each time it joins
 * @param identity the identity of its client
 * @param value the value with which it has joined, such as its address
 * @param shards the shards that it holds, in ascending order
 * @param shardCount the number of shards that it asks for; it gets none while another number is in force
 * @param leaving whether it gives its shards away, because it leaves the group
 */
public record ReplicaView(
        String id, String identity, Value value, List<Integer> shards, int shardCount, boolean leaving) {
    static ReplicaView of(GroupReplica proto) {
        return new ReplicaView(proto.getId(), proto.getIdentity(), new Value(proto.getValue()),
                List.copyOf(proto.getShardsList()), proto.getShardCount(),
                proto.getState() == ReplicaState.REPLICA_STATE_LEAVING);
    }
}
