package dev.synod.node.leader;

import dev.synod.agent.framing.SpareMemory;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread, the ports and the limits of the gate and the route. It uses a selector and not Netty, which
 * would write queued bytes without a check of the guarantee, and would take their memory from the pool that
 * sessions need.
 */
final class GateLoop implements Executor {
    /**
     * Three of the four buffers of a connection in the kernel, which doubles this number. They count towards
     * the memory limit of the container, and would otherwise grow to several MiB.
     */
    static final int SOCKET_BYTES = 16 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(GateLoop.class);
    /** While there are fewer connections, a new one reads from its server through a larger buffer. */
    private static final int FEW_CONNECTIONS = 64;
    private static final int LARGE_SOCKET_BYTES = 64 << 10;
    private static final int BACKLOG = 1_024;
    private static final int KEEP_ALIVE_SECONDS = 60;
    /** How long connections without traffic may outlast a guarantee. */
    private static final long LOOK_MILLIS = 100;
    private static final long LOOK_SOON_MILLIS = 10;

    /** Serves a socket that is ready. */
    interface Ready {
        void ready(SelectionKey key);
    }

    /** The gate or the route. */
    interface Part {
        /** The clients that it serves, which count towards the limit of the loop. */
        int connections();

        /** The clients that it lets wait. */
        default int waiting() {
            return 0;
        }

        /** Does what depends on time, and returns whether it must be called again soon. */
        boolean look(long nowNanos);
    }

    final boolean recognizesHttp;
    final IdleClients idle = new IdleClients(this);
    final Cuts cuts = new Cuts();
    // Separate, so that past downloads take nothing from an upload.
    final SpareMemory fromClients = new SpareMemory();
    final SpareMemory toClients = new SpareMemory();
    final SpareMemory toServers = new SpareMemory();

    private final int connectionsMax;
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(SendBuffer.READ_BYTES_MAX);
    private final List<Part> parts = new ArrayList<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong overflows = new AtomicLong();
    private long lookNanos = System.nanoTime();
    private volatile boolean isStopped;

    GateLoop(int connectionsMax, boolean recognizesHttp) throws IOException {
        this.recognizesHttp = recognizesHttp;
        this.connectionsMax = connectionsMax;
    }

    void bindTo(MeterRegistry registry) {
        cuts.bindTo(registry);
        Gauge.builder("synod.gate.connections", count, AtomicInteger::get)
                .description("agents with a gate: connections of the gate and the route").register(registry);
        FunctionCounter.builder("synod.gate.overflows", overflows, AtomicLong::get)
                .description("agents with a gate: connections that were refused because the gate was full")
                .register(registry);
    }

    /** Call it before {@link #run}. */
    void add(Part part) {
        parts.add(part);
    }

    /** Opens a port before {@link #run}, and returns its address. Its clients wait until then. */
    InetSocketAddress listen(InetSocketAddress address, Consumer<Endpoint> accepted)
            throws IOException {
        ServerSocketChannel port = ServerSocketChannel.open();
        register(port.configureBlocking(false), SelectionKey.OP_ACCEPT, key -> accept(port, accepted));
        port.bind(address, BACKLOG);
        return (InetSocketAddress) port.getLocalAddress();
    }

