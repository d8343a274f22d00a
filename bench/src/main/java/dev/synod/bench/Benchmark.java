package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.SlowDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Runs the scenarios on all systems in turn. Each round has every scenario on every system, and begins with
 * another system. Their clusters run at the same time, so that they are equally warm. Members are killed,
 * stopped and started only after the loads, which need warm members. Scenarios with many objects are last,
 * because each needs a new cluster. Use each instance once.
 */
final class Benchmark {
    /** The approximate time of a fault or a start in seconds, for the progress. */
    private static final double FAULT_SECONDS = 6;
    private static final double OBJECTS_SECONDS = 15;
    private static final double OBJECTS_PER_SECOND = 10_000;
    private static final int IDLE = 10_000;
    private static final Duration REST = Duration.ofSeconds(1);
    /** A peer needs up to 15 s for each fault, and only its median is compared. */
    private static final int FAULTS_OF_PEERS = 3;
    private static final int KEY_VALUE_BYTES = 10;
    private static final int NODE_BYTES = 300;

    private final Systems systems;
    private final Options options;
    private final Path goProgram;
    private final List<Cluster> clusters;
    /** The clusters that have started, and have not failed in a fault. */
    private final List<Cluster> running = new ArrayList<>();
    private final Set<Scenario> scenarios;
    private final Duration time;
    private final Duration longTime;
    private final Progress progress;
    private final Figures figures = new Figures();
    private final List<String> failures = new ArrayList<>();
    private int passed;

    /** @param goProgram the program of {@code bench/load}; only used if etcd is measured */
    Benchmark(Systems systems, Options options, Path goProgram, boolean terminal) throws Exception {
        this.systems = systems;
        this.options = options;
        this.goProgram = goProgram;
        this.clusters = systems.create("loads", 0, false);
        this.scenarios = options.scenarios();
        this.time = Duration.ofSeconds(options.seconds());
        this.longTime = Duration.ofSeconds(options.longSeconds());
        progress = new Progress(terminal, clusters.stream().flatMapToDouble(cluster -> scenarios.stream()
                .mapToDouble(scenario -> rounds(scenario, cluster) * seconds(scenario)
                        * (fromGo(cluster, scenario).isPresent() ? 2 : 1)))
                .sum());
    }

    /** The second client for a scenario. Without etcd, the benchmark does not need Go. */
    private Optional<GoLoad> fromGo(Cluster cluster, Scenario scenario) {
        return GoLoad.of(goProgram, cluster, scenario).filter(_ -> options.systems().contains("etcd"));
    }

    /** How often a scenario is measured on a cluster. */
    private int rounds(Scenario scenario, Cluster cluster) {
        boolean isSynod = cluster instanceof SynodCluster;
        boolean applies = switch (scenario.protocol) {
            case OWN -> true;
            case GRPC -> cluster.servesGrpc();
            case ZOOKEEPER -> cluster.servesZooKeeper();
        };
        boolean isPlainSynod = isSynod && !cluster.name().equals(Report.WITH_RULES);
        if (!applies || (scenario.isOnlyForSynod() && !isPlainSynod)) {
            return 0;
        }
        if (scenario.needsAnotherLeader()) {
            int ofPeers = Math.max(FAULTS_OF_PEERS, options.rounds());
            return isSynod ? options.faults() : Math.min(options.faults(), ofPeers);
        }
        return scenario.isMeasuredOnce() ? 1 : options.rounds();
    }

    /** The approximate time of one measurement. */
    private double seconds(Scenario scenario) {
        if (scenario.load().isPresent()) {
            return timeOf(scenario.load().get()).toSeconds() + 0.5;
        }
        if (scenario.isCold()) {
            return longTime.toSeconds() + OBJECTS_SECONDS;
        }
        return scenario.objects().map(objects -> objects.count() / OBJECTS_PER_SECOND + OBJECTS_SECONDS
                + longTime.toSeconds() / 2.0 + 2 * time.toSeconds())
                .orElse(scenario.isOnlyForSynod() ? OBJECTS_SECONDS : FAULT_SECONDS);
    }

    private Duration timeOf(Load load) {
        return load.hasFixedRate() ? longTime : time;
    }

    Figures figures() {
        return figures;
    }

    /** The number of successful measurements. */
    int passed() {
        return passed;
    }

    /** The errors, one line for each failed measurement. */
    List<String> failures() {
        return List.copyOf(failures);
    }

    /** The versions of the systems by name. */
    Map<String, String> versions() {
        Map<String, String> versions = new LinkedHashMap<>();
        for (Cluster cluster : clusters) {
            versions.put(cluster.name(), cluster.version());
            scenarios.forEach(scenario -> fromGo(cluster, scenario)
                    .ifPresent(go -> versions.put(go.column(), cluster.version())));
        }
        return versions;
    }

