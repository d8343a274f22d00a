package dev.synod.group;

import dev.synod.group.ReplicaRow.Fault;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Enters into the plan how work has gone.
 *
 * <ol>
 *   <li>A block that ends by itself starts a backoff for its shard.
 *   <li>A death counts against the replica, and against the shards that it has started last, if that was in
 *   the last 30 s.
 *   <li>If a healthy shard fails or crashes on trial, that counts only against the replica.
 *   <li>If a shard that fails at one replica works at another, the first one is in doubt.
 *   <li>A doubt ends when a shard that has failed at the replica works there. If no such shard works
 *   elsewhere, any shard will do.
 *   <li>If a shard works after it has failed in another version, the plan remembers where it works.
 * </ol>
 */
final class Outcomes {
    /** Shards that start within this time count as started together. */
    private static final long TOGETHER_MILLIS = 1_000;
    /** How long a replica whose share a new version has taken gets no other. Its pod is about to end. */
    private static final long REST_MILLIS = 120_000;

    private final Planning round;
    private final Plan plan;
    private final long nowMillis;

    Outcomes(Planning round) {
        this.round = round;
        this.plan = round.plan;
        this.nowMillis = round.nowMillis;
    }

    /** The replica has vanished without leaving. */
    void died(ReplicaRow replica) {
        List<ShardRow> recent = plan.shards.stream().filter(
                shard -> shard.runsAt(replica) && nowMillis - shard.sinceMillis < Backoffs.SURVIVAL_MILLIS)
                .toList();
        if (recent.isEmpty()) {
            return;
        }
        long lastMillis = recent.stream().mapToLong(shard -> shard.sinceMillis).max().orElseThrow();
        boolean wasTrial = false;
        for (ShardRow shard : recent) {
            boolean isBlamed = lastMillis - shard.sinceMillis <= TOGETHER_MILLIS;
            boolean isSpared = isSpared(shard, replica);
            wasTrial |= isBlamed && isSpared;
            if (isBlamed && (isSpared || shard.hasTrouble() || replica.faults > 0)) {
                replica.failed.set(shard.number); // a first death may have any cause
            }
            if (isBlamed && !isSpared) {
                shard.crashes++;
                shard.failedAt = replica;
            }
            if (shard.isCrashing()) {
                shard.waitFor(nowMillis, isBlamed ? Backoffs.afterCrashes(shard.crashes) : 0);
            }
        }
        replica.addFault(Fault.CRASHES, wasTrial ? Backoffs.CRASHES_MIN : 1, Backoffs.SURVIVAL_MILLIS,
                nowMillis);
    }

    /** Whether the shard is healthy, is on trial at this replica, and can return to a better one. */
    private static boolean isSpared(ShardRow shard, ReplicaRow replica) {
        ReplicaRow home = shard.home;
        return replica.equals(shard.host) && !shard.hasTrouble() && home != null && !home.equals(replica)
                && home.isReady() && !home.isInDoubt();
    }

    /** Follows the locks, and the reports of the replicas. */
    void follow() {
        var rows = new TreeMap<String, ReplicaRow>();
        plan.replicas.forEach(row -> rows.put(row.id, row));
        forgetGoneVersions();
        for (ShardRow shard : plan.shards) {
            ReplicaRow owner = shard.holder == null ? null : rows.get(shard.holder.id());
            if (owner == null) {
                shard.owner = null;
                shard.sinceMillis = 0;
            } else if (!owner.equals(shard.owner)) {
                granted(shard, owner);
            }
            ReplicaRow target = shard.target();
            if (shard.isAssigned && target != null && target.hasEnded(shard.number)) {
                ended(shard, target);
            }
        }
        var failed = new BitSet();
        plan.replicas.forEach(row -> failed.or(row.failed));
        for (ShardRow shard : plan.shards) {
            if (shard.owner != null && shard.runsAt(shard.owner)) {
                running(shard, shard.owner, failed.get(shard.number));
            }
        }
        round.rankReplicas();
        plan.shards.forEach(this::endTrial);
        plan.replicas.forEach(this::forgetFailures);
    }

    private void forgetGoneVersions() {
        var versions = new TreeSet<Integer>();
        plan.replicas.stream().filter(row -> !row.isLeaving).forEach(row -> versions.add(row.version));
        plan.shards.stream()
                .filter(shard -> shard.goodVersion != null && !versions.contains(shard.goodVersion))
                .forEach(shard -> shard.goodVersion = null);
    }

    /** The plan follows the locks: a replica that has got a shard keeps it, whatever was planned. */
    private void granted(ShardRow shard, ReplicaRow owner) {
        shard.owner = owner;
        shard.sinceMillis = nowMillis;
        if (owner.stays() && !shard.goesTo(owner) && !shard.isReserved() && !owner.hasEnded(shard.number)) {
            round.setHome(shard, owner);
            round.setHost(shard, null);
        }
    }

