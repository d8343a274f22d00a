package dev.synod.state;

import org.jspecify.annotations.Nullable;

/**
 * The names of the locks and keys of a group: {@code _synod-group/NAME/PART}, where only the name may contain
 * a slash. Applying a command does not depend on them, so releases may differ in how they treat these names.
 */
public final class GroupNames {
    /** The beginning of these names within a namespace. */
    public static final String PREFIX = "_synod-group/";

    /** The beginning of the part of a key that is bound to the session of a replica. */
    public static final String REPLICA = "replica-";

    /** The part of the key in which the leading member stores the plan. */
    public static final String PLAN = "plan";

    /** The beginning of the part of the lock of a shard, which continues with {@code COUNT-NUMBER}. */
    private static final String SHARD = "shard-";
    private static final int COUNT_DIGITS_MAX = 4;

    /** The record of a replica is never larger. */
    public static final int RECORD_BYTES_MAX = 1_280;

    /** Only a group with hundreds of replicas has a larger plan, which then needs space as values do. */
    private static final int SMALL_PLAN_BYTES = 64 << 10;

    private GroupNames() {}

    /** Whether a lock or key, with its namespace, belongs to a group. */
    public static boolean isOfGroup(String stored) {
        int slash = stored.indexOf('/');
        return slash >= 0 && stored.startsWith(PREFIX, slash + 1)
                && stored.lastIndexOf('/') > slash + 1 + PREFIX.length();
    }

    /** Whether a key, with its namespace, is the plan of a group. */
    public static boolean isPlan(String stored) {
        return stored.endsWith('/' + PLAN) && isOfGroup(stored);
    }

    /** The group of a lock or key, both with their namespace; null if it belongs to none. */
    public static @Nullable String groupOf(String stored) {
        if (!isOfGroup(stored)) {
            return null;
        }
        int start = stored.indexOf('/') + 1;
        return stored.substring(0, start)
                + stored.substring(start + PREFIX.length(), stored.lastIndexOf('/'));
    }

    /** The name of a lock or key of a group, both with their namespace. */
    public static String stored(String group, String part) {
        int start = group.indexOf('/') + 1;
        return group.substring(0, start) + PREFIX + group.substring(start) + '/' + part;
    }

    /** The number of shards that the name of a lock of a group states; 0 unless it is that of a shard. */
    public static int shardCountOf(String stored) {
        int part = stored.lastIndexOf('/') + 1;
        int start = part + SHARD.length();
        int end = stored.indexOf('-', start);
        if (!stored.startsWith(SHARD, part) || end - start > COUNT_DIGITS_MAX) {
            return 0;
        }
        int count = 0;
        for (int i = start; i < end; i++) {
            int digit = Character.digit(stored.charAt(i), 10);
            if (digit < 0) {
                return 0;
            }
            count = 10 * count + digit;
        }
        return count;
    }

    /** The names of the locks or keys of a group whose part is this word, followed by a number. */
    public static KeyRange numbered(String group, String word) {
        String prefix = stored(group, word);
        return new KeyRange(prefix + '0', prefix + (char) ('9' + 1));
    }

    /**
     * Whether a commit only stores the record of a replica, or a plan. Like a lock, these are small and end
     * by themselves, and a failover needs them.
     */
    static boolean keepsGroupAlive(Command.Commit commit) {
        if (!commit.failure().isEmpty() || commit.success().size() != 1
                || !(commit.success().getFirst() instanceof Operation.Put put) || !isOfGroup(put.key())) {
            return false;
        }
        return put.session() == 0
                ? isPlan(put.key()) && put.value().length() <= SMALL_PLAN_BYTES
                : put.value().length() <= RECORD_BYTES_MAX;
    }
}
