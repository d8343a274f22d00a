package dev.synod.bench;

import dev.synod.bench.GroupReport.Row;
import dev.synod.bench.GroupReport.Verdict;
import dev.synod.bench.cluster.GroupStatus;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.Await;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.SidecarProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Measures groups through agents, beside locks and an election. {@code bench/run --groups} starts this in a
 * separate network namespace, so all processes end with this one.
 */
public final class GroupBenchmark {
    private static final int OWN_ARGUMENTS = 3;
    private static final int MEMBERS = 3;
    /** One for each replica of the first size, also during a rollout. */
    private static final int AGENTS = 6;
    private static final List<Size> SIZES = List.of(new Size(64, 5, 3), new Size(1_024, 20, 1));
    private static final int KILLS = 3;
    /** Measurements are this far apart, so that they do not share the processors. */
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** The default TTL and a margin: a session that a fault has damaged ends within this time. */
    private static final Duration AFTERMATH = Duration.ofSeconds(12);
    /** The shards of a replica that dies sooner after another one would pause, as suspects. */
    private static final Duration BETWEEN_KILLS = Duration.ofSeconds(30);
    private static final Duration OUTAGE = Duration.ofSeconds(10);
    private static final Duration IDLE = Duration.ofSeconds(10);
    private static final Duration LOOK = Duration.ofMillis(250);
    /** Estimates for the progress. */
    private static final double RUN_SECONDS = 520;
    private static final double REPLACEMENT_SECONDS = 3.5;

    private record Size(int shards, int replicas, int rollouts) {
        String name() {
            return "group-" + shards;
        }

        @Override
        public String toString() {
            return String.format(Locale.ROOT, "%,d shards, %d replicas", shards, replicas);
        }
    }

    private final SynodCluster cluster;
    private final Path programs;
    private final Path log;
    private final List<SidecarProcess> agents = new ArrayList<>();
    private final GroupReport report = new GroupReport();
    private final Progress progress = new Progress(Boolean.getBoolean("synod.bench.terminal"), RUN_SECONDS);

    private GroupBenchmark(SynodCluster cluster, Path programs, Path log) {
        this.cluster = cluster;
        this.programs = programs;
        this.log = log;
    }

    /**
     * Runs the benchmark.
     *
     * @param arguments an empty working folder, a folder distribution of Synod, the folder with the programs
     *     of {@code bench/replicas}, and the options of the user
     */
    public static void main(String[] arguments) {
        Path work = Path.of(arguments[0]);
        List<Verdict> verdicts = new ArrayList<>();
        try (var cluster = new SynodCluster(Report.SYNOD, Path.of(arguments[1]), work,
                Collections.nCopies(MEMBERS, List.of()),
                new SynodCluster.Settings(Certificate.make(work), 0))) {
            Options options = Options.parse(List.of(arguments).subList(OWN_ARGUMENTS, arguments.length));
            List<String> conditions = List.of("Measured: Synod " + cluster.version() + ".",
                    "Everything on one machine: " + Machine.look(work, MEMBERS) + ".");
            GroupReport report =
                    new GroupBenchmark(cluster, Path.of(arguments[2]), work.resolve("log")).run();
            System.out.print(Text.plain(List.of(report.table()), conditions));
            if (options.docs().isPresent()) {
                Document.GROUPS.replace(options.docs().get(),
                        Text.markdown(List.of(report.table()), conditions));
            }
            verdicts.addAll(report.verdicts());
        } catch (Exception e) {
            Main.brokeOff("bench/run --groups", e);
        }
        List<Verdict> missed = verdicts.stream().filter(verdict -> !verdict.isMet()).toList();
        missed.forEach(verdict -> System.out.println("FAILED: " + verdict.text()));
        System.out.printf(Locale.ROOT, "%n%d passed, %d failed%n", verdicts.size() - missed.size(),
                missed.size());
        System.exit(Integer.signum(missed.size()));
    }

    private GroupReport run() throws IOException, InterruptedException {
        begin("members and agents", "starting", 15);
        cluster.create();
        for (int i = 0; i < AGENTS; i++) {
            agents.add(cluster.startAgent());
        }
        for (Size size : SIZES) {
            report.begin(size.toString());
            try (Fleet group = fleet(size.name(), size.shards(), agents)) {
                measure(size, group);
            }
            joinAfterOutage(size);
        }
        holdAll(SIZES.getLast().shards());
        progress.end();
        return report;
    }

    private void begin(Object stage, String what, double estimatedSeconds) {
        progress.begin(stage.toString(), what);
        progress.did(estimatedSeconds);
    }

    private Fleet fleet(String name, int count, List<SidecarProcess> entrances, String... flags) {
        List<String> command =
                new ArrayList<>(List.of(programs.resolve("shards").toString(), "-name=" + name));
        command.addAll(List.of(flags));
        return new Fleet(command, count, entrances, log);
    }

    private void measure(Size size, Fleet group) throws IOException, InterruptedException {
        begin(size, "an idle group", 21);
        group.add(size.replicas());
        awaitSettled(size, group);
        long written = cluster.writes(Outage.awaitLeader(cluster));
        Thread.sleep(IDLE);
        report.set(Row.IDLE_WRITES, (double) (cluster.writes(Outage.awaitLeader(cluster)) - written));
        roll(size, group);
        killReplicas(size, group);
        begin(size, "the leading member dies", 15);
        long starts = group.starts();
        killLeadingMember();
        awaitSettled(size, group);
        report.set(Row.MOVED_BY_MEMBER, (double) (group.starts() - starts));
        report.set(Row.OVERLAPS, (double) group.overlaps());
    }

