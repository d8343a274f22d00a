package dev.synod.group;

import dev.synod.claim.Standing;
import dev.synod.group.ReplicaDetails.Obstacle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The next owner of each shard, as a pure function of one view. Each replica computes the whole plan, and
 * carries out its own part. Only locks grant shards, so a wrong plan cannot give a shard two owners.
 *
 * <ol>
 *   <li>A shard stays with its holder, unless that replica leaves.
 *   <li>A replica lends the shards that keep failing there ({@link Failures}). They go to replicas whose work
 *   succeeds, and still count for the lender. So a failure moves no other shard.
 *   <li>A shard without a holder goes to the replica that waits for it, that had it before an outage, or that
 *   starts it again after a failure. All other shards are <em>open</em>.
 *   <li>Each replica gets a quota ({@link Quotas}).
 *   <li>The open shards go to the replicas below their quota.
 *   <li>Shards move from replicas above their quota to those below it. A replica that has not settled has a
 *   quota but gets none yet, so that no shard moves twice for it.
 * </ol>
 *
 * <p>Replicas act at different times, so <b>carrying out a part of a plan must not change the rest</b>.
 * Therefore each step first decides how many shards each replica gets, and then hands them out in order.
 */
public final class Plan {
    private final int shardCount;
    private final boolean isResharding;
    /** In the order of the view. */
    private final List<Share> shares = new ArrayList<>();
    /** In the order in which they get odd shards. It differs between groups, so that small ones spread. */
    private final List<Share> turns = new ArrayList<>();
    private final @Nullable Replica[] holders;
    private final @Nullable Share[] keepers;
    private final @Nullable Share[] waiters;
    private final @Nullable Share[] lenders;
    private final @Nullable Share[] targets;
    private final BitSet awaited = new BitSet();
    private final BitSet failed = new BitSet();
    /** The shards whose holder must end its block for them, now or when their receiver has settled. */
    private final BitSet moving = new BitSet();

    public Plan(GroupView view) {
        this(view, List.of());
    }

    /** @param absent identities for which the caller waits, although the view may not show that yet */
    Plan(GroupView seen, List<Integer> absent) {
        GroupView view = seen.agreed();
        shardCount = view.shardCount();
        holders = new Replica[shardCount];
        keepers = new Share[shardCount];
        waiters = new Share[shardCount];
        lenders = new Share[shardCount];
        targets = new Share[shardCount];
        List<Replica> replicas =
                view.replicas().stream().filter(replica -> replica.shardCount() == shardCount).toList();
        isResharding = view.usesOtherCount(shardCount) || replicas.isEmpty();
        boolean isAnyReady = view.votesFor(shardCount) > 0;
        replicas.forEach(replica -> add(replica, isAnyReady));
        turns.addAll(shares);
        if (seen.hasDetails()) {
            Collections.rotate(turns, -Math.floorMod(view.name().hashCode(), Math.max(1, turns.size())));
            addAbsent(view, replicas, absent);
        }
        keepHeldShards();
        placeLentShards();
        placeWantedShards();
        Quotas.divide(turns, shardCount);
        placeOpenShards();
        balance();
        checkInvariants();
    }

    private void add(Replica replica, boolean isAnyReady) {
        replica.held().stream().forEach(shard -> holders[shard] = replica);
        awaited.or(replica.awaited());
        if (!replica.isLeaving()) {
            var share = new Share(replica, isAnyReady);
            shares.add(share);
            replica.held().stream().forEach(shard -> keepers[shard] = share);
            replica.awaited().stream().forEach(shard -> waiters[shard] = share);
            share.details.lent().stream().filter(shard -> lenders[shard] == null)
                    .forEach(shard -> lenders[shard] = share);
            failed.or(replica.record().failed());
        }
    }

    private void addAbsent(GroupView view, List<Replica> replicas, List<Integer> known) {
        var identities = new TreeSet<>(known);
        for (Replica replica : replicas) {
            if (!replica.isLeaving()) {
                identities.addAll(replica.details().absent());
            } else if (replica.isExpectedBack()) {
                identities.add(replica.identity().hashCode());
            }
        }
        identities.stream().limit(ReplicaDetails.ABSENT_MAX)
                .filter(identity -> !view.hasBack(identity, shardCount)).forEach(identity -> {
                    Share share = Share.ofAbsent(shardCount);
                    shares.add(share);
                    turns.addFirst(share);
                });
        // A replica on trial gets the odd shard that waits for it. Otherwise its probe passes without work.
        turns.sort(Comparator.comparing(share -> share.standing != Standing.ON_TRIAL
                || !identities.contains(share.replica.identity().hashCode())));
    }

