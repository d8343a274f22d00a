package dev.synod.node.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator.MaxMessageHandle;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

final class FairReadsTest {
    private static final int BYTES_MAX = 16_384;
    private static final int TURNS = 10;

    private long nowNanos;
    private final MaxMessageHandle reads = new FairReads(BYTES_MAX, () -> nowNanos).newHandle();

    /** Reads in several turns, and returns how long the last one took. */
    private long turns(int waitingBytes, long nanosForAByte) {
        long tookNanos = 0;
        for (int turn = 0; turn < TURNS; turn++) {
            reads.reset(new EmbeddedChannel().config());
            int read = Math.min(reads.guess(), waitingBytes);
            reads.attemptedBytesRead(reads.guess());
            reads.lastBytesRead(read);
            reads.incMessagesRead(1);
            tookNanos = read * nanosForAByte;
            nowNanos += tookNanos;
            assertThat(reads.continueReading()).as("a second read in the turn").isFalse();
            reads.readComplete();
        }
        return tookNanos;
    }

    @Test
    void largeRequestsAreReadInWholeFrames() {
        turns(Integer.MAX_VALUE, 10);
        assertThat(reads.guess()).isEqualTo(BYTES_MAX);
    }

    @Test
    void aFloodOfSmallRequestsGetsAboutOneSliceInATurn() {
        turns(Integer.MAX_VALUE, 10);
        assertThat(turns(Integer.MAX_VALUE, 1_500))
                .isBetween(FairReads.SLICE_NANOS / 2, 2 * FairReads.SLICE_NANOS);
    }

    @Test
    void aSlowProcessStillReads() {
        turns(Integer.MAX_VALUE, FairReads.SLICE_NANOS);
        assertThat(reads.guess()).isEqualTo(FairReads.BYTES_MIN);
    }

    @Test
    void aQuietConnectionGetsASmallBuffer() {
        turns(Integer.MAX_VALUE, 10);
        turns(30, 10);
        assertThat(reads.guess()).isEqualTo(FairReads.QUIET_BYTES);
    }
}
