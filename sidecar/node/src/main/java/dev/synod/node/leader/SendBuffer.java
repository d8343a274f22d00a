package dev.synod.node.leader;

import dev.synod.agent.framing.SpareMemory;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * The bytes that wait in the kernel for the other side. A fast download needs several MiB there, but they
 * count towards the memory limit of the container. So the kernel may enlarge the buffer only while the gate
 * has spare memory. A size that was set once no longer grows by itself, so it is set only when that
 * memory is short.
 */
final class SendBuffer {
    /** One read of an ordinary connection. */
    static final int READ_BYTES = 8 << 10;
    /** One read of a connection with a large buffer. */
    static final int READ_BYTES_MAX = 64 << 10;
    /** Enough for a side that is near, and within the default of net.core.wmem_max. */
    static final int NEAR_BYTES = 4 * READ_BYTES_MAX;
    /** What every connection may have. */
    private static final int OWN_BYTES = 2 * GateLoop.SOCKET_BYTES;

    final SpareMemory.Loan loan;

    private final SocketChannel socket;
    private long writtenBytes;
    private boolean isFixed;
    private boolean isShrinking;

    SendBuffer(SocketChannel socket, SpareMemory spare) {
        this.socket = socket;
        this.loan = spare.loan(OWN_BYTES);
    }

    /** One write that fills the buffer would wait for a delayed acknowledgement. */
    int readBytes() {
        return !isShrinking && loan.borrowedBytes() >= 2 * READ_BYTES_MAX ? READ_BYTES_MAX : READ_BYTES;
    }

    void write(ByteBuffer bytes) throws IOException {
        long totalBytes = writtenBytes + bytes.remaining();
        // Linux doubles this option, and the JDK halves it again.
        if (!isFixed && totalBytes > loan.coveredBytes() && !loan.cover(
                Math.min(totalBytes, 2L * socket.getOption(StandardSocketOptions.SO_SNDBUF)))) {
            fix(loan.coveredBytes());
        } else if (isFixed && !isShrinking && bytes.remaining() >= READ_BYTES
                && loan.coveredBytes() < NEAR_BYTES && loan.cover(NEAR_BYTES)) {
            fix(NEAR_BYTES);
        }
        writtenBytes += socket.write(bytes);
    }

    /**
     * Returns whether no memory is borrowed. Otherwise call {@link #release} when the socket is writable
     * again. A socket that was closed before that would keep its memory, and nothing would count it.
     */
    boolean shrink() throws IOException {
        if (loan.borrowedBytes() > 0 && !isShrinking) {
            isShrinking = true;
            fix(OWN_BYTES);
        }
        return loan.borrowedBytes() == 0;
    }

    boolean isShrinking() {
        return isShrinking;
    }

    void release() {
        loan.repay();
        isShrinking = false;
    }

    private void fix(int bytes) throws IOException {
        isFixed = true;
        socket.setOption(StandardSocketOptions.SO_SNDBUF, bytes / 2);
    }
}
