package dev.synod.group;

import dev.synod.group.GroupOwner.Warning;
import dev.synod.group.ReplicaFacts.Obstacle;
import org.jspecify.annotations.Nullable;

/** Notices that a replica cannot start further blocks, so that it can tell its client and the planner. */
final class Obstacles {
    private final GroupOwner owner;
    private final Alarm alarm;
    /** Since when the client has not asked for a shard; null while it does. */
    private @Nullable Long silentNanos;
    /** Since when the watch has failed; null while it works. */
    private @Nullable Long blindNanos;
    /** When a shard last had no memory; null if there is some. */
    private @Nullable Long fullNanos;
    private Obstacle current = Obstacle.NONE;

    Obstacles(GroupOwner owner, Alarm alarm) {
        this.owner = owner;
        this.alarm = alarm;
    }

    Obstacle current() {
        return current;
    }

    void watched(boolean works) {
        blindNanos = since(!works, blindNanos);
    }

    void lacksMemory() {
        fullNanos = alarm.nowNanos();
    }

    /**
     * Finds the current obstacle.
     *
     * @param isSilent whether the client asks for no shard, although its settings allow a further one
     * @param shards the number of shards that have memory
     */
    void advance(boolean isSilent, int shards) {
        silentNanos = since(isSilent, silentNanos);
        if (fullNanos != null && alarm.hasPassed(fullNanos + Timing.REFUSED_NANOS)) {
            fullNanos = owner.reserve(shards + 1) ? null : alarm.nowNanos();
            owner.reserve(shards);
            alarm.ringAt(alarm.nowNanos() + Timing.REFUSED_NANOS);
        }
        Obstacle found = find();
        if (found != current && found != Obstacle.NONE) {
            owner.warn(new Warning.Hindered(found));
        }
        current = found;
    }

    private Obstacle find() {
        if (hasLasted(silentNanos)) {
            return Obstacle.NOT_ASKING;
        }
        if (hasLasted(blindNanos)) {
            return Obstacle.NO_WATCH;
        }
        return fullNanos == null ? Obstacle.NONE : Obstacle.NO_MEMORY;
    }

    private boolean hasLasted(@Nullable Long sinceNanos) {
        return sinceNanos != null && alarm.hasPassed(sinceNanos + Timing.STUCK_NANOS);
    }

    private @Nullable Long since(boolean holds, @Nullable Long earlier) {
        if (!holds) {
            return null;
        }
        return earlier == null ? Long.valueOf(alarm.nowNanos()) : earlier;
    }
}
