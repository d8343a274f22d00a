package dev.synod.cli.quickstart;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import java.util.function.BooleanSupplier;

/** Replaces the session of an application after it has ended. */
final class Sessions {
    private static final long PAUSE_MILLIS = 50;

    private Sessions() {}

    /**
     * Opens a new session, and tries again until it succeeds. Another thread of the application may already
     * have done it.
     */
    static void renew(Coordination sidecar, BooleanSupplier stopping) {
        while (!stopping.getAsBoolean() && !tryRenew(sidecar)) {
            pause();
        }
    }

    /** Tries once, and returns whether the application has a session now. */
    static boolean tryRenew(Coordination sidecar) {
        try {
            sidecar.renew();
            return true;
        } catch (IllegalStateException e) {
            return true; // another thread was first
        } catch (CoordinationException e) {
            return false; // the sidecar is not available yet
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
