package dev.synod.node;

import dev.synod.node.access.AuditLog;
import dev.synod.node.admin.AdminAudit;
import dev.synod.node.admin.AdminRoles;
import dev.synod.node.admin.AdminService;
import dev.synod.node.core.ExitCode;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.core.StartException;
import dev.synod.node.front.ServiceRegistry;
import dev.synod.node.job.PodJobs;
import dev.synod.node.leader.Campaign;
import dev.synod.node.leader.GatePorts;
import dev.synod.node.leader.LeadingRoute;
import dev.synod.node.pod.PodObserver;
import dev.synod.node.probe.Metrics;
import dev.synod.node.probe.ProbeServer;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.rpc.Callers;
import dev.synod.node.rpc.OpenFiles;
import dev.synod.node.rpc.PeerPlaces;
import dev.synod.node.rpc.ReadableRequests;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.rpc.ServedApi.Trust;
import dev.synod.node.settings.Kind;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import dev.synod.node.socket.FairReads;
import dev.synod.node.socket.Shortcut;
import dev.synod.node.socket.Sockets;
import dev.synod.node.socket.SpareBuffers;
import dev.synod.node.tls.OwnerCheck;
import dev.synod.node.tls.PeerRole;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.node.transport.Dialer;
import dev.synod.node.transport.PeerLinks;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.ServerChannelRecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** All ports and sockets on which the process listens. */
public final class Ports implements AutoCloseable {
    private static final int PEER_MESSAGE_BYTES_MAX = 4 << 20;
    private static final int HANDSHAKE_SECONDS = 5;
    private static final int PING_INTERVAL_SECONDS_MIN = 4;
    /**
     * An application may cancel a thousand calls a second; a faster flood of resets closes the connection.
     */
    private static final int RESETS_MAX = 10_000;
    private static final int RESETS_SECONDS = 10;
    /**
     * Only {@link CertificateEnd} limits the age of a connection that is in use. At gRPC's maximum age,
     * streams would stay on the old connection, and their client would open one more each time.
     */
    private static final int IDLE_MINUTES = 10;
    /**
     * Maximum bytes in one read: the size of an HTTP/2 frame. Requests that arrive interleaved share a
     * buffer, and each keeps the whole buffer in memory until the request is complete.
     */
    private static final int READ_BYTES_MAX = 16_384;
    /** Reads from the connection of a member or an agent before others are served. */
    private static final int PEER_READS = 64;
    private static final int ADMINISTRATORS_MAX = 64;
    /**
     * Connections allowed in addition to those that may have calls, so that the API can tell their clients
     * why a call is refused.
     */
    private static final int IDLE_MIN = 8;
    private static final int IDLE_PART = 16;
    private static final int CLOSE_SECONDS = 2;
    /** Attempts to find a port that is free on both addresses of localhost. */
    private static final int ATTEMPTS_MAX = 50;

    private final Settings settings;
    private final EventLoopGroup loops;
    private final Map<Setting, InetSocketAddress> bound = new EnumMap<>(Setting.class);
    private final List<Server> servers = new ArrayList<>();
    private final List<Channel> channels = new ArrayList<>();
    private final List<OwnerCheck> owners = new CopyOnWriteArrayList<>();
    private final Connections applications;
    private final Connections peers;
    private final Connections administrators;
    private @Nullable Path socket;
    private volatile boolean areOpen;

    Ports(Settings settings, CallLimits limits, EventLoopGroup loops) {
        this.settings = settings;
        this.loops = loops;
        int busy = limits.connectionsMax();
        this.applications = new Connections("applications", withIdle(SharedLimit.withReserve(busy)));
        this.peers = new Connections("members and agents", withIdle(limits.peersMax()),
                Shortcut::prepare);
        this.administrators =
                new Connections("administrators", OpenFiles.connections(ADMINISTRATORS_MAX, IDLE_PART));
    }

    private static int withIdle(int busy) {
        return busy + Math.max(IDLE_MIN, busy / IDLE_PART);
    }

    /** The port of the native gRPC API for applications. */
    public int ofNative() {
        return port(Setting.LISTEN_NATIVE);
    }

    /** The port of the HTTP API for applications. */
    public int ofHttp() {
        return port(Setting.LISTEN_HTTP);
    }

    /** The port for members and agents. */
    public int ofPeers() {
        return port(Setting.LISTEN_PEERS);
    }

    /** The port for administration. */
    public int ofAdmin() {
        return port(Setting.LISTEN_ADMIN);
    }

    /** The port for metrics and probes. */
    public int ofProbes() {
        return port(Setting.LISTEN_PROBES);
    }

