package dev.synod.group;

import java.util.BitSet;

/**
 * The shards that have failed at this replica, and work at a ready one. Its pod does not pass the probe until
 * they have worked here too. Otherwise a version that breaks most shards would try them until one works.
 */
final class Doubts {
    /** The shards that have failed here, and have since neither worked here nor failed at a ready holder. */
    private final BitSet unexplained = new BitSet();
    /** Those of them that a ready replica has run since. */
    private final BitSet doubts = new BitSet();
    private int retry = GroupLock.NO_SHARD;

    void failed(int shard) {
        unexplained.set(shard);
    }

    void succeeded(int shard) {
        unexplained.clear(shard);
        doubts.clear(shard);
    }

    /** @param recent the shards that have failed here too recently for another trial */
    void advance(Outlook now, BitSet recent) {
        unexplained.andNot(now.failingAtReady);
        doubts.or(now.workingAtReady);
        doubts.and(unexplained);
        if (!now.canRetry) {
            doubts.clear();
        }
        var due = (BitSet) doubts.clone();
        due.andNot(recent);
        if (retry == GroupLock.NO_SHARD || !due.get(retry)) {
            retry = due.stream().findFirst().orElse(GroupLock.NO_SHARD);
        }
    }

    boolean isEmpty() {
        return doubts.isEmpty();
    }

    /** The shard that it needs for its next trial; {@link GroupLock#NO_SHARD} if any will do. */
    int retry() {
        return retry;
    }
}
