package dev.synod.node.leader;

import static dev.synod.node.leader.TestPod.ANSWER;
import static dev.synod.node.leader.TestPod.LAST_ANSWER;
import static dev.synod.node.leader.TestPod.REQUEST;
import static dev.synod.node.leader.TestPod.pass;
import static dev.synod.node.leader.TestPod.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.agent.framing.SpareMemory;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class TcpGateTest {
    @AutoClose private TestPod pod;

    @BeforeEach
    void start() throws IOException {
        pod = new TestPod(2, TestPod.LONG, TestPod.LONG);
    }

    private Socket connect() throws IOException {
        return pod.connectToGate();
    }

    private Socket accept() throws IOException {
        return pod.accept(0);
    }

    private static void exchange(Socket client, Socket server) throws IOException {
        client.getOutputStream().write(1);
        assertThat(server.getInputStream().read()).isEqualTo(1);
        server.getOutputStream().write(2);
        assertThat(client.getInputStream().read()).isEqualTo(2);
    }

    private static void assertReset(Socket socket) {
        assertThatThrownBy(() -> socket.getInputStream().read()).isInstanceOf(SocketException.class);
    }

    private int free(SpareMemory memory) {
        return CompletableFuture.supplyAsync(memory::freeBytes, pod.loop).join();
    }

    private void useUp(SpareMemory memory) {
        pod.run(() -> memory.loan(0).cover(memory.freeBytes()));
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
    void aServerThatHasRestartedGetsNoByte() throws Exception {
        pod.isSameServer = false;

        assertRefused();
        assertReset(accept());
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
        pod.close();
        pod = new TestPod(2, Duration.ofMillis(1), TestPod.LONG);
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
            pod.hasGuarantee = true;
            Socket client = connect();
            Socket server = accept();
            client.getOutputStream().write(1);
            assertThat(server.getInputStream().read()).isEqualTo(1);

            pod.hasGuarantee = false;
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

        pod.hasGuarantee = false;

        assertReset(client);
        assertReset(server);
    }

    @Test
    void aGateResetsItsConnectionsWhenItIsAskedTo() throws Exception {
        Socket client = connect();
        Socket server = accept();

        exchange(client, server);

        pod.gate.reset().get();

        assertReset(client);
        assertReset(server);
    }

    @Test
    void aDrainWaitsForAnAnswerAndThenClosesInTheOrdinaryWay() throws Exception {
        Socket client = connect();
        Socket server = accept();
        pass(client, REQUEST, server);
        Socket idle = connect();
        Socket idleServer = accept();
        pass(idle, REQUEST, idleServer);
        pass(idleServer, ANSWER, idle);

        CompletableFuture<Void> drained = pod.drain(TestPod.LONG);

        assertRefused();
        assertThat(idle.getInputStream().read()).isEqualTo(-1);
        assertThat(drained).isNotDone();
        send(server, ANSWER);
        assertThat(client.getInputStream().readAllBytes()).asString().isEqualTo(LAST_ANSWER);
        assertThat(server.getInputStream().read()).isEqualTo(-1);
        drained.get();
    }

    @Test
    void anUnknownProtocolContinuesInADrainAndAStreamEndsAfterIt() throws Exception {
        Socket client = connect();
        Socket server = accept();
        exchange(client, server);
        Socket listener = connect();
        Socket events = accept();
        pass(listener, "GET / HTTP/1.1\r\n\r\n", events);
        pass(events, "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n\r\n", listener);

        CompletableFuture<Void> drained = pod.drain(TestPod.LONG);

        exchange(client, server);
        pass(events, "data: 1\n\n", listener);
        assertPasses(server, client);
        assertReset(listener);
        drained.get();
        assertThat(pod.loop.cuts.total(Cuts.Reason.STREAM)).isOne();
    }

    @Test
    void anUploadReturnsItsMemoryAndAlsoArrivesWithoutAny() throws Exception {
        assertPasses(connect(), accept());
        assertThat(free(pod.loop.fromClients)).isEqualTo(SpareMemory.BYTES);
        useUp(pod.loop.fromClients);
        useUp(pod.loop.toServers);

        assertPasses(connect(), accept());
    }

    @Test
    void aRequestThatOutlastsTheDrainOrTheGuaranteeIsReset() throws Exception {
        for (Duration within : List.of(Duration.ofMillis(50), TestPod.LONG)) {
            pod.token = 1;
            Socket client = connect();
            Socket server = accept();
            client.getOutputStream().write(1);
            assertThat(server.getInputStream().read()).isEqualTo(1);

            CompletableFuture<Void> drained = pod.drain(within);
            pod.hasGuarantee = !within.equals(TestPod.LONG);

            assertReset(client);
            drained.get();
        }
    }

    @Test
    void aDownloadBorrowsMemoryUntilTheClientHasTakenIt() throws Exception {
        Socket client = connect();
        Socket server = accept();
        server.getOutputStream().write(new byte[64 << 10]);
        assertThat(client.getInputStream().readNBytes(64 << 10)).hasSize(64 << 10);
        assertThat(free(pod.loop.toClients)).isLessThan(SpareMemory.BYTES);

        assertPasses(server, client);

        assertThat(free(pod.loop.toClients)).isEqualTo(SpareMemory.BYTES);
    }

    @Test
    void aQuietConnectionReturnsItsMemoryWhenThatIsShort() throws Exception {
        pod.close();
        pod = new TestPod(2, Duration.ofMillis(1), TestPod.LONG);
        Socket client = connect();
        Socket server = accept();
        server.getOutputStream().write(new byte[64 << 10]);
        assertThat(client.getInputStream().readNBytes(64 << 10)).hasSize(64 << 10);

        useUp(pod.loop.toClients);

        await().dontCatchUncaughtExceptions().atMost(Duration.ofMinutes(1))
                .until(() -> free(pod.loop.toClients) > 0);
        exchange(client, server);
    }

    @Test
    void aPastUploadReturnsMemoryThatIsShortAndBorrowsAgainWhenItContinues() throws Exception {
        Socket client = connect();
        Socket server = accept();
        String piece = "x".repeat(64 << 10);
        pass(client, piece, server);
        SpareMemory memory = pod.loop.toServers;
        SpareMemory.Loan ofOthers = memory.loan(0);

        pod.run(() -> ofOthers.cover(memory.freeBytes()));
        await().dontCatchUncaughtExceptions().atMost(Duration.ofMinutes(1)).until(() -> free(memory) > 0);

        pod.run(ofOthers::repay);
        pass(client, piece, server);
        assertThat(free(memory)).isLessThan(SpareMemory.BYTES);
    }

    @Test
    void withoutSpareMemoryADownloadStillArrives() throws Exception {
        useUp(pod.loop.toClients);
        Socket client = connect();

        assertPasses(accept(), client);

        assertThat(free(pod.loop.toClients)).isZero();
    }
}
