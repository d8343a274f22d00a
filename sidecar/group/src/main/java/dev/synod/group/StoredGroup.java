package dev.synod.group;

import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Request;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * All that the state of a member has of a group at one revision.
 *
 * @param name with its namespace
 * @param replicas sorted by identity, so that the same replicas divide a new group in the same way
 * @param planKey null if the group has no plan
 */
public record StoredGroup(String name, long revision, List<Replica> replicas, @Nullable KeyValue planKey) {
    /** What replicas and people see of it. */
    public GroupStatus status() {
        return new GroupStatus(this);
    }

    /** A copy of its plan that the caller may change. See {@link PlanCodec#decode}. */
    @Nullable
    Plan plan(long latestMillis) {
        return planKey == null ? null : PlanCodec.decode(planKey.value(), latestMillis);
    }

    /** Shows the rows of a plan their replicas, holders and waiters. */
    void link(Plan plan) {
        var rows = new TreeMap<String, ReplicaRow>();
        plan.replicas.forEach(row -> rows.put(row.id, row));
        for (Replica replica : replicas) {
            if (replica.shardCount() == plan.shards.size()) {
                replica.held().stream().forEach(shard -> plan.shards.get(shard).holder = replica);
                replica.awaited().stream().forEach(shard -> plan.shards.get(shard).waiter = replica);
                ReplicaRow row = rows.get(replica.id());
                if (row != null) {
                    row.replica = replica;
                    row.facts = replica.record().facts();
                }
            }
        }
    }

    /** Replaces or deletes the plan, unless somebody else has changed it since. */
    Command.Commit write(@Nullable Plan plan) {
        String key = GroupNames.stored(name, GroupNames.PLAN);
        var unchanged = new Compare.OfNumber(key, Compare.Target.MOD_REVISION, Compare.Relation.EQUAL,
                planKey == null ? 0 : planKey.modRevision());
        Operation change = plan == null
                ? new Operation.Delete(KeyRange.of(key))
                : new Operation.Put(key, PlanCodec.encode(plan));
        return new Command.Commit(Request.NONE, List.of(unchanged), List.of(change), List.of(), List.of());
    }
}
