package dev.synod.e2e.workload;

import dev.synod.client.Session;
import dev.synod.client.SessionState;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** The latest time until which a session or a claim was guaranteed to its client. Thread-safe. */
final class Guarantee {
    private final AtomicLong untilNanos = new AtomicLong(Long.MIN_VALUE);
    private final Supplier<Duration> left;
    private final BooleanSupplier hasExpired;

    /**
     * @param left how long the guarantee lasts from now on
     * @param hasExpired whether the client was notified that the session has ended
     */
    Guarantee(Supplier<Duration> left, BooleanSupplier hasExpired) {
        this.left = left;
        this.hasExpired = hasExpired;
    }

    /** The guarantee of a session of the Java client, or of one of its claims. */
    static Guarantee in(Session session, Supplier<Duration> left) {
        return new Guarantee(left, () -> session.state() == SessionState.EXPIRED);
    }

    /** Returns whether it lasts now. */
    boolean look() {
        long now = System.nanoTime(); // taken first, so that the sum is not after the real end
        long leftNanos = left.get().toNanos();
        if (leftNanos > 0) {
            untilNanos.accumulateAndGet(now + leftNanos, Math::max);
        }
        return leftNanos > 0;
    }

    /**
     * Returns the end of the guarantee. Call it before the client releases the claim or closes the session,
     * which ends the guarantee. If the session has expired, the client has given up nothing.
     */
    long end() {
        look();
        return hasExpired.getAsBoolean() ? untilNanos.get() : Math.min(untilNanos.get(), System.nanoTime());
    }
}
