package dev.synod.claim;

import java.util.LinkedHashMap;
import java.util.Objects;

/**
 * Keeps the numbers of crashes that a replica has counted until it has restarted. Otherwise a shard that ends
 * all replicas of its group would never get a backoff. Not thread-safe.
 */
public final class CrashCounts {
    private static final int REPLICAS_MAX = 64;

    private final LinkedHashMap<String, byte[]> byReplica = new LinkedHashMap<>();

    CrashCounts() {}

    /** Keeps a count for each shard, and forgets the oldest replica if there are too many. */
    public void put(String replica, byte[] counts) {
        byReplica.put(replica, counts);
        if (byReplica.size() > REPLICAS_MAX) {
            byReplica.remove(byReplica.keySet().iterator().next());
        }
    }

    /** Removes the counts of a replica, and returns them; empty if there are none. */
    public byte[] take(String replica) {
        return Objects.requireNonNullElse(byReplica.remove(replica), new byte[0]);
    }
}
