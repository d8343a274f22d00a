package dev.synod.api;

import com.google.protobuf.Duration;
import dev.synod.coordination.v1.SessionState;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Measures how long the locks and leaderships of one session are guaranteed. The Java client uses it, and so
 * does an agent for the jobs and the campaign of its pod. For the sessions of their clients, members and
 * agents use {@code dev.synod.member.Guarantee}. Both are tested with
 * {@code tests/clients/guarantee-cases.txt}.
 *
 * <ol>
 *   <li>A guarantee counts from when the answered heartbeat was <em>sent</em>, and not from when the answer
 *   arrived. So it ends here before it ends at the sender of the answer, even if the answer was delayed or
 *   this process was paused.
 *   <li>A notice that does not answer a heartbeat may be old. It shortens the guarantee and never extends it.
 *   <li>When the third heartbeat in a row is due and none was answered, the session is suspended: everything
 *   is still guaranteed, but the application should start nothing new.
 *   <li>Some monotonic clocks stop while the machine sleeps. The time of day then shows that it slept, and
 *   nothing is guaranteed until a heartbeat is answered that was sent afterwards. A sleep of up to two
 *   heartbeat intervals only shortens the guarantee.
 * </ol>
 *
 * <p>Callers pass the time of their monotonic clock, of which only differences matter. Not thread-safe.
 */
public final class SessionClock {
    private static final int HEARTBEATS_PER_TTL = 10;
    private static final long HEARTBEAT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final int INTERVALS_OF_REST = 3;
    /** The session is suspended this many intervals after the first unanswered heartbeat was due. */
    private static final int ANSWER_WAIT_INTERVALS = 2;
    /** Older heartbeats without an answer are forgotten, because newer answers replace theirs. */
    private static final int UNANSWERED_MAX = 64;

    /** Shorter sleeps count once they add up to this, because the time of day is not exact. */
    private static final long SLEEP_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(100);

    /** A heartbeat. {@code sleptNanos} is the value of the field when it was sent. */
    private record Sent(long sequence, long nanos, long sleptNanos) {}

    private final ArrayDeque<Sent> unanswered = new ArrayDeque<>();
    private final long marginNanos;
    private long heartbeatNanos = HEARTBEAT_NANOS_MAX;
    private long restNanos = HEARTBEAT_NANOS_MAX;
    private long sequence;
    private long guaranteedUntilNanos;
    /** When the newest answered heartbeat was sent. */
    private long answeredSentNanos;
    private SessionState reported = SessionState.SESSION_STATE_JEOPARDY;
    /** The sum of all sleeps. */
    private long sleptNanos;
    private long comparedNanos;
    private long comparedWallMillis;

    /**
     * Nothing is guaranteed before the first answer.
     *
     * @param marginNanos subtracted from every guarantee, so that its user has time to stop before it ends
     * @param nowNanos the time of the monotonic clock
     * @param wallMillis the time of day
     */
    public SessionClock(long marginNanos, long nowNanos, long wallMillis) {
        this.marginNanos = marginNanos;
        guaranteedUntilNanos = nowNanos;
        answeredSentNanos = nowNanos;
        comparedNanos = nowNanos;
        comparedWallMillis = wallMillis;
    }

    /** Sets the time to live of the session, which determines the heartbeat interval. */
    public void ttl(long ttlNanos) {
        heartbeatNanos = Math.min(ttlNanos / HEARTBEATS_PER_TTL, HEARTBEAT_NANOS_MAX);
        restNanos = heartbeatNanos;
    }

    /**
     * Sets the time to live of the session for a client that sends fewer heartbeats while all of them are
     * answered. The guarantee is then renewed less often, but it is counted in the same way. If the time to
     * live is below 10 s, the client sends all heartbeats, because a short delay could use up the guarantee.
     */
    public void ttlWithRests(long ttlNanos) {
        ttl(ttlNanos);
        if (heartbeatNanos == HEARTBEAT_NANOS_MAX) {
            restNanos = INTERVALS_OF_REST * heartbeatNanos;
        }
    }

    /** Time between two heartbeats while one is unanswered: a tenth of the time to live, at most 1 s. */
    public long heartbeatNanos() {
        return heartbeatNanos;
    }

    /** Time from an answered heartbeat to the next one. */
    public long restNanos() {
        return restNanos;
    }

    /** Returns the sequence number of a heartbeat, or of a request to attach, that is sent now. */
    public long send(long nowNanos) {
        if (unanswered.size() == UNANSWERED_MAX) {
            unanswered.remove();
        }
        unanswered.add(new Sent(++sequence, nowNanos, sleptNanos));
        return sequence;
    }

    /** Number of heartbeats that were sent after the newest answered one. */
    public int unanswered() {
        return unanswered.size();
    }

