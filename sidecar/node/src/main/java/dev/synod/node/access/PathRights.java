package dev.synod.node.access;

import java.util.List;

/**
 * The rights of one client in a protocol whose names are paths. A right for a path also applies to all paths
 * below it: {@code /a} allows {@code /a/b}, but not {@code /ab}. Checks allocate no memory. Immutable.
 */
public final class PathRights {
    private static final String ROOT = "/";

    /** Everything is allowed. */
    static final PathRights ALL = new PathRights(Mode.OPEN, List.of(ROOT), List.of(ROOT));

    private final Mode mode;
    private final List<String> read;
    private final List<String> write;

    PathRights(Mode mode, List<String> read, List<String> write) {
        this.mode = mode;
        this.read = highest(read);
        this.write = highest(write);
    }

    /** Removes paths that are below others. */
    private static List<String> highest(List<String> paths) {
        return paths.stream().filter(path -> paths.stream().noneMatch(
                other -> !other.equals(path) && isWithin(path, other))).distinct().sorted().toList();
    }

    /** What happens to a request that these rights do not allow. */
    public Mode mode() {
        return mode;
    }

    /** The paths for which the verb is allowed. Only reading and writing apply to paths. */
    public List<String> paths(Verb verb) {
        return verb == Verb.READ ? read : verb == Verb.WRITE ? write : List.of();
    }

    /** Whether the verb is allowed for a path and for all paths below it. */
    public boolean allow(Verb verb, String path) {
        List<String> allowed = paths(verb);
        for (int i = 0; i < allowed.size(); i++) {
            if (isWithin(path, allowed.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a rule with the verb names this path or one below it. */
    public boolean leadTo(Verb verb, String path) {
        List<String> allowed = paths(verb);
        for (int i = 0; i < allowed.size(); i++) {
            if (isWithin(allowed.get(i), path)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isWithin(String path, String top) {
        return top.equals(ROOT) || path.startsWith(top)
                && (path.length() == top.length() || path.charAt(top.length()) == '/');
    }
}
