package dev.synod.cli.zookeeper;

import dev.synod.bytes.Bytes;
import dev.synod.state.tree.Acl;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a copy has written. With it, the copy never overwrites the changes of others: an application may use
 * the copied nodes already while {@code --follow} still runs.
 */
final class CopiedNodes {
    /** Hashes of the contents by path. There are several if it is not known which of them was stored. */
    private final Map<String, Set<Integer>> contents = new HashMap<>();

    private final Set<String> found = new HashSet<>();

    /** The node is about to be written. */
    void writing(String path, @Nullable Bytes data, List<Acl> acl) {
        contents.merge(path, Set.of(Objects.hash(data, acl)), (before, next) -> {
            Set<Integer> both = new HashSet<>(before);
            both.addAll(next);
            return Set.copyOf(both);
        });
    }

    /** The node has this content: it was found or written. */
    void found(String path, @Nullable Bytes data, List<Acl> acl) {
        contents.put(path, Set.of(Objects.hash(data, acl)));
        found.add(path);
    }

    /** The node is about to be deleted. */
    void deleting(String path) {
        found.remove(path);
    }

    /** The node was deleted: one that appears there later is not from this copy, even if it is equal. */
    void deleted(String path) {
        contents.remove(path);
    }

    /** Whether this copy has written the node, or found it as it must be. */
    boolean contains(String path) {
        return contents.containsKey(path);
    }

    /** Whether the content of a node comes from this copy. */
    boolean contains(String path, @Nullable Bytes data, List<Acl> acl) {
        return contents.getOrDefault(path, Set.of()).contains(Objects.hash(data, acl));
    }

    /** Whether the node has existed, and this copy has not deleted it. */
    boolean hasFound(String path) {
        return found.contains(path);
    }

    /** The nodes that {@code others} do not contain, children before their parents. */
    List<String> without(Set<String> others) {
        List<String> paths = new ArrayList<>(contents.keySet());
        paths.removeIf(others::contains);
        paths.sort(Comparator.reverseOrder());
        return paths;
    }
}
