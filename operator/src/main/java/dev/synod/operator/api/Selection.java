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
    /** As much as a cache may use, which is enough for 300 usual pods with the default memory. */
    private static final long ITEMS_BYTES_MAX = Runtime.getRuntime().maxMemory() / 10;
    private static final int PAGE = 500;

    /** The objects in a namespace that have these labels. */
    public static <R extends HasMetadata> Selection<R> labelled(KubernetesClient client, Class<R> type,
            String namespace, Map<String, String> labels) {
        return new Selection<>(client, type, namespace, new TreeMap<>(labels).entrySet().stream()
                .map(it -> it.getKey() + "=" + it.getValue()).collect(Collectors.joining(",")), "");
    }

    /**
     * All objects, for a decision that must not miss one.
     *
     * @throws KubernetesClientException also if one of them cannot be read, or if they are too large together
     */
    public List<R> items() {
        return items(_ -> true);
    }

    /** The same for the objects with a needed name. Others are skipped if they are unreadable or too many. */
    public List<R> items(Predicate<String> isNeeded) {
        return items(isNeeded, ITEMS_BYTES_MAX);
    }

    List<R> items(Predicate<String> isNeeded, long bytesMax) {
        List<R> items = new ArrayList<>();
        AtomicLong bytes = new AtomicLong();
        AtomicLong otherBytes = new AtomicLong();
        try {
            list(item -> {
                if (!isNeeded.test(item.key().name())) {
                    if (item.object() != null && otherBytes.addAndGet(item.bytes()) <= bytesMax / 10) {
                        items.add(item.object());
                    }
                    return;
                }
                items.add(item.require());
                if (bytes.addAndGet(item.bytes()) > bytesMax) {
                    throw Received.unreadable("""
                            the operator cannot read the %s, because they need more than %d KiB: delete \
                            those that Synod has not created, or raise resources.limits.memory in its chart"""
                            .formatted(this, bytesMax >> 10));
                }
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KubernetesClientException("the list of " + this + " was interrupted", e);
        }
        return items;
    }

    /**
     * Reads all objects, and returns the version of the list. The request names no version, so the answer is
     * never older than an earlier one, even from an API server that lags (kubernetes/kubernetes#83520).
     */
    String list(Consumer<Received<R>> each) throws InterruptedException {
        ListMeta page = new ListMeta("", null, "", null);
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
        ListMeta page = new ListMeta("", null, "", null);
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
