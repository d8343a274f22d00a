package dev.synod.job;

import dev.synod.job.JobRecord.Requests;
import dev.synod.job.Run.Details;
import dev.synod.job.Run.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * The records with which a restored or recovered cluster starts. The old cluster may have started any run
 * between its backup and its end. So all that was due up to the restore is reported, and does not run.
 *
 * <p>A job that was created after the backup has no record. A client with its own scheduler would run its
 * latest time, so it reads the <b>note</b> instead. That is the record of a deleted job with an empty name,
 * which lists leave out, and which expires when no catch-up time can reach the restore.
 */
public final class RestoredJobs {
    /** The namespace of the note, for the jobs of all namespaces. */
    public static final String NOTE_NAMESPACE = "default";
    /** The key of the note. */
    public static final String NOTE_KEY = JobRecord.KEY_PREFIX;

    private static final String MAY_HAVE_RUN =
            "this may have run before the cluster was restored or created; check that before you repeat it";
    private static final String MAY_BE_DONE =
            "this may have been completed before the cluster was restored; check that before you repeat it";

    private RestoredJobs() {}

    /** The note of a cluster that is restored at this time. */
    public static JobRecord note(long nowSeconds) {
        return record(JobRecord.withoutJob(JobSettings.YEAR_SECONDS, 0, 0), nowSeconds);
    }

    /** What stands for a key that does not exist, given the text of the note, which may be empty. */
    static JobRecord absent(String note) {
        JobRecord record = JobRecord.parse(note);
        return record == null || record.exists() ? JobRecord.NONE : record;
    }

    /** Returns a record of the old cluster as the new one must have it. */
    public static JobRecord record(JobRecord old, long nowSeconds) {
        if (!old.exists()) {
            // Only the client that creates it again knows its schedule.
            long until = nowSeconds + old.settings().catchUpSeconds() + JobRecord.AHEAD_SECONDS;
            return JobRecord.withoutJob(old.settings().catchUpSeconds(), old.mark(),
                    Math.max(old.next(), until)).with(new Requests(0, "", nowSeconds, null), List.of());
        }
        List<Run> runs = new ArrayList<>(old.heldWith(0).runs());
        if (!runs.isEmpty() && mayBeRepeated(runs.getFirst())) {
            String error = runs.getFirst().details().error();
            runs.set(0, runs.getFirst().stopped(Run.Stop.ASKED, RecordText.firstLine(
                    error.isEmpty() ? MAY_BE_DONE : MAY_BE_DONE + "; " + error, Report.ERROR_BYTES_MAX)));
        }
        Trigger trigger = old.requests().trigger();
        if (trigger != null) {
            runs.addFirst(Run.unstarted(Outcome.MISSED, trigger, MAY_HAVE_RUN));
        }
        long next = old.next();
        if (next <= nowSeconds) {
            Schedule schedule = old.settings().parsed();
            runs.addFirst(unknown(next, schedule == null ? next : schedule.latest(next, nowSeconds)));
            next = schedule == null ? nowSeconds + 1 : schedule.next(nowSeconds);
        }
        // The mark covers all schedules, because clients may have got another one after the backup.
        return new JobRecord(old.settings(), old.writer(), Math.max(old.mark(), nowSeconds), next, runs,
                old.requests().with(null), old.refusal());
    }

    /** The stored settings do not decide this, because a client with more attempts may come. */
    private static boolean mayBeRepeated(Run run) {
        return !run.details().isStopped()
                && (run.outcome() == Outcome.LOST || run.details().retryMillis() != 0);
    }

    /** The entry for planned times that the old cluster may have run. */
    static Run unknown(long first, long last) {
        return new Run(Outcome.MISSED, first, last, 0, 0, 0, 0, "",
                new Details(null, 0, 0, 0, Run.Stop.NONE, MAY_HAVE_RUN));
    }
}
