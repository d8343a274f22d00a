package dev.synod.state;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.LittleEndian;
import java.util.Arrays;

/**
 * The key of a value, or the start or end of a range of keys. A page stores a key as it stores a name: two
 * bytes for the length, and then one byte for each character.
 */
final class Key {
    /**
     * The byte that replaces each character outside ASCII. Keys are ASCII, so only the start or end of a
     * range can contain such a character. One byte is enough for all of them, because each sorts after every
     * character of a key.
     */
    private static final int NOT_ASCII = 0x80;

    private final String text;
    private final byte[] bytes;

    Key(String text) {
        this.text = text;
        bytes = new byte[text.length()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) Math.min(text.charAt(i), NOT_ASCII);
        }
    }

    /** The key that is stored at a position. */
    static Key at(byte[] array, int at) {
        return new Key(Forms.readName(new ByteReader(array, at, endOf(array, at))));
    }

    /** The position after the key that is stored at a position. */
    static int endOf(byte[] array, int at) {
        return at + Short.BYTES + LittleEndian.getShort(array, at);
    }

    String text() {
        return text;
    }

    int length() {
        return bytes.length;
    }

    /** The number of bytes that {@link #write} writes. */
    int storedBytes() {
        return Short.BYTES + bytes.length;
    }

    void write(ByteWriter writer) {
        writer.writeShort(bytes.length);
        writer.writeBytes(bytes, 0, bytes.length);
    }

    /** Compares this key with the one that is stored at a position. */
    int compareTo(byte[] array, int at) {
        return Arrays.compareUnsigned(bytes, 0, bytes.length, array, at + Short.BYTES, endOf(array, at));
    }
}
