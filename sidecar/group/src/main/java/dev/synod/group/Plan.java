package dev.synod.group;

import java.util.ArrayList;
import java.util.List;

/**
 * The table that the cluster stores for a group. Only locks grant shards, so a wrong or stale plan cannot
 * give a shard two owners. Times are milliseconds since 1970 by the clock of the leading member; 0 stands for
 * none, or for long ago.
 */
final class Plan {
    final List<ShardRow> shards = new ArrayList<>();
    /** The replicas with this number of shards, and some that have gone. */
    final List<ReplicaRow> replicas = new ArrayList<>();
    long writtenMillis;
    /** The ready replicas that have asked for this number of shards until recently. */
    int votes;
    /** When there became fewer of these. */
    long voteLostMillis;
    /** When its last replica died, or left a crashing shard behind. */
    long abandonedMillis;

    Plan(int shardCount) {
        for (int number = 0; number < shardCount; number++) {
            shards.add(new ShardRow(number));
        }
    }
}
