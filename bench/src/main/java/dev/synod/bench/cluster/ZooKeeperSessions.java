package dev.synod.bench.cluster;

import dev.synod.member.tree.TreeRequest;
import dev.synod.node.front.zookeeper.ClientForms;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Idle sessions of ZooKeeper, each with its own connection, as the protocol requires. They send what the
 * client of ZooKeeper would send, but need no threads, of which that client has two for each session.
 */
final class ZooKeeperSessions implements AutoCloseable {
    private static final int SESSION_MILLIS = 10_000;
    /** The client sends a ping one second before a third of the session timeout is over. */
    static final long PING_MILLIS = SESSION_MILLIS / 3 - 1_000;

    private static final ScheduledExecutorService TIMER = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("pings").daemon(true).factory());

    private final List<Socket> connections = new ArrayList<>();
    private final ScheduledFuture<?> pinging;

    ZooKeeperSessions(int port, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            connections.add(open(port, SESSION_MILLIS));
        }
        pinging = TIMER.scheduleAtFixedRate(this::ping, PING_MILLIS, PING_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Opens sessions one after another, and closes only their connections. */
    static void leave(int port, int count, int timeoutMillis) throws IOException {
        for (int i = 0; i < count; i++) {
            open(port, timeoutMillis).close();
        }
    }

    private static Socket open(int port, int timeoutMillis) throws IOException {
        Socket connection = new Socket(InetAddress.getLoopbackAddress(), port);
        connection.setTcpNoDelay(true);
        send(connection, out -> ClientForms.writeConnect(out, timeoutMillis));
        DataInputStream in = new DataInputStream(connection.getInputStream());
        byte[] answer = in.readNBytes(in.readInt());
        if (ClientForms.readGranted(Unpooled.wrappedBuffer(answer)).timeoutMillis() == 0) {
            throw new IOException("ZooKeeper has opened no session");
        }
        return connection;
    }

    private static void send(Socket connection, Consumer<ByteBuf> content) throws IOException {
        ByteBuf frame = ClientForms.frame(content);
        frame.readBytes(connection.getOutputStream(), frame.readableBytes());
    }

    private synchronized void ping() {
        try {
            for (Socket connection : connections) {
                connection.getInputStream().skipNBytes(connection.getInputStream().available());
                send(connection, ClientForms::writePing);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("a session of ZooKeeper was lost", e); // ends its pings
        }
    }

    /** Ends all sessions. */
    @Override
    public synchronized void close() throws IOException {
        pinging.cancel(false);
        for (Socket connection : connections) {
            try (connection) {
                send(connection, out -> ClientForms.writeRequest(out, 1, new TreeRequest.CloseSession()));
            }
        }
    }
}
