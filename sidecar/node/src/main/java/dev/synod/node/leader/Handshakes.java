package dev.synod.node.leader;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sockets that do not forward yet: they connect, send a greeting, or wait for a message of a known size. */
final class Handshakes {
    /** Takes over a socket after its handshake. An exception resets the socket, and counts as a failure. */
    interface Done {
        void accept(SocketChannel socket, byte[] received) throws IOException;
    }

    private final GateLoop loop;
    private final Set<Handshake> open = new HashSet<>();

    Handshakes(GateLoop loop) {
        this.loop = loop;
    }

    /** Connects, sends the greeting, and reads this number of bytes. Both may be empty. */
    void connect(InetSocketAddress address, byte[] greeting, int answerBytes, long deadlineNanos, Done done,
            Consumer<IOException> failed) {
        var handshake = new Handshake(greeting, answerBytes, deadlineNanos, done, failed);
        try {
            SocketChannel socket = SocketChannel.open();
            handshake.socket = socket;
            GateLoop.prepare(socket).setOption(StandardSocketOptions.SO_RCVBUF, loop.receiveBytes())
                    .connect(address);
            handshake.ready(loop.register(socket, SelectionKey.OP_CONNECT, handshake));
        } catch (IOException e) {
            handshake.fail(e);
        }
    }

    /** Reads this number of bytes from a client, and resets it if they do not arrive. */
    void read(SocketChannel client, int bytes, long deadlineNanos, Done done) {
        var handshake = new Handshake(new byte[0], bytes, deadlineNanos, done, failure -> {});
        handshake.socket = client;
        try {
            handshake.ready(loop.register(client, SelectionKey.OP_READ, handshake));
        } catch (IOException e) {
            handshake.fail(e);
        }
    }

    int size() {
        return open.size();
    }

    void expire(long nowNanos) {
        open.stream().filter(each -> nowNanos - each.deadlineNanos >= 0).toList()
                .forEach(each -> each.fail(new IOException("there was no answer in time")));
    }

    void cancel() {
        List.copyOf(open).forEach(each -> each.fail(new IOException("the leader has changed")));
    }

    private final class Handshake implements GateLoop.Ready {
        private final ByteBuffer greeting;
        private final ByteBuffer received;
        private final long deadlineNanos;
        private final Done done;
        private final Consumer<IOException> failed;
        private @Nullable SocketChannel socket;

        Handshake(byte[] greeting, int bytes, long deadlineNanos, Done done, Consumer<IOException> failed) {
            this.greeting = ByteBuffer.wrap(greeting);
            this.received = ByteBuffer.allocate(bytes);
            this.deadlineNanos = deadlineNanos;
            this.done = done;
            this.failed = failed;
            open.add(this);
        }

        @Override
        public void ready(SelectionKey key) {
            var channel = (SocketChannel) key.channel();
            try {
                if (!channel.finishConnect()) {
                    return;
                }
                if (greeting.hasRemaining()) {
                    writeFirst(channel, greeting);
                }
                if (received.hasRemaining() && channel.read(received) < 0) {
                    throw new EOFException("the connection was closed");
                }
                if (received.hasRemaining()) {
                    key.interestOps(SelectionKey.OP_READ);
                } else {
                    key.interestOps(0);
                    open.remove(this);
                    done.accept(channel, received.array());
                }
            } catch (IOException e) {
                fail(e);
            }
        }

        void fail(IOException cause) {
            open.remove(this);
            if (socket != null) {
                GateLoop.reset(socket);
            }
            failed.accept(cause);
        }
    }

    /** Writes the first few bytes of a socket, which fit into its buffer unless memory is short. */
    static void writeFirst(SocketChannel socket, ByteBuffer bytes) throws IOException {
        socket.write(bytes);
        if (bytes.hasRemaining()) {
            throw new IOException("a new socket does not take " + bytes.limit() + " bytes");
        }
    }
}
