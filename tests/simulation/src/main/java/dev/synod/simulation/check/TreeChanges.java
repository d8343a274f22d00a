package dev.synod.simulation.check;

import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeEvent.Kind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** All changes of the tree in the order of the log, also by node. */
public final class TreeChanges {
    private final List<TreeEvent> all = new ArrayList<>();
    private final Map<String, List<TreeEvent>> byNode = new HashMap<>();
    /** When children were created or deleted, by parent. */
    private final Map<String, List<TreeEvent>> ofChildren = new HashMap<>();

    /** Adds the next change. */
    public void add(TreeEvent change) {
        all.add(change);
        byNode.computeIfAbsent(change.path(), path -> new ArrayList<>()).add(change);
        if (change.kind() != Kind.CHANGED) {
            ofChildren.computeIfAbsent(parentOf(change.path()), path -> new ArrayList<>()).add(change);
        }
    }

    static String parentOf(String path) {
        return path.substring(0, Math.max(1, path.lastIndexOf('/')));
    }

    int size() {
        return all.size();
    }

    TreeEvent get(int place) {
        return all.get(place);
    }

    /** The place of the first change after a revision. */
    int after(long revision) {
        return after(all, revision);
    }

    private static int after(List<TreeEvent> changes, long revision) {
        int low = 0;
        int high = changes.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (changes.get(middle).revision() <= revision) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private static @Nullable TreeEvent last(@Nullable List<TreeEvent> changes, long revision) {
        int after = changes == null ? 0 : after(changes, revision);
        return changes == null || after == 0 ? null : changes.get(after - 1);
    }

    /** The revision at which the data of a node had last changed; 0 when it did not exist. */
    long dataChanged(String path, long revision) {
        TreeEvent last = last(byNode.get(path), revision);
        return last == null || last.kind() == Kind.DELETED ? 0 : last.revision();
    }

    /** The revision at which a node had been created; 0 when it did not exist. */
    long created(String path, long revision) {
        List<TreeEvent> changes = byNode.getOrDefault(path, List.of());
        for (int at = after(changes, revision) - 1; at >= 0; at--) {
            switch (changes.get(at).kind()) {
                case CREATED -> {
                    return changes.get(at).revision();
                }
                case DELETED -> {
                    return 0;
                }
                case CHANGED -> {}
            }
        }
        return 0;
    }

    /** The revision at which its last child had been created or deleted; 0 if it never had one. */
    long childrenChanged(String path, long revision) {
        TreeEvent last = last(ofChildren.get(path), revision);
        return last == null ? 0 : last.revision();
    }
}
