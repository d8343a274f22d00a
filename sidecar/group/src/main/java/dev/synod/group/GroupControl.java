package dev.synod.group;

import dev.synod.state.Command;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Changes a plan for a person. Any member can do that, and the {@link Planner} then carries it out. */
public final class GroupControl {
    /** What a person does with shards. */
    public enum Action {
        PAUSE, RESUME, RETRY
    }

    /** The result of an action on a group as it was read. */
    public sealed interface Result {
        /**
         * The action is possible.
         *
         * @param write null if there is nothing to do. If its compare fails, read the group and try again
         * @param shards the shards that it changes
         */
        record Change(Command.@Nullable Commit write, BitSet shards) implements Result {}

        /** The group does not exist, or has no shards. */
        record NoPlan() implements Result {}

        /** The shard is not below this number of shards. */
        record NoShard(int shardCount) implements Result {}
    }

    private GroupControl() {}

    /** Prepares the action for one shard, or with null for all. */
    public static Result apply(StoredGroup group, Action action, @Nullable Integer shard) {
        Plan plan = group.plan(Long.MAX_VALUE);
        if (plan == null) {
            return new Result.NoPlan();
        }
        if (shard != null && (shard < 0 || shard >= plan.shards.size())) {
            return new Result.NoShard(plan.shards.size());
        }
        var changed = new BitSet();
        for (ShardRow row : shard == null ? plan.shards : List.of(plan.shards.get(shard))) {
            changed.set(row.number, change(plan, row, action));
        }
        boolean endsBackoff = false;
        for (ReplicaRow row : plan.replicas) {
            if (action == Action.RETRY && row.dueMillis > plan.writtenMillis
                    && (shard == null || row.failed.get(shard))) {
                row.dueMillis = plan.writtenMillis;
                row.failed.stream().filter(number -> shard == null || number == shard).forEach(changed::set);
                endsBackoff = true;
            }
        }
        return new Result.Change(changed.isEmpty() && !endsBackoff ? null : group.write(plan), changed);
    }

    private static boolean change(Plan plan, ShardRow row, Action action) {
        boolean changes = switch (action) {
            case PAUSE -> !row.isPaused;
            case RESUME -> row.isPaused;
            case RETRY -> (row.isWaiting || row.isReserved() && row.host == null) && !row.isPaused;
        };
        if (changes) {
            row.home = action == Action.RETRY && row.isReserved() ? null : row.home;
            row.isPaused = action == Action.PAUSE;
            row.isAssigned = false;
            row.dueMillis = Math.min(row.dueMillis, plan.writtenMillis);
        }
        return changes;
    }
}
