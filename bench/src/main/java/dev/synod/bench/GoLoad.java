package dev.synod.bench;

import dev.synod.bench.cluster.Cluster;
import dev.synod.bench.cluster.EtcdCluster;
import dev.synod.bench.cluster.SynodCluster;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.HdrHistogram.Histogram;

/**
 * Runs loads with the Go client of a system, in the program {@code bench/load}. Clients share the processors
 * with the members, so their cost changes the result.
 *
 * @param column the name of the results in the report
 * @param system the name of the system for the program
 * @param endpoints the address of each member
 */
record GoLoad(Path program, Cluster cluster, String column, String system, IntFunction<String> endpoints) {
    private static final Set<Load.Work> WORKS = EnumSet.of(Load.Work.READ, Load.Work.WRITE, Load.Work.LOCK);
    private static final long EXIT_SECONDS = 60;

    /** Returns the Go client for a scenario on a cluster; empty if the program has none. */
    static Optional<GoLoad> of(Path program, Cluster cluster, Scenario scenario) {
        if (scenario.protocol != Scenario.Protocol.OWN
                || scenario.load().filter(load -> WORKS.contains(load.work())).isEmpty()) {
            return Optional.empty();
        }
        return switch (cluster) {
            case EtcdCluster etcd ->
                    Optional.of(new GoLoad(program, etcd, Report.ETCD_FROM_GO, "etcd", etcd::endpoint));
            case SynodCluster synod when synod.name().equals(Report.SYNOD) ->
                    Optional.of(new GoLoad(program, synod, Report.SYNOD_FROM_GO, "synod", synod::endpoint));
            default -> Optional.empty();
        };
    }

    /** Runs the load of a scenario, and adds the measured values. The values for it must exist. */
    void measure(Duration time, Scenario scenario, Figures figures) throws Exception {
        Process process = new ProcessBuilder(command(scenario.load().orElseThrow()))
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        try {
            line(process);
            Thread.sleep(LoadRun.LEAD_IN_MILLIS);
            Usage before = Usage.before(cluster, process.toHandle(), () -> ended(process));
            Thread.sleep(time);
            Usage after = Usage.after(cluster, process.toHandle(), () -> ended(process));
            process.getOutputStream().close();
            var latencies = new Histogram(LoadRun.DIGITS);
            process.inputReader(StandardCharsets.UTF_8).lines().mapToLong(Long::parseLong)
                    .forEach(latencies::recordValue);
            if (!process.waitFor(EXIT_SECONDS, TimeUnit.SECONDS) || process.exitValue() != 0
                    || latencies.getTotalCount() == 0) {
                throw new IOException("bench/load has failed, or no operation ended");
            }
            after.addSince(before, scenario, cluster, column, figures);
            LoadRun.addLatenciesAndMemory(latencies, cluster, column, scenario, figures);
        } finally {
            process.destroyForcibly();
        }
    }

    private List<String> command(Load load) {
        List<String> command = new ArrayList<>(List.of(program.toString(), "-system=" + system,
                "-work=" + load.work().name().toLowerCase(Locale.ROOT), "-under-way=" + load.underWay(),
                "-names=" + load.names(), "-rate=" + load.rate()));
        Clients.membersOf(cluster, load.clients()).forEach(member -> command.add(endpoints.apply(member)));
        return command;
    }

    /** The number of operations that have ended. */
    private static double ended(Process process) throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        return Long.parseLong(line(process));
    }

    private static String line(Process process) throws IOException {
        String line = process.inputReader(StandardCharsets.UTF_8).readLine();
        if (line == null) {
            throw new IOException("bench/load has failed, and has printed its error");
        }
        return line;
    }
}
