package dev.synod.node.hold;

import dev.synod.coordination.v1.HoldRequest;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.rpc.LocalClient;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The memory of the holds of one stream. Each kind of holds has a share of its own, so that a crowd of locks
 * or keys cannot keep a job or a candidate out. Consecutive holds with the same token share a client, which
 * counts once.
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
    /** Most registrations share their watches. */
    private static final int REGISTRATION_BYTES = 900;
    /** Shards leave this much for replicas, and for the holds that ask for the next shards. */
    private static final int SPARE_BYTES = 40 << 10;
    private static final int CLIENT_BYTES = 512;

    private final Function<Object, SharedLimit.Use> newShare;
    private final Map<Kind, Share> shares = new EnumMap<>(Kind.class);
    private final Map<LocalClient, Use> uses = new HashMap<>(2);
    private @Nullable LocalClient last;

    private enum Kind {
        LOCKS,
        ELECTIONS,
        JOBS,
        GROUPS,
        KEYS
    }

    /** The memory and the number of the holds of one kind. */
    private static final class Share {
        private final SharedLimit.Use memory;
        private int holds;

        Share(SharedLimit.Use memory) {
            this.memory = memory;
        }
    }

    /** The size of a client, the share in which it counts, and the number of its holds. */
    private static final class Use {
        private final int bytes;
        private final Share share;
        private int holds;

        Use(int bytes, Share share) {
            this.bytes = bytes;
            this.share = share;
        }
    }

    /** @param newShare returns the memory for a kind of holds */
    HoldMemory(Function<Object, SharedLimit.Use> newShare) {
        this.newShare = newShare;
    }

    private Share share(HoldRequest.Hold request) {
        return share(switch (request.getTargetCase()) {
            case LOCK, LOCKS, TARGET_NOT_SET -> Kind.LOCKS;
            case ELECTION -> Kind.ELECTIONS;
            case JOB -> Kind.JOBS;
            case GROUP, SHARD_OF -> Kind.GROUPS;
            case KEY, REGISTRATION -> Kind.KEYS;
        });
    }

    private Share share(Kind kind) {
        return shares.computeIfAbsent(kind, _ -> new Share(newShare.apply(kind)));
    }

    /** The number of holds that have the kind of this request. */
    int holdsLike(HoldRequest.Hold request) {
        return share(request).holds;
    }

    /** Takes the memory for a hold, and returns the client that it must use; null if there is no memory. */
    @Nullable
    LocalClient take(HoldRequest.Hold request, LocalClient fresh, int tokenBytes) {
        LocalClient client = last != null && last.hasTokenOf(fresh) ? last : fresh;
        Share share = share(request);
        Use use = uses.getOrDefault(client, new Use(CLIENT_BYTES + tokenBytes, share));
        if (!share.memory.take(ownBytes(request) + (use.holds == 0 ? use.bytes : 0))) {
            return null;
        }
        share.holds++;
        use.holds++;
        uses.put(client, use);
        last = client;
        return client;
    }

    void giveBack(Hold hold) {
        Use use = Objects.requireNonNull(uses.get(hold.client));
        use.holds--;
        boolean isReserved = hold instanceof ShardHold shard && shard.isGranted();
        Share share = share(hold.request);
        share.holds--;
        share.memory.giveBack(isReserved ? 0 : ownBytes(hold.request));
        if (use.holds == 0) {
            use.share.memory.giveBack(use.bytes);
            uses.remove(hold.client);
            if (hold.client.equals(last)) {
                last = null;
            }
        }
    }

    /** From now on, the hold of a shard uses the memory that its replica has reserved. */
    void granted(ShardHold hold) {
        share(Kind.GROUPS).memory.giveBack(ownBytes(hold.request));
    }

    /** Reserves for more or fewer shards of a group, with their holds. Returns false if more do not fit. */
    boolean changeClaims(int change, String group) {
        SharedLimit.Use share = share(Kind.GROUPS).memory;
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

    /** Takes or returns memory for the latest value of a registration. Returns false if more does not fit. */
    boolean changeValue(int bytes) {
        SharedLimit.Use share = share(Kind.KEYS).memory;
        if (bytes > 0) {
            return share.take(bytes);
        }
        share.giveBack(-bytes);
        return true;
    }

    private static int ownBytes(HoldRequest.Hold request) {
        int own = switch (request.getTargetCase()) {
            // A job also keeps its schedule in the form that it stores.
            case JOB -> JOB_BYTES + request.getJob().getSchedule().length();
            case GROUP -> GROUP_BYTES + GROUP_BYTES_PER_SHARD * request.getGroup().getShards();
            case SHARD_OF -> SHARD_BYTES;
            case LOCKS -> HOLD_BYTES * (1 + request.getLocks().getNamesCount());
            case KEY -> KEY_BYTES;
            case REGISTRATION -> REGISTRATION_BYTES;
            case LOCK, ELECTION, TARGET_NOT_SET -> HOLD_BYTES;
        };
        return own + request.getSerializedSize();
    }
}
