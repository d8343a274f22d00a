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
    /** The same, also if the work does not end, or has lost its lock. The member then breaks the lock. */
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
        checkAllowed(record);
        String by = RecordText.firstLine(who, BY_BYTES_MAX);
        Requests asked = record.requests();
        return switch (this) {
            case TRIGGER -> trigger(record, new Trigger(revision, nowSeconds, by));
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

    /** Like {@link #apply} of {@link #TRIGGER}, for a run whose planned time is {@code pastTime}. */
    public static JobRecord triggerFor(long pastTime, JobRecord record, long revision, long nowSeconds,
            String who) throws InvalidJobException {
        TRIGGER.checkAllowed(record);
        checkPast(pastTime, record, nowSeconds);
        return trigger(record,
                new Trigger(revision, nowSeconds, RecordText.firstLine(who, BY_BYTES_MAX), pastTime));
    }

    private void checkAllowed(JobRecord record) throws InvalidJobException {
        Requests asked = record.requests();
        if (this == TRIGGER && asked.isPaused()) {
            throw new InvalidJobException("%s has paused it; resume it first".formatted(asked.pausedBy()));
        }
    }

    private static void checkPast(long time, JobRecord record, long nowSeconds) throws InvalidJobException {
        Schedule schedule = record.settings().parsed();
        if (schedule == null) {
            throw new InvalidJobException("this member cannot read its schedule; upgrade the members");
        }
        JobTimes times = record.settings().times();
        long before = schedule.latest(0, Math.min(time, nowSeconds));
        long after = schedule.next(before);
        if (before != time || before == 0) {
            String nearest = before == 0 || after > nowSeconds
                    ? times.text(before == 0 ? after : before)
                    : times.text(before) + " or " + times.text(after);
            throw new InvalidJobException((time > nowSeconds
                    ? "%s is in the future; use a past time of its schedule, such as %s"
                    : "%s is not in its schedule; use a time that is, such as %s")
                    .formatted(times.text(time), nearest));
        }
        // Otherwise both the trigger and the schedule would run it.
        if (time > Math.max(record.mark(), record.requests().resumed()) && after > nowSeconds
                && time >= nowSeconds - record.settings().catchUpSeconds()) {
            throw new InvalidJobException("""
                    %s is still due, and runs without a trigger when a replica can take it; see job show"""
                    .formatted(times.text(time)));
        }
    }

    private static JobRecord trigger(JobRecord record, Trigger trigger) throws InvalidJobException {
        Trigger waiting = record.requests().trigger();
        if (waiting == null) {
            return record.with(record.requests().with(trigger), record.runs());
        }
        if (waiting.pastTime() != trigger.pastTime()) {
            throw new InvalidJobException("""
                    a trigger of %s for %s still waits; try again when its run has started, or cancel it \
                    with job stop while no run is active"""
                    .formatted(waiting.by(), record.settings().times().text(waiting.planned())));
        }
        return record;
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
