package dev.synod.group;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What the steps of one round of the {@link Planner} share: the plan, the time, and common questions. */
final class Planning {
    final Plan plan;
    final StoredGroup group;
    final long nowMillis;
    /** The replicas that take shards, sorted by identity. */
    List<ReplicaRow> takers = List.of();

    private record Failures(List<ReplicaRow> replicas, Set<Integer> versions) {}

    private final TreeMap<Integer, Failures> failures = new TreeMap<>();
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
        // The sidecar of a frozen process still gets locks.
        ReplicaRow owner = shard.owner;
        return owner != null && !owner.report().isLate() && shard.runsAt(owner)
                && hasPassed(shard.sinceMillis + millis);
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
        return failures(shard).replicas();
    }

    /** Whether only other versions than that of this replica have failed at the shard. */
    boolean isNewVersionFor(ShardRow shard, ReplicaRow replica) {
        Set<Integer> versions = failures(shard).versions();
        return !versions.isEmpty() && !versions.contains(replica.version);
    }

    /** Only the steps after {@link Outcomes} ask, so the answer stays the same. */
    private Failures failures(ShardRow shard) {
        return failures.computeIfAbsent(shard.number, number -> {
            List<ReplicaRow> replicas = plan.replicas.stream().filter(row -> row.failed.get(number)).toList();
            var versions = new TreeSet<Integer>();
            replicas.forEach(row -> versions.add(row.version));
            return new Failures(replicas, versions);
        });
    }

    /** The shards that have failed at this replica, and have no trouble elsewhere. */
    List<ShardRow> evidenceAgainst(ReplicaRow replica) {
        return replica.failed.stream().mapToObj(plan.shards::get)
                .filter(shard -> !shard.hasTrouble() && !shard.isPaused).toList();
    }
}
