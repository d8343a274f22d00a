package dev.synod.faults;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.Value;
import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Makes disks slow for longer than a session lives, without any other fault, while a client at each sidecar
 * holds a lock. The leader and a quorum run and hear each other, so no lock may be lost. Not thread-safe.
 */
final class DiskTrial {
    static final String KEEPS_LOCKS = "slow disks alone cost no lock";
    static final String WAITS_FOR_SYNCS = "no write succeeds while all disks stall";

    private static final Duration LENGTH = Duration.ofSeconds(13);
    private static final String NAMESPACE = "disks";

    /** The kinds, in the order in which they take turns. */
    private enum Kind {
        ALL_STALL, LEADER_STALLS, ALL_TAKE_2_SECONDS, FOLLOWER_STALLS, ALL_TAKE_5_SECONDS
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
        List<Coordination> clients = new ArrayList<>();
        List<LockHandle> locks = new ArrayList<>();
        List<String> losses = new CopyOnWriteArrayList<>();
        try {
            for (SidecarProcess sidecar : cluster.sidecars()) {
                clients.add(Coordination.builder().endpoint(sidecar.endpoint()).namespace(NAMESPACE)
                        .connectTimeout(Await.TIMEOUT).connect());
                locks.add(clients.getLast().lock(round + "/" + sidecar).acquire(Await.TIMEOUT)
                        .onLost(loss -> losses.add("the holder at %s: %s".formatted(sidecar, loss))));
            }
            inject(kind, round, clients.getFirst());
            // The end of a session that was decided during the fault takes effect only now.
            for (Coordination client : clients) {
                cluster.await("a write after " + kind, () -> !losses.isEmpty() || writes(client));
            }
            if (losses.isEmpty() && locks.stream().allMatch(LockHandle::isHeld)) {
                results.held(KEEPS_LOCKS);
            } else {
                results.failed(KEEPS_LOCKS, "%s, %s: %s".formatted(round, kind, losses));
            }
        } finally {
            clients.forEach(Coordination::close);
        }
    }

    private void inject(Kind kind, String round, Coordination writer)
            throws IOException, InterruptedException {
        SidecarProcess leader = cluster.leader().orElse(cluster.members.getFirst());
        List<SidecarProcess> members = switch (kind) {
            case LEADER_STALLS -> List.of(leader);
            case FOLLOWER_STALLS ->
                    cluster.members.stream().filter(it -> !it.equals(leader)).limit(1).toList();
            case ALL_STALL, ALL_TAKE_2_SECONDS, ALL_TAKE_5_SECONDS -> cluster.members;
        };
        log.accept("begin %s at %s, as the only fault".formatted(kind, members));
        cluster.delaySyncs(members, switch (kind) {
            case ALL_TAKE_2_SECONDS -> Duration.ofSeconds(2);
            case ALL_TAKE_5_SECONDS -> Duration.ofSeconds(5);
            case ALL_STALL, LEADER_STALLS, FOLLOWER_STALLS -> SlowDisk.STALLED;
        });
        CompletableFuture<?> write = writer.values().putAsync("key", Value.of(round));
        Thread.sleep(LENGTH);
        // This also shows that the disks really stall.
        if (kind == Kind.ALL_STALL && write.isDone() && !write.isCompletedExceptionally()) {
            results.failed(WAITS_FOR_SYNCS, round + ": a write was acknowledged");
        } else if (kind == Kind.ALL_STALL) {
            results.held(WAITS_FOR_SYNCS);
        }
        log.accept("end " + kind);
        cluster.delaySyncs(members, Duration.ZERO);
    }

    private static boolean writes(Coordination client) {
        try {
            client.values().put("key", Value.of("after"));
            return true;
        } catch (CoordinationException e) {
            return false; // the member is still catching up
        }
    }
}
