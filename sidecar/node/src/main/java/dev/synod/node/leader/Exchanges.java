package dev.synod.node.leader;

import java.util.concurrent.TimeUnit;

/**
 * Estimates whether a connection is idle, without knowing its protocol. It is idle if the server has sent the
 * latest bytes, and has then been silent for longer than it pauses within an answer.
 */
final class Exchanges {
    /** After this silence, a {@linkplain #isRegular regular} connection is idle. */
    static final long SILENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Handshakes, as of TLS, have several turns, and the server may then take long for its real answer. */
    private static final int TURNS_TO_KNOW = 4;
    private static final long SILENCE_OF_NEW_NANOS = TimeUnit.MILLISECONDS.toNanos(1_500);

    private long latestNanos;
    private long longestPauseNanos;
    private boolean awaitsAnswer;
    private boolean wasAnswered;
    private int turns;

    Exchanges(long nowNanos) {
        latestNanos = nowNanos;
    }

    /** Bytes have arrived. */
    void read(boolean fromClient, long nowNanos) {
        if (!fromClient && awaitsAnswer) {
            turns = Math.min(turns + 1, TURNS_TO_KNOW);
            longestPauseNanos /= 2; // one stall must not mark a connection forever
        } else if (!fromClient && wasAnswered) {
            longestPauseNanos = Math.max(longestPauseNanos, nowNanos - latestNanos);
        }
        wasAnswered |= !fromClient;
        awaitsAnswer = fromClient;
        latestNanos = nowNanos;
    }

    /** Whether there were several answers, and the latest came without a noticeable pause. */
    boolean isRegular() {
        return silenceNanos() == SILENCE_NANOS;
    }

    boolean isIdle(long nowNanos) {
        return !awaitsAnswer && nowNanos - latestNanos >= silenceNanos();
    }

    private long silenceNanos() {
        return Math.max(turns < TURNS_TO_KNOW ? SILENCE_OF_NEW_NANOS : SILENCE_NANOS, 2 * longestPauseNanos);
    }
}
