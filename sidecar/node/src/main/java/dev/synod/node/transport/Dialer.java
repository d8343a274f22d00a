package dev.synod.node.transport;

import dev.synod.node.core.HostPort;
import dev.synod.node.core.Resolver;
import dev.synod.node.socket.Shortcut;
import dev.synod.node.socket.Sockets;
import dev.synod.node.socket.SpareBuffers;
import dev.synod.node.tls.OwnerProof;
import io.grpc.ManagedChannel;
import io.grpc.netty.InternalNettyChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to other members. Lookups have their own threads, because a lost query blocks one for
 * seconds.
 */
public final class Dialer implements AutoCloseable {
    /** A silent connection between members gets a ping after this time. gRPC allows no shorter one. */
    public static final int KEEP_ALIVE_SECONDS = 10;
    /** A starved peer answers seconds late, and would need longer than a TTL for a new connection. */
    public static final int KEEP_ALIVE_ANSWER_SECONDS = 5;

    static final int MESSAGE_BYTES_MAX = 4 << 20;

    private static final int CONNECT_MILLIS = 2_000;
    private static final int LOOK_UPS_MAX = 256;
    private static final int THREADS_MAX = 6;

    private final EventLoopGroup eventLoops;
    private final Supplier<@Nullable SslContext> tls;
    private final Resolver resolver;
    private final ThreadPoolExecutor lookUps;
    private volatile boolean isOwnerOnly;

    /**
     * Creates a dialer.
     *
     * @param tls requested for each connection; if null is returned, connections are not encrypted
     * @param resolver called for each connection
     */
    public Dialer(String name, EventLoopGroup eventLoops, Supplier<@Nullable SslContext> tls,
            Resolver resolver) {
        this.eventLoops = eventLoops;
        this.tls = tls;
        this.resolver = resolver;
        this.lookUps = new ThreadPoolExecutor(THREADS_MAX, THREADS_MAX, 10, TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(LOOK_UPS_MAX),
                Thread.ofPlatform().name(name + "-names").daemon(true).factory());
        lookUps.allowCoreThreadTimeOut(true);
    }

    /** Connects without TLS only to members of the same user. Call it before the first connection. */
    public void onlyToOwner() {
        isOwnerOnly = true;
    }

    /** Looks up an address; returns at once if it is an IP address. Completes on any thread. */
    CompletableFuture<InetSocketAddress> lookUp(HostPort address) {
        CompletableFuture<InetSocketAddress> found = new CompletableFuture<>();
        if (address.isLiteral()) {
            lookUp(address, found);
            return found;
        }
        try {
            lookUps.execute(() -> lookUp(address, found));
        } catch (RejectedExecutionException e) {
            found.completeExceptionally(e);
        }
        return found;
    }

    private void lookUp(HostPort address, CompletableFuture<InetSocketAddress> found) {
        try {
            found.complete(resolver.resolve(address));
        } catch (UnknownHostException e) {
            found.completeExceptionally(e);
        }
    }

    /**
     * Creates a channel for one connection.
     *
     * @param connection receives the connection as soon as it exists
     */
    record Dialed(ManagedChannel channel, AtomicReference<@Nullable Channel> connection) {}

    /** Creates a channel for one connection. The caller must shut it down when its stream ends. */
    Dialed channel(HostPort address, InetSocketAddress resolved) {
        var connection = new AtomicReference<@Nullable Channel>();
        NettyChannelBuilder builder = builder(resolved, eventLoops, opened -> {
            opened.pipeline().addLast(new NoUserTimeout());
            Shortcut.prepare(opened);
            connection.set(opened);
        }).overrideAuthority(address.toString())
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .directExecutor()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEP_ALIVE_ANSWER_SECONDS, TimeUnit.SECONDS);
        SslContext security = tls.get();
        if (security == null) {
            builder.usePlaintext();
            if (isOwnerOnly) {
                builder.intercept(OwnerProof.required(resolver::behind));
            }
        } else {
            builder.sslContext(security);
        }
        return new Dialed(builder.build(), connection);
    }

    /**
     * Begins a channel to a member, for a peer or an agent.
     *
     * @param opened receives each connection before it is registered
     */
    public static NettyChannelBuilder builder(InetSocketAddress member, EventLoopGroup loops,
            Consumer<Channel> opened) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(member)
                .eventLoopGroup(loops)
                .channelFactory(() -> {
                    Channel connection = Sockets.of(loops).newClient();
                    opened.accept(connection);
                    return connection;
                }, InetSocketAddress.class)
                .withOption(ChannelOption.ALLOCATOR, SpareBuffers.ALLOCATOR)
                .offloadExecutor(Runnable::run)
                .disableRetry();
        // Otherwise gRPC searches all jars for OpenCensus, for each channel.
        InternalNettyChannelBuilder.setStatsEnabled(builder, false);
        InternalNettyChannelBuilder.setTracingEnabled(builder, false);
        return builder;
    }

    /**
     * With epoll, gRPC lets the operating system abort a connection whose data is not accepted within
     * {@link #KEEP_ALIVE_ANSWER_SECONDS}. That would end the link to a peer that is only busy.
     */
    private static final class NoUserTimeout extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            context.channel().config().setOption(EpollChannelOption.TCP_USER_TIMEOUT, 0); // NIO ignores it
            context.pipeline().remove(this);
            context.fireChannelActive();
        }
    }

    @Override
    public void close() {
        lookUps.shutdownNow();
    }
}
