package dev.synod.operator.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListMeta;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.http.HttpClient;
import io.fabric8.kubernetes.client.http.HttpResponse;
import io.fabric8.kubernetes.client.utils.URLUtils;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Some objects of one kind on the API server. Only one of them is parsed at a time. The library would keep a
 * whole response, and a tenant decides how many objects it has, with up to 1.5 MiB each.
 *
 * @param namespace empty for all
 * @param labels a selector; empty for all objects
 * @param fields a selector; empty for all objects
 */
public record Selection<R extends HasMetadata>(KubernetesClient client, Class<R> type, String namespace,
        String labels, String fields) {
    private static final long OTHER_BYTES_MAX = 256 << 10;
    private static final int PAGE = 500;

    /** The objects in a namespace that have these labels. */
    public static <R extends HasMetadata> Selection<R> labelled(KubernetesClient client, Class<R> type,
            String namespace, Map<String, String> labels) {
        return new Selection<>(client, type, namespace, new TreeMap<>(labels).entrySet().stream()
                .map(it -> it.getKey() + "=" + it.getValue()).collect(Collectors.joining(",")), "");
    }

    /**
     * Returns all objects, for a decision that must not miss one.
     *
     * @throws KubernetesClientException also if one cannot be read, or if they exceed the {@link ListBudget}
     */
    public List<R> items() {
        return items(_ -> true);
    }

    /**
     * Returns the objects with a needed name, and as many other readable ones as fit into 256 KiB.
     *
     * @throws KubernetesClientException also if a needed one cannot be read, or exceeds the budget
     */
    public List<R> items(Predicate<String> isNeeded) {
        List<R> items = new ArrayList<>();
        AtomicLong otherBytes = new AtomicLong();
        receive(item -> {
            if (isNeeded.test(item.key().name())) {
                items.add(item.require());
                if (!ListBudget.take(item.bytes())) {
                    throw Received.unreadable("""
                            the operator has no memory for the %s: use fewer or smaller ones in this \
                            namespace, or raise resources.limits.memory in its chart""".formatted(this));
                }
            } else if (item.object() != null && otherBytes.get() + item.bytes() <= OTHER_BYTES_MAX) {
                otherBytes.addAndGet(item.bytes());
                items.add(item.object());
            }
        });
        return items;
    }

    /** Passes each readable object to the action, and keeps none. */
    public void forEach(Consumer<R> action) {
        receive(item -> Optional.ofNullable(item.object()).ifPresent(action));
    }

    private void receive(Consumer<Received<R>> each) {
        try {
            list(each);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KubernetesClientException("the list of " + this + " was interrupted", e);
        }
    }

    /**
     * Reads all objects, and returns the version of the list. The request names no version, so the answer is
     * never older than an earlier one, even from an API server that lags (kubernetes/kubernetes#83520).
     */
    String list(Consumer<Received<R>> each) throws InterruptedException {
        ListMeta page = new ListMeta("", null, "", null, null);
        do {
            try (InputStream body = request("limit=" + PAGE + option("continue", page.getContinue()));
                    JsonParser parser = BoundedJson.open(body)) {
                page = readPage(parser, item -> each.accept(converted(item)));
            } catch (IOException e) {
                throw new KubernetesClientException("the list of " + this + " is incomplete", e);
            }
        } while (!page.getContinue().isEmpty());
        return page.getResourceVersion();
    }

    private InputStream request(String query) throws IOException, InterruptedException {
        HttpClient http = client.getHttpClient();
        HttpResponse<InputStream> response;
        try {
            response = http.sendAsync(http.newHttpRequestBuilder().uri(url(query))
                    .timeout(client.getConfiguration().getRequestTimeout(), TimeUnit.MILLISECONDS).build(),
                    InputStream.class).get();
        } catch (ExecutionException e) {
            throw new KubernetesClientException("the list of " + this + " cannot be requested", e.getCause());
        }
        if (!response.isSuccessful()) {
            throw ApiFailures.of(response, statusIn(response.body()));
        }
        return response.body();
    }

    private Status statusIn(InputStream error) {
        try (error; JsonParser parser = BoundedJson.open(error)) {
            return client.getKubernetesSerialization().convertValue(BoundedJson.read(parser).object(),
                    Status.class);
        } catch (IOException | IllegalArgumentException e) {
            return new Status(); // a proxy has answered, and its code is all that is known
        }
    }

    private String url(String query) {
        String version = HasMetadata.getApiVersion(type);
        String path = URLUtils.join(client.getMasterUrl().toString(), version.contains("/") ? "apis" : "api",
                version, (namespace.isEmpty() ? "" : "namespaces/" + namespace + "/")
                        + HasMetadata.getPlural(type));
        return path + "?" + (option("labelSelector", labels) + option("fieldSelector", fields) + "&" + query)
                .substring(1);
    }

    private static String option(String name, String value) {
        return value.isEmpty() ? "" : "&" + name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /** Returns the metadata of the page, with empty texts for what it lacks. */
    static ListMeta readPage(JsonParser parser, Consumer<BoundedJson.Tree> each) throws IOException {
        ListMeta page = new ListMeta("", null, "", null, null);
        for (String field = parser.nextFieldName(); field != null; field = parser.nextFieldName()) {
            JsonToken start = parser.nextToken();
            if (field.equals("items") && start == JsonToken.START_ARRAY) {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    each.accept(BoundedJson.read(parser));
                }
            } else if (field.equals("metadata")) {
                JsonNode metadata = BoundedJson.read(parser).object();
                page.setContinue(metadata.path("continue").asText(""));
                page.setResourceVersion(metadata.path("resourceVersion").asText(""));
            } else {
                parser.skipChildren();
            }
        }
        return page;
    }

    Received<R> converted(BoundedJson.Tree item) {
        return TolerantReading.convert(client.getKubernetesSerialization(), item, type);
    }

    /** Starts to watch the changes after a version of the list. */
    Changes watch(String version) {
        return new Changes(client.getHttpClient(),
                URI.create(url("watch=true&allowWatchBookmarks=true" + option("resourceVersion", version))),
                client.getConfiguration().getRequestTimeout());
    }

    @Override
    public String toString() {
        return HasMetadata.getPlural(type) + (namespace.isEmpty() ? "" : " in " + namespace)
                + (labels.isEmpty() ? "" : " with the labels " + labels);
    }
}
