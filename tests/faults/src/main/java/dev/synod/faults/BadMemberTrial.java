package dev.synod.faults;

import dev.synod.client.Coordination;
import dev.synod.client.LockHandle;
import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Hangs the disk of one member until clients beside it have stopped blocking the others: one releases a lock,
 * one is granted a lock, and one has its lock broken. Not thread-safe.
 */
final class BadMemberTrial {
    private static final String BLOCKS_NOBODY = "one hung disk blocks no lock";

    private final Cluster cluster;
    private final Results results;
    private final Consumer<String> log;
    private int turn;

    BadMemberTrial(Cluster cluster, Results results, Consumer<String> log) {
        this.cluster = cluster;
        this.results = results;
        this.log = log;
    }

    /** The leader and a follower take turns. Applications must be writing, and no other fault be active. */
    void run(String round) throws IOException, InterruptedException {
        SidecarProcess leader = cluster.leader().orElse(cluster.members.getFirst());
        SidecarProcess bad = turn++ % 2 == 0 ? leader : cluster.membersExcept(leader).getFirst();
        SidecarProcess good = cluster.membersExcept(bad).getFirst();
        try (var holders = new Holders(round)) {
            for (SidecarProcess sidecar : cluster.sidecars()) {
                holders.holdAt(sidecar);
            }
            Coordination rival = holders.connect(good);
            LockHandle released = holders.connect(bad).lock("released").acquire(Await.TIMEOUT);
            LockHandle broken = holders.connect(bad).lock("broken").acquire(Await.TIMEOUT);
            LockHandle passed = holders.connect(good).lock("passed").acquire(Await.TIMEOUT);
            CompletableFuture<LockHandle> waiter = holders.connect(bad).lock("passed").acquireAsync();
            cluster.await("a client to queue", () -> !rival.lock("passed").view().queue().isEmpty());

            log.accept("hang the disk of %s, as the only fault".formatted(bad));
            cluster.delaySyncs(List.of(bad), SlowDisk.STALLED);
            cluster.await(bad + " to fall behind", () -> !bad.isReady() && good.isReady()
                    && good.status().getAppliedIndex() > bad.status().getLastIndex());
            var _ = released.closeAsync();
            passed.close();
            CompletableFuture<LockHandle> afterRelease = rival.lock("released").acquireAsync();
            CompletableFuture<LockHandle> afterWaiter = rival.lock("passed").acquireAsync();
            cluster.await("the released lock to be free", () -> isGranted(afterRelease));
            rival.lock("broken").breakLock("a trial");
            cluster.await("the holder of the broken lock to stop", () -> !broken.isHeld());
            cluster.await("a waiting client to learn of its grant",
                    () -> isGranted(waiter) || isGranted(afterWaiter));
            results.held(BLOCKS_NOBODY);
            holders.checkKept(results, DiskTrial.KEEPS_LOCKS, round + ", the disk of " + bad + " hangs");

            log.accept("repair the disk of " + bad);
            cluster.delaySyncs(List.of(bad), Duration.ZERO);
            cluster.awaitReady();
        }
    }

    private static boolean isGranted(CompletableFuture<LockHandle> claim) {
        return claim.isDone() && !claim.isCompletedExceptionally();
    }
}
