package dev.synod.paxos;

/**
 * Timing and limits of a member. Every queue of the core has a bound here (I18).
 *
 * @param heartbeatNanos between heartbeats of a leader; default 100 ms
 * @param electionTimeoutNanos longest silence before a voter probes, and after which a leader steps down;
 *     default 1 s. 0 switches timers and stickiness off, for exhaustive walks
 * @param windowEntries entries that may be proposed and undecided, and in flight to one peer; default 256
 * @param windowBytes the same in bytes; default 4 MiB
 * @param frameBytesMax most entry bytes in one peer frame; default 1 MiB
 * @param chunkBytes bytes of a snapshot in one chunk; default 256 KiB
 * @param readsMax reads waiting for a confirmation; default 4,096
 * @param logBytesMax entries in memory above which a leader proposes and a voter appends no more, until a
 *     snapshot allows the oldest to be dropped; by default there is no such limit
 * @param logBlockBytes the size of the blocks that hold the decided entries in memory, a power of two;
 *     default 16 KiB, and less only in tests
 */
public record Options(
        long heartbeatNanos,
        long electionTimeoutNanos,
        int windowEntries,
        int windowBytes,
        int frameBytesMax,
        int chunkBytes,
        int readsMax,
        long logBytesMax,
        int logBlockBytes) {
    static final int LOG_BLOCK_BYTES = 16 << 10;

    private static final long MILLISECOND_NANOS = 1_000_000;

    /** The defaults of the product. */
    public static final Options DEFAULT =
            new Options(100 * MILLISECOND_NANOS, 1_000 * MILLISECOND_NANOS, 256, 4 << 20, 1 << 20, 256 << 10,
                    4_096);

    /**
     * Options without a limit to the log, for callers that take no snapshots or limit the log by themselves.
     */
    public Options(
            long heartbeatNanos,
            long electionTimeoutNanos,
            int windowEntries,
            int windowBytes,
            int frameBytesMax,
            int chunkBytes,
            int readsMax) {
        this(heartbeatNanos, electionTimeoutNanos, windowEntries, windowBytes, frameBytesMax, chunkBytes,
                readsMax, Long.MAX_VALUE, LOG_BLOCK_BYTES);
    }

    /** Checks the bounds. */
    public Options {
        if (heartbeatNanos < 1 || electionTimeoutNanos < 0) {
            throw new IllegalArgumentException("heartbeat " + heartbeatNanos + " ns and election timeout "
                    + electionTimeoutNanos + " ns: the first must be positive, the second not negative");
        }
        if (electionTimeoutNanos > 0 && electionTimeoutNanos < 2 * heartbeatNanos) {
            throw new IllegalArgumentException("election timeout " + electionTimeoutNanos
                    + " ns must be at least twice the heartbeat of " + heartbeatNanos + " ns");
        }
        if (windowEntries < 1 || windowBytes < 1 || frameBytesMax < 1 || chunkBytes < 1 || readsMax < 1
                || logBytesMax < 1) {
            throw new IllegalArgumentException(
                    "limits of windows, frames, chunks, reads and the log must be at least 1");
        }
        if (logBlockBytes < Long.BYTES || Integer.bitCount(logBlockBytes) != 1) {
            throw new IllegalArgumentException(
                    "blocks of the log have " + logBlockBytes + " bytes; allowed: a power of two from 8 on");
        }
    }

    /** These options with a limit to the log in memory. */
    public Options withLogBytesMax(long bytesMax) {
        return new Options(heartbeatNanos, electionTimeoutNanos, windowEntries, windowBytes, frameBytesMax,
                chunkBytes, readsMax, bytesMax, logBlockBytes);
    }

    /** These options with tiny blocks for the log, so that a short test fills, frees and reuses many. */
    public Options withTinyLogBlocks() {
        return new Options(heartbeatNanos, electionTimeoutNanos, windowEntries, windowBytes, frameBytesMax,
                chunkBytes, readsMax, logBytesMax, 4 * Long.BYTES);
    }

    /**
     * The most bytes of entries that a member should collect in memory to write them in one batch: from a
     * Sync, as a candidate, or to enter an epoch. A member that lacks more gets a snapshot.
     */
    long stagedBytesMax() {
        return 2L * windowBytes;
    }

    /**
     * Whether time has no effect: no timers, no stickiness, and no minimum time between repeated requests.
     */
    public boolean timersOff() {
        return electionTimeoutNanos == 0;
    }
}
