package dev.synod.group;

import dev.synod.claim.Standing;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A group as it was at one revision.
 *
 * @param name without its namespace
 * @param replicas sorted by identity, so that the same replicas divide a new group in the same way
 */
public record GroupView(String name, long revision, List<Replica> replicas) {
    /**
     * The number of shards that is in force; 0 if no replica asks for shards.
     *
     * <ol>
     *   <li>The number of most ready replicas wins. The vote of one that has just gone still counts, for as
     *   long as the replicas with another number remember it.
     *   <li>If no replica is ready, the number of most replicas wins.
     *   <li>In a tie, the number in force stays, and otherwise the oldest replica decides.
     * </ol>
     */
    int shardCount() {
        int size = 1 + replicas.stream()
                .mapToInt(
                        replica -> Math.max(replica.shardCount(), replica.details().followed().shardCount()))
                .max().orElse(0);
        int[] ready = new int[size];
        int[] all = new int[size];
        int[] remembered = new int[size];
        boolean[] isInUse = new boolean[size];
        long[] joinRevision = new long[size];
        for (Replica replica : replicas) {
            int count = replica.shardCount();
            isInUse[count] |= replica.usesCount();
            long revision = replica.joinRevision() + 1; // a stranger has none
            joinRevision[count] =
                    joinRevision[count] == 0 ? revision : Math.min(joinRevision[count], revision);
            if (!replica.isLeaving()) {
                ready[count] += replica.isReady() ? 1 : 0;
                all[count]++;
                ReplicaDetails.Followed followed = replica.details().followed();
                remembered[followed.shardCount()] =
                        Math.max(remembered[followed.shardCount()], followed.votes());
            }
        }
        return IntStream.range(1, size).filter(count -> joinRevision[count] != 0 || remembered[count] != 0)
                .boxed()
                .max(Comparator
                        .<Integer>comparingInt(
                                count -> ready[count] + (remembered[count] > ready[count] ? 1 : 0))
                        .thenComparingInt(count -> ready[count] + remembered[count] == 0 ? all[count] : 0)
                        .thenComparing(count -> isInUse[count])
                        .thenComparing(count -> remembered[count] != 0)
                        .thenComparingLong(count -> -joinRevision[count]))
                .orElse(0);
    }

    /** The number of ready replicas that ask for this number of shards. */
    int votesFor(int shardCount) {
        return (int) replicas.stream()
                .filter(replica -> replica.shardCount() == shardCount && replica.isReady()).count();
    }

    /** Whether a replica whose identity has this hash code takes shards as all others do. */
    boolean hasBack(int identity, int shardCount) {
        return replicas.stream().anyMatch(replica -> replica.identity().hashCode() == identity
                && !replica.isLeaving()
                && (replica.details().standing() == Standing.READY || votesFor(shardCount) == 0));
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
