package dev.synod.node.front.grpc;

import dev.synod.coordination.v1.Group;
import dev.synod.group.GroupReader;
import dev.synod.node.rpc.GroupMessages;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.List;

/** Reads groups from the state of a member at one time, on the event loop. Names have their namespace. */
final class StoredGroups {
    private final StateMachine state;

    StoredGroups(StateMachine state) {
        this.state = state;
    }

    /**
     * Returns up to {@code limit} groups that have this prefix, in the order of their keys. Applications can
     * store other values under such keys, so a group in this list may have no replicas.
     *
     * @param after the last name of the previous call, or empty
     */
    List<String> names(String prefix, String after, int limit) {
        List<String> names = new ArrayList<>();
        String from = after.isEmpty() ? "" : records(after).end();
        for (KeyRange keys : ranges(prefix)) {
            KeyRange rest = keys.from().compareTo(from) < 0 ? new KeyRange(from, keys.end()) : keys;
            while (names.size() < limit && rest.contains(rest.from())) {
                List<KeyValue> first = state.firstValues(rest, 1, 0);
                if (first.isEmpty()) {
                    break;
                }
                String key = first.getFirst().key();
                String group = GroupNames.groupOf(key);
                if (group != null && records(group).contains(key)) {
                    names.add(group);
                    rest = new KeyRange(records(group).end(), keys.end());
                } else {
                    rest = rest.after(key);
                }
            }
        }
        return names;
    }

    private static KeyRange records(String group) {
        return GroupNames.numbered(group, GroupNames.REPLICA);
    }

    private List<KeyRange> ranges(String prefix) {
        if (prefix.contains("/")) {
            Namespace namespace = Namespace.of(prefix);
            return List.of(KeyRange.prefix(namespace.stored(GroupNames.PREFIX + namespace.shown(prefix))));
        }
        return state.namespaceNames().stream().filter(name -> name.startsWith(prefix))
                .map(name -> new Namespace(name).stored(GroupNames.PREFIX)).sorted().map(KeyRange::prefix)
                .toList();
    }

    /** The message for a group, with the name {@code shown}. */
    Group view(String stored, String shown) {
        return GroupMessages.message(GroupReader.read(state, stored), shown);
    }
}
