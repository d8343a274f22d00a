package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.SidecarProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Compares the processor time of two builds. They get their calls by turns, so the noise of the machine hits
 * both alike.
 */
final class PathTimes {
    private static final int RATE = 200;
    private static final int KEYS = 1_000;
    private static final int WARM_UP_CALLS = 10_000;
    private static final int WARM_UP_AT_ONCE = 8;

    private final List<Build> builds;
    private final Duration time;
    private final List<List<String>> rows = new ArrayList<>();

    private record Build(SynodCluster cluster, List<Client> atMembers, List<Client> atAgent,
            List<ProcessHandle> agents) {}

    private interface Call {
        void make(Client client, int key) throws Exception;
    }

    private PathTimes(List<SynodCluster> clusters, Duration time) {
        this.builds = clusters.stream()
                .map(cluster -> new Build(cluster, new ArrayList<>(), new ArrayList<>(), new ArrayList<>()))
                .toList();
        this.time = time;
    }

    /** Returns the rows: a title, the figures of both builds, and their ratio. */
    static List<List<String>> of(SynodCluster ours, SynodCluster theirs, Duration time) throws Exception {
        var times = new PathTimes(List.of(ours, theirs), time);
        times.measure();
        return times.rows;
    }

    private void measure() throws Exception {
        Call write = (client, key) -> client.write("value-" + key, LoadRun.VALUE).join();
        Call lock = (client, key) -> client.lock("lock-" + key).release();
        for (Build build : builds) {
            for (int member = 0; member < build.cluster.members(); member++) {
                build.atMembers.add(build.cluster.connect(member));
            }
        }
        load("a write", write);
        load("a lock and its release", lock);
        for (Build build : builds) {
            for (Client client : build.atMembers) {
                client.watch("watched", () -> {});
            }
        }
        load("a write, with a watch at each member",
                (client, key) -> client.write("watched", LoadRun.VALUE).join());
        builds.forEach(build -> build.atMembers.forEach(Client::close));
        idle();
        for (Build build : builds) {
            int follower = (Outage.awaitLeader(build.cluster) + 1) % build.cluster.members();
            SidecarProcess agent = build.cluster.startAgentOf(follower);
            build.agents.add(agent.handle());
            build.atAgent.add(build.cluster.connect(agent));
        }
        load("a write through an agent", write);
        load("a lock and its release through an agent", lock);
        builds.forEach(build -> build.atAgent.forEach(Client::close));
    }

    private void load(String title, Call call) throws Exception {
        System.err.println("measuring " + title);
        for (Build build : builds) {
            Parallel.run(WARM_UP_CALLS, WARM_UP_AT_ONCE, i -> make(call, build, i));
        }
        atRate(call, time.dividedBy(4)); // the compiler finishes its work
        List<Millicores> members = builds.stream().map(build -> Millicores.ofMembers(build.cluster)).toList();
        List<Millicores> agents = builds.stream().map(build -> new Millicores(build.agents)).toList();
        atRate(call, time);
        double microsPerMillicore = 1e3 / RATE;
        add(title + ": three members, µs", members, microsPerMillicore * PathBenchmark.MEMBERS);
        if (!builds.getFirst().agents.isEmpty()) {
            add(title + ": the agent, µs", agents, microsPerMillicore);
        }
    }

    private static void make(Call call, Build build, int number) throws Exception {
        List<Client> clients = build.atAgent.isEmpty() ? build.atMembers : build.atAgent;
        call.make(clients.get(number % clients.size()), number % KEYS);
    }

    private void atRate(Call call, Duration length) throws Exception {
        long pauseNanos = TimeUnit.SECONDS.toNanos(1) / RATE / builds.size();
        long beganNanos = System.nanoTime();
        List<Future<Boolean>> calls = new ArrayList<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i * pauseNanos < length.toNanos(); i++) {
                LockSupport.parkNanos(beganNanos + i * pauseNanos - System.nanoTime());
                Build build = builds.get(i % builds.size());
                int number = i / builds.size();
                calls.add(threads.submit(() -> {
                    make(call, build, number);
                    return true;
                }));
            }
        }
        for (Future<Boolean> ended : calls) {
            ended.get();
        }
    }

    private void idle() throws InterruptedException {
        System.err.println("measuring idle members");
        Thread.sleep(time.dividedBy(2));
        List<Millicores> members = builds.stream().map(build -> Millicores.ofMembers(build.cluster)).toList();
        Thread.sleep(time.multipliedBy(3)); // the kernel counts in steps of 10 ms
        add("an idle member, millicores", members, 1);
    }

    private void add(String title, List<Millicores> used, double factor) {
        double ours = factor * used.getFirst().average();
        double theirs = factor * used.getLast().average();
        String format = theirs < 100 ? "%.1f" : "%,.0f";
        rows.add(List.of(title, String.format(Locale.ROOT, format, ours),
                String.format(Locale.ROOT, format, theirs),
                String.format(Locale.ROOT, "%.2f", ours / theirs)));
    }
}
