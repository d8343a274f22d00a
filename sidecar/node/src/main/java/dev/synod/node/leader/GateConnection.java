package dev.synod.node.leader;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of a client to the gate, and the connection of the gate to the application.
 *
 * <p>The guarantee is checked after bytes are read and before they are written. So all forwarded bytes were
 * sent before another gate was elected, however long a pause or the kernel delays them after the check.
 */
final class GateConnection {
    /** One read. No more is read from a side until the other side has taken it. */
    static final int READ_BYTES = 8 << 10;
    /**
     * Each of the four buffers in the kernel, which doubles this number. They count towards the memory limit
     * of the container, and would otherwise grow to several MiB.
     */
    static final int SOCKET_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(GateConnection.class);
    private static final int KEEP_ALIVE_SECONDS = 60;

    private final BooleanSupplier mayForward;
    private final SocketChannel accepted;
    private final Side client = new Side();
    private final Side application = new Side();
    private @Nullable SocketChannel opened;
    private boolean wasActive;

    private static final class Side {
        @Nullable SelectionKey key;
        /** Bytes from the other side that this one has not taken yet. */
        @Nullable ByteBuffer unsent;
        /** Whether this side has closed its output. It may still read. */
        boolean hasEnded;

        SelectionKey key() {
            return Objects.requireNonNull(key, "both sides are registered at the start");
        }

        SocketChannel socket() {
            return (SocketChannel) key().channel();
        }

        void await(Side other) {
            key().interestOps((hasEnded || other.unsent != null ? 0 : SelectionKey.OP_READ)
                    | (unsent == null ? 0 : SelectionKey.OP_WRITE));
        }
    }

    GateConnection(SocketChannel accepted, BooleanSupplier mayForward) {
        this.accepted = accepted;
        this.mayForward = mayForward;
    }

    /** Begins to connect to the application. Returns false if the connection was reset instead. */
    boolean connect(InetSocketAddress address, Selector selector) {
        try {
            checkGuarantee();
            client.key = prepared(accepted).register(selector, 0, this);
            // A client whose machine has failed must not keep its place.
            accepted.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
            if (accepted.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
                accepted.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
            }
            SocketChannel socket = SocketChannel.open();
            opened = socket;
            application.key = prepared(socket).register(selector, SelectionKey.OP_CONNECT, this);
            return !socket.connect(address) || proceed();
        } catch (IOException e) {
            return fail(e);
        }
    }

    /**
     * Without lingering, each close is a reset, also if the agent is killed. The kernel then drops unsent
     * bytes, and nobody mistakes a part of a message for a whole one.
     */
    private static SocketChannel prepared(SocketChannel socket) throws IOException {
        socket.configureBlocking(false);
        return socket.setOption(StandardSocketOptions.SO_LINGER, 0)
                .setOption(StandardSocketOptions.TCP_NODELAY, true)
                .setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BYTES)
                .setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BYTES);
    }

    /**
     * Serves the socket that is ready. Returns false if the connection has ended.
     *
     * @param buffer shared by all connections
     */
    boolean serve(SelectionKey key, ByteBuffer buffer) {
        wasActive = true;
        Side ready = key == client.key ? client : application;
        try {
            if (key.isConnectable()) {
                return !ready.socket().finishConnect() || proceed();
            }
            if (key.isWritable() && ready.unsent != null && write(ready.unsent, ready)) {
                ready.unsent = null;
            }
            Side other = ready == client ? application : client;
            if (key.isReadable() && other.unsent == null) {
                forward(ready, other, buffer);
            }
            return proceed();
        } catch (IOException e) {
            return fail(e);
        }
    }

    private void forward(Side from, Side to, ByteBuffer buffer) throws IOException {
        if (from.socket().read(buffer.clear()) < 0) {
            checkGuarantee(); // in some protocols, the end of the output completes a request
            from.hasEnded = true;
            to.socket().shutdownOutput();
        } else if (!write(buffer.flip(), to)) {
            to.unsent = ByteBuffer.allocate(buffer.remaining()).put(buffer).flip();
        }
    }

    /** Returns whether all bytes were written. */
    private boolean write(ByteBuffer bytes, Side to) throws IOException {
        checkGuarantee();
        to.socket().write(bytes);
        return !bytes.hasRemaining();
    }

    private void checkGuarantee() throws IOException {
        if (!mayForward.getAsBoolean()) {
            throw new IOException("this agent does not lead");
        }
    }

    /** Waits for the next events, or closes the sockets and returns false if both sides have ended. */
    private boolean proceed() throws IOException {
        if (client.hasEnded && application.hasEnded) {
            accepted.setOption(StandardSocketOptions.SO_LINGER, -1).close();
            application.socket().setOption(StandardSocketOptions.SO_LINGER, -1).close();
            return false;
        }
        client.await(application);
        application.await(client);
        return true;
    }

    /**
     * Closes the connection, and returns true, if the application has ended and nothing has happened since
     * the previous call. Otherwise clients that never close would keep their places forever.
     */
    boolean closeIfAbandoned() {
        boolean isAbandoned = application.hasEnded && !wasActive;
        wasActive = false;
        if (isAbandoned) {
            try {
                accepted.setOption(StandardSocketOptions.SO_LINGER, -1).close(); // it may still read the rest
            } catch (IOException e) {
                LOG.debug("the gate cannot close a connection in order: {}", e.toString());
            }
            reset();
        }
        return isAbandoned;
    }

    private boolean fail(IOException cause) {
        LOG.debug("the gate resets a connection: {}", cause.getMessage());
        reset();
        return false;
    }

    /** Resets both sides. */
    void reset() {
        reset(accepted);
        if (opened != null) {
            reset(opened);
        }
    }

    private static void reset(SocketChannel socket) {
        try (socket) {
            socket.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            LOG.debug("a socket of the gate was already closed: {}", e.toString());
        }
    }
}
