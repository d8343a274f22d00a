package dev.synod.group;

import dev.synod.claim.PodStanding;
import dev.synod.group.Combination.Option;
import dev.synod.group.Combination.Probe;
import java.util.BitSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A pod, with its agent, and with what the kubelet and the operator do for it. Times are in seconds. */
final class KubePod {
    private static final int PROBE_PERIOD = 2;
    private static final int FAILURE_THRESHOLD = 3;
    private static final int STARTUP_LIMIT = 50;
    private static final int TTL = 10;
    private static final int FREEZE = 25;
    private static final int FIRST_BACKOFF = 10;
    private static final int BACKOFF_MAX = 300;
    private static final int BACKOFF_RESET = 600;

    final String name;
    final int version;
    final PodStanding standing;
    /** Null while its application does not run, or has no session. */
    Fleet.@Nullable Pod process;
    boolean isReady;
    boolean isDeleted;
    boolean isInWorkload = true;
    /** Whether it has handed its work to a ready pod of the workload that it has left. */
    boolean hasGivenWorkUp;
    boolean isFrozen;
    /** The longest time for which one of its blocks has run. */
    double longestWork;
    /** The shards whose work has ever failed in it. */
    final BitSet failed = new BitSet();
    /** Those that have failed in its current process, and have not worked anywhere since. */
    final BitSet failedInProcess = new BitSet();

    private final Fleet fleet;
    private final Combination combination;
    private final double[] blockStarts;
    private int now;
    private int startsAt;
    private int backoff;
    private int readyAt;
    private int failedProbes;
    private boolean hasStartedUp;

    KubePod(Fleet fleet, Combination combination, String name, int version, int startsAfter) {
        this.fleet = fleet;
        this.combination = combination;
        this.name = name;
        this.version = version;
        this.standing = new PodStanding(fleet::nowNanos);
        standing.observeVersion("v" + version);
        this.blockStarts = new double[combination.shards()];
        this.startsAt = startsAfter;
        report();
    }

    Set<Integer> shards() {
        return process == null ? Set.of() : process.blocks.keySet();
    }

    boolean isAvailable() {
        return isReady && now - readyAt >= (combination.has(Option.MIN_READY_SECONDS) ? 5 : 0);
    }

    /** Whether it has been ready for so long that its agent has read that. */
    boolean isKnownAsReady() {
        return isReady && now - readyAt >= 2;
    }

    /** Whether the kubelet has made its application wait for minutes before the last restart. */
    boolean hasLongBackoff() {
        return backoff == BACKOFF_MAX;
    }

    boolean isGone() {
        return isDeleted && process == null && !isFrozen;
    }

    /** For how long the block of one of its shards has run. */
    double age(int shard) {
        return fleet.nowNanos() / 1e9 - blockStarts[shard];
    }

    void started(int shard) {
        blockStarts[shard] = fleet.nowNanos() / 1e9;
    }

    /** One second has passed. */
    void tick() {
        now++;
        if (process != null && process.ending != null) {
            process.die();
            exited();
        }
        if (process == null && !isFrozen && !isDeleted && now >= startsAt) {
            join(new BitSet());
        }
        double work = isFrozen ? 0 : shards().stream().mapToDouble(this::age).max().orElse(0);
        longestWork = Math.max(longestWork, work);
        if ((process != null || isFrozen) && now % PROBE_PERIOD == 0) {
            probe(work >= 1.5);
        }
    }

    private void join(BitSet previous) {
        failedInProcess.clear();
        process = fleet.join(name, combination.settings(previous), standing);
        process.finishSeconds = combination.has(Option.FINISH_WITHIN) ? Combination.FINISH_SECONDS : 0;
    }

    private void probe(boolean works) {
        hasStartedUp |= works;
        boolean passes = switch (combination.probe()) {
            case NONE -> true;
            case WORK -> standing.probe().ask(Timing.PROOF_NANOS).isEmpty();
            case READINESS -> works;
            case STARTUP -> hasStartedUp;
        };
        failedProbes = passes ? 0 : failedProbes + 1;
        setReady(passes || isReady && failedProbes < FAILURE_THRESHOLD);
        if (combination.probe() == Probe.STARTUP && !passes && now - startsAt >= STARTUP_LIMIT) {
            terminate();
        }
    }

    private void setReady(boolean ready) {
        if (ready != isReady) {
            isReady = ready;
            readyAt = now;
            report();
        }
    }

    /** The operator marks the pod, and the agent reads that. */
    private void report() {
        boolean ready = isReady;
        fleet.later(1.5, () -> standing.observe(false, ready));
    }

    private void terminate() {
        if (process != null && !isFrozen) {
            process.claim.leave();
        }
    }

    /** The block of one of its shards ends with an error. */
    void fail(int shard) {
        Objects.requireNonNull(process).end(shard, new BlockEnd.Failed("broken"));
    }

    void delete() {
        isDeleted = true;
        terminate();
    }

    void kill() {
        if (process != null && !isFrozen) {
            process.crash();
            exited();
        }
    }

    /** The kubelet restarts a container at once, and then after a backoff. */
    private void exited() {
        process = null;
        hasStartedUp = false;
        setReady(false);
        backoff = now - startsAt >= BACKOFF_RESET ? 0 : backoff;
        startsAt = now + backoff + 3;
        backoff = Math.clamp(2L * backoff, FIRST_BACKOFF, BACKOFF_MAX);
    }

    /** The application stands still for longer than its TTL, and then joins again. */
    void freeze() {
        Fleet.Pod frozen = process;
        if (frozen == null) {
            return;
        }
        var previous = new BitSet();
        shards().forEach(previous::set);
        isFrozen = true;
        frozen.isFrozen = true;
        frozen.ignoresSignals = true;
        frozen.asksForShards = false;
        fleet.later(TTL, () -> {
            frozen.die();
            process = null;
        });
        fleet.later(FREEZE, () -> {
            isFrozen = false;
            if (!isDeleted) {
                join(previous);
            }
        });
    }

    @Override
    public String toString() {
        return name + "/v" + version + (isReady ? "" : " unready") + (isDeleted ? " deleted" : "")
                + (isInWorkload ? "" : " isolated") + (process == null ? " down" : " " + shards());
    }
}
