package dev.synod.node.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.synod.node.PortBlock;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class TcpGateTest {
    private static final int PATIENCE_MILLIS = 60_000;

    private final AtomicBoolean leads = new AtomicBoolean(true);
    private final List<Socket> sockets = new ArrayList<>();
    @AutoClose private PortBlock block;
    private ServerSocket application;
    private TcpGate gate;
    private Thread thread;

    @BeforeEach
    void start() throws IOException {
        block = PortBlock.reserve();
        application = new ServerSocket(block.ports().getFirst(), 10, InetAddress.getLoopbackAddress());
        application.setSoTimeout(PATIENCE_MILLIS);
        open(Duration.ofHours(1));
    }

    private void open(Duration sweep) throws IOException {
        gate = new TcpGate(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                (InetSocketAddress) application.getLocalSocketAddress(), 2, sweep, leads::get);
        thread = Thread.ofPlatform().start(gate::run);
    }

    @AfterEach
    void stop() throws Exception {
        gate.stop();
        thread.join();
        application.close();
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private Socket own(Socket socket) throws IOException {
        sockets.add(socket);
        socket.setSoTimeout(PATIENCE_MILLIS);
        return socket;
    }

    private Socket connect() throws IOException {
        return own(new Socket(gate.address().getAddress(), gate.address().getPort()));
    }

    private Socket accept() throws IOException {
        return own(application.accept());
    }

    private static void assertReset(Socket socket) {
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    private void assertRefused() {
        assertThatThrownBy(() -> connect().getInputStream().read()).isInstanceOf(SocketException.class);
    }

    private static void assertPasses(Socket from, Socket to) throws Exception {
        byte[] bytes = new byte[4 << 20];
        new Random(1).nextBytes(bytes);
        var writing = new FutureTask<>(() -> {
            from.getOutputStream().write(bytes);
            from.shutdownOutput();
            return true;
        });
        Thread.ofPlatform().start(writing);
        assertThat(to.getInputStream().readAllBytes()).isEqualTo(bytes);
        assertThat(writing.get()).isTrue();
    }

    @Test
    void eitherSideMayEndItsOutputFirstAndStillGetsAllBytes() throws Exception {
        for (int round = 0; round < 3; round++) { // more connections than the gate has places
            Socket client = connect();
            Socket server = accept();
            assertPasses(round == 0 ? client : server, round == 0 ? server : client);
            assertPasses(round == 0 ? server : client, round == 0 ? client : server);
        }
    }

    @Test
    void aResetOfOneSideReachesTheOtherAsAReset() throws Exception {
        Socket client = connect();
        Socket server = accept();
        server.setSoLinger(true, 0);
        server.close();

        assertReset(client);
    }

    @Test
    void aClientIsResetIfTheApplicationDoesNotListen() throws Exception {
        application.close();

        assertRefused();
    }

    @Test
    void aFullGateRefusesNewConnectionsAndKeepsTheOthers() throws Exception {
        Socket client = connect();
        Socket server = accept();
        connect();
        accept();

        assertRefused();
        assertPasses(client, server);
    }

    @Test
    void aSilentClientLosesItsPlaceOnlyAfterTheApplicationHasEnded() throws Exception {
        gate.stop();
        thread.join();
        open(Duration.ofMillis(1));
        Socket idle = connect();
        Socket idleServer = accept();
        Socket client = connect();
        Socket server = accept();
        server.getOutputStream().write(1);

        server.shutdownOutput();

        assertReset(server);
        assertThat(client.getInputStream().readAllBytes()).containsExactly(1);
        assertPasses(idle, idleServer);
        assertPasses(connect(), accept());
    }

    @Test
    void nothingIsForwardedInEitherDirectionAfterTheGuarantee() throws Exception {
        for (boolean fromClient : List.of(true, false)) {
            leads.set(true);
            Socket client = connect();
            Socket server = accept();
            client.getOutputStream().write(1);
            assertThat(server.getInputStream().read()).isEqualTo(1);

            leads.set(false);
            try {
                (fromClient ? client : server).getOutputStream().write(2);
            } catch (SocketException e) {
                // The gate has noticed the end by itself.
            }

            assertReset(fromClient ? server : client);
            assertRefused();
        }
    }

    @Test
    void idleConnectionsAreResetWhenTheGuaranteeEnds() throws Exception {
        Socket client = connect();
        Socket server = accept();

        leads.set(false);

        assertReset(client);
        assertReset(server);
    }

    @Test
    void aGateResetsItsConnectionsWhenItIsAskedTo() throws Exception {
        Socket client = connect();
        Socket server = accept();

        gate.resetAll().get();

        assertReset(client);
        assertReset(server);
    }
}
