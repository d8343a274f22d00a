package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Client.SessionHealth;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Starts agents with several CPU requests, while busy programs have requested the rest of the processors.
 * Each agent must keep a lock. The members and the clients stand for other nodes, so they are not limited.
 * {@code bench/run --busy-node} starts this.
 */
public final class BusyNodeBenchmark implements AutoCloseable {
    private static final List<Integer> MILLICORES = List.of(20, 50, 100);
    private static final int MEMBERS = 3;
    private static final int HELD_MINUTES = 10;
    /** The period of the startup probe of an injected agent. */
    private static final Duration PROBE_PERIOD = Duration.ofSeconds(1);
    private static final Duration START_MAX = Duration.ofMinutes(10);
    /** How long the application calls its agent without a pause, after the idle minutes. */
    private static final Duration BURST = Duration.ofSeconds(30);

    private final List<Process> busy = new ArrayList<>();
    private final List<Quota> requests = new CopyOnWriteArrayList<>();

    private record Result(
            double startSeconds, double lockSeconds, SessionHealth idle, double cyclesPerSecond,
            SessionHealth loaded) {}

    private BusyNodeBenchmark() {}

    /**
     * Runs the benchmark.
     *
     * @param arguments an empty working folder, and a folder distribution of Synod
     */
    public static void main(String[] arguments) {
        Path work = Path.of(arguments[0]);
        SortedMap<Integer, Result> results = new ConcurrentSkipListMap<>();
        try (var cluster = new SynodCluster(Report.SYNOD, Path.of(arguments[1]), work,
                Collections.nCopies(MEMBERS, List.of()),
                new SynodCluster.Settings(Certificate.make(work), 0));
                var node = new BusyNodeBenchmark()) {
            cluster.create();
            node.fill();
            Parallel.run(MILLICORES.size(), MILLICORES.size(),
                    i -> results.put(MILLICORES.get(i), node.measure(cluster, MILLICORES.get(i))));
        } catch (Exception e) {
            Main.brokeOff("bench/run --busy-node", e);
        }
        print(results);
        long failed = results.values().stream().filter(it -> it.idle() != SessionHealth.STEADY).count();
        System.out.printf(Locale.ROOT, "%d passed, %d failed%n", results.size() - failed, failed);
        System.exit(Long.signum(failed));
    }

    /** Each program ends with this process, because its input ends then. */
    private void fill() throws IOException {
        int processors = Runtime.getRuntime().availableProcessors();
        int ofAgents = MILLICORES.stream().mapToInt(Integer::intValue).sum();
        for (int i = 0; i < processors; i++) {
            Process program = new ProcessBuilder("bash", "-c", "until read -rt 0; do :; done").start();
            busy.add(program);
            requests.add(Quota.request(program.toHandle(), 1_000 - ofAgents / processors));
        }
    }

    private Result measure(SynodCluster cluster, int millicores) throws Exception {
        long began = System.nanoTime();
        SidecarProcess agent = cluster.launchAgent();
        requests.add(Quota.request(agent.handle(), millicores));
        Await.until("the agent with " + millicores + "m to start", PROBE_PERIOD, START_MAX, agent::isReady);
        double startSeconds = secondsSince(began);
        began = System.nanoTime();
        try (Client client = cluster.connect(agent)) {
            client.hold("held-" + millicores);
            double lockSeconds = secondsSince(began);
            for (int minute = 1; minute <= HELD_MINUTES; minute++) {
                Thread.sleep(Duration.ofMinutes(1));
                System.err.printf(Locale.ROOT, "%3dm, minute %d of %d: %s%n", millicores, minute,
                        HELD_MINUTES, text(client.worstHealth()));
            }
            SessionHealth idle = client.worstHealth();
            double cyclesPerSecond = burst(client, "cycle-" + millicores);
            return new Result(startSeconds, lockSeconds, idle, cyclesPerSecond, client.worstHealth());
        }
    }

    /** Returns the lock cycles in a second. */
    private static double burst(Client client, String lock) throws Exception {
        long began = System.nanoTime();
        int cycles = 0;
        for (; secondsSince(began) < BURST.toSeconds(); cycles++) {
            client.lock(lock).release();
        }
        return cycles / secondsSince(began);
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }

    private static String text(SessionHealth health) {
        return health.name().toLowerCase(Locale.ROOT);
    }

    private static String text(double value) {
        return String.format(Locale.ROOT, "%.1f", value);
    }

    private static void print(SortedMap<Integer, Result> results) {
        List<List<String>> rows = new ArrayList<>();
        results.forEach((millicores, result) -> rows.add(List.of(millicores + "m",
                text(result.startSeconds()), text(result.lockSeconds()), text(result.idle()),
                text(result.cyclesPerSecond()), text(result.loaded()))));
        System.out.print(Text.plain(List.of(new Report.Table("Agents on a busy node",
                List.of("request", "start, s", "first lock, s", "idle session", "lock cycles, /s",
                        "session with these"),
                rows)), List.of()));
    }

    @Override
    public void close() throws IOException {
        for (Quota request : requests) {
            request.close();
        }
        busy.forEach(Process::destroyForcibly);
    }
}
