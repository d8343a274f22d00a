package dev.synod.group;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The next owner of each shard, as a pure function of one view. Each replica computes the whole plan, and
 * carries out its own part. Only locks grant shards, so a wrong plan cannot give a shard two owners.
 *
 * <ol>
 *   <li>A shard stays with its holder, unless that replica leaves. All other shards are <em>open</em>.
 *   <li>An open shard goes to the replica that already waits for it, or to the one that had it before an
 *   outage. If it has failed somewhere, it goes to a replica at which it has not.
 *   <li>The other open shards go to the replicas with the fewest.
 *   <li>Shards move from the replica with the most to the one with the fewest, until they differ by one. A
 *   replica that has not settled is counted but gets none yet, so that no shard moves twice for it.
 *   <li>A shard that has failed at its holder gets a successor, which waits until the holder lets go.
 * </ol>
 *
 * <p>Replicas act at different times, so <b>carrying out a part of a plan must not change the rest</b>.
 * Therefore steps 3 and 4 first decide how many shards each replica gets, with ties in the order of the view,
 * and then hand out the shards in their order.
 *
 * <p>A failure must not move other shards. So a replica counts a shard that has failed there as its own, even
 * when another one holds it, and no replica has too many shards because of one that has failed anywhere. For
 * the same reason, a replica at which everything fails does not collect more than its share.
 */
public final class Plan {
    /** A replica that takes shards, and what the plan has given to it so far. */
    private static final class Share {
        final Replica replica;
        /** The shards that it must be able to hold. */
        int planned;
        /** Those shards and the ones that have failed there. */
        int load;
        /** Its shards that have failed nowhere. */
        int healthy;
        /** The healthy shards that it holds, and that no move has been planned for. */
        int movable;
        /** The number of shards that it still gets in the current step; negative if it gives some away. */
        int due;

        Share(Replica replica) {
            this.replica = replica;
            this.load = replica.record().failed().cardinality();
        }

        boolean hasCapacity() {
            return planned < replica.record().settings().capacity();
        }

        boolean hasFailures() {
            return !replica.record().failed().isEmpty();
        }

        boolean hasFailed(int shard) {
            return replica.record().failed().get(shard);
        }
    }

    private final int shardCount;
    private final boolean isResharding;
    private final List<Share> shares = new ArrayList<>();
    private final @Nullable Replica[] holders;
    private final @Nullable Share[] keepers;
    private final @Nullable Share[] waiters;
    private final @Nullable Share[] targets;
    private final BitSet awaited = new BitSet();
    private final BitSet failed = new BitSet();
    /** The shards that step 4 moves, now or when their receiver has settled. */
    private final BitSet balancing = new BitSet();

    public Plan(GroupView view) {
        shardCount = view.shardCount();
        isResharding = view.usesOtherCount(shardCount);
        holders = new Replica[shardCount];
        keepers = new Share[shardCount];
        waiters = new Share[shardCount];
        targets = new Share[shardCount];
        view.replicas().stream().filter(replica -> replica.shardCount() == shardCount).forEach(this::add);
        keepHeldShards();
        placeWantedShards();
        placeOpenShards();
        balance();
        chooseSuccessors();
    }

    private void add(Replica replica) {
        replica.held().stream().forEach(shard -> holders[shard] = replica);
        awaited.or(replica.awaited());
        if (!replica.isLeaving()) {
            var share = new Share(replica);
            shares.add(share);
            replica.held().stream().forEach(shard -> keepers[shard] = share);
            replica.awaited().stream().forEach(shard -> waiters[shard] = share);
            failed.or(replica.record().failed());
        }
    }

    // ---- steps --------------------------------------------------------------------------------------------

    private void keepHeldShards() {
        for (int shard = 0; shard < shardCount; shard++) {
            Share keeper = keepers[shard];
            if (keeper != null) {
                assign(shard, keeper);
                keeper.movable += failed.get(shard) ? 0 : 1;
            }
        }
    }

    private void placeWantedShards() {
        for (int shard = 0; shard < shardCount; shard++) {
            offer(shard, waiters[shard]);
        }
        // A client can lose its session again while it returns, and its earlier record stays for a TTL.
        var newestFirst = Comparator.<Share>comparingLong(share -> -share.replica.joinRevision());
        for (Share share : shares.stream().sorted(newestFirst).toList()) {
            share.replica.record().settings().previous().stream().forEach(shard -> offer(shard, share));
        }
        failed.stream().filter(shard -> targets[shard] == null)
                .forEach(shard -> offer(shard, bestFor(shard, share -> true)));
    }

    private void offer(int shard, @Nullable Share share) {
        if (targets[shard] == null && share != null && share.hasCapacity()) {
            assign(shard, share);
        }
    }

    private void assign(int shard, Share share) {
        targets[shard] = share;
        share.planned++;
        share.load += share.hasFailed(shard) ? 0 : 1;
        share.healthy += failed.get(shard) ? 0 : 1;
    }

    private void placeOpenShards() {
        var chosen = new BitSet();
        // If the replicas cannot take all shards, none should wait for a block to end while others are free.
        chooseOpenShards(chosen, shard -> holders[shard] == null);
        chooseOpenShards(chosen, shard -> holders[shard] != null);
        PrimitiveIterator.OfInt open = chosen.stream().iterator();
        for (Share receiver : shares) {
            for (; receiver.due > 0; receiver.due--) {
                targets[open.nextInt()] = receiver;
            }
        }
    }

