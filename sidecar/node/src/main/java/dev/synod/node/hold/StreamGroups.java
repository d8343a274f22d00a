package dev.synod.node.hold;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Brings the replicas of one stream together with the holds that wait for their shards. A client that has
 * lost its stream asks for both again, in any order.
 */
final class StreamGroups {
    private final Map<String, GroupHold> newest = new HashMap<>(0);
    private final Map<String, ArrayDeque<ShardHold>> waiting = new HashMap<>(0);

    /** Returns false if the stream has another replica of this group, which does not leave. */
    boolean add(String group, GroupHold replica) {
        GroupHold other = newest.get(group);
        if (other != null && !other.isLeaving()) {
            return false;
        }
        newest.put(group, replica);
        return true;
    }

    void remove(String group, GroupHold replica) {
        newest.remove(group, replica);
    }

    void add(String group, ShardHold hold) {
        waiting.computeIfAbsent(group, _ -> new ArrayDeque<>(1)).add(hold);
        asked(group);
    }

    /** The client no longer waits with this hold. */
    void withdraw(String group, ShardHold hold) {
        remove(group, hold);
        asked(group);
    }

    private void asked(String group) {
        GroupHold replica = newest.get(group);
        if (replica != null) {
            replica.asked();
        }
    }

    private void remove(String group, ShardHold hold) {
        waiting.computeIfPresent(group, (_, holds) -> holds.remove(hold) && holds.isEmpty() ? null : holds);
    }

    boolean isAsking(String group) {
        return waiting.containsKey(group);
    }

    void pinged() {
        List.copyOf(newest.values()).forEach(GroupHold::pinged);
    }

    /** Removes the hold that has waited the longest for a shard of this group; null if none waits. */
    @Nullable
    ShardHold take(String group) {
        ArrayDeque<ShardHold> holds = waiting.get(group);
        if (holds == null) {
            return null;
        }
        ShardHold first = holds.getFirst();
        remove(group, first);
        return first;
    }
}
