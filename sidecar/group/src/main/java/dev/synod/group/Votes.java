package dev.synod.group;

import dev.synod.claim.Standing;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/** Decides which number of shards is in force. */
final class Votes {
    private static final class Tally {
        int ready;
        int staying;
        boolean isInUse;
        long oldestRevision = Long.MAX_VALUE;
    }

    private final TreeMap<Integer, Tally> byCount = new TreeMap<>();

    Votes(List<Replica> replicas) {
        for (Replica replica : replicas) {
            if (replica.shardCount() != 0) {
                Tally tally = byCount.computeIfAbsent(replica.shardCount(), _ -> new Tally());
                boolean stays = !replica.isLeaving();
                tally.ready += stays && replica.record().facts().standing() == Standing.READY ? 1 : 0;
                tally.staying += stays ? 1 : 0;
                tally.isInUse |= replica.usesCount();
                tally.oldestRevision = Math.min(tally.oldestRevision, replica.joinRevision());
            }
        }
    }

    /** Whether no replica asks for shards. */
    boolean isEmpty() {
        return byCount.isEmpty();
    }

    boolean hasOtherThan(int count) {
        return byCount.size() > (byCount.containsKey(count) ? 1 : 0);
    }

    int readyFor(int count) {
        return tally(count).ready;
    }

    private Tally tally(int count) {
        return byCount.getOrDefault(count, new Tally());
    }

    /**
     * The number of most ready replicas wins. If none is ready, the number of most replicas wins. In a tie,
     * the current number stays, and otherwise the oldest replica decides.
     *
     * @param current 0 if there is none
     * @param hasAbsentVote whether one more vote counts for the current number, because a replica has just
     *     gone, and may only be restarting
     */
    int winner(int current, boolean hasAbsentVote) {
        var candidates = new TreeMap<>(byCount);
        if (hasAbsentVote || candidates.isEmpty()) {
            candidates.putIfAbsent(current, new Tally());
        }
        boolean isAnyReady = hasAbsentVote || byCount.values().stream().anyMatch(tally -> tally.ready > 0);
        return candidates.keySet().stream().max(Comparator
                .<Integer>comparingInt(count -> readyFor(count) + (hasAbsentVote && count == current ? 1 : 0))
                .thenComparingInt(count -> isAnyReady ? 0 : tally(count).staying)
                .thenComparing(count -> count == current)
                .thenComparing(count -> tally(count).isInUse)
                .thenComparingLong(count -> -tally(count).oldestRevision)).orElse(current);
    }
}
