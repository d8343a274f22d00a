package dev.synod.node.front.grpc;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.util.Durations;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.FixedRoster;
import dev.synod.node.Form;
import dev.synod.node.InMemoryCoordinator;
import dev.synod.node.agent.Agent;
import dev.synod.node.agent.AgentSettings;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.socket.Sockets;
import dev.synod.state.Command;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.params.provider.Arguments;

/**
 * A native API with the in-memory coordinator, with a real server on loopback and one connection to it. The
 * server is that of the member, or of an agent in front of it.
 */
public final class ServedCoordinator implements AutoCloseable {
    static {
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1)); // for a busy machine
    }

    /**
     * How much a client accepts without reading it. By default, this grows with the speed of the connection.
     */
    private static final int WINDOW_BYTES = 65_535;

    private final List<Throwable> defects = new CopyOnWriteArrayList<>();
    private final EventLoopGroup group;
    private final List<ManagedChannel> channels = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final Server server;
    public final InMemoryCoordinator coordinator;
    public final AtomicBoolean ready = new AtomicBoolean(true);
    /** The API of the member. */
    public final NativeApi api;
    /** The API that clients connect to. */
    public final ServedApi sidecar;
    public final ManagedChannel channel;

    public ServedCoordinator() {
        this(Sockets.fastest());
    }

    public ServedCoordinator(Sockets sockets) {
        this(ApiSettings.of("orders", "orders-0", null), sockets);
    }

    public ServedCoordinator(ApiSettings settings) {
        this(settings, Sockets.fastest());
    }

    public ServedCoordinator(Form form) {
        this(form, ApiSettings.of("orders", "orders-0", null));
    }

    public ServedCoordinator(Form form, ApiSettings settings) {
        this(form, settings, Sockets.fastest());
    }

    public ServedCoordinator(ApiSettings settings, Sockets sockets) {
        this(Form.MEMBER, settings, sockets);
    }

    /** An agent, whose calls pass {@code roleCheck} at the member. */
    public ServedCoordinator(ServerInterceptor roleCheck) {
        this(Form.AGENT, ApiSettings.of("orders", "orders-0", null), Sockets.fastest(), List.of(roleCheck));
    }

    public ServedCoordinator(Form form, ApiSettings settings, Sockets sockets) {
        this(form, settings, sockets, List.of());
    }

    private ServedCoordinator(Form form, ApiSettings settings, Sockets sockets,
            List<ServerInterceptor> roleChecks) {
        group = new MultiThreadIoEventLoopGroup(1, task -> {
            var thread = new Thread(task, "event-loop");
            thread.setUncaughtExceptionHandler((t, e) -> defects.add(e));
            return thread;
        }, sockets.handlers());
        coordinator = new InMemoryCoordinator(group.next());
        api = new NativeApi(coordinator, settings, ready::get, peer -> false, peer -> "", group.next());
        sidecar = form == Form.MEMBER ? api : agent(settings, roleChecks);
        server = serve(sidecar, 0);
        channel = connect();
    }

    /** Starts an agent, and waits for its connection. It passes encoded requests, so only tokens apply. */
    private Agent agent(ApiSettings settings, List<ServerInterceptor> roleChecks) {
        int port = serveAgents(api, roleChecks).getPort();
        var member = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        var agent = new Agent(settings, new AgentSettings(List.of(member)), () -> null, group.next());
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(agent::connected);
        return agent;
    }

    /** The sidecars for tests that depend on the kind of sockets: a member with each kind, and an agent. */
    public static Stream<Arguments> sidecars() {
        return Stream.concat(sockets().map(kind -> Arguments.of(Form.MEMBER, kind)),
                Stream.of(Arguments.of(Form.AGENT, Sockets.fastest())));
    }

    /** The kinds of sockets that this machine has. */
    public static Stream<Sockets> sockets() {
        return Stream.of(Sockets.NIO, Sockets.fastest()).distinct();
    }

    /** Starts another server with the same state, like another member of the same cluster. */
    public Server serve(ServedApi served, int port) {
        return listen(port, builder -> served.serveBy(builder, ServedApi.Trust.TOKEN));
    }

    /** Starts a server for agents in front of a member. */
    public Server serveAgents(NativeApi member, List<ServerInterceptor> roleChecks) {
        return listen(0, builder -> member.serveAgentsBy(builder.addService(new FixedRoster()),
                service -> ServerInterceptors.intercept(service, roleChecks)));
    }

    private Server listen(int port, Consumer<NettyServerBuilder> content) {
        var builder =
                NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .bossEventLoopGroup(group)
                        .workerEventLoopGroup(group)
                        .channelFactory(Sockets.of(group)::newServer);
        content.accept(builder);
        try {
            Server started = builder.build().start();
            servers.add(started);
            return started;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Creates another API with the same state. */
    public NativeApi another(ApiSettings settings, AtomicBoolean fit) {
        return CompletableFuture.supplyAsync(
                () -> new NativeApi(coordinator, settings, fit::get, peer -> false, peer -> "", group.next()),
                group).join();
    }

    /** Opens another connection. */
    public ManagedChannel connect() {
        return connect(server.getPort());
    }

    /** Opens a connection to one of the servers. */
    public ManagedChannel connect(int port) {
        return connect(port, WINDOW_BYTES, Sockets.of(group)::newClient);
    }

    /** Opens a connection whose bytes pass {@code handler}, and which accepts {@code windowBytes} unread. */
    public ManagedChannel connect(int windowBytes, ChannelHandler handler) {
        return connect(port(), windowBytes,
                () -> Sockets.of(group).newClient().pipeline().addFirst(handler).channel());
    }

    private ManagedChannel connect(int port, int windowBytes, ChannelFactory<Channel> sockets) {
        ManagedChannel connected = NettyChannelBuilder
                .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .eventLoopGroup(group)
                .channelFactory(sockets)
                .flowControlWindow(windowBytes)
                .usePlaintext()
                .build();
        channels.add(connected);
        return connected;
    }

    public int port() {
        return server.getPort();
    }

    public EventLoop loop() {
        return group.next();
    }

    public EventLoopGroup group() {
        return group;
    }

    public List<Throwable> defects() {
        return defects;
    }

    public LockServiceGrpc.LockServiceBlockingStub locks() {
        return LockServiceGrpc.newBlockingStub(channel);
    }

    public ElectionServiceGrpc.ElectionServiceBlockingStub elections() {
        return ElectionServiceGrpc.newBlockingStub(channel);
    }

    /** Stores a value in the default namespace without the API, which refuses records. */
    public void store(String key, byte[] value) {
        var put = Command.Commit.of(Request.NONE, new Operation.Put("default/" + key, Bytes.of(value)));
        coordinator.play(() -> coordinator.submit(put, Duration.ofMinutes(1)));
    }

    public ValueServiceGrpc.ValueServiceBlockingStub values() {
        return ValueServiceGrpc.newBlockingStub(channel);
    }

    public SessionServiceGrpc.SessionServiceBlockingStub sessions() {
        return SessionServiceGrpc.newBlockingStub(channel);
    }

    /** Creates a session that needs no heartbeat for a minute, and opens its stream. */
    public AttachedSession session(String identity) {
        CreateSessionResponse created = sessions().createSession(CreateSessionRequest.newBuilder()
                .setIdentity(identity).setTtl(Durations.fromSeconds(60)).build());
        return attach(channel, created);
    }

    public AttachedSession attach(ManagedChannel over, CreateSessionResponse created) {
        var received = new Received<AttachSessionResponse>();
        var requests = SessionServiceGrpc.newStub(over).attachSession(received);
        requests.onNext(AttachSessionRequest.newBuilder().setAttach(AttachSessionRequest.Attach.newBuilder()
                .setSessionId(created.getSessionId()).setSecret(created.getSecret())).build());
        return new AttachedSession(created.getSessionId(), created, requests, received);
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
        if (sidecar instanceof Agent agent && !group.isShuttingDown()) {
            coordinator.play(agent::close);
        }
        try {
            for (Server running : servers) {
                running.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
            }
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
