package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Cluster;
import dev.synod.launcher.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Measures how long a cluster acknowledges no write after its leader fails. Clients of the two other members
 * start a write every few milliseconds, without waiting for earlier answers. Use each instance once.
 */
final class Outage {
    /** The kind of failure of the leader. */
    enum Fault {
        /** The process ends, and the kernel closes its connections. */
        KILL,
        /** The process does nothing, but the kernel still acknowledges what it receives. */
        STOP,
        /** Nothing that the process sends arrives. */
        DROP
    }

    /** The maximum time to wait for a write. */
    static final Duration LONGEST = Duration.ofSeconds(20);

    private static final long INTERVAL_MILLIS = 5;
    /** With 2 ms, the answers to the probes would take a tenth of the processor time of a start. */
    private static final Duration PROBE_PAUSE = Duration.ofMillis(20);
    private static final long BEFORE_MILLIS = 500;
    /**
     * The leader stays away for longer than an election timeout. One that is back sooner was only late, and
     * Synod then gives the leader of the next round more time.
     */
    private static final long AFTER_MILLIS = 1_000;
    private static final int UNDER_WAY_MAX = 4_000;

    private final Cluster cluster;
    private final Queue<Long> answers = new ConcurrentLinkedQueue<>();
    private final Semaphore free = new Semaphore(UNDER_WAY_MAX);
    /** The start of the latest acknowledged write. */
    private volatile long answeredFrom;
    private int begun;

    Outage(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Makes the leader fail, restores it, and returns the milliseconds without an acknowledgement. */
    double measure(Fault fault) throws Exception {
        int leader = awaitLeader(cluster);
        List<Client> clients = new ArrayList<>();
        boolean hasFailed = false;
        try {
            for (int i = 0; i < cluster.members(); i++) {
                if (i != leader) {
                    clients.add(cluster.connect(i));
                }
            }
            clients.getFirst().create("outage", LoadRun.VALUE).join();
            writeFor(clients, BEFORE_MILLIS);
            if (answers.isEmpty()) {
                throw new IllegalStateException("no write was acknowledged while all members ran");
            }
            long failed = System.nanoTime();
            answeredFrom = failed;
            fail(fault, leader);
            hasFailed = true;
            while (answeredFrom == failed && System.nanoTime() - failed < LONGEST.toNanos()) {
                writeFor(clients, INTERVAL_MILLIS);
            }
            if (answeredFrom == failed) {
                return LONGEST.toMillis();
            }
            writeFor(clients, AFTER_MILLIS);
            return longestGap(List.copyOf(answers), failed) / 1e6;
        } finally {
            clients.forEach(Client::close);
            if (hasFailed) {
                heal(fault, leader);
            }
        }
    }

    private void writeFor(List<Client> clients, long millis) throws InterruptedException {
        long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        do {
            if (free.tryAcquire()) {
                long began = System.nanoTime();
                clients.get(begun++ % clients.size()).write("outage", LoadRun.VALUE)
                        .whenComplete((result, wrong) -> {
                            free.release();
                            if (wrong == null) {
                                answered(began);
                            }
                        });
            }
            Thread.sleep(INTERVAL_MILLIS);
        } while (System.nanoTime() < until);
    }

    private synchronized void answered(long began) {
        answers.add(System.nanoTime());
        answeredFrom = Math.max(answeredFrom, began);
    }

    /** The longest time between two successive values, of which the second is after {@code from}. */
    static long longestGap(List<Long> times, long from) {
        List<Long> sorted = times.stream().sorted().toList();
        return IntStream.range(1, sorted.size()).filter(i -> sorted.get(i) > from)
                .mapToLong(i -> sorted.get(i) - sorted.get(i - 1)).max().orElse(0);
    }

    private void fail(Fault fault, int leader) throws IOException, InterruptedException {
        ProcessHandle process = cluster.process(leader);
        switch (fault) {
            case KILL -> process.destroyForcibly();
            case STOP -> Kernel.signal(process, "STOP");
            case DROP -> Kernel.dropPackets(process);
        }
    }

    private void heal(Fault fault, int leader) throws IOException, InterruptedException {
        ProcessHandle process = cluster.process(leader);
        switch (fault) {
            case KILL -> {
                process.onExit().join();
                cluster.start(leader);
            }
            case STOP -> Kernel.signal(process, "CONT");
            case DROP -> Kernel.dropNoPackets();
        }
        awaitServing(cluster);
    }

    static int awaitLeader(Cluster cluster) {
        int[] leader = {-1};
        Await.until("a leader of " + cluster.name(), () -> {
            leader[0] = IntStream.range(0, cluster.members()).filter(cluster::leads).findFirst().orElse(-1);
            return leader[0] >= 0;
        });
        return leader[0];
    }

    /** Waits until all members are ready. */
    static void awaitServing(Cluster cluster) {
        for (int i = 0; i < cluster.members(); i++) {
            int member = i;
            Await.until("member " + member + " of " + cluster.name() + " to serve", PROBE_PAUSE,
                    () -> cluster.serves(member));
        }
    }
}
