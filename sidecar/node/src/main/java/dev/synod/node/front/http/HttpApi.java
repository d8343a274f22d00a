package dev.synod.node.front.http;

import dev.synod.bytes.Bytes;
import dev.synod.node.core.ByteBudget;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.http.ConnectionLimit;
import dev.synod.node.http.ConnectionLimit.WhenAllAreServed;
import dev.synod.node.http.PacedAnswer;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.rpc.SessionKeyFilter;
import dev.synod.node.socket.EndOfInput;
import dev.synod.node.socket.Sockets;
import io.grpc.Attributes;
import io.grpc.Status;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;

/** The HTTP/JSON API of a member or an agent. */
public final class HttpApi {
    /** Enough for a value of 1 MiB in Base64 within a message. */
    static final int BODY_BYTES_MAX = 2 << 20;

    /** A connection without traffic for this time is closed. */
    static final int IDLE_SECONDS = 60;

    /** More than can have a call that waits, so that releases and new streams always find a place. */
    private static final int CONNECTIONS_MAX = SharedLimit.withReserve(CallLimits.HTTP_CALLS_MAX) + 16;
    private static final int BACKLOG = 128;
    /** A small buffer, so that at most about 100 of the shortest requests are read at once. */
    private static final int READ_BYTES = 2 << 10;
    /** The send buffer in the operating system, which would otherwise use up to 4 MiB for each connection. */
    private static final int SEND_BYTES = 256 << 10;

    private final long patienceMillis;
    private final Routes routes;
    private final Routes probes;
    private final StreamConnection.Api streams;
    private final ByteBudget bodies = ByteBudget.of(BodyMemory.BYTES_MAX);
    private final ConnectionLimit connectionLimit =
            new ConnectionLimit(CONNECTIONS_MAX, CONNECTIONS_MAX, WhenAllAreServed.REFUSE);

    /** Creates the HTTP API of {@code api}. */
    public HttpApi(ServedApi api) {
        this(api, BodyMemory.PATIENCE_MILLIS);
    }

    HttpApi(ServedApi api, long patienceMillis) {
        this.patienceMillis = patienceMillis;
        Attributes attributes = api.transportFilter().transportReady(SessionKeyFilter.OF_MANY);
        this.routes = new Routes(api, new Services(api, ServedApi.Trust.TOKEN, attributes));
        this.probes = new Routes(api, new Services(api, ServedApi.Trust.PROBE, attributes));
        this.streams = new StreamConnection.Api(new LocalClient.Factory(api.services(), api.common()),
                api.transportFilter(), new SharedJson());
    }

    /**
     * Starts to listen for all routes.
     *
     * @param address on loopback
     * @param loop the event loop of {@code api}
     * @throws IllegalArgumentException if {@code address} is not on loopback
     */
    public ChannelFuture listen(InetSocketAddress address, EventLoopGroup loop) {
        if (address.getAddress() == null || !address.getAddress().isLoopbackAddress()) {
            throw new IllegalArgumentException("""
                    the HTTP API has no TLS, so it cannot listen on %s; use a loopback address such as \
                    127.0.0.1"""
                    .formatted(address));
        }
        return new ServerBootstrap()
                .group(loop)
                .channelFactory(Sockets.of(loop)::newServer)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_SNDBUF, SEND_BYTES)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(READ_BYTES))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        enter(channel);
                    }
                })
                .bind(address);
    }

    private void enter(Channel channel) {
        ConnectionLimit.Place place = connectionLimit.take(channel);
        if (place == null) {
            channel.close();
            return;
        }
        PacedAnswer.prepare(channel);
        var connection = new HttpConnection(routes, streams, bodies, patienceMillis, place, channel);
        channel.pipeline().addLast(
                new EndOfInput(),
                new IdleStateHandler(0, 0, IDLE_SECONDS),
                new HttpServerCodec(),
                new Bodies(connection),
                connection);
    }

    /**
     * Answers requests on the probe port, which other pods and kubelets can reach. It answers only
     * {@code GET /v1/elections/{name}/is-leader}, and 404 for all other routes, because other pods must not
     * see values, names and tokens. It needs no token. Call on the event loop.
     *
     * @param method HTTP method
     * @param uri path and query
     * @return completed on the event loop, never exceptionally
     */
    public CompletableFuture<HttpReply> probe(String method, String uri) {
        try {
            HttpCall request = HttpCall.of(method, uri, null, false, Bytes.EMPTY, null);
            if (Route.of(request) != Route.ELECTIONS || !request.asks("is-leader")) {
                return Routes.now(Routes.nowhere());
            }
            String mistake = Mistakes.inCall(request);
            return mistake == null
                    ? probes.elections(request).thenApply(HttpApi::statusAlone)
                    : Routes.badRequest(mistake);
        } catch (IllegalArgumentException e) {
            return Routes.now(HttpErrors.of(400, Status.Code.INVALID_ARGUMENT, "MALFORMED",
                    "the path or query has an invalid encoding: " + e.getMessage()));
        }
    }

    private static HttpReply statusAlone(HttpReply reply) {
        return switch (reply.status()) {
            case 200, 409 -> new HttpReply(reply.status(),
                    new Json().put("isLeader", reply.status() == 200).bytes());
            default -> reply;
        };
    }
}
