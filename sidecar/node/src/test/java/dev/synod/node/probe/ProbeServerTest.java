package dev.synod.node.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.node.http.RawAnswer;
import dev.synod.node.loop.BulkThread;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The probes' port over real sockets, with an event loop beside it that can be held up. */
@Timeout(60)
class ProbeServerTest {
    private static final String LIVE = "/healthz/live";
    private static final int ANSWER_BYTES = 20_000;

    private final EventLoopGroup own = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final EventLoopGroup members = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final BulkThread bulk = new BulkThread("test", (code, message, cause) -> {});
    private final Metrics metrics = new Metrics(bulk);
    private final AtomicInteger asked = new AtomicInteger();
    private final CountDownLatch held = new CountDownLatch(1);
    private final List<Socket> sockets = new ArrayList<>();
    private Probes probes;
    private int port;

    @BeforeEach
    void listen() {
        probes = new Probes(own.next(), members.next(), () -> true, () -> true, metrics, (method, uri) -> {
            asked.incrementAndGet();
            return CompletableFuture.completedFuture(
                    ProbeAnswer.text(200, "x".repeat(ANSWER_BYTES - 1)));
        });
        var channel = new ProbeServer(probes)
                .listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), own)
                .syncUninterruptibly().channel();
        port = ((InetSocketAddress) channel.localAddress()).getPort();
    }

    @AfterEach
    void close() throws IOException {
        held.countDown();
        for (Socket socket : sockets) {
            socket.close();
        }
        own.shutdownGracefully();
        members.shutdownGracefully();
        bulk.close();
        metrics.close();
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String request(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n";
    }

    /** Asks as a kubelet does: a connection for each probe. */
    private String probe(String path) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            write(socket, "GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private void holdUp(EventLoopGroup loop) throws InterruptedException {
        CountDownLatch stands = new CountDownLatch(1);
        loop.execute(() -> {
            stands.countDown();
            try {
                held.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        stands.await();
    }

    private void beat(int times) throws Exception {
        own.submit(() -> {
            for (int i = 0; i < times; i++) {
                probes.beat();
            }
        }).get();
    }

    @Test
    void aBusyEventLoopDoesNotKeepALivenessProbeWaiting() throws Exception {
        holdUp(members);

        assertThat(probe(LIVE)).startsWith("HTTP/1.1 200 ").endsWith("\r\n\r\nlive\n");
    }

    @Test
    void aStuckEventLoopIsFirstNotReadyAndThenNotLiveUntilItTurnsAgain() throws Exception {
        holdUp(members);
        beat(5);
        assertThat(probe("/healthz/ready")).startsWith("HTTP/1.1 503 ");
        assertThat(probe(LIVE)).startsWith("HTTP/1.1 200 ");
        beat(10);
        assertThat(probe(LIVE)).startsWith("HTTP/1.1 503 ").contains("stuck");

        held.countDown();

        await().atMost(Duration.ofMinutes(1)).until(() -> probe(LIVE).startsWith("HTTP/1.1 200 "));
        await().atMost(Duration.ofMinutes(1))
                .until(() -> probe("/healthz/ready").startsWith("HTTP/1.1 200 "));
    }

    @Test
    void connectionsThatNeverFinishARequestKeepNoProbeOut() throws IOException {
        for (int i = 0; i < 200; i++) {
            write(connect(), "GET /healthz/live HTTP/1.1\r\nX-Slow: a");

            if (i % 20 == 0) {
                assertThat(probe(LIVE)).startsWith("HTTP/1.1 200 ");
            }
        }
        assertThat(probe(LIVE)).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void aProbeIsAnsweredThoughManyConnectionsCameRightBehindIt() throws Exception {
        holdUp(own);
        Socket probe = connect();
        write(probe, request(LIVE));
        for (int i = 0; i < 200; i++) {
            connect();
        }

        held.countDown();

        assertThat(RawAnswer.next(probe.getInputStream())).isEqualTo(new RawAnswer(200, "live\n"));
    }

    @Test
    void onlyThePodItselfMayLetItsAgentResign() {
        var resignations = new AtomicInteger();
        probes.resignBy(() -> CompletableFuture.completedFuture(resignations.incrementAndGet() > 1));

        assertThat(probes.answer("POST", "/v1/resign", "", false).join().status()).isEqualTo(403);
        assertThat(resignations).hasValue(0);
        assertThat(probes.answer("POST", "/v1/resign", "", true).join().status()).isEqualTo(503);
        assertThat(probes.answer("POST", "/v1/resign", "", true).join().status()).isEqualTo(200);
    }

    @Test
    void requestsThatAStuckMemberDoesNotAnswerDoNotBlockProbes() throws Exception {
        holdUp(members);
        for (int i = 0; i < 200; i++) {
            write(connect(), request("/v1/elections/x/is-leader"));
        }

        assertThat(probe(LIVE)).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void aClientThatDoesNotReadIsAnsweredNoFurther() throws IOException {
        int many = 2_000;
        write(connect(), request("/v1/elections/x/is-leader").repeat(many));
        for (int i = 0; i < 100; i++) {
            assertThat(probe("/v1/elections/y/is-leader")).hasSizeGreaterThan(ANSWER_BYTES);
        }

        // The operating system holds some hundred kilobytes between the two, which is a small part of it all.
        assertThat(asked.get() - 100).isBetween(1, many / 4);
    }

    @Test
    void pipelinedRequestsAreAnsweredWholeAndInOrder() throws IOException {
        Socket socket = connect();
        String large = request("/v1/elections/x/is-leader");
        write(socket, (large + request(LIVE)).repeat(40) + "nonsense\r\n\r\n");

        for (int i = 0; i < 40; i++) {
            assertThat(RawAnswer.next(socket.getInputStream()).body()).hasSize(ANSWER_BYTES);
            assertThat(RawAnswer.next(socket.getInputStream())).isEqualTo(new RawAnswer(200, "live\n"));
        }
        assertThat(RawAnswer.next(socket.getInputStream()))
                .isEqualTo(new RawAnswer(400, "this is not an HTTP request\n"));
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void aConnectionIsUsedAgainForAnswersOfEveryKind() throws IOException {
        Socket socket = connect();
        for (int i = 0; i < 5; i++) {
            write(socket, request(LIVE));
            assertThat(RawAnswer.next(socket.getInputStream())).isEqualTo(new RawAnswer(200, "live\n"));
            write(socket, request("/v1/elections/x/is-leader"));
            assertThat(RawAnswer.next(socket.getInputStream()).body()).hasSize(ANSWER_BYTES);
            write(socket, request("/nothing"));
            assertThat(RawAnswer.next(socket.getInputStream()).status()).isEqualTo(404);
        }
    }

    @Test
    void aFloodOfScrapesMakesTheTextOnce() throws Exception {
        AtomicInteger looks = new AtomicInteger();
        metrics.ofMember(() -> {
            looks.incrementAndGet();
            return null;
        });
        members.submit(() -> {
            for (int i = 0; i < 1_000; i++) {
                metrics.scrape();
            }
        }).get();

        assertThat(looks.get()).isBetween(1, 100);
        assertThat(probe("/metrics")).startsWith("HTTP/1.1 200 ").contains("synod_member_ready");
    }
}