    /** The port that was opened for a setting. */
    public int port(Setting setting) {
        InetSocketAddress address = bound.get(setting);
        if (address == null) {
            throw new IllegalStateException("nothing listens on " + setting.key());
        }
        return address.getPort();
    }

    // ---- opening ------------------------------------------------------------------------------------------

    /**
     * Opens the port of the probes on a separate event loop, which answers even if the other one is
     * overloaded.
     */
    void probes(ProbeServer server, EventLoopGroup own) throws StartException {
        listen(Setting.LISTEN_PROBES, server.listen(address(Setting.LISTEN_PROBES), own));
    }

    void admin(AdminService service, ServiceRegistry served, PeerSecurity security) throws StartException {
        ServerInterceptor lookers =
                security.allow(EnumSet.of(PeerRole.OPERATOR, PeerRole.MEMBER), AdminService::noRole);
        ServerInterceptor actors = security.allow(EnumSet.of(PeerRole.OPERATOR), AdminService::noRole);
        OwnerCheck owner = ownerCheck(Setting.LISTEN_ADMIN);
        if (owner != null) {
            owner.publish(); // first, because synodctl treats a refusal as final
        }
        serve(Setting.LISTEN_ADMIN, administrators, security.server(), server -> {
            keepAlive(server).addService(ReadableRequests.of(service.with(served.forAdministrators)));
            if (lookers != null && actors != null) {
                server.intercept(new AdminRoles(lookers, actors));
            }
            if (owner != null) {
                server.intercept(owner);
            }
            server.intercept(new AdminAudit(new AuditLog(loops.next()))); // the last one sees a call first
        });
    }

    /**
     * Opens the port for members, and for agents, which forward the calls of their applications. Both prove
     * their role.
     */
    void peers(PeerLinks links, ServedApi api, ServiceRegistry served, PeerSecurity security)
            throws StartException {
        links.connections(peers::from);
        ServerInterceptor members = security.allowPeers(EnumSet.of(PeerRole.MEMBER));
        ServerInterceptor agents = security.allowPeers(EnumSet.of(PeerRole.AGENT, PeerRole.MEMBER));
        OwnerCheck owner = ownerCheck(Setting.LISTEN_PEERS);
        PeerPlaces places = api.common().peerPlaces(peers::from, CertificateEnd::close);
        peers.sharedBy(places);
        serve(Setting.LISTEN_PEERS, peers, security.server(), server -> {
            places.addTo(server);
            keepAlive(oneByOne(inTurns(server))).maxInboundMessageSize(PEER_MESSAGE_BYTES_MAX)
                    .addService(checked(ReadableRequests.of(links.service().bindService()), members));
            server.addService(checked(ReadableRequests.of(links.rosterService(api.common()::isCrowded,
                    connection -> Callers.ofPeer(connection).key())), agents));
            served.forAgents
                    .forEach(service -> server.addService(checked(ReadableRequests.of(service), agents)));
            api.serveAgentsBy(server, service -> checked(service, agents));
            if (owner != null) {
                server.intercept(owner);
            }
        });
        if (owner != null) {
            owner.publish(); // last, because peers send their data to a port that has a secret
        }
    }

    /** The check for a port of a local cluster; null for other members. */
    private @Nullable OwnerCheck ownerCheck(Setting port) throws StartException {
        if (!settings.isOwnerOnly()) {
            return null;
        }
        if (settings.address(port).port() == 0) {
            throw new StartException(ExitCode.USAGE, "%s is %s with %s; allowed: a port other than 0"
                    .formatted(port.flag(), settings.text(port), Setting.OWNER_ONLY.flag()));
        }
        OwnerCheck check = new OwnerCheck(address(port), settings.path(Setting.ACCESS_FILE) != null);
        owners.add(check);
        return check;
    }

    /** Writes the secrets of a local cluster again if they were deleted. May block. */
    void refreshSecrets() {
        owners.forEach(OwnerCheck::refresh);
    }

