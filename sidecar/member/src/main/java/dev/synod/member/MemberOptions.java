package dev.synod.member;

import dev.synod.paxos.Options;
import dev.synod.state.Level;
import dev.synod.state.Limits;

/**
 * Timing and limits of a member.
 *
 * @param paxos the options of the protocol; its limit for the log in memory follows from the others, see
 *     {@link #logBytesMax()}
 * @param driftPerMille how far the rates of two members' clocks may be off from true time; default 10 (1 %)
 * @param marginNanos subtracted from the guarantee of a session, for the time between a check and the action
 *     after it; default 20 ms
 * @param renewalNanosMax longest time between two renewals of a session; a session of a short TTL is renewed
 *     ten times within it; default 1 s
 * @param snapshotEntries entries applied between two snapshots; default {@link #AUTO}
 * @param snapshotBytes entry bytes applied between two snapshots; default {@link #AUTO}
 * @param keepEntries entries kept in the log behind the snapshot, for members that are a little behind;
 *     default 5,000
 * @param keepBytes most bytes of those entries; default 4 MiB
 * @param digestEvery entries between two comparisons of digests; default 1,024
 * @param historyRevisions most revisions of values kept for watches and reads in the past; default 10,000
 * @param historyNanos how long they are kept at most, by the leader's clock; default 5 min; less when the
 *     state needs the space
 * @param waitingMax requests that may wait for the leader or for the window, and reads that may wait; default
 *     5,120, which is more than the ports let in, because only they know the clients
 * @param waitingBytesMax bytes of their commands; default 8 MiB
 * @param bookmarkNanos the time between two bookmarks of a silent watch; default 500 ms, so that a second
 *     never passes without one
 * @param silenceNanos the time after which a watch without a confirmed bookmark ends; default 3 s
 * @param levelMin the lowest level of shared formats at which it serves as the leader; less than
 *     {@link Level#FLOOR} in tests, for a member that writes a log at an old level
 * @param levelMax the highest level that it supports; other than {@link Level#KNOWN} in tests, for a member
 *     of another release
 * @param levelAfterNanos how long all members must support a higher level before it is decided; default 10
 *     min
 * @param stateBytes the largest state that fits into memory; default 16 MiB
 */
public record MemberOptions(
        Options paxos,
        int driftPerMille,
        long marginNanos,
        long renewalNanosMax,
        int snapshotEntries,
        long snapshotBytes,
        int keepEntries,
        long keepBytes,
        int digestEvery,
        int historyRevisions,
        long historyNanos,
        int waitingMax,
        long waitingBytesMax,
        long bookmarkNanos,
        long silenceNanos,
        int levelMin,
        int levelMax,
        long levelAfterNanos,
        long stateBytes) {
    /** In place of a limit between two snapshots: the limit grows with the state. */
    public static final int AUTO = 0;

    /** The least bytes between two snapshots with {@link #AUTO}. */
    static final long SNAPSHOT_BYTES_LEAST = 4 << 20;

    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long SECOND_NANOS = 1_000 * MILLISECOND_NANOS;

    /** The defaults of the product. */
    public static final MemberOptions DEFAULT = of(Options.DEFAULT);

    /** The defaults with different timing of the protocol. */
    public static MemberOptions of(Options paxos) {
        return new MemberOptions(paxos, 10, 20 * MILLISECOND_NANOS, SECOND_NANOS, AUTO, AUTO, 5_000,
                4 << 20, 1_024, 10_000, 300 * SECOND_NANOS, 5_120, 8 << 20, 500 * MILLISECOND_NANOS,
                3 * SECOND_NANOS, Level.FLOOR, Level.KNOWN, 600 * SECOND_NANOS, Limits.STATE_BYTES_MAX);
    }

    /** The most watches at a time (I18). The ports let in fewer, because only they know the clients. */
    public int watchesMax() {
        return 2 * Math.max(waitingMax, DEFAULT.waitingMax);
    }

    /** The most waits for locks and campaigns at a time (I18). The ports let in fewer of them too. */
    public int claimsMax() {
        return 2 * watchesMax();
    }

    /** These options for a member that supports other levels, or has memory for a state of another size. */
    public MemberOptions knowing(int levelsMax, long afterNanos, long stateBytesHeld) {
        return knowing(levelMin, levelsMax, afterNanos, stateBytesHeld);
    }

    /** These options for a member that also serves from another level on. */
    public MemberOptions knowing(int levelsMin, int levelsMax, long afterNanos, long stateBytesHeld) {
        return new MemberOptions(paxos, driftPerMille, marginNanos, renewalNanosMax, snapshotEntries,
                snapshotBytes, keepEntries, keepBytes, digestEvery, historyRevisions, historyNanos,
                waitingMax, waitingBytesMax, bookmarkNanos, silenceNanos, levelsMin, levelsMax, afterNanos,
                stateBytesHeld);
    }

    /** Checks the limits, and derives from them the limit of the log in memory. */
    public MemberOptions {
        if (snapshotEntries < 0 || snapshotBytes < 0 || keepEntries < 0 || keepBytes < 0) {
            throw new IllegalArgumentException("a snapshot every " + snapshotEntries + " entries or "
                    + snapshotBytes + " bytes, " + keepEntries + " entries of at most " + keepBytes
                    + " bytes kept: none of these may be negative");
        }
        long undecided = Math.max(paxos.windowBytes(), Limits.REQUEST_BYTES_MAX);
        long afterSnapshot = snapshotBytes == AUTO
                ? SNAPSHOT_BYTES_LEAST + Math.max(SNAPSHOT_BYTES_LEAST, stateBytes / 4)
                : 2 * snapshotBytes;
        paxos = paxos.withLogBytesMax(keepBytes + afterSnapshot + undecided);
    }

    /**
     * The maximum number of bytes in the log of a member, which is held in memory; 16 MiB by default. It is
     * the sum of
     *
     * <ul>
     *   <li>{@link #keepBytes} behind the newest snapshot,
     *   <li>{@link #snapshotBytes} until the next snapshot is due, and as much again while that one is being
     *   written; with {@link #AUTO}, 4 MiB and a quarter of {@link #stateBytes} for both,
     *   <li>the window of undecided commands, or a single larger command.
     * </ul>
     *
     * <p>At this limit a leader proposes nothing and a follower appends nothing until a snapshot is written.
     * The last frame may exceed it. A follower that adopts the log of a new leader, or catches up, may hold
     * up to twice as much until it has finished.
     */
    public long logBytesMax() {
        return paxos.logBytesMax();
    }
}
