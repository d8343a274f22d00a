package dev.synod.group;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives each shard a home.
 *
 * <ol>
 *   <li>A replica keeps the shards that it runs. It keeps the others too, unless it has no room for them, or
 *   a replica with a better rank has.
 *   <li>A shard without a home stays with its owner, or goes to the replica that had it before an outage.
 *   <li>The remaining shards go to the replicas with the best rank that have the fewest.
 *   <li>Shards move between the replicas with the best rank until their shares are even. A replica that has
 *   not settled counts, but gets none yet, so that no shard moves twice for it.
 * </ol>
 */
final class Placement {
    /** A replica, and the number of shards that it should get or, if that is negative, give away. */
    private static final class Share {
        final ReplicaRow replica;
        int change;

        Share(ReplicaRow replica) {
            this.replica = replica;
        }

        int size() {
            return replica.homes + change;
        }

        boolean hasRoom() {
            return replica.room() > change;
        }
    }

    private static final Comparator<Share> NEXT_TO_GET =
            Comparator.<Share>comparingInt(share -> share.replica.rank()).thenComparingInt(Share::size);

    private final Planning round;
    private final List<ShardRow> shards;
    private final List<Share> shares;
    /** In the order in which they get the remainder. It differs between groups, so that small ones spread. */
    private final List<Share> turns;
    /** By the id of their home, the shards that are not on trial. */
    private final TreeMap<String, List<ShardRow>> spare = new TreeMap<>();

    Placement(Planning round) {
        this.round = round;
        this.shards = round.plan.shards;
        this.shares = round.takers.stream().map(Share::new).toList();
        this.turns = new ArrayList<>(shares);
        String name = round.group.name();
        int first = name.substring(name.indexOf('/') + 1).hashCode();
        Collections.rotate(turns, -Math.floorMod(first, Math.max(1, turns.size())));
    }

    void place() {
        takeBack();
        for (ShardRow shard : shards) {
            if (shard.home == null && shard.host == null && shard.runsAt(shard.owner) && shard.owner != null
                    && shard.owner.stays()) {
                round.setHome(shard, shard.owner);
            }
        }
        // A client can lose its session again while it returns, and its earlier record stays for a TTL.
        round.takers.stream().sorted(Comparator.comparingLong(replica -> replica.joinRevision))
                .forEach(this::givePreviousShards);
        placeHomeless();
        endLoans();
        balance();
    }

    private void takeBack() {
        int[] roomByRank = new int[ReplicaRow.NO_RANK];
        round.takers.forEach(replica -> roomByRank[replica.rank()] += Math.max(0, replica.room()));
        boolean lacksRoom = shards.stream().anyMatch(shard -> shard.target() == null && !shard.isPaused);
        for (ShardRow shard : shards.reversed()) {
            if (shard.host != null && shard.host.room() < 0 && !shard.runsAt(shard.host)) {
                round.setHost(shard, null);
            }
            ReplicaRow home = shard.home;
            if (home == null || !home.takesShards() || shard.runsAt(home)) {
                continue;
            }
            int better = 0;
            while (better < home.rank() && roomByRank[better] == 0) {
                better++;
            }
            if (better < home.rank() && !shard.isReserved() && !hasLastAttempt(shard, home)) {
                roomByRank[better]--;
                round.setHome(shard, null);
            } else if (home.room() < 0 || shard.isPaused && lacksRoom && home.room() == 0) {
                round.setHome(shard, null);
            }
        }
    }

    /** A doubt can be due to an outage that has just ended, so a shard leaves only when it fails again. */
    private static boolean hasLastAttempt(ShardRow shard, ReplicaRow home) {
        return home.isReady() && home.fault == ReplicaRow.Fault.FAILS && shard.failures > 0
                && !shard.isCrashing() && shard.host == null && shard.endedMillis < home.faultMillis;
    }

    private void givePreviousShards(ReplicaRow replica) {
        if (replica.replica == null) {
            return;
        }
        replica.replica.record().settings().previous().stream().mapToObj(shards::get)
                .filter(shard -> shard.holder == null || shard.holder.isLeaving())
                .filter(shard -> shard.waiter == null && shard.failures == 0)
                .forEach(shard -> {
                    if (replica.room() > 0) {
                        round.setHome(shard, replica);
                    }
                    // Its process has not died.
                    shard.isWaiting &= shard.crashes == 0;
                    shard.crashes = 0;
                });
    }

