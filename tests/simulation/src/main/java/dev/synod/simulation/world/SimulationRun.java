package dev.synod.simulation.world;

import dev.synod.simulation.port.Fault;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.RunResult;
import dev.synod.simulation.port.Subject;
import dev.synod.simulation.port.TraceSink;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Runs the simulation. One call is one complete run. */
public final class SimulationRun {
    private SimulationRun() {}

    /**
     * Runs {@code subject} in the simulated world of a seed. Two calls with equal arguments have exactly the
     * same events, also in different processes. Can be called on any thread; runs share nothing.
     *
     * @param knobs null to use those of the seed
     * @param faults null for random faults. A list, such as a part of {@link RunResult#faults()}, replaces
     *     all random faults; random effects of the knobs, such as loss and latency, remain
     * @param trace null for no trace
     * @throws IllegalStateException if the simulation itself fails, and not the subject
     */
    public static RunResult run(
            long seed,
            @Nullable Knobs knobs,
            @Nullable List<Fault> faults,
            @Nullable TraceSink trace,
            Subject subject) {
        return new World(seed, knobs == null ? Knobs.draw(seed) : knobs, faults, trace, subject)
                .run();
    }
}
