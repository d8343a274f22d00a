package dev.synod.client;

import dev.synod.api.ScopedNames;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/**
 * The names of locks, elections and values: ASCII letters, digits and {@code ._/-}. A name such as
 * {@code @common/stock} means {@code stock} in the Synod namespace {@code common}.
 */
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
     * the result for the other. The result never names another namespace.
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

    /** Whether a text begins with {@code @NAMESPACE/}, as a name in another Synod namespace does. */
    public static boolean hasNamespace(String text) {
        return ScopedNames.isScoped(text);
    }

    /**
     * Returns {@code name} if it is valid. The sidecar checks this too, but here a wrong name fails on the
     * line that contains it.
     *
     * @param what the kind of thing that has this name, for the message
     * @param own the namespace of the client, which counts towards the length unless the name has its own
     */
    static String checked(String what, String name, String own) {
        return ScopedNames.isScoped(name)
                ? checked(what, name, ScopedNames.local(name), ScopedNames.namespace(own, name))
                : checked(what, name, name, own);
    }

    /** The same for a name that belongs to no namespace, such as that of an owner or a candidate. */
    static String checked(String what, String name) {
        return checked(what, name, name, "");
    }

    private static String checked(String what, String name, String local, String namespace) {
        if (local.isEmpty() || namespace.length() + 1 + local.length() > LENGTH_MAX || !isPlain(local)) {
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
