package dev.synod.operator.inject;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.synod.operator.api.Watched;
import dev.synod.operator.model.Pulling;
import dev.synod.operator.sources.Sources;
import dev.synod.operator.tls.WebhookCertificate;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the webhook over HTTPS, and keeps the API server trusting this process. */
public final class Webhook implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);

    private static final int BACKLOG = 512;
    /** For the bodies of all connections together. */
    private static final int RECEIVED_BYTES_MAX = 8 << 20;
    /** A larger review may not use the second half of these bytes, so it never displaces a usual one. */
    private static final int USUAL_REVIEW_BYTES_MAX = 128 << 10;
    private static final int PART_BYTES = 4 << 10;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration START_INTERVAL = Duration.ofMillis(500);

    private final HttpsServer server;
    private final WebhookTrust trust;
    private final RefusedPods refused;
    private final ReviewQueue queue;
    private final Reviews reviews;
    private final Timer times;
    private final Semaphore freeBytes = new Semaphore(RECEIVED_BYTES_MAX);
    private final CountDownLatch closed = new CountDownLatch(1);

    /**
     * The settings of the webhook.
     *
     * @param configuration name of its MutatingWebhookConfiguration
     * @param listen its address
     */
    public record Settings(String configuration, InetSocketAddress listen) {}

    private Webhook(HttpsServer server, WebhookTrust trust, Sources sources, Pulling pulling,
            MeterRegistry registry, InstantSource clock) {
        this.server = server;
        this.trust = trust;
        this.refused = new RefusedPods(clock);
        this.queue = new ReviewQueue(registry);
        this.reviews = new Reviews(new Admission(pulling, refused), new AgentLookup(sources), queue);
        this.times = Timer.builder("synod.operator.reviews")
                .description("time from the arrival of a review until its answer").register(registry);
    }

    /**
     * Starts to listen.
     *
     * @param pod name of this pod, for its authority
     * @throws IOException if the address is not available
     */
    public static Webhook start(Watched.Scope scope, Sources sources, Settings settings, Pulling pulling,
            String pod, InstantSource clock) throws IOException {
        WebhookTrust trust = new WebhookTrust(scope.client(), settings.configuration(),
                new WebhookCertificate(pod, clock.instant(), new SecureRandom()), clock);
        SSLContext tls;
        try {
            tls = SSLContext.getInstance("TLS");
            tls.init(new KeyManager[] {trust}, new TrustManager[0], null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot serve TLS", e);
        }
        HttpsServer server = HttpsServer.create(settings.listen(), BACKLOG);
        Webhook webhook = new Webhook(server, trust, sources, pulling, scope.registry(), clock);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        // A handshake blocks its thread, so a slow client must not take one of a few.
        server.setExecutor(task -> Thread.ofVirtual().name("synod-webhook").start(task));
        server.createContext("/", webhook::serve);
        server.start();
        Thread.ofPlatform().name("synod-webhook-trust").daemon().start(webhook::keepTrusted);
        LOG.info("the webhook is served on {}:{}", server.getAddress().getHostString(), webhook.port());
        return webhook;
    }

    private void keepTrusted() {
        try {
            do {
                trust.publish();
            } while (!closed.await((trust.problem().isEmpty() ? CHECK_INTERVAL : START_INTERVAL).toMillis(),
                    TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A client that sends or reads slowly holds only the bytes that it has sent, and no permit. */
    private void serve(HttpExchange exchange) throws IOException {
        if (!trust.isSecret(exchange.getRequestURI().getRawPath())) {
            try (exchange) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_NOT_FOUND, -1);
            }
            return;
        }
        long arrivedNanos = System.nanoTime();
        Reviews.Caller caller = Reviews.Caller.of(exchange.getRequestURI().getRawQuery(), arrivedNanos);
        ByteArrayOutputStream review = new ByteArrayOutputStream();
        try (exchange) {
            int code = HttpURLConnection.HTTP_OK;
            byte[] body;
            try {
                body = answer(exchange.getRequestBody(), review, caller);
            } catch (IOException e) {
                code = HttpURLConnection.HTTP_BAD_REQUEST;
                body = ("the review cannot be read: " + e.getMessage()).getBytes(StandardCharsets.UTF_8);
            }
            if (body == null) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_UNAVAILABLE, -1);
                return;
            }
            exchange.getResponseHeaders().set("Content-Type",
                    code == HttpURLConnection.HTTP_OK ? "application/json" : "text/plain; charset=utf-8");
            exchange.sendResponseHeaders(code, body.length);
            exchange.getResponseBody().write(body);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            freeBytes.release(review.size());
            times.record(System.nanoTime() - arrivedNanos, TimeUnit.NANOSECONDS);
        }
    }

    /** Takes each byte that it adds to {@code review} from the free ones; false if they run out. */
    private boolean receive(InputStream body, ByteArrayOutputStream review) throws IOException {
        byte[] part = new byte[PART_BYTES];
        for (int length = body.read(part); length >= 0; length = body.read(part)) {
            if (review.size() + length > Admission.REVIEW_BYTES_MAX) {
                throw new IOException("it has more than " + Admission.REVIEW_BYTES_MAX + " bytes");
            }
            boolean mustYield = review.size() > USUAL_REVIEW_BYTES_MAX
                    && freeBytes.availablePermits() < RECEIVED_BYTES_MAX / 2;
            if (mustYield || !freeBytes.tryAcquire(length)) {
                return false;
            }
            review.write(part, 0, length);
        }
        return true;
    }

    /** Returns null if the review is dropped because of overload. */
    private byte @Nullable [] answer(InputStream body, ByteArrayOutputStream review, Reviews.Caller caller)
            throws IOException, InterruptedException {
        if (!receive(body, review)) {
            queue.drop(caller.decides());
            return null;
        }
        try {
            return reviews.answer(review.toByteArray(), caller);
        } catch (RuntimeException | StackOverflowError e) { // an error would end the process for all teams
            LOG.error("the webhook cannot answer a review", e);
            throw new IOException("it causes an error in the operator, whose log has the details", e);
        }
    }

    /** Why the API server cannot call this process; empty if it can. */
    public String problem() {
        return trust.problem();
    }

    /** Whether it could admit pods without its caches, by reading from the API server. */
    public boolean readsWork() {
        return trust.readsWork();
    }

    /** The workloads whose pods this process refuses. */
    public RefusedPods refused() {
        return refused;
    }

    /** The port on which it listens. */
    public int port() {
        return server.getAddress().getPort();
    }

    /** Waits up to a second for running reviews. */
    @Override
    public void close() {
        closed.countDown();
        server.stop(1);
    }
}
