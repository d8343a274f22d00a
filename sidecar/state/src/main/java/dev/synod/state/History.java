package dev.synod.state;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The history of one key: its versions, oldest first, with at most one for each revision. */
final class History {
    private final String key;
    /** Starts with space for one version, because most keys have only one. */
    private final ArrayList<Version> versions = new ArrayList<>(1);

    History(String key) {
        this.key = key;
    }

    /** The key; all other references share this string to save memory. */
    String key() {
        return key;
    }

    void add(Version version) {
        versions.add(version);
    }

    /** The newest version; null when there is none. */
    @Nullable
    Version newest() {
        return versions.isEmpty() ? null : versions.getLast();
    }

    /** The version that was current at {@code revision}; null for none. */
    @Nullable
    Version at(long revision) {
        Version newest = newest();
        if (newest == null || newest.modRevision() <= revision) {
            return newest;
        }
        int after = firstAfter(revision);
        return after == 0 ? null : versions.get(after - 1);
    }

    /**
     * Removes and returns the versions that reads at {@code revision} and later do not need: all versions
     * before the one that was current at that revision, and also that one if it is a deletion.
     */
    List<Version> compact(long revision) {
        int keptFrom = firstAfter(revision);
        if (keptFrom > 0 && !versions.get(keptFrom - 1).isDeletion()) {
            keptFrom--;
        }
        List<Version> dropped = versions.subList(0, keptFrom);
        List<Version> copy = List.copyOf(dropped);
        dropped.clear();
        versions.trimToSize();
        return copy;
    }

    List<Version> versions() {
        return versions;
    }

    /** Position of the first version after {@code revision}. */
    private int firstAfter(long revision) {
        int low = 0;
        int high = versions.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (versions.get(middle).modRevision() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
