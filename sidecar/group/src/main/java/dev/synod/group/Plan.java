package dev.synod.group;

import dev.synod.claim.Standing;
import dev.synod.group.ReplicaDetails.Health;
import dev.synod.group.ReplicaDetails.Obstacle;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PrimitiveIterator;
import java.util.TreeMap;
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
 *   <li>A shard without a holder goes to the replica that waits for it, that had it before an outage or a
 *   restart, or that starts it again after a failure. All other shards are <em>open</em>.
 *   <li>Each replica gets a quota ({@link Quotas}).
 *   <li>The open shards go to the replicas below their quota.
 *   <li>Shards move from replicas above their quota to those below it. A replica that has not settled has a
 *   quota but gets none yet, so that no shard moves twice for it.
 *   <li>A replica on trial that has got no healthy shard in these steps borrows one. It can ask for a
 *   shard that has failed there ({@link Doubt}).
 * </ol>
 *
 * <p>Replicas act at different times, so <b>carrying out a part of a plan must not change the rest</b>.
 * Therefore each step first decides how many shards each replica gets, and then hands them out in order.
 * The last step does not always keep this rule.
 */
public final class Plan {
    private final int shardCount;
    private final boolean isResharding;
    /** In the order of the view. */
    private final List<Share> shares = new ArrayList<>();
    /** In the order in which they get the remainder. It differs between groups, so that small ones spread. */
    private final List<Share> turns = new ArrayList<>();
    private final @Nullable Replica[] holders;
    private final @Nullable Share[] keepers;
    private final @Nullable Share[] waiters;
    private final @Nullable Share[] lenders;
    private final @Nullable Share[] targets;
    private final BitSet awaited = new BitSet();
    private final BitSet failed = new BitSet();
    private final BitSet crashing = new BitSet();
    /** The shards that a replica on trial gives up without waiting for a successor. */
    private final BitSet dropped = new BitSet();
    /** The shards whose holder must end its block for them, now or when their receiver has settled. */
    private final BitSet moving = new BitSet();

    public Plan(GroupView view) {
        this(view, new TreeMap<>());
    }

