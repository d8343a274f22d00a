package dev.synod.node.socket;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.ArrayList;
import java.util.List;

/**
 * An allocator that keeps a few small buffers for each event loop, and takes all others from Netty's pool. A
 * short message is usually read or written, and its buffer released, before the next one. Using the same
 * buffer again costs much less than the pool.
 *
 * <p>The allocator holds one reference to each spare buffer, so a buffer without further references is free.
 */
public final class SpareBuffers extends AbstractByteBufAllocator {
    /** The allocator for all connections that use spare buffers. */
    public static final ByteBufAllocator ALLOCATOR = new SpareBuffers();

    static final int BYTES = 4 << 10;
    static final int COUNT = 4;

    private static final ByteBufAllocator POOL = PooledByteBufAllocator.DEFAULT;

    private final FastThreadLocal<List<ByteBuf>> spares = new FastThreadLocal<>() {
        @Override
        protected List<ByteBuf> initialValue() {
            return new ArrayList<>(COUNT);
        }

        @Override
        protected void onRemoval(List<ByteBuf> buffers) {
            buffers.forEach(ByteBuf::release);
        }
    };

    private SpareBuffers() {
        super(true);
    }

    @Override
    protected ByteBuf newDirectBuffer(int bytes, int bytesMax) {
        // Other threads would not release their spare buffers when they end.
        if (bytes > BYTES || bytesMax != Integer.MAX_VALUE
                || !FastThreadLocalThread.currentThreadWillCleanupFastThreadLocals()) {
            return POOL.directBuffer(bytes, bytesMax);
        }
        List<ByteBuf> own = spares.get();
        ByteBuf free = null;
        for (int i = own.size() - 1; i >= 0; i--) {
            ByteBuf spare = own.get(i);
            if (spare.capacity() != BYTES) {
                own.remove(i).release(); // it has grown, so it returns to the pool when its user has finished
            } else if (spare.refCnt() == 1) {
                free = spare;
            }
        }
        if (free == null && own.size() < COUNT) {
            free = POOL.directBuffer(BYTES);
            own.add(free);
        }
        return free == null ? POOL.directBuffer(bytes) : free.clear().retain();
    }

    @Override
    protected ByteBuf newHeapBuffer(int bytes, int bytesMax) {
        return POOL.heapBuffer(bytes, bytesMax);
    }

    @Override
    public boolean isDirectBufferPooled() {
        return true;
    }
}
