package dev.synod.node.rpc;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * How long a stopping process waits for its sessions and long calls. Their clients use the time to move to
 * another sidecar, or to close their sessions. The process ends no session because it stops: it only stays
 * until the grace time of a client that has left is over. Used on the event loop.
 */
public final class Linger {
    private static final Duration LASTING_MAX = Duration.ofSeconds(1);
    /** A client with a longer grace time expects to return, and must not delay the stop. */
    private static final Duration GRACE_MAX = Duration.ofSeconds(5);

    private long untilNanos = System.nanoTime();
    private BooleanSupplier isNeeded = () -> false;

    Linger() {}

    /** Sets the condition during which the process waits beyond these times. It is checked regularly. */
    public void waitWhile(BooleanSupplier condition) {
        isNeeded = condition;
    }

    /** Allows a short time after a grace time that begins now, so that the session can end. */
    public void outlast(Duration grace) {
        if (grace.compareTo(GRACE_MAX) <= 0) {
            long endNanos = System.nanoTime() + grace.plus(LASTING_MAX).toNanos();
            untilNanos = endNanos - untilNanos > 0 ? endNanos : untilNanos;
        }
    }

    boolean isOver() {
        return !isNeeded.getAsBoolean() && System.nanoTime() - untilNanos >= 0;
    }
}
