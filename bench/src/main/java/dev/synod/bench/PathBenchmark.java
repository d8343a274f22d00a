package dev.synod.bench;

import dev.synod.bench.cluster.SynodCluster;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.Credentials;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** Compares the path of calls in two builds. {@code bench/run --path} starts this. */
public final class PathBenchmark {
    static final int MEMBERS = 3;
    private static final Duration TIME = Duration.ofSeconds(20);

    private final Path work;
    private final Credentials credentials;

    private PathBenchmark(Path work) throws Exception {
        this.work = work;
        this.credentials = Certificate.make(work);
    }

    /**
     * Runs the benchmark.
     *
     * @param arguments a working folder, and optionally {@code --docs PAGE}. The folder has the distributions
     *     {@code ours} and {@code theirs}, the same as {@code ours-counted} and {@code theirs-counted} with a
     *     Java agent that counts, and the folder {@code ports} for that agent
     */
    public static void main(String[] arguments) {
        try {
            new PathBenchmark(Path.of(arguments[0]))
                    .run(arguments.length > 1 ? List.of(Path.of(arguments[2])) : List.of());
            System.exit(0);
        } catch (Exception e) {
            Main.brokeOff("bench/run --path", e);
        }
    }

    private void run(List<Path> pages) throws Exception {
        Machine machine = Machine.look(work, MEMBERS);
        Report.Table times;
        String other;
        List<String> conditions;
        try (SynodCluster ours = cluster("ours"); SynodCluster theirs = cluster("theirs")) {
            ours.create();
            theirs.create();
            other = theirs.version().replace("-SNAPSHOT", "");
            times = new Report.Table("Processor time at 200 calls in a second",
                    List.of("", "this build", other, "ratio"), PathTimes.of(ours, theirs, TIME));
            conditions = List.of(
                    "Measured: Synod %s and %s at the same time.".formatted(ours.version(), other),
                    "3 members of each, with TLS, and all clients on one machine: %s.".formatted(machine));
        }
        var report = new PathReport(count("ours-counted"), count("theirs-counted"), other);
        List<Report.Table> tables = new ArrayList<>(report.byLayer());
        tables.addAll(List.of(report.totals(), times));
        System.out.print(Text.plain(tables, conditions));
        for (Path page : pages) {
            Document.PATH.replace(page,
                    Text.markdown(List.of(times, report.byLayer(report.ours().firstEntry().getKey())),
                            conditions));
        }
        System.out.printf("%n%d passed, 0 failed%n", report.ours().size() + times.rows().size());
    }

    private SequencedMap<String, Map<Layer, PathTrace.Cost>> count(String build) throws Exception {
        System.err.println("counting in " + build);
        try (SynodCluster cluster = cluster(build)) {
            cluster.create();
            return PathCounts.of(cluster, work.resolve("ports"));
        }
    }

    private SynodCluster cluster(String build) throws Exception {
        var cluster = new SynodCluster(build, work.resolve(build),
                Files.createDirectories(work.resolve("members-" + build)),
                Collections.nCopies(MEMBERS, List.of()), new SynodCluster.Settings(credentials, 0));
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        return cluster;
    }
}
