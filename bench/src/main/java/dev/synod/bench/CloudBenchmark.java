package dev.synod.bench;

import dev.synod.bench.cluster.Client;
import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.SynodCluster;
import dev.synod.bench.cluster.ZooKeeperCluster;
import dev.synod.launcher.SlowDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Runs {@link CloudLoad} on all systems in turn, with the disks and the network of a cloud. */
final class CloudBenchmark {
    /** What a sync takes longer on the volume of a cloud than on a local disk. */
    static final Duration SYNC = Duration.ofMillis(3);

    private static final Duration ROUND_TRIP = Duration.ofMillis(2);
    private static final String CHART = "performance.svg";
    /** The higher rate gives enough values in this part of the time, and so do changes under a lock. */
    private static final int SHORTER = 3;
    /**
     * The longest turn at the lower rate. At the higher rate, the spare processor time decides the result. It
     * changes within seconds, and in long turns a busy phase would count against only one column.
     */
    private static final int TURN_SECONDS_MAX = 3;
    /** A client of ZooKeeper stays with a random member, so luck would decide the result of a few clients. */
    private static final int ZOOKEEPER_CLIENTS = 60;

    private final Systems systems;
    private final Options options;
    private final boolean terminal;
    /** The clients of each column. */
    private final Map<String, List<Client>> columns = new LinkedHashMap<>();

    CloudBenchmark(Systems systems, Options options, boolean terminal) {
        this.systems = systems;
        this.options = options;
        this.terminal = terminal;
    }

    /**
     * Measures, prints the report, and returns the exit status.
     *
     * @param probe a disk that shows how long a delayed sync really takes
     */
    int run(Machine machine, SlowDisk probe, Path work) throws Exception {
        System.err.println("measuring the delays, and starting the members");
        DelayedLink.start(ROUND_TRIP);
        probe.delay(SYNC);
        double syncMillis = Syncs.delayedMicros(probe, work, options.members()) / 1e3;
        double roundTripMillis = Machine.measureRoundTrip(DelayedLink.FAR) / 1e3;
        List<Cluster> clusters = systems.create("cloud", 0, true);
        for (Cluster cluster : clusters) {
            start(cluster);
        }
        var report = new CloudReport(List.copyOf(columns.keySet()), syncMillis, roundTripMillis);
        measure(report);
        List<String> conditions = new ArrayList<>(List.of(Report.measured(clusters),
                "3 members of each, agents and clients in 3 zones on one machine: %s.".formatted(machine),
                String.format(Locale.ROOT,
                        "With the delays and no load, a sync takes %.2f ms, and a round trip %.2f ms.",
                        syncMillis, roundTripMillis),
                "The figures are from all operations of %s rounds.".formatted(options.rounds())));
        for (Cluster cluster : clusters) {
            if (cluster instanceof SynodCluster synod) {
                conditions.add("%s: %s of 3 agents used the member of their zone.".formatted(synod.name(),
                        synod.nearAgents()));
            }
        }
        System.out.print(Text.plain(report.tables(), conditions));
        if (options.docs().isPresent()) {
            Path page = options.docs().get();
            Document.CLOUD.replace(page, Text.markdown(report.tables(), conditions));
            Files.writeString(page.resolveSibling(CHART), report.chart());
        }
        System.out.printf("%n%d passed, 0 failed%n", columns.size() * options.rounds());
        return 0;
    }

    private void start(Cluster cluster) throws Exception {
        cluster.create();
        Outage.awaitServing(cluster);
        for (SlowDisk disk : systems.disksOf(cluster)) {
            disk.delay(SYNC);
        }
        List<Client> clients = new Clients(cluster, Scenario.Protocol.OWN)
                .take(cluster instanceof ZooKeeperCluster ? ZOOKEEPER_CLIENTS : cluster.members());
        CloudLoad.prepare(clients.getFirst());
        columns.put(cluster.name(), clients);
        if (cluster.name().equals(Report.SYNOD)) {
            columns.put(CloudReport.WITH_HOLD,
                    new Clients(cluster, Scenario.Protocol.GRPC).take(cluster.members()));
        }
    }

    private void measure(CloudReport report) throws Exception {
        int turns = Math.ceilDiv(options.longSeconds(), TURN_SECONDS_MAX);
        Duration time = Duration.ofSeconds(options.longSeconds()).dividedBy(turns);
        double roundSeconds = options.longSeconds() * (1 + 1.0 / SHORTER) * (1 + 1.0 / SHORTER);
        var progress = new Progress(terminal,
                columns.size() * (options.warmUpSeconds() + options.rounds() * roundSeconds));
        var turned = new ArrayList<>(columns.entrySet());
        for (var column : turned) {
            progress.begin("warming up", column.getKey());
            new CloudLoad(column.getValue(), (_, _) -> {})
                    .warmUp(Duration.ofSeconds(options.warmUpSeconds()));
            progress.did(options.warmUpSeconds());
        }
        for (int turn = 0; turn < options.rounds() * turns; turn++) {
            for (var column : turned) {
                progress.begin("round %s of %s".formatted(1 + turn / turns, options.rounds()),
                        column.getKey());
                for (int rate : CloudReport.RATES) {
                    load(report, column.getKey(), rate,
                            rate == CloudReport.RATES.getFirst() ? time : time.dividedBy(SHORTER), turn);
                }
                progress.did(roundSeconds / turns);
            }
            Collections.rotate(turned, -1);
        }
        progress.end();
    }

    private void load(CloudReport report, String column, int rate, Duration time, long seed)
            throws Exception {
        System.gc(); // a collection during the load would also stop the link
        Duration busy = Kernel.busy();
        long began = System.nanoTime();
        Supplier<CloudLoad> load = () -> new CloudLoad(Objects.requireNonNull(columns.get(column)),
                (of, millis) -> report.add(column, rate, of, millis));
        load.get().run(rate, time, seed);
        double available = (double) (System.nanoTime() - began) * Runtime.getRuntime().availableProcessors();
        report.addBusy(column, rate, Kernel.busy().minus(busy).toNanos() / available);
        load.get().runChanges(rate, time.dividedBy(SHORTER), seed);
    }
}
