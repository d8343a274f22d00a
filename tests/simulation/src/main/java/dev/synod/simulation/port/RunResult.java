package dev.synod.simulation.port;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run.
 *
 * @param seed its seed
 * @param knobs its knobs
 * @param faults the faults that took effect, in order; another run can use them instead of random ones
 * @param failure the error, or null
 * @param unrecoverable whether the faults left no core that could continue, which the atlas allows; then
 *     liveness was not checked
 * @param steps number of events
 * @param simulatedNanos elapsed true time
 * @param traceHash equal for equal runs
 * @param counters what happened in the run
 * @param history the operations of the clients
 */
public record RunResult(
        long seed,
        Knobs knobs,
        List<Fault> faults,
        @Nullable Failure failure,
        boolean unrecoverable,
        long steps,
        long simulatedNanos,
        long traceHash,
        Counters counters,
        History history) {

    /** The names in {@link Counters.Group#TOTAL}. */
    public static final String EVENTS = "events";

    /** Frames that were sent. */
    public static final String MESSAGES = "messages";

    /** Operations of clients that have ended with any result, without those of {@link FaultKind#OVERLOAD}. */
    public static final String OPERATIONS = "client operations";

    /** How often a process became the leader. */
    public static final String LEADER_CHANGES = "leader changes";

    /** The highest index that any process knows to be decided. */
    public static final String DECIDED = "entries decided";

    /** Faults that took effect. */
    public static final String FAULTS = "faults";

    /**
     * The error.
     *
     * @param invariant short name that distinguishes kinds of errors
     * @param message the description with values
     * @param step the event after which it was detected
     * @param timeNanos true time
     */
    public record Failure(String invariant, String message, long step, long timeNanos) {}

    /** Whether the run had no error. */
    public boolean passed() {
        return failure == null;
    }
}
