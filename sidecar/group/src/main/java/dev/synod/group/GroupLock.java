package dev.synod.group;

import dev.synod.state.GroupNames;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A lock of a group: the exclusive one of a shard, or the shared one of a number of shards.
 *
 * @param shard the number of the shard, or {@link #NO_SHARD}
 */
public record GroupLock(int shardCount, int shard) {
    static final int NO_SHARD = -1;
    static final String COUNT = "count-";
    static final String SHARD = "shard-";

    private static final Pattern PART =
            Pattern.compile(COUNT + "([1-9]\\d{0,3})|" + SHARD + "([1-9]\\d{0,3})-(0|[1-9]\\d{0,3})");

    /** Reads the last part of the name of a lock; null if no replica would use that name. */
    public static @Nullable GroupLock parse(String name) {
        Matcher part = PART.matcher(name).region(name.lastIndexOf('/') + 1, name.length());
        if (!part.matches()) {
            return null;
        }
        GroupLock lock = part.group(1) != null
                ? new GroupLock(Integer.parseInt(part.group(1)), NO_SHARD)
                : new GroupLock(Integer.parseInt(part.group(2)), Integer.parseInt(part.group(3)));
        return lock.shardCount <= GroupSettings.SHARDS_MAX && lock.shard < lock.shardCount ? lock : null;
    }

    public boolean isShared() {
        return shard == NO_SHARD;
    }

    /** The name of the lock, without a namespace. */
    public String name(String group) {
        return GroupNames.PREFIX + group + '/'
                + (isShared() ? COUNT + shardCount : SHARD + shardCount + '-' + shard);
    }
}
