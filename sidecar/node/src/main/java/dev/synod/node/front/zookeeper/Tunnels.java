package dev.synod.node.front.zookeeper;

import com.google.protobuf.ByteString;
import dev.synod.node.agent.Link;
import dev.synod.node.agent.Upstream;
import dev.synod.node.rpc.Uncaught;
import dev.synod.node.socket.Sockets;
import dev.synod.transport.v1.TunnelRequest;
import dev.synod.transport.v1.TunnelResponse;
import dev.synod.transport.v1.TunnelServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects clients of ZooKeeper in the pod of an agent with a member. The agent does not read what they say:
 * it passes on bytes, as fast as the other side takes them ({@link TunnelFlow}). If the call to the member
 * breaks, the agent closes the connection, and the client continues its session on the next one.
 */
final class Tunnels {
    private static final Logger LOG = LoggerFactory.getLogger(Tunnels.class);
    private static final int CONNECTIONS_MAX = 1_000;

    /** How long a new client waits for a member. A client that is refused waits up to 1 s by itself. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Upstream upstream;
    private final TunnelFlow.Pool pool = new TunnelFlow.Pool();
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
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(64, 2_048, TunnelFlow.MESSAGE_BYTES))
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
        CompletableFuture<@Nullable Link> member = upstream.ready(PATIENCE);
        Uncaught.then(member, tunnel::begin);
        client.closeFuture().addListener(closed -> member.complete(null));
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
        /** Null until the member has accepted the call. */
        private @Nullable TunnelFlow flow;
        /** At most one read: the connection pauses until it is sent, which NIO never ignores. */
        private ByteString unsent = ByteString.EMPTY;
        /** Whether the next message of the member was requested and has not arrived. */
        private boolean receives;
        private boolean inputEnded;
        private boolean endSent;
        private boolean halfClosed;
        /** Whether the client gets no more bytes. */
        private boolean over;

        Tunnel(Channel client) {
            this.client = client;
        }

        void begin(@Nullable Link member) {
            if (over) {
                return;
            }
            if (member == null || !client.isActive()) {
                client.close();
                return;
            }
            ClientCall<TunnelRequest, TunnelResponse> begun =
                    member.tunnels(client).newCall(TunnelServiceGrpc.getTunnelMethod(), CallOptions.DEFAULT);
            call = begun;
            begun.start(new Answers(), new Metadata());
            receive();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf data) {
            if (over) {
                return;
            }
            unsent = unsent.concat(ByteString.copyFrom(data.nioBuffer()));
            String answer = call == null ? FourLetterWord.answerWithoutMember(unsent) : null;
            if (answer != null) {
                client.write(ByteBufUtil.writeUtf8(client.alloc(), answer));
                end();
            } else {
                send();
            }
        }

        /** Sends as many bytes as the member accepts, and then the end of the input. */
        private void send() {
            while (call != null && flow != null && !unsent.isEmpty() && flow.sendable() > 0
                    && call.isReady()) {
                ByteString data = unsent.substring(0, Math.min(unsent.size(), flow.sendable()));
                unsent = unsent.substring(data.size());
                flow.sent(data.size());
                call.sendMessage(TunnelRequest.newBuilder().setData(data).setWaiting(unsent.size()).build());
            }
            client.config().setAutoRead(unsent.isEmpty());
            if (call != null && flow != null && inputEnded && unsent.isEmpty() && !endSent) {
                endSent = true;
                call.sendMessage(TunnelRequest.newBuilder().setEnded(true).build());
            }
        }

        /** Reports that the client has left. The member then ends the call. */
        private void halfClose() {
            if (call != null && !halfClosed) {
                halfClosed = true;
                endSent = true;
                call.halfClose();
            }
        }

        private void receive() {
            if (call != null && !receives && (flow == null || flow.mayReceive())) {
                receives = true;
                call.request(1);
            }
        }

        /** Bytes of the member were written to the socket, or dropped with it. */
        private void written(TunnelFlow of, int bytes) {
            int credit = of.consumed(bytes);
            if (credit > 0 && call != null && !halfClosed) {
                call.sendMessage(TunnelRequest.newBuilder().setCredit(credit).build());
            }
            receive();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (!(event instanceof ChannelInputShutdownEvent)) {
                return;
            }
            inputEnded = true;
            if (over || call == null) {
                end();
            } else {
                send();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            unsent = ByteString.EMPTY;
            halfClose();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            LOG.debug("the connection of a ZooKeeper client has failed", cause);
            client.close();
        }

        /** Closes the connection when the client has had time to read the last bytes. */
        private void end() {
            unsent = ByteString.EMPTY;
            if (!over) {
                over = true;
                ZooKeeperPort.closeAfterWriting(client);
            }
            if (inputEnded) {
                client.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            }
        }

        /** What comes from the member. */
        private final class Answers extends ClientCall.Listener<TunnelResponse> {
            @Override
            public void onHeaders(Metadata headers) {
                flow = new TunnelFlow(pool);
                send();
            }

            @Override
            public void onReady() {
                send();
            }

            @Override
            public void onMessage(TunnelResponse message) {
                TunnelFlow of = Objects.requireNonNull(flow, "headers arrive before messages");
                ByteString data = message.getData();
                int bytes = data.size();
                receives = false;
                of.received(bytes, message.getCredit(), message.getWaiting());
                if (bytes > 0) {
                    client.writeAndFlush(Unpooled.wrappedBuffer(data.asReadOnlyByteBuffer()))
                            .addListener(done -> written(of, bytes));
                }
                send();
                receive();
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                call = null;
                if (flow != null) {
                    flow.close();
                }
                if (!status.isOk()) {
                    refused(status);
                }
                end();
            }
        }
    }
}
