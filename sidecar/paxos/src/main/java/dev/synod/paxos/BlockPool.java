package dev.synod.paxos;

import java.util.ArrayDeque;
import java.util.Arrays;

/** Byte arrays of one size that are used again and again, so that they never become garbage. */
final class BlockPool {
    private static final byte OVERWRITTEN = (byte) 0xDD;

    private final int blockBytes;
    private final ArrayDeque<byte[]> free = new ArrayDeque<>(0);

    BlockPool(int blockBytes) {
        this.blockBytes = blockBytes;
    }

    int blockBytes() {
        return blockBytes;
    }

    /** A block with any content. */
    byte[] take() {
        return free.isEmpty() ? new byte[blockBytes] : free.removeLast();
    }

    /** Only tests use smaller blocks. Those are overwritten, so that a read of a free block is noticed. */
    void release(byte[] block) {
        if (blockBytes < Options.LOG_BLOCK_BYTES) {
            Arrays.fill(block, OVERWRITTEN);
        }
        free.addLast(block);
    }

    long freeBytes() {
        return (long) free.size() * blockBytes;
    }

    /** Leaves the free blocks beyond {@code bytesMax} to the garbage collector. */
    void keepAtMost(long bytesMax) {
        while (!free.isEmpty() && freeBytes() > bytesMax) {
            free.removeLast();
        }
    }
}
