package dev.synod.node.leader;

import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Semaphore;

/**
 * A socket of the gate or the route, and its memory in the kernel.
 *
 * <p>A fast upload needs a receive buffer of several MiB, which only the kernel can choose. The buffer fills
 * only while the gate falls behind, so it borrows {@linkplain GateLoop#spareMemory spare memory} for that
 * time. If there is none, its size is fixed.
 */
final class Endpoint {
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
        // Linux doubles this option, and the JDK halves it again.
        int moreBytes = 2 * (socket.getOption(StandardSocketOptions.SO_RCVBUF) - GateLoop.SOCKET_BYTES)
                - borrowedBytes;
        if (moreBytes > 0 && spareBytes.tryAcquire(moreBytes)) {
            borrowedBytes += moreBytes;
        } else if (moreBytes > 0) {
            socket.setOption(StandardSocketOptions.SO_RCVBUF, GateLoop.SOCKET_BYTES + borrowedBytes / 2);
        }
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
