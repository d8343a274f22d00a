package dev.synod.operator.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The answers to the kubelet and to Prometheus. */
final class ProbeServerTest {
    private volatile String notLive = "";
    private volatile String notReady = "";
    private final Semaphore scrapes = new Semaphore(0);
    private ProbeServer server;

    @BeforeEach
    void start() throws IOException {
        server = ProbeServer.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), () -> notLive,
                () -> notReady, () -> "some_metric 1\n", "right"::equals, out -> {
                    scrapes.acquireUninterruptibly();
                    out.write("named_metric 1\n");
                });
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void theProbesReportProblems() throws Exception {
        assertThat(get("/healthz/live").statusCode()).isEqualTo(200);
        assertThat(get("/healthz/ready").statusCode()).isEqualTo(200);
        notReady = "it starts";
        assertThat(get("/healthz/live").statusCode()).isEqualTo(200);
        assertThat(get("/healthz/ready").statusCode()).isEqualTo(503);
        assertThat(get("/healthz/ready").body()).contains("it starts");
        notLive = "watches are dead";
        assertThat(get("/healthz/live").statusCode()).isEqualTo(503);
    }

    @Test
    void metricsAreText() throws Exception {
        assertThat(get("/metrics").body()).isEqualTo("some_metric 1\n");
        assertThat(get("/metrics").headers().firstValue("Content-Type")).hasValueSatisfying(
                type -> assertThat(type).startsWith("text/plain; version=0.0.4"));
    }

    @Test
    void theMetricsWithNamesNeedTheToken() throws Exception {
        scrapes.release();
        for (String wrong : List.of("Bearer wrong", "Bearer", "right", "Basic right")) {
            assertThat(get("/metrics/applications", wrong).statusCode()).as(wrong).isEqualTo(401);
        }
        assertThat(get("/metrics/applications", "bearer right").body()).isEqualTo("named_metric 1\n");
    }

    @Test
    void scrapesThatWaitForMembersAreLimitedAndDelayNoProbe() throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (int i = 0; i < 4; i++) {
                    var _ = threads.submit(() -> get("/metrics/applications", "Bearer right"));
                }
                await().atMost(Duration.ofMinutes(1)).until(() -> scrapes.getQueueLength() == 4);

                assertThat(get("/healthz/live").statusCode()).isEqualTo(200);
                assertThat(get("/metrics/applications", "Bearer right").statusCode()).isEqualTo(503);
            } finally {
                scrapes.release(4);
            }
        }
    }

    @Test
    void anUnknownPathIsAnsweredWithTheKnownOnes() throws Exception {
        assertThat(get("/").statusCode()).isEqualTo(404);
        assertThat(get("/").body()).contains("/healthz/live");
    }

    private HttpResponse<String> get(String path) throws Exception {
        return get(path, "None");
    }

    private HttpResponse<String> get(String path, String authorization) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client
                    .send(HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.address().getPort()
                            + path)).header("Authorization", authorization).build(),
                            HttpResponse.BodyHandlers.ofString());
        }
    }
}