    /** @param reserved see {@link Absences#reserved}. The view may not show that yet */
    Plan(GroupView view, Map<Integer, BitSet> reserved) {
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
        Collections.rotate(turns, -Math.floorMod(view.name().hashCode(), Math.max(1, turns.size())));
        keepHeldShards();
        placeLentShards();
        placeAwaitedShards();
        reserve(view, reserved);
        placeWantedShards();
        Quotas.divide(turns, shardCount);
        placeOpenShards();
        balance();
        checkInvariants();
        turns.stream().filter(Share::isOnTrial).forEach(this::lendForTrial);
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
            crashing.or(share.details.crashing());
        }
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
            Share host = canHost(keepers[shard], shard) ? keepers[shard] : waiters[shard];
            if (!lender.hasFailed(shard)) {
                sendHome(shard, lender);
            } else if (host != null && canHost(host, shard)) {
                targets[shard] = host;
                host.addGuest();
            } else {
                homeless.set(shard);
            }
        }
        var hosted = new BitSet();
        homeless.stream().forEach(shard -> {
            Share host = bestHost(shard);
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

    private static boolean canHost(@Nullable Share share, int shard) {
        return share != null && !share.hasFailed(shard);
    }

    private void sendHome(int shard, Share lender) {
        targets[shard] = lender;
        lender.planned++;
        // A host at which it has failed keeps it for its backoff.
        moving.set(shard, keepers[shard] != lender && canHost(keepers[shard], shard));
    }

    /** A shard that fails everywhere tries the replicas in turn, because each remembers its failure. */
    private @Nullable Share bestHost(int shard) {
        return turns.stream().filter(share -> share.roomForGuests() > 0 && canHost(share, shard))
                .filter(share -> !isReturning(share))
                .min(Comparator.<Share, Boolean>comparing(share -> share.standing != Standing.READY)
                        .thenComparing(share -> share.details.health())
                        .thenComparing(share -> !share.replica.record().failed().isEmpty())
                        .thenComparingInt(share -> share.guests))
                .orElse(null);
    }

    /** Such a replica needs its room for its own shards. */
    private boolean isReturning(Share share) {
        int identity = share.replica.identity().hashCode();
        return share.standing == Standing.READY
                && shares.stream().anyMatch(other -> other.details.absent().contains(identity));
    }

    private void placeAwaitedShards() {
        for (int shard = 0; shard < shardCount; shard++) {
            offer(shard, waiters[shard]);
        }
    }

    /** Keeps the shards of absent replicas for them. */
    private void reserve(GroupView view, Map<Integer, BitSet> known) {
        var reserved = new TreeMap<Integer, BitSet>();
        known.forEach((identity, shards) -> reserved.put(identity, shards.get(0, shardCount)));
        for (Share share : shares) {
            List<Integer> absent = share.details.absent();
            for (int index = 0; index < absent.size(); index++) {
                reserved.computeIfAbsent(absent.get(index), _ -> new BitSet())
                        .or(share.details.reservedFor(index));
            }
        }
        reserved.keySet().stream().limit(ReplicaDetails.ABSENT_MAX).forEach(identity -> reserveFor(identity,
                Objects.requireNonNull(reserved.get(identity)), view.hasBack(identity, shardCount)));
    }

    private void reserveFor(int identity, BitSet shards, boolean isBack) {
        for (Share share : shares) {
            if (!share.isAbsent() && share.replica.identity().hashCode() == identity) {
                shards.stream().filter(shard -> share.standing == Standing.READY
                        || share.isOnTrial() && share.count == 0 && !isTroubled(shard))
                        .forEach(shard -> offer(shard, share));
            }
        }
        var free = new BitSet();
        shards.stream().filter(shard -> targets[shard] == null).forEach(free::set);
        if (!isBack && (shards.isEmpty() || !free.isEmpty())) {
            Share absent = Share.ofAbsent(shardCount, free);
            shares.add(absent);
            turns.addFirst(absent);
            free.stream().forEach(shard -> offer(shard, absent));
        }
    }

    private void placeWantedShards() {
        // A client can lose its session again while it returns, and its earlier record stays for a TTL.
        var newestFirst = Comparator.<Share>comparingLong(share -> -share.replica.joinRevision());
        for (Share share : shares.stream().sorted(newestFirst).toList()) {
            share.replica.record().settings().previous().stream().forEach(shard -> offer(shard, share));
        }
        failed.stream().filter(shard -> targets[shard] == null).forEach(shard -> {
            // A pod that is not ready leaves a shard that has failed to the others.
            List<Share> places = shares.stream()
                    .filter(share -> share.hasFailed(shard) && share.standing == Standing.READY).toList();
            if (places.size() == 1) {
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
        return failed.get(shard) || crashing.get(shard);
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

    /** The lender gets a troubled shard of the replica in exchange, because both may be at their limit. */
    private void lendForTrial(Share share) {
        int[] own = upwards().filter(shard -> targets[shard] == share).toArray();
        // A crashing shard that has just recovered would get a new backoff at its next owner.
        boolean movesTroubled = !share.details.isInCrashLoop();
        if (IntStream.of(own).anyMatch(shard -> !movesTroubled || isFairTrial(shard, share))) {
            return;
        }
        Map<String, Long> healthyById = new TreeMap<>();
        upwards().filter(shard -> !isTroubled(shard))
                .forEach(shard -> healthyById.merge(idOfTarget(shard), 1L, Long::sum));
        // A shard that it has or waits for comes first, so that the choice does not change.
        Comparator<Integer> suitability = Comparator.<Integer, Boolean>comparing(it -> isFairTrial(it, share))
                .thenComparing(it -> keepers[it] == share || waiters[it] == share)
                .thenComparing(it -> targets[it] == null || hasTaker(it))
                .thenComparing(it -> keepers[it] == null)
                .thenComparingLong(it -> healthyById.getOrDefault(idOfTarget(it), 0L))
                // A lender that loses its readiness stops a rollout, unless it is one of the old pods.
                .thenComparingLong(it -> -joinRevisionOfHolder(it));
        boolean takesAny = movesTroubled && own.length == 0 && !share.retries();
        downwards().filter(shard -> maySpare(shard) && (takesAny || isFairTrial(shard, share))).boxed()
                .max(suitability).ifPresent(shard -> {
                    if (own.length > 0) {
                        redirect(own[0], targets[shard]);
                        dropped.set(own[0], keepers[own[0]] == share);
                    }
                    redirect(shard, share);
                });
    }

    private long joinRevisionOfHolder(int shard) {
        Replica holder = holders[shard];
        return holder == null ? 0 : holder.joinRevision();
    }

    private String idOfTarget(int shard) {
        Share target = targets[shard];
        return target == null ? "" : target.replica.id();
    }

    /** Whether a failure of this shard would say something about this replica. */
    private boolean isFairTrial(int shard, Share share) {
        if (share.retries()) {
            return share.details.retry() == shard;
        }
        return keepers[shard] == share
                ? !share.stillFails(shard) && !crashing.get(shard)
                : !isTroubled(shard);
    }

    /** Replicas take turns: one on trial keeps its shard until its trial has ended. */
    private boolean maySpare(int shard) {
        Share target = targets[shard];
        return target == null || !target.isOnTrial() || target.retriesOtherThan(shard);
    }

    private void redirect(int shard, @Nullable Share target) {
        targets[shard] = target;
        moving.set(shard, keepers[shard] != null && keepers[shard] != target);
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
        if (dropped.get(shard)) {
            return true;
        }
        return moving.get(shard) && waiters[shard] != null && waiters[shard].equals(targets[shard]);
    }

    /** Whether the shard will have an owner, and nobody is in its queue. */
    boolean lacksSuccessor(int shard) {
        return hasTaker(shard) && !awaited.get(shard);
    }

    /** The number of shards whose work has neither failed nor crashed recently. */
    int healthyShards() {
        return (int) upwards().filter(shard -> !isTroubled(shard)).count();
    }

    /** Whether a replica other than this one has lent the shard. */
    boolean isLentByOther(int shard, String id) {
        Share lender = lenders[shard];
        return lender != null && !lender.replica.id().equals(id);
    }

    /** The number of further shards that this replica can lend. */
    int roomForGuestsOf(String id) {
        return shares.stream().filter(share -> !share.replica.id().equals(id) && !isReturning(share))
                .mapToInt(Share::roomForGuests).sum();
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

    /** Whether a ready replica holds the shard, and its work fails there or has ended processes. */
    boolean failsAtReadyHolder(int shard) {
        Share keeper = keepers[shard];
        return keeper != null && keeper.replica.isReady()
                && (keeper.hasFailed(shard) || crashing.get(shard));
    }

    /** Whether it works at a ready holder. A shard that fails at others may only just have arrived there. */
    boolean worksAtReadyHolder(int shard) {
        Share keeper = keepers[shard];
        if (keeper == null || !keeper.replica.isReady() || failsAtReadyHolder(shard)) {
            return false;
        }
        return !failed.get(shard) || keeper.details.health() == Health.PROVEN
                || shares.stream().noneMatch(share -> share.replica.isReady() && share.hasFailed(shard));
    }

    /** The state of a shard, for people. */
    public ShardState state(int shard) {
        Replica holder = holders[shard];
        Share target = targets[shard];
        if (holder != null) {
            if (holder.record().stuck().get(shard)) {
                return ShardState.STUCK;
            }
            if (holder.details().crashing().get(shard)) {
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