    /**
     * Detects machines that have failed without closing their connections. Applications on loopback need no
     * such check: if a process dies, its connections are closed, and a paused process must keep its session
     * for the guaranteed time.
     */
    private static NettyServerBuilder keepAlive(NettyServerBuilder server) {
        return server.keepAliveTime(Dialer.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(Dialer.KEEP_ALIVE_ANSWER_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Limits reads in a row, so that a flood on some connections does not delay frames and renewals on
     * others. With epoll, the limit does not apply to the last data of a client that has closed its end.
     */
    private static NettyServerBuilder inTurns(NettyServerBuilder server) {
        return server.withChildOption(ChannelOption.RECVBUF_ALLOCATOR,
                new AdaptiveRecvByteBufAllocator(64, 2_048, READ_BYTES_MAX).maxMessagesPerRead(PEER_READS));
    }

    /** The same for applications, which get less than members and agents. */
    private static NettyServerBuilder fairly(NettyServerBuilder server) {
        return server.withChildOption(ChannelOption.RECVBUF_ALLOCATOR, new FairReads(READ_BYTES_MAX));
    }

    /**
     * Accepts one connection in each turn of the event loop. A TLS handshake takes milliseconds, and when a
     * member fails, its agents all connect at once: heartbeats and the election must not wait behind them.
     * The others wait in the queue of the operating system. If that were full, they would lose seconds until
     * they try again.
     */
    private static NettyServerBuilder oneByOne(NettyServerBuilder server) {
        return server.withOption(ChannelOption.SO_BACKLOG, NetUtil.SOMAXCONN)
                .withOption(ChannelOption.RECVBUF_ALLOCATOR,
                        new ServerChannelRecvByteBufAllocator().maxMessagesPerRead(1));
    }

    private static ServerServiceDefinition checked(ServerServiceDefinition service,
            @Nullable ServerInterceptor check) {
        return check == null ? service : ServerInterceptors.intercept(service, check);
    }

    /** Opens the ports of the front ends. */
    void applications(ServedApi api, ServiceRegistry served) throws StartException {
        for (ServiceRegistry.Port port : served.ports) {
            switch (port) {
                case ServiceRegistry.GrpcPort(Setting file) when file.kind() instanceof Kind.File ->
                        serve(Path.of(settings.text(file)), api);
                case ServiceRegistry.GrpcPort(Setting address) -> serve(address, applications, null,
                        server -> api.serveBy(fairly(server), Trust.TOKEN));
                case ServiceRegistry.TcpPort tcp -> listen(tcp);
            }
        }
    }

    /** Opens a port of a front end. For localhost, it has the same number on 127.0.0.1 and ::1. */
    void listen(ServiceRegistry.TcpPort port) throws StartException {
        Setting setting = port.address();
        InetSocketAddress address = address(setting);
        if (!settings.address(setting).host().equalsIgnoreCase("localhost") || !hasIpv6Loopback()) {
            listen(setting, port.listen().apply(address));
            return;
        }
        // Some clients pick one of the addresses of localhost at random, and wait up to 1 s if it is refused.
        for (int attempt = 1;; attempt++) {
            listen(setting,
                    port.listen().apply(new InetSocketAddress(NetUtil.LOCALHOST6, address.getPort())));
            ChannelFuture ipv4 =
                    port.listen().apply(new InetSocketAddress(NetUtil.LOCALHOST4, port(setting)));
            if (ipv4.awaitUninterruptibly().isSuccess() || address.getPort() != 0
                    || attempt == ATTEMPTS_MAX) {
                listen(setting, ipv4);
                return;
            }
            // The system chose a port that is free on ::1 only.
            channels.removeLast().close().awaitUninterruptibly();
        }
    }

    /** Opens the ports of the gate and the route. The caller closes them with the campaign. */
    Campaign gate(ServedApi agent, PodObserver pod, EventLoopGroup checks, PeerSecurity security,
            Metrics metrics) throws StartException {
        Campaign campaign =
                Campaign.start(settings, agent, pod, loops.next(), checks, security,
                        new GatePorts.Addresses() {
                            @Override
                            public InetSocketAddress of(Setting setting) throws StartException {
                                return address(setting);
                            }

                            @Override
                            public StartException refused(Setting setting, int port, IOException cause) {
                                return Ports.this.refused(setting, port, cause);
                            }
                        }, metrics.registry());
        bound.putAll(campaign.addresses());
        return campaign;
    }

    /** Starts the jobs of this pod, and opens the port for its hooks if they need it. */
    PodJobs jobs(ServedApi agent, LeadingRoute leading) throws StartException {
        try {
            PodJobs jobs = PodJobs.start(settings, agent, loops, leading, address(Setting.LISTEN_FINISH));
            jobs.address().ifPresent(address -> bound.put(Setting.LISTEN_FINISH, address));
            return jobs;
        } catch (IOException e) {
            throw refused(Setting.LISTEN_FINISH, e);
        }
    }

    /** Records that all ports listen. */
    void opened() {
        areOpen = true;
    }

    /**
     * Whether all ports listen. The port of the probes opens first, and an application starts as soon as they
     * succeed. Any thread may call it.
     */
    boolean areOpen() {
        return areOpen;
    }

    private static boolean hasIpv6Loopback() {
        try {
            return !NetUtil.isIpV4StackPreferred()
                    && NetworkInterface.getByInetAddress(NetUtil.LOCALHOST6) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    InetSocketAddress address(Setting setting) throws StartException {
        HostPort wanted = settings.address(setting);
        try {
            return wanted.resolve();
        } catch (UnknownHostException e) {
            throw new StartException(ExitCode.USAGE, setting.flag() + " is " + wanted
                    + ": there is no such host; use an address of this machine", e);
        }
    }

    private void serve(Setting setting, Connections clients, @Nullable SslContext security,
            Consumer<NettyServerBuilder> content) throws StartException {
        NettyServerBuilder builder = builder(address(setting), clients, Sockets.of(loops)::newServer);
        if (security != null) {
            builder.sslContext(security);
        }
        content.accept(builder);
        try {
            Server server = builder.build().start();
            servers.add(server);
            bound.put(setting, (InetSocketAddress) server.getListenSockets().getFirst());
        } catch (IOException e) {
            throw refused(setting, e);
        }
    }

    private void serve(Path path, ServedApi api) throws StartException {
        try {
            Files.deleteIfExists(path); // left by a killed process; a running one locks the volume
            NettyServerBuilder builder = builder(
                    UnixDomainSocketAddress.of(path), applications, NioServerDomainSocketChannel::new);
            // Removes a TCP option that gRPC sets, for which Netty would log a warning at each connection.
            builder.withChildOption(ChannelOption.SO_KEEPALIVE, null);
            api.serveBy(fairly(builder), Trust.TOKEN);
            servers.add(builder.build().start());
            socket = path;
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-rw----"));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException(ExitCode.UNAVAILABLE, """
                    %s is %s: the socket cannot be created: %s; use a path of at most 100 bytes in a folder \
                    that this process can write to"""
                    .formatted(Setting.NATIVE_SOCKET.flag(), path, e.getMessage()), e);
        }
    }

    private NettyServerBuilder builder(SocketAddress address, Connections clients,
            ChannelFactory<? extends ServerChannel> type) {
        return NettyServerBuilder.forAddress(address).bossEventLoopGroup(loops).workerEventLoopGroup(loops)
                .channelFactory(clients.countedBy(type)).directExecutor()
                .withChildOption(ChannelOption.ALLOCATOR, SpareBuffers.ALLOCATOR)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(PING_INTERVAL_SECONDS_MIN, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .maxConnectionIdle(IDLE_MINUTES, TimeUnit.MINUTES)
                .maxRstFramesPerWindow(RESETS_MAX, RESETS_SECONDS);
    }

    private void listen(Setting setting, ChannelFuture binding) throws StartException {
        binding.awaitUninterruptibly();
        if (!binding.isSuccess()) {
            throw refused(setting, binding.cause());
        }
        channels.add(binding.channel());
        bound.put(setting, (InetSocketAddress) binding.channel().localAddress());
    }

    private StartException refused(Setting setting, Throwable cause) {
        return refused(setting, settings.address(setting).port(), cause);
    }

    private StartException refused(Setting setting, int port, Throwable cause) {
        String why = cause.getCause() instanceof IOException bind ? bind.getMessage() : cause.getMessage();
        HostPort wanted = settings.address(setting);
        return new StartException(ExitCode.UNAVAILABLE, """
                port %s of %s %s (%s) cannot be opened: %s. Probably another process uses it; find it with \
                `ss -ltnp 'sport = :%s'`. Stop it, or choose another port"""
                .formatted(port, setting.flag(), wanted, setting.description(), why, port),
                cause);
    }

    /**
     * Closes the connections of members and agents that are no longer allowed. Their streams break and are
     * not completed, so their sessions last as long as they were guaranteed. Call it on the event loop.
     */
    void review(Predicate<SSLSession> refused) {
        peers.closeIf(refused);
        administrators.closeIf(refused);
    }

    // ---- closing ------------------------------------------------------------------------------------------

    /** Closes all ports, sockets and connections. */
    @Override
    public void close() {
        channels.forEach(channel -> channel.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS));
        servers.forEach(Server::shutdownNow);
        for (Server server : servers) {
            try {
                server.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        owners.forEach(OwnerCheck::close);
        if (socket != null) {
            try {
                Files.deleteIfExists(socket);
            } catch (IOException e) {
                socket = null; // the next start removes it
            }
        }
    }
}
