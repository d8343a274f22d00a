package dev.synod.group;

import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.StateMachine;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the groups with a prefix in the order of their keys, in one step of the event loop. Names have their
 * namespace. Applications can store other values among those keys, so a group may not exist.
 */
public final class GroupScan {
    /** A scan pauses after this many keys that are not records, so that it cannot stall the member. */
    private static final int SKIPS_MAX = 256;

    private final StateMachine state;
    private final String prefix;
    private final ArrayDeque<KeyRange> ranges;
    private String position;
    private int skips;

    /** {@code position} is that of an earlier scan with the same prefix, or empty. */
    public GroupScan(StateMachine state, String prefix, String position) {
        this.state = state;
        this.prefix = prefix;
        this.ranges = new ArrayDeque<>(ranges(state, prefix));
        this.position = position;
    }

    private static List<KeyRange> ranges(StateMachine state, String prefix) {
        int start = prefix.indexOf('/') + 1;
        if (start > 0) {
            return List.of(
                    KeyRange.prefix(
                            prefix.substring(0, start) + GroupNames.PREFIX + prefix.substring(start)));
        }
        return state.namespaceNames().stream().filter(name -> name.startsWith(prefix))
                .map(name -> name + '/' + GroupNames.PREFIX).sorted().map(KeyRange::prefix).toList();
    }

    /** The name of the next group; null if the scan is complete, or must continue in a later step. */
    public @Nullable String next() {
        while (!ranges.isEmpty() && skips < SKIPS_MAX) {
            KeyRange keys = ranges.getFirst();
            KeyRange rest = keys.from().compareTo(position) < 0 ? new KeyRange(position, keys.end()) : keys;
            List<KeyValue> first = rest.contains(rest.from()) ? state.firstValues(rest, 1, 0) : List.of();
            if (first.isEmpty()) {
                ranges.removeFirst();
                continue;
            }
            String key = first.getFirst().key();
            String group = GroupNames.groupOf(key);
            boolean isRecord = group != null && records(group).contains(key);
            position = group != null && isRecord ? records(group).end() : rest.after(key).from();
            if (group == null || !isRecord && !isOnlyPlan(group, key)) {
                skips++;
                continue;
            }
            // The keys of the group "a" also have the prefix "a/".
            if (group.startsWith(prefix)) {
                return group;
            }
        }
        return null;
    }

    /** Whether the state has a record or a plan for this name, with its namespace. */
    public static boolean mayExist(StateMachine state, String group) {
        return !state.firstValues(records(group), 1, 0).isEmpty()
                || !state.firstValues(KeyRange.of(GroupNames.stored(group, GroupNames.PLAN)), 1, 0).isEmpty();
    }

    private boolean isOnlyPlan(String group, String key) {
        return key.equals(GroupNames.stored(group, GroupNames.PLAN))
                && state.firstValues(records(group), 1, 0).isEmpty();
    }

    private static KeyRange records(String group) {
        return GroupNames.numbered(group, GroupNames.REPLICA);
    }

    /** The first key that has not been read. */
    public String position() {
        return position;
    }

    /** Whether {@link #next} has reached the end. */
    public boolean isComplete() {
        return ranges.isEmpty();
    }
}
