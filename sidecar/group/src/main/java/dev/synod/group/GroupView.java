package dev.synod.group;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group as its replicas see it at one revision.
 *
 * @param name without its namespace
 * @param replicas sorted by identity, so that the same replicas divide a new group in the same way
 */
public record GroupView(String name, long revision, List<Replica> replicas, Assignment assignment) {
    /** Whether work may run under another number of shards than this one. */
    static boolean usesOtherCount(List<Replica> replicas, int shardCount) {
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
