package dev.synod.node.front.http;

import dev.synod.bytes.Bytes;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to the HTTP API.
 *
 * @param method HTTP method
 * @param path its decoded parts; a '/' within a part was written as {@code %2F}
 * @param query its decoded parameters
 * @param authorization the header with this name; null if it is missing
 * @param writesDefaults whether the request comes from a client library of Synod. Those check the arguments
 *     of their callers, and send empty values for the options that were not given
 * @param body the unchanged body
 * @param share the memory of the connection, which the answer needs; null for small answers that need none
 */
record HttpCall(
        String method, List<String> path, Map<String, List<String>> query, @Nullable String authorization,
        boolean writesDefaults, Bytes body, @Nullable BodyMemory share) {

    /**
     * Parses a request.
     *
     * @throws IllegalArgumentException if the encoding of {@code uri} is invalid
     */
    static HttpCall of(String method, String uri, @Nullable String authorization, boolean writesDefaults,
            Bytes body, @Nullable BodyMemory share) {
        var decoder = new QueryStringDecoder(uri);
        List<String> parts = new ArrayList<>();
        for (String raw : decoder.rawPath().split("/", -1)) {
            parts.add(QueryStringDecoder.decodeComponent(raw.replace("+", "%2B")));
        }
        return new HttpCall(method, parts.subList(1, parts.size()), decoder.parameters(), authorization,
                writesDefaults, body, share);
    }

    /** A parameter; empty if it is missing. */
    String parameter(String name) {
        List<String> values = query.get(name);
        return values == null || values.isEmpty() ? "" : values.getFirst();
    }

    /** Whether the path has this word after a name. */
    boolean asks(String question) {
        return path.size() > 3 && path.getLast().equals(question);
    }

    /** The parts of the path from an index on, as one name. */
    String name(int from, int end) {
        return String.join("/", path.subList(from, end));
    }
}
