package dev.synod.client;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;

/** A sequence of bytes that never changes. Two values are equal if their bytes are equal. */
public final class Value {
    /** The value without any bytes. */
    public static final Value EMPTY = new Value(ByteString.EMPTY);

    private final ByteString bytes;

    Value(ByteString bytes) {
        this.bytes = bytes;
    }

    /** Returns a value with a copy of {@code bytes}. */
    public static Value of(byte[] bytes) {
        return new Value(ByteString.copyFrom(bytes));
    }

    /**
     * Returns a value with {@code text} in UTF-8.
     *
     * @throws IllegalArgumentException if the text has half of a surrogate pair, which UTF-8 cannot represent
     */
    public static Value of(String text) {
        if (text.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
            throw new IllegalArgumentException(
                    "the text has half of a surrogate pair, which UTF-8 cannot store; pass bytes instead");
        }
        return new Value(ByteString.copyFromUtf8(text));
    }

    /** Returns a copy of the bytes. */
    public byte[] toByteArray() {
        return bytes.toByteArray();
    }

    /** Returns the bytes as text in UTF-8. Replacement characters stand for invalid bytes. */
    public String text() {
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Returns the number of bytes. */
    public int length() {
        return bytes.size();
    }

    ByteString proto() {
        return bytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Value value && bytes.equals(value.bytes);
    }

    @Override
    public int hashCode() {
        return bytes.hashCode();
    }

    @Override
    public String toString() {
        return bytes.isValidUtf8() && bytes.size() <= 64 ? text() : bytes.size() + " bytes";
    }
}
