package dev.synod.node.leader;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Semaphore;

/**
 * The bytes that wait in the kernel for the other side. A fast download needs several MiB there, but they
 * count towards the memory limit of the container. So the kernel may enlarge the buffer only while the gate
 * has spare memory. A size that was set once cannot grow again, so it is set only when that memory is used
 * up.
 */
final class SendBuffer {
    /** One read of an ordinary connection. */
    static final int READ_BYTES = 8 << 10;
    /** One read of a connection with a large buffer. */
    static final int READ_BYTES_MAX = 64 << 10;
    /** What every connection may have. */
    private static final int OWN_BYTES = 2 * GateLoop.SOCKET_BYTES;

    private final SocketChannel socket;
    private final Semaphore spareBytes;
    private long writtenBytes;
    private int borrowedBytes;
    private boolean isFixed;
    private boolean isShrinking;

    SendBuffer(SocketChannel socket, Semaphore spareBytes) {
        this.socket = socket;
        this.spareBytes = spareBytes;
    }

    /** One write that fills the buffer would wait for a delayed acknowledgement. */
    int readBytes() {
        return borrowedBytes >= 2 * READ_BYTES_MAX ? READ_BYTES_MAX : READ_BYTES;
    }

    void write(ByteBuffer bytes) throws IOException {
        long totalBytes = writtenBytes + bytes.remaining();
        if (!isFixed && totalBytes > OWN_BYTES + borrowedBytes) {
            // Linux doubles this option, and the JDK halves it again.
            long queuedMax = Math.min(totalBytes, 2L * socket.getOption(StandardSocketOptions.SO_SNDBUF));
            int moreBytes = Math.clamp(queuedMax - OWN_BYTES - borrowedBytes, 0, Integer.MAX_VALUE);
            if (spareBytes.tryAcquire(moreBytes)) {
                borrowedBytes += moreBytes;
            } else {
                fix(OWN_BYTES + borrowedBytes);
            }
        }
        writtenBytes += socket.write(bytes);
    }

    /**
     * Returns whether no memory is borrowed. Otherwise call {@link #release} when the socket is writable
     * again. A socket that was closed before that would keep its memory, and nothing would count it.
     */
    boolean shrink() throws IOException {
        if (borrowedBytes > 0 && !isShrinking) {
            isShrinking = true;
            fix(OWN_BYTES);
        }
        return borrowedBytes == 0;
    }

    boolean isShrinking() {
        return isShrinking;
    }

    /** Whether this buffer has memory that others need. */
    boolean isWanted() {
        return borrowedBytes > 0 && spareBytes.availablePermits() < GateLoop.SPARE_BYTES / 4;
    }

    int borrowedBytes() {
        return borrowedBytes;
    }

    void release() {
        spareBytes.release(borrowedBytes);
        borrowedBytes = 0;
        isShrinking = false;
    }

    private void fix(int bytes) throws IOException {
        isFixed = true;
        socket.setOption(StandardSocketOptions.SO_SNDBUF, bytes / 2);
    }
}
