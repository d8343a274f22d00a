package dev.synod.group;

import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Begins trials. In a trial, a shard runs at another replica, and still counts for its home. So a trial moves
 * no other shard, and one that fails changes nothing. It answers one of two questions:
 *
 * <ol>
 *   <li>Does a replica work that is in doubt, or whose pod may become ready by working? It gets one healthy
 *   shard. If that works and its pod waits for the probe, it gets the other shards that the probe needs.
 *   <li>Does a shard that keeps failing work elsewhere? It goes to a replica whose own work does not fail,
 *   which takes one such shard at a time. In an outage that all share, there is none. A shard that crashes
 *   goes only to a version that it has not crashed.
 * </ol>
 */
final class Trials {
    /** A replica keeps the shard of its own trial for this time, even if another one needs it too. */
    private static final long TURN_MILLIS = 60_000;

    private final Planning round;
    private final List<ShardRow> shards;

    Trials(Planning round) {
        this.round = round;
        this.shards = round.plan.shards;
    }

    /** Whether it would end the doubt about this replica if the shard worked there. */
    static boolean canEndDoubt(Planning round, ShardRow shard, ReplicaRow replica) {
        return replica.failed.get(shard.number)
                || (!replica.equals(shard.owner) || shard.sinceMillis >= replica.faultMillis)
                        && (replica.fault != ReplicaRow.Fault.FAILS
                                || round.evidenceAgainst(replica).isEmpty());
    }

    void begin() {
        round.takers.stream().filter(row -> round.hasPassed(row.dueMillis)).forEach(row -> row.dueMillis = 0);
        List<ReplicaRow> hosts = round.takers.stream()
                .filter(row -> !row.is(ReplicaState.STARTING) && row.capacity() > 0).toList();
        List<ReplicaRow> onTrial = hosts.stream().filter(Trials::needsTrial).toList();
        List<ShardRow> failing = shards.stream().filter(Trials::needsOtherPlace).toList();
        if (onTrial.isEmpty() && failing.isEmpty()) {
            return;
        }
        shards.forEach(this::survey);
        failing.stream().filter(shard -> shard.host == null).forEach(shard -> tryShard(shard, hosts));
        onTrial.stream().sorted(Comparator.comparingLong(row -> row.joinRevision)).forEach(this::tryReplica);
    }

    private void survey(ShardRow shard) {
        if (shard.owner != null && round.works(shard)) {
            shard.owner.worksSinceMillis = Math.min(shard.owner.worksSinceMillis, shard.sinceMillis);
        }
        if (shard.host != null && shard.hasTrouble()) {
            shard.host.hasTroubledGuest = true;
        } else if (shard.home != null && shard.host == null && !shard.hasTrouble()) {
            shard.home.healthyHomes++;
        }
    }

    // ---- replicas -----------------------------------------------------------------------------------------

    private static boolean needsTrial(ReplicaRow replica) {
        return replica.asksForTrial() || replica.isInDoubt() && replica.isReady();
    }

    private void tryReplica(ReplicaRow replica) {
        if (!replica.isReady() && replica.report().hasLostReadiness() && !hasSpareShard()) {
            return;
        }
        List<ShardRow> own = shards.stream()
                .filter(shard -> shard.goesTo(replica) && (shard.host != null || !shard.isReserved()))
                .filter(shard -> !shard.isPaused && !shard.isStuck() && (!shard.hasTrouble()
                        || shard.runsAt(replica) && (shard.host != null || shard.failures == 0)))
                .toList();
        BitSet probed = replica.probed;
        if (replica.isInDoubt()) {
            if (own.stream().noneMatch(shard -> canEndDoubt(round, shard, replica))
                    && replica.dueMillis == 0) {
                List<ShardRow> evidence = round.evidenceAgainst(replica);
                lendOne(replica, evidence.isEmpty() ? shards : evidence);
            }
        } else if (own.isEmpty()) {
            lendOne(replica, shards);
        } else if (probed != null && own.stream().anyMatch(shard -> hasWorkedAt(shard, replica))) {
            probed.stream().mapToObj(shards::get).filter(shard -> isAvailable(shard, replica))
                    .filter(shard -> !shard.hasTrouble() || replica.equals(shard.home)
                            || shard.goodVersion != null && round.isNewVersionFor(shard, replica))
                    .forEach(shard -> lend(shard, replica));
        }
    }

    private boolean hasWorkedAt(ShardRow shard, ReplicaRow replica) {
        boolean hasReturned = shard.isWaiting && !shard.hasTrouble();
        return hasReturned || replica.equals(shard.owner) && round.works(shard);
    }

    /** Otherwise pods that are ready only while they work would take the shards from each other forever. */
    private boolean hasSpareShard() {
        return shards.stream().filter(shard -> !shard.hasTrouble() && !shard.isPaused).count()
                > round.takers.stream().filter(ReplicaRow::isReady).count();
    }

    private void lendOne(ReplicaRow replica, List<ShardRow> among) {
        BitSet probed = replica.probed == null ? new BitSet() : replica.probed;
        among.reversed().stream().filter(shard -> isAvailable(shard, replica) && isFair(shard, replica))
                .max(Comparator.<ShardRow, Boolean>comparing(shard -> !shard.hasTrouble())
                        .thenComparing(shard -> replica.equals(shard.home))
                        .thenComparing(shard -> probed.get(shard.number))
                        .thenComparing(shard -> !shard.isReserved())
                        .thenComparing(shard -> shard.home == null && shard.host == null)
                        .thenComparingInt(shard -> shard.host != null || shard.home == null
                                ? 0
                                : shard.home.healthyHomes)
                        // A lender that loses its readiness stops a rollout, unless it is an old pod.
                        .thenComparingLong(shard -> shard.home == null ? 0 : -shard.home.joinRevision))
                .ifPresent(shard -> lend(shard, replica));
    }

