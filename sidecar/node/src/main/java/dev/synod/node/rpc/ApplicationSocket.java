package dev.synod.node.rpc;

import dev.synod.api.ClientSockets;
import dev.synod.coordination.v1.ClientSocket;
import dev.synod.node.access.Caller;
import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioDomainSocketChannel;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.util.Objects;
import jdk.net.ExtendedSocketOptions;
import jdk.net.UnixDomainPrincipal;
import org.jspecify.annotations.Nullable;

/**
 * What the operating system knows about the connection of an application: the socket at the other end, its
 * user, whether it reads, and which side closed the connection.
 */
public final class ApplicationSocket extends ChannelDuplexHandler {
    private static final Attributes.Key<ApplicationSocket> ATTRIBUTE = Attributes.Key.create("synod-socket");
    private static final ChannelOption<UnixDomainPrincipal> CREDENTIALS =
            NioChannelOption.of(ExtendedSocketOptions.SO_PEERCRED);
    /** Pings, headers and errors are smaller than this. They are also sent to a client that reads nothing. */
    private static final int PART_BYTES_MIN = 4_096;
    private static final int PORT_MAX = 65_535;

    private final Channel channel;
    private Runnable partSent = () -> {};
    private boolean closedHere;
    /** The input has ended, or was reset because the process ended with unread data. */
    private boolean closedThere;

    private ApplicationSocket(Channel channel) {
        this.channel = channel;
    }

    /** Adds the socket to the attributes of all connections of a server without TLS, and observes them. */
    static void on(NettyServerBuilder server, PartialRequests requests) {
        server.protocolNegotiator(new Negotiator(requests))
                .flowControlWindow(RequestFrames.FIRST_WINDOW_BYTES);
    }

    /** Observes a connection that gRPC does not serve, and returns its attributes. */
    public static Attributes on(Channel channel) {
        var socket = new ApplicationSocket(channel);
        channel.pipeline().addFirst(socket);
        return Attributes.newBuilder().set(ATTRIBUTE, socket).build();
    }

    /** The socket of a connection; null for members, agents and calls within this process. */
    static @Nullable ApplicationSocket of(Attributes connection) {
        return connection.get(ATTRIBUTE);
    }

    /** The user at the other end, which only a Unix socket reports. */
    Caller user() {
        UnixDomainPrincipal credentials =
                channel instanceof NioDomainSocketChannel ? channel.config().getOption(CREDENTIALS) : null;
        return credentials == null ? Caller.UNKNOWN : Caller.user(credentials.user());
    }

    /** Whether the other end is this socket, so that no proxy and no network lies between. */
    boolean leadsTo(ClientSocket named) {
        return Objects.equals(named.toBuilder().clearWitnessPort().build(),
                ClientSockets.of(channel.remoteAddress(), channel.localAddress()));
    }

    /**
     * Whether a UDP socket may be bound to this port at the address of the other end. The test sends no
     * packet, so no firewall can change its result, and it also works while the client is paused.
     */
    boolean isWitnessOpen(int port) {
        if (port < 1 || port > PORT_MAX || !(channel.remoteAddress() instanceof InetSocketAddress client)) {
            return false;
        }
        try (DatagramChannel test = DatagramChannel.open()) {
            test.bind(new InetSocketAddress(client.getAddress(), port));
            return false;
        } catch (IOException e) {
            return true; // also for another cause, because the client then only keeps its guarantee
        }
    }

    /** Runs a task on the event loop of the connection. */
    void after(long nanos, Runnable task) {
        var _ = Uncaught.after(channel.eventLoop(), nanos, task);
    }

    boolean isClosedByOtherEnd() {
        return closedThere || !channel.isActive() && !closedHere;
    }

    /**
     * Runs {@code action} for each part of a large answer. Flow control only lets a part pass when the client
     * has read earlier ones, whereas gRPC reports nothing until the whole answer was sent.
     */
    void onPartOfAnswerSent(Runnable action) {
        partSent = action;
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes && bytes.readableBytes() >= PART_BYTES_MIN) {
            partSent.run();
        }
        context.write(message, promise);
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        closedHere |= channel.isActive();
        context.close(promise);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        closedThere |= event instanceof ChannelInputShutdownEvent && !closedHere;
        context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        closedThere |= cause instanceof IOException && !closedHere;
        context.fireExceptionCaught(cause);
    }

    /**
     * gRPC gives no access to its channels. So this replaces the handler that starts a connection, which
     * gRPC's own transports also use for such attributes.
     */
    private record Negotiator(PartialRequests requests)
            implements InternalProtocolNegotiator.ProtocolNegotiator {
        @Override
        public AsciiString scheme() {
            return AsciiString.of("http");
        }

        @Override
        public ChannelHandler newHandler(GrpcHttp2ConnectionHandler grpc) {
            RequestFrames.observe(grpc, requests);
            return InternalProtocolNegotiators.waitUntilActiveHandler(
                    new Start(InternalProtocolNegotiators.grpcNegotiationHandler(grpc)),
                    grpc.getNegotiationLogger());
        }

        @Override
        public void close() {}
    }

    /** Adds the socket to the attributes of the connection, and then removes itself. */
    private static final class Start extends ChannelInboundHandlerAdapter {
        private final ChannelHandler next;

        Start(ChannelHandler next) {
            this.next = next;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ProtocolNegotiationEvent begun) {
                Attributes known = InternalProtocolNegotiationEvent.getAttributes(begun).toBuilder()
                        .setAll(on(context.channel())).build();
                context.pipeline().replace(this, null, next);
                context.fireUserEventTriggered(
                        InternalProtocolNegotiationEvent.withAttributes(begun, known));
            } else {
                context.fireUserEventTriggered(event);
            }
        }
    }
}
