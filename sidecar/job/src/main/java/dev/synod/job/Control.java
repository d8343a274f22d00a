package dev.synod.job;

import dev.synod.job.JobRecord.Requests;
import dev.synod.job.Run.Outcome;
import java.util.ArrayList;
import java.util.List;

/**
 * What people can do with a job. A member changes the record on the condition that it is unchanged, without
 * the lock, and the claims notice that at their next read.
 */
public enum Control {
    /** Asks for one more run, unless an earlier trigger still waits. */
    TRIGGER,
    PAUSE,
    RESUME,
    /** Stops the current run. Without one, it cancels a trigger or a repetition that waits. */
    STOP,
    /** The same, also if the client of the run cannot end its work, or has lost its lock. */
    FORCE_STOP;

    private static final int BY_BYTES_MAX = 100;

    /**
     * Returns the changed record, or an equal one if there is nothing to do.
     *
     * @param record of a job that exists, after {@link JobRecord#heldWith}
     * @param revision the revision of that record. Only one change can follow it, so it identifies a trigger
     * @throws InvalidJobException if the state of the job does not allow this
     */
    public JobRecord apply(JobRecord record, long revision, long nowSeconds, String who)
            throws InvalidJobException {
        if (record.isOfOldSidecar()) {
            throw new InvalidJobException("""
                    a sidecar of release 0.4.0 wrote its record last, for the client %s, and cannot trigger, \
                    pause or stop; upgrade the sidecars of all its replicas, and start one of them"""
                    .formatted(record.writer()));
        }
        String by = RecordText.firstLine(who, BY_BYTES_MAX);
        Requests asked = record.requests();
        if (this == TRIGGER && asked.isPaused()) {
            throw new InvalidJobException("%s has paused it; resume it first".formatted(asked.pausedBy()));
        }
        return switch (this) {
            case TRIGGER -> asked.trigger() != null
                    ? record
                    : record.with(asked.with(new Trigger(revision, nowSeconds, by)), record.runs());
            case PAUSE -> asked.isPaused()
                    ? record
                    : record.with(new Requests(nowSeconds, by, asked.resumed(), asked.trigger()),
                            record.runs());
            case RESUME -> !asked.isPaused()
                    ? record
                    : record.with(new Requests(0, "", record.next() <= nowSeconds ? nowSeconds : 0,
                            asked.trigger()), record.runs());
            case STOP -> stop(record, nowSeconds, Run.Stop.ASKED, "stopped by " + by);
            case FORCE_STOP -> stop(record, nowSeconds, Run.Stop.FORCED, "given up by " + by);
        };
    }

    private static JobRecord stop(JobRecord record, long nowSeconds, Run.Stop stop, String why) {
        List<Run> runs = new ArrayList<>(record.runs());
        Requests asked = record.requests();
        Trigger trigger = asked.trigger();
        if (record.isRunning()) {
            if (runs.getFirst().details().stop().compareTo(stop) < 0) {
                runs.set(0, runs.getFirst().stopped(stop, why));
            }
        } else if (trigger != null) {
            runs.addFirst(Run.unstarted(Outcome.STOPPED, trigger, why));
            asked = asked.with(null);
        } else if (record.repeatMillis(nowSeconds) != 0) {
            runs.set(0, runs.getFirst().stopped(stop, runs.getFirst().details().error()));
        }
        if (stop == Run.Stop.FORCED && record.mayHaveLostRequest()) {
            runs.set(0, runs.getFirst().stopped(stop, runs.getFirst().details().error()));
        }
        return record.with(asked, runs);
    }
}
