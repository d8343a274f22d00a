package dev.synod.job;

/**
 * How the work of a run ended, as its client reports it.
 *
 * @param outcome SUCCEEDED, FAILED, LOST or NOT_STARTED
 * @param error any text, of which the beginning of the first line is kept
 * @param isGraceful whether the work was lost because its client was asked to stop. For NOT_STARTED,
 *     whether the run was meant for another client, whose reason is more important
 */
public record Report(Run.Outcome outcome, String error, boolean isGraceful) {
    static final int ERROR_BYTES_MAX = 200;

    /** Shortens the error. */
    public Report {
        error = RecordText.firstLine(error, ERROR_BYTES_MAX);
    }

    /** A report without details. */
    public static Report of(Run.Outcome outcome) {
        return new Report(outcome, "", false);
    }
}
