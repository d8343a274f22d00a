package dev.synod.node.access;

import dev.synod.state.TeamPaths;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The rights of one client in a protocol whose names are paths. A right for a path also applies to all paths
 * below it: {@code /a} allows {@code /a/b}, but not {@code /ab}. Immutable.
 */
public final class PathRights {
    static final String ROOT = "/";

    /** Everything is allowed. */
    static final PathRights ALL = new PathRights(Mode.OPEN,
            Map.of(Verb.READ, List.of(ROOT), Verb.WRITE, List.of(ROOT)), Border.NONE);

    private final Mode mode;
    private final List<String> read;
    private final List<String> write;
    private final Border border;
    private final @Nullable PathRights whileAudited;

    PathRights(Mode mode, Map<Verb, List<String>> allowed, Border border) {
        this.mode = mode;
        this.read = highest(allowed.getOrDefault(Verb.READ, List.of()));
        this.write = highest(allowed.getOrDefault(Verb.WRITE, List.of()));
        this.border = border;
        this.whileAudited = mode == Mode.AUDIT && border.exists()
                ? new PathRights(Mode.ENFORCE, allowed, border.opened())
                : null;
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
        return mode == Mode.AUDIT ? Objects.requireNonNullElse(whileAudited, ALL) : this;
    }

    /** Whether the client may use all nodes except those of separate teams, beside its {@link #paths}. */
    public boolean allowAllButTeams() {
        return border.isOpen();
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
        if (border.isOpen() && isOutsideTeams(verb, path)) {
            return true;
        }
        List<String> allowed = paths(verb);
        for (int i = 0; i < allowed.size(); i++) {
            if (isWithin(path, allowed.get(i))) {
                return true;
            }
        }
        return false;
    }

    /**
     * The parents of the teams' nodes are not outside: their access control lists could shut a team out, and
     * the children of one are the names of the teams.
     */
    private boolean isOutsideTeams(Verb verb, String path) {
        if (path.equals(ROOT)) {
            return verb == Verb.READ;
        }
        return !path.equals(TeamPaths.TEAMS) && !border.closed().contains(TeamPaths.teamOf(path));
    }

    /** Whether the verb is allowed for this path or for one below it, by a rule that names it. */
    public boolean leadTo(Verb verb, String path) {
        if (border.isOpen() && isWithin(TeamPaths.TEAMS, path)) {
            return true;
        }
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
