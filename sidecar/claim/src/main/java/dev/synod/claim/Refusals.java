package dev.synod.claim;

import org.jspecify.annotations.Nullable;

/**
 * How long the sidecar has refused the calls of a claim. A refusal has one TTL to pass, because a client and
 * its sidecar do not get a new token at the same moment.
 */
final class Refusals {
    private final ClaimSession session;
    /** When the sidecar began to refuse the calls; null while it answers them. */
    private @Nullable Long beganNanos;

    Refusals(ClaimSession session) {
        this.session = session;
    }

    /** Notes a refusal, and returns whether the refusals began less than one TTL ago. */
    boolean areRecent() {
        if (beganNanos == null) {
            beganNanos = session.nowNanos();
        }
        return session.nowNanos() - beganNanos < session.ttlNanos();
    }

    /** The sidecar has accepted a call. */
    void reset() {
        beganNanos = null;
    }
}