    void run() throws Exception {
        if (!scenarios.stream().allMatch(Scenario::needsNewCluster)) {
            for (Cluster cluster : clusters) {
                if (attempt("starting the members", cluster.name(), () -> start(cluster))) {
                    running.add(cluster);
                }
            }
            // Many sessions, which would put load on all other measurements.
            loads(Scenario.Protocol.OWN, scenario -> !scenario.hasManySessions());
            loads(Scenario.Protocol.ZOOKEEPER, scenario -> true);
            loads(Scenario.Protocol.OWN, Scenario::hasManySessions);
            loads(Scenario.Protocol.GRPC, scenario -> true);
            faults();
            for (Cluster cluster : clusters) {
                attempt("ending the members", cluster.name(), () -> Restart.kill(cluster));
            }
        }
        warmUpForColdClusters();
        for (int round = 0; round < options.rounds(); round++) {
            figures.beginRound(round);
            for (Scenario scenario : scenarios) {
                if (scenario.needsNewCluster() && (round == 0 || !scenario.isMeasuredOnce())) {
                    onNewClusters(scenario, round);
                }
            }
        }
        progress.end();
    }

    private static void start(Cluster cluster) throws IOException {
        cluster.create();
        Outage.awaitServing(cluster);
        Outage.awaitLeader(cluster);
    }

    private void faults() throws InterruptedException {
        int rounds = Math.max(options.rounds(), options.faults());
        for (int round = 0; round < rounds; round++) {
            figures.beginRound(round);
            String stage = "round " + (round + 1) + " of " + rounds + " of faults";
            for (Scenario scenario : scenarios) {
                if (scenario.load().isPresent() || scenario.needsNewCluster()) {
                    continue;
                }
                for (Cluster cluster : inTurn(round)) {
                    if (round < rounds(scenario, cluster)
                            && !measure(scenario, cluster, stage, () -> upset(scenario, cluster))
                            && !IntStream.range(0, cluster.members()).allMatch(cluster::serves)) {
                        running.remove(cluster); // each further fault would wait for it for minutes
                    }
                }
            }
        }
    }

    private void warmUpForColdClusters() throws Exception {
        if (!scenarios.contains(Scenario.COLD) && !scenarios.contains(Scenario.COLD_3MS)) {
            return;
        }
        Duration warmUp = Duration.ofSeconds(options.warmUpSeconds()).dividedBy(2);
        for (Cluster cluster : systems.create("cold-clients", 0, false)) {
            attempt("warming up the client", cluster.name(),
                    () -> alone(cluster, () -> ColdRun.warmUpClient(cluster, warmUp)));
        }
    }

    /** Starts a new cluster for one step. */
    private static void alone(Cluster cluster, Step step) throws Exception {
        try {
            start(cluster);
            step.run();
        } finally {
            Restart.kill(cluster);
        }
    }

    /** Only one cluster runs at a time. */
    private void onNewClusters(Scenario scenario, int round) throws Exception {
        List<Cluster> turned = systems.create(scenario.id + "-" + round,
                scenario.objects().map(StoredObjects::stateMib).orElse(0), scenario == Scenario.COLD_3MS);
        Collections.rotate(turned, -round);
        for (Cluster cluster : turned) {
            if (rounds(scenario, cluster) > 0) {
                measure(scenario, cluster, "round " + (round + 1) + " of new clusters for " + scenario.id,
                        () -> alone(cluster, () -> onNewCluster(scenario, cluster)));
            }
        }
    }

    private void onNewCluster(Scenario scenario, Cluster cluster) throws Exception {
        for (SlowDisk disk : systems.disksOf(cluster)) {
            disk.delay(CloudBenchmark.SYNC);
        }
        switch (scenario) {
            case COLD, COLD_3MS -> ColdRun.measure(cluster, longTime, scenario, figures);
            case AGENT -> IdleAgent.measure((SynodCluster) cluster, longTime, figures);
            case AGENT_GATE -> IdleAgent.measureStartWithGate((SynodCluster) cluster, figures);
            case JOBS_1000 -> figures.add(scenario, scenario.headline, cluster.name(),
                    DueJobs.measure((SynodCluster) cluster));
            case CAPACITY_KEYS, CAPACITY_NODES -> figures.add(scenario, Quantity.OBJECTS, cluster.name(),
                    Capacity.measure(cluster, scenario.protocol,
                            scenario == Scenario.CAPACITY_KEYS ? KEY_VALUE_BYTES : NODE_BYTES));
            default -> new ObjectsRun(cluster, scenario.objects().orElseThrow())
                    .measure(longTime.dividedBy(2), time, scenario, figures);
        }
    }

