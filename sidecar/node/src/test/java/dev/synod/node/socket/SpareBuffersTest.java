package dev.synod.node.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

final class SpareBuffersTest {
    private static final ByteBufAllocator BUFFERS = SpareBuffers.ALLOCATOR;

    /** Runs a test on a thread of the kind that event loops have, and waits until that has ended. */
    private static void onLoop(Runnable test) throws InterruptedException, ExecutionException {
        FutureTask<Boolean> task = new FutureTask<>(test, true);
        Thread thread = new FastThreadLocalThread(task);
        thread.start();
        thread.join();
        task.get();
    }

    @Test
    void aReleasedBufferIsUsedAgainAndIsEmpty() throws Exception {
        onLoop(() -> {
            ByteBuf first = BUFFERS.buffer().writeLong(1);
            assertThat(first.release()).as("returned to the pool").isFalse();
            ByteBuf second = BUFFERS.buffer();
            assertThat(second).isSameAs(first);
            assertThat(second.readableBytes()).isZero();
            second.release();
        });
    }

    @Test
    void buffersInUseKeepTheirContentAlsoIfOnlyASliceRemains() throws Exception {
        onLoop(() -> {
            List<ByteBuf> slices = new ArrayList<>();
            for (int i = 0; i < 3 * SpareBuffers.COUNT; i++) {
                ByteBuf buffer = BUFFERS.buffer().writeInt(i);
                slices.add(buffer.retainedSlice());
                buffer.release();
            }
            for (int i = 0; i < slices.size(); i++) {
                assertThat(slices.get(i).readInt()).isEqualTo(i);
                slices.get(i).release();
            }
        });
    }

    @Test
    void aBufferThatHasGrownIsNotKept() throws Exception {
        onLoop(() -> {
            ByteBuf grown = BUFFERS.buffer().writeZero(SpareBuffers.BYTES).writeInt(7);
            BUFFERS.buffer().writeInt(8).release();
            assertThat(grown.getInt(SpareBuffers.BYTES)).isEqualTo(7);
            assertThat(grown.release()).as("returned to the pool").isTrue();
        });
    }

    @Test
    void largeBuffersAndBuffersWithALimitComeFromThePool() throws Exception {
        onLoop(() -> {
            assertThat(BUFFERS.buffer(SpareBuffers.BYTES + 1).release()).isTrue();
            ByteBuf limited = BUFFERS.buffer(8, 8);
            assertThat(limited.maxCapacity()).isEqualTo(8);
            assertThat(limited.release()).isTrue();
        });
    }

    @Test
    void aBufferOutlivesItsThreadAndThenReturnsToThePool() throws Exception {
        List<ByteBuf> kept = new ArrayList<>();
        onLoop(() -> kept.add(BUFFERS.buffer().writeInt(7)));
        assertThat(kept.getFirst().readInt()).isEqualTo(7);
        assertThat(kept.getFirst().release()).isTrue();
    }

    @Test
    void otherThreadsKeepNoBuffers() {
        assertThat(BUFFERS.buffer().release()).isTrue();
    }
}
