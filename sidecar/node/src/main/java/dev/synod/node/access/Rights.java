package dev.synod.node.access;

import dev.synod.job.JobRecord;
import dev.synod.state.GroupNames;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The rights of one client: for each verb, the prefixes of allowed names. A name {@code a} in namespace
 * {@code n} is stored as {@code n/a}. Checks allocate no memory, because every call needs them. Immutable.
 */
public final class Rights {
    /** Everything is allowed. */
    public static final Rights ALL = everything();

    /** Nothing is allowed. */
    public static final Rights NONE =
            new Rights(Mode.ENFORCE, Map.of(), new PathRights(Mode.ENFORCE, Map.of()), "");

    /** Limits the length of messages, because gRPC sends them in headers, which are limited to 8 KiB. */
    private static final int NAMES_SHOWN_MAX = 3;

    private final String[][] prefixes = new String[Verb.values().length][];
    private final Mode mode;
    private final PathRights paths;
    private final String ownNamespace;

    /** @param ownNamespace the Synod namespace of a team; empty for other clients */
    Rights(Mode mode, Map<Verb, List<String>> allowed, PathRights paths, String ownNamespace) {
        this.mode = mode;
        this.paths = paths;
        this.ownNamespace = ownNamespace;
        for (Verb verb : Verb.values()) {
            prefixes[verb.ordinal()] = shortest(allowed.getOrDefault(verb, List.of()));
        }
    }

    private static Rights everything() {
        Map<Verb, List<String>> all = new EnumMap<>(Verb.class);
        for (Verb verb : Verb.values()) {
            all.put(verb, List.of(""));
        }
        return new Rights(Mode.OPEN, all, PathRights.ALL, "");
    }

    /** What happens to a call that these rights do not allow, if {@link #enforced} allows it. */
    public Mode mode() {
        return mode;
    }

    /** The rights beyond which calls are refused. While rules are only audited, that is everything. */
    public Rights enforced() {
        return mode == Mode.AUDIT ? ALL : this;
    }

    /** The rights for paths, which are separate from those for names. */
    public PathRights paths() {
        return paths;
    }

    /** Removes prefixes that are covered by shorter ones. */
    private static String[] shortest(List<String> given) {
        List<String> kept = new ArrayList<>();
        for (String prefix : given.stream().sorted().distinct().toList()) {
            if (kept.isEmpty() || !prefix.startsWith(kept.getLast())) {
                kept.add(prefix);
            }
        }
        return kept.toArray(String[]::new);
    }

    /**
     * Whether the verb is allowed for a name and for all names with this prefix. The rights for the name of a
     * job or a group also apply to the keys and locks that Synod uses for it.
     */
    public boolean allow(Verb verb, String namespace, String name) {
        int own = startOfOwnName(name);
        for (String prefix : prefixes[verb.ordinal()]) {
            if (covers(prefix, namespace, name, 0)
                    || own != 0 && covers(prefix, namespace, name, own)
                            && prefix.length() - namespace.length() - 1 <= lengthOfOwnName(name, own)) {
                return true;
            }
        }
        return false;
    }

    private static int startOfOwnName(String name) {
        if (name.startsWith(JobRecord.KEY_PREFIX)) {
            return JobRecord.KEY_PREFIX.length();
        }
        return name.startsWith(GroupNames.PREFIX) ? GroupNames.PREFIX.length() : 0;
    }

    /** The part after the name of a group does not count, or a rule for "a/" would cover the group "a". */
    private static int lengthOfOwnName(String name, int start) {
        int slash = name.lastIndexOf('/');
        return (name.startsWith(GroupNames.PREFIX) && slash >= start ? slash : name.length()) - start;
    }

    /**
     * Whether the verb is allowed for all names of the namespace from {@code from} (inclusive) to {@code end}
     * (exclusive). An empty {@code end} is the end of the namespace.
     */
    boolean allow(Verb verb, String namespace, String from, String end) {
        for (String prefix : prefixes[verb.ordinal()]) {
            if (covers(prefix, namespace, from, 0) && covers(prefix, namespace.length() + 1, end)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the verb is allowed for every name of every namespace. */
    boolean allowsAll(Verb verb) {
        return allow(verb, "", "");
    }

    /** The name begins at the index {@code start}. */
    private static boolean covers(String prefix, String namespace, String name, int start) {
        int slash = namespace.length();
        int within = prefix.length() - slash - 1;
        return within < 0
                ? namespace.startsWith(prefix)
                : prefix.startsWith(namespace) && prefix.charAt(slash) == '/'
                        && name.regionMatches(start, prefix, slash + 1, within);
    }

    /**
     * Whether a range that begins with the prefix also ends within it. Its end must have the prefix, or be
     * the first name after all names with the prefix, whose last character is one higher.
     */
    private static boolean covers(String prefix, int namespace, String end) {
        int within = prefix.length() - namespace;
        if (within <= 0) {
            return true;
        }
        if (end.length() < within || !end.regionMatches(0, prefix, namespace, within - 1)) {
            return false;
        }
        int last = prefix.charAt(prefix.length() - 1);
        int found = end.charAt(within - 1);
        return found == last || found == last + 1 && end.length() == within;
    }

    /** The prefixes of stored names for which the verb is allowed. An empty prefix means all names. */
    public List<String> prefixes(Verb verb) {
        return List.copyOf(Arrays.asList(prefixes[verb.ordinal()]));
    }

    /**
     * Sentences for a team that may use the wrong namespace, each with a space after it; may be empty.
     *
     * @param used the namespace of the denied call; empty if the denied name does not depend on it
     */
    String advice(String used) {
        if (ownNamespace.isEmpty() || used.isEmpty() || used.equals(ownNamespace)) {
            return "";
        }
        String own = """
                Its own Synod namespace is %s, but the call uses %s; check SYNOD_NAMESPACE and the options \
                of the client.\s""".formatted(ownNamespace, used);
        return Arrays.stream(prefixes).flatMap(Arrays::stream)
                .filter(prefix -> prefix.contains("/") && !prefix.startsWith(ownNamespace + '/')).findFirst()
                .map(shared -> own + "Write a shared name with its namespace, as in @%sNAME. "
                        .formatted(shared))
                .orElse(own);
    }

    /**
     * The rights of the client, for a message about a denied call: the allowed names of this verb, or the
     * other verbs if it has none.
     */
    String alternatives(Verb verb) {
        if (prefixes[verb.ordinal()].length > 0) {
            return "it may " + verb.word() + " " + names(verb);
        }
        List<String> verbs = new ArrayList<>();
        for (Verb other : Verb.values()) {
            if (prefixes[other.ordinal()].length > 0) {
                verbs.add(other.word() + " " + names(other));
            }
        }
        return verbs.isEmpty() ? "it has no rights" : "it may only " + String.join(", ", verbs);
    }

    private String names(Verb verb) {
        List<String> names = prefixes(verb);
        if (names.getFirst().isEmpty()) {
            return "every name";
        }
        String first = String.join(" and ", names.stream().limit(NAMES_SHOWN_MAX).toList());
        return names.size() <= NAMES_SHOWN_MAX
                ? first
                : first + " and " + (names.size() - NAMES_SHOWN_MAX) + " more prefixes";
    }
}
