package dev.synod.state.tree;

/** Paths of nodes: which are valid, and how they are put together. */
public final class Paths {
    /** The node that all others are below. */
    public static final String ROOT = "/";

    private static final int SEQUENCE_DIGITS = 10;

    /** A string and its array, without its characters; and what rounding up may add. */
    private static final int STRING_BYTES = 24 + 12 + 7;

    private Paths() {}

    /** The memory of a path as a string. One character beyond Latin-1 makes all take two bytes. */
    public static long memoryOf(String path) {
        for (int i = 0; i < path.length(); i++) {
            if (path.charAt(i) > 0xFF) {
                return STRING_BYTES + 2L * path.length();
            }
        }
        return (long) STRING_BYTES + path.length();
    }

    /**
     * Whether a node may have this path. It begins with a slash and does not end with one; no part of it is
     * empty, {@code .} or {@code ..}; and it has no control characters, surrogates or private characters.
     */
    public static boolean isValid(String path) {
        if (path.equals(ROOT)) {
            return true;
        }
        if (path.isEmpty() || path.charAt(0) != '/' || utf8Length(path) > TreeLimits.PATH_BYTES_MAX) {
            return false;
        }
        int from = 1;
        while (from <= path.length()) {
            int slash = path.indexOf('/', from);
            int end = slash < 0 ? path.length() : slash;
            if (!isName(path, from, end)) {
                return false;
            }
            from = end + 1;
        }
        return true;
    }

    private static boolean isName(String path, int from, int end) {
        int length = end - from;
        if (length == 0 || length <= 2 && path.startsWith("..".substring(0, length), from)) {
            return false;
        }
        for (int i = from; i < end; i++) {
            if (!isAllowed(path.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAllowed(char c) {
        return c >= ' ' && c < 0x7F || c > 0x9F && c < 0xD800 || c > 0xF8FF && c < 0xFFF0;
    }

    private static int utf8Length(String path) {
        int bytes = 0;
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            bytes += c < 0x80 ? 1 : c < 0x800 ? 2 : 3;
        }
        return bytes;
    }

    /** Path of the node {@code name} below {@code parent}. */
    public static String join(String parent, String name) {
        return parent.equals(ROOT) ? parent + name : parent + '/' + name;
    }

    /** Path of the node above another one than the root. */
    public static String parent(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    /** Name of a node; empty for the root. */
    public static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** The number that a sequential name ends with: ten digits, or a minus and as many as it takes. */
    static String suffix(int sequence) {
        String digits = Integer.toString(sequence);
        return "0".repeat(Math.max(0, SEQUENCE_DIGITS - digits.length())) + digits;
    }
}
