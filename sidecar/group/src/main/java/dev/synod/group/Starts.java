package dev.synod.group;

import dev.synod.group.ReplicaRow.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Decides which shards their targets may run now.
 *
 * <ol>
 *   <li>A shard waits for its backoff. That ends early at a replica where it has not failed yet, and after
 *   crashes in a version that it has not crashed.
 *   <li>The crashing shards of a replica start in batches, so that its next death blames fewer of them.
 *   <li>A replica that does not ask for its shards may be frozen. It is in doubt, so that others get them.
 * </ol>
 */
final class Starts {
    /** A shard that fails everywhere tries at most this many replicas without its backoff. */
    private static final int QUICK_ATTEMPTS_MAX = 8;
    /** By the number of crashes. They have no common divisor, so no two shards stay in the same batch. */
    private static final int[] BATCHES = {3, 5, 7, 11, 13};
    private static final long BATCH_MILLIS = 2_000;

    private final Planning round;
    private final List<ShardRow> shards;

    Starts(Planning round) {
        this.round = round;
        this.shards = round.plan.shards;
    }

    void assign() {
        var crashing = new TreeMap<String, List<ShardRow>>();
        for (ShardRow shard : shards) {
            ReplicaRow target = shard.target();
            if (target == null || !mayRun(shard, target)) {
                shard.isAssigned = false;
            } else if (shard.isCrashing()) {
                crashing.computeIfAbsent(target.id, _ -> new ArrayList<>()).add(shard);
            } else {
                shard.isWaiting = shard.isWaiting && !isDue(shard, target);
                shard.isAssigned = !shard.isWaiting;
            }
        }
        round.takers.forEach(replica -> startBatch(crashing.getOrDefault(replica.id, List.of()), replica));
        findStalls();
    }

    private static boolean mayRun(ShardRow shard, ReplicaRow target) {
        return target.stays() && !shard.isPaused && !target.hasEnded(shard.number)
                && (shard.host != null || !shard.isReserved());
    }

    private boolean isDue(ShardRow shard, ReplicaRow target) {
        if (round.hasPassed(shard.dueMillis)) {
            return true;
        }
        if (shard.isCrashing()) {
            return round.isNewVersionFor(shard, target);
        }
        return shard.failures > 0 && !target.failed.get(shard.number)
                && (round.failuresOf(shard).size() < QUICK_ATTEMPTS_MAX
                        || round.isNewVersionFor(shard, target))
                && round.hasPassed(shard.endedMillis + Backoffs.FIRST_MILLIS);
    }

    private void startBatch(List<ShardRow> crashing, ReplicaRow replica) {
        List<ShardRow> due = crashing.stream().filter(shard -> shard.isWaiting && isDue(shard, replica))
                .toList();
        if (!due.isEmpty() && crashing.stream()
                .allMatch(shard -> shard.isWaiting || round.hasRun(shard, BATCH_MILLIS))) {
            int first = due.stream().mapToInt(Starts::batchOf).min().orElseThrow();
            due.forEach(shard -> shard.isWaiting = batchOf(shard) != first);
        }
        crashing.forEach(shard -> shard.isAssigned = !shard.isWaiting);
    }

    /** Those with fewer crashes start first, so that they are not blamed for the next one. */
    private static int batchOf(ShardRow shard) {
        int index = Math.min(shard.crashes - Backoffs.CRASHES_MIN, BATCHES.length - 1);
        return 16 * shard.crashes + shard.number % BATCHES[index];
    }

    private void findStalls() {
        var unclaimed = new TreeMap<String, Integer>();
        if (!GroupView.usesOtherCount(round.group.replicas(), shards.size())) {
            for (ShardRow shard : shards) {
                ReplicaRow target = shard.target();
                // A replica that is in doubt keeps such shards only if no other one is better.
                if (target != null && shard.isAssigned && shard.waiter == null && !target.equals(shard.owner)
                        && (!target.isInDoubt() || shard.host != null) && canAsk(target)) {
                    unclaimed.merge(target.id, 1, Integer::sum);
                }
            }
        }
        round.plan.replicas.forEach(replica -> followClaims(replica, unclaimed.getOrDefault(replica.id, 0)));
    }

    private static boolean canAsk(ReplicaRow row) {
        Replica replica = row.replica;
        return replica != null && row.takesShards()
                && replica.held().cardinality() + replica.awaited().cardinality() < row.capacity();
    }

    private void followClaims(ReplicaRow replica, int unclaimed) {
        if (unclaimed < replica.unclaimed || replica.unclaimed == 0) {
            replica.unclaimedMillis = unclaimed == 0 ? 0 : round.nowMillis;
        }
        replica.unclaimed = unclaimed;
        if (unclaimed > 0 && round.hasPassed(replica.unclaimedMillis + Timing.millis(Timing.OVERDUE_NANOS))) {
            replica.addFault(Fault.STALLS, Backoffs.CRASHES_MIN, Timing.millis(Timing.PROOF_NANOS),
                    round.nowMillis);
            replica.unclaimed = 0;
            replica.unclaimedMillis = 0;
            for (ShardRow shard : shards) {
                if (replica.equals(shard.host) && !replica.equals(shard.owner)) {
                    round.setHost(shard, null);
                    shard.isAssigned = shard.runsAt(shard.home);
                }
            }
        }
    }
}