    private void loads(Scenario.Protocol protocol, Predicate<Scenario> which) throws Exception {
        List<Scenario> wanted = scenarios.stream()
                .filter(scenario -> scenario.load().isPresent() && scenario.protocol == protocol)
                .filter(which).toList();
        if (wanted.isEmpty()) {
            return;
        }
        Map<Cluster, Clients> clients = new LinkedHashMap<>();
        try {
            for (Cluster cluster : running) {
                if (rounds(wanted.getFirst(), cluster) > 0) {
                    Clients connected = new Clients(cluster, protocol);
                    clients.put(cluster, connected);
                    attempt("writing the first values", cluster.name(),
                            () -> connected.createValues(Load.VALUES, LoadRun.VALUE));
                }
            }
            for (int round = -1; round < options.rounds(); round++) {
                figures.beginRound(round);
                for (Scenario scenario : wanted) {
                    for (Cluster cluster : inTurn(round + 1)) {
                        Clients connected = clients.get(cluster);
                        if (connected != null && (round == 0 || !scenario.isMeasuredOnce())) {
                            load(scenario, cluster, connected, round);
                        }
                    }
                }
            }
        } finally {
            clients.values().forEach(Clients::close);
        }
    }

    /** @param round -1 for the warm-up, in which no load has a fixed rate */
    private void load(Scenario scenario, Cluster cluster, Clients clients, int round)
            throws InterruptedException {
        Load load = scenario.load().orElseThrow();
        if (round < 0) {
            // At an ordinary rate, a JVM would need many minutes to compile its code.
            Duration warmUp =
                    load.hasFixedRate() ? Duration.ofSeconds(options.warmUpSeconds()) : time.dividedBy(2);
            attempt("warming up", scenario.id + ", " + cluster.name(),
                    () -> new LoadRun(load.atRate(0), clients).measure(cluster, warmUp, scenario,
                            new Figures()));
            return;
        }
        String stage = "round " + (round + 1) + " of " + options.rounds() + " of loads";
        measure(scenario, cluster, stage,
                () -> new LoadRun(load, clients).measure(cluster, timeOf(load), scenario, figures));
        Optional<GoLoad> go = fromGo(cluster, scenario);
        if (go.isPresent()) {
            measure(scenario, cluster, stage + " from Go",
                    () -> go.get().measure(timeOf(load), scenario, figures));
        }
    }

    private List<Cluster> inTurn(int round) {
        List<Cluster> turned = new ArrayList<>(running);
        Collections.rotate(turned, -round);
        return turned;
    }

    /** One measurement. */
    private interface Step {
        void run() throws Exception;
    }

    /** Returns whether the measurement has succeeded. */
    private boolean measure(Scenario scenario, Cluster cluster, String stage, Step step)
            throws InterruptedException {
        boolean succeeded = attempt(stage, scenario.id + ", " + cluster.name(), step);
        passed += succeeded ? 1 : 0;
        progress.did(seconds(scenario));
        return succeeded;
    }

    /** Runs a step, and returns whether it has succeeded. A failure is recorded, and the run continues. */
    private boolean attempt(String stage, String what, Step step) throws InterruptedException {
        progress.begin(stage, what);
        try {
            step.run();
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            String failure = what + ", " + stage + ": " + e.getMessage()
                    + (cause == e ? "" : ": " + cause);
            failures.add(failure);
            progress.failed(failure);
            return false;
        }
    }

    private void upset(Scenario scenario, Cluster cluster) throws Exception {
        switch (scenario) {
            case IDLE_10000 -> idle(scenario, cluster);
            case KILLED -> figures.add(scenario, Quantity.OUTAGE, cluster.name(),
                    new Outage(cluster).measure(Outage.Fault.KILL));
            case STOPPED -> figures.add(scenario, Quantity.OUTAGE, cluster.name(),
                    new Outage(cluster).measure(Outage.Fault.STOP));
            case DROPPED -> figures.add(scenario, Quantity.OUTAGE, cluster.name(),
                    new Outage(cluster).measure(Outage.Fault.DROP));
            case START -> Restart.measure(cluster, scenario, figures);
            default -> throw new IllegalArgumentException(scenario + " is not a fault");
        }
    }

    /** No other cluster has sessions meanwhile, because the traffic on loopback is counted together. */
    private void idle(Scenario scenario, Cluster cluster) throws Exception {
        IdleSessions sessions = new IdleSessions(cluster, IDLE);
        try {
            Thread.sleep(REST);
            LoadRun.measureIdle(cluster, time, scenario, figures);
        } finally {
            sessions.end();
        }
    }
}
