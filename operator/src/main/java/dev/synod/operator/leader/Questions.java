package dev.synod.operator.leader;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks agents whether their pods lead. Any program of a tenant may answer, so answers are limited in time and
 * size, and none of their text reaches an event. Thread-safe.
 */
final class Questions implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Questions.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int ANSWER_BYTES_MAX = 1 << 10;

    private final HttpClient http;

    Questions(Executor executor) {
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY)
                .connectTimeout(TIMEOUT).executor(executor).build();
    }

    /** Does not block. The result never fails. */
    CompletableFuture<Answer> ask(CandidatePod pod) {
        return send(pod, "GET", "/v1/leading", response -> read(pod, response));
    }

    /** The same after the notice that the Service no longer needs the pod, which earlier agents refuse. */
    CompletableFuture<Answer> unlistAndAsk(CandidatePod pod) {
        return send(pod, "POST", "/v1/unlisted/" + pod.uid(), _ -> Answer.NONE).thenCompose(_ -> ask(pod));
    }

    private CompletableFuture<Answer> send(CandidatePod pod, String method, String path,
            Function<HttpResponse<byte[]>, Answer> reader) {
        CompletableFuture<HttpResponse<byte[]>> sent;
        try {
            URI uri = new URI("http", null, pod.address(), pod.port(), path, null, null);
            sent = http.sendAsync(HttpRequest.newBuilder(uri).method(method, BodyPublishers.noBody()).build(),
                    BodyHandlers.limiting(BodyHandlers.ofByteArray(), ANSWER_BYTES_MAX));
        } catch (URISyntaxException | IllegalArgumentException e) {
            return CompletableFuture.completedFuture(silent(pod, e));
        }
        // The timeout of a request would not cover the body.
        return sent.thenApply(reader)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(failure -> {
                    sent.cancel(true);
                    return silent(pod, failure);
                });
    }

    private static Answer read(CandidatePod pod, HttpResponse<byte[]> response) {
        boolean yes = response.statusCode() == HttpURLConnection.HTTP_OK;
        if (!yes && response.statusCode() != HttpURLConnection.HTTP_CONFLICT) {
            return silent(pod, "status " + response.statusCode());
        }
        JsonNode body;
        try {
            body = JSON.readTree(response.body());
        } catch (IOException e) {
            return silent(pod, "the answer is not JSON");
        }
        if (!body.path("podUid").isTextual() || body.path("leading").asBoolean(!yes) != yes) {
            return silent(pod, "the answer is not that of an agent");
        }
        if (!body.path("podUid").asText().equals(pod.uid())) {
            return Answer.STRANGER;
        }
        return yes ? Answer.LEADING : switch (body.path("state").asText()) {
            case "unhealthy" -> Answer.UNHEALTHY;
            case "unavailable" -> Answer.UNAVAILABLE;
            default -> Answer.STANDBY;
        };
    }

    private static Answer silent(CandidatePod pod, Object cause) {
        LOG.debug("{}/{}: the agent does not say whether it leads: {}", pod.group().namespace(), pod.name(),
                cause.toString());
        return Answer.SILENT;
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
