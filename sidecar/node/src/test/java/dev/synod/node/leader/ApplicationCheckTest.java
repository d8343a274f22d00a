package dev.synod.node.leader;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.node.socket.Sockets;
import dev.synod.node.testing.PortBlock;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
final class ApplicationCheckTest {
    private static final long PATIENCE_MILLIS = 60_000;

    @AutoClose("shutdownGracefully") private final EventLoopGroup loop =
            new MultiThreadIoEventLoopGroup(1, Sockets.NIO.handlers());
    @AutoClose private final PortBlock block = PortBlock.reserve();
    private final ServerSocket server =
            new ServerSocket(block.ports().getFirst(), 10, InetAddress.getLoopbackAddress());
    private final InetSocketAddress address = (InetSocketAddress) server.getLocalSocketAddress();

    ApplicationCheckTest() throws IOException {}

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private @Nullable String problem(String path, long millis) throws InterruptedException {
        return new ApplicationCheck(loop, List.of(address), new ServerSockets(List::of, List.of(address)),
                path)
                .problem(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis));
    }

    @ParameterizedTest
    @CsvSource({"HTTP/1.1 200 OK, passes", "HTTP/1.0 302 Found, passes",
        "HTTP/1.1 404 Not Found, the status 404",
        "HTTP/1.1 503, the status 503", "-ERR unknown command, not plain HTTP", "'', closed the connection"})
    void onlyAStatusFrom200To399Passes(String answer, String result) throws Exception {
        var checked = new FutureTask<>(
                () -> Objects.requireNonNullElse(problem("/healthz?full", PATIENCE_MILLIS), "passes"));
        Thread.ofPlatform().start(checked);
        try (Socket socket = server.accept()) {
            socket.getOutputStream().write((answer + "\r\n\r\n").getBytes(US_ASCII));
            socket.shutdownOutput();
            assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                    .startsWith("GET /healthz?full HTTP/1.1\r\nHost: 127.0.0.1:" + address.getPort());
        }
        assertThat(checked.get()).contains(result);
    }

    @Test
    void anApplicationThatHangsFailsOnlyACheckWithAPath() throws Exception {
        assertThat(problem("", PATIENCE_MILLIS)).isNull();
        assertThat(problem("/healthz", 50)).contains("does not answer");
    }

    @Test
    void aClosedPortFails() throws Exception {
        server.close();

        assertThat(problem("", PATIENCE_MILLIS)).contains(":" + address.getPort() + " does not answer");
    }
}