    // ---- steps --------------------------------------------------------------------------------------------

    private void keepHeldShards() {
        for (int shard = 0; shard < shardCount; shard++) {
            Share keeper = keepers[shard];
            Share lender = lenders[shard];
            if (lender != null) {
                lender.count++;
                lender.lent++;
            } else if (keeper != null) {
                targets[shard] = keeper;
                keeper.add(1);
            }
        }
    }

    private void placeLentShards() {
        var homeless = new BitSet();
        for (int shard = 0; shard < shardCount; shard++) {
            Share lender = lenders[shard];
            if (lender == null) {
                continue;
            }
            Share keeper = keepers[shard];
            Share host = keeper == null || keeper == lender ? waiters[shard] : keeper;
            if (!lender.hasFailed(shard)) {
                sendHome(shard, lender);
            } else if (host != null && host != lender) {
                targets[shard] = host;
                host.addGuest();
            } else {
                homeless.set(shard);
            }
        }
        var hosted = new BitSet();
        homeless.stream().forEach(shard -> {
            Share host = bestHost();
            if (host == null) {
                sendHome(shard, Objects.requireNonNull(lenders[shard]));
            } else {
                hosted.set(shard);
                host.addGuest();
                host.due++;
            }
        });
        handOut(hosted);
    }

    private void sendHome(int shard, Share lender) {
        targets[shard] = lender;
        lender.planned++;
        moving.set(shard, keepers[shard] != null && keepers[shard] != lender);
    }

    /** A shard that fails everywhere tries the replicas in turn, because each remembers its failure. */
    private @Nullable Share bestHost() {
        return turns.stream().filter(share -> share.roomForGuests() > 0)
                .min(Comparator.<Share, Boolean>comparing(share -> !share.replica.record().failed().isEmpty())
                        .thenComparingInt(share -> share.guests))
                .orElse(null);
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
        failed.stream().filter(shard -> targets[shard] == null).forEach(shard -> {
            List<Share> places = shares.stream().filter(share -> share.hasFailed(shard)).toList();
            if (places.size() == 1 && places.getFirst().mayRestart()) {
                offer(shard, places.getFirst());
            }
        });
    }

    private void offer(int shard, @Nullable Share share) {
        if (targets[shard] == null && share != null && share.room() > 0) {
            targets[shard] = share;
            share.add(1);
        }
    }

    private void placeOpenShards() {
        // If the replicas cannot take all shards, none should wait for a block to end while others are free.
        PrimitiveIterator.OfInt open = IntStream
                .concat(upwards().filter(shard -> holders[shard] == null),
                        upwards().filter(shard -> holders[shard] != null))
                .filter(shard -> targets[shard] == null).iterator();
        var chosen = new BitSet();
        for (Share receiver : shares) {
            for (; receiver.count < receiver.quota && open.hasNext(); receiver.due++) {
                chosen.set(open.nextInt());
                receiver.add(1);
            }
        }
        handOut(chosen);
    }

    private void handOut(BitSet shards) {
        PrimitiveIterator.OfInt next = shards.stream().iterator();
        for (Share receiver : shares) {
            for (; receiver.due > 0; receiver.due--) {
                targets[next.nextInt()] = receiver;
            }
        }
    }

    private void balance() {
        // The block of a shard with a waiter may have been signalled already.
        for (int shard = 0; shard < shardCount; shard++) {
            Share waiter = waiters[shard];
            if (waiter != null && waiter.count < waiter.quota && mayGiveAway(shard)) {
                move(shard, waiter);
            }
        }
        // Troubled shards come last, so that the trial of a new version does not fail because of them.
        PrimitiveIterator.OfInt next = IntStream
                .concat(downwards().filter(shard -> !isTroubled(shard)), downwards().filter(this::isTroubled))
                .iterator();
        for (Share receiver : shares) {
            while (receiver.count < receiver.quota && next.hasNext()) {
                int shard = next.nextInt();
                if (mayGiveAway(shard)) {
                    move(shard, receiver);
                }
            }
        }
    }

    private IntStream upwards() {
        return IntStream.range(0, shardCount);
    }

