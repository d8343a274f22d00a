package dev.synod.node.leader;

import dev.synod.agent.framing.SpareMemory;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;

/**
 * A socket of the gate or the route, and its memory in the kernel.
 *
 * <p>A fast upload needs a receive buffer of several MiB, which the kernel usually chooses. The buffer fills
 * only while the gate falls behind, so it borrows {@link SpareMemory} for that time. If there is too little,
 * its size is fixed.
 */
final class Endpoint {
    /** What Linux gives a new socket. A smaller buffer would have to be set, and could then never grow. */
    static final int OWN_BYTES = 128 << 10;
    /** Enough for 100 MB/s with a round trip of 20 ms. Linux limits it to twice net.core.rmem_max. */
    private static final int UPLOAD_BYTES = 4 << 20;

    final SocketChannel socket;
    final SendBuffer sendBuffer;

    private final SpareMemory.Loan loan;

    Endpoint(SocketChannel socket, SpareMemory toReceive, SpareMemory toSend) {
        this.socket = socket;
        this.loan = toReceive.loan(OWN_BYTES);
        this.sendBuffer = new SendBuffer(socket, toSend);
    }

    /** The socket may collect more bytes than the gate reads. */
    void fallBehind() throws IOException {
        // Linux may choose a size beyond all the spare memory, of which an upload needs only a part.
        if (!borrow()) {
            int bytes = Math.min(loan.affordableBytes(), UPLOAD_BYTES);
            socket.setOption(StandardSocketOptions.SO_RCVBUF, bytes / 2);
            borrow();
        }
    }

    /** Linux doubles this option, and the JDK halves it again. */
    private boolean borrow() throws IOException {
        return loan.cover(2L * socket.getOption(StandardSocketOptions.SO_RCVBUF));
    }

    /** The gate continues to read, so an empty buffer needs no spare memory. */
    void catchUp() {
        if (loan.borrowedBytes() > 0 && unreadBytes() == 0) {
            loan.repay();
        }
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
        loan.repay();
    }
}
