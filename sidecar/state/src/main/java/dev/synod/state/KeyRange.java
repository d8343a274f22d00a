package dev.synod.state;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.Predicate;

/**
 * The keys between two bounds, in the order of their bytes.
 *
 * @param from the first key that may be in the range
 * @param end the first key after the range; empty for no upper bound
 */
public record KeyRange(String from, String end) {
    /** Every key. */
    public static final KeyRange ALL = new KeyRange("", "");

    private static final char LOWEST = '\0';

    /** One key. */
    public static KeyRange of(String key) {
        return new KeyRange(key, key + LOWEST);
    }

    /** Every key with a prefix. */
    public static KeyRange prefix(String prefix) {
        if (prefix.isEmpty()) {
            return ALL;
        }
        int last = prefix.length() - 1;
        return new KeyRange(prefix, prefix.substring(0, last) + (char) (prefix.charAt(last) + 1));
    }

    /** The rest of this range after {@code key}, for the next page. */
    public KeyRange after(String key) {
        return new KeyRange(key + LOWEST, end);
    }

    /** Whether the range contains {@code key}. */
    public boolean contains(String key) {
        return from.compareTo(key) <= 0 && (end.isEmpty() || key.compareTo(end) < 0);
    }

    /** The first wanted keys of a map that are in this range, at most {@code limit}. */
    List<String> namesIn(NavigableMap<String, ?> map, Predicate<String> wanted, int limit) {
        List<String> names = new ArrayList<>();
        for (String name : map.navigableKeySet().tailSet(from, true)) {
            if (names.size() >= limit || !contains(name)) {
                break;
            }
            if (wanted.test(name)) {
                names.add(name);
            }
        }
        return names;
    }

    /** Whether the range cannot contain any key. */
    boolean isEmpty() {
        return !end.isEmpty() && from.compareTo(end) >= 0;
    }
}
