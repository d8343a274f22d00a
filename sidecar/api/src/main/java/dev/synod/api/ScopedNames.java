package dev.synod.api;

/**
 * Resolves the names in requests: {@code @common/stock} is the name {@code stock} in the Synod namespace
 * {@code common}, and any other text belongs to the namespace of the request. The access check and the
 * execution of a call both use this class, so they cannot disagree.
 *
 * <p>Resolve a text only once: {@code @a/@b/c} is the invalid name {@code @b/c} in {@code a}. A text without
 * a scope needs no memory. Any thread may call these methods.
 */
public final class ScopedNames {
    private static final String DEFAULT = "default";

    private ScopedNames() {}

    /** Whether a name, a prefix or a bound begins with {@code @NAMESPACE/}. */
    public static boolean isScoped(String given) {
        return scopeLength(given) > 0;
    }

    /** Returns the beginning {@code @NAMESPACE/} of a text; empty if it has none. */
    public static String scope(String given) {
        return given.substring(0, scopeLength(given));
    }

    /** Returns a text without its {@link #scope}. */
    public static String local(String given) {
        return given.substring(scopeLength(given));
    }

    /**
     * Returns the namespace to which a text belongs.
     *
     * @param own the namespace of the request; empty means {@code default}
     */
    public static String namespace(String own, String given) {
        int length = scopeLength(given);
        if (length > 0) {
            return given.substring(1, length - 1);
        }
        return own.isEmpty() ? DEFAULT : own;
    }

    /** Returns {@code NAMESPACE/NAME}, which is the same for all clients and for both forms of a name. */
    public static String stored(String own, String given) {
        return namespace(own, given) + '/' + local(given);
    }

    /** Returns a name with a prefix, which stays in the namespace of the name. */
    public static String prefixed(String prefix, String given) {
        return scope(given) + prefix + local(given);
    }

    private static int scopeLength(String given) {
        if (!given.startsWith("@")) {
            return 0;
        }
        int end = 1;
        while (end < given.length() && isOfNamespace(given.charAt(end))) {
            end++;
        }
        return end > 1 && given.startsWith("/", end) ? end + 1 : 0;
    }

    private static boolean isOfNamespace(char c) {
        return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
                || c == '.' || c == '_' || c == '-';
    }
}
