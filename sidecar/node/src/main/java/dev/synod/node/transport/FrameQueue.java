package dev.synod.node.transport;

import java.util.ArrayDeque;

/**
 * Frames that wait for a stream, limited by their size. Further frames are dropped, because the peer needs
 * the older ones first.
 */
final class FrameQueue {
    private final ArrayDeque<byte[]> frames = new ArrayDeque<>();
    private final int bytesMax;
    private long bytes;

    FrameQueue(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns false if there is no space. An empty queue accepts one frame of any size. */
    boolean add(byte[] frame) {
        if (!frames.isEmpty() && bytes + frame.length > bytesMax) {
            return false;
        }
        frames.add(frame);
        bytes += frame.length;
        return true;
    }

    boolean isEmpty() {
        return frames.isEmpty();
    }

    /** Removes the oldest frame. */
    byte[] next() {
        byte[] frame = frames.removeFirst();
        bytes -= frame.length;
        return frame;
    }

    int size() {
        return frames.size();
    }

    long bytes() {
        return bytes;
    }

    void clear() {
        frames.clear();
        bytes = 0;
    }
}
