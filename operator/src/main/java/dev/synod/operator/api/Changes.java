package dev.synod.operator.api;

import com.fasterxml.jackson.core.JsonParser;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.WebSocket;
import io.fabric8.kubernetes.client.http.WebSocketHandshakeException;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one watch. The next one is requested only when the previous one is taken, so a flood of
 * changes waits in the API server. The watch of the library would queue them without a limit, and hides why
 * the API server has refused or ended a watch. One thread may use it.
 */
final class Changes implements AutoCloseable {
    private static final int NORMAL_CLOSURE = 1_000;

    private final BlockingQueue<Arrival> arrivals = new LinkedBlockingQueue<>();
    private final CompletableFuture<WebSocket> socket;
    private boolean hasEnded;

    /** @param message null for the end of the connection */
    private record Arrival(WebSocket from, @Nullable String message) {}

    /** @param type ADDED, MODIFIED, DELETED, BOOKMARK or ERROR */
    record Change(String type, BoundedJson.Tree tree) {
        static Change read(JsonParser parser) throws IOException {
            String type = "";
            BoundedJson.Tree tree = null;
            for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
                parser.nextToken();
                switch (field) {
                    case "type" -> type = parser.getText();
                    case "object" -> tree = BoundedJson.read(parser);
                    default -> parser.skipChildren();
                }
            }
            if (tree == null) {
                throw new IOException("a message of a watch has no object");
            }
            return new Change(type, tree);
        }

        boolean isError() {
            return type.equals("ERROR");
        }

        /** The content of an error. */
        Status status(KubernetesSerialization types) {
            return types.convertValue(tree.object(), Status.class);
        }
    }

    /** Starts to connect. */
    Changes(HttpClient http, URI uri, int timeoutMillis) {
        socket = http.newWebSocketBuilder().uri(uri)
                .header("Origin", uri.getScheme() + "://" + uri.getRawAuthority())
                .connectTimeout(timeoutMillis, TimeUnit.MILLISECONDS).buildAsync(new Listener());
    }

    /**
     * Waits until the API server has accepted the watch.
     *
     * @throws KubernetesClientException if it has not
     */
    void awaitAccepted() throws InterruptedException {
        try {
            socket.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof WebSocketHandshakeException refusal
                    ? ApiFailures.of(refusal.getResponse(), new Status())
                    : new KubernetesClientException("the watch cannot be opened", e);
        }
    }

    /** The next message; null if there is none in this time, or if the connection has ended. */
    @Nullable
    Change next(Duration patience) throws InterruptedException, IOException {
        Arrival arrival = arrivals.poll(patience.toNanos(), TimeUnit.NANOSECONDS);
        if (arrival == null) {
            return null;
        }
        if (arrival.message() == null) {
            hasEnded = true;
            return null;
        }
        arrival.from().request();
        byte[] message = arrival.message().getBytes(StandardCharsets.UTF_8);
        try (JsonParser parser = BoundedJson.open(new ByteArrayInputStream(message))) {
            return Change.read(parser);
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    @Override
    public void close() {
        var _ = socket.thenAccept(open -> open.sendClose(NORMAL_CLOSURE, ""));
    }

    private final class Listener implements WebSocket.Listener {
        @Override
        public void onMessage(WebSocket from, String text) {
            arrivals.add(new Arrival(from, text));
        }

        @Override
        public void onMessage(WebSocket from, ByteBuffer bytes) {
            onMessage(from, StandardCharsets.UTF_8.decode(bytes).toString());
        }

        @Override
        public void onClose(WebSocket from, int code, String reason) {
            arrivals.add(new Arrival(from, null));
        }

        @Override
        public void onError(WebSocket from, Throwable failure) {
            arrivals.add(new Arrival(from, null));
        }
    }
}
