package dev.synod.claim;

import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The order in which all clients acquire a set of locks. A client waits only for a lock that comes after all
 * that it holds, so no waits form a cycle. Each queue is served in order, so no client starves.
 *
 * <p>The order must never change, because programs of different releases wait for each other.
 */
public final class LockOrder {
    /** This number of the longest names fits into one message of the stream {@code Hold}. */
    public static final int LOCKS_MAX = 16;

    private LockOrder() {}

    /**
     * Returns each name once, in the order of the bytes of their stored forms. Valid names have only ASCII.
     *
     * @param stored gives a name with its namespace, so that clients of all namespaces have the same order
     * @throws IllegalArgumentException if there are no names, too many, or two forms of one name
     */
    public static List<String> of(Collection<String> names, UnaryOperator<String> stored) {
        var sorted = new TreeMap<String, String>();
        for (String name : names) {
            String other = sorted.put(stored.apply(name), name);
            if (other != null && !other.equals(name)) {
                throw new IllegalArgumentException(
                        "the set has the same lock as %s and as %s; remove one".formatted(other, name));
            }
        }
        if (sorted.isEmpty() || sorted.size() > LOCKS_MAX) {
            throw new IllegalArgumentException(
                    "the set of locks has %s names; allowed: 1 to %s".formatted(sorted.size(), LOCKS_MAX));
        }
        return List.copyOf(sorted.values());
    }
}
