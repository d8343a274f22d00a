package dev.synod.job;

import org.jspecify.annotations.Nullable;

/**
 * One run of a job, or consecutive planned times or a trigger that did not start.
 *
 * @param planned the planned time, or the time of the trigger; for several times, the first one
 * @param lastMissed the last of the missed or skipped times; otherwise 0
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

    /**
     * What release 0.4.0 does not store.
     *
     * @param trigger null for a planned time
     * @param losses the lost runs of this time or trigger so far, without those of a graceful stop
     * @param failures its failed runs so far
     * @param retryMillis when a failed run is repeated; 0 for never
     * @param isStopped whether somebody has asked to stop the run, or not to repeat it
     * @param error why it did not succeed, in one line; may be empty
     */
    public record Details(@Nullable Trigger trigger, int losses, int failures, long retryMillis,
            boolean isStopped, String error) {
        static Details of(@Nullable Trigger trigger, int losses, int failures) {
            return new Details(trigger, losses, failures, 0, false, "");
        }
    }

    static Run times(Outcome outcome, long first, long last) {
        return new Run(outcome, first, last, 0, 0, 0, 0, "", Details.of(null, 0, 0));
    }

    static Run unstarted(Outcome outcome, Trigger trigger, String why) {
        return new Run(outcome, trigger.seconds(), 0, 0, 0, 0, 0, "",
                new Details(trigger, 0, 0, 0, false, why));
    }

    Run ended(Outcome how, long afterMillis, Details more) {
        return new Run(how, planned, 0, attempt, token, startedMillis, afterMillis, identity, more);
    }

    /** This run, which must end and must not be repeated. */
    Run stopped(String error) {
        return ended(outcome, durationMillis,
                new Details(details.trigger, details.losses, details.failures, 0, true, error));
    }
}
