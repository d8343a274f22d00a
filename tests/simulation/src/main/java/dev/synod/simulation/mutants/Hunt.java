package dev.synod.simulation.mutants;

import dev.synod.simulation.port.RunResult;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The result of the search for one mutant: one seed after the other, until a run fails or the limit is
 * reached.
 *
 * @param mutant the planted bug
 * @param seeds number of runs
 * @param unsound the first run that also failed without the bug, and so says nothing about it; normally null.
 *     It shows a bug of the product or of the simulator
 * @param killer the seed that found the bug
 * @param invariant the invariant that this run violated; empty if the bug was not found
 */
public record Hunt(Mutant mutant, int seeds, @Nullable RunResult unsound, long killer, String invariant) {
    /**
     * Searches for a mutant.
     *
     * @param run runs a seed with the mutant and its knobs; returns the violated invariant, or an empty text
     * @param sound runs a seed with the same knobs and without the bug; a failure counts only if this passes
     */
    public static Hunt of(Mutant mutant, long firstSeed, LongFunction<String> run,
            LongFunction<RunResult> sound) {
        RunResult unsound = null;
        for (int i = 0; i < mutant.seedsMax(); i++) {
            long seed = firstSeed + i;
            String invariant = run.apply(seed);
            if (invariant.isEmpty()) {
                continue;
            }
            RunResult without = sound.apply(seed);
            if (without.passed()) {
                return new Hunt(mutant, i + 1, unsound, seed, invariant);
            }
            unsound = unsound == null ? without : unsound;
        }
        return new Hunt(mutant, mutant.seedsMax(), unsound, 0, "");
    }

    /** Whether the bug was found. */
    public boolean killed() {
        return !invariant.isEmpty();
    }

    /** Whether the bug was found, and no run was unsound. */
    public boolean passed() {
        return killed() && unsound == null;
    }
}
