package dev.synod.operator.act;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.server.mock.KubernetesMockServer;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.fabric8.mockwebserver.Context;
import io.fabric8.mockwebserver.MockWebServer;
import io.fabric8.mockwebserver.ServerRequest;
import io.fabric8.mockwebserver.ServerResponse;
import io.fabric8.mockwebserver.http.Buffer;
import io.fabric8.mockwebserver.http.Dispatcher;
import io.fabric8.mockwebserver.http.MockResponse;
import io.fabric8.mockwebserver.http.RecordedRequest;
import io.fabric8.mockwebserver.http.Response;
import io.fabric8.mockwebserver.http.WebSocket;
import io.fabric8.mockwebserver.http.WebSocketListener;
import io.fabric8.mockwebserver.internal.MockDispatcher;
import io.fabric8.mockwebserver.internal.SimpleRequest;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The mock API server of fabric8, for answers that a real one rarely gives. Objects without an expectation
 * are stored as they are sent, with a version. The storage of the mock itself does not support server-side
 * apply and conditions of deletions. Like a real API server, this one refuses a second object with the same
 * name, and writes for another version or UID.
 */
public final class ScriptedApi implements AutoCloseable {
    private static final List<String> LISTS =
            List.of("pods", "persistentvolumeclaims", "statefulsets", "jobs", "coordinationclusters",
                    "coordinationbindings", "nodes");
    /**
     * Its log would contain each request. It is stored here, because the level of a logger is lost when
     * nobody refers to it.
     */
    private static final Logger TALK = Logger.getLogger(MockWebServer.class.getName());
    /** Shared, because reading the types for each client takes longer than most tests. */
    private static final KubernetesSerialization TYPES = new KubernetesSerialization();
    /** An expectation for this path applies to every path without its own. */
    private static final String ANY = "*";

    /** To reach it. */
    public final KubernetesClient client;
    /** The requests so far, without GET and dry runs. */
    public final List<Request> requests = Collections.synchronizedList(new ArrayList<>());
    /** The paths of the GETs so far. */
    public final List<String> reads = Collections.synchronizedList(new ArrayList<>());
    /** The dry runs so far. */
    public final List<Request> dryRuns = Collections.synchronizedList(new ArrayList<>());

    private final Map<ServerRequest, Queue<ServerResponse>> expected = new HashMap<>();
    private final KubernetesMockServer server = new KubernetesMockServer(new Context(), new MockWebServer(),
            expected, new Answers(), false);
    private final Map<String, String> stored = new ConcurrentSkipListMap<>();
    private final Map<WebSocket, String> watches = new ConcurrentHashMap<>();
    private final AtomicInteger versions = new AtomicInteger(100);
    /** The number of writes until the one whose answer is lost; below 0 for none. */
    private final AtomicInteger untilLost = new AtomicInteger(-1);
    private final AtomicInteger refused = new AtomicInteger();
    private volatile boolean away;
    private volatile boolean fillsItsCache;
    /** A field of statuses that the definition lacks; empty for none. */
    private volatile String undeclared = "";

    /** The requests, without parts that depend on the library. */
    public record Request(String method, String path, String body) {}

    /** Starts on a free port of the loopback interface. */
    public ScriptedApi() {
        TALK.setLevel(Level.WARNING);
        server.start();
        client = new KubernetesClientBuilder().withConfig(config()).withKubernetesSerialization(TYPES)
                .build();
    }

    /** The configuration for another client. */
    public Config config() {
        return new ConfigBuilder().withAutoConfigure(false).withMasterUrl(server.url("/"))
                .withHttp2Disable(true).withNamespace("shop").withRequestRetryBackoffInterval(1)
                .withRequestRetryBackoffLimit(10).withWatchReconnectInterval(10).build();
    }

    /** Sets the next answers to a method; later ones are successful. */
    public void answers(String method, int... codes) {
        for (int code : codes) {
            var request = switch (method) {
                case "GET" -> server.expect().get();
                case "POST" -> server.expect().post();
                case "PUT" -> server.expect().put();
                case "PATCH" -> server.expect().patch();
                case "DELETE" -> server.expect().delete();
                default -> throw new IllegalArgumentException(method);
            };
            request.withPath(ANY).andReturn(code, status(code)).withHeader("Retry-After", "1").once();
        }
    }

    /** The answer to the next GET ends in the middle. */
    public void breaksOff() {
        server.expect().get().withPath(ANY).andReturn(200, "{\"kind\": \"ConfigMap\", \"meta").once();
    }

    /**
     * A write takes effect but is answered with 500: the next one, or the one after this number of others.
     */
    public void losesTheAnswerAfter(int others) {
        untilLost.set(others);
    }

