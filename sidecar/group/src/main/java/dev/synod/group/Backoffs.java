package dev.synod.group;

/** The waits after work has ended. Each starts at one second, and grows with each further end in a row. */
final class Backoffs {
    static final long FIRST_MILLIS = 1_000;
    static final long SHORT_MILLIS_MAX = 60_000;
    static final long LONG_MILLIS_MAX = 300_000;
    /** One death may be that of a node, so only the second one in a row causes a wait. */
    static final int CRASHES_MIN = 2;
    /** A death that comes later than this after the start of a block is not blamed on it. */
    static final long SURVIVAL_MILLIS = 30_000;
    /** Work that has run for this time starts with the first backoff again. */
    static final long RESET_MILLIS = 60_000;

    private Backoffs() {}

    /** After a block has ended this often. That harms no other work, so the wait doubles, up to a minute. */
    static long afterEnds(int ends) {
        return Math.min(FIRST_MILLIS << Math.clamp(ends - 1, 0, 10), SHORT_MILLIS_MAX);
    }

    /** After deaths or failed trials. These interrupt healthy work, so the wait grows faster and further. */
    static long afterCrashes(int crashes) {
        return Math.min(FIRST_MILLIS << 2 * Math.clamp(crashes - CRASHES_MIN, 0, 10), LONG_MILLIS_MAX);
    }

    /** The least wait after a slow trial, which has kept a healthy shard from working for this time. */
    static long afterTrialOf(int seconds) {
        return isSlow(seconds) ? Math.min(15_000L * seconds, LONG_MILLIS_MAX) : 0;
    }

    /** Whether work that has failed after this time looked successful at first. */
    static boolean isSlow(int seconds) {
        return seconds * Timing.SECOND_NANOS >= Timing.PROOF_NANOS;
    }
}
