package dev.synod.simulation;

import dev.synod.simulation.port.Fault;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.RunResult;
import dev.synod.simulation.port.TraceSink;
import dev.synod.simulation.world.SimulationRun;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The settings that all runs of a command share.
 *
 * @param subject the subject; null if the seed determines it
 * @param knobs changes to the knobs of the seeds; may be empty
 * @param faults the faults; null for random ones
 */
record Setup(@Nullable SubjectKind subject, String knobs, @Nullable List<Fault> faults) {
    /**
     * The subject of a seed. Of the odd seeds, groups, balance and holds have every sixteenth each, and the
     * whole member the others. Of the even ones, agents have every fourth, slowness, a bad minority, reach
     * and jobs every eighth each, and the core the others.
     */
    SubjectKind kind(long seed) {
        SubjectKind told = subject;
        if (told != null) {
            return told;
        }
        if ((seed & 15) == 15) {
            return (seed & 16) == 0 ? SubjectKind.GROUPS : SubjectKind.BALANCE;
        }
        if ((seed & 31) == 13) {
            return SubjectKind.HOLDS;
        }
        if ((seed & 1) == 1) {
            return SubjectKind.COORDINATION;
        }
        if ((seed & 15) == 12) {
            return SubjectKind.SLOWNESS;
        }
        if ((seed & 15) == 4) {
            return SubjectKind.MINORITY;
        }
        if ((seed & 15) == 8) {
            return SubjectKind.REACH;
        }
        if ((seed & 15) == 10) {
            return SubjectKind.JOBS;
        }
        return (seed & 7) == 6 ? SubjectKind.AGENTS : SubjectKind.REGISTER;
    }

    /** All subjects that the seeds may have. */
    List<SubjectKind> kinds() {
        SubjectKind told = subject;
        return told == null ? SubjectKind.ALL : List.of(told);
    }

    /**
     * The seeds of a batch: {@code count} in a row, and then further ones of the subjects that have had fewer
     * than {@code each}.
     */
    LongStream seeds(long first, long count, long each) {
        long[] counts = new long[SubjectKind.ALL.size()];
        LongStream.Builder further = LongStream.builder();
        for (long index = 0; kinds().stream().anyMatch(kind -> counts[kind.ordinal()] < each); index++) {
            if (counts[kind(first + index).ordinal()]++ < each && index >= count) {
                further.add(first + index);
            }
        }
        return LongStream.concat(LongStream.range(0, count).map(index -> first + index), further.build());
    }

    /** The knobs of a seed. */
    Knobs knobs(long seed) {
        return kind(seed).subject().draw(seed).with(knobs);
    }

    RunResult run(long seed) {
        return run(seed, null);
    }

    RunResult run(long seed, @Nullable TraceSink trace) {
        return SimulationRun.run(seed, knobs(seed), faults, trace, kind(seed).subject());
    }

    /** Runs a seed with the given knobs and faults. */
    RunResult run(long seed, Knobs whole, @Nullable List<Fault> struck, @Nullable TraceSink trace) {
        return SimulationRun.run(seed, whole, struck, trace, kind(seed).subject());
    }
}
