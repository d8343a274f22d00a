package dev.synod.paxos;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * How long a voter waits for a sign of life of its leader, depending on how punctual such signs were
 * recently.
 *
 * <p>If they arrive on time, a leader that hangs is replaced after four heartbeats. On a busy machine,
 * processes do not run for a while, and signs of life come late although the leader works. Already small
 * delays announce long ones, so after a delay of one heartbeat the whole election timeout applies. So it does
 * after a leader was replaced that was only late.
 *
 * <p>No rule of the protocol relies on this time. If it is too short, an election is unnecessary, but safe.
 */
final class AdaptiveTimeout {
    private static final long PERIOD_NANOS = 10_000_000_000L;

    private final Timers timers;
    private long periodFromNanos;
    /** The longest time between two signs of life in this period, and in the previous one. */
    private long longestNanos;
    private long longestBeforeNanos;
    /** The leader that was heard last, and the one before it. */
    private @Nullable UUID leader;
    private long leaderNanos;
    private @Nullable UUID replaced;
    private long replacedNanos;
    private boolean foundLeader;

    /** Members that start together keep a machine busy, so a leader gets the whole timeout for one period. */
    AdaptiveTimeout(Timers timers, long nowNanos) {
        this.timers = timers;
        this.periodFromNanos = nowNanos;
        this.longestBeforeNanos = timers.silenceNanosMax();
    }

    AdaptiveTimeout copy() {
        AdaptiveTimeout copy = new AdaptiveTimeout(timers, periodFromNanos);
        copy.longestNanos = longestNanos;
        copy.longestBeforeNanos = longestBeforeNanos;
        copy.leader = leader;
        copy.leaderNanos = leaderNanos;
        copy.replaced = replaced;
        copy.replacedNanos = replacedNanos;
        copy.foundLeader = foundLeader;
        return copy;
    }

    /**
     * A leader was elected without this process, so the cluster is not starting: only measured delays count.
     * Otherwise this voter would refuse the probes of the others after each of its restarts.
     */
    void joinsLeader() {
        if (!foundLeader) {
            foundLeader = true;
            longestBeforeNanos = 0;
        }
    }

    /** This member leads. When it follows its previous leader again, that one was not late in between. */
    void leads() {
        if (leader != null) {
            replaced = leader;
            replacedNanos = leaderNanos;
            leader = null;
        }
    }

    /** A sign of life of the leader. */
    void heard(UUID from, long nowNanos) {
        if (from.equals(leader)) {
            heard(nowNanos, nowNanos - leaderNanos);
        } else {
            replaced = leader;
            replacedNanos = leaderNanos;
            leader = from;
        }
        leaderNanos = nowNanos;
    }

    /** A message at an old ballot. If its sender was silent for less than a timeout, it was only late. */
    void heardReplaced(UUID from, long nowNanos) {
        long lastNanos;
        if (from.equals(leader)) {
            lastNanos = leaderNanos;
            leaderNanos = nowNanos;
        } else if (from.equals(replaced)) {
            lastNanos = replacedNanos;
            replacedNanos = nowNanos;
        } else {
            return;
        }
        if (nowNanos - lastNanos < timers.silenceNanosMax()) {
            heard(nowNanos, nowNanos - lastNanos);
        }
    }

    /** A sign of life arrived {@code sinceLastNanos} after the previous one of the same leader. */
    void heard(long nowNanos, long sinceLastNanos) {
        long periodNanos = nowNanos - periodFromNanos;
        if (periodNanos >= PERIOD_NANOS) {
            longestBeforeNanos = periodNanos < 2 * PERIOD_NANOS ? longestNanos : 0;
            longestNanos = 0;
            periodFromNanos = nowNanos;
        }
        longestNanos = Math.max(longestNanos, sinceLastNanos);
    }

    /** The silence after which a leader no longer counts as running. */
    long silenceNanos() {
        return between(timers.silenceNanosMin(), timers.silenceNanosMax());
    }

    /** The random time that this voter waits in addition is below this. */
    long spreadNanos() {
        return between(Math.min(timers.spreadNanosMin(), timers.spreadNanosMax()), timers.spreadNanosMax());
    }

    private long between(long punctualNanos, long lateNanos) {
        double caution = timers.caution(Math.max(longestNanos, longestBeforeNanos));
        return punctualNanos + (long) ((lateNanos - punctualNanos) * caution);
    }
}
