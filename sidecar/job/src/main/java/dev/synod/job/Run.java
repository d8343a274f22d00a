package dev.synod.job;

/**
 * One run of a job, or consecutive planned times that were missed.
 *
 * @param planned the planned time; for missed times, the first one
 * @param lastMissed the last of the missed times; 0 for a run
 * @param attempt 1 for the first run of a planned time; 0 for missed times
 * @param token the fencing token of the run; 0 for missed times
 * @param startedMillis the time of day at the sidecar of the run
 * @param identity the identity of the session of the run
 */
public record Run(Outcome outcome, long planned, long lastMissed, int attempt, long token, long startedMillis,
        long durationMillis, String identity) {
    /** How a run ended. The names are stored. */
    public enum Outcome {
        RUNNING,
        SUCCEEDED,
        FAILED,
        LOST,
        MISSED,
        /** Such a run is removed from the record. */
        NOT_STARTED
    }

    static Run missed(long first, long last) {
        return new Run(Outcome.MISSED, first, last, 0, 0, 0, 0, "");
    }

    Run ended(Outcome how, long afterMillis) {
        return new Run(how, planned, 0, attempt, token, startedMillis, afterMillis, identity);
    }
}
