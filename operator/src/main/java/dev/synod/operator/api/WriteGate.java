package dev.synod.operator.api;

import io.fabric8.kubernetes.api.model.StatusBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a write may be sent now. It is below the retries of the library, so it sees each attempt,
 * whenever the library makes it. Thread-safe.
 *
 * <ol>
 *   <li>Only the active operator writes, except to the Lease and the configurations of the webhook.
 *   <li>After an answer with {@code Retry-After}, the same path gets no write for that time; fabric8 7.9
 *   ignores the header. Other paths are not affected, because the policy webhook of one team can cause such
 *   an answer, and must not stop the writes for all others.
 *   <li>A write waits for a pause that ends within {@link #PATIENCE} of its first refusal. Otherwise it fails
 *   at once, and its caller decides again later, so that no old decision is carried out.
 * </ol>
 *
 * <p>A write that is not sent fails with 429, which no caller treats as a problem of the object.
 */
public final class WriteGate {
    /** The reason of the failure in an operator that is not active. */
    static final String NOT_ACTIVE = "OperatorNotActive";
    static final Duration PATIENCE = Duration.ofSeconds(3);
    /** Beyond this number, the oldest pause is forgotten, and only the pause of its caller remains. */
    private static final int PAUSES_MAX = 8_192;
    private static final List<String> OF_EVERY_OPERATOR =
            List.of("/apis/coordination.k8s.io/", "/apis/admissionregistration.k8s.io/");

    private final BooleanSupplier leads;
    private final Consumer<String> sent;
    private final LongSupplier nanoTime;
    private final SequencedMap<String, Pause> pauses = new LinkedHashMap<>();

    /**
     * @param code the status of the answer that asked for it
     * @param beganNanos the first of the refusals that a write has waited for
     */
    private record Pause(int code, Duration asked, long beganNanos, long endNanos) {}

    /**
     * Creates a gate without pauses.
     *
     * @param leads whether this operator may act now
     * @param sent gets the method of each write that is sent
     */
    public WriteGate(BooleanSupplier leads, Consumer<String> sent, LongSupplier nanoTime) {
        this.leads = leads;
        this.sent = sent;
        this.nanoTime = nanoTime;
    }

    /** Whether a request with this method passes the gate. */
    public static boolean isWrite(String method) {
        return !method.equals("GET");
    }

    <T> CompletableFuture<HttpResponse<T>> pass(HttpRequest request,
            Supplier<CompletableFuture<HttpResponse<T>>> send) {
        if (!isWrite(request.method())) {
            return send.get();
        }
        Pause pause = pauseOf(request.uri().getPath());
        long leftNanos = pause == null ? 0 : pause.endNanos - nanoTime.getAsLong();
        if (pause == null || leftNanos <= 0) {
            return sendIfActive(request, send, null);
        }
        if (pause.endNanos - pause.beganNanos > PATIENCE.toNanos()) {
            return withheld("TooManyRequests", "an answer with status %d has asked for a pause of %d s"
                    .formatted(pause.code, pause.asked.toSeconds()));
        }
        return CompletableFuture
                .runAsync(() -> {}, CompletableFuture.delayedExecutor(leftNanos, TimeUnit.NANOSECONDS))
                .thenCompose(_ -> sendIfActive(request, send, pause));
    }

    private <T> CompletableFuture<HttpResponse<T>> sendIfActive(HttpRequest request,
            Supplier<CompletableFuture<HttpResponse<T>>> send, @Nullable Pause awaited) {
        String path = request.uri().getPath();
        if (OF_EVERY_OPERATOR.stream().noneMatch(path::contains) && !leads.getAsBoolean()) {
            return withheld(NOT_ACTIVE, "this operator does not hold the Lease now, so it changes nothing");
        }
        sent.accept(request.method());
        return send.get().thenApply(response -> {
            note(path, response, awaited);
            return response;
        });
    }

    private synchronized @Nullable Pause pauseOf(String path) {
        return pauses.get(path);
    }

    private synchronized void note(String path, HttpResponse<?> response, @Nullable Pause awaited) {
        int code = response.statusCode();
        int seconds = ApiFailures.seconds(response.headers().firstValue("Retry-After").orElse(null));
        if (seconds == 0
                || (code != ApiFailures.TOO_MANY_REQUESTS && code < HttpURLConnection.HTTP_INTERNAL_ERROR)) {
            return;
        }
        Duration asked = Duration.ofSeconds(Math.min(seconds, Backoff.ASKED_MAX.toSeconds()));
        long nowNanos = nanoTime.getAsLong();
        pauses.putLast(path, new Pause(code, asked, awaited == null ? nowNanos : awaited.beganNanos,
                nowNanos + asked.toNanos()));
        if (pauses.size() > PAUSES_MAX) {
            pauses.pollFirstEntry();
        }
    }

    /** The library repeats a request only after an answer or an IOException, so this ends its retries. */
    private static <T> CompletableFuture<T> withheld(String reason, String message) {
        return CompletableFuture.failedFuture(new KubernetesClientException(new StatusBuilder()
                .withCode(ApiFailures.TOO_MANY_REQUESTS).withReason(reason).withMessage(message).build()));
    }
}
