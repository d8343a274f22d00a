package dev.synod.bench;

import dev.synod.bench.SlowRun.Result;
import dev.synod.bench.cluster.Cluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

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
            System.err.println("       locks lost: " + String.join(" | ", row(scenario, Result::lost)));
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
        List<Report.Table> tables = List.of(table("Locks lost, of six", Result::lost),
                table("Longest time without a write, s",
                        result -> String.format(Locale.ROOT, "%.1f", result.gapSeconds())),
                table("Writes that succeed, %", result -> Math.round(100 * result.writtenShare())),
                table("Elections", Result::elections),
                table("Sessions whose clients reported no doubt, of six", Result::steady));
        List<String> conditions = List.of(Report.measured(clusters),
                "All systems at the same time on one machine: " + machine + ".",
                "Each scenario ran once, for %d s unless it names a longer stall."
                        .formatted(options.longSeconds()));
        System.out.print(Text.plain(tables, conditions));
        if (options.docs().isPresent()) {
            Document.SLOW.replace(options.docs().get(), Text.markdown(tables.subList(0, 2), conditions));
        }
        int failed = options.slowScenarios().size() * clusters.size() - results.size();
        System.out.printf("%n%d passed, %d failed%n", results.size(), failed);
        return failed == 0 ? 0 : 1;
    }

    private Report.Table table(String title, Function<Result, Object> figure) {
        return new Report.Table(title,
                Stream.concat(Stream.of(""), clusters.stream().map(Cluster::name)).toList(),
                options.slowScenarios().stream().map(scenario -> row(scenario, figure)).toList());
    }

    private List<String> row(Slowness scenario, Function<Result, Object> figure) {
        List<String> cells = new ArrayList<>(List.of(scenario.title));
        for (Cluster cluster : clusters) {
            Result result = results.get(new Cell(scenario, cluster.name()));
            cells.add(result == null ? "failed" : figure.apply(result).toString());
        }
        return cells;
    }
}
