package dev.synod.e2e.kubernetes;

import dev.synod.e2e.judge.History.Grant;
import dev.synod.e2e.workload.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The application behind an agent that holds {@link Workloads#KEPT} when this object is created. */
public final class Keeper {
    /** Longer than the TTL of its session, so that an earlier loss would have shown. */
    private static final Duration PROOF = Duration.ofSeconds(12);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final ClusterUnderTest cluster;
    private final Grant grant;

    /** Waits until an application holds the lock. */
    public Keeper(ClusterUnderTest cluster) {
        this.cluster = cluster;
        grant = cluster.awaitKeeperAfter(0);
    }

    /** The name of its pod. */
    public String pod() {
        return grant.pod();
    }

    /** The pod of the member that its agent uses. The pods must run on this machine. */
    public String member() {
        List<String> found = new ArrayList<>();
        Waiting.until("the agent of " + pod() + " to use one member", PATIENCE, () -> {
            String sockets = cluster.processes().outputInNetworkOf(pod(), ClusterUnderTest.SIDECAR,
                    List.of("ss", "-Htn", "state", "established")).orElseThrow().replace("]", "");
            found.clear();
            cluster.pods().stream().filter(member -> sockets.contains(member.getStatus().getPodIP() + ":"))
                    .forEach(member -> found.add(member.getMetadata().getName()));
            return found.size() == 1;
        }, found::toString);
        return found.getFirst();
    }

    /** Checks that it has held the lock without a break, and that its session is still renewed. */
    public void assertKeepsTheLock() {
        assertKeepsTheLockFor(PROOF);
    }

    /** Waits until it has held the lock for this much longer, and fails if it loses the lock. */
    public void assertKeepsTheLockFor(Duration time) {
        long fromNanos = heldUntilNanos();
        Waiting.until(pod() + " to keep its lock for " + time.toSeconds() + " s", time.plus(PATIENCE),
                () -> heldUntilNanos() - fromNanos >= time.toNanos(), cluster::described);
    }

    private long heldUntilNanos() {
        Entry.Held report = cluster.history().lastReport(Workloads.KEPT, grant);
        if (report.over()) {
            throw new AssertionError(pod() + " has lost its lock: " + report);
        }
        return report.untilNanos();
    }
}
