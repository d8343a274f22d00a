package dev.synod.agent;

import dev.synod.member.Guarantee;
import dev.synod.member.MemberOptions;
import dev.synod.member.Moment;
import dev.synod.member.SessionStatus;
import java.util.TreeMap;

/** The heartbeats of one session to its members, and the {@link Guarantee} that their answers give. */
final class Heartbeats {
    /** Older heartbeats without an answer are forgotten, because newer answers replace theirs. */
    private static final int UNANSWERED_MAX = 64;

    private final Guarantee guarantee;
    private final TreeMap<Long, Moment> unanswered = new TreeMap<>();
    private boolean activeAtMember;
    /** Whether the member has not reported a guarantee since the session was attached to it. */
    private boolean isNewAtMember;
    private long sequence;
    private long dueNanos;

    Heartbeats(long ttlNanos, Moment now) {
        guarantee = new Guarantee(ttlNanos, MemberOptions.DEFAULT);
        dueNanos = now.nanos() + guarantee.intervalNanos();
    }

    /** When the next heartbeat is due. */
    long dueNanos() {
        return dueNanos;
    }

    /** Returns the sequence number of a heartbeat that is sent now. */
    long send(Moment now) {
        dueNanos = Slots.nextNanos(now, guarantee.intervalNanos());
        unanswered.put(++sequence, now);
        if (unanswered.size() > UNANSWERED_MAX) {
            unanswered.pollFirstEntry();
        }
        return sequence;
    }

    void answered(SessionMessage.HeartbeatReply reply, Moment now) {
        Moment sent = unanswered.get(reply.sequence());
        if (sent != null) {
            unanswered.headMap(reply.sequence(), true).clear();
            answered(sent, reply.status(), reply.guaranteedNanos(), now);
        }
    }

    /**
     * A member answered a request to attach. On slow disks that can take longer than the TTL. The member then
     * has no guarantee yet, but that of the previous attachment still holds.
     */
    void attached(Moment sent, SessionMessage.Attached reply, Moment now) {
        isNewAtMember = true;
        answered(sent, reply.status(), reply.guaranteedNanos(), now);
        dueNanos = Math.min(dueNanos, sent.nanos() + guarantee.intervalNanos());
    }

    /** The answer may have been delayed for long. */
    private void answered(Moment sent, SessionStatus status, long guaranteedNanos, Moment now) {
        activeAtMember = status == SessionStatus.ACTIVE;
        if (holds(status) && guaranteedNanos > 0) {
            isNewAtMember = false;
            guarantee.acknowledged(sent, now, guaranteedNanos);
        } else if (!isNewAtMember) {
            guarantee.endBy(sent.nanos());
        }
    }

    /**
     * Nobody knows how old a notice is, so it never extends the guarantee. If it says that the session is
     * active again, a heartbeat asks for the new guarantee at once.
     */
    void notified(SessionMessage.StateChange change, Moment now) {
        if (change.status() == SessionStatus.ACTIVE) {
            dueNanos = now.nanos();
        } else {
            activeAtMember = false;
        }
        if (!isNewAtMember) {
            guarantee.endBy(now.nanos() + (holds(change.status()) ? change.guaranteedNanos() : 0));
        }
    }

    private static boolean holds(SessionStatus status) {
        return status == SessionStatus.ACTIVE || status == SessionStatus.SUSPENDED;
    }

    /** ACTIVE, SUSPENDED or JEOPARDY. */
    SessionStatus status(Moment now) {
        guarantee.compare(now);
        SessionStatus own = guarantee.status(now.nanos());
        return own == SessionStatus.ACTIVE && !activeAtMember ? SessionStatus.SUSPENDED : own;
    }

    long guaranteedNanos(Moment now) {
        guarantee.compare(now);
        return Math.max(0, guarantee.untilNanos() - now.nanos());
    }

    /** When the status can next change by itself. Only a look at the clocks shows that the machine slept. */
    long lookAtNanos(Moment now) {
        long next = now.nanos() + guarantee.intervalNanos();
        if (guarantee.suspendedAtNanos() > now.nanos()) {
            next = Math.min(next, guarantee.suspendedAtNanos());
        }
        return guarantee.untilNanos() > now.nanos() ? Math.min(next, guarantee.untilNanos()) : next;
    }
}
