package dev.synod.cli.overview;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.synod.spec.ClientToken;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;

/**
 * Serves the live page and its data on loopback. It asks the cluster only while a browser asks for data.
 * Every user of the machine can reach the port, so all paths begin with a secret.
 */
final class PageServer implements AutoCloseable {
    private static final int THREADS = 8;
    private static final int REDIRECT = 302;

    /**
     * Another name could belong to a web site that resolves it to 127.0.0.1 (DNS rebinding). Any port is
     * allowed, because a tunnel may use another one.
     */
    private static final Pattern OWN_HOST =
            Pattern.compile("(127\\.0\\.0\\.1|localhost|\\[::1])(:[0-9]{1,5})?", Pattern.CASE_INSENSITIVE);

    /** With trusted types, the browser refuses to turn any string into markup. */
    private static final String POLICY = """
            default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; \
            base-uri 'none'; form-action 'none'; frame-ancestors 'none'; \
            require-trusted-types-for 'script'; trusted-types 'none'""";

    private final String prefix = "/" + ClientToken.draw(new SecureRandom()) + "/";
    private final PageData data;
    private final HttpServer server;
    private final ExecutorService threads =
            Executors.newFixedThreadPool(THREADS, Thread.ofPlatform().daemon().name("page-", 1).factory());

    @SuppressWarnings("ArrayRecordComponent") // it is never changed or compared
    private record Answer(int status, String type, byte[] body) {
        static Answer refusal(int status, String why) {
            return new Answer(status, "text/plain", (why + "\n").getBytes(UTF_8));
        }
    }

    /** Starts to listen on a port, or on a free one for 0. */
    PageServer(PageData data, int port) throws IOException {
        this.data = data;
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    /** The address of the page, with its secret. */
    URI address() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + prefix);
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            Answer answer = answer(exchange);
            Headers headers = exchange.getResponseHeaders();
            headers.set("Content-Type", answer.type + "; charset=utf-8");
            headers.set("Content-Security-Policy", POLICY);
            headers.set("Cross-Origin-Resource-Policy", "same-origin");
            headers.set("Referrer-Policy", "no-referrer");
            headers.set("X-Content-Type-Options", "nosniff");
            headers.set("Cache-Control", "no-store");
            headers.set("Allow", "GET");
            if (answer.status == REDIRECT) {
                headers.set("Location", prefix);
            }
            boolean withBody = !exchange.getRequestMethod().equals("HEAD");
            exchange.sendResponseHeaders(answer.status, withBody ? answer.body.length : -1);
            if (withBody) {
                exchange.getResponseBody().write(answer.body);
            }
        }
    }

    private Answer answer(HttpExchange exchange) throws IOException {
        List<String> hosts = exchange.getRequestHeaders().getOrDefault("Host", List.of());
        if (hosts.size() != 1 || !OWN_HOST.matcher(hosts.getFirst()).matches()) {
            return Answer.refusal(403, "Open this page at 127.0.0.1 or localhost.");
        }
        List<String> origins = exchange.getRequestHeaders().getOrDefault("Origin", List.of());
        if (!origins.stream().allMatch(("http://" + hosts.getFirst())::equalsIgnoreCase)) {
            return Answer.refusal(403, "Other web sites may not read this page.");
        }
        if (!exchange.getRequestMethod().equals("GET")) {
            return Answer.refusal(405, "This page is read-only; use GET.");
        }
        String path = String.valueOf(exchange.getRequestURI().getRawPath());
        if (MessageDigest.isEqual(prefix.getBytes(UTF_8), (path + "/").getBytes(UTF_8))) {
            // The page finds its files only from an address with the last slash.
            return Answer.refusal(REDIRECT, "Add a slash to this address.");
        }
        if (path.length() < prefix.length() || !MessageDigest.isEqual(prefix.getBytes(UTF_8),
                path.substring(0, prefix.length()).getBytes(UTF_8))) {
            return Answer.refusal(403, "Open the whole address that the command has printed.");
        }
        return switch (path.substring(prefix.length())) {
            case "" -> file("page.html", "text/html");
            case "page.css" -> file("page.css", "text/css");
            case "page.js" -> file("page.js", "text/javascript");
            case "overview.json" -> new Answer(200, "application/json",
                    data.json(Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "")));
            default -> Answer.refusal(404, "There is no such page.");
        };
    }

    private static Answer file(String name, String type) throws IOException {
        try (InputStream file = Objects.requireNonNull(PageServer.class.getResourceAsStream(name), name)) {
            return new Answer(200, type, file.readAllBytes());
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
