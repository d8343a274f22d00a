package dev.synod.node.hold;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.rpc.LocalClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The memory of the holds of one stream. Consecutive holds with the same token share a client, which counts
 * once.
 */
final class HoldMemory {
    /** Estimates for the objects of a hold without its request, and of a client without its token. */
    private static final int HOLD_BYTES = 400;
    private static final int JOB_BYTES = 900;
    /** A shard has a claim for its lock, and a hold once the client has asked for it. */
    private static final int SHARD_CLAIM_BYTES = 450;
    private static final int SHARD_BYTES = 250;
    /** A replica keeps its record and a watch, and a few facts about each shard of its group. */
    private static final int GROUP_BYTES = 4_096;
    private static final int GROUP_BYTES_PER_SHARD = 24;
    /** A bound key has a watch. */
    private static final int KEY_BYTES = 1_500;
    /** Shards leave this much for locks, and for the holds that ask for the next shards. */
    private static final int SPARE_BYTES = 40 << 10;
    private static final int CLIENT_BYTES = 512;

    private final SharedLimit.Use share;
    private final Map<LocalClient, Use> uses = new HashMap<>(2);
    private @Nullable LocalClient last;

    /** The size of a client, and the number of its holds. */
    private static final class Use {
        private final int bytes;
        private int holds;

        Use(int bytes) {
            this.bytes = bytes;
        }
    }

    HoldMemory(SharedLimit.Use share) {
        this.share = share;
    }

    /** Takes the memory for a hold, and returns the client that it must use; null if there is no memory. */
    @Nullable
    LocalClient take(HoldRequest.Hold request, LocalClient fresh, int tokenBytes) {
        LocalClient client = last != null && last.hasTokenOf(fresh) ? last : fresh;
        Use use = uses.getOrDefault(client, new Use(CLIENT_BYTES + tokenBytes));
        if (!share.take(bytes(request, use))) {
            return null;
        }
        use.holds++;
        uses.put(client, use);
        last = client;
        return client;
    }

    void giveBack(Hold hold) {
        Use use = Objects.requireNonNull(uses.get(hold.client));
        use.holds--;
        boolean isReserved = hold instanceof ShardHold shard && shard.isGranted();
        share.giveBack(bytes(hold.request, use) - (isReserved ? ownBytes(hold.request) : 0));
        if (use.holds == 0) {
            uses.remove(hold.client);
            if (hold.client.equals(last)) {
                last = null;
            }
        }
    }

    /** From now on, the hold of a shard uses the memory that its replica has reserved. */
    void granted(ShardHold hold) {
        share.giveBack(ownBytes(hold.request));
    }

    /** Reserves for more or fewer shards of a group, with their holds. Returns false if more do not fit. */
    boolean changeClaims(int change, String group) {
        long bytes = (long) Math.abs(change) * (SHARD_CLAIM_BYTES + SHARD_BYTES + 2L * group.length());
        if (change <= 0) {
            share.giveBack(bytes);
            return true;
        }
        boolean fits = share.take(bytes + SPARE_BYTES);
        if (fits) {
            share.giveBack(SPARE_BYTES);
        }
        return fits;
    }

    /** The bytes that a hold adds to the other holds of its client. */
    private static int bytes(HoldRequest.Hold request, Use others) {
        return ownBytes(request) + (others.holds == 0 ? others.bytes : 0);
    }

    private static int ownBytes(HoldRequest.Hold request) {
        int own = switch (request.getTargetCase()) {
            // A job also keeps its schedule in the form that it stores.
            case JOB -> JOB_BYTES + request.getJob().getSchedule().length();
            case GROUP -> GROUP_BYTES + GROUP_BYTES_PER_SHARD * request.getGroup().getShards();
            case SHARD_OF -> SHARD_BYTES;
            case LOCKS -> HOLD_BYTES * (1 + request.getLocks().getNamesCount());
            case KEY -> KEY_BYTES;
            case LOCK, ELECTION, TARGET_NOT_SET -> HOLD_BYTES;
        };
        return own + request.getSerializedSize();
    }
}
