package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.node.socket.Sockets;
import dev.synod.node.testing.PortBlock;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The check of an application with two ports, by the real tables of the kernel. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc and the address 127.0.0.2")
final class ApplicationSocketsTest {
    private static final InetAddress POD = InetAddress.ofLiteral("127.0.0.2");
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @AutoClose("shutdownGracefully") private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Sockets.NIO.handlers());
    @AutoClose private PortBlock block;
    private List<InetSocketAddress> application;
    private ServerSockets sockets;

    @BeforeEach
    void reserve() throws IOException {
        block = PortBlock.reserve();
        application = block.ports().stream().limit(2).map(port -> new InetSocketAddress(POD, port)).toList();
        sockets = new ServerSockets(ListeningSockets::read, application);
    }

    private static ConditionFactory soon() {
        return await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).dontCatchUncaughtExceptions();
    }

    private ServerSocket listen(int index, String address) throws IOException {
        var server = new ServerSocket(application.get(index).getPort(), 10, InetAddress.ofLiteral(address));
        server.setSoTimeout(1_000);
        return server;
    }

    private @Nullable String problem() throws InterruptedException {
        return new ApplicationCheck(loop, application, sockets, "")
                .problem(System.nanoTime() + PATIENCE.toNanos());
    }

    @Test
    void theCheckNeedsAllPortsAndThenMakesNoMoreConnections() throws Exception {
        try (ServerSocket _ = listen(0, "127.0.0.2")) {
            assertThat(problem()).contains(":" + application.get(1).getPort() + " does not answer");
            try (ServerSocket second = listen(1, "127.0.0.2")) {
                soon().until(() -> !sockets.look().inodes().get(1).isEmpty());
                var check = new ApplicationCheck(loop, application, sockets, "");

                for (int i = 0; i < 3; i++) {
                    assertThat(check.problem(System.nanoTime() + PATIENCE.toNanos())).isNull();
                }

                second.accept().close();
                assertThatThrownBy(second::accept).isInstanceOf(SocketTimeoutException.class);
            }
        }
    }

    @Test
    void aServerOnLoopbackIsToldWhatIsWrong() throws Exception {
        try (ServerSocket _ = listen(0, "127.0.0.1")) {
            assertThat(problem()).contains("listens only on another address");
        }
    }

    @Test
    void aRestartBetweenTwoLooksIsNoticed() throws Exception {
        long before;
        try (ServerSocket _ = listen(0, "127.0.0.2")) {
            before = sockets.look().generation();
        }
        try (ServerSocket _ = listen(0, "127.0.0.2")) {
            soon().until(() -> sockets.look().generation() == before + 1);
        }
    }

    @Test
    void withoutTheTablesTheCheckConnects() throws Exception {
        sockets = new ServerSockets(List::of, application);
        try (ServerSocket _ = listen(0, "127.0.0.2"); ServerSocket _ = listen(1, "127.0.0.2")) {
            assertThat(problem()).isNull();
        }
    }

    @Test
    void bothSourcesListTheSameSocket() throws Exception {
        try (ServerSocket _ = listen(0, "127.0.0.2")) {
            soon().untilAsserted(() -> assertThat(ListeningSockets.read())
                    .filteredOn(it -> it.address().equals(application.getFirst())).hasSize(1)
                    .isSubsetOf(ListeningSockets.readTables()));
        }
    }
}
