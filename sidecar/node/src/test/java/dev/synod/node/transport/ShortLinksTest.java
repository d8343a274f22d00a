package dev.synod.node.transport;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;

import dev.synod.node.Certificates;
import dev.synod.node.core.Resolver;
import dev.synod.node.socket.Shortcut;
import dev.synod.node.socket.Sockets;
import dev.synod.node.tls.PeerRole;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.paxos.Configuration;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Links also work without their {@link Shortcut}, so no other test notices if a new Netty closes it. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs epoll")
@Timeout(60)
@Tag("slow")
final class ShortLinksTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, Sockets.EPOLL.handlers());
    private final List<Side> sides = new ArrayList<>();

    private final class Side extends ChannelInboundHandlerAdapter {
        final UUID uuid = UUID.randomUUID();
        final Map<SocketAddress, Channel> opened = new ConcurrentHashMap<>();
        final Dialer dialer;
        final PeerLinks links;
        final Server server;
        volatile boolean tookShortcut;

        Side(PeerSecurity security) throws IOException {
            dialer = new Dialer("test", loop, security::client, Resolver.SYSTEM);
            links = new PeerLinks(loop.next(), dialer, new SimpleMeterRegistry(), 1 << 20);
            links.connections(opened::get);
            links.tell(frame -> tookShortcut = isCalledByShortcut(), closed -> {});
            server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .bossEventLoopGroup(loop).workerEventLoopGroup(loop).channelFactory(() -> {
                        ServerChannel listening = Sockets.EPOLL.newServer();
                        listening.pipeline().addLast(this);
                        return listening;
                    }).directExecutor().addService(links.service())
                    .sslContext(requireNonNull(security.server())).build().start();
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object accepted) {
            Channel connection = (Channel) accepted;
            opened.put(connection.remoteAddress(), connection);
            Shortcut.prepare(connection);
            context.fireChannelRead(connection);
        }

        void send(Side to) {
            links.send(to.uuid, new byte[300], false);
            links.flush();
        }
    }

    private static boolean isCalledByShortcut() {
        return StackWalker.getInstance().walk(
                calls -> calls.anyMatch(call -> call.getClassName().equals(Shortcut.Open.class.getName())));
    }

    @AfterEach
    void stop() throws InterruptedException {
        for (Side side : sides) {
            side.server.shutdownNow().awaitTermination();
            side.dialer.close();
        }
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await();
    }

    @Test
    void bothEndsOfALinkReadShortFramesThroughTheShortcut(@TempDir Path folder) throws Exception {
        PeerSecurity security = PeerSecurity.of(new Certificates(folder).issue(PeerRole.MEMBER));
        Side caller = new Side(security);
        Side answerer = new Side(security);
        sides.addAll(List.of(caller, answerer));
        UUID cluster = UUID.randomUUID();
        var both = Configuration.initial(List.of(caller.uuid, answerer.uuid),
                sides.stream().map(side -> "127.0.0.1:" + side.server.getPort()).toList());

        loop.submit(() -> {
            caller.links.configured(cluster, caller.uuid, both);
            // It knows no address, so it answers on the link of the caller.
            answerer.links.configured(cluster, answerer.uuid, Configuration.NONE);
        }).sync();

        await().atMost(Duration.ofSeconds(30)).until(() -> {
            loop.submit(() -> {
                caller.send(answerer);
                answerer.send(caller);
            }).sync();
            return caller.tookShortcut && answerer.tookShortcut;
        });
    }
}
