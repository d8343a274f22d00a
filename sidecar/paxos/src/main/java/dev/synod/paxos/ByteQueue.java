package dev.synod.paxos;

import dev.synod.bytes.LittleEndian;
import java.util.Arrays;

/**
 * Bytes in the blocks of a pool, which are added at the end and removed at both ends. A byte keeps its
 * position. Readers get copies, so nothing outside refers to a block when it is used again.
 */
final class ByteQueue {
    private static final byte[] NO_BLOCK = {};

    private final BlockPool pool;
    /** The size of a block is two to this power. */
    private final int shift;
    /** The blocks with the numbers from {@code firstBlock} up to, but not including, {@code endBlock}. */
    private byte[][] ring = {NO_BLOCK};
    private long firstBlock;
    private long endBlock;
    private long end;

    ByteQueue(BlockPool pool) {
        this.pool = pool;
        shift = Integer.numberOfTrailingZeros(pool.blockBytes());
    }

    ByteQueue copy(BlockPool into) {
        var copy = new ByteQueue(into);
        copy.ring = ring.clone();
        copy.firstBlock = firstBlock;
        copy.endBlock = endBlock;
        copy.end = end;
        for (long block = firstBlock; block < endBlock; block++) {
            copy.ring[slot(block)] = ring[slot(block)].clone();
        }
        return copy;
    }

    /** The position after the last byte. */
    long end() {
        return end;
    }

    /** The size of the blocks in use. */
    long memoryBytes() {
        return (endBlock - firstBlock) << shift;
    }

    void add(byte[] bytes) {
        for (int done = 0; done < bytes.length;) {
            int count = Math.min(bytes.length - done, pool.blockBytes() - offset(end));
            System.arraycopy(bytes, done, lastBlock(), offset(end), count);
            done += count;
            end += count;
        }
    }

    /** Only for a queue that holds nothing but numbers, so that none lies in two blocks. */
    void addLong(long value) {
        LittleEndian.putLong(lastBlock(), offset(end), value);
        end += Long.BYTES;
    }

    byte[] read(long position, int length) {
        byte[] bytes = new byte[length];
        for (int done = 0; done < length;) {
            long at = position + done;
            int count = Math.min(length - done, pool.blockBytes() - offset(at));
            System.arraycopy(ring[slot(at >>> shift)], offset(at), bytes, done, count);
            done += count;
        }
        return bytes;
    }

    long readLong(long position) {
        return LittleEndian.getLong(ring[slot(position >>> shift)], offset(position));
    }

    /** Removes the bytes before {@code position}. */
    void dropBefore(long position) {
        while (firstBlock < position >>> shift) {
            release(firstBlock++);
        }
    }

    /** Removes the bytes from {@code position} on. */
    void truncate(long position) {
        end = position;
        while ((endBlock - 1) << shift >= end) {
            release(--endBlock);
        }
    }

    private void release(long block) {
        pool.release(ring[slot(block)]);
        ring[slot(block)] = NO_BLOCK;
    }

    /** The block for the next byte. */
    private byte[] lastBlock() {
        if (end >>> shift == endBlock) {
            if (endBlock - firstBlock == ring.length) {
                grow();
            }
            ring[slot(endBlock++)] = pool.take();
        }
        return ring[slot(endBlock - 1)];
    }

    private void grow() {
        byte[][] larger = new byte[2 * ring.length][];
        Arrays.fill(larger, NO_BLOCK);
        for (long block = firstBlock; block < endBlock; block++) {
            larger[(int) block & (larger.length - 1)] = ring[slot(block)];
        }
        ring = larger;
    }

    private int slot(long block) {
        return (int) block & (ring.length - 1);
    }

    private int offset(long position) {
        return (int) position & (pool.blockBytes() - 1);
    }
}
