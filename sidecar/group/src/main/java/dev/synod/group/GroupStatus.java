package dev.synod.group;

import dev.synod.group.ReplicaFacts.Obstacle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads a group for its replicas and for people. It needs no clock, so all members show the same. */
public final class GroupStatus {
    /**
     * The row of a shard, for people. Times are milliseconds since 1970, or 0.
     *
     * @param failedAt the name of the replica at which it has last failed or crashed; empty if none
     * @param target the name of the replica that runs it, now or next; empty if none
     * @param dueMillis when its backoff ends, in whole seconds
     * @param reservedMillis until when it waits for its target
     */
    public record OfShard(ShardState state, int failures, int crashes, String failedAt, String error,
            boolean isRecovered, String target, boolean isTrial, long dueMillis, long reservedMillis) {
        /** Whether it says more than its state does. */
        public boolean hasDetails() {
            return failures > 0 || state == ShardState.CRASHING || isTrial || dueMillis != 0
                    || reservedMillis != 0;
        }
    }

    /**
     * The row of a replica, for people.
     *
     * @param failed the shards whose work has recently failed there
     * @param recovered those of them whose work has succeeded there since
     * @param error the last of these errors, which begins with its shard; empty if there is none
     * @param hindrance why it takes fewer shards than others; empty if it takes its share
     * @param crashes the most crashes in a row among its shards
     * @param backoffMillis the longest backoff among those of them that wait because of crashes
     * @param trialMillis when it gets its next trial, in milliseconds since 1970; 0 if it waits for none
     */
    public record OfReplica(BitSet failed, BitSet recovered, String error, String hindrance, int crashes,
            long backoffMillis, long trialMillis) {}

    private final StoredGroup group;
    private final Plan plan;
    private final boolean hasPlan;
    private final TreeMap<String, ReplicaRow> rows = new TreeMap<>();
    private final TreeMap<String, List<ShardRow>> shardsByTarget = new TreeMap<>();
    /** The state of a shard that has neither an owner nor a reason of its own for that. */
    private final ShardState stateWithoutHome;
    private final boolean isResharding;

    GroupStatus(StoredGroup group) {
        Plan stored = group.plan(Long.MAX_VALUE);
        this.group = group;
        this.hasPlan = stored != null;
        this.plan = stored == null ? new Plan(new Votes(group.replicas()).winner(0, false)) : stored;
        group.link(plan);
        plan.replicas.forEach(row -> rows.put(row.id, row));
        for (ShardRow shard : plan.shards) {
            ReplicaRow target = shard.target();
            if (target != null) {
                shardsByTarget.computeIfAbsent(target.id, _ -> new ArrayList<>()).add(shard);
            }
        }
        List<Replica> own = group.replicas().stream().filter(it -> it.shardCount() == shardCount()).toList();
        this.isResharding = GroupView.usesOtherCount(group.replicas(), shardCount())
                || own.isEmpty() && group.replicas().stream().anyMatch(it -> it.shardCount() != 0);
        this.stateWithoutHome = stateWithoutHome(own);
    }

    private ShardState stateWithoutHome(List<Replica> own) {
        if (own.stream().anyMatch(replica -> replica.state() == ReplicaState.STARTING)) {
            return ShardState.STARTING;
        }
        boolean isHindered = own.stream().filter(replica -> !replica.isLeaving()).anyMatch(
                replica -> !rows.containsKey(replica.id())
                        || replica.record().facts().obstacle() != Obstacle.NONE);
        return isHindered || plan.abandonedMillis != 0 ? ShardState.UNCLAIMED : ShardState.NO_CAPACITY;
    }

    /** The number of shards that is in force; 0 if the group has none. */
    public int shardCount() {
        return plan.shards.size();
    }

    /** What its replicas follow. */
    public GroupView view() {
        var assigned = new TreeMap<String, BitSet>();
        var probed = new TreeMap<String, BitSet>();
        for (ReplicaRow row : plan.replicas) {
            assigned.put(row.id, numbers(shardsOf(row), shard -> shard.isAssigned));
            if (row.probed != null) {
                probed.put(row.id, row.probed);
            }
        }
        BitSet stopped = numbers(plan.shards, shard -> hasPlan && shard.holder != null && !shard.isAssigned);
        return new GroupView(group.name().substring(group.name().indexOf('/') + 1), group.revision(),
                group.replicas(), new Assignment(shardCount(), hasPlan, assigned, probed, stopped,
                        numbers(plan.shards, shard -> shard.isPaused)));
    }

    private List<ShardRow> shardsOf(ReplicaRow row) {
        return shardsByTarget.getOrDefault(row.id, List.of());
    }

    private static BitSet numbers(List<ShardRow> shards, Predicate<ShardRow> belongs) {
        var numbers = new BitSet();
        shards.stream().filter(belongs).forEach(shard -> numbers.set(shard.number));
        return numbers;
    }

