package dev.synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.synod.api.AgentStartup;
import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client in a pod whose containers start before the agent has connected. */
final class StartupTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ScriptedSidecar sidecar = new ScriptedSidecar();
    private final AtomicInteger asked = new AtomicInteger();
    private final HttpServer probes;
    private volatile boolean connected;

    StartupTest() throws IOException {
        probes = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        probes.createContext("/started", exchange -> {
            byte[] body = "starting: no address\n".getBytes(UTF_8);
            exchange.sendResponseHeaders(connected ? 200 : 503, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
            asked.incrementAndGet();
        });
        probes.start();
    }

    @AfterEach
    void stop() {
        probes.stop(0);
        sidecar.close();
    }

    private Coordination.Builder client(String seconds) {
        String url = "http://127.0.0.1:%s/started".formatted(probes.getAddress().getPort());
        return sidecar.client().startup(
                AgentStartup.of(Map.of("SYNOD_STARTUP_URL", url, "SYNOD_STARTUP_SECONDS", seconds)::get));
    }

    private void awaitProbes(int count) {
        await().atMost(PATIENCE).until(() -> asked.get() >= count);
    }

    @Test
    void connectOpensItsSessionWhenTheAgentHasConnected() {
        var connecting = CompletableFuture.supplyAsync(() -> client("").connect());
        awaitProbes(2);
        assertThat(sidecar.created).isEmpty();

        connected = true;

        try (Coordination coordination = connecting.join()) {
            assertThat(coordination.session().id()).isEqualTo(1);
        }
    }

    @Test
    void theTimeoutOfACallDoesNotRunWhileTheAgentStarts() {
        try (Coordination lazy = client("").withoutSession().callTimeout(Duration.ofMillis(1))
                .connectLazily()) {
            var read = CompletableFuture.runAsync(() -> lazy.values().get("a"));

            awaitProbes(3);

            assertThat(read).isNotDone();
            connected = true;
            await().atMost(PATIENCE).until(read::isDone);
        }
    }

    @Test
    void connectFailsWithTheReasonOfAnAgentThatDoesNotConnect() {
        assertThatThrownBy(() -> client("1").connect())
                .hasMessageContainingAll("within 1 s (starting: no address)", "container synod")
                .isInstanceOfSatisfying(CoordinationException.class, failure -> assertThat(failure.reason())
                        .isEqualTo(ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE));
    }

    @Test
    void anInterruptEndsTheWait() {
        Thread.currentThread().interrupt();

        assertThatThrownBy(() -> client("").connect()).isInstanceOfSatisfying(CoordinationException.class,
                failure -> assertThat(failure.status()).isEqualTo(Status.Code.CANCELLED));
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void closingTheClientEndsTheWait() {
        Coordination lazy = client("").connectLazily();
        var session = CompletableFuture.supplyAsync(lazy::session);
        awaitProbes(1);

        lazy.close();

        assertThatThrownBy(session::join).hasMessageContaining("closed while its agent was starting");
    }

    @Test
    void zeroSecondsTurnTheWaitOff() {
        client("0").connect().close();

        assertThat(asked).hasValue(0);
    }

    @Test
    void invalidVariablesAreRejected() {
        assertThatThrownBy(() -> client("5m"))
                .hasMessage("SYNOD_STARTUP_SECONDS is \"5m\"; allowed: 0 to 999999");
        assertThatThrownBy(() -> AgentStartup.of(Map.of("SYNOD_STARTUP_URL", "localhost:7403")::get))
                .hasMessage("SYNOD_STARTUP_URL is \"localhost:7403\"; allowed: http://host:port/path");
    }
}
