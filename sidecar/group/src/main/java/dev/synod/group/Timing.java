package dev.synod.group;

/** The delays of a group, except for its {@link Backoffs}. None of them matters for safety. */
public final class Timing {
    static final long SECOND_NANOS = 1_000_000_000;

    /** How long the first replicas of a group wait for the others. */
    public static final long START_NANOS = 3 * SECOND_NANOS;

    /** How long a replica is in the group before it takes shards from others, by default. */
    public static final long SETTLE_NANOS = 10 * SECOND_NANOS;

    /** How long a block may continue after its signal, or an obstacle may last, before that is reported. */
    public static final long STUCK_NANOS = 10 * SECOND_NANOS;

    /** How long a block must run before its work counts as successful. */
    public static final long PROOF_NANOS = 5 * SECOND_NANOS;

    /** How long the vote of a replica for its number of shards counts after it has gone. */
    public static final long VOTE_NANOS = 30 * SECOND_NANOS;

    /** How long a replica that leaves waits for successors before it signals its blocks anyway. */
    public static final long SUCCESSOR_NANOS = SECOND_NANOS;

    /** Blocks are signalled one after the other, and all blocks of a replica within about this time. */
    static final long SIGNALS_NANOS = SECOND_NANOS;

    /** After this time, others get the shards for which a replica has not asked. */
    public static final long OVERDUE_NANOS = 8 * SECOND_NANOS;

    /** How long the plan remembers a replica that has died, and how long it outlasts the last one. */
    public static final long MEMORY_NANOS = 900 * SECOND_NANOS;

    /** How long a replica does not ask for locks after one was refused, or had no memory. */
    static final long REFUSED_NANOS = SECOND_NANOS;

    private Timing() {}

    /** The plan has times of day, in milliseconds. */
    static long millis(long nanos) {
        return nanos / 1_000_000;
    }
}
