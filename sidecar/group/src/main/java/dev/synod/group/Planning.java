package dev.synod.group;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the steps of one round of the {@link Planner} share: the plan, the time, and common questions. */
final class Planning {
    final Plan plan;
    final StoredGroup group;
    final long nowMillis;
    /** The replicas that take shards, sorted by identity. */
    List<ReplicaRow> takers = List.of();

    private long againMillis = Long.MAX_VALUE;
    private int bestRank = ReplicaRow.NO_RANK;

    Planning(Plan plan, StoredGroup group, long nowMillis) {
        this.plan = plan;
        this.group = group;
        this.nowMillis = nowMillis;
    }

    /** Whether this time has passed. If not, the group gets another round then or earlier. */
    boolean hasPassed(long deadlineMillis) {
        if (deadlineMillis > nowMillis) {
            againMillis = Math.min(againMillis, deadlineMillis);
        }
        return deadlineMillis <= nowMillis;
    }

    long againMillis() {
        return againMillis;
    }

    /** Finds the replicas that get a share. Each step that changes a rank calls this. */
    void rankReplicas() {
        bestRank = takers.stream().mapToInt(ReplicaRow::rank).min().orElse(ReplicaRow.NO_RANK);
    }

    /** Whether it gets its share, because no replica has a better rank. */
    boolean isPreferred(ReplicaRow replica) {
        return replica.takesShards() && replica.rank() == bestRank;
    }

    /** Whether the block of the shard has been running for this time. If it runs, that time gets a round. */
    boolean hasRun(ShardRow shard, long millis) {
        return shard.runsAt(shard.owner) && hasPassed(shard.sinceMillis + millis);
    }

    boolean works(ShardRow shard) {
        return hasRun(shard, shard.proofMillis());
    }

    void setHome(ShardRow shard, @Nullable ReplicaRow home) {
        count(shard, -1);
        shard.home = home;
        count(shard, 1);
    }

    void setHost(ShardRow shard, @Nullable ReplicaRow host) {
        count(shard, -1);
        shard.host = host;
        count(shard, 1);
    }

    void count(ShardRow shard, int change) {
        if (shard.home != null) {
            shard.home.homes += change;
        }
        if (shard.host != null && !shard.host.equals(shard.home)) {
            shard.host.guests += change;
        }
    }

    /** The replicas at which the shard has failed or crashed, including those that have gone. */
    List<ReplicaRow> failuresOf(ShardRow shard) {
        return plan.replicas.stream().filter(replica -> replica.failed.get(shard.number)).toList();
    }

    /** Whether only other versions than that of this replica have failed at the shard. */
    boolean isNewVersionFor(ShardRow shard, ReplicaRow replica) {
        List<ReplicaRow> failures = failuresOf(shard);
        return !failures.isEmpty() && failures.stream().noneMatch(other -> other.version == replica.version);
    }

    /** The shards that have failed at this replica, and have no trouble elsewhere. */
    List<ShardRow> evidenceAgainst(ReplicaRow replica) {
        return replica.failed.stream().mapToObj(plan.shards::get)
                .filter(shard -> !shard.hasTrouble() && !shard.isPaused).toList();
    }
}
