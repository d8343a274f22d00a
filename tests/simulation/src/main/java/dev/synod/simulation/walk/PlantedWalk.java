package dev.synod.simulation.walk;

import java.util.function.Function;

/**
 * The search that must find a planted bug by its effect on the decisions of the group. It runs with classes
 * that contain the bug ({@link dev.synod.simulation.mutants.MutantLoader}), accepts the name of the bug, and
 * returns the text of its report.
 */
final class PlantedWalk implements Function<String, String> {
    @Override
    public String apply(String mutant) {
        WalkOptions options = WalkSuite.planted(mutant);
        return ExhaustiveWalk.run(options, new ParallelRunner(1), (depth, states, transitions) -> {})
                .render();
    }
}
