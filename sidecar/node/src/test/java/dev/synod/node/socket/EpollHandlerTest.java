package dev.synod.node.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs epoll")
final class EpollHandlerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** More than the buffers of the sockets take. */
    private static final int ANSWER_BYTES = 8 << 20;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aConnectionWhoseInputEndedDuringAPauseCanResumeAndWrite(boolean polls) throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1,
                polls ? Polling.epollHandlers() : Sockets.EPOLL.handlers());
        try (var server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            SocketChannel channel = connectPaused(loops, server);
            try (Socket peer = server.accept()) {
                peer.setSoTimeout((int) PATIENCE.toMillis());
                peer.shutdownOutput();
                await().atMost(PATIENCE).until(channel::isInputShutdown);

                loops.submit(() -> channel.config().setAutoRead(true)).sync();
                channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[ANSWER_BYTES]));

                assertThat(errors).isEmpty();
                assertThat(peer.getInputStream().readNBytes(ANSWER_BYTES).length).isEqualTo(ANSWER_BYTES);
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }

    private SocketChannel connectPaused(EventLoopGroup loops, ServerSocket server) {
        return (SocketChannel) new Bootstrap().group(loops).channelFactory(Sockets.of(loops)::newClient)
                .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .option(ChannelOption.AUTO_READ, false)
                .handler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelActive(ChannelHandlerContext context) {
                        context.read();
                    }

                    @Override
                    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                        errors.add(cause);
                    }
                })
                .connect(server.getLocalSocketAddress()).syncUninterruptibly().channel();
    }
}
