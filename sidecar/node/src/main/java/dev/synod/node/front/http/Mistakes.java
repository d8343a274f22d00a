package dev.synod.node.front.http;

import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the parts of a request that would have no effect. A write whose condition is misspelt, or empty
 * because a variable of a script is not set, must not be executed without it. Each method returns the message
 * for the first mistake, or null.
 */
final class Mistakes {
    private static final String NAMESPACE = "namespace";
    /** The fields of requests that protect something, in lower case and without underscores. */
    private static final Set<String> GUARDS =
            Set.of(NAMESPACE, "ifmodrevision", "fences", "compares", "fencingtoken");
    private static final int SHOWN_MAX = 64;

    private Mistakes() {}

    /** Checks the parameters, and that there is no body that the route would ignore. */
    static @Nullable String inCall(HttpCall request) {
        Route route = Route.of(request);
        if (route == null) {
            return null;
        }
        List<String> allowed = route.parameters(request);
        for (Map.Entry<String, List<String>> parameter : request.query().entrySet()) {
            String name = parameter.getKey();
            if (!allowed.contains(name)) {
                return "the parameter \"%s\" is unknown here; %s".formatted(shortened(name),
                        text(route, allowed));
            }
            if (parameter.getValue().size() > 1) {
                return "the parameter %s is given more than once; %s".formatted(name, text(route, allowed));
            }
            if (request.parameter(name).isEmpty() && !(request.writesDefaults() && name.equals(NAMESPACE))) {
                return "the parameter %s is empty; give it a value, or leave it out; %s".formatted(name,
                        text(route, allowed));
            }
        }
        boolean takesBody = !request.method().equals("GET") && !request.method().equals("DELETE");
        return takesBody || request.body().length() == 0
                ? null
                : "%s takes no body; put parameters into the query; %s".formatted(request.method(),
                        text(route, allowed));
    }

    private static String text(Route route, List<String> allowed) {
        if (route == Route.METHOD) {
            return "allowed parameters: none, because all fields belong into the body";
        }
        return "allowed parameters: " + (allowed.isEmpty() ? "none" : String.join(", ", allowed));
    }

    /** Checks for conditions such as {@code If-Match}, and for a partial write. */
    static @Nullable String inHeaders(HttpHeaders headers) {
        for (Map.Entry<String, String> header : headers) {
            String name = header.getKey();
            if (name.regionMatches(true, 0, "If-", 0, 3)) {
                return "the header %s is not supported; for a conditional write, use if_mod_revision"
                        .formatted(shortened(name));
            }
            if (name.equalsIgnoreCase("Content-Range")) {
                return "the header Content-Range is not supported; send the whole value";
            }
        }
        return null;
    }

    /**
     * Checks a JSON object that {@code JsonFormat} has accepted. That parser ignores null, all but the last
     * of repeated fields, and text after the object.
     */
    static @Nullable String inBody(String json, boolean writesDefaults) {
        try (var reader = new JsonReader(new StringReader(json))) {
            reader.setStrictness(Strictness.LENIENT); // like JsonFormat
            Set<String> seen = new HashSet<>();
            reader.beginObject();
            while (reader.hasNext()) {
                String name = reader.nextName();
                String field = name.replace("_", "").toLowerCase(Locale.ROOT);
                if (!seen.add(field)) {
                    return "the field %s is given more than once; allowed: once".formatted(shortened(name));
                }
                if (writesDefaults || !GUARDS.contains(field)) {
                    reader.skipValue();
                } else if (readIsEmpty(reader, field.equals("fencingtoken"))) {
                    return "the field %s is null, empty or 0; give it a value, or leave it out"
                            .formatted(name);
                }
            }
            reader.endObject();
            if (reader.peek() == JsonToken.END_DOCUMENT) {
                return null;
            }
        } catch (IOException e) {
            return "the body is not one JSON object: " + e.getMessage();
        }
        return "the body has text after its JSON object; allowed: one object";
    }

    private static boolean readIsEmpty(JsonReader reader, boolean isToken) throws IOException {
        JsonToken next = reader.peek();
        if (next == JsonToken.BEGIN_ARRAY) {
            reader.beginArray();
            boolean isEmpty = !reader.hasNext();
            while (reader.hasNext()) {
                reader.skipValue();
            }
            reader.endArray();
            return isEmpty;
        }
        if (next == JsonToken.STRING || next == JsonToken.NUMBER) {
            String text = reader.nextString();
            return text.isEmpty() || (isToken && text.matches("[-+]?[0.]+"));
        }
        reader.skipValue();
        return next == JsonToken.NULL;
    }

    private static String shortened(String name) {
        return name.length() <= SHOWN_MAX ? name : name.substring(0, SHOWN_MAX) + "…";
    }
}
