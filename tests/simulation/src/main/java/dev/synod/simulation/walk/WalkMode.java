package dev.synod.simulation.walk;

import dev.synod.simulation.mutants.Mutant;
import dev.synod.simulation.mutants.MutantCatalogue;
import dev.synod.simulation.mutants.MutantLoader;
import java.io.PrintStream;
import java.util.Locale;
import java.util.function.Function;

/**
 * Runs the {@link WalkSuite} from the command line: first the planted bugs, because they need only seconds.
 */
public final class WalkMode {
    private static final long STATES_MIN = 1_000_000;
    private static final long PROGRESS_NANOS = 10_000_000_000L;

    private WalkMode() {}

    /**
     * Runs the searches, prints the results, and {@code N passed, M failed} as the last line.
     *
     * @return whether nothing failed
     */
    public static boolean run(int threads, PrintStream out, PrintStream err) {
        int passed = 0;
        int failed = 0;
        for (Mutant mutant : MutantCatalogue.read().named(WalkSuite.planted())) {
            String report = walk(mutant);
            out.println(report);
            boolean found = report.contains(WalkReport.VIOLATION);
            passed += found ? 1 : 0;
            failed += found ? 0 : 1;
        }
        long states = 0;
        for (WalkOptions options : WalkSuite.clean()) {
            WalkReport report = walk(options, threads, out, err);
            states += report.states();
            passed += report.closed() ? 1 : 0;
            failed += report.closed() ? 0 : 1;
        }
        if (states < STATES_MIN) {
            out.printf(Locale.ROOT, "FAILED %,d states are too few for the bounds to mean anything%n",
                    states);
            failed++;
        }
        out.println(passed + " passed, " + failed + " failed");
        return failed == 0;
    }

    /** Runs the search with a planted bug; returns the report. */
    static String walk(Mutant mutant) {
        Function<String, String> walk = MutantLoader.of(mutant).create(PlantedWalk.class);
        return walk.apply(mutant.id());
    }

    private static WalkReport walk(WalkOptions options, int threads, PrintStream out, PrintStream err) {
        ParallelRunner runner = new ParallelRunner(threads);
        long[] told = {runner.nowNanos()};
        WalkReport report = ExhaustiveWalk.run(options, runner, (depth, states, transitions) -> {
            if (runner.nowNanos() - told[0] >= PROGRESS_NANOS) {
                told[0] = runner.nowNanos();
                err.printf(Locale.ROOT, "  %s: depth %d, %,d states, %,d transitions%n", options.name(),
                        depth,
                        states, transitions);
            }
        });
        out.println(report.render());
        return report;
    }
}
