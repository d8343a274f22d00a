package dev.synod.group;

/**
 * The times that the client of a replica can choose.
 *
 * @param settleNanos how long it is in the group before it takes shards from others
 * @param finishNanos how long a block may continue after its signal before that is reported
 * @param returnSeconds how long its shards wait for the same identity when it has gone
 */
public record ReplicaTimes(long settleNanos, long finishNanos, int returnSeconds) {
    public static final ReplicaTimes DEFAULT = new ReplicaTimes(Timing.SETTLE_NANOS, Timing.STUCK_NANOS, 0);
    /** The limit of both waits. */
    public static final int WAIT_SECONDS_MAX = 3_600;
    public static final int FINISH_SECONDS_MAX = 86_400;
}
