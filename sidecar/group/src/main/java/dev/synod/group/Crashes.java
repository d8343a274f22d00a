package dev.synod.group;

import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the shards that end the processes that run them. A replica that dies reports nothing, so the others
 * count.
 *
 * <ol>
 *   <li>When a replica vanishes without leaving, its shards with the highest count get one more. They explain
 *   its death, so its other shards do not become suspects. A shard in its pause explains nothing.
 *   <li>From a count of two, the next owner waits before it starts the block, and each further death doubles
 *   that pause. The first one is short, because two nodes may have failed.
 *   <li>The owner publishes its suspects, so that replicas that have restarted learn their count. It forgets
 *   one when its block has run for 30 s, or has ended.
 * </ol>
 */
final class Crashes {
    static final int PAUSE_FROM = 2;
    /** A replica that dies later than this after the start of a block does not continue its series. */
    static final long SURVIVAL_NANOS = 30 * Timing.SECOND_NANOS;

    private static final long FIRST_PAUSE_NANOS = 5 * Timing.SECOND_NANOS;
    private static final long PAUSE_NANOS_MAX = 300 * Timing.SECOND_NANOS;
    /** More would exceed the longest pause. */
    private static final int COUNT_MAX = 9;

    private final String id;
    /** For each shard, the hash code of the id of its holder in the last view; 0 if that leaves. */
    private final int[] holders;
    /** When each shard came to that holder; long ago if it was there in the first view. */
    private final long[] heldNanos;
    private final byte[] counts;
    /** When each count last rose, or was published. */
    private final long[] countedNanos;
    /** The suspects in the last view. */
    private BitSet published = new BitSet();
    private boolean hasSeenView;

    Crashes(String id, int shardCount) {
        this.id = id;
        holders = new int[shardCount];
        heldNanos = new long[shardCount];
        counts = new byte[shardCount];
        countedNanos = new long[shardCount];
    }

    /** @param isStarting after an outage, sessions end whose clients are alive and have not returned yet */
    void seen(GroupView view, boolean isStarting, long nowNanos) {
        for (int shard = 0; shard < counts.length; shard++) {
            if (published.get(shard)) {
                countedNanos[shard] = nowNanos;
            } else if (nowNanos - countedNanos[shard] >= SURVIVAL_NANOS) {
                counts[shard] = 0;
            }
        }
        if (!isStarting) {
            countDeaths(view, nowNanos);
        }
        BitSet before = published;
        published = new BitSet();
        var held = new BitSet();
        for (Replica replica : view.replicas()) {
            if (replica.shardCount() == counts.length && !replica.isLeaving()) {
                held.or(replica.held());
                follow(replica, before, nowNanos);
            }
        }
        for (int shard = held.nextClearBit(0); shard < holders.length; shard = held.nextClearBit(shard + 1)) {
            holders[shard] = 0;
        }
        hasSeenView = true;
    }

    private void countDeaths(GroupView view, long nowNanos) {
        Set<Integer> alive = view.replicas().stream().map(replica -> replica.id().hashCode())
                .collect(Collectors.toCollection(TreeSet::new));
        // A client that names its previous shards has only lost its session.
        var survived = new BitSet();
        view.replicas().forEach(replica -> survived.or(replica.record().settings().previous()));
        var orphans = new BitSet();
        Map<Integer, Integer> highest = new TreeMap<>();
        for (int shard = 0; shard < counts.length; shard++) {
            // The holder may have seen its grant earlier, so only half of the pause is certain.
            boolean hasRun = holders[shard] != 0 && nowNanos - heldNanos[shard] >= pauseNanos(shard) / 2;
            if (hasRun && !alive.contains(holders[shard]) && !survived.get(shard)) {
                orphans.set(shard);
                highest.merge(holders[shard], (int) counts[shard], Math::max);
            }
        }
        orphans.stream().filter(shard -> counts[shard] == highest.getOrDefault(holders[shard], 0))
                .forEach(shard -> {
                    counts[shard] = (byte) Math.min(counts[shard] + 1, COUNT_MAX);
                    countedNanos[shard] = nowNanos;
                });
    }

    private void follow(Replica replica, BitSet publishedBefore, long nowNanos) {
        ReplicaDetails details = replica.details();
        int holder = replica.id().hashCode();
        boolean isOwn = replica.id().equals(id);
        replica.held().stream().forEach(shard -> {
            boolean isSuspect = details.suspects().get(shard);
            published.set(shard, isSuspect);
            if (isSuspect && !isOwn) {
                counts[shard] = (byte) Math.min(details.crashes(), COUNT_MAX);
            } else if (!isOwn && publishedBefore.get(shard) && holders[shard] == holder) {
                counts[shard] = 0;
            }
            if (holders[shard] != holder) {
                holders[shard] = holder;
                heldNanos[shard] = hasSeenView ? nowNanos : nowNanos - PAUSE_NANOS_MAX;
            }
        });
    }

    /** How long the owner of a shard waits before it starts the block. */
    long pauseNanos(int shard) {
        return counts[shard] < PAUSE_FROM
                ? 0
                : Math.min(FIRST_PAUSE_NANOS << counts[shard] - PAUSE_FROM, PAUSE_NANOS_MAX);
    }

    int count(int shard) {
        return counts[shard];
    }

    /** The process has survived the block of this shard. */
    void survived(int shard) {
        counts[shard] = 0;
    }

    /** The highest count of these shards. */
    int highest(BitSet shards) {
        return shards.stream().map(this::count).max().orElse(0);
    }

    /** Those of these shards that have the highest count. */
    BitSet suspects(BitSet shards) {
        int highest = highest(shards);
        var suspects = new BitSet();
        shards.stream().filter(shard -> highest > 0 && counts[shard] == highest).forEach(suspects::set);
        return suspects;
    }
}
