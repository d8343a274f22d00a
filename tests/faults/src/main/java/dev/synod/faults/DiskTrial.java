package dev.synod.faults;

import dev.synod.client.Coordination;
import dev.synod.client.Value;
import dev.synod.launcher.Distribution;
import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Makes disks slow for longer than a session lives, while a client at each sidecar holds a lock. Some kinds
 * also pause or kill the leader. No lock may be lost at a member that runs. Not thread-safe.
 */
final class DiskTrial {
    static final String KEEPS_LOCKS = "slow disks cost no lock";
    static final String WAITS_FOR_SYNCS = "no write succeeds while all disks stall";

    private static final Duration LENGTH = Duration.ofSeconds(13);
    private static final Duration PAUSE = Duration.ofMillis(700);

    /** The kinds, in the order in which they take turns. */
    private enum Kind {
        ALL_STALL_AND_LEADER_PAUSES,
        ALL_TAKE_1500_MILLIS_AND_LEADER_DIES,
        ALL_TAKE_2_SECONDS,
        FOLLOWER_STALLS_AND_OTHERS_TAKE_4_SECONDS,
        ALL_TAKE_5_SECONDS
    }

    private final Cluster cluster;
    private final Results results;
    private final Consumer<String> log;
    private int turn;

    DiskTrial(Cluster cluster, Results results, Consumer<String> log) {
        this.cluster = cluster;
        this.results = results;
        this.log = log;
    }

    /** Runs the next kind. No other fault may be active. */
    void run(String round) throws IOException, InterruptedException {
        Kind kind = Kind.values()[turn++ % Kind.values().length];
        SidecarProcess leader = cluster.leader().orElse(cluster.members.getFirst());
        boolean kills = kind == Kind.ALL_TAKE_1500_MILLIS_AND_LEADER_DIES;
        try (var holders = new Holders(round)) {
            // An agent may use the leader, and its move would need more syncs than the TTL allows.
            for (SidecarProcess sidecar : kills ? cluster.membersExcept(leader) : cluster.sidecars()) {
                holders.holdAt(sidecar);
            }
            Coordination writer = holders.connect(cluster.membersExcept(leader).getLast());
            log.accept("begin %s; the leader is %s".formatted(kind, leader));
            inject(kind, leader);
            CompletableFuture<?> write = writer.values().putAsync("key", Value.of(round));
            Thread.sleep(LENGTH);
            if (kind == Kind.ALL_STALL_AND_LEADER_PAUSES) { // this also shows that the disks really stall
                results.check(WAITS_FOR_SYNCS, !write.isDone() || write.isCompletedExceptionally(),
                        round + ": a write was acknowledged");
            }
            log.accept("end " + kind);
            cluster.delaySyncs(cluster.members, Duration.ZERO);
            if (kills) {
                leader.start(new Distribution.Start.Shipped());
                cluster.awaitStarted();
            }
            holders.awaitWrites(cluster);
            holders.checkKept(results, KEEPS_LOCKS, round + ", " + kind);
        }
    }

    private void inject(Kind kind, SidecarProcess leader) throws IOException, InterruptedException {
        switch (kind) {
            case ALL_STALL_AND_LEADER_PAUSES -> {
                cluster.delaySyncs(cluster.members, SlowDisk.STALLED);
                Injector.signal(leader, "STOP");
                Thread.sleep(PAUSE);
                Injector.signal(leader, "CONT");
            }
            case ALL_TAKE_1500_MILLIS_AND_LEADER_DIES -> {
                cluster.delaySyncs(cluster.members, Duration.ofMillis(1_500));
                leader.kill();
            }
            case ALL_TAKE_2_SECONDS -> cluster.delaySyncs(cluster.members, Duration.ofSeconds(2));
            case FOLLOWER_STALLS_AND_OTHERS_TAKE_4_SECONDS -> {
                cluster.delaySyncs(cluster.members, Duration.ofSeconds(4));
                cluster.delaySyncs(cluster.membersExcept(leader).subList(0, 1), SlowDisk.STALLED);
            }
            case ALL_TAKE_5_SECONDS -> cluster.delaySyncs(cluster.members, Duration.ofSeconds(5));
        }
    }
}
