package dev.synod.state;

import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;

/**
 * Remembers the deletions that compaction has removed. A key that still exists shows its last change itself.
 * So a member can tell that a range is unchanged since a compacted revision, and a neighbour that shortens
 * the common history causes no conflict.
 *
 * <p>This is not replicated, and differs between members. Only reads may depend on it, and no command.
 */
final class CompactedDeletions {
    /** With the longest keys, they take about 400 KB. */
    static final int KEYS_MAX = 1_024;

    /** The last deletion of each key. One entry for the empty key stands for all keys of its namespace. */
    private final TreeMap<String, TreeMap<String, Long>> byNamespace = new TreeMap<>();
    private int keys;
    /** Any key may have been deleted up to this revision. */
    private long forgotten;

    /** Call it in the order of the revisions. */
    void add(String key, long revision) {
        if (keys == KEYS_MAX) {
            shrink(revision);
        }
        if (byNamespace.computeIfAbsent(Footprint.namespaceOf(key), _ -> new TreeMap<>())
                .put(key, revision) == null) {
            keys++;
        }
    }

    /** Only the namespace with most deletions loses its details. */
    private void shrink(long revision) {
        Map<String, Long> largest = Collections.max(byNamespace.values(), Comparator.comparingInt(Map::size));
        if (largest.size() <= 2) {
            forgetUpTo(revision);
        } else {
            keys -= largest.size() - 1;
            largest.clear();
            largest.put("", revision);
        }
    }

    void forgetUpTo(long revision) {
        byNamespace.clear();
        keys = 0;
        forgotten = revision;
    }

    /** Whether a key of the range, which lies in one namespace, may have been deleted after a revision. */
    boolean mayHaveAnyAfter(KeyRange range, long since) {
        TreeMap<String, Long> known = byNamespace.get(Footprint.namespaceOf(range.from()));
        return since < forgotten || known != null && (known.getOrDefault("", 0L) > since
                || !range.namesIn(known, key -> known.getOrDefault(key, 0L) > since, 1).isEmpty());
    }
}
