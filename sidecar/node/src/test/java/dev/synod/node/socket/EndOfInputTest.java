package dev.synod.node.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs epoll")
final class EndOfInputTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int READ_BYTES = 100;
    private static final byte ANSWER = 7;
    private static final int SENT_BYTES = 10_000;

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, Sockets.EPOLL.handlers());
    private final AtomicInteger received = new AtomicInteger();
    /** Completed when the server has read once, and paused. */
    private final CompletableFuture<Channel> paused = new CompletableFuture<>();

    @AfterEach
    void stop() {
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void whatAClientSentBeforeItClosedIsNotReadDuringAPause() throws Exception {
        try (Socket client = connect()) {
            client.getOutputStream().write(new byte[SENT_BYTES]);
            client.shutdownOutput();
            Channel connection = paused.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

            assertThat(connection.closeFuture().await(PATIENCE.toMillis())).isTrue();
        }
        assertThat(received).hasValue(READ_BYTES);
    }

    @Test
    void aClientThatClosesItsOutputStillGetsTheAnswer() throws Exception {
        try (Socket client = connect()) {
            client.getOutputStream().write(new byte[READ_BYTES]);
            client.shutdownOutput();

            assertThat(client.getInputStream().readAllBytes()).containsExactly(ANSWER);
        }
    }

    @Test
    void aClientThatStaysLosesNothing() throws Exception {
        try (Socket client = connect()) {
            client.getOutputStream().write(new byte[SENT_BYTES]);
            Channel connection = paused.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);

            connection.read(); // as decoders do during a pause
            await().atMost(PATIENCE).until(() -> received.get() > READ_BYTES);
            connection.config().setAutoRead(true);

            await().atMost(PATIENCE).until(() -> received.get() == SENT_BYTES);
            assertThat(connection.isActive()).isTrue();
        }
    }

    private Socket connect() throws IOException {
        Channel server = new ServerBootstrap().group(loops).channelFactory(Sockets.of(loops)::newServer)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(READ_BYTES))
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(new EndOfInput(), new Pausing());
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0).syncUninterruptibly().channel();
        InetSocketAddress address = (InetSocketAddress) server.localAddress();
        return new Socket(address.getAddress(), address.getPort());
    }

    private final class Pausing extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
            received.addAndGet(bytes.readableBytes());
            if (!paused.isDone()) {
                context.channel().config().setAutoRead(false);
                context.executor().execute(() -> { // in a task, as the member answers
                    context.writeAndFlush(context.alloc().buffer().writeByte(ANSWER));
                    paused.complete(context.channel());
                });
            }
        }
    }
}
