package dev.synod.client;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The names of locks, elections and values: ASCII letters, digits and {@code ._/-}. */
public final class Names {
    private static final int LENGTH_MAX = 256;
    private static final int SHOWN_MAX = 64;

    /** Leaves space for the namespace and a prefix. */
    private static final int ESCAPED_LENGTH_MAX = 160;
    private static final int HASH_BYTES = 16;

    private Names() {}

    /**
     * Returns a valid name for any text, such as {@code order:42}. A valid name of at most 160 characters is
     * returned as it is. Any other text gives its first 64 characters, with {@code _} for each one that is
     * not allowed, then a dot, and the first 32 hexadecimal digits of the SHA-256 of its UTF-8. The same text
     * gives the same name in every version. Different texts give different names, unless one text is itself
     * the result for the other.
     */
    public static String escape(String text) {
        if (!text.isEmpty() && text.length() <= ESCAPED_LENGTH_MAX && isPlain(text)) {
            return text;
        }
        StringBuilder name = new StringBuilder();
        text.codePoints().limit(SHOWN_MAX).forEach(c -> name.append(isPlain(c) ? (char) c : '_'));
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
            return name + "." + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java runtime must have SHA-256", impossible);
        }
    }

    /**
     * Returns {@code name} if it is valid. The sidecar checks this too, but here a wrong name fails on the
     * line that contains it.
     *
     * @param what the kind of thing that has this name, for the message
     * @param namespace counts towards the length
     */
    static String checked(String what, String name, String namespace) {
        if (name.isEmpty() || namespace.length() + 1 + name.length() > LENGTH_MAX || !isPlain(name)) {
            throw new IllegalArgumentException("""
                    the name of the %s is %s; allowed: one or more ASCII letters, digits and \
                    ._/-, and at most %s characters together with the namespace "%s" and a /"""
                    .formatted(what, quoted(name), LENGTH_MAX, namespace));
        }
        return name;
    }

    private static String quoted(String name) {
        return name.length() <= SHOWN_MAX
                ? '"' + name + '"'
                : '"' + name.substring(0, SHOWN_MAX) + "...\" of " + name.length() + " characters";
    }

    private static boolean isPlain(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (!isPlain(name.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(int c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
                || c == '.' || c == '_' || c == '/' || c == '-';
    }
}
