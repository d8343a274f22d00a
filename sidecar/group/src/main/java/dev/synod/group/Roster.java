package dev.synod.group;

import dev.synod.claim.Standing;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps a row for each replica. When a replica leaves or dies, its shards are free for others, or reserved
 * for its identity. The next replica with that identity takes over the reservation. If it has the same
 * version, it also takes over the faults, so that a restart does not end a backoff.
 */
final class Roster {
    private static final long MEMORY_MILLIS = Timing.millis(Timing.MEMORY_NANOS);

    private final Planning round;
    private final Plan plan;
    private final Outcomes outcomes;

    Roster(Planning round, Outcomes outcomes) {
        this.round = round;
        this.plan = round.plan;
        this.outcomes = outcomes;
    }

    /** Drops what no longer matters. That alone causes no write, so a group at rest writes nothing. */
    static void forgetPast(Plan plan, long nowMillis) {
        for (ShardRow shard : plan.shards) {
            if (shard.host == null && nowMillis - shard.sinceMillis > 3 * Backoffs.RESET_MILLIS) {
                shard.sinceMillis = 0;
            }
        }
        for (ReplicaRow row : plan.replicas) {
            row.restsMillis = row.restsMillis < nowMillis ? 0 : row.restsMillis;
            row.failedMillis = nowMillis - row.failedMillis > MEMORY_MILLIS ? 0 : row.failedMillis;
        }
        plan.replicas.removeIf(row -> row.goneMillis != 0 && row.reservedMillis == 0
                && nowMillis - row.goneMillis > MEMORY_MILLIS);
        if (plan.replicas.stream().mapToInt(row -> row.version).distinct().count() <= 1) {
            plan.shards.forEach(shard -> shard.goodVersion = null); // the rollout is over
        }
    }

    void follow() {
        addNewcomers();
        round.group.link(plan);
        plan.shards.forEach(shard -> round.count(shard, 1));
        boolean hadReplicas = plan.replicas.stream().anyMatch(row -> row.goneMillis == 0);
        boolean hasDied = false;
        for (ReplicaRow row : plan.replicas) {
            if (row.replica != null) {
                update(row, row.replica);
            } else if (row.goneMillis == 0) {
                hasDied |= !row.isLeaving && row.usesCount;
                gone(row);
            }
        }
        if (plan.replicas.stream().anyMatch(row -> row.replica != null)) {
            plan.abandonedMillis = 0;
        } else if (hasDied || hadReplicas && plan.shards.stream().anyMatch(ShardRow::isCrashing)) {
            plan.abandonedMillis = round.nowMillis;
        }
        round.takers = plan.replicas.stream().filter(ReplicaRow::takesShards)
                .sorted(Comparator.comparing(row -> row.identity)).toList();
        findSuccessors();
        round.rankReplicas();
        endReservations();
        forgetGone();
    }

    private void addNewcomers() {
        var known = new TreeSet<String>();
        plan.replicas.forEach(row -> known.add(row.id));
        for (Replica replica : round.group.replicas()) {
            if (replica.shardCount() == plan.shards.size() && !replica.isLeaving()
                    && known.add(replica.id())) {
                plan.replicas.add(new ReplicaRow(replica.id(), replica.identity(), replica.joinRevision()));
            }
        }
    }

    private void update(ReplicaRow row, Replica replica) {
        row.goneMillis = 0;
        row.usesCount = replica.usesCount();
        if (!replica.hasRecord()) {
            return;
        }
        row.version = row.report().version();
        row.returnSeconds = row.facts.returnSeconds();
        if (replica.isLeaving() && !row.isLeaving) {
            reserve(row);
        }
        row.isLeaving = replica.isLeaving();
        row.reservedMillis = row.facts.standing() == Standing.COPY ? 0 : row.reservedMillis;
    }

    private void gone(ReplicaRow row) {
        row.goneMillis = round.nowMillis;
        row.probed = null;
        if (!row.isLeaving) {
            int faults = row.faults;
            outcomes.died(row);
            reserve(row);
            // It is likely to die again.
            row.reservedMillis = faults > 0 && row.faults > faults ? 0 : row.reservedMillis;
        }
    }

