package dev.synod.state.tree;

/** Limits of nodes, which an operation exceeds only with an error. */
public final class TreeLimits {
    /** Path of a node in UTF-8. */
    public static final int PATH_BYTES_MAX = 4_096;

    /** Entries of an access control list, also after {@code auth} was replaced by the client's identities. */
    public static final int ACL_ENTRIES_MAX = 64;

    /** Scheme or id of an entry of an access control list, in UTF-8. */
    public static final int ACL_TEXT_BYTES_MAX = 1_024;

    /** Identities of one client. */
    public static final int IDENTITIES_MAX = 64;

    /** Longest time to live of a node: 40 bits of milliseconds, as in ZooKeeper. */
    public static final long TTL_MILLIS_MAX = (1L << 40) - 1;

    private TreeLimits() {}

    /** What each element counts beside its form against the size of the state, at a level. */
    public static int overheadBytes(int level) {
        return level < TreeLevel.LIGHT_NODES ? 256 : 64;
    }
}
