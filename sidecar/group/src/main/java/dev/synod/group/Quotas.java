package dev.synod.group;

import java.util.List;
import java.util.function.ToIntFunction;

/** Decides how many shards each replica of a {@link Plan} should have. */
final class Quotas {
    private Quotas() {}

    /**
     * Sets the quotas. They are as even as the limits of the shares allow. A shard of the remainder stays
     * with a replica that has it, and otherwise goes to the first one in {@code shares}.
     */
    static void divide(List<Share> shares, int shardCount) {
        int left = shardCount;
        for (Share share : shares) {
            share.quota = share.least();
            left -= share.quota;
        }
        left = fill(shares, left, Share::wanted);
        left = fill(shares, left, Share::tolerable);
        fill(shares, left, Share::possible);
    }

    /** Raises the lowest quotas up to their limits, and returns the number of shards that are left. */
    private static int fill(List<Share> shares, int shardCount, ToIntFunction<Share> limit) {
        List<Share> open = shares;
        int left = shardCount;
        while (left > 0) {
            open = open.stream().filter(share -> share.quota < limit.applyAsInt(share)).toList();
            if (open.isEmpty()) {
                break;
            }
            int level = open.stream().mapToInt(share -> share.quota).min().orElseThrow();
            left = raise(open, level, left, true);
            left = raise(open, level, left, false);
        }
        return left;
    }

    private static int raise(List<Share> shares, int level, int shardCount, boolean onlyIfItHasMore) {
        int left = shardCount;
        for (Share share : shares) {
            if (left > 0 && share.quota == level && (!onlyIfItHasMore || share.count > level)) {
                share.quota++;
                left--;
            }
        }
        return left;
    }
}