    /** A replica that has returned, but has never got its shards, does not prolong the wait. */
    private void reserve(ReplicaRow row) {
        if (row.returnSeconds == 0 || row.identity.isEmpty() || !row.hadShare) {
            return;
        }
        row.reservedMillis = round.nowMillis + 1_000L * row.returnSeconds;
        for (ShardRow shard : plan.shards) {
            ReplicaRow owner = shard.owner;
            boolean isMoving = owner != null && owner.stays() && row.equals(shard.home);
            if (shard.host == null && (row.equals(owner) || isMoving)) {
                round.setHome(shard, owner);
            }
        }
    }

    private void findSuccessors() {
        var newest = new TreeMap<String, ReplicaRow>();
        for (ReplicaRow row : round.takers) {
            newest.merge(row.identity, row,
                    (one, other) -> one.joinRevision > other.joinRevision ? one : other);
        }
        for (ReplicaRow row : plan.replicas) {
            ReplicaRow next = row.stays() || row.identity.isEmpty() ? null : newest.get(row.identity);
            if (next != null && next.joinRevision > row.joinRevision) {
                succeed(row, next);
            }
        }
    }

    private void succeed(ReplicaRow earlier, ReplicaRow next) {
        if (earlier.reservedMillis != 0) {
            next.reservedMillis = Math.max(next.reservedMillis, earlier.reservedMillis);
            earlier.reservedMillis = 0;
            plan.shards.stream().filter(shard -> earlier.equals(shard.home))
                    .forEach(shard -> round.setHome(shard, next));
        }
        // A client that names its previous shards has only lost its session.
        if (next.replica != null && !next.replica.record().settings().previous().isEmpty()
                && earlier.fault == ReplicaRow.Fault.CRASHES) {
            earlier.forgetFaults();
        }
        if (earlier.version == next.version) {
            next.inherit(earlier);
            plan.shards.stream().filter(shard -> earlier.equals(shard.failedAt))
                    .forEach(shard -> shard.failedAt = next);
        }
    }

    private void endReservations() {
        for (ReplicaRow row : plan.replicas) {
            boolean isPreferred = round.isPreferred(row);
            row.hadShare |= isPreferred;
            if (row.reservedMillis != 0
                    && (isPreferred || row.homes == 0 || round.hasPassed(row.reservedMillis))) {
                row.reservedMillis = 0;
            }
        }
        for (ShardRow shard : plan.shards) {
            // The search for the shard that causes crashes must go on.
            if (shard.isReserved() ? shard.isCrashing() : shard.home != null && !shard.home.stays()) {
                round.setHome(shard, null);
            }
            if (shard.host != null && (!shard.host.stays() || shard.isPaused)) {
                round.setHost(shard, null);
            }
        }
    }

    /** A container that restarts beside another version must not look like the end of its own. */
    private boolean mayReturnToRollout(ReplicaRow row) {
        return !row.isLeaving && round.takers.stream().anyMatch(other -> other.version != row.version)
                && round.takers.stream().noneMatch(other -> other.identity.equals(row.identity))
                && !round.hasPassed(row.goneMillis + MEMORY_MILLIS);
    }

    /** Keeps the newest of those that have gone and left something to remember. Reservations come first. */
    private void forgetGone() {
        plan.replicas.removeIf(row -> row.replica == null && row.reservedMillis == 0 && row.faults == 0
                && row.failed.isEmpty() && !mayReturnToRollout(row));
        List<ReplicaRow> excess = plan.replicas.stream().filter(row -> row.replica == null)
                .sorted(Comparator.<ReplicaRow, Boolean>comparing(row -> row.reservedMillis == 0)
                        .thenComparingLong(row -> -row.goneMillis))
                .skip(GroupSettings.REPLICAS_MAX).toList();
        plan.replicas.removeAll(excess);
    }
}
