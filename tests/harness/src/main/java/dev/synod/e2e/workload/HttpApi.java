package dev.synod.e2e.workload;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.OptionalLong;

/** The HTTP API of one sidecar. No request that changes something is repeated. */
final class HttpApi implements ValueApi {
    /** Longer than the sidecar's own timeout, so that its errors are seen. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY).build();
    private final String address;
    private final String namespace;

    HttpApi(String address, String namespace) {
        this.address = address;
        this.namespace = namespace;
    }

    @Override
    public Found get(String key) {
        HttpResponse<String> response = send("GET", pathOf(key), "");
        if (response.statusCode() == 404) {
            return Found.NOTHING;
        }
        JsonObject found = body(response);
        return new Found(found.get("value").getAsString(), found.get("modRevision").getAsLong());
    }

    @Override
    public long put(String key, String value) {
        return body(send("PUT", pathOf(key), value)).get("revision").getAsLong();
    }

    @Override
    public OptionalLong putIf(String key, String value, long revision) {
        HttpResponse<String> response = send("PUT", pathOf(key) + "&if_mod_revision=" + revision, value);
        return response.body().contains("REVISION_MISMATCH")
                ? OptionalLong.empty()
                : OptionalLong.of(body(response).get("revision").getAsLong());
    }

    private String pathOf(String key) {
        return "values/" + key + "?namespace=" + namespace;
    }

    /** Calls a method of the native API with the fields of its request, except for the namespace. */
    JsonObject call(String method, String fields) {
        return body(send("POST", method, "{\"namespace\":\"%s\",%s}".formatted(namespace, fields)));
    }

    private HttpResponse<String> send(String method, String path, String body) {
        try {
            return http.send(HttpRequest.newBuilder(URI.create("http://" + address + "/v1/" + path))
                    .method(method, HttpRequest.BodyPublishers.ofString(body)).timeout(TIMEOUT).build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new CallFailed(e.toString(), !(e instanceof ConnectException));
        } catch (InterruptedException never) {
            throw new IllegalStateException("the workload must not be interrupted", never);
        }
    }

    private static JsonObject body(HttpResponse<String> response) {
        JsonObject body = JsonParser.parseString(response.body()).getAsJsonObject();
        if (response.statusCode() != 200) {
            JsonObject metadata = body.getAsJsonObject("error").getAsJsonObject("metadata");
            throw new CallFailed(body.toString(), metadata != null && metadata.has("maybe_applied")
                    && metadata.get("maybe_applied").getAsBoolean());
        }
        return body;
    }

    void close() {
        http.shutdownNow();
    }
}
