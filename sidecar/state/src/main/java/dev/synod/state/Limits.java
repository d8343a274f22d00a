package dev.synod.state;

/** The limits of commands and of the state. */
public final class Limits {
    /** Maximum size of a name: of a lock, an election, an owner, a candidate, or the key of a value. */
    public static final int NAME_BYTES_MAX = 256;

    /** Maximum size of a value, and of the value that a candidate proclaims. */
    public static final int VALUE_BYTES_MAX = 1 << 20;

    /** Maximum size of an encoded command. */
    public static final int REQUEST_BYTES_MAX = 3 << 19;

    /**
     * Maximum size of the whole state, including history, until members agree on another size. When it is
     * reached, only commands that add nothing are accepted.
     */
    public static final long STATE_BYTES_MAX = 16L << 20;

    /**
     * The smallest size on which members can agree. The settings of a member start at
     * {@link #STATE_BYTES_MAX}.
     */
    public static final long STATE_BYTES_LEAST = 64L << 10;

    /** The largest size on which members can agree: 1 GiB, and before level 5, 256 MiB. */
    public static long stateBytesLargest(int level) {
        return level >= 5 ? 1L << 30 : 256L << 20;
    }

    /**
     * The maximum memory of a state with this maximum size, which is one and a half times as much. Most
     * values reach the limit of the size first. Locks, sessions and values with long keys reach this limit
     * first.
     */
    public static long memoryMax(long stateBytesMax) {
        return stateBytesMax + stateBytesMax / 2;
    }

    /** Maximum number of stored replies that a session has not acknowledged yet. */
    public static final int REPLIES_MAX = 1_024;

    /** Shortest time to live of a session: 1 s. */
    public static final int TTL_MILLIS_MIN = 1_000;

    /** Longest time to live of a session: 1 h. */
    public static final int TTL_MILLIS_MAX = 3_600_000;

    /**
     * Maximum size of free text in UTF-8: the identity of a session, the key or value of a label, or a
     * reason.
     */
    public static final int TEXT_BYTES_MAX = 256;

    /** Maximum number of labels of a session. */
    public static final int LABELS_MAX = 16;

    /** Size of the hash of a session's secret (SHA-256). */
    public static final int SECRET_HASH_BYTES = 32;

    /** Maximum number of holders of a semaphore. */
    public static final int HOLDERS_MAX = 65_536;
    /** The greatest number of grants that stay when a session is trimmed. */
    public static final int KEPT_TOKENS_MAX = 1_024;

    /** Maximum number of compares in a commit, and of operations in each of its branches. */
    public static final int OPERATIONS_MAX = 128;

    /**
     * Maximum size of the keys and values in the answer to a read, or to all reads of a commit. The rest is
     * returned in further pages. Every key with its value fits.
     */
    public static final int RANGE_BYTES_MAX = VALUE_BYTES_MAX + 1_024;

    /** Maximum number of holders in the reply to a claim that did not get the lock. */
    public static final int HOLDERS_TOLD_MAX = 16;

    /**
     * Maximum size of a bound of a key range. It is one byte longer than a name, so that a bound can follow
     * any name.
     */
    static final int BOUND_BYTES_MAX = NAME_BYTES_MAX + 1;

    /** Maximum size of the text of a refusal. */
    static final int REFUSAL_BYTES_MAX = 2_048;

    private Limits() {}
}
