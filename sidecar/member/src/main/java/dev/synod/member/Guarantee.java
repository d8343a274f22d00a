package dev.synod.member;

/**
 * How long the locks and leaderships of one session are guaranteed on this member or agent.
 *
 * <ol>
 *   <li>A guarantee counts from when the acknowledged renewal was <em>sent</em>. The leader counts from its
 *   arrival, which is later. Its clock may run faster by the allowed drift, which is subtracted. So the
 *   guarantee always ends before the leader ends the session.
 *   <li>After three intervals without an acknowledgement the session is suspended.
 *   <li>After the machine slept, only acknowledgements of later renewals count. A sleep of up to two
 *   intervals only shortens the guarantee.
 * </ol>
 *
 * <p>{@code dev.synod.api.SessionClock} applies the same rules to the answers of a sidecar, for clients. It
 * belongs to the published API and needs gRPC, which this module must not use. Both are tested with
 * {@code tests/clients/guarantee-cases.txt}, and a test of {@code sidecar/node} compares their states.
 */
public final class Guarantee {
    private static final long MILLISECOND_NANOS = 1_000_000;
    /** How many renewals are sent within a TTL. */
    private static final int RENEWALS_PER_TTL = 10;
    /** Number of renewal intervals without an acknowledgement after which a session is suspended. */
    private static final int INTERVALS_UNTIL_SUSPENDED = 3;

    private final long lengthNanos;
    private final long intervalNanos;
    /** When the newest acknowledged renewal was sent. Short sleeps since then are subtracted. */
    private Moment renewed = new Moment(0, Moment.UNKNOWN);
    private long untilNanos;

    /** Nothing is guaranteed before the first acknowledgement. */
    public Guarantee(long ttlNanos, MemberOptions options) {
        int drift = options.driftPerMille();
        lengthNanos = ttlNanos / (1_000 + drift) * (1_000 - drift) - options.marginNanos();
        intervalNanos = Math.max(Math.min(ttlNanos / RENEWALS_PER_TTL, options.renewalNanosMax()),
                MILLISECOND_NANOS);
    }

    /** The longest time between two renewals. */
    public long intervalNanos() {
        return intervalNanos;
    }

    /** A renewal that was sent at this moment, or the request to attach the session, was acknowledged. */
    public void acknowledged(Moment sent, Moment now) {
        acknowledged(sent, now, lengthNanos);
    }

    /** A member answered the heartbeat that an agent sent at this moment, and guaranteed this much time. */
    public void acknowledged(Moment sent, Moment now, long guaranteedNanos) {
        compare(now); // first, or the previous guarantee would keep the time of a sleep
        if (isLong(now.sleptNanosSince(sent))) {
            return;
        }
        Moment since = sent.seenFrom(now);
        if (since.nanos() >= renewed.seenFrom(now).nanos()) {
            renewed = since;
        }
        untilNanos = Math.max(untilNanos, since.nanos() + guaranteedNanos);
    }

    /** Shortens the guarantee to this time, if it is longer. */
    public void endBy(long nanos) {
        untilNanos = Math.min(untilNanos, nanos);
    }

    /** Ends or shortens the guarantee if the machine slept, and returns whether it has ended. */
    public boolean compare(Moment now) {
        long sleptNanos = now.sleptNanosSince(renewed);
        if (isLong(sleptNanos)) {
            boolean ends = now.nanos() < untilNanos;
            untilNanos = Math.min(untilNanos, now.nanos());
            return ends;
        }
        renewed = renewed.seenFrom(now);
        untilNanos -= sleptNanos;
        return false;
    }

    private boolean isLong(long sleptNanos) {
        return sleptNanos > 2 * intervalNanos;
    }

    /** The status at this time: ACTIVE, SUSPENDED or JEOPARDY. */
    public SessionStatus status(long nowNanos) {
        if (nowNanos >= untilNanos) {
            return SessionStatus.JEOPARDY;
        }
        return nowNanos >= suspendedAtNanos() ? SessionStatus.SUSPENDED : SessionStatus.ACTIVE;
    }

    /** When everything is guaranteed until, unless another renewal is acknowledged. */
    public long untilNanos() {
        return untilNanos;
    }

    /** When the session is suspended, unless another renewal is acknowledged. */
    public long suspendedAtNanos() {
        return renewed.nanos() + INTERVALS_UNTIL_SUSPENDED * intervalNanos;
    }
}
