package dev.synod.node.front.zookeeper;

import dev.synod.node.access.Access;
import dev.synod.node.access.AuditLog;
import dev.synod.node.access.Caller;
import dev.synod.node.core.ByteBudget;
import dev.synod.node.core.Coordinator;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.loop.NodeStatus;
import dev.synod.node.rpc.Callers;
import dev.synod.node.rpc.RightsReview;
import dev.synod.node.socket.EndOfInput;
import dev.synod.node.socket.Sockets;
import dev.synod.node.socket.SpareBuffers;
import dev.synod.state.tree.AuthId;
import dev.synod.transport.v1.TunnelServiceGrpc;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DuplexChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Listens for clients of ZooKeeper on loopback. */
public final class ZooKeeperPort {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperPort.class);

    /** Largest request, as in ZooKeeper. */
    static final int FRAME_BYTES_MAX = ClientForms.REQUEST_BYTES_MAX;

    static final int CONNECTIONS_MAX = 1_000;
    /** How long a client has to read the last answer and to close the connection. */
    private static final int LINGER_SECONDS = 2;
    private static final int BACKLOG = 128;
    /** The shortest time between two equal warnings: a client at a limit may reconnect all the time. */
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Maximum memory for requests that arrive, or wait for their answer. */
    static final int REQUESTS_BYTES = 3 << 20;
    /** Maximum memory for notifications that clients have not read. */
    static final int NOTICES_BYTES = 2 << 20;
    /** The memory for requests that all connections share: the rest is for one small request of each. */
    static final int SHARED_REQUEST_BYTES = REQUESTS_BYTES
            - SharedLimit.withReserve(CONNECTIONS_MAX)
                    * (ZooKeeperConnection.SMALL_BYTES + ZooKeeperConnection.OVERHEAD_BYTES);
    /** Direct memory for large buffers that sockets have not accepted yet. */
    private static final int BUFFERS_BYTES = 4 << 20;

    final Coordinator coordinator;
    final TreeCoordinator trees;
    final ZooKeeperSettings settings;
    final Supplier<NodeStatus> status;
    final ClientMeters meters;
    final SecureRandom random = new SecureRandom();
    /** The memory for requests, from their first byte until their answer. */
    final ByteBudget requests = ByteBudget.of(SHARED_REQUEST_BYTES);
    final ByteBudget buffers = ByteBudget.of(BUFFERS_BYTES);
    final Notifications notifications;
    final EndingSessions ending;
    private final Access access;
    private final AuditLog audit;
    private final EventLoop loop;
    private final Set<ZooKeeperConnection> connections = new LinkedHashSet<>();
    private final SharedLimit places = new SharedLimit(CONNECTIONS_MAX);
    private @Nullable InetSocketAddress address;
    private final Map<String, Long> warnedNanos = new HashMap<>();

    /**
     * Creates a port that does not listen yet.
     *
     * @param status returns the status of the member; called on the event loop
     * @param loop the event loop of the member, which serves the connections too
     */
    public ZooKeeperPort(Coordinator coordinator, TreeCoordinator trees, ZooKeeperSettings settings,
            Access access, AuditLog audit, Supplier<NodeStatus> status, MeterRegistry registry,
            EventLoop loop) {
        access.servePaths();
        this.access = access;
        this.audit = audit;
        this.coordinator = coordinator;
        this.trees = trees;
        this.settings = settings;
        this.status = status;
        this.meters = new ClientMeters(registry, connections::size);
        this.loop = loop;
        this.notifications = new Notifications(NOTICES_BYTES, () -> {
            NodeStatus now = status.get();
            return now.stateMemoryBytesMax() - now.stateMemoryBytes();
        });
        this.ending = new EndingSessions(coordinator, access.lag(), loop);
        RightsReview.afterChanges(access, loop, () -> connections, ZooKeeperConnection::rightsChanged);
    }

    /**
     * Listens.
     *
     * @param wanted an address on loopback
     * @param loops the group with the event loop of the member alone
     */
    public ChannelFuture listen(InetSocketAddress wanted, EventLoopGroup loops) {
        ChannelFuture binding = new ServerBootstrap()
                .group(loops)
                .channelFactory(Sockets.of(loops)::newServer)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.ALLOCATOR, SpareBuffers.ALLOCATOR)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        String pod = settings.podAddress();
                        enter(channel, pod.isEmpty() ? hostOf(channel.remoteAddress()) : pod,
                                Caller.ANONYMOUS);
                    }
                })
                .bind(wanted);
        binding.addListener(bound -> address = (InetSocketAddress) binding.channel().localAddress());
        return binding;
    }

    /** Where it listens; null before that. */
    @Nullable
    InetSocketAddress address() {
        return address;
    }

    Set<ZooKeeperConnection> connections() {
        return connections;
    }

    /** The service that carries connections of clients behind agents. */
    public ServerServiceDefinition tunnels() {
        var pool = new TunnelFlow.Pool();
        return ServerServiceDefinition.builder(TunnelServiceGrpc.getServiceDescriptor())
                .addMethod(TunnelServiceGrpc.getTunnelMethod(), (call, headers) -> {
                    SocketAddress agent = Objects.requireNonNull(
                            call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                            "the peer port uses TCP");
                    call.sendHeaders(new Metadata());
                    var channel = new TunnelChannel(call, agent, new TunnelFlow(pool));
                    loop.register(channel);
                    enter(channel, hostOf(agent), Callers.ofPeer(call.getAttributes()));
                    return channel.new Listener();
                }).build();
    }

    private static String hostOf(SocketAddress address) {
        return ((InetSocketAddress) address).getAddress().getHostAddress();
    }

    /**
     * Serves a connection.
     *
     * @param host the address of the client's pod
     * @param caller the client in the access rules, unless it sends a token
     */
    private void enter(Channel channel, String host, Caller caller) {
        if (!channel.eventLoop().equals(loop)) {
            throw new IllegalStateException("the connection is not on the event loop of the member");
        }
        // It never has to make way, because the end of a connection can cost a session.
        SharedLimit.Use place = places.use(List.of(caller.key(), host), null);
        if (!place.take(1)) {
            warn(channel, CONNECTIONS_MAX + " connections are open, as many as allowed");
            channel.close();
            return;
        }
        PathCheck check = checkOf(caller);
        var connection = new ZooKeeperConnection(this, channel, new AuthId("ip", host), check);
        connections.add(connection);
        channel.closeFuture().addListener(closed -> {
            connections.remove(connection);
            place.release();
        });
        channel.pipeline().addLast(
                new EndOfInput(),
                new FourLetterWord(this, check),
                new Frames(connection),
                connection);
    }

    PathCheck checkOf(Caller caller) {
        return new PathCheck(access, audit, caller);
    }

    /** Reports why the connection of a client is closed; see {@link #report}. */
    void warn(Channel client, String why) {
        report("closing the connection of", client, why);
    }

    /**
     * Reports what happens to a client, if a person has to change something. Each reason is reported at most
     * once a minute.
     *
     * @param why one of few texts
     */
    void report(String action, Channel client, String why) {
        long now = System.nanoTime();
        Long before = warnedNanos.get(why);
        if (before == null || now - before >= WARNING_NANOS) {
            warnedNanos.put(why, now);
            LOG.warn("{} ZooKeeper client {}: {}", action, client.remoteAddress(), why);
        }
    }

    /**
     * Closes a connection when its client has had time to read what was written last. If the client had sent
     * more, closing at once would reset the connection, and the client would lose the answer. So this end is
     * closed for writing alone, and the caller drops what the client sends until it closes the other end.
     */
    public static void closeAfterWriting(Channel channel) {
        channel.config().setAutoRead(true);
        channel.eventLoop().schedule(() -> channel.close(), LINGER_SECONDS, TimeUnit.SECONDS);
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> {
            if (channel instanceof DuplexChannel socket) {
                socket.shutdownOutput();
            } else {
                channel.close();
            }
        });
    }
}
