package dev.synod.state;

/**
 * Levels of the formats that members share: commands, elements of the state, snapshots, frames and digests.
 * Members write the formats of the current level, which is raised only when every member can read the next
 * one.
 *
 * <p>At level 2, members agree on the size of the state, sessions have keys, and each request id is valid for
 * one command only. Levels 3 and 4 belong to a {@link Store}. At level 5, snapshot files have a faster
 * digest, the state can be larger, and the elements of a store may count less against its size.
 * At level 6, claims with different numbers of permits share a semaphore. At level 7, a commit can compare a
 * range. docs/internals/storage.md lists all levels.
 */
public final class Level {
    /** The level of the first release. */
    public static final int FIRST = 1;

    /**
     * The lowest level at which a leader of this build proposes commands. Data of lower levels is still read,
     * and their entries are applied as their releases did.
     */
    public static final int FLOOR = 6;

    /** The level from which a commit may contain {@link Compare.Unchanged}. */
    public static final int RANGE_COMPARES = 7;

    /** The highest level that this build can read and write. */
    public static final int KNOWN = 7;

    private Level() {}

    /**
     * The message for users of a release that is too old.
     *
     * @param what the subject of the message, which has that level
     * @param level the level that was found
     * @param known the highest level that the reader knows
     */
    public static String unknown(String what, int level, int known) {
        return what + " is at level " + level + ", and this release knows levels up to " + known
                + ": install the release that the other members run, or a later one";
    }
}
