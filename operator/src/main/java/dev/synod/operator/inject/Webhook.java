package dev.synod.operator.inject;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.synod.operator.model.Pulling;
import dev.synod.operator.tls.WebhookCertificate;
import io.fabric8.kubernetes.client.KubernetesClient;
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

    private static final int BACKLOG = 128;
    /** Limits the heap that reviews need. */
    private static final int REVIEWS_MAX = 4;
    /** For the bodies of all connections together. */
    private static final int RECEIVED_BYTES_MAX = 8 << 20;
    private static final int PART_BYTES = 4 << 10;
    /** The timeout in the chart, after which the API server no longer waits for an answer. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration START_INTERVAL = Duration.ofMillis(500);

    private final HttpsServer server;
    private final WebhookTrust trust;
    private final Admission admission;
    private final Semaphore reviews = new Semaphore(REVIEWS_MAX, true);
    private final Semaphore freeBytes = new Semaphore(RECEIVED_BYTES_MAX);
    private final CountDownLatch closed = new CountDownLatch(1);

    /**
     * The settings of the webhook.
     *
     * @param configuration name of its MutatingWebhookConfiguration
     * @param listen its address
     */
    public record Settings(String configuration, InetSocketAddress listen) {}

    private Webhook(HttpsServer server, WebhookTrust trust, Admission admission) {
        this.server = server;
        this.trust = trust;
        this.admission = admission;
    }

    /**
     * Starts to listen.
     *
     * @param pod name of this pod, for its authority
     * @throws IOException if the address is not available
     */
    public static Webhook start(KubernetesClient client, Settings settings, Pulling pulling, String pod,
            InstantSource clock) throws IOException {
        WebhookTrust trust = new WebhookTrust(client, settings.configuration(),
                new WebhookCertificate(pod, clock.instant(), new SecureRandom()), clock);
        SSLContext tls;
        try {
            tls = SSLContext.getInstance("TLS");
            tls.init(new KeyManager[] {trust}, new TrustManager[0], null);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot serve TLS", e);
        }
        HttpsServer server = HttpsServer.create(settings.listen(), BACKLOG);
        Webhook webhook = new Webhook(server, trust,
                new Admission(new AgentLookup(client), pulling, new RefusedPods(clock)));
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
            } while (!closed.await((problem().isEmpty() ? CHECK_INTERVAL : START_INTERVAL).toMillis(),
                    TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A client that sends or reads slowly holds only the bytes that it has sent, and no permit. */
    private void serve(HttpExchange exchange) throws IOException {
        ByteArrayOutputStream review = new ByteArrayOutputStream();
        try (exchange) {
            int code = HttpURLConnection.HTTP_OK;
            byte[] body;
            try {
                body = receive(exchange.getRequestBody(), review) ? answer(review) : null;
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
        }
    }

    /** Takes each byte that it adds to {@code review} from the free ones; false if they run out. */
    private boolean receive(InputStream body, ByteArrayOutputStream review) throws IOException {
        byte[] part = new byte[PART_BYTES];
        for (int length = body.read(part); length >= 0; length = body.read(part)) {
            if (review.size() + length > Admission.REVIEW_BYTES_MAX) {
                throw new IOException("it has more than " + Admission.REVIEW_BYTES_MAX + " bytes");
            }
            if (!freeBytes.tryAcquire(length)) {
                return false;
            }
            review.write(part, 0, length);
        }
        return true;
    }

    /** Returns null if other reviews take too long. */
    private byte @Nullable [] answer(ByteArrayOutputStream review) throws IOException, InterruptedException {
        if (!reviews.tryAcquire(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            return null;
        }
        try {
            return admission.answer(review.toByteArray());
        } catch (RuntimeException e) { // the server would only close the connection
            LOG.error("the webhook cannot answer a review", e);
            throw e;
        } finally {
            reviews.release();
        }
    }

    /** Why the API server cannot call this process yet; empty if it can. */
    public String problem() {
        return trust.problem();
    }

    /** The workloads whose pods this process refuses. */
    public RefusedPods refused() {
        return admission.refused();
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
