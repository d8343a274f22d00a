package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.Holder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The idle clients of thousands of pods, at one cluster. */
final class Crowd implements AutoCloseable {
    private static final int AT_ONCE = 32;
    private static final String KEY = "watched";
    private static final int CHANGES = 5;
    private static final Duration BETWEEN_CHANGES = Duration.ofSeconds(1);
    /** The TTL and a margin: a session that a fault has damaged ends within this time. */
    private static final Duration AFTERMATH = Duration.ofSeconds(15);

    private final Cluster cluster;
    private final List<Holder> holders = Collections.synchronizedList(new ArrayList<>());
    private volatile CountDownLatch unaware = new CountDownLatch(0);

    Crowd(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Connects the clients, and waits until each holds its lock. */
    void gather(int count) throws Exception {
        Parallel.run(count, AT_ONCE, i -> holders.add(cluster.openHolder("lock-" + i)));
    }

    /** The resident memory of the largest member. */
    double memoryMib() throws IOException {
        double most = 0;
        for (int i = 0; i < cluster.members(); i++) {
            if (cluster.process(i).isAlive()) {
                most = Math.max(most, Kernel.residentMib(cluster.process(i)));
            }
        }
        return most;
    }

    /** The median time in seconds from the start of a write until all clients know the change. */
    double secondsToNotify() throws Exception {
        List<Double> seconds = new ArrayList<>();
        try (Client writer = cluster.connect(0)) {
            writer.create(KEY, LoadRun.VALUE).join();
            Parallel.run(holders.size(), AT_ONCE, i -> holders.get(i).watch(KEY, () -> unaware.countDown()));
            for (int i = 0; i < CHANGES; i++) {
                Thread.sleep(BETWEEN_CHANGES);
                unaware = new CountDownLatch(holders.size());
                long began = System.nanoTime();
                writer.write(KEY, LoadRun.VALUE).join();
                if (!unaware.await(1, TimeUnit.MINUTES)) {
                    throw new IllegalStateException(
                            unaware.getCount() + " clients were not notified of a change within a minute");
                }
                seconds.add((System.nanoTime() - began) / 1e9);
            }
        }
        return Ratio.median(seconds);
    }

    /** Kills the leader, and waits until each session has either moved or ended. */
    void killLeader() throws InterruptedException {
        cluster.process(Outage.awaitLeader(cluster)).destroyForcibly();
        Thread.sleep(AFTERMATH);
    }

    /** The number of clients whose lock was always guaranteed. */
    long keepers() {
        return holders.stream().filter(holder -> !holder.leastGuarantee().isZero()).count();
    }

    /** The shortest time for which the lock of any client was still guaranteed. */
    Duration leastGuarantee() {
        return holders.stream().map(Holder::leastGuarantee).min(Comparator.naturalOrder()).orElseThrow();
    }

    @Override
    public void close() {
        holders.forEach(Holder::close);
    }
}
