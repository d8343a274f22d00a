package dev.synod.node.leader;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies bytes between a client and a server, which is the application or the gate of another pod.
 *
 * <p>The guarantee is checked after bytes are read and before they are written. So all forwarded bytes were
 * sent before another gate was elected, however long a pause or the kernel delays them after the check.
 */
final class Pipe implements GateLoop.Ready {
    private static final Logger LOG = LoggerFactory.getLogger(Pipe.class);
    /** The least that a client must read of a large buffer between two sweeps. That causes no event. */
    private static final int SWEEP_BYTES = 256 << 10;

    private final Side client;
    private final Side server;
    private final BooleanSupplier mayForward;
    private final Consumer<Pipe> ended;
    private final ByteBuffer buffer;
    private final SendBuffer sendBuffer;
    private final Exchanges exchanges = new Exchanges(System.nanoTime());
    /**
     * The latest bytes of an answer, while the pipe drains. If no more follow, the client gets them together
     * with the end of the connection, so that it has no time to send a request that would fail.
     */
    private @Nullable ByteBuffer held;
    private boolean isDraining;
    private long deadlineNanos;
    /** Whether the client was told that the server has ended. */
    private boolean isShut;
    /** The sweeps since the latest event. */
    private int quietSweeps;

    private static final class Side {
        final SocketChannel socket;
        final SelectionKey key;
        /** Bytes from the other side that this one has not taken yet. */
        @Nullable ByteBuffer unsent;
        /** Whether nothing more is read from this side. It may still read. */
        boolean hasEnded;

        Side(SocketChannel socket, SelectionKey key) {
            this.socket = socket;
            this.key = key;
        }

        void await(Side other, boolean awaitsRoom) {
            key.interestOps((hasEnded || other.unsent != null ? 0 : SelectionKey.OP_READ)
                    | (unsent != null || awaitsRoom ? SelectionKey.OP_WRITE : 0));
        }
    }

    /**
     * Takes over two connected sockets.
     *
     * @param mayForward called before each write
     * @param ended called when both are closed
     */
    Pipe(GateLoop loop, SocketChannel client, SocketChannel server, BooleanSupplier mayForward,
            Consumer<Pipe> ended) throws IOException {
        this.client = new Side(client, loop.register(client, SelectionKey.OP_READ, this));
        this.server = new Side(server, loop.register(server, SelectionKey.OP_READ, this));
        this.mayForward = mayForward;
        this.ended = ended;
        this.buffer = loop.buffer();
        this.sendBuffer = new SendBuffer(client, loop.spareMemory());
    }

    @Override
    public void ready(SelectionKey key) {
        quietSweeps = 0;
        Side ready = key == client.key ? client : server;
        try {
            if (key.isWritable()) {
                flush(ready);
            }
            if (key.isReadable()) {
                forward(ready, ready == client ? server : client);
            }
            proceed();
        } catch (IOException e) {
            fail(e);
        }
    }

    private void flush(Side to) throws IOException {
        ByteBuffer unsent = to.unsent;
        to.unsent = null;
        if (unsent != null) {
            send(unsent, to);
        } else if (to == client && sendBuffer.isShrinking()) {
            sendBuffer.release();
        }
    }

    /** Reads nothing while the other side has not taken the previous bytes. */
    private void forward(Side from, Side to) throws IOException {
        if (from.hasEnded || to.unsent != null) {
            return;
        }
        int count = from.socket
                .read(buffer.clear().limit(from == server ? sendBuffer.readBytes() : SendBuffer.READ_BYTES));
        if (count == 0) {
            return;
        }
        sendHeld();
        if (count < 0) {
            from.hasEnded = true;
            if (from == client) {
                checkGuarantee(); // in some protocols, the end of the output completes a request
                server.socket.shutdownOutput();
            }
            return;
        }
        long nowNanos = System.nanoTime();
        exchanges.read(from == client, nowNanos);
        if (from == server && isDraining && exchanges.isRegular()
                && deadlineNanos - nowNanos > 2 * Exchanges.SILENCE_NANOS) {
            held = ByteBuffer.allocate(count).put(buffer.flip()).flip();
        } else {
            send(buffer.flip(), to);
        }
    }

    private void sendHeld() throws IOException {
        ByteBuffer bytes = held;
        held = null;
        if (bytes != null) {
            send(bytes, client);
        }
    }

    private void send(ByteBuffer bytes, Side to) throws IOException {
        ByteBuffer earlier = to.unsent;
        if (earlier != null) {
            to.unsent = ByteBuffer.allocate(earlier.remaining() + bytes.remaining()).put(earlier).put(bytes)
                    .flip();
            return;
        }
        checkGuarantee();
        if (to == client) {
            sendBuffer.write(bytes);
        } else {
            to.socket.write(bytes);
        }
        if (bytes.hasRemaining()) {
            to.unsent = bytes.isDirect() ? ByteBuffer.allocate(bytes.remaining()).put(bytes).flip() : bytes;
        }
    }

    private void checkGuarantee() throws IOException {
        if (!mayForward.getAsBoolean()) {
            throw new IOException("this agent does not lead");
        }
    }

    /** Passes on the end of the server's output. Then waits for the next events, or closes the sockets. */
    private void proceed() throws IOException {
        if (server.hasEnded && !isShut && client.unsent == null && sendBuffer.shrink()) {
            checkGuarantee();
            client.socket.shutdownOutput();
            isShut = true;
        }
        if (isShut && (client.hasEnded || isDraining)) {
            GateLoop.close(client.socket);
            if (client.hasEnded) {
                GateLoop.close(server.socket);
            }
            reset(); // a server that still reads must not take a part of a request for the whole
        } else {
            client.await(server, sendBuffer.isShrinking());
            server.await(client, false);
        }
    }

    /** Lets {@link #look} close the connection as soon as it is idle, and reset it at this time. */
    void drain(long untilNanos) {
        if (!isDraining) {
            isDraining = true;
            deadlineNanos = untilNanos;
        }
    }

    /** Continues a drain. Returns whether the connection must be looked at again. */
    boolean look(long nowNanos) {
        if (!isDraining) {
            return false;
        }
        try {
            if (nowNanos - deadlineNanos >= 0) {
                throw new IOException("the time for running requests has passed");
            }
            // Bytes may have arrived while this thread did not run.
            forward(client, server);
            forward(server, client);
            if (client.unsent == null && server.unsent == null && exchanges.isIdle(nowNanos)) {
                client.hasEnded = true;
                server.hasEnded = true;
                sendHeld();
            }
            proceed();
        } catch (IOException e) {
            fail(e);
        }
        return true;
    }

    /**
     * Takes back what a quiet connection does not use: its large buffer if others need one, and its place if
     * the server has ended. Otherwise clients that never close would keep their places forever.
     */
    void sweep() {
        if (quietSweeps++ == 0) {
            return;
        }
        if (server.hasEnded && quietSweeps > sendBuffer.borrowedBytes() / SWEEP_BYTES) {
            if (isShut) {
                GateLoop.close(client.socket); // it may still read the rest
            }
            reset();
        } else if (sendBuffer.isWanted()) {
            try {
                sendBuffer.shrink();
                proceed();
            } catch (IOException e) {
                fail(e);
            }
        }
    }

    private void fail(IOException cause) {
        LOG.debug("the gate resets a connection: {}", cause.getMessage());
        reset();
    }

    /** Resets the sides that are still open. */
    void reset() {
        GateLoop.reset(client.socket);
        GateLoop.reset(server.socket);
        sendBuffer.release();
        ended.accept(this);
    }
}
