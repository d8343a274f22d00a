package dev.synod.bench;

import dev.synod.bench.SlowRun.Result;
import dev.synod.bench.cluster.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * Runs the scenarios of {@code bench/run --slow}. The systems mostly wait, so each scenario runs on all of
 * them at the same time. Use each instance once.
 */
final class SlowBenchmark {
    /** Synod is more patient with its first leader for 10 s. */
    private static final Duration SETTLE = Duration.ofSeconds(10);
    /** The approximate time of the start, and of each scenario beyond its length, for the progress. */
    private static final int START_SECONDS = 30;
    private static final int EXTRA_SECONDS = 8;

    private interface Step {
        void run(SlowRun system) throws Exception;
    }

    private record Cell(Slowness scenario, String system) {}

    private final Options options;
    private final List<Cluster> clusters;
    /** The systems that have not failed. */
    private final List<SlowRun> running = new CopyOnWriteArrayList<>();
    private final Map<Cell, Result> results = new ConcurrentHashMap<>();
    private final Progress progress;

    SlowBenchmark(Systems systems, Options options, boolean terminal) throws Exception {
        this.options = options;
        clusters = systems.create("slow", 0, true);
        clusters.forEach(cluster -> running.add(new SlowRun(cluster, systems.disksOf(cluster))));
        progress = new Progress(terminal, START_SECONDS + options.slowScenarios().stream()
                .mapToLong(scenario -> length(scenario).toSeconds() + EXTRA_SECONDS).sum());
    }

    private Duration length(Slowness scenario) {
        return scenario.length(Duration.ofSeconds(options.longSeconds()));
    }

    /** Measures, prints the report, and returns the exit status. */
    int run(Machine machine) throws Exception {
        progress.begin("starting the members", "all systems");
        onAll("the start", SlowRun::start);
        Thread.sleep(SETTLE);
        progress.did(START_SECONDS);
        for (Slowness scenario : options.slowScenarios()) {
            progress.begin(scenario.id, scenario.title);
            onAll("the start before " + scenario.id, SlowRun::restore);
            onAll(scenario.id, system -> results.put(new Cell(scenario, system.cluster.name()),
                    system.measure(scenario, length(scenario))));
            progress.did((double) length(scenario).toSeconds() + EXTRA_SECONDS);
            progress.end();
            System.err.println("       " + String.join(" | ", row(scenario)));
        }
        return report(machine);
    }

    /** A system that fails is left out from then on, because its state is unknown. */
    private void onAll(String what, Step step) throws Exception {
        List<SlowRun> systems = List.copyOf(running);
        Parallel.run(systems.size(), systems.size(), number -> {
            SlowRun system = systems.get(number);
            try {
                step.run(system);
            } catch (Exception e) {
                progress.failed("%s of %s: %s".formatted(what, system.cluster.name(), e));
                running.remove(system);
                system.cluster.close();
            }
        });
    }

    private int report(Machine machine) throws IOException {
        List<String> header = new ArrayList<>(List.of(""));
        clusters.forEach(cluster -> header.add(cluster.name()));
        header.add("sessions of Synod that stayed ACTIVE");
        List<Report.Table> tables = List.of(new Report.Table(
                "Locks lost; elections; writes that succeed; longest time without a write", header,
                options.slowScenarios().stream().map(this::row).toList()));
        List<String> conditions = List.of(
                clusters.stream().map(cluster -> cluster.name() + " " + cluster.version())
                        .collect(Collectors.joining(", ", "Measured: ", ".")),
                "All systems at the same time on one machine: " + machine + ".",
                "Each scenario ran once, for %d s unless it names a longer stall."
                        .formatted(options.longSeconds()));
        System.out.print(Text.plain(tables, conditions));
        if (options.docs().isPresent()) {
            Document.SLOW.replace(options.docs().get(), Text.markdown(tables, conditions));
        }
        int failed = options.slowScenarios().size() * clusters.size() - results.size();
        System.out.printf("%n%d passed, %d failed%n", results.size(), failed);
        return failed == 0 ? 0 : 1;
    }

    private List<String> row(Slowness scenario) {
        List<String> cells = new ArrayList<>(List.of(scenario.title));
        for (Cluster cluster : clusters) {
            Result result = results.get(new Cell(scenario, cluster.name()));
            cells.add(result == null ? "failed" : result.toString());
        }
        Result synod = results.get(new Cell(scenario, Report.SYNOD));
        cells.add(synod == null ? "–" : synod.steady() + " of " + SlowRun.HOLDERS);
        return cells;
    }
}