    /**
     * Handles the answer to the heartbeat with this sequence number.
     *
     * @param state the state of the session, as the sender of the answer sees it
     * @param guaranteedFor how long everything was guaranteed when the answer was sent
     */
    public void answered(long answeredSequence, SessionState state, Duration guaranteedFor) {
        while (!unanswered.isEmpty() && unanswered.element().sequence < answeredSequence) {
            unanswered.remove();
        }
        if (unanswered.isEmpty() || unanswered.element().sequence != answeredSequence) {
            return;
        }
        Sent sent = unanswered.remove();
        long sleptSinceNanos = sleptNanos - sent.sleptNanos;
        reported = state;
        if (isLong(sleptSinceNanos)) {
            return;
        }
        long sentNanos = sent.nanos - sleptSinceNanos;
        answeredSentNanos = sentNanos;
        long untilNanos = sentNanos + nanos(state, guaranteedFor);
        if (untilNanos == sentNanos) {
            endBy(sentNanos);
        } else if (untilNanos - guaranteedUntilNanos > 0) {
            guaranteedUntilNanos = untilNanos;
        }
    }

    /** Handles a notice that does not answer a heartbeat; see {@link #answered} for the parameters. */
    public void notified(SessionState state, Duration guaranteedFor, long nowNanos) {
        reported = state;
        endBy(nowNanos + nanos(state, guaranteedFor));
    }

    /** Nothing is guaranteed in a state that this release does not know. */
    private long nanos(SessionState state, Duration guaranteedFor) {
        return state == SessionState.SESSION_STATE_ACTIVE || state == SessionState.SESSION_STATE_SUSPENDED
                ? Math.max(0, TimeUnit.SECONDS.toNanos(guaranteedFor.getSeconds()) + guaranteedFor.getNanos()
                        - marginNanos)
                : 0;
    }

    /** Suspends the session until the next answer, because its stream ended. */
    public void disconnected() {
        reported = SessionState.SESSION_STATE_SUSPENDED;
    }

    /** Shortens the guarantee to this time, if it is longer. */
    public void endBy(long untilNanos) {
        if (untilNanos - guaranteedUntilNanos < 0) {
            guaranteedUntilNanos = untilNanos;
        }
    }

    /**
     * Ends or shortens the guarantee if the machine slept since the last call. Call this before you rely on
     * the clock.
     */
    public void compare(long nowNanos, long wallMillis) {
        long wallNanos = TimeUnit.MILLISECONDS.toNanos(wallMillis - comparedWallMillis);
        long sleepNanos = wallNanos - (nowNanos - comparedNanos);
        if (sleepNanos >= 0 && sleepNanos < SLEEP_NANOS_MIN) {
            return;
        }
        sleptNanos += Math.max(0, sleepNanos);
        if (isLong(sleepNanos)) {
            endBy(nowNanos);
        } else if (sleepNanos > 0) {
            // The last answer is longer ago than the monotonic clock shows.
            guaranteedUntilNanos -= sleepNanos;
            answeredSentNanos -= sleepNanos;
        }
        comparedNanos = nowNanos;
        comparedWallMillis = wallMillis;
    }

    private boolean isLong(long sleepNanos) {
        return sleepNanos > 2 * heartbeatNanos;
    }

    /** The state at this time: ACTIVE, SUSPENDED or JEOPARDY. */
    public SessionState state(long nowNanos) {
        if (nowNanos - guaranteedUntilNanos >= 0) {
            return SessionState.SESSION_STATE_JEOPARDY;
        }
        return reported == SessionState.SESSION_STATE_ACTIVE && nowNanos - suspendedAtNanos() < 0
                ? SessionState.SESSION_STATE_ACTIVE
                : SessionState.SESSION_STATE_SUSPENDED;
    }

    /** The time at which the guarantee ends unless another answer extends it. */
    public long guaranteedUntilNanos() {
        return guaranteedUntilNanos;
    }

    /** The time left until the state can change by itself; at most one heartbeat. */
    public long unchangedForNanos(long nowNanos) {
        long suspendedIn = suspendedAtNanos() - nowNanos;
        long endsIn = guaranteedUntilNanos - nowNanos;
        long first = suspendedIn > 0 ? Math.min(suspendedIn, heartbeatNanos) : heartbeatNanos;
        return endsIn > 0 ? Math.min(endsIn, first) : first;
    }

    /**
     * How far the time of day was ahead of the monotonic clock at the last comparison. If it is further ahead
     * now, the machine slept, and {@link #guaranteedUntilNanos} does not include that yet.
     */
    public long wallAheadNanos() {
        return TimeUnit.MILLISECONDS.toNanos(comparedWallMillis) - comparedNanos;
    }

    private long suspendedAtNanos() {
        return answeredSentNanos + restNanos + ANSWER_WAIT_INTERVALS * heartbeatNanos;
    }
}
