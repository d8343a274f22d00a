package dev.synod.job;

import org.jspecify.annotations.Nullable;

/**
 * One run of a job, or consecutive planned times or a trigger that did not start.
 *
 * @param planned the planned time, or the time of the trigger; for several times, the first one
 * @param lastMissed the last of the missed or skipped times. For the run of a trigger, the planned time that
 *     it also runs. Otherwise 0
 * @param attempt counts the starts of a planned time or a trigger from 1; 0 without a start
 * @param token the fencing token of the run; 0 without a start
 * @param startedMillis the time of day at the sidecar of the run
 * @param identity the identity of the session of the run
 */
public record Run(Outcome outcome, long planned, long lastMissed, int attempt, long token, long startedMillis,
        long durationMillis, String identity, Details details) {
    /** How a run ended. The names are stored. */
    public enum Outcome {
        RUNNING,
        SUCCEEDED,
        FAILED,
        LOST,
        MISSED,
        /** Such a run is removed from the record. */
        NOT_STARTED,
        STOPPED,
        /** The job was paused. */
        SKIPPED
    }

    /** Whether somebody has asked to stop a run, or not to repeat it. */
    public enum Stop {
        NONE,
        ASKED,
        /** Also a client that cannot end its work gives the run up. */
        FORCED
    }

    /**
     * The cause of a run, its failures, and its stop.
     *
     * @param trigger null for a planned time
     * @param losses the lost runs of this time or trigger so far, without those of a graceful stop
     * @param failures its failed runs so far
     * @param retryMillis when a failed run is repeated; 0 for never
     * @param error why it did not succeed, in one line; may be empty
     */
    public record Details(@Nullable Trigger trigger, int losses, int failures, long retryMillis,
            Stop stop, String error) {
        /** Whether the run must end, and must not be repeated. */
        public boolean isStopped() {
            return stop != Stop.NONE;
        }

        static Details of(@Nullable Trigger trigger, int losses, int failures) {
            return new Details(trigger, losses, failures, 0, Stop.NONE, "");
        }
    }

    static Run times(Outcome outcome, long first, long last) {
        return new Run(outcome, first, last, 0, 0, 0, 0, "", Details.of(null, 0, 0));
    }

    static Run unstarted(Outcome outcome, Trigger trigger, String why) {
        return new Run(outcome, trigger.planned(), 0, 0, 0, 0, 0, "",
                new Details(trigger.inRun(), 0, 0, 0, Stop.NONE, why));
    }

    /** The latest time for which this entry stands. */
    long lastTime() {
        return Math.max(planned, lastMissed);
    }

    /** This run of a trigger, which also has raised the mark to its time. */
    Run alsoPlanned() {
        return new Run(outcome, planned, planned, attempt, token, startedMillis, 0, identity, details);
    }

    Run ended(Outcome how, long afterMillis, Details more) {
        return new Run(how, planned, lastMissed, attempt, token, startedMillis, afterMillis, identity, more);
    }

    /** This run, which must end and must not be repeated. */
    Run stopped(Stop stop, String error) {
        return ended(outcome, durationMillis,
                new Details(details.trigger, details.losses, details.failures, 0, stop, error));
    }
}