    /** The state of a shard. */
    public ShardState state(int number) {
        ShardRow shard = plan.shards.get(number);
        Replica holder = shard.holder;
        if (shard.isStuck()) {
            return ShardState.STUCK;
        }
        if (shard.isPaused) {
            return ShardState.PAUSED;
        }
        if (shard.isCrashing()) {
            return ShardState.CRASHING;
        }
        if (shard.failures > 0 && (holder != null || !shard.isRecovered)
                || holder != null && holder.record().failed().get(number)) {
            return ShardState.FAILING;
        }
        if (holder != null && !shard.isWaiting) {
            return shard.waiter == null ? ShardState.RUNNING : ShardState.MOVING;
        }
        return stateWithoutOwner(shard);
    }

    private ShardState stateWithoutOwner(ShardRow shard) {
        if (isResharding && (shard.home != null || stateWithoutHome != ShardState.NO_CAPACITY
                || plan.replicas.stream().noneMatch(ReplicaRow::stays))) {
            return ShardState.RESHARDING;
        }
        if (shard.target() == null) {
            return stateWithoutHome;
        }
        if (shard.host == null && shard.isReserved()) {
            return ShardState.STARTING;
        }
        return shard.ends > 0 && shard.failures == 0 ? ShardState.WAITING : ShardState.UNCLAIMED;
    }

    /** What has happened to a shard, and what happens next. */
    public OfShard of(int number) {
        ShardRow shard = plan.shards.get(number);
        boolean isReserved = shard.home != null && shard.host == null && shard.isReserved();
        ReplicaRow target = shard.target();
        boolean isRecovered = shard.isRecovered && (target == null || !target.failed.get(number));
        return new OfShard(state(number), shard.failures, shard.crashes,
                shard.failures > 0 || shard.crashes > 0 ? nameOf(shard.failedAt) : "", errorOf(shard),
                isRecovered, nameOf(target), shard.host != null,
                shard.isWaiting && !shard.isPaused ? 1_000 * Math.ceilDiv(shard.dueMillis, 1_000) : 0,
                isReserved && shard.home != null ? shard.home.reservedMillis : 0);
    }

    private static String errorOf(ShardRow shard) {
        return shard.failures > 0 && shard.error.isEmpty()
                ? "see the log of the replica; the plan keeps only some of the errors"
                : shard.error;
    }

    private static String nameOf(@Nullable ReplicaRow row) {
        return row == null ? "" : row.name();
    }

    /** What has happened at a replica of the group. */
    public OfReplica of(Replica replica) {
        ReplicaRow row = replica.shardCount() == shardCount() ? rows.get(replica.id()) : null;
        if (row == null) {
            ReplicaRecord record = replica.record();
            return new OfReplica(record.failed(), new BitSet(), record.error(), hindrance(record.facts()), 0,
                    0, 0);
        }
        List<ShardRow> own = shardsOf(row);
        BitSet recovered = numbers(own, shard -> shard.isRecovered && row.equals(shard.failedAt));
        BitSet failed = numbers(row.failed.stream().mapToObj(plan.shards::get).toList(),
                shard -> shard.failures > 0 || row.fault == ReplicaRow.Fault.FAILS);
        failed.or(recovered);
        String error = failed.get(row.failedShard) && !row.error.isEmpty()
                ? "shard " + row.failedShard + ": " + row.error
                : own.stream().filter(shard -> failed.get(shard.number)).findFirst()
                        .map(shard -> "shard " + shard.number + ": " + errorOf(shard)).orElse("");
        boolean awaitsTrial = row.isInDoubt() && own.stream().noneMatch(shard -> shard.host != null);
        return new OfReplica(failed, recovered, error, hindrance(row),
                own.stream().mapToInt(shard -> shard.crashes).max().orElse(0),
                own.stream().filter(shard -> shard.isCrashing() && shard.isWaiting)
                        .mapToLong(shard -> Backoffs.afterCrashes(shard.crashes)).max().orElse(0),
                awaitsTrial ? row.dueMillis : 0);
    }

    private static String hindrance(ReplicaRow row) {
        if (!row.isInDoubt() || row.facts.obstacle() != Obstacle.NONE || row.isLeaving) {
            return hindrance(row.facts);
        }
        return switch (row.fault) {
            case CRASHES -> """
                    its process has died several times in a row, so other replicas are preferred until it \
                    has run a shard for 30 s; see the log of its previous process""";
            case STALLS -> """
                    it has not asked for its shards, so other replicas are preferred until it has run one on \
                    trial; it may be frozen, or its requests are refused""";
            case FAILS, NONE -> """
                    work has failed there, so other replicas are preferred until that work succeeds there on \
                    trial; see its log""";
        };
    }

    private static String hindrance(ReplicaFacts facts) {
        if (facts.obstacle() != Obstacle.NONE) {
            return facts.obstacle().text();
        }
        return switch (facts.standing()) {
            case READY -> "";
            case NOT_READY -> "its pod is not ready, so it takes only the shards that no ready pod can take";
            case ON_TRIAL -> "its pod is not ready, so it gets shards only on trial";
            case COPY -> "its pod is a copy or has left its workload, so it gets no shards";
        };
    }
}
