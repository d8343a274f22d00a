package dev.synod.bench;

import dev.synod.bench.FleetReport.Row;
import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.SynodCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Measures what thousands of idle clients cost each system, and how soon Synod's jobs start. */
final class FleetBenchmark {
    /** The JVMs compile the code of renewals, and return the memory that the start has needed. */
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    /** An estimate for the progress. */
    private static final double STEP_SECONDS = 75;

    private interface Step {
        void run() throws Exception;
    }

    private final Systems systems;
    private final Options options;
    private final Progress progress;
    private final FleetReport report = new FleetReport();
    private final Set<String> versions = new LinkedHashSet<>();
    private final List<String> failures = new ArrayList<>();
    private int passed;

    FleetBenchmark(Systems systems, Options options, boolean terminal) {
        this.systems = systems;
        this.options = options;
        progress = new Progress(terminal, STEP_SECONDS * options.fleet().size() * options.systems().size());
    }

    /** Prints the report, and returns the exit status. */
    int run(Machine machine) throws Exception {
        for (int clients : options.fleet()) {
            for (Cluster cluster : systems.createForAgents("fleet-" + clients, clients)) {
                if (clients != FleetReport.NO_CROWD) {
                    String what = String.format(Locale.ROOT, "%,d clients", clients);
                    measure(what, cluster, () -> measureCrowd(cluster, clients));
                } else if (cluster instanceof SynodCluster synod) {
                    measure("watches and jobs", cluster, () -> measureWatchesAndJobs(synod));
                }
                progress.did(STEP_SECONDS);
            }
        }
        progress.end();
        List<String> conditions = List.of("Measured: " + String.join(", ", versions) + ".",
                "Everything on one machine: " + machine + ".");
        System.out.print(Text.plain(report.tables(), conditions));
        if (options.docs().isPresent()) {
            Document.FLEET.replace(options.docs().get(), Text.markdown(report.tables(), conditions));
        }
        failures.forEach(failure -> System.out.println("FAILED: " + failure));
        System.out.printf(Locale.ROOT, "%n%d passed, %d failed%n", passed, failures.size());
        return Integer.signum(failures.size());
    }

    /** A system that fails keeps the figures that it has so far. */
    private void measure(String what, Cluster cluster, Step step) {
        progress.begin(what + ", " + cluster.name(), "measuring");
        System.gc(); // a full collection during the step would stop all clients for seconds
        try (cluster) {
            cluster.create();
            Outage.awaitServing(cluster);
            versions.add(cluster.name() + " " + cluster.version());
            step.run();
            passed++;
        } catch (Exception e) {
            Throwable cause = e;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            failures.add("%s, %s: %s (%s)".formatted(what, cluster.name(), e.getMessage(), cause));
            progress.failed(failures.getLast());
        }
    }

    private void measureCrowd(Cluster cluster, int clients) throws Exception {
        String system = cluster.name();
        try (var crowd = new Crowd(cluster)) {
            crowd.gather(clients);
            Thread.sleep(WARM_UP);
            Millicores ofMembers = Millicores.ofMembers(cluster);
            var ofClients = new Millicores(List.of(ProcessHandle.current()));
            Thread.sleep(Duration.ofSeconds(options.longSeconds()));
            report.set(clients, Row.MEMBERS_TIME, system, ofMembers.average() * cluster.members());
            report.set(clients, Row.CLIENTS_TIME, system, ofClients.average());
            report.set(clients, Row.MEMORY, system, crowd.memoryMib());
            report.set(clients, Row.NOTIFY, system, crowd.secondsToNotify());
            crowd.killLeader();
            report.set(clients, Row.KEEPERS, system, (double) crowd.keepers());
            report.set(clients, Row.MARGIN, system, crowd.leastGuarantee().toMillis() / 1e3);
            report.set(clients, Row.MEMORY_AFTER, system, crowd.memoryMib());
        }
    }

    private void measureWatchesAndJobs(SynodCluster cluster) throws Exception {
        double copies = Copies.measure(cluster);
        JobTimes jobs = JobTimes.measure(cluster);
        Map.of(Row.COPIES, copies, Row.LATENESS, jobs.lateSeconds(), Row.TRIGGER, jobs.triggerSeconds(),
                Row.PAUSE, jobs.pauseSeconds(), Row.STOP, jobs.stopSeconds(),
                Row.THOUSAND, jobs.lastOfThousandSeconds())
                .forEach((row, value) -> report.set(FleetReport.NO_CROWD, row, cluster.name(), value));
    }
}