    private void placeHomeless() {
        // If the replicas cannot take all shards, none should wait while it could run another one.
        Iterator<ShardRow> homeless = shards.stream().filter(shard -> shard.home == null)
                .sorted(Comparator.<ShardRow, Boolean>comparing(shard -> shard.isPaused)
                        .thenComparing(shard -> shard.isWaiting)
                        .thenComparing(shard -> shard.holder != null))
                .iterator();
        List<ShardRow> chosen = new ArrayList<>();
        while (homeless.hasNext()) {
            ShardRow shard = homeless.next();
            Share next = nextToGet(turns);
            if (next != null) {
                next.change++;
                chosen.add(shard);
            }
        }
        chosen.sort(Comparator.comparingInt(shard -> shard.number));
        Iterator<ShardRow> next = chosen.iterator();
        for (Share share : shares) {
            for (; share.change > 0; share.change--) {
                ShardRow shard = next.next();
                // The part of a replica that still waits for others is divided again when more have joined.
                if (!share.replica.is(ReplicaState.STARTING)) {
                    round.setHome(shard, share.replica);
                }
            }
        }
    }

    /** A shard on trial also takes room at its home. If another one lacks that room, the host keeps it. */
    private void endLoans() {
        long lacking = shards.stream().filter(shard -> shard.target() == null && !shard.isPaused).count();
        if (shares.stream().anyMatch(Share::hasRoom)) {
            return;
        }
        for (ShardRow shard : shards) {
            ReplicaRow host = shard.host;
            if (host != null && !host.equals(shard.home) && !shard.hasTrouble() && !shard.isReserved()
                    && (shard.home == null || lacking-- > 0)) {
                round.setHome(shard, host);
            }
        }
    }

    private static @Nullable Share nextToGet(List<Share> among) {
        Share next = null;
        for (Share share : among) {
            if (share.hasRoom() && (next == null || NEXT_TO_GET.compare(share, next) < 0)) {
                next = share;
            }
        }
        return next;
    }

    private void balance() {
        List<Share> preferred = turns.stream().filter(share -> round.isPreferred(share.replica)).toList();
        // A replica in doubt gets no shards, but need not keep more than its share.
        List<Share> donors = turns.reversed().stream()
                .filter(share -> round.isPreferred(share.replica) || share.replica.isReady()).toList();
        for (Share least = nextToGet(preferred); least != null; least = nextToGet(preferred)) {
            Share most = Collections.max(donors, Comparator.comparingInt(Share::size));
            if (most.size() - least.size() < 2) {
                break;
            }
            most.change--;
            least.change++;
        }
        List<Share> receivers = shares.stream().filter(share -> share.change > 0
                && share.replica.is(ReplicaState.SETTLED) && round.hasPassed(share.replica.restsMillis))
                .toList();
        if (!receivers.isEmpty()) {
            move(receivers);
        }
    }

    private void move(List<Share> receivers) {
        for (ShardRow shard : shards) {
            if (shard.home != null && shard.host == null) {
                spare.computeIfAbsent(shard.home.id, _ -> new ArrayList<>()).add(shard);
            }
        }
        for (Share receiver : receivers) {
            for (Share donor : shares) {
                if (donor.change < 0 && receiver.change > 0) {
                    move(donor, receiver);
                }
            }
        }
    }

    /** Healthy shards move as long as that makes their numbers more even, and then those with trouble. */
    private void move(Share donor, Share receiver) {
        ReplicaRow to = receiver.replica;
        List<ShardRow> from = spare.computeIfAbsent(donor.replica.id, _ -> new ArrayList<>());
        List<ShardRow> has = spare.computeIfAbsent(to.id, _ -> new ArrayList<>());
        long lead = from.stream().filter(shard -> !shard.hasTrouble()).count()
                - has.stream().filter(shard -> !shard.hasTrouble()).count();
        from.sort(Comparator.<ShardRow, Boolean>comparing(shard -> !shard.runsAt(to))
                .thenComparing(shard -> to.failed.get(shard.number))
                .thenComparing(shard -> shard.runsAt(donor.replica))
                .thenComparingInt(shard -> -shard.number));
        while (donor.change < 0 && receiver.change > 0 && !from.isEmpty()) {
            boolean movesHealthy = lead >= 2;
            ShardRow next = from.stream().filter(shard -> shard.hasTrouble() != movesHealthy).findFirst()
                    .orElse(from.getFirst());
            lead -= next.hasTrouble() ? 0 : 2;
            from.remove(next);
            has.add(next);
            round.setHome(next, to);
            donor.change++;
            receiver.change--;
        }
    }
}
