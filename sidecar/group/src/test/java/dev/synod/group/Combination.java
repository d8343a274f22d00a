package dev.synod.group;

import dev.synod.bytes.Bytes;
import dev.synod.bytes.SeededRandom;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One workload, and what happens to it. Its text names it completely, and also chooses its random times. */
record Combination(Event event, Work work, int replicas, int shards, Rollout rollout, Probe probe,
        Set<Option> options) {
    static final int RETURN_SECONDS = 120;
    static final int FINISH_SECONDS = 15;
    static final int SETTLE_SECONDS = 30;
    static final int SLOW_SECONDS = 20;

    private static final int[] SHARDS = {1, 2, 4, 6, 24};
    private static final int[] SIZES = {Event.values().length, Work.values().length, 5, SHARDS.length,
        Rollout.values().length, Probe.values().length, 2, 2, 2, 2, 2};

    enum Event {
        START,
        ROLLOUT,
        UNDO,
        DEATH,
        TWO_DEATHS,
        FREEZE,
        SCALING,
        /** One pod loses the label of its workload. */
        ISOLATION,
        /** The workload is deleted, and its pods stay. */
        ORPHANS,
        /** After that, the workload is created again with the next version. */
        REPLACEMENT,
        /** After that, the workload is created again, and adopts its pods. */
        ADOPTION,
        /** One pod is isolated, and the workload is then scaled to zero. */
        SHUTDOWN
    }

    /** Work that fails ends its block, and work that crashes ends its process. */
    enum Work {
        WELL,
        SHARD_FAILS,
        SHARD_CRASHES,
        REPLICA_FAILS,
        REPLICA_CRASHES,
        VERSION_FAILS,
        VERSION_CRASHES,
        /** The new version fails at one shard. */
        VERSION_FAILS_ONE,
        /** The new version fails at three shards of four. */
        VERSION_FAILS_MOST,
        /** As the ones above, but 20 s after the start. */
        SHARD_FAILS_SLOWLY,
        REPLICA_FAILS_SLOWLY,
        OUTAGE;

        boolean crashes() {
            return this == SHARD_CRASHES || this == REPLICA_CRASHES || this == VERSION_CRASHES;
        }

        boolean hasBadShard() {
            return this == SHARD_FAILS || this == SHARD_CRASHES || this == SHARD_FAILS_SLOWLY;
        }

        boolean hasBadReplica() {
            return this == REPLICA_FAILS || this == REPLICA_CRASHES || this == REPLICA_FAILS_SLOWLY;
        }

        boolean hasBadVersion() {
            return this == VERSION_FAILS || this == VERSION_CRASHES || hasPartlyBadVersion();
        }

        boolean hasPartlyBadVersion() {
            return this == VERSION_FAILS_ONE || this == VERSION_FAILS_MOST;
        }

        boolean isSlow() {
            return this == SHARD_FAILS_SLOWLY || this == REPLICA_FAILS_SLOWLY;
        }
    }

    enum Rollout {
        DEFAULT,
        NO_SURGE,
        RECREATE,
        STATEFUL_SET
    }

    enum Probe {
        NONE,
        /** {@code /healthz/work}. */
        WORK,
        /** The pod is ready while it runs a shard. */
        READINESS,
        /** The kubelet restarts the application unless it runs a shard within 50 s. */
        STARTUP
    }

    enum Option {
        MAX_SHARDS,
        FINISH_WITHIN,
        SETTLE_AFTER,
        RETURN_WITHIN,
        MIN_READY_SECONDS
    }

    /** Combinations in which any {@code strength} dimensions have all their values together. */
    static List<Combination> covering(int strength, long seed) {
        return CoveringArray.rows(SIZES, strength, seed).stream().map(Combination::of).toList();
    }

    static List<Combination> random(int count, long seed) {
        var random = new SeededRandom(seed);
        return Stream.generate(() -> of(Arrays.stream(SIZES).map(random::below).toArray())).limit(count)
                .toList();
    }

    private static Combination of(int[] row) {
        Set<Option> options = EnumSet.allOf(Option.class);
        options.removeIf(option -> row[6 + option.ordinal()] == 0);
        return new Combination(Event.values()[row[0]], Work.values()[row[1]], row[2] + 1, SHARDS[row[3]],
                Rollout.values()[row[4]], Probe.values()[row[5]], options);
    }

    /** Reads the result of {@link #toString}. */
    static Combination parse(String text) {
        List<String> words = List.of(text.split(" "));
        Set<Option> options = EnumSet.noneOf(Option.class);
        words.stream().skip(6).map(Option::valueOf).forEach(options::add);
        return new Combination(Event.valueOf(words.get(0)), Work.valueOf(words.get(1)),
                Integer.parseInt(words.get(2)), Integer.parseInt(words.get(3)), Rollout.valueOf(words.get(4)),
                Probe.valueOf(words.get(5)), options);
    }

    boolean has(Option option) {
        return options.contains(option);
    }

    /** With its option, the replicas can just hold all shards. */
    int capacity() {
        return has(Option.MAX_SHARDS) ? Math.ceilDiv(shards, replicas) : shards;
    }

    int goodShards() {
        return work.hasBadShard() ? shards - 1 : shards;
    }

    int maxSurge() {
        return rollout == Rollout.DEFAULT ? Math.ceilDiv(replicas, 4) : 0;
    }

    int maxUnavailable() {
        return rollout == Rollout.DEFAULT ? replicas / 4 : 1;
    }

    GroupSettings settings(BitSet previous) {
        return new GroupSettings(shards, has(Option.MAX_SHARDS) ? capacity() : 0, Bytes.EMPTY, previous);
    }

    ReplicaTimes times() {
        return new ReplicaTimes(
                has(Option.SETTLE_AFTER) ? SETTLE_SECONDS * Timing.SECOND_NANOS : Timing.SETTLE_NANOS,
                has(Option.FINISH_WITHIN) ? 2 * FINISH_SECONDS * Timing.SECOND_NANOS : Timing.STUCK_NANOS,
                has(Option.RETURN_WITHIN) ? RETURN_SECONDS : 0);
    }

    @Override
    public String toString() {
        return Stream.concat(Arrays.stream(new Object[] {event, work, replicas, shards, rollout, probe}),
                options.stream()).map(String::valueOf).collect(Collectors.joining(" "));
    }
}
