package dev.synod.group;

import dev.synod.group.ReplicaDetails.Followed;
import java.util.BitSet;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a replica remembers of others that have gone, and may only be restarting. It publishes that, so that
 * all replicas plan alike, including one that returns.
 */
final class Absences {
    private final int shardCount;
    /** By id, the replicas of the last view whose shards would wait for them. */
    private Map<String, Expected> expected = new TreeMap<>();
    /** By the hash code of their identity, the replicas whose shards wait for them. */
    private final TreeMap<Integer, Absence> absences = new TreeMap<>();

    private Followed followed = Followed.NONE;
    /** The votes that the followed number has in the last view. */
    private int votes;
    private long voteLostNanos;

    /** @param leavingNanos when it began to leave; null while it stays */
    private record Expected(int identity, int seconds, BitSet shards, @Nullable Long leavingNanos) {}

    private record Absence(BitSet shards, long untilNanos) {}

    Absences(int shardCount) {
        this.shardCount = shardCount;
    }

    /** Notices the replicas that have gone or returned. */
    void seen(GroupView view, long nowNanos) {
        Map<String, Expected> before = expected;
        expected = new TreeMap<>();
        var held = new BitSet();
        view.replicas().stream().filter(replica -> !replica.isLeaving()).map(Replica::held).forEach(held::or);
        for (Replica replica : view.replicas()) {
            // One that is no longer expected back, such as an isolated pod, has not gone.
            Expected known = before.remove(replica.id());
            if (replica.shardCount() == shardCount && replica.isExpectedBack()) {
                follow(replica, known, view, held, nowNanos);
            }
        }
        before.values().forEach(gone -> await(gone, nowNanos));
        expected.values().stream().filter(each -> each.leavingNanos != null)
                .forEach(leaving -> await(leaving, nowNanos));
        absences.entrySet().removeIf(entry -> view.hasBack(entry.getKey(), shardCount)
                && entry.getValue().shards.stream().allMatch(held::get));
    }

    private void follow(Replica replica, @Nullable Expected before, GroupView view, BitSet held,
            long nowNanos) {
        int identity = replica.identity().hashCode();
        if (before == null && (replica.isLeaving() || !view.hasBack(identity, shardCount))) {
            return; // it has never been ready
        }
        // It releases its locks when it leaves, and for a moment before each restart of a block.
        var shards = before == null ? new BitSet() : (BitSet) before.shards.clone();
        shards.andNot(held);
        shards.or(replica.held());
        view.replicas().stream().filter(other -> !other.id().equals(replica.id()))
                .forEach(other -> shards.andNot(other.details().lent()));
        expected.put(replica.id(), new Expected(identity, replica.details().returnSeconds(), shards,
                replica.isLeaving() ? goneSince(before, nowNanos) : null));
    }

    /** The wait begins with the leave, so that a block that ends slowly does not prolong it for others. */
    private static long goneSince(@Nullable Expected replica, long nowNanos) {
        return replica == null || replica.leavingNanos == null ? nowNanos : replica.leavingNanos;
    }

    private void await(Expected gone, long nowNanos) {
        Absence earlier = absences.get(gone.identity);
        long untilNanos = goneSince(gone, nowNanos)
                + Math.min(gone.seconds, ReplicaTimes.WAIT_SECONDS_MAX) * Timing.SECOND_NANOS;
        if (gone.shards.isEmpty() || nowNanos - untilNanos >= 0
                || earlier == null && absences.size() == ReplicaDetails.ABSENT_MAX) {
            return;
        }
        var shards = (BitSet) gone.shards.clone();
        if (earlier != null) {
            shards.or(earlier.shards);
        }
        absences.put(gone.identity, new Absence(shards, untilNanos));
    }

    /** Notices the votes for another number of shards that is in force. */
    void voted(Outlook now, long nowNanos) {
        if (now.isInForce || shardCount == 0) {
            followed = Followed.NONE;
        } else if (now.countInForce != followed.shardCount() || now.votesInForce >= followed.votes()) {
            followed = new Followed(now.countInForce, now.votesInForce);
        } else if (now.votesInForce < votes) {
            voteLostNanos = nowNanos;
        }
        votes = now.votesInForce;
    }

    /** Forgets those that have been away for too long. */
    void advance(Alarm alarm) {
        absences.values().removeIf(absence -> alarm.hasPassed(absence.untilNanos));
        if (votes < followed.votes() && alarm.hasPassed(voteLostNanos + Timing.VOTE_NANOS)) {
            followed = new Followed(followed.shardCount(), votes);
        }
    }

    /** The shards that wait, by the hash code of the identity for which they do. */
    SortedMap<Integer, BitSet> reserved() {
        SortedMap<Integer, BitSet> reserved = new TreeMap<>();
        absences.forEach((identity, absence) -> reserved.put(identity, absence.shards));
        return reserved;
    }

    Followed followed() {
        return followed;
    }
}