    /** Refuses all requests from now on, and ends watches; or stops doing so. */
    public void isAway(boolean now) {
        away = now;
        if (now) {
            watches.keySet().forEach(watch -> watch.close(1001, "away"));
        }
    }

    /** From now on answers watches with 429, and ends the open ones; or stops doing so. */
    public void fillsItsCache(boolean now) {
        fillsItsCache = now;
        if (now) {
            watches.keySet().forEach(watch -> watch.close(1001, "no cache"));
        }
    }

    /** From now on refuses statuses with this field, like a definition that does not have it. */
    public void hasNoStatusField(String name) {
        undeclared = name;
    }

    /** The number of requests that were refused during the outage. */
    public int refused() {
        return refused.get();
    }

    /** Starts another server with the same stored objects. */
    public ScriptedApi copy() {
        ScriptedApi copy = new ScriptedApi();
        copy.stored.putAll(stored);
        return copy;
    }

    /** The stored objects, without fields that only an API server sets. */
    public Map<String, JsonNode> stored() {
        Map<String, JsonNode> all = new TreeMap<>();
        stored.forEach((path, text) -> {
            ObjectNode object = tree(text);
            object.withObject("/metadata").remove(List.of("resourceVersion", "uid"));
            all.put(path, object);
        });
        return all;
    }

    /** Stores an object as if another client had written it; null deletes it. */
    public void has(String path, @Nullable HasMetadata object) {
        if (object == null) {
            stored.remove(path);
        } else {
            stored.put(path, Serialization.asJson(object));
        }
    }

    /** The paths of the stored objects that have this annotation. */
    public List<String> annotated(String name, String value) {
        List<String> paths = new ArrayList<>();
        stored.forEach((path, text) -> {
            if (tree(text).at("/metadata/annotations").path(name).asText().equals(value)) {
                paths.add(path);
            }
        });
        return paths;
    }

    private final class Answers extends Dispatcher {
        @Override
        public synchronized MockResponse dispatch(RecordedRequest request) {
            URI uri = URI.create(request.getPath());
            String path = uri.getPath();
            String method = request.getMethod();
            Buffer sent = request.getBody();
            String body = sent == null || sent.getBytes() == null ? "" : sent.readUtf8();
            boolean isDryRun = uri.getQuery() != null && uri.getQuery().contains("dryRun=");
            if (method.equals("GET")) {
                reads.add(path);
            } else {
                (isDryRun ? dryRuns : requests).add(new Request(method, path, body));
            }
            if (away) {
                refused.incrementAndGet();
                return answer(500, status(500));
            }
            for (String scripted : List.of(path, ANY)) {
                Queue<ServerResponse> answers = expected.get(new SimpleRequest(request.method(), scripted));
                if (answers != null && !answers.isEmpty()) {
                    return new MockDispatcher(expected).dispatch(new RecordedRequest(request.getHttpVersion(),
                            request.method(), scripted, request.getHeaders(), sent));
                }
            }
            if (isDryRun) {
                return answer(201, body);
            }
            if (uri.getQuery() != null && uri.getQuery().contains("watch=true")) {
                return fillsItsCache
                        ? answer(429, status(429)).setHeader("Retry-After", "1")
                        : new MockResponse().withWebSocketUpgrade(new Watch(path));
            }
            if (path.endsWith("/status") && !undeclared.isEmpty()
                    && tree(body).path("status").has(undeclared)) {
                return answer(500,
                        status(500).replace("scripted", "failed to create typed patch object: .status."
                                + undeclared + ": field not declared in schema"));
            }
            int refusal = refusal(method, path, body);
            if (refusal != 200) {
                return answer(refusal, status(refusal));
            }
            String text = done(String.valueOf(request.getHeader("Content-Type")), method, path, body);
            if (!method.equals("GET") && untilLost.getAndDecrement() == 0) {
                return answer(500, status(500));
            }
            return text == null ? answer(404, status(404)) : answer(200, text);
        }
    }

    /** Sends all existing objects at the start, and each later write. */
    private final class Watch extends WebSocketListener {
        private final String path;

        Watch(String path) {
            this.path = path;
        }

        @Override
        public void onOpen(WebSocket socket, Response response) {
            watches.put(socket, path);
            stored.forEach((place, text) -> tell(socket, path, place, text));
        }

        @Override
        public void onClosed(WebSocket socket, int code, String reason) {
            watches.remove(socket);
        }
    }

    private static void tell(WebSocket socket, String watched, String place, String text) {
        if (place.startsWith(watched + "/")) {
            socket.send("{\"type\": \"MODIFIED\", \"object\": " + text + "}");
        }
    }

