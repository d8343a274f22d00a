package dev.synod.node.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Polling in a real event loop. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
@Tag("slow")
final class PollingLoopTest {
    private static final class Echo extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            context.writeAndFlush(message, context.voidPromise());
        }
    }

    private static boolean isPolling(Thread thread) {
        return Arrays.stream(thread.getStackTrace()).anyMatch(frame -> frame.getMethodName().equals("poll")
                && frame.getClassName().equals(Polling.class.getName()));
    }

    @Test
    void aBusyLoopPollsAndMissesNoDataNoTaskAndNoTimer() throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, Polling.epollHandlers());
        try (Socket client = new Socket()) {
            assertThat(Sockets.of(loops)).isEqualTo(Sockets.EPOLL);
            Thread thread = loops.submit(Thread::currentThread).get();
            Channel server = new ServerBootstrap().group(loops).channelFactory(Sockets.EPOLL::newServer)
                    .childHandler(new Echo()).bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .sync().channel();
            client.setSoTimeout(30_000);
            client.connect(server.localAddress());
            boolean hasPolled = false;
            for (int round = 0; round < 20 || !hasPolled; round++) {
                for (int value = 0; value < 100; value++) {
                    client.getOutputStream().write(value);
                    assertThat(client.getInputStream().read()).isEqualTo(value);
                    assertThat(loops.submit(() -> true).get()).isTrue();
                    hasPolled = hasPolled || (value % 10 == 9 && isPolling(thread));
                }
                long delayMicros = round % 20 * 100L;
                assertThat(loops.schedule(() -> true, delayMicros, TimeUnit.MICROSECONDS).get()).isTrue();
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }
}
