package dev.synod.node.socket;

import io.netty.channel.ChannelConfig;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.LongSupplier;

/**
 * Reads a connection once in each turn of the event loop, and only as much as the loop handles in about 2 ms.
 * A limit in bytes is not enough: one frame of HTTP/2 holds hundreds of new calls, and with a flood of those
 * on many connections a turn would take a second. A renewal needs several turns.
 */
public final class FairReads extends DefaultMaxMessagesRecvByteBufAllocator {
    static final long SLICE_NANOS = 2_000_000;
    /** With compressed headers, this is enough to begin three calls. */
    static final int BYTES_MIN = 64;
    /** A connection with few requests can read a usual one at once. */
    static final int QUIET_BYTES = 512;

    private static final int GROWTH = 4;

    private final int bytesMax;
    private final LongSupplier clock;

    /** @param bytesMax the most bytes in one read */
    public FairReads(int bytesMax) {
        this(bytesMax, System::nanoTime);
    }

    FairReads(int bytesMax, LongSupplier clock) {
        super(1);
        this.bytesMax = bytesMax;
        this.clock = clock;
    }

    @Override
    public MaxMessageHandle newHandle() {
        return new MaxMessageHandle() {
            private int bytes = BYTES_MIN;
            private long beganNanos;

            @Override
            public int guess() {
                return bytes;
            }

            @Override
            public void reset(ChannelConfig config) {
                super.reset(config);
                beganNanos = clock.getAsLong();
            }

            @Override
            public void readComplete() {
                long tookNanos = clock.getAsLong() - beganNanos;
                if (tookNanos > SLICE_NANOS || (totalBytesRead() < bytes / GROWTH && bytes > QUIET_BYTES)) {
                    bytes = Math.max(bytes / 2, BYTES_MIN);
                } else if (totalBytesRead() >= bytes) {
                    bytes = Math.min(bytes * (tookNanos * GROWTH < SLICE_NANOS ? GROWTH : 2), bytesMax);
                }
            }
        };
    }
}