    private void ended(ShardRow shard, ReplicaRow replica) {
        shard.isAssigned = false;
        shard.crashes = 0;
        if (!replica.hasJustFailed(shard.number)) {
            shard.waitFor(nowMillis, Backoffs.afterEnds(++shard.ends));
            succeeded(shard, replica);
            excuse(replica, shard);
            shard.forgetFailures();
            return;
        }
        long ranMillis = replica.equals(shard.owner) ? nowMillis - shard.sinceMillis : 0;
        int ranSeconds = ranMillis < 0 || ranMillis >= Backoffs.RESET_MILLIS ? 0 : (int) (ranMillis / 1_000);
        replica.failed.set(shard.number);
        replica.failedMillis = nowMillis;
        replica.failedShard = shard.number;
        replica.error = replica.errorOf(shard.number);
        // The shards of one trial count as one fault.
        if (replica.equals(shard.host) && !shard.hasTrouble() && replica.dueMillis <= nowMillis) {
            replica.addFault(Fault.FAILS, Backoffs.CRASHES_MIN,
                    Timing.millis(Timing.PROOF_NANOS) + 1_000L * ranSeconds, nowMillis);
            replica.dueMillis = Math.max(replica.dueMillis, nowMillis + Backoffs.afterTrialOf(ranSeconds));
        }
        if (!isSpared(shard, replica)) {
            shard.failures++;
            shard.isRecovered = false;
            shard.ranSeconds = ranSeconds;
            shard.failedAt = replica;
            shard.error = replica.error.isEmpty() ? shard.error : replica.error;
            shard.waitFor(nowMillis, Backoffs.afterEnds(++shard.ends));
            if (Backoffs.isSlow(ranSeconds) && shard.keepsFailing()
                    && !shard.isInQuestionFor(replica.version) && !failsFastBeside(shard, replica)) {
                shard.goodVersion = null; // it has only seemed to work
            }
        }
        round.setHost(shard, null);
    }

    /** Whether the shard has failed at once in another version, which a slow failure here does not excuse. */
    private boolean failsFastBeside(ShardRow shard, ReplicaRow replica) {
        return plan.replicas.stream()
                .anyMatch(row -> row.version != replica.version && row.failed.get(shard.number)
                        && row.isInDoubt() && row.proofMillis < 2 * Timing.millis(Timing.PROOF_NANOS));
    }

    private void running(ShardRow shard, ReplicaRow owner, boolean hasFailed) {
        if (owner.faults > 0 && round.hasRun(shard, owner.proofMillis)) {
            excuse(owner, shard);
        }
        boolean isNews = shard.hasTrouble() || shard.host != null || hasFailed
                || shard.isInQuestionFor(owner.version);
        if (isNews && round.works(shard)) {
            succeeded(shard, owner);
        }
        if (shard.ends > 0 && round.hasRun(shard, Math.max(Backoffs.RESET_MILLIS, shard.proofMillis()))) {
            shard.ends = 0;
            shard.forgetFailures();
        }
    }

    private void succeeded(ShardRow shard, ReplicaRow replica) {
        if (shard.hasTrouble() && replica.equals(shard.host)) {
            doubt(shard.home, shard, replica);
        }
        // A pod that is not ready loses a shard without a trial. After a backoff, it may have been repaired.
        ReplicaRow last = shard.failedAt;
        if (shard.hasTrouble() && shard.crashes == 0 && last != null && last.takesShards() && !last.isReady()
                && shard.sinceMillis - shard.endedMillis < Timing.millis(Timing.PROOF_NANOS)) {
            doubt(last, shard, replica);
        }
        if (plan.replicas.stream()
                .anyMatch(row -> row.failed.get(shard.number) && row.version != replica.version)) {
            shard.goodVersion = replica.version;
        } else if (shard.isInQuestionFor(replica.version)) {
            shard.goodVersion = null;
        }
        shard.crashes = 0;
        shard.isRecovered = shard.failures > 0;
        if (!replica.isInDoubt()) {
            replica.failed.clear(shard.number);
        }
    }

    /** The shard works at the last replica, so the first one is to blame if it has failed there. */
    private void doubt(@Nullable ReplicaRow other, ShardRow shard, ReplicaRow replica) {
        if (other == null || other.equals(replica) || !other.failed.get(shard.number) || other.isInDoubt()
                || other.replica == null) {
            return;
        }
        other.addFault(shard.crashes > 0 ? Fault.CRASHES : Fault.FAILS, Backoffs.CRASHES_MIN,
                shard.proofMillis(), nowMillis);
        // The cause is not an outage that all share, so other shards need not wait for its end either.
        plan.shards.stream().filter(each -> each.failures > 0 && !each.isCrashing())
                .forEach(each -> each.dueMillis = Math.min(each.dueMillis,
                        Math.max(nowMillis, each.endedMillis + Backoffs.FIRST_MILLIS)));
    }

    /** The shard has worked at a replica for as long as the faults of that replica demand. */
    private void excuse(ReplicaRow replica, ShardRow shard) {
        if (!replica.isInDoubt() || Trials.canEndDoubt(round, shard, replica)) {
            replica.forgetFaults();
            replica.failed.clear(shard.number);
        }
    }

    /** A shard stays where it was on trial when that replica gets a share, and the shard has no trouble. */
    private void endTrial(ShardRow shard) {
        ReplicaRow host = shard.host;
        if (host == null || !round.isPreferred(host) || host.awaitsProbe() || shard.hasTrouble()
                || host.isInDoubt()) {
            return;
        }
        if (shard.home != null && shard.home.version != host.version && host.replaces > 0) {
            shard.home.restsMillis = nowMillis + REST_MILLIS;
        }
        round.setHome(shard, host);
        round.setHost(shard, null);
    }

    private void forgetFailures(ReplicaRow replica) {
        if (!replica.isInDoubt() && !replica.awaitsProbe()) {
            replica.failed.stream().mapToObj(plan.shards::get)
                    .filter(shard -> shard.failures == 0 && shard.crashes == 0).toList()
                    .forEach(shard -> replica.failed.clear(shard.number));
        }
        if (replica.failed.isEmpty()) {
            replica.failedShard = 0;
            replica.error = "";
        }
    }
}
