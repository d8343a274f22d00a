package dev.synod.node.front.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.KeyValue;
import dev.synod.coordination.v1.ListValuesResponse;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Builds a JSON object for the answers that the HTTP API creates itself. */
final class Json {
    /** Space for the other fields, so that the buffer need not grow for a large text. */
    private static final int SPACE_AROUND = 1 << 10;

    private final StringBuilder text = new StringBuilder("{");

    /**
     * A message in the JSON mapping of protobuf, on one line. Lists and caches have thousands of values, and
     * the printer of protobuf, which uses reflection, would need most of the time of such a call.
     */
    static String of(Message message) {
        return switch (message) {
            case KeyValue value -> new Json().putFields(value).toString();
            case ListValuesResponse page -> new Json().putFields(page).toString();
            default -> byReflection(message);
        };
    }

    private Json putFields(KeyValue value) {
        return put("key", value.getKey())
                .putBase64("value", value.getValue().toByteArray())
                .putQuoted("createRevision", value.getCreateRevision())
                .putQuoted("modRevision", value.getModRevision())
                .putQuoted("version", value.getVersion())
                .putQuoted("boundSessionId", value.getBoundSessionId());
    }

    private Json putFields(ListValuesResponse page) {
        raw("values", "[");
        for (int i = 0; i < page.getValuesCount(); i++) {
            text.append(i == 0 ? "" : ",").append(new Json().putFields(page.getValues(i)).text).append('}');
        }
        text.append(']');
        return put("nextPageToken", page.getNextPageToken()).put("count", page.getCount())
                .putQuoted("revision", page.getRevision());
    }

    /** The mapping of protobuf has numbers of 64 bits as strings. */
    private Json putQuoted(String key, long value) {
        return put(key, Long.toString(value));
    }

    static String byReflection(Message message) {
        try {
            return JsonFormat.printer().alwaysPrintFieldsWithNoPresence().omittingInsignificantWhitespace()
                    .print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("a message cannot be converted to JSON", e);
        }
    }

    Json put(String key, @Nullable String value) {
        if (value == null) {
            return raw(key, "null");
        }
        key(key);
        quote(value);
        return this;
    }

    Json put(String key, long value) {
        return raw(key, Long.toString(value));
    }

    Json put(String key, boolean value) {
        return raw(key, Boolean.toString(value));
    }

    Json put(String key, Json value) {
        return raw(key, value.toString());
    }

    /** Adds bytes in Base64. A large value is copied as rarely as possible. */
    Json putBase64(String key, byte[] value) {
        if (value.length > SPACE_AROUND) {
            text.ensureCapacity(text.length() + value.length / 3 * 4 + SPACE_AROUND);
        }
        key(key);
        text.append('"')
                .append(new String(Base64.getEncoder().encode(value), StandardCharsets.ISO_8859_1))
                .append('"');
        return this;
    }

    /** Adds a value that is already JSON. */
    Json raw(String key, String json) {
        key(key);
        text.append(json);
        return this;
    }

    private void key(String key) {
        if (text.length() > 1) {
            text.append(',');
        }
        quote(key);
        text.append(':');
    }

    private void quote(String value) {
        text.append('"');
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < ' ' || c == '\u007f' || Character.isSurrogate(c)) {
                text.append(String.format("\\u%04x", (int) c));
            } else {
                text.append(c);
            }
        }
        text.append('"');
    }

    /** Returns the body. Nothing can be added afterwards. */
    Bytes bytes() {
        return Bytes.of(text.append("}\n").toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return text + "}";
    }
}
