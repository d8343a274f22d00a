package dev.synod.node.leader;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Connects clients to the application while this agent leads. Nothing else decides that: the clients of a
 * {@link Route} pass here too. Used on the {@link GateLoop}, unless a method says otherwise.
 */
final class TcpGate implements GateLoop.Part {
    private static final byte[] NOTHING = {};
    /** A server whose backlog is full answers late. Linux gives up after about this time. */
    private static final Duration CONNECT_TIME_MAX = Duration.ofMinutes(2);
    private static final Duration GREETING_TIME_MAX = Duration.ofSeconds(10);

    /** What the gate asks the campaign, on its own thread. */
    interface Leadership {
        /** Whether the guarantee lasts. Called before each write. */
        boolean mayForward();

        /** The fencing token of the leadership while it takes new connections, otherwise 0. */
        long token();

        /** Whether the server with which this pod has joined the election still listens. */
        boolean isSameServer();
    }

    private final GateLoop loop;
    private final List<InetSocketAddress> application;
    private final Leadership leadership;
    private final Pipes pipes;
    private final Handshakes handshakes;
    private final List<CompletableFuture<Void>> drains = new ArrayList<>();

    /**
     * @param application one address for each of its ports
     * @param sweep how long a client may at least stay silent after the application has closed its side
     */
    TcpGate(GateLoop loop, List<InetSocketAddress> application, Duration sweep, Leadership leadership) {
        this.loop = loop;
        this.application = application;
        this.leadership = leadership;
        this.pipes = new Pipes(loop, sweep, leadership::mayForward);
        this.handshakes = new Handshakes(loop);
    }

    boolean isOpen() {
        return leadership.token() != 0;
    }

    /** Serves a client of the gate's own port with this index, and resets it unless the gate is open. */
    void accept(SocketChannel client, int port) {
        connect(client, port, NOTHING, after(CONNECT_TIME_MAX), () -> {}, failure -> GateLoop.reset(client));
    }

    /** Serves the route of another pod, which first sends a {@link LinkHandshake.Greeting}. */
    void acceptLink(SocketChannel route, LinkHandshake link) {
        handshakes.read(route, LinkHandshake.GREETING_BYTES, after(GREETING_TIME_MAX),
                (socket, bytes) -> {
                    LinkHandshake.Greeting greeting = LinkHandshake.Greeting.parse(bytes);
                    if (!isOpen() || greeting.token() != leadership.token()
                            || greeting.port() >= application.size()) {
                        throw new IOException("the route asks for another leader or port");
                    }
                    connect(route, greeting.port(), link.proof(greeting), after(CONNECT_TIME_MAX), () -> {},
                            failure -> GateLoop.reset(route));
                });
    }

    /**
     * Connects a client to the application. After a failure, nothing was read from the client.
     *
     * @param proof what the client gets first
     */
    void connect(SocketChannel client, int port, byte[] proof, long deadlineNanos, Runnable accepted,
            Consumer<IOException> failed) {
        if (!isOpen()) {
            failed.accept(new IOException("this agent does not lead"));
            return;
        }
        handshakes.connect(application.get(port), NOTHING, 0, deadlineNanos,
                (server, nothing) -> {
                    // After the connection is made, so that a server that has just restarted gets no byte.
                    if (!leadership.isSameServer() || !isOpen()) {
                        throw new IOException("this agent no longer leads");
                    }
                    if (proof.length > 0) {
                        Handshakes.writeFirst(client, ByteBuffer.wrap(proof));
                    }
                    pipes.add(client, server);
                    accepted.run();
                }, failure -> {
                    leadership.isSameServer(); // the first sign of a crash, long before the next check
                    failed.accept(failure);
                });
    }

    /**
     * Closes each present connection when it is idle, and resets the others after this time. Any thread may
     * call it, after the leadership has stopped taking new connections.
     *
     * @return completes when all are closed
     */
    CompletableFuture<Void> drain(Duration within) {
        var done = new CompletableFuture<Void>();
        loop.execute(() -> {
            handshakes.cancel();
            if (within.isZero()) {
                pipes.reset();
            }
            pipes.drain(after(within));
            drains.add(done);
        });
        return done;
    }

    private static long after(Duration time) {
        return System.nanoTime() + time.toNanos();
    }

    @Override
    public int connections() {
        return pipes.size() + handshakes.size();
    }

    @Override
    public boolean look(long nowNanos) {
        handshakes.expire(nowNanos);
        boolean isDraining = pipes.look(nowNanos);
        if (pipes.size() == 0 && !drains.isEmpty()) {
            loop.flush();
            drains.forEach(done -> done.complete(null));
            drains.clear();
        }
        return isDraining;
    }
}
