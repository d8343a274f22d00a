package dev.synod.node.access;

import java.util.List;
import java.util.Map;

/**
 * The rights of one client in a protocol whose names are paths. A right for a path also applies to all paths
 * below it: {@code /a} allows {@code /a/b}, but not {@code /ab}. Immutable.
 */
public final class PathRights {
    static final String ROOT = "/";

    /** Everything is allowed. */
    static final PathRights ALL =
            new PathRights(Mode.OPEN, Map.of(Verb.READ, List.of(ROOT), Verb.WRITE, List.of(ROOT)));

    private final Mode mode;
    private final List<String> read;
    private final List<String> write;

    PathRights(Mode mode, Map<Verb, List<String>> allowed) {
        this.mode = mode;
        this.read = highest(allowed.getOrDefault(Verb.READ, List.of()));
        this.write = highest(allowed.getOrDefault(Verb.WRITE, List.of()));
    }

    /** Removes paths that are below others. */
    private static List<String> highest(List<String> paths) {
        return paths.stream().filter(path -> paths.stream().noneMatch(
                other -> !other.equals(path) && isWithin(path, other))).distinct().sorted().toList();
    }

    /** What happens to a request that these rights do not allow, if {@link #enforced} allows it. */
    public Mode mode() {
        return mode;
    }

    /** The rights beyond which requests are refused; see {@link Rights#enforced}. */
    public PathRights enforced() {
        return mode == Mode.AUDIT ? ALL : this;
    }

    /** The paths for which the verb is allowed. Only reading and writing apply to paths. */
    public List<String> paths(Verb verb) {
        return verb == Verb.READ ? read : verb == Verb.WRITE ? write : List.of();
    }

    /** Whether the verb is allowed for every node. */
    public boolean allowAll(Verb verb) {
        return paths(verb).contains(ROOT);
    }

    /** Whether the verb is allowed for the node with this path. */
    public boolean allow(Verb verb, String path) {
        List<String> allowed = paths(verb);
        for (int i = 0; i < allowed.size(); i++) {
            if (isWithin(path, allowed.get(i))) {
                return true;
            }
        }
        return false;
    }

    /** Whether the verb is allowed for this path or for one below it, by a rule that names it. */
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
