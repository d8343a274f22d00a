package dev.synod.group;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group as it was at one revision.
 *
 * @param replicas sorted by identity, so that the same replicas divide a new group in the same way
 */
public record GroupView(long revision, List<Replica> replicas) {
    /**
     * The number of shards that most replicas ask for; 0 if none does. In a tie, the number that is in use
     * stays, and otherwise the oldest replica decides. If all replicas leave, it is the number of one of
     * them.
     */
    public int shardCount() {
        int[] votes = new int[GroupSettings.SHARDS_MAX + 1];
        boolean[] isInUse = new boolean[votes.length];
        for (Replica replica : replicas) {
            votes[replica.shardCount()] += replica.isLeaving() ? 0 : 1;
            isInUse[replica.shardCount()] |= replica.usesCount();
        }
        return replicas.stream().filter(replica -> replica.shardCount() != 0)
                .max(Comparator.<Replica>comparingInt(replica -> votes[replica.shardCount()])
                        .thenComparing(replica -> isInUse[replica.shardCount()])
                        .thenComparingLong(replica -> -replica.joinRevision()))
                .map(Replica::shardCount).orElse(0);
    }

    /** Whether work may run under another number of shards than this one. */
    boolean usesOtherCount(int shardCount) {
        return replicas.stream()
                .anyMatch(replica -> replica.usesCount() && replica.shardCount() != shardCount);
    }

    /** Whether another replica with shards has ended its first wait, so that this one need not wait. */
    boolean hasStartedWithout(String id) {
        return replicas.stream().filter(other -> other.shardCount() != 0 && !other.id().equals(id))
                .anyMatch(other -> switch (other.state()) {
                    case STARTING -> false;
                    case NEW, SETTLED -> true;
                    case LEAVING -> !other.held().isEmpty();
                });
    }

    /** The replica with this id; null while the group does not have its record. */
    @Nullable
    Replica replica(String id) {
        return replicas.stream().filter(replica -> replica.hasRecord() && replica.id().equals(id)).findFirst()
                .orElse(null);
    }

    /** Whether the places are taken by replicas that joined before this one, or would have. */
    boolean isFullFor(String id) {
        Replica own = replica(id);
        long joinRevision = own == null ? Long.MAX_VALUE : own.joinRevision();
        return replicas.stream().filter(other -> other.hasRecord() && other.joinRevision() < joinRevision)
                .count() >= GroupSettings.REPLICAS_MAX;
    }
}
