package dev.synod.node.front.zookeeper;

import java.util.concurrent.TimeUnit;

/** The frames and latencies of one connection or of all, as four-letter words report them. */
final class FrameCounts {
    private long received;
    private long sent;
    private long answered;
    private long totalNanos;
    private long minNanos;
    private long maxNanos;

    void received() {
        received++;
    }

    void sent() {
        sent++;
    }

    void answered(long nanos) {
        minNanos = answered == 0 ? nanos : Math.min(minNanos, nanos);
        maxNanos = Math.max(maxNanos, nanos);
        totalNanos += nanos;
        answered++;
    }

    /** Starts again from zero. */
    void reset() {
        received = 0;
        sent = 0;
        answered = 0;
        totalNanos = 0;
        minNanos = 0;
        maxNanos = 0;
    }

    long framesReceived() {
        return received;
    }

    long framesSent() {
        return sent;
    }

    long minMillis() {
        return TimeUnit.NANOSECONDS.toMillis(minNanos);
    }

    double meanMillis() {
        return answered == 0 ? 0 : totalNanos / 1e6 / answered;
    }

    long maxMillis() {
        return TimeUnit.NANOSECONDS.toMillis(maxNanos);
    }
}
