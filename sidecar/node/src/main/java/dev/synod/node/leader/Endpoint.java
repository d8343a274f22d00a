package dev.synod.node.leader;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Semaphore;

/**
 * A socket of the gate or the route, and its memory in the kernel.
 *
 * <p>A fast upload needs a receive buffer of several MiB, which the kernel usually chooses. The buffer fills
 * only while the gate falls behind, so it borrows {@linkplain GateLoop#spareMemory spare memory} for that
 * time. If there is too little, its size is fixed.
 */
final class Endpoint {
    /** Enough for 100 MB/s with a round trip of 20 ms. Linux limits it to net.core.rmem_max. */
    private static final int UPLOAD_BYTES = 2 << 20;

    final SocketChannel socket;
    final SendBuffer sendBuffer;

    private final Semaphore spareBytes;
    private int borrowedBytes;

    Endpoint(SocketChannel socket, Semaphore spareBytes) {
        this.socket = socket;
        this.spareBytes = spareBytes;
        this.sendBuffer = new SendBuffer(socket, spareBytes);
    }

    /** The socket may collect more bytes than the gate reads. */
    void fallBehind() throws IOException {
        // Linux may choose a size beyond all the spare memory, of which an upload needs only a part.
        if (!borrow()) {
            int affordableBytes =
                    GateLoop.SOCKET_BYTES + (borrowedBytes + spareBytes.availablePermits() / 2) / 2;
            socket.setOption(StandardSocketOptions.SO_RCVBUF, Math.min(affordableBytes, UPLOAD_BYTES));
            borrow();
        }
    }

    /** Returns whether the spare memory is enough for the present size of the buffer. */
    private boolean borrow() throws IOException {
        // Linux doubles this option, and the JDK halves it again.
        int moreBytes = 2 * (socket.getOption(StandardSocketOptions.SO_RCVBUF) - GateLoop.SOCKET_BYTES)
                - borrowedBytes;
        if (moreBytes > 0 && spareBytes.tryAcquire(moreBytes)) {
            borrowedBytes += moreBytes;
            return true;
        }
        return moreBytes <= 0;
    }

    /** The gate has read everything, and continues to read. */
    void catchUp() {
        spareBytes.release(borrowedBytes);
        borrowedBytes = 0;
    }

    /** The bytes that wait to be read; 0 if the connection has failed. */
    int unreadBytes() {
        try {
            return socket.socket().getInputStream().available();
        } catch (IOException e) {
            return 0;
        }
    }

    /** The other side still gets what was written. */
    void close() {
        GateLoop.close(socket);
        reset();
    }

    /** Has no effect on a socket that is closed. */
    void reset() {
        GateLoop.reset(socket);
        sendBuffer.release();
        catchUp();
    }
}
