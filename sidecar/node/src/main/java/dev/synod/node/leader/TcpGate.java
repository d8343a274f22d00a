package dev.synod.node.leader;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP port that forwards to the application while this agent leads, and resets connections otherwise. It
 * uses a selector and not Netty, which would write queued bytes without a check, and would take their memory
 * from the pool that sessions need.
 */
final class TcpGate {
    private static final Logger LOG = LoggerFactory.getLogger(TcpGate.class);
    private static final int BACKLOG = 1_024;
    /** How long connections without traffic may outlast a guarantee. */
    private static final long LOOK_MILLIS = 100;

    private final InetSocketAddress application;
    private final int connectionsMax;
    private final long sweepNanos;
    private final BooleanSupplier mayForward;
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(GateConnection.READ_BYTES);
    private final Set<GateConnection> connections = new HashSet<>();
    private final Queue<CompletableFuture<Void>> resets = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong overflows = new AtomicLong();
    private final ServerSocketChannel server = ServerSocketChannel.open();
    private volatile boolean isStopped;

    /**
     * Opens the port. Connections wait until a thread calls {@link #run}.
     *
     * @param sweep how long a client may at least stay silent after the application has closed its side
     * @param mayForward called before each write
     */
    TcpGate(InetSocketAddress address, InetSocketAddress application, int connectionsMax, Duration sweep,
            BooleanSupplier mayForward) throws IOException {
        this.application = application;
        this.connectionsMax = connectionsMax;
        this.sweepNanos = sweep.toNanos();
        this.mayForward = mayForward;
        try {
            // Accepted sockets inherit it, and need it before their handshake.
            server.setOption(StandardSocketOptions.SO_RCVBUF, GateConnection.SOCKET_BYTES);
            server.bind(address, BACKLOG).configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        } catch (IOException e) {
            selector.close();
            server.close();
            throw e;
        }
    }

    InetSocketAddress address() {
        return (InetSocketAddress) server.socket().getLocalSocketAddress();
    }

    void bindTo(MeterRegistry registry) {
        Gauge.builder("synod.gate.leading", this, gate -> gate.mayForward.getAsBoolean() ? 1 : 0)
                .description("agents with a gate: 1 while the gate forwards").register(registry);
        Gauge.builder("synod.gate.connections", count, AtomicInteger::get)
                .description("agents with a gate: connections that it forwards").register(registry);
        FunctionCounter.builder("synod.gate.overflows", overflows, AtomicLong::get)
                .description("agents with a gate: connections that were refused because the gate was full")
                .register(registry);
    }

    /** Completes when all present connections are reset. Any thread may call it. */
    CompletableFuture<Void> resetAll() {
        var done = new CompletableFuture<Void>();
        resets.add(done);
        selector.wakeup();
        return done;
    }

    /** Lets {@link #run} close everything and return. Any thread may call it. */
    void stop() {
        isStopped = true;
        selector.wakeup();
    }

    /** Serves all connections until the gate is stopped. */
    void run() {
        long sweptNanos = System.nanoTime();
        try (server; selector) {
            while (!isStopped) {
                CompletableFuture<Void> asked = resets.poll();
                if (asked != null || !connections.isEmpty() && !mayForward.getAsBoolean()) {
                    reset();
                } else {
                    selector.select(this::serve, connections.isEmpty() ? 0 : LOOK_MILLIS);
                }
                if (System.nanoTime() - sweptNanos >= sweepNanos) {
                    sweptNanos = System.nanoTime();
                    connections.removeIf(GateConnection::closeIfAbandoned);
                }
                count.setRelease(connections.size());
                if (asked != null) {
                    asked.complete(null);
                }
            }
            reset();
        } catch (IOException e) {
            throw new UncheckedIOException("the gate cannot wait for its sockets", e);
        }
    }

    private void reset() throws IOException {
        connections.forEach(GateConnection::reset);
        connections.clear();
        selector.selectNow(key -> {}); // the JDK closes a registered socket only in the next selection
    }

    private void serve(SelectionKey key) {
        if (!(key.attachment() instanceof GateConnection connection)) {
            accept();
        } else if (key.isValid() && !connection.serve(key, buffer)) {
            connections.remove(connection);
        }
    }

    private void accept() {
        try {
            SocketChannel client = server.accept();
            if (client == null) {
                return;
            }
            var connection = new GateConnection(client, mayForward);
            if (connections.size() >= connectionsMax) {
                connection.reset();
                if (Long.bitCount(overflows.incrementAndGet()) == 1) { // ever more rarely
                    LOG.warn("the gate refuses a connection because it has {}; raise --gate-connections",
                            connectionsMax);
                }
            } else if (connection.connect(application, selector)) {
                connections.add(connection);
            }
        } catch (IOException e) {
            LOG.warn("the gate cannot accept a connection: {}", e.toString());
            // Without a free file descriptor, the port is ready again at once.
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
        }
    }
}