    private void awaitSettled(Size size, Fleet group) {
        try (var status = new GroupStatus(agents.getFirst().endpoint())) {
            Await.until("the group to settle; see " + log, LOOK,
                    () -> group.isEven() && status.isSettled(size.name(), group.size()));
        }
    }

    /** Locks change their holders in the same way, while the old and the new replica both run. */
    private void roll(Size size, Fleet group) throws IOException, InterruptedException {
        long starts = group.starts();
        long began = Replicas.nowMicros();
        int share = Math.round((float) size.shards() / size.replicas());
        try (Fleet lock = fleet(size.name() + "-one", 1, agents, "-locks");
                Fleet locks = fleet(size.name() + "-many", share, agents, "-locks")) {
            for (Fleet holders : List.of(lock, locks)) {
                holders.add(1);
                holders.awaitOwners();
            }
            for (int i = 0; i < size.rollouts() * size.replicas(); i++) {
                begin(size, "a rollout", REPLACEMENT_SECONDS);
                for (Fleet fleet : List.of(lock, locks, group)) {
                    fleet.add(1);
                }
                for (Fleet fleet : List.of(lock, locks, group)) {
                    Thread.sleep(PAUSE);
                    fleet.stopOldest();
                }
            }
            report.setMedian(Row.LOCK, lock.gaps(began));
            report.setMedian(Row.LOCKS, locks.gaps(began));
        }
        begin(size, "the end of the rollout", 7);
        awaitSettled(size, group);
        report.set(Row.MOVES, (double) (group.starts() - starts) / size.shards() / size.rollouts());
        report.setMedian(Row.GAP, group.gaps(began));
        report.set(Row.LONGEST_GAP, 1_000 * Collections.max(group.gaps(began)));
        report.setRatio(Row.AGAINST_LOCK, Row.GAP, Row.LOCK);
        report.setRatio(Row.AGAINST_LOCKS, Row.GAP, Row.LOCKS);
    }

    /** Leaders of an election are killed while the new replica is too new to take shards. */
    private void killReplicas(Size size, Fleet group) throws IOException, InterruptedException {
        List<Double> ofReplicas = new ArrayList<>();
        List<Double> ofLeaders = new ArrayList<>();
        long moved = 0;
        List<String> candidate = List.of(programs.resolve("synod").toString(), "-election=" + size.name());
        try (var election = new Replicas(candidate, 1, agents.subList(0, Replicas.COUNT), log)) {
            election.awaitLeader();
            for (int i = 0; i < KILLS; i++) {
                begin(size, "a replica is killed", i == 0 ? 13 : 42);
                Thread.sleep(i == 0 ? PAUSE : BETWEEN_KILLS);
                long starts = group.starts();
                long began = Replicas.nowMicros();
                int orphans = group.killOldest();
                ofReplicas.add(Collections.max(group.gaps(began)));
                Thread.sleep(PAUSE);
                moved += group.starts() - starts - orphans;
                group.add(1);
                for (int j = 0; j < KILLS; j++) {
                    Thread.sleep(PAUSE);
                    ofLeaders.add(election.fail(Replicas.Fault.KILL));
                }
                awaitSettled(size, group);
            }
        }
        report.set(Row.MOVED_BY_REPLICA, (double) moved);
        report.setMedian(Row.KILL, ofReplicas);
        report.setMedian(Row.ELECTION, ofLeaders);
        report.setRatio(Row.AGAINST_ELECTION, Row.KILL, Row.ELECTION);
    }

    /** A new replica joins just as the database of the blocks returns, as with an autoscaler. */
    private void joinAfterOutage(Size size) throws IOException, InterruptedException {
        begin(size, "an outage of a database", 42);
        Path outage = log.resolveSibling("outage");
        try (Fleet group = fleet(size.name() + "-outage", size.shards(), agents, "-outage=" + outage)) {
            group.add(size.replicas());
            Await.until("even shares; see " + log, LOOK, group::isEven);
            Files.createFile(outage);
            Thread.sleep(OUTAGE);
            Files.delete(outage);
            group.add(1);
            group.awaitOwners();
            long began = System.nanoTime();
            int[] largest = {0};
            Await.until("even shares; see " + log, LOOK, () -> {
                largest[0] = Math.max(largest[0], group.largestShare());
                return group.isEven();
            });
            report.set(Row.OUTAGE_EVEN, (System.nanoTime() - began) / 1e9);
            report.set(Row.OUTAGE_SHARE, (double) largest[0] * group.size() / size.shards());
        }
    }

    private void killLeadingMember() throws IOException, InterruptedException {
        int leader = Outage.awaitLeader(cluster);
        cluster.process(leader).destroyForcibly();
        Thread.sleep(AFTERMATH);
        cluster.start(leader);
        Outage.awaitServing(cluster);
    }

    /** A new agent, whose peak of memory is from this replica alone. */
    private void holdAll(int shards) throws IOException, InterruptedException {
        begin("one replica", "it holds all shards", 32);
        SidecarProcess agent = cluster.startAgent();
        try (Fleet group = fleet("alone", shards, List.of(agent))) {
            group.add(1);
            group.awaitOwners();
            Thread.sleep(IDLE);
            killLeadingMember();
            group.awaitOwners();
            report.set(Row.LOST, (double) (group.starts() - shards));
            agent.checkAlive();
            report.set(Row.PEAK_MEMORY, agent.peakMib());
        }
    }
}
