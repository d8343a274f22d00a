package dev.synod.group;

import dev.synod.claim.ClaimSession;
import org.jspecify.annotations.Nullable;

/** One timer for all deadlines of a replica. It rings at the earliest one that somebody has asked about. */
final class Alarm {
    private final ClaimSession session;
    private final Runnable ring;
    private long ringNanos;
    /** Null while no timer runs. */
    private @Nullable Runnable cancel;

    Alarm(ClaimSession session, Runnable ring) {
        this.session = session;
        this.ring = ring;
    }

    long nowNanos() {
        return session.nowNanos();
    }

    /** Whether this time has passed. If not, the alarm rings then or earlier. */
    boolean hasPassed(long deadlineNanos) {
        if (deadlineNanos - session.nowNanos() <= 0) {
            return true;
        }
        ringAt(deadlineNanos);
        return false;
    }

    void ringAt(long deadlineNanos) {
        if (cancel == null || deadlineNanos - ringNanos < 0) {
            stop();
            ringNanos = deadlineNanos;
            cancel = session.schedule(Math.max(0, deadlineNanos - session.nowNanos()), () -> {
                cancel = null;
                ring.run();
            });
        }
    }

    void stop() {
        if (cancel != null) {
            cancel.run();
            cancel = null;
        }
    }
}
