package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Client.SessionHealth;
import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.Await;
import dev.synod.launcher.SidecarProcess;
import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

/** Measures one system while it is slow, in one scenario after the other. Not thread-safe. */
final class SlowRun {
    static final int HOLDERS = 6;
    /** A write has succeeded if it was acknowledged within this time, and before the scenario ended. */
    static final Duration WRITE_DEADLINE = Duration.ofSeconds(10);

    private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);
    private static final Duration BEFORE = Duration.ofSeconds(1);
    /** A holder may learn of a loss only with its next renewal. */
    private static final Duration AFTER = Duration.ofSeconds(4);
    private static final String KEY = "slow";

    /** An acknowledged write. */
    record Write(long beganNanos, long endedNanos) {}

    /** @param steady the holders whose sessions were never in doubt */
    record Result(long lost, long steady, long elections, double writtenShare, double gapSeconds) {}

    final Cluster cluster;
    private final List<SlowDisk> disks;
    private final List<SidecarProcess> agents = new ArrayList<>();

    SlowRun(Cluster cluster, List<SlowDisk> disks) {
        this.cluster = cluster;
        this.disks = disks;
    }

    void start() throws IOException {
        cluster.create();
        Outage.awaitServing(cluster);
        if (cluster instanceof SynodCluster synod) {
            for (int i = 0; i < cluster.members(); i++) {
                agents.add(synod.startAgent());
            }
        }
    }

    /** Starts the members that a scenario has killed, and waits for all. */
    void restore() throws IOException {
        for (int i = 0; i < cluster.members(); i++) {
            if (!cluster.process(i).isAlive()) {
                cluster.start(i);
            }
        }
        Outage.awaitServing(cluster);
    }

    Result measure(Slowness scenario, Duration length) throws Exception {
        SlowMembers members = new SlowMembers(cluster, disks);
        List<Integer> survivors = scenario.survivors().stream().map(members::member).toList();
        List<Client> holders = new ArrayList<>();
        List<Client> writers = new ArrayList<>();
        Queue<Write> writes = new ConcurrentLinkedQueue<>();
        try (ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
            for (int i = 0; i < HOLDERS; i++) {
                holders.add(connect(i, survivors, i >= HOLDERS / 2));
                holders.getLast().hold(scenario.id + "-" + i);
            }
            for (int i = 0; i < cluster.members(); i++) {
                writers.add(connect(i, survivors, true));
            }
            writers.getFirst().create(KEY, LoadRun.VALUE).join();
            long term = term(survivors);
            AtomicInteger turn = new AtomicInteger();
            var _ = timer.scheduleAtFixedRate(
                    () -> write(writers.get(turn.getAndIncrement() % writers.size()), writes), 0,
                    WRITE_INTERVAL.toNanos(), TimeUnit.NANOSECONDS);
            Thread.sleep(BEFORE);
            long began = System.nanoTime();
            try (members) {
                scenario.inject(members, length);
                Thread.sleep(length.minusNanos(System.nanoTime() - began));
            }
            long ended = System.nanoTime();
            Await.until("a write of " + cluster.name(), WRITE_INTERVAL,
                    () -> writes.stream().anyMatch(write -> write.beganNanos() > ended));
            Thread.sleep(AFTER);
            List<SessionHealth> standings = holders.stream().map(Client::worstHealth).toList();
            return result(standings, term(survivors) - term, List.copyOf(writes), began, length);
        } finally {
            holders.forEach(Client::close);
            writers.forEach(Client::close);
        }
    }

    /** An application beside a killed member would end with it, so the clients use the others. */
    private Client connect(int number, List<Integer> survivors, boolean behindAgent) throws Exception {
        return behindAgent && cluster instanceof SynodCluster synod
                ? synod.connect(agents.get(number % agents.size()))
                : cluster.connect(survivors.get(number % survivors.size()));
    }

    private long term(List<Integer> members) throws IOException {
        long highest = 0;
        for (int member : members) {
            highest = Math.max(highest, cluster.term(member));
        }
        return highest;
    }

    private static void write(Client client, Queue<Write> writes) {
        long began = System.nanoTime();
        var _ = client.write(KEY, LoadRun.VALUE)
                .thenRun(() -> writes.add(new Write(began, System.nanoTime())));
    }

    /** The figures for the time of this length after {@code fromNanos}. */
    static Result result(List<SessionHealth> standings, long elections, List<Write> writes, long fromNanos,
            Duration length) {
        long untilNanos = fromNanos + length.toNanos();
        long written = writes.stream()
                .filter(write -> write.beganNanos() >= fromNanos && write.endedNanos() < untilNanos)
                .filter(write -> write.endedNanos() - write.beganNanos() <= WRITE_DEADLINE.toNanos()).count();
        List<Long> answers = LongStream.concat(LongStream.of(fromNanos, untilNanos),
                writes.stream().mapToLong(Write::endedNanos).filter(at -> at < untilNanos)).boxed().toList();
        return new Result(standings.stream().filter(SessionHealth.LOST::equals).count(),
                standings.stream().filter(SessionHealth.STEADY::equals).count(), elections,
                Math.min(1, (double) written / length.dividedBy(WRITE_INTERVAL)),
                Outage.longestGap(answers, fromNanos) / 1e9);
    }
}