    private void chooseOpenShards(BitSet chosen, IntPredicate isCandidate) {
        for (int shard = 0; shard < shardCount; shard++) {
            if (targets[shard] == null && isCandidate.test(shard)) {
                Share receiver = withFewest();
                if (receiver != null) {
                    chosen.set(shard);
                    count(receiver, 1);
                }
            }
        }
    }

    private void balance() {
        while (true) {
            Share receiver = withFewest();
            Share donor = withMost();
            if (receiver == null || donor == null || donor.healthy - receiver.load <= 1) {
                break;
            }
            count(receiver, 1);
            count(donor, -1);
            donor.movable--;
        }
        // The block of a shard with a waiter may have been signalled already.
        for (int shard = 0; shard < shardCount; shard++) {
            Share waiter = waiters[shard];
            if (waiter != null && waiter.due > 0 && mayGiveAway(shard)) {
                move(shard, waiter);
            }
        }
        int shard = shardCount - 1;
        for (Share receiver : shares) {
            for (; receiver.due > 0 && shard >= 0; shard--) {
                if (mayGiveAway(shard)) {
                    move(shard, receiver);
                }
            }
        }
    }

    private static void count(Share share, int change) {
        share.planned += change;
        share.load += change;
        share.healthy += change;
        share.due += change;
    }

    private boolean mayGiveAway(int shard) {
        Share keeper = keepers[shard];
        return keeper != null && keeper.due < 0 && !failed.get(shard) && !balancing.get(shard);
    }

    private void move(int shard, Share receiver) {
        Objects.requireNonNull(keepers[shard]).due++;
        receiver.due--;
        balancing.set(shard);
        if (receiver.replica.state() == ReplicaState.SETTLED) {
            targets[shard] = receiver;
        }
    }

    private void chooseSuccessors() {
        failed.stream().forEach(shard -> {
            Share keeper = keepers[shard];
            if (keeper == null || !keeper.hasFailed(shard)) {
                return;
            }
            Share waiter = waiters[shard];
            // If all work fails, the replica that notices it last must not keep all that it has queued for.
            boolean stays = waiter != null && waiter.hasCapacity() && !waiter.hasFailures();
            Share successor = stays ? waiter : successorOf(keeper, shard);
            if (successor != null) {
                assign(shard, successor);
            }
        });
    }

    /** A shard that has failed everywhere visits the replicas in turn, because one of them may recover. */
    private @Nullable Share successorOf(Share keeper, int shard) {
        Share untried = bestFor(shard, share -> !share.hasFailed(shard));
        int position = shares.indexOf(keeper);
        for (int step = 1; untried == null && step < shares.size(); step++) {
            Share next = shares.get((position + step) % shares.size());
            if (next.hasCapacity()) {
                return next;
            }
        }
        return untried;
    }

    /** The replica at which a shard that has failed is most likely to work. */
    private @Nullable Share bestFor(int shard, Predicate<Share> isAllowed) {
        return shares.stream().filter(isAllowed.and(Share::hasCapacity))
                .min(Comparator.<Share, Boolean>comparing(share -> share.hasFailed(shard))
                        .thenComparing(Share::hasFailures)
                        .thenComparingInt(share -> share.load))
                .orElse(null);
    }

    private @Nullable Share withFewest() {
        Share found = null;
        for (Share share : shares) {
            if (share.hasCapacity() && (found == null || share.load < found.load)) {
                found = share;
            }
        }
        return found;
    }

    private @Nullable Share withMost() {
        Share found = null;
        for (Share share : shares) {
            if (share.movable > 0 && (found == null || share.healthy > found.healthy)) {
                found = share;
            }
        }
        return found;
    }

    // ---- the result ---------------------------------------------------------------------------------------

    /** The number of shards that is in force. */
    public int shardCount() {
        return shardCount;
    }

    /** Whether this replica keeps or gets the shard. */
    boolean goesTo(int shard, String id) {
        Share target = targets[shard];
        return target != null && target.replica.id().equals(id);
    }

    /** Whether nobody holds the shard, although a replica should. */
    boolean isUnclaimed(int shard) {
        return holders[shard] == null && targets[shard] != null;
    }

    /** Whether the shard moves for the balance, and its next owner is the first in the queue. */
    boolean isReadyToMove(int shard) {
        return balancing.get(shard) && waiters[shard] != null && waiters[shard].equals(targets[shard]);
    }

    /** Whether the shard will have an owner, and nobody is in its queue. */
    boolean lacksSuccessor(int shard) {
        return targets[shard] != null && !awaited.get(shard);
    }

    /** The number of replicas at which the work of a shard has recently failed, except for one. */
    int failuresElsewhere(int shard, String id) {
        if (!failed.get(shard)) {
            return 0;
        }
        return (int) shares.stream().filter(share -> share.hasFailed(shard) && !share.replica.id().equals(id))
                .count();
    }

    /** Whether the shard has a holder at which it has not failed. */
    boolean isWell(int shard) {
        Replica holder = holders[shard];
        return holder != null && !holder.record().failed().get(shard);
    }

    /** The state of a shard, for people. */
    public ShardState state(int shard) {
        Replica holder = holders[shard];
        Share target = targets[shard];
        if (holder != null) {
            if (holder.record().stuck().get(shard)) {
                return ShardState.STUCK;
            }
            if (!isWell(shard)) {
                return ShardState.FAILING;
            }
            return awaited.get(shard) ? ShardState.MOVING : ShardState.RUNNING;
        }
        if (target == null) {
            return ShardState.NO_CAPACITY;
        }
        if (isResharding) {
            return ShardState.RESHARDING;
        }
        return target.replica.state() == ReplicaState.STARTING ? ShardState.STARTING : ShardState.UNCLAIMED;
    }
}
