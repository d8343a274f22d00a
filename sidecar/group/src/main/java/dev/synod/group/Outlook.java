package dev.synod.group;

import java.util.BitSet;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * What one view and its plan mean for one replica. It keeps nothing about the other replicas, because a
 * sidecar with many replicas of a large group would have no memory for all their views.
 */
final class Outlook {
    final long revision;
    /** The number of shards that is in force, and whether it is that of this replica. */
    final int countInForce;
    final boolean isInForce;
    final boolean usesOtherCount;
    final boolean hasGroupStarted;
    final boolean hasOwnRecord;

    // Sets of the shards of this replica's number. They are empty while another number is in force.

    /** Its locks in the view. */
    final BitSet held;
    /** The shards that it keeps or gets. */
    final BitSet planned;
    /** The shards that nobody holds, although a replica should. */
    final BitSet unclaimed;
    /** Its shards that move for the balance, and whose next owner is queued. */
    final BitSet readyToMove;
    /** The shards for which a holder that leaves should wait, because their next owner is not queued yet. */
    final BitSet lackingSuccessor;
    /** The shards without a holder at which they work. */
    final BitSet unwell;
    private final byte[] failuresElsewhere;

    Outlook(GroupView view, String id, int shardCount) {
        var plan = new Plan(view);
        Replica own = view.replica(id);
        revision = view.revision();
        countInForce = plan.shardCount();
        isInForce = countInForce == shardCount;
        usesOtherCount = view.usesOtherCount(shardCount);
        hasGroupStarted = view.hasStartedWithout(id);
        hasOwnRecord = own != null;

        int count = isInForce ? shardCount : 0;
        held = shards(count, shard -> own != null && own.held().get(shard));
        planned = shards(count, shard -> plan.goesTo(shard, id));
        unclaimed = shards(count, plan::isUnclaimed);
        readyToMove = shards(count, shard -> held.get(shard) && plan.isReadyToMove(shard));
        lackingSuccessor = shards(count, plan::lacksSuccessor);
        unwell = shards(count, shard -> !plan.isWell(shard));
        failuresElsewhere = new byte[shardCount];
        for (int shard = 0; shard < count; shard++) {
            failuresElsewhere[shard] = (byte) Math.min(plan.failuresElsewhere(shard, id), Byte.MAX_VALUE);
        }
    }

    private static BitSet shards(int count, IntPredicate belongs) {
        var shards = new BitSet();
        IntStream.range(0, count).filter(belongs).forEach(shards::set);
        return shards;
    }

    /** The number of other replicas at which the work of a shard has recently failed. */
    int failuresElsewhere(int shard) {
        return failuresElsewhere[shard];
    }
}
