package dev.synod.node;

import dev.synod.node.rpc.PeerPlaces;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ServerChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the number of gRPC connections to a group of ports. At the limit, a new connection replaces the
 * oldest one without a call, whose client reconnects with its next call. So an application that forgets to
 * close its channels does not shut out others.
 *
 * <p>The API allows fewer connections with calls than this limit, and gives a reason when it refuses a call.
 * So there is always a connection without calls to replace.
 *
 * <p>Used on the event loop that all its servers share.
 */
final class Connections {
    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);
    private static final long WARNING_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final String clients;
    private final int max;
    private final Consumer<Channel> prepare;
    private final SequencedSet<Channel> open = new LinkedHashSet<>();
    private @Nullable PeerPlaces places;
    private long refused;
    private long warnedNanos = System.nanoTime() - WARNING_NANOS;

    /**
     * Creates a limit without connections.
     *
     * @param clients name of the clients in messages
     */
    Connections(String clients, int max) {
        this(clients, max, connection -> {});
    }

    /** @param prepare receives each new connection before it is registered */
    Connections(String clients, int max, Consumer<Channel> prepare) {
        this.prepare = prepare;
        this.clients = clients;
        this.max = max;
    }

    /**
     * Treats each connection without one of these places as idle, and allows one more connection for each
     * place of their reserve. Call it before the port opens.
     */
    void sharedBy(PeerPlaces shared) {
        places = shared;
    }

    /** Creates server channels whose connections are counted here. */
    ChannelFactory<ServerChannel> countedBy(ChannelFactory<? extends ServerChannel> servers) {
        return () -> {
            ServerChannel server = servers.newChannel();
            server.pipeline().addLast(new Entry());
            return server;
        };
    }

    /** Sees each new connection before {@link ServerBootstrap} does. */
    private final class Entry extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext server, Object message) {
            Channel connection = (Channel) message;
            if (isFull() && !closeIdle()) {
                refuse(connection);
                return;
            }
            open.add(connection);
            connection.closeFuture().addListener(closed -> open.remove(connection));
            prepare.accept(connection);
            server.fireChannelRead(connection);
            server.executor().execute(() -> CertificateEnd.of(connection));
        }
    }

    /** The open connection from an address; null if there is none. */
    @Nullable
    Channel from(SocketAddress client) {
        for (Channel connection : open.reversed()) { // it is usually one of the newest among thousands
            if (client.equals(connection.remoteAddress())) {
                return connection;
            }
        }
        return null;
    }

    /** Closes the connections whose clients, by their certificates, are refused. */
    void closeIf(Predicate<SSLSession> refused) {
        for (Channel connection : List.copyOf(open)) {
            SslHandler tls = connection.pipeline().get(SslHandler.class);
            if (tls != null && refused.test(tls.engine().getSession())) {
                CertificateEnd.close(connection);
            }
        }
    }

    private boolean isFull() {
        return open.size() >= max + (places == null ? 0 : places.ofReserve());
    }

    private boolean closeIdle() {
        for (Channel connection : open) {
            if (isIdle(connection)) {
                open.remove(connection);
                dismiss(connection);
                return true;
            }
        }
        return false;
    }

    private boolean isIdle(Channel connection) {
        if (places != null) {
            return !places.has(connection);
        }
        Http2ConnectionHandler http = connection.pipeline().get(Http2ConnectionHandler.class);
        return http != null && http.connection().numActiveStreams() == 0;
    }

    private static void dismiss(Channel connection) {
        Http2ConnectionHandler http = connection.pipeline().get(Http2ConnectionHandler.class);
        if (http == null) {
            connection.unsafe().close(connection.voidPromise()); // it has not finished its TLS handshake
            return;
        }
        ChannelHandlerContext context = connection.pipeline().context(http);
        http.goAway(context, http.connection().remote().lastStreamCreated(), Http2Error.NO_ERROR.code(),
                Unpooled.copiedBuffer("closed while idle: too many connections", StandardCharsets.UTF_8),
                context.newPromise());
        context.flush();
        context.close(); // bypasses the handler, which would wait for a client that may be gone
    }

    private void refuse(Channel connection) {
        connection.unsafe().closeForcibly();
        refused++;
        if (System.nanoTime() - warnedNanos >= WARNING_NANOS) {
            warnedNanos = System.nanoTime();
            LOG.warn(
                    "a connection was refused ({} so far): {} use all {} connections that are allowed",
                    refused, clients, max);
        }
    }
}
