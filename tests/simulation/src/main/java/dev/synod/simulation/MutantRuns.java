package dev.synod.simulation;

import dev.synod.simulation.port.RunResult;
import java.util.function.LongFunction;

/** Runs seeds with classes that contain the bug; returns the violated invariant, or an empty text. */
final class MutantRuns implements LongFunction<String> {
    private final Setup setup;

    MutantRuns(String subject, String knobs) {
        setup = new Setup(SubjectKind.named(subject), knobs, null);
    }

    @Override
    public String apply(long seed) {
        RunResult.Failure failure = setup.run(seed).failure();
        return failure == null ? "" : failure.invariant();
    }
}
