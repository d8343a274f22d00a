package dev.synod.node.agent;

import com.google.protobuf.ByteString;
import dev.synod.node.api.Uncaught;
import dev.synod.node.socket.Sockets;
import dev.synod.node.zookeeper.ZooKeeperDoor;
import dev.synod.transport.v1.TunnelRequest;
import dev.synod.transport.v1.TunnelResponse;
import dev.synod.transport.v1.TunnelServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects clients of ZooKeeper in the pod of an agent with a member. The agent does not read what they say:
 * it passes on bytes, as fast as the other side takes them. If the call to the member breaks, the agent
 * closes the connection, and the client continues its session on the next one.
 */
final class Tunnels {
    private static final Logger LOG = LoggerFactory.getLogger(Tunnels.class);
    private static final int CONNECTIONS_MAX = 1_000;

    /** How long a new client waits for a member. A client that is refused waits up to 1 s by itself. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Upstream upstream;
    private int open;
    private boolean warned;

    Tunnels(Upstream upstream) {
        this.upstream = upstream;
    }

    ChannelFuture listen(InetSocketAddress address, EventLoopGroup loops) {
        return new ServerBootstrap()
                .group(loops)
                .channelFactory(Sockets.of(loops)::newServer)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel client) {
                        enter(client);
                    }
                })
                .bind(address);
    }

    private void enter(Channel client) {
        if (open == CONNECTIONS_MAX) {
            LOG.warn("closing a connection of a ZooKeeper client: {} are open, as many as allowed", open);
            client.close();
            return;
        }
        open++;
        client.closeFuture().addListener(closed -> open--);
        Tunnel tunnel = new Tunnel(client);
        client.pipeline().addLast(tunnel);
        Uncaught.then(upstream.ready(PATIENCE), tunnel::begin);
    }

    private void refused(Status status) {
        if (status.getCode() == Status.Code.UNIMPLEMENTED && !warned) {
            warned = true;
            LOG.warn("""
                    closing the connections of ZooKeeper clients: the member does not serve them; set \
                    --listen-zookeeper on all members""");
        } else {
            LOG.debug("the call for a ZooKeeper client has ended: {}", status);
        }
    }

    /** One connection. */
    private final class Tunnel extends SimpleChannelInboundHandler<ByteBuf> {
        private final Channel client;
        private @Nullable ClientCall<TunnelRequest, TunnelResponse> call;
        private boolean paused;

        Tunnel(Channel client) {
            this.client = client;
        }

        void begin(@Nullable Link member) {
            if (member == null || !client.isActive()) {
                client.close();
                return;
            }
            ClientCall<TunnelRequest, TunnelResponse> begun =
                    member.channel().newCall(TunnelServiceGrpc.getTunnelMethod(), CallOptions.DEFAULT);
            call = begun;
            begun.start(new Answers(), new Metadata());
            begun.request(1);
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf data) {
            if (call != null) {
                call.sendMessage(TunnelRequest.newBuilder().setData(ByteString.copyFrom(data.nioBuffer()))
                        .build());
                client.config().setAutoRead(call.isReady());
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (client.isWritable()) {
                goOn();
            }
        }

        private void goOn() {
            if (paused && call != null) {
                paused = false;
                call.request(1);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (call != null) {
                call.halfClose();
                goOn(); // the call ends when all that the member has sent was taken
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("the connection of a ZooKeeper client has failed", cause);
            client.close();
        }

        /** What comes from the member. */
        private final class Answers extends ClientCall.Listener<TunnelResponse> {
            @Override
            public void onReady() {
                client.config().setAutoRead(true);
            }

            @Override
            public void onMessage(TunnelResponse message) {
                paused = true;
                if (client.isActive()) {
                    client.writeAndFlush(Unpooled.wrappedBuffer(message.getData().asReadOnlyByteBuffer()));
                }
                if (client.isWritable() || !client.isActive()) {
                    goOn();
                }
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                call = null;
                if (!status.isOk()) {
                    refused(status);
                }
                ZooKeeperDoor.closeAfterWriting(client);
            }
        }
    }
}
