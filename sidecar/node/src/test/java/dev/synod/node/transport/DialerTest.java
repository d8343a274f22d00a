package dev.synod.node.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.core.HostPort;
import dev.synod.node.core.Resolver;
import dev.synod.node.socket.Sockets;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class DialerTest {
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs epoll")
    void theOperatingSystemDoesNotAbortTheLinkToABusyPeer() throws Exception {
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, Sockets.EPOLL.handlers());
        try (var peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var dialer = new Dialer("test", loops, () -> null, Resolver.SYSTEM)) {
            Dialer.Dialed dialed = dialer.channel(new HostPort("localhost", peer.getLocalPort()),
                    (InetSocketAddress) peer.getLocalSocketAddress());
            dialed.channel().getState(true);
            try (Socket accepted = peer.accept()) {
                assertThat(accepted.getInputStream().read()).isNotNegative(); // gRPC has set its options
                Channel connection = Objects.requireNonNull(dialed.connection().get());

                assertThat(connection.config().getOption(EpollChannelOption.TCP_USER_TIMEOUT)).isZero();
            } finally {
                dialed.channel().shutdownNow();
            }
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }
    }
}
