package dev.synod.job;

/**
 * A request for one more run.
 *
 * @param id above 0, and unique within the job
 * @param seconds when it was requested, by the clock of a member
 * @param by who requested it
 */
public record Trigger(long id, long seconds, String by) {}
