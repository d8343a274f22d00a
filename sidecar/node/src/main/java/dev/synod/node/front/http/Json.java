package dev.synod.node.front.http;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.synod.bytes.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Builds a JSON object for the answers that the HTTP API creates itself. */
final class Json {
    /** Space for the other fields, so that the buffer need not grow for a large text. */
    private static final int SPACE_AROUND = 1 << 10;

    private final StringBuilder text = new StringBuilder("{");

    /** A message in the JSON mapping of protobuf, on one line. */
    static String of(Message message) {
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
        text.ensureCapacity(text.length() + value.length / 3 * 4 + SPACE_AROUND);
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
