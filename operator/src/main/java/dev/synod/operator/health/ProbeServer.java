package dev.synod.operator.health;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /healthz/live}, {@code /healthz/ready} and {@code /metrics} to everybody, on one thread. The
 * metrics with names need a token. They wait for members, so each of their scrapes has its own thread.
 */
public final class ProbeServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProbeServer.class);
    private static final int BACKLOG = 16;
    private static final int SCRAPES_MAX = 4;
    private static final String NAMES = "/metrics/applications";
    private static final String BEARER = "Bearer ";
    private static final String PLAIN = "text/plain; charset=utf-8";
    private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

    private final HttpServer server;
    private final ExecutorService thread;

    /** Writes the metrics with names of applications, in Prometheus' text format. */
    public interface NamedMetrics {
        /** May block, and may be called by several threads at once. */
        void writeTo(Writer out) throws IOException;
    }

    private ProbeServer(HttpServer server, ExecutorService thread) {
        this.server = server;
        this.thread = thread;
    }

    /**
     * Starts to listen.
     *
     * @param live a problem that only a restart solves; empty if there is none
     * @param ready a temporary problem; empty if there is none
     * @param metrics the metrics in Prometheus' text format
     * @param tokens whether a bearer token may read {@code named}
     * @throws IOException if the address is not available
     */
    public static ProbeServer start(InetSocketAddress address, Supplier<String> live, Supplier<String> ready,
            Supplier<String> metrics, Predicate<String> tokens, NamedMetrics named) throws IOException {
        HttpServer server = HttpServer.create(address, BACKLOG);
        ExecutorService thread =
                Executors
                        .newSingleThreadExecutor(Thread.ofPlatform().name("synod-probes").daemon().factory());
        server.setExecutor(thread);
        server.createContext("/", exchange -> answer(exchange, switch (exchange.getRequestURI().getPath()) {
            case "/healthz/live" -> Answer.ofProblem(live.get());
            case "/healthz/ready" -> Answer.ofProblem(ready.get());
            case "/metrics" -> new Answer(HttpURLConnection.HTTP_OK, PROMETHEUS, metrics.get());
            default -> new Answer(HttpURLConnection.HTTP_NOT_FOUND, PLAIN,
                    "available paths: /healthz/live, /healthz/ready, /metrics and /metrics/applications\n");
        }));
        var scrapes = new Semaphore(SCRAPES_MAX);
        server.createContext(NAMES, exchange -> {
            if (!tokens.test(bearerToken(exchange))) {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
                answer(exchange, new Answer(HttpURLConnection.HTTP_UNAUTHORIZED, PLAIN,
                        "send the token of the operator's Secret for metrics as a bearer token\n"));
            } else if (!exchange.getRequestMethod().equals("GET")) {
                answer(exchange, new Answer(HttpURLConnection.HTTP_BAD_METHOD, PLAIN, ""));
            } else if (!scrapes.tryAcquire()) {
                answer(exchange, new Answer(HttpURLConnection.HTTP_UNAVAILABLE, PLAIN,
                        "%s scrapes are already running; try again later\n".formatted(SCRAPES_MAX)));
            } else {
                Thread.ofVirtual().name("synod-scrape").start(() -> scrape(exchange, named, scrapes));
            }
        });
        server.start();
        return new ProbeServer(server, thread);
    }

    private static String bearerToken(HttpExchange exchange) {
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        return header != null && header.regionMatches(true, 0, BEARER, 0, BEARER.length())
                ? header.substring(BEARER.length()).strip()
                : "";
    }

    private static void scrape(HttpExchange exchange, NamedMetrics named, Semaphore scrapes) {
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", PROMETHEUS);
            exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, 0);
            var out = new BufferedWriter(
                    new OutputStreamWriter(exchange.getResponseBody(), StandardCharsets.UTF_8));
            named.writeTo(out);
            out.flush();
        } catch (IOException e) {
            LOG.debug("a scrape of the metrics with names has ended early", e);
        } finally {
            scrapes.release();
        }
    }

    private record Answer(int code, String type, String text) {
        static Answer ofProblem(String problem) {
            return problem.isEmpty()
                    ? new Answer(HttpURLConnection.HTTP_OK, PLAIN, "ok\n")
                    : new Answer(HttpURLConnection.HTTP_UNAVAILABLE, PLAIN, problem + "\n");
        }
    }

    private static void answer(HttpExchange exchange, Answer answer) throws IOException {
        try (exchange) {
            if (!exchange.getRequestMethod().equals("GET") && !exchange.getRequestMethod().equals("HEAD")) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_BAD_METHOD, -1);
                return;
            }
            byte[] text = answer.text().getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().set("Content-Type", answer.type());
            boolean head = exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(answer.code(), head ? -1 : text.length);
            if (!head) {
                exchange.getResponseBody().write(text);
            }
        }
    }

    /** The address on which it listens. */
    public InetSocketAddress address() {
        return server.getAddress();
    }

    @Override
    public void close() {
        server.stop(0);
        thread.shutdown();
    }
}
