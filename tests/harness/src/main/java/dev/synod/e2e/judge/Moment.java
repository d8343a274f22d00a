package dev.synod.e2e.judge;

/**
 * A moment in the process that checks the history.
 *
 * @param nanos the time of the monotonic clock
 * @param wallMillis the time of the machine's clock
 */
public record Moment(long nanos, long wallMillis) {
    /** The current moment. */
    public static Moment now() {
        return new Moment(System.nanoTime(), System.currentTimeMillis());
    }
}