    private static MockResponse answer(int code, String text) {
        return new MockResponse().setResponseCode(code).setHeader("Content-Type", "application/json")
                .setBody(text);
    }

    private static String status(int code) {
        return "{\"kind\": \"Status\", \"apiVersion\": \"v1\", \"status\": \"Failure\","
                + " \"message\": \"scripted\", \"code\": " + code + "}";
    }

    private int refusal(String method, String path, String body) {
        if (method.equals("GET") || body.startsWith("[")) {
            return 200; // single changes, which contain no version here
        }
        JsonNode sent = tree(body);
        if (method.equals("POST")) {
            return stored.containsKey(path + "/" + sent.at("/metadata/name").asText()) ? 409 : 200;
        }
        String there = stored.get(path);
        if (there == null) {
            return method.equals("DELETE") ? 404 : 200;
        }
        JsonNode asked = sent.path(method.equals("DELETE") ? "preconditions" : "metadata");
        JsonNode meta = tree(there).path("metadata");
        return Stream.of("uid", "resourceVersion").anyMatch(name -> asked.hasNonNull(name)
                && meta.hasNonNull(name) && !asked.get(name).equals(meta.get(name))) ? 409 : 200;
    }

    private static ObjectNode tree(String text) {
        return text.isEmpty()
                ? JsonNodeFactory.instance.objectNode()
                : Serialization.unmarshal(text, ObjectNode.class);
    }

    private String store(String path, ObjectNode object) {
        ObjectNode meta = object.withObject("/metadata");
        String before = stored.get(path);
        JsonNode uid = before == null ? null : tree(before).at("/metadata/uid");
        if (uid != null && uid.isTextual()) {
            meta.set("uid", uid);
        }
        meta.put("resourceVersion", String.valueOf(versions.incrementAndGet()));
        String text = object.toString();
        stored.put(path, text);
        watches.forEach((socket, watched) -> tell(socket, watched, path, text));
        return text;
    }

    /** Follows RFC 6902, except for removals and changes of lists. */
    private static ObjectNode changed(ObjectNode object, String changes) {
        for (JsonNode change : Serialization.unmarshal(changes, ArrayNode.class)) {
            JsonPointer place = JsonPointer.compile(change.path("path").asText());
            ((ObjectNode) object.at(place.head())).set(place.last().getMatchingProperty(),
                    change.path("value"));
        }
        return object;
    }

    /** Follows RFC 7396, except for removals. In a strategic merge, lists are merged by name. */
    private static void merge(ObjectNode into, JsonNode change, boolean strategic) {
        change.properties().forEach(field -> {
            if (field.getValue().isObject()) {
                merge(into.withObject("/" + field.getKey()), field.getValue(), strategic);
            } else if (strategic && field.getValue().isArray()) {
                field.getValue().forEach(item -> into.withArray("/" + field.getKey()).forEach(there -> {
                    if (there.path("name").equals(item.path("name"))) {
                        merge((ObjectNode) there, item, true);
                    }
                }));
            } else {
                into.set(field.getKey(), field.getValue());
            }
        });
    }

    /** Returns null if there is no such object. */
    private @Nullable String done(String type, String method, String path, String body) {
        switch (method) {
            case "GET" -> {
                return LISTS.contains(path.substring(path.lastIndexOf('/') + 1))
                        ? list(path)
                        : stored.get(path);
            }
            case "POST" -> {
                return store(path + "/" + tree(body).at("/metadata/name").asText(), tree(body));
            }
            case "PUT" -> {
                return store(path, tree(body));
            }
            case "PATCH" -> {
                String there = stored.get(path);
                if (type.contains("apply")) {
                    return store(path, tree(body));
                }
                if (type.contains("json-patch") && there != null) {
                    return store(path, changed(tree(there), body));
                }
                if (type.contains("merge-patch")) {
                    if (there == null) {
                        return null;
                    }
                    ObjectNode merged = tree(there);
                    merge(merged, tree(body), type.contains("strategic"));
                    return store(path, merged);
                }
            }
            default -> stored.remove(path);
        }
        return body;
    }

    private String list(String path) {
        String items = stored.entrySet().stream()
                .filter(entry -> entry.getKey().matches(Pattern.quote(path) + "/[^/]+")) // without its status
                .map(Map.Entry::getValue).collect(Collectors.joining(", "));
        return "{\"kind\": \"List\", \"apiVersion\": \"v1\", \"metadata\": {\"resourceVersion\": \""
                + versions.get() + "\"}, \"items\": [" + items + "]}";
    }

    @Override
    public void close() {
        client.close();
        server.shutdown();
    }
}