    private IntStream downwards() {
        return upwards().map(index -> shardCount - 1 - index);
    }

    private boolean isTroubled(int shard) {
        Share keeper = keepers[shard];
        return failed.get(shard) || keeper != null && keeper.details.suspects().get(shard);
    }

    private boolean mayGiveAway(int shard) {
        Share keeper = keepers[shard];
        return keeper != null && keeper.count > keeper.quota && lenders[shard] == null && !moving.get(shard);
    }

    private void move(int shard, Share receiver) {
        Objects.requireNonNull(keepers[shard]).add(-1);
        receiver.add(1);
        moving.set(shard);
        if (receiver.takesFromOthers()) {
            targets[shard] = receiver;
        }
    }

    private void checkInvariants() {
        long placed = upwards().filter(shard -> targets[shard] != null).count();
        if (shares.stream().mapToInt(share -> share.count).sum() != placed) {
            throw new IllegalStateException(
                    "the shares of a plan do not add up to its " + placed + " shards");
        }
        if (placed < shardCount && shares.stream().anyMatch(share -> share.room() > 0)) {
            throw new IllegalStateException("a plan leaves shards out, although a replica has room");
        }
    }

    // ---- the result ---------------------------------------------------------------------------------------

    /** The number of shards that is in force. */
    public int shardCount() {
        return shardCount;
    }

    /** Null if this replica takes no shards. */
    @Nullable
    Share shareOf(String id) {
        return shares.stream().filter(share -> share.replica.id().equals(id)).findFirst().orElse(null);
    }

    /** Whether this replica keeps or gets the shard. */
    boolean goesTo(int shard, String id) {
        Share target = targets[shard];
        return target != null && target.replica.id().equals(id);
    }

    private boolean hasTaker(int shard) {
        Share target = targets[shard];
        return target != null && !target.isAbsent();
    }

    /** Whether nobody holds the shard, although a replica should. */
    boolean isUnclaimed(int shard) {
        return holders[shard] == null && hasTaker(shard);
    }

    /** Whether the block of the shard must end, because its next owner is the first in the queue. */
    boolean isReadyToMove(int shard) {
        return moving.get(shard) && waiters[shard] != null && waiters[shard].equals(targets[shard]);
    }

    /** Whether the shard will have an owner, and nobody is in its queue. */
    boolean lacksSuccessor(int shard) {
        return hasTaker(shard) && !awaited.get(shard);
    }

    /** Whether a replica other than this one has lent the shard. */
    boolean isLentByOther(int shard, String id) {
        Share lender = lenders[shard];
        return lender != null && !lender.replica.id().equals(id);
    }

    /** The number of further shards that this replica can lend. */
    int roomForGuestsOf(String id) {
        return shares.stream().filter(share -> !share.replica.id().equals(id)).mapToInt(Share::roomForGuests)
                .sum();
    }

    /** The number of replicas at which the work of a shard has recently failed, except for one. */
    int failuresElsewhere(int shard, String id) {
        if (!failed.get(shard)) {
            return 0;
        }
        return (int) shares.stream().filter(share -> share.hasFailed(shard) && !share.replica.id().equals(id))
                .count();
    }

    /** Whether the work of the shard has recently failed at its holder. */
    boolean isFailing(int shard) {
        Replica holder = holders[shard];
        return holder != null && holder.record().failed().get(shard);
    }

    /** The state of a shard, for people. */
    public ShardState state(int shard) {
        Replica holder = holders[shard];
        Share target = targets[shard];
        if (holder != null) {
            if (holder.record().stuck().get(shard)) {
                return ShardState.STUCK;
            }
            if (holder.details().suspects().get(shard) && holder.details().crashes() >= Crashes.PAUSE_FROM) {
                return ShardState.CRASHING;
            }
            if (isFailing(shard)) {
                return ShardState.FAILING;
            }
            return awaited.get(shard) ? ShardState.MOVING : ShardState.RUNNING;
        }
        if (isResharding && (target != null || shares.isEmpty())) {
            return ShardState.RESHARDING;
        }
        if (target == null) {
            boolean isHindered = shares.stream().anyMatch(share -> share.details.obstacle() != Obstacle.NONE);
            return isHindered ? ShardState.UNCLAIMED : ShardState.NO_CAPACITY;
        }
        return target.isAbsent() || target.replica.state() == ReplicaState.STARTING
                ? ShardState.STARTING
                : ShardState.UNCLAIMED;
    }
}
