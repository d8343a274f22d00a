package dev.synod.node.leader;

import static dev.synod.node.leader.TestPod.ANSWER;
import static dev.synod.node.leader.TestPod.LAST_ANSWER;
import static dev.synod.node.leader.TestPod.REQUEST;
import static dev.synod.node.leader.TestPod.expect;
import static dev.synod.node.leader.TestPod.pass;
import static dev.synod.node.leader.TestPod.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
final class RouteTest {
    @AutoClose private TestPod leader;
    @AutoClose private TestPod standby;

    @BeforeEach
    void start() throws IOException {
        leader = new TestPod(10, TestPod.LONG, TestPod.LONG);
        standby = new TestPod(2, TestPod.LONG, TestPod.LONG);
        standby.token = 0;
    }

    private Socket request(int port, int content) throws IOException {
        Socket client = standby.connectToRoute(port);
        client.getOutputStream().write(content);
        return client;
    }

    private static void answer(Socket server, int content, Socket client) throws IOException {
        assertThat(server.getInputStream().read()).isEqualTo(content);
        server.getOutputStream().write(content + 1);
        assertThat(client.getInputStream().read()).isEqualTo(content + 1);
    }

    private static void assertReset(Socket socket) {
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void clientsWaitForALeaderAndReachTheirOwnPorts() throws Exception {
        Socket first = request(0, 10);
        await().dontCatchUncaughtExceptions().atMost(Duration.ofMinutes(1)).until(() -> CompletableFuture
                .supplyAsync(standby.route::waiting, standby.loop).get() == 1);
        Socket second = request(1, 20);
        Socket third = request(1, 30); // more than the gate has places
        request(1, 40);
        assertThatThrownBy(() -> standby.connectToRoute(1).getInputStream().read()).as("one too many")
                .isInstanceOf(SocketException.class);

        standby.follow(leader.announcement(1));

        answer(leader.accept(0), 10, first);
        answer(leader.accept(1), 20, second);
        first.setSoLinger(true, 0);
        first.close();
        answer(leader.accept(1), 30, third);
    }

    @Test
    void aServerThatSpeaksFirstIsHeard() throws Exception {
        standby.follow(leader.announcement(1));
        Socket client = standby.connectToRoute(0);

        leader.accept(0).getOutputStream().write(7);

        assertThat(client.getInputStream().read()).isEqualTo(7);
    }

    @Test
    void aClientThatOneGateRefusesLosesNothingAtTheNext() throws Exception {
        leader.isSameServer = false;
        standby.follow(leader.announcement(1));
        Socket client = request(0, 10);
        assertReset(leader.accept(0));

        standby.token = 2;

        answer(standby.accept(0), 10, client);
    }

    @Test
    void aProgramAtTheAddressOfADeadLeaderGetsNoByteOfAClient() throws Exception {
        try (var stranger = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            standby.follow(new Announcement(1, (InetSocketAddress) stranger.getLocalSocketAddress(),
                    leader.link.key()));
            Socket client = request(0, 10);
            try (Socket link = stranger.accept()) {
                byte[] greeting = link.getInputStream().readNBytes(LinkHandshake.GREETING_BYTES);
                link.getOutputStream()
                        .write(new LinkHandshake().proof(LinkHandshake.Greeting.parse(greeting)));
                assertReset(link);
            }

            leader.token = 2;
            standby.follow(leader.announcement(2));

            answer(leader.accept(0), 10, client);
        }
    }

    @Test
    void aGateRefusesLinksForAnotherLeadershipAnotherPortOrAnotherProtocol() throws Exception {
        var other = new LinkHandshake();
        for (byte[] greeting : new byte[][] {other.greeting(2, 0).bytes(), other.greeting(1, 2).bytes(),
            new byte[LinkHandshake.GREETING_BYTES]}) {
            Socket link = leader.connect(leader.linkAddress);
            link.getOutputStream().write(greeting);
            assertReset(link);
        }
    }

    @Test
    void aStandbyNeverPassesOnALink() throws Exception {
        standby.follow(leader.announcement(1));
        Socket link = standby.connect(standby.linkAddress);

        link.getOutputStream().write(new LinkHandshake().greeting(1, 0).bytes());

        assertReset(link);
    }

    @Test
    void aClientIsResetIfNoLeaderComes() throws Exception {
        standby.close();
        standby = new TestPod(2, TestPod.LONG, Duration.ofMillis(50));
        standby.token = 0;

        assertThatThrownBy(() -> request(0, 10).getInputStream().read()).isInstanceOf(SocketException.class);
    }

    @Test
    void aRequestToAFormerLeaderThatStaysSilentIsReset() throws Exception {
        standby.follow(leader.announcement(1));
        Socket client = request(0, 10);
        assertThat(leader.accept(0).getInputStream().read()).isEqualTo(10);

        standby.follow(leader.announcement(2));

        assertReset(client);
    }

    @Test
    void aStandbyThatStopsTellsAClientSoInItsNextAnswer() throws Exception {
        standby.follow(leader.announcement(1));
        Socket client = standby.connectToRoute(0);
        Socket server = leader.accept(0);
        pass(client, REQUEST, server);
        pass(server, ANSWER, client);
        var drained = new CompletableFuture<Void>();

        standby.run(() -> standby.route.drain(drained));

        pass(client, REQUEST, server);
        send(server, ANSWER);
        assertThat(client.getInputStream().readAllBytes()).asString().isEqualTo(LAST_ANSWER);
        client.close();
        drained.get();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientKeepsItsConnectionAndItsNextRequestGoesToTheNextLeader(boolean isAtLeader) throws Exception {
        standby.follow(leader.announcement(1));
        Socket client = (isAtLeader ? leader : standby).connectToRoute(0);
        Socket server = leader.accept(0);
        pass(client, REQUEST, server);

        CompletableFuture<Void> drained = leader.drain(TestPod.LONG);
        standby.run(standby.route::leaveLeader);
        send(client, REQUEST);
        pass(server, ANSWER, client);

        assertThat(server.getInputStream().read()).isEqualTo(-1);
        drained.get(); // although the server has not closed its side
        standby.token = 2;
        leader.follow(standby.announcement(2));
        Socket next = standby.accept(0);
        expect(next, REQUEST);
        pass(next, ANSWER, client);
    }

    @Test
    void aClientThatHasMovedAndStaysSilentIsClosed() throws Exception {
        leader.close();
        leader = new TestPod(2, Duration.ofMillis(1), TestPod.LONG);
        Socket client = leader.connectToRoute(0);
        Socket server = leader.accept(0);
        pass(client, REQUEST, server);
        pass(server, ANSWER, client);

        leader.drain(TestPod.LONG).get();

        assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
}
