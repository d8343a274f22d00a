package dev.synod.node.rpc;

import dev.synod.node.access.Caller;
import dev.synod.node.core.SharedLimit;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.Channel;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AttributeKey;
import java.net.SocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Shares the connections of the port for members and agents among the names in their certificates. A
 * connection needs a place from its first call until its last stream has ended, whatever the service is.
 * Rosters, tunnels and releases need no place in the API, so a team could otherwise fill the port with them.
 *
 * <p>Used on the event loop.
 */
public final class PeerPlaces extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Peer> PEER = Attributes.Key.create("synod-peer");
    private static final AttributeKey<SharedLimit.Use> PLACE = AttributeKey.valueOf("synod-place");

    private final SharedLimit places;
    private final CallAdmission gate;
    private final Function<SocketAddress, @Nullable Channel> connections;
    private final Consumer<Channel> close;

    private record Peer(Caller caller, SharedLimit.Use place, Runnable close) {}

    PeerPlaces(int max, CallAdmission gate, Function<SocketAddress, @Nullable Channel> connections,
            Consumer<Channel> close) {
        this.places = new SharedLimit(max);
        this.gate = gate;
        this.connections = connections;
        this.close = close;
    }

    /** Adds it to a server, before any other transport filter. */
    public void addTo(NettyServerBuilder server) {
        server.flowControlWindow(RequestFrames.FIRST_WINDOW_BYTES).addTransportFilter(this).intercept(this);
    }

    /** Closes the connection with these attributes; null unless it is one of this port. */
    static @Nullable Runnable closer(Attributes connection) {
        Peer peer = connection.get(PEER);
        return peer == null ? null : peer.close;
    }

    /** Whether a connection has a place. Without one it has no call, even if its client keeps a stream. */
    public boolean has(Channel connection) {
        SharedLimit.Use place = connection.attr(PLACE).get();
        return place != null && place.amount() > 0;
    }

    /** The number of places above the limit, which only the smaller clients get. */
    public long ofReserve() {
        return Math.max(0, places.used() - places.max());
    }

    @Override
    public Attributes transportReady(Attributes known) {
        Channel connection =
                connections.apply(Objects.requireNonNull(known.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)));
        if (connection == null) {
            return known; // it was just closed
        }
        Http2ConnectionHandler handler = connection.pipeline().get(Http2ConnectionHandler.class);
        RequestFrames.observe(handler, gate.requests());
        Caller caller = Callers.ofPeer(known);
        Runnable end = () -> close.accept(connection);
        SharedLimit.Use place = places.use(List.of(caller.key()), end);
        connection.attr(PLACE).set(place);
        Http2Connection http = handler.connection();
        http.addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                if (http.numActiveStreams() == 0) {
                    place.release();
                }
            }
        });
        return known.toBuilder().set(PEER, new Peer(caller, place, end)).build();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(ServerCall<Q, R> call, Metadata headers,
            ServerCallHandler<Q, R> next) {
        Peer peer = call.getAttributes().get(PEER);
        return peer == null || peer.place.amount() > 0 || peer.place.take(1)
                ? next.startCall(call, headers)
                : gate.refuse(call, peer.caller, Errors.tooManyPeers((int) places.max()));
    }
}
