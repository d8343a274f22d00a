package dev.synod.claim;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Keeps the numbers of crashes that a replica has counted until it has restarted. Otherwise a shard that ends
 * all replicas of its group would never get a backoff. Not thread-safe.
 */
public final class CrashCounts {
    private static final int REPLICAS_MAX = 64;

    private final TreeMap<String, byte[]> byReplica = new TreeMap<>();
    private final ArrayDeque<String> byAge = new ArrayDeque<>();

    CrashCounts() {}

    /** Keeps a count for each shard, and forgets the oldest replica if there are too many. */
    public void put(String replica, byte[] counts) {
        if (byReplica.put(replica, counts) == null) {
            byAge.add(replica);
        }
        if (byReplica.size() > REPLICAS_MAX) {
            byReplica.remove(byAge.remove());
        }
    }

    /** Removes the counts of a replica, and returns them; empty if there are none. */
    public byte[] take(String replica) {
        byAge.remove(replica);
        return Objects.requireNonNullElse(byReplica.remove(replica), new byte[0]);
    }
}
