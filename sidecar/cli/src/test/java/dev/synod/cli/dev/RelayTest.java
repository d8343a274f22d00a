package dev.synod.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RelayTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final List<String> warnings = new CopyOnWriteArrayList<>();
    @AutoClose("shutdownNow") private final ExecutorService threads = Executors.newCachedThreadPool();
    @AutoClose private final Relay relay = new Relay(1, warnings::add);
    @AutoClose private final ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);
    private final int port = relay.listen(new InetSocketAddress(LOOPBACK, 0),
            new InetSocketAddress(LOOPBACK, listener.getLocalPort()));
    @AutoClose private final Socket client = new Socket(LOOPBACK, port);
    @AutoClose private final Socket member = listener.accept();

    RelayTest() throws IOException {}

    @Test
    void aClientThatHasEndedItsRequestGetsTheWholeAnswer() throws IOException {
        byte[] bytes = new byte[1 << 20];
        new Random(1).nextBytes(bytes);
        threads.submit(() -> answer(member, member.getInputStream().readAllBytes()));

        client.getOutputStream().write(bytes);
        client.shutdownOutput();

        assertThat(client.getInputStream().readAllBytes()).isEqualTo(bytes);
    }

    private static int answer(Socket socket, byte[] bytes) throws IOException {
        try (socket) {
            socket.getOutputStream().write(bytes);
            return bytes.length;
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theMemberSeesThatAClientHasClosedOrResetItsConnection(boolean resets) throws IOException {
        client.setSoLinger(resets, 0);
        client.close();

        assertThat(member.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void connectionsAboveTheLimitAreRefusedUntilOneHasEnded() throws IOException {
        threads.submit(() -> answer(listener.accept(), new byte[1]));
        assertThat(List.of(isServed(), isServed())).containsOnly(false);
        assertThat(warnings).singleElement().asString().contains("close unused clients");

        member.close();

        await().atMost(Duration.ofMinutes(1)).until(this::isServed);
    }

    private boolean isServed() throws IOException {
        try (Socket another = new Socket(LOOPBACK, port)) {
            return another.getInputStream().read() >= 0;
        }
    }
}
