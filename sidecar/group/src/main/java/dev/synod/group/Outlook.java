package dev.synod.group;

import dev.synod.claim.Standing;
import java.util.BitSet;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * What one view and its plan mean for one replica. It keeps nothing about the other replicas, because a
 * sidecar with many replicas of a large group would have no memory for all their views.
 */
final class Outlook {
    final long revision;
    /** The number of shards that is in force, its votes, and whether it is that of this replica. */
    final int countInForce;
    final int votesInForce;
    final boolean isInForce;
    /** Whether no replica asks for another number of shards. */
    final boolean isUnanimous;
    final boolean usesOtherCount;
    final boolean hasGroupStarted;
    final boolean hasOwnRecord;
    /** The standing with which the plan counts it. */
    final Standing standing;
    /** Whether it gets its whole share. */
    final boolean isPreferred;
    /** Whether it would get a shard on trial, now or in its turn. */
    final boolean canGetTrial;
    /** Whether a ready replica exists, and would hand over the shard that this one names for its trial. */
    final boolean canRetry;
    /** Whether there are more healthy shards than ready replicas. */
    final boolean hasSpareShard;
    /** The number of further shards that it can lend. */
    final int roomForGuests;

    // Sets of the shards of this replica's number. They are empty while another number is in force.

    /** Its locks in the view. */
    final BitSet held;
    /** The shards that its record in the view lends, and those that have failed according to that record. */
    final BitSet lent;
    final BitSet failed;
    /** The shards that other replicas have lent. */
    final BitSet borrowed;
    /** The shards that it keeps or gets. */
    final BitSet planned;
    /** The shards that nobody holds, although a replica should. */
    final BitSet unclaimed;
    /** Its shards that move, and whose next owner is queued. */
    final BitSet readyToMove;
    /** The shards for which a holder that leaves should wait, because their next owner is not queued yet. */
    final BitSet lackingSuccessor;
    /** The shards that have failed at another replica, which still holds them. */
    final BitSet failingElsewhere;
    /** The shards that another, ready replica holds, as far as their work there fails or succeeds. */
    final BitSet failingAtReady;
    final BitSet workingAtReady;
    private final byte[] failuresElsewhere;

    /** @param reserved see {@link Absences#reserved} */
    Outlook(GroupView view, String id, int shardCount, Map<Integer, BitSet> reserved) {
        var plan = new Plan(view, reserved);
        Replica own = view.replica(id);
        Share share = plan.shareOf(id);
        revision = view.revision();
        countInForce = plan.shardCount();
        votesInForce = view.votesFor(countInForce);
        isInForce = countInForce == shardCount;
        isUnanimous = view.replicas().stream()
                .allMatch(replica -> replica.shardCount() == shardCount || replica.shardCount() == 0);
        usesOtherCount = view.usesOtherCount(shardCount);
        hasGroupStarted = view.hasStartedWithout(id);
        hasOwnRecord = own != null;
        standing = share == null ? Standing.READY : share.standing;
        isPreferred = share != null && share.isPreferred();
        canGetTrial = shardCount != 0 && isInForce;
        canRetry = isInForce && votesInForce > 0;
        hasSpareShard = plan.healthyShards() > votesInForce;
        roomForGuests = plan.roomForGuestsOf(id);

        int count = isInForce ? shardCount : 0;
        held = shards(count, shard -> own != null && own.held().get(shard));
        lent = shards(count, shard -> share != null && share.details.lent().get(shard));
        failed = shards(count, shard -> share != null && share.hasFailed(shard));
        borrowed = shards(count, shard -> plan.isLentByOther(shard, id));
        planned = shards(count, shard -> plan.goesTo(shard, id));
        unclaimed = shards(count, plan::isUnclaimed);
        readyToMove = shards(count, shard -> held.get(shard) && plan.isReadyToMove(shard));
        lackingSuccessor = shards(count, plan::lacksSuccessor);
        failingElsewhere = shards(count, shard -> !held.get(shard) && plan.isFailing(shard));
        failingAtReady = shards(count, shard -> !held.get(shard) && plan.failsAtReadyHolder(shard));
        workingAtReady = shards(count, shard -> !held.get(shard) && plan.worksAtReadyHolder(shard));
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

    boolean hasFailuresElsewhere() {
        return IntStream.range(0, failuresElsewhere.length).anyMatch(shard -> failuresElsewhere[shard] > 0);
    }

    /** The number of other replicas at which the work of a shard has recently failed. */
    int failuresElsewhere(int shard) {
        return failuresElsewhere[shard];
    }
}
