package dev.synod.state;

import dev.synod.paxos.Ballot;
import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import java.util.List;

/**
 * The state with which a new cluster starts. Each initial voter gets it as a snapshot at index 1 when its
 * volume is formatted. So the level and the revision are in force before the first election, whichever
 * members take part in it. All initial voters must get the same one, or their states would differ.
 *
 * @param level 1 to {@link Level#KNOWN}
 * @param revision 1 to {@link #REVISION_MAX}; all fencing tokens of the cluster are greater
 */
public record InitialState(int level, long revision) {
    /** Below 2^53, so that programs that read JSON numbers as doubles get revisions exactly. */
    public static final long REVISION_MAX = 8_999_999_999_999_999L;
    /** The highest level of this build, with small revisions. Each such cluster issues the same tokens. */
    public static final InitialState FROM_ONE = new InitialState(Level.KNOWN, 1);

    /** In 2020, before any cluster was created. */
    private static final long FIRST_MILLIS = 1_600_000_000_000L;
    /** How far the clock of the creator of a cluster may be ahead of that of a member. */
    private static final long SKEW_MILLIS_MAX = 86_400_000;

    /** @throws IllegalArgumentException with the value and what is allowed */
    public InitialState {
        if (level < Level.FIRST || level > Level.KNOWN) {
            throw new IllegalArgumentException("level is " + level + "; allowed: 1 to " + Level.KNOWN);
        }
        if (revision < 1 || revision > REVISION_MAX) {
            throw new IllegalArgumentException("revision is " + revision + "; allowed: 1 to " + REVISION_MAX);
        }
    }

    /**
     * The highest level of this build, with the time in microseconds as revision. No cluster makes a million
     * changes in a second, so that is above the tokens of all earlier clusters.
     */
    public static InitialState ofClock(long nowMillis) {
        return new InitialState(Level.KNOWN, nowMillis * 1_000);
    }

    /**
     * The time at which a cluster with this revision was created at the latest, if it has started at
     * {@link #ofClock}. A million changes move it by a second. It is 0 for a revision that is clearly no
     * time.
     */
    public static long createdMillis(long revision, long nowMillis) {
        long millis = revision / 1_000;
        return millis < FIRST_MILLIS || millis > nowMillis + SKEW_MILLIS_MAX
                ? 0
                : Math.min(millis, nowMillis);
    }

    /** Turns a state without entries into this one, and returns its snapshot. */
    public StateSnapshot snapshot(StateMachine empty) {
        empty.apply(new Entry(1, Ballot.BOTTOM, new Payload.Agreement(level, Limits.STATE_BYTES_MAX)));
        if (revision != empty.revision()) {
            move(empty, revision);
        }
        return empty.capture();
    }

    /**
     * Moves a state to a revision, and returns its snapshot. No entry of a log has this effect, so the new
     * cluster must start from the snapshot.
     *
     * @param state a state without history that no member runs
     * @param revision greater than the revisions of its values, nodes and tokens
     * @param puts at least one. They get that revision, and are stored even if the state is full
     */
    public static StateSnapshot snapshotAt(StateMachine state, long revision, List<Operation> puts) {
        move(state, revision - 1);
        state.storeWithoutHistory(puts);
        return state.capture();
    }

    private static void move(StateMachine state, long revision) {
        Element.Header old = state.header();
        state.restore(new Element.Header(old.clusterId(), old.index(), revision, revision, old.nextSession(),
                old.term(), old.level(), old.stateBytesMax(), old.firstWithKey()));
    }
}
