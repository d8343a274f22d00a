package dev.synod.group;

import dev.synod.group.ReplicaDetails.Followed;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a replica remembers of others that have gone, and may only be restarting. It publishes that, so that
 * all replicas plan alike, including one that returns.
 */
final class Absences {
    private final int shardCount;
    /** By the hash code of their identity, the replicas of the last view whose shards would wait for them. */
    private Map<Integer, Integer> returnSeconds = new TreeMap<>();
    private final TreeMap<Integer, Long> untilNanos = new TreeMap<>();

    private Followed followed = Followed.NONE;
    /** The votes that the followed number has in the last view. */
    private int votes;
    private long voteLostNanos;

    Absences(int shardCount) {
        this.shardCount = shardCount;
    }

    /** Notices the replicas that have gone or returned. */
    void seen(GroupView view, long nowNanos) {
        Map<Integer, Integer> gone = new TreeMap<>(returnSeconds);
        returnSeconds = new TreeMap<>();
        for (Replica replica : view.replicas()) {
            int identity = replica.identity().hashCode();
            boolean wasExpected = gone.remove(identity) != null;
            // Otherwise each death of a pod that never gets ready would prolong the wait.
            if (replica.shardCount() == shardCount && replica.isExpectedBack()
                    && (wasExpected || view.hasBack(identity, shardCount))) {
                returnSeconds.put(identity, replica.details().returnSeconds());
            }
        }
        gone.forEach((identity, seconds) -> {
            if (untilNanos.size() < ReplicaDetails.ABSENT_MAX) {
                untilNanos.put(identity, nowNanos
                        + Math.min(seconds, ReplicaTimes.WAIT_SECONDS_MAX) * Timing.SECOND_NANOS);
            }
        });
        untilNanos.keySet().removeIf(identity -> view.hasBack(identity, shardCount));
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
        untilNanos.values().removeIf(alarm::hasPassed);
        if (votes < followed.votes() && alarm.hasPassed(voteLostNanos + Timing.VOTE_NANOS)) {
            followed = new Followed(followed.shardCount(), votes);
        }
    }

    /** The hash codes of the identities whose shards wait for them. */
    List<Integer> identities() {
        return List.copyOf(untilNanos.keySet());
    }

    Followed followed() {
        return followed;
    }
}
