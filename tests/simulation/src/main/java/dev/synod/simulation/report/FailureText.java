package dev.synod.simulation.report;

import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.RunResult;

/** Describes a failed run, with everything that is needed to repeat it. */
public final class FailureText {
    private FailureText() {}

    /**
     * The description.
     *
     * @param commit the commit of the sources
     * @param extra further arguments of the run, such as {@code --plant}, with a leading space; may be empty
     */
    public static String of(RunResult result, String commit, String extra) {
        RunResult.Failure failure = result.failure();
        if (failure == null) {
            return "seed " + Numbers.seed(result.seed()) + " passed\n";
        }
        return """
                FAILED seed %s
                  invariant  %s
                  what       %s
                  when       %s s, event %s
                  commit     %s
                  jdk        %s
                  knobs      %s
                  faults     %s
                  replay     %s
                """
                .formatted(Numbers.seed(result.seed()), failure.invariant(), failure.message(),
                        TraceText.time(failure.timeNanos()).strip(), failure.step(), commit,
                        Runtime.version(), result.knobs(), result.faults().size(), replay(result, extra));
    }

    /** The command that repeats the run. */
    public static String replay(RunResult result, String extra) {
        String overrides = overrides(result.seed(), result.knobs());
        return "tests/simulation/run --seed " + Numbers.seed(result.seed())
                + (overrides.isEmpty() ? "" : " --knobs '" + overrides + "'") + extra;
    }

    /** The knobs that differ from those of the seed. */
    public static String overrides(long seed, Knobs knobs) {
        Knobs drawn = Knobs.draw(seed);
        StringBuilder text = new StringBuilder();
        for (Knob knob : Knob.values()) {
            if (drawn.get(knob) != knobs.get(knob)) {
                text.append(text.isEmpty() ? "" : " ").append(knob.text()).append('=')
                        .append(knobs.text(knob));
            }
        }
        return text.toString();
    }
}