    /** Runs a task on the thread of the loop. Any thread may call it. */
    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        selector.wakeup();
    }

    /** Lets {@link #run} close everything and return. Any thread may call it. */
    void stop() {
        isStopped = true;
        selector.wakeup();
    }

    /** Serves all sockets until the loop is stopped, and then resets the connections. */
    void run() {
        try (selector) {
            while (!isStopped) {
                for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                    task.run();
                    lookSoon();
                }
                long millis = look();
                count.setRelease(clients());
                selector.select(GateLoop::serve, clients() == 0 ? 0 : millis);
            }
            for (SelectionKey key : selector.keys()) {
                key.channel().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("the gate cannot wait for its sockets", e);
        }
    }

    /** Calls {@link Part#look} before the loop waits again. */
    void lookSoon() {
        lookNanos = System.nanoTime();
    }

    /** Returns the milliseconds until the next look. */
    private long look() {
        long nowNanos = System.nanoTime();
        if (nowNanos - lookNanos >= 0) {
            idle.expire(nowNanos);
            boolean isBusy = false;
            for (Part part : parts) {
                isBusy |= part.look(nowNanos);
            }
            lookNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(isBusy ? LOOK_SOON_MILLIS : LOOK_MILLIS);
        }
        return TimeUnit.NANOSECONDS.toMillis(lookNanos - nowNanos) + 1;
    }

    private static void serve(SelectionKey key) {
        if (key.isValid()) {
            ((Ready) key.attachment()).ready(key);
        }
    }

    private int connections() {
        int sum = 0;
        for (Part part : parts) {
            sum += part.connections();
        }
        return sum;
    }

    private int clients() {
        int sum = connections() + idle.size();
        for (Part part : parts) {
            sum += part.waiting();
        }
        return sum;
    }

    int freePlaces() {
        return connectionsMax - connections();
    }

    /** Resets a client for which there is no place. */
    void refuse(Endpoint client) {
        client.reset();
        if (Long.bitCount(overflows.incrementAndGet()) == 1) { // ever more rarely
            LOG.warn(
                    """
                            the gate refuses a connection, because it serves {} of at most {}, and {} \
                            wait; raise the annotation synod.dev/leader-connections, or lower \
                            synod.dev/leader-drain""",
                    connections(), connectionsMax, clients() - connections());
        }
    }

    private void accept(ServerSocketChannel port, Consumer<Endpoint> accepted) {
        SocketChannel client;
        try {
            client = port.accept();
        } catch (IOException e) {
            LOG.warn("the gate cannot accept a connection: {}", e.toString());
            // Without a free file descriptor, the port is ready again at once.
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOOK_MILLIS));
            return;
        }
        if (client == null) {
            return;
        }
        try {
            register(prepare(client), 0, key -> {}); // so that it is closed when the loop stops
        } catch (IOException e) {
            reset(client);
            return;
        }
        accepted.accept(new Endpoint(client, fromClients, toClients));
    }

    /**
     * Without lingering, each close is a reset, also if the agent is killed. The kernel then drops unsent
     * bytes, and nobody mistakes a part of a message for a whole one. Keep-alives free the place of a client
     * whose machine has failed.
     */
    static SocketChannel prepare(SocketChannel socket) throws IOException {
        socket.configureBlocking(false);
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEP_ALIVE_SECONDS);
        }
        return socket.setOption(StandardSocketOptions.SO_LINGER, 0)
                .setOption(StandardSocketOptions.SO_KEEPALIVE, true)
                .setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    SelectionKey register(SelectableChannel socket, int operations, Ready ready) throws IOException {
        return socket.register(selector, operations, ready);
    }

    /** The receive buffer of a new socket to a server. It cannot grow after the handshake. */
    int receiveBytes() {
        return connections() < FEW_CONNECTIONS ? LARGE_SOCKET_BYTES : SOCKET_BYTES;
    }

    /** Shared by all connections. */
    ByteBuffer buffer() {
        return buffer;
    }

    /** Closes a socket in the ordinary way, so that the other side still gets what was written. */
    static void close(SocketChannel socket) {
        close(socket, -1);
    }

    /** The JDK closes a registered socket only in the next selection. */
    static void reset(SocketChannel socket) {
        close(socket, 0);
    }

    private static void close(SocketChannel socket, int lingerSeconds) {
        try (socket) {
            if (socket.isOpen()) {
                socket.setOption(StandardSocketOptions.SO_LINGER, lingerSeconds);
            }
        } catch (IOException e) {
            LOG.debug("a socket of the gate cannot be closed: {}", e.toString());
        }
    }

    /** Completes the closing of sockets. Call it only from a task or from {@link Part#look}. */
    void flush() {
        try {
            selector.selectNow(key -> {});
        } catch (IOException e) {
            throw new UncheckedIOException("the gate cannot close its sockets", e);
        }
        selector.wakeup(); // the selection has consumed the wakeup of a new task
    }
}
