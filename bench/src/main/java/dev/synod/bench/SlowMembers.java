package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Makes the three members of a cluster slow. They are named by their distance from the member that led at the
 * beginning, so 0 is that leader. Not thread-safe.
 */
final class SlowMembers implements AutoCloseable {
    private final Cluster cluster;
    private final List<SlowDisk> disks;
    private final int leader;
    private final List<Quota> quotas = new ArrayList<>();

    SlowMembers(Cluster cluster, List<SlowDisk> disks) {
        this.cluster = cluster;
        this.disks = disks;
        leader = Outage.awaitLeader(cluster);
    }

    /** The number of a member in its cluster. */
    int member(int distance) {
        return (leader + distance) % cluster.members();
    }

    void delaySyncs(Duration delay, int... distances) throws IOException {
        for (int distance : distances) {
            disks.get(member(distance)).delay(delay);
        }
    }

    /** Returns when the stall has ended. */
    void stall(Duration length, int... distances) throws IOException, InterruptedException {
        delaySyncs(SlowDisk.STALLED, distances);
        Thread.sleep(length);
        delaySyncs(Duration.ZERO, distances);
    }

    /** Returns when all members run again. */
    void pause(Duration length) throws IOException, InterruptedException {
        signalAll("STOP");
        Thread.sleep(length);
        signalAll("CONT");
    }

    private void signalAll(String signal) throws IOException, InterruptedException {
        for (int i = 0; i < cluster.members(); i++) {
            Kernel.signal(cluster.process(i), signal);
        }
    }

    void kill(int distance) {
        cluster.process(member(distance)).destroyForcibly();
    }

    void limit(int millicores, int... distances) throws IOException {
        for (int distance : distances) {
            quotas.add(Quota.limit(cluster.process(member(distance)), millicores));
        }
    }

    /** Ends all delays and quotas. A killed member stays down. */
    @Override
    public void close() throws IOException {
        delaySyncs(Duration.ZERO, 0, 1, 2);
        for (Quota quota : quotas) {
            quota.close();
        }
    }
}
