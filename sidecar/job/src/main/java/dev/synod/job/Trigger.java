package dev.synod.job;

/**
 * A request for one more run.
 *
 * @param id above 0, and unique within the job
 * @param seconds when it was requested, by the clock of a member; in a run, its planned time
 * @param by who requested it
 * @param pastTime the time of the schedule that it asks for; 0 for the present, and in a run
 */
public record Trigger(long id, long seconds, String by, long pastTime) {
    /** A trigger for the present. */
    public Trigger(long id, long seconds, String by) {
        this(id, seconds, by, 0);
    }

    /** The planned time of its run. */
    public long planned() {
        return isForPastTime() ? pastTime : seconds;
    }

    /** Whether its run must have no other planned time. */
    public boolean isForPastTime() {
        return pastTime != 0;
    }

    /** What a run stores of it. */
    Trigger inRun() {
        return new Trigger(id, planned(), by);
    }
}
