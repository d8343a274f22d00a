package dev.synod.node.front.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.node.Form;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.http.RawAnswer;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.socket.Sockets;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Clients that send many requests to the HTTP API and read late or never, or send incomplete bodies. */
@Timeout(120)
@ParameterizedClass
@MethodSource("dev.synod.node.front.grpc.ServedCoordinator#sidecars")
@Tag("slow")
class UnreadAnswersTest {
    private static final int VALUE_BYTES = 700_000;
    private static final long SOON = 50;
    private static final long NEVER = 1_000_000;

    private final List<Socket> sockets = new ArrayList<>();
    private final Form form;
    private final Sockets kind;
    private ServedCoordinator served;
    private HttpApi httpApi;
    private int port;

    UnreadAnswersTest(Form form, Sockets kind) {
        this.form = form;
        this.kind = kind;
    }

    /**
     * Starts a server that closes a connection that blocks others after this number of milliseconds without
     * traffic.
     */
    private void open(long patienceMillis) {
        served = new ServedCoordinator(form, ApiSettings.of("orders", "orders-0", null), kind);
        httpApi = CompletableFuture
                .supplyAsync(() -> new HttpApi(served.sidecar, patienceMillis), served.group())
                .join();
        port = listen();
        for (int i = 0; i < 3; i++) {
            byte[] value = new byte[VALUE_BYTES + i];
            new Random(i).nextBytes(value);
            served.values().putValue(
                    PutValueRequest.newBuilder().setKey("v" + i).setValue(ByteString.copyFrom(value))
                            .build());
        }
    }

    private int listen() {
        var channel =
                httpApi.listen(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), served.group())
                        .syncUninterruptibly().channel();
        return ((InetSocketAddress) channel.localAddress()).getPort();
    }

    @AfterEach
    void close() throws Exception {
        for (Socket socket : sockets) {
            socket.close();
        }
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    private Socket send(String text) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        socket.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return socket;
    }

    private static String get(int value) {
        return "GET /v1/values/v" + value + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    }

    private void assertWhole(Socket socket, int value) throws IOException {
        assertThat(RawAnswer.next(socket.getInputStream()).body()).matches(body -> isWhole(body, value));
    }

    private static boolean isWhole(String body, int value) {
        return body.startsWith("{\"key\":\"v" + value + "\"") && body.length() > VALUE_BYTES * 4 / 3
                && body.trim().endsWith("}");
    }

    /**
     * Waits until a request is answered. When the server is so impatient, it also cuts off a client that gets
     * no processor time for a moment, and this client then repeats its request.
     */
    private void awaitAnswer(String request, Predicate<String> whole) {
        await().atMost(Duration.ofMinutes(1)).until(() -> {
            try {
                return whole.test(RawAnswer.next(send(request).getInputStream()).body());
            } catch (EOFException | SocketException e) {
                return false;
            }
        });
    }

    @Test
    void sixtyLargeAnswersThatAreReadLateArriveWholeAndInOrder() throws IOException {
        open(NEVER);
        Socket late = send((get(0) + get(1) + get(2)).repeat(20));
        // When the others have been answered, the server has sent as much as possible.
        for (int i = 0; i < 6; i++) {
            assertWhole(send(get(i % 3)), i % 3);
        }

        for (int i = 0; i < 60; i++) {
            assertWhole(late, i % 3);
        }
    }

    @Test
    void clientsThatNeverReadAreCutOffWhenOthersNeedTheMemory() throws IOException {
        open(SOON);
        List<Socket> never = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
            never.add(send(get(0).repeat(10)));
        }

        awaitAnswer(get(1), body -> isWhole(body, 1));

        int cutOff = 0;
        for (Socket socket : never) {
            cutOff += whole(socket) < 10 ? 1 : 0;
        }
        assertThat(cutOff).isPositive();
    }

    /** Reads all ten answers, or those that arrive before the connection ends. Each must be complete. */
    private int whole(Socket socket) throws IOException {
        int whole = 0;
        try {
            while (whole < 10) {
                int length = RawAnswer.next(socket.getInputStream()).body().length();
                if (length < VALUE_BYTES) {
                    return whole;
                }
                whole++;
            }
        } catch (EOFException | SocketException e) {
            return whole;
        }
        return whole;
    }

    @Test
    void bodiesThatNeverEndAreCutOffWhenOthersNeedTheMemory() throws IOException {
        open(SOON);
        String put = "PUT /v1/values/new HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n";
        for (int i = 0; i < 30; i++) {
            send(put + "x".repeat(10_000));
        }

        awaitAnswer(put + "x".repeat(1_000_000), body -> body.contains("\"revision\":"));
    }

    @Test
    void allAddressesShareTheMemoryForBodies() throws IOException {
        open(SOON);
        String put = "PUT /v1/values/new HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n";
        Socket stalled = send(put);
        stalled.setSoTimeout(1);
        port = listen();

        await().atMost(Duration.ofSeconds(HttpApi.IDLE_SECONDS / 2)).pollInSameThread()
                .ignoreException(SocketTimeoutException.class).until(() -> {
                    send(put);
                    return stalled.getInputStream().read() == -1;
                });
    }

    @Test
    void manyReadersAtOnceAllGetTheirLargeAnswers() {
        open(NEVER);
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            int value = i % 3;
            readers.add(CompletableFuture.runAsync(() -> {
                try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    socket.getOutputStream().write(get(value).repeat(2).getBytes(StandardCharsets.US_ASCII));
                    for (int n = 0; n < 2; n++) {
                        assertWhole(socket, value);
                    }
                } catch (IOException e) {
                    throw new AssertionError(e);
                }
            }, task -> Thread.ofVirtual().start(task)));
        }

        assertThat(readers).allSatisfy(CompletableFuture::join);
    }

    @Test
    void connectionsThatAskNothingKeepNobodyOut() throws IOException {
        open(NEVER);
        for (int i = 0; i < 200; i++) {
            send("GET /v1/values/v0 HTTP/1.1\r\n");
        }

        assertWhole(send(get(0)), 0);
    }
}
