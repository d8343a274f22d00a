package dev.synod.node.front.http;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds numbers that are too long to be converted on the event loop. {@code JsonFormat} converts numbers of
 * any length, which takes time with the square of the length: half a minute for a million digits.
 */
final class Numbers {
    private static final int DIGITS_MAX = 1_000;

    private Numbers() {}

    /** The field of a message in JSON whose number is too long; null if there is none. */
    static @Nullable String tooLong(String json, Descriptor type) {
        if (json.length() <= DIGITS_MAX) {
            return null;
        }
        try {
            return tooLong(JsonParser.parseString(json), type);
        } catch (JsonParseException e) {
            return null; // JsonFormat reports the error
        }
    }

    private static @Nullable String tooLong(JsonElement json, Descriptor type) {
        if (!json.isJsonObject()) {
            return null;
        }
        for (Map.Entry<String, JsonElement> entry : json.getAsJsonObject().entrySet()) {
            for (FieldDescriptor field : type.getFields()) {
                if (entry.getKey().equals(field.getJsonName()) || entry.getKey().equals(field.getName())) {
                    String found = tooLong(entry.getValue(), field);
                    if (found != null) {
                        return found;
                    }
                }
            }
        }
        return null;
    }

    private static @Nullable String tooLong(JsonElement json, FieldDescriptor field) {
        if (json.isJsonArray()) {
            for (JsonElement each : json.getAsJsonArray()) {
                String found = tooLong(each, field);
                if (found != null) {
                    return found;
                }
            }
            return null;
        }
        if (field.getJavaType() == JavaType.MESSAGE) {
            return tooLong(json, field.getMessageType());
        }
        boolean isText = field.getJavaType() == JavaType.STRING
                || field.getJavaType() == JavaType.BYTE_STRING;
        return !isText && json.isJsonPrimitive() && json.getAsString().length() > DIGITS_MAX
                ? field.getName()
                : null;
    }
}