    /** If no shard is healthy, a pod can still become ready by showing that one works for it. */
    private boolean isFair(ShardRow shard, ReplicaRow replica) {
        if (!shard.hasTrouble()) {
            return true;
        }
        boolean mayWork = shard.isCrashing()
                ? round.isNewVersionFor(shard, replica)
                : replica.equals(shard.home) || replica.homes == 0 && !replica.failed.get(shard.number);
        return mayWork && replica.asksForTrial() && !replica.hasTroubledGuest && !shard.runsAt(shard.owner);
    }

    /** Replicas on trial take turns. */
    private boolean isAvailable(ShardRow shard, ReplicaRow replica) {
        ReplicaRow target = shard.target();
        if (shard.isPaused || shard.isStuck()) {
            return false;
        }
        if (target == null) {
            return true;
        }
        if (shard.host == null && shard.isReserved()) {
            return target.equals(replica) || replica.asksForTrial();
        }
        // Two replicas at their limits could each wait for the shard that the other one still runs.
        if (target.equals(replica) || shard.owner != null && !shard.owner.equals(target)) {
            return false;
        }
        long turnMillis = TURN_MILLIS + 1_000L * target.report().probeSeconds();
        return !needsTrial(target) || shard.host == null && (shard.isWaiting || target.healthyHomes > 1)
                || target.equals(shard.owner) && round.hasRun(shard, turnMillis);
    }

    private void lend(ShardRow shard, ReplicaRow replica) {
        boolean isOwn = replica.equals(shard.home);
        if (!isOwn && replica.room() <= 0) {
            makeRoom(replica);
        }
        if (isOwn || replica.room() > 0) {
            if (shard.home != null && shard.host == null && !shard.hasTrouble()) {
                shard.home.healthyHomes--;
            }
            replica.hasTroubledGuest |= shard.hasTrouble();
            round.setHost(shard, replica);
        }
    }

    /** A replica at its limit gives up a shard that does not work, or one that its probe does not need. */
    private void makeRoom(ReplicaRow replica) {
        BitSet probed = replica.probed;
        for (ShardRow shard : shards) {
            if (replica.equals(shard.home) && (shard.hasTrouble() || shard.isPaused)
                    && !shard.runsAt(replica)) {
                round.setHome(shard, null);
                return;
            }
            if (replica.equals(shard.host) && !replica.equals(shard.home) && probed != null
                    && !probed.get(shard.number)) {
                round.setHost(shard, null);
                return;
            }
        }
    }

    // ---- shards -------------------------------------------------------------------------------------------

    private static boolean needsOtherPlace(ShardRow shard) {
        return shard.isWaiting && !shard.isPaused && shard.home != null && shard.home.takesShards()
                && shard.keepsFailing() && (shard.isCrashing() || shard.home.failed.get(shard.number));
    }

    private void tryShard(ShardRow shard, List<ReplicaRow> hosts) {
        ReplicaRow host = bestHost(shard, hosts);
        if (host != null) {
            round.setHost(shard, host);
            host.hasTroubledGuest = true;
        }
    }

    private @Nullable ReplicaRow bestHost(ShardRow shard, List<ReplicaRow> hosts) {
        ReplicaRow home = shard.home;
        if (home == null || shard.isCrashing() && round.isNewVersionFor(shard, home)) {
            return null;
        }
        // When it has failed everywhere, every second attempt is at its home.
        boolean mayRepeat = home.equals(shard.failedAt) && shard.dueMillis <= round.nowMillis;
        // A pod that has lost its readiness could regain it by the attempt, and then take healthy shards.
        boolean mayBeBroken = home.worksSinceMillis == Long.MAX_VALUE;
        return hosts.stream().filter(row -> mayBeBroken || !row.report().hasLostReadiness())
                .filter(row -> !row.equals(home) && row.room() > 0 && !row.hasTroubledGuest)
                .filter(row -> shard.isCrashing()
                        ? round.isPreferred(row) && round.isNewVersionFor(shard, row)
                        : (mayRepeat || !row.failed.get(shard.number)) && wasWellDuring(shard, row))
                .min(Comparator.<ReplicaRow, Boolean>comparing(row -> row.failed.get(shard.number))
                        .thenComparingInt(ReplicaRow::rank)
                        .thenComparingLong(row -> row.failed.isEmpty() ? 0 : row.failedMillis)
                        .thenComparingInt(row -> row.homes))
                .orElse(null);
    }

    /**
     * Whether the replica had no reason to fail too during the last attempt of the shard. An outage may have
     * ended since, and the shard then works at its home.
     */
    private boolean wasWellDuring(ShardRow shard, ReplicaRow replica) {
        long startMillis = shard.endedMillis - 1_000L * (shard.ranSeconds + 1);
        boolean isInCrashLoop = replica.isInDoubt() && replica.fault == ReplicaRow.Fault.CRASHES;
        return !isInCrashLoop && (replica.worksSinceMillis < startMillis
                || replica.failedMillis < startMillis - Backoffs.SHORT_MILLIS_MAX - shard.proofMillis());
    }
}
