package dev.synod.node.leader;

import dev.synod.agent.framing.Conversation.Farewell;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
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
    void accept(Endpoint client, int port) {
        if (loop.freePlaces() <= 0) {
            loop.refuse(client);
            return;
        }
        connect(port, after(CONNECT_TIME_MAX), (server, _) -> add(client, new Origin.Direct(), server),
                failure -> client.reset());
    }

    /** Serves the route of another pod, which first sends a {@link LinkHandshake.Greeting}. */
    void acceptLink(Endpoint route, LinkHandshake link) {
        if (loop.freePlaces() <= 0) {
            loop.refuse(route);
            return;
        }
        handshakes.read(route.socket, LinkHandshake.GREETING_BYTES, after(GREETING_TIME_MAX),
                (socket, bytes) -> {
                    LinkHandshake.Greeting greeting = LinkHandshake.Greeting.parse(bytes);
                    if (!isOpen() || greeting.token() != leadership.token()
                            || greeting.port() >= application.size()) {
                        throw new IOException("the route asks for another leader or port");
                    }
                    byte[] proof = link.proof(greeting);
                    connect(greeting.port(), after(CONNECT_TIME_MAX), (server, _) -> {
                        Handshakes.writeFirst(socket, ByteBuffer.wrap(proof));
                        add(route, new Origin.Link(), server);
                    }, failure -> route.reset());
                });
    }

    /** Begins to forward, over a socket from {@link #connect}. */
    void add(Endpoint client, Origin origin, SocketChannel server) throws IOException {
        server.setOption(StandardSocketOptions.SO_SNDBUF, SendBuffer.NEAR_BYTES / 2);
        pipes.add(client, origin, server);
    }

    /** Connects to the application while the gate is open. */
    void connect(int port, long deadlineNanos, Handshakes.Done connected, Consumer<IOException> failed) {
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
                    connected.accept(server, nothing);
                }, failure -> {
                    leadership.isSameServer(); // the first sign of a crash, long before the next check
                    failed.accept(failure);
                });
    }

    /**
     * Ends or moves each present connection when its requests have ended, and resets the others after this
     * time. Any thread may call it, after the leadership has stopped taking new connections.
     *
     * @return completes when all are closed
     */
    CompletableFuture<Void> drain(Duration within) {
        var done = new CompletableFuture<Void>();
        loop.execute(() -> {
            handshakes.cancel();
            long deadlineNanos = after(within);
            pipes.drain(pipe -> {
                Farewell farewell = switch (pipe.origin()) {
                    case Origin.Direct _ -> Farewell.PROMPT;
                    case Origin.Link _ -> Farewell.DEFERRED;
                    case Origin.Routed _ -> {
                        pipe.conversation().moveOn();
                        yield Farewell.NONE;
                    }
                };
                pipe.conversation().end(farewell, within.toNanos(), deadlineNanos);
            });
            drains.add(done);
        });
        return done;
    }

    /** Resets all connections, also those of a drain. Any thread may call it. */
    CompletableFuture<Void> reset() {
        loop.execute(pipes::reset);
        return drain(Duration.ZERO);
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
