package dev.synod.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Locale;

/**
 * Sends single objects to an API server, for tests with many requests: the start of kubectl costs much more
 * than a request. The answers have the form of those of kubectl: the object as JSON without its managed
 * fields, or the message of a refusal, and a line for each warning. Thread-safe.
 */
public final class ApiConnection implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String YAML = "application/yaml";

    private final Config config;
    private final HttpClient http;

    /** Uses the certificate or the token in a kubeconfig. */
    public ApiConnection(Path kubeconfig) throws IOException, GeneralSecurityException {
        config = Config.fromKubeconfig(kubeconfig.toFile());
        http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
                .sslContext(SSLUtils.sslContext(config)).build();
    }

    /** Creates an object. The options are a query, such as {@code dryRun=All}. */
    public ApiServer.Answer create(String namespace, String manifest, String options) {
        return send("POST", collection(namespace, tree(manifest)) + "?" + options, YAML, manifest);
    }

    /** Replaces an object, whose manifest must have the stored version. */
    public ApiServer.Answer replace(String namespace, String manifest, String options) {
        return send("PUT", place(namespace, tree(manifest)) + "?" + options, YAML, manifest);
    }

    /** Creates or changes an object with server-side apply. */
    public ApiServer.Answer apply(String namespace, String manifest, String options) {
        return send("PATCH", place(namespace, tree(manifest)) + "?fieldManager=test&" + options,
                "application/apply-patch+yaml", manifest);
    }

    private static JsonNode tree(String text) {
        return Serialization.unmarshal(text, JsonNode.class);
    }

    private static String place(String namespace, JsonNode object) {
        return collection(namespace, object) + "/" + object.at("/metadata/name").asText();
    }

    /** For namespaces, and for kinds in a namespace whose plural only adds an s. */
    private static String collection(String namespace, JsonNode object) {
        String version = object.path("apiVersion").asText();
        String plural = object.path("kind").asText().toLowerCase(Locale.ROOT) + "s";
        String group = (version.contains("/") ? "apis/" : "api/") + version;
        return group + (plural.equals("namespaces") ? "/" : "/namespaces/" + namespace + "/") + plural;
    }

    private ApiServer.Answer send(String method, String path, String type, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(config.getMasterUrl() + path));
        request.timeout(PATIENCE).header("Content-Type", type).header("Accept", "application/json");
        request.method(method, HttpRequest.BodyPublishers.ofString(body));
        if (config.getAutoOAuthToken() != null) {
            request.header("Authorization", "Bearer " + config.getAutoOAuthToken());
        }
        try {
            return answer(http.send(request.build(), HttpResponse.BodyHandlers.ofString()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while sending " + method + " " + path, e);
        }
    }

    private static ApiServer.Answer answer(HttpResponse<String> response) {
        StringBuilder warnings = new StringBuilder();
        for (String header : response.headers().allValues("Warning")) { // 299 - "TEXT"
            String text = header.substring(header.indexOf('"') + 1, header.lastIndexOf('"'));
            warnings.append("Warning: ").append(text.replaceAll("\\\\(.)", "$1")).append('\n');
        }
        JsonNode object = tree(response.body());
        if (response.statusCode() >= HttpURLConnection.HTTP_MULT_CHOICE) {
            return new ApiServer.Answer(1, "", warnings + object.path("message").asText() + "\n");
        }
        ((ObjectNode) object.path("metadata")).remove("managedFields");
        return new ApiServer.Answer(0, object.toString(), warnings.toString());
    }

    @Override
    public void close() {
        http.close();
    }
}
