package dev.synod.state.tree;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All nodes and their indexes. Every change is remembered until {@link #keep()}, and {@link #undo()} takes
 * back what was not kept, so that a failed transaction leaves no trace.
 */
final class Nodes {
    private final Accounting accounting;
    private final List<Runnable> undo = new ArrayList<>();
    private final TreeMap<Long, TreeMap<String, TreeNode>> bySession = new TreeMap<>();
    private final TreeMap<String, TreeNode> prunable = new TreeMap<>();
    private @Nullable TreeNode root;

    Nodes(Accounting accounting) {
        this.accounting = accounting;
    }

    // Finding.

    /** The node with this path; null when there is none. As in ZooKeeper, the root has the empty path too. */
    @Nullable
    TreeNode find(String path) {
        if (path.isEmpty() || path.equals(Paths.ROOT)) {
            return root;
        }
        TreeNode node = path.charAt(0) == '/' ? root : null;
        int from = 1;
        while (node != null && from <= path.length()) {
            int slash = path.indexOf('/', from);
            int end = slash < 0 ? path.length() : slash;
            node = node.child(path.substring(from, end));
            from = end + 1;
        }
        return node;
    }

    /** The nodes that end with a session, by path. */
    NavigableMap<String, TreeNode> of(long session) {
        TreeMap<String, TreeNode> nodes = bySession.get(session);
        return nodes == null ? Collections.emptyNavigableMap() : nodes;
    }

    /** Containers and nodes with a time to live, by path. */
    NavigableMap<String, TreeNode> prunable() {
        return prunable;
    }

    /** The sessions that own nodes. */
    List<Long> owners() {
        return new ArrayList<>(bySession.keySet());
    }

    // Changing.

    /** Adds a node below {@code parent}, or the root for null. */
    TreeNode add(@Nullable TreeNode parent, TreeElement.OfNode element) {
        TreeNode node = new TreeNode(parent, accounting.add(element));
        link(node);
        undo.add(() -> {
            unlink(node);
            accounting.remove(node.self);
        });
        return node;
    }

    /** Removes a node without children. */
    void remove(TreeNode node) {
        unlink(node);
        accounting.remove(node.self);
        Counted<TreeElement.OfFamily> family = node.family;
        if (family != null) {
            accounting.remove(family);
        }
        undo.add(() -> {
            node.self = accounting.add(node.self.element());
            node.family = family == null ? null : accounting.add(family.element());
            link(node);
        });
    }

    /** Replaces what a node holds; name and lifetime stay. */
    void set(TreeNode node, TreeElement.OfNode next) {
        TreeElement.OfNode before = node.self.element();
        replace(node, next);
        undo.add(() -> replace(node, before));
    }

    private void replace(TreeNode node, TreeElement.OfNode next) {
        accounting.remove(node.self);
        node.self = accounting.add(next);
    }

    /** A child of {@code node} was created or deleted. */
    void setFamily(TreeNode node, TreeElement.OfFamily next) {
        TreeElement.OfFamily before = node.family == null ? null : node.family.element();
        replace(node, next);
        undo.add(() -> replace(node, before));
    }

    private void replace(TreeNode node, TreeElement.@Nullable OfFamily next) {
        if (node.family != null) {
            accounting.remove(node.family);
        }
        node.family = next == null ? null : accounting.add(next);
    }

    private void link(TreeNode node) {
        if (node.parent == null) {
            root = node;
        } else {
            node.parent.attach(node);
        }
        switch (node.self.element().lifetime()) {
            case PERSISTENT -> {}
            case EPHEMERAL ->
                    bySession.computeIfAbsent(node.session(), id -> new TreeMap<>()).put(node.path(), node);
            case CONTAINER, TTL -> prunable.put(node.path(), node);
        }
    }

    private void unlink(TreeNode node) {
        if (node.parent == null) {
            root = null;
        } else {
            node.parent.detach(node);
        }
        switch (node.self.element().lifetime()) {
            case PERSISTENT -> {}
            case EPHEMERAL -> bySession.computeIfPresent(node.session(), (id, nodes) -> {
                nodes.remove(node.path());
                return nodes.isEmpty() ? null : nodes;
            });
            case CONTAINER, TTL -> prunable.remove(node.path());
        }
    }

    /** Whether something changed that was neither kept nor undone. */
    boolean hasChanged() {
        return !undo.isEmpty();
    }

    /** The changes since the last call are there to stay. */
    void keep() {
        undo.clear();
    }

    /** Takes back all changes since the last {@link #keep()}, the latest first. */
    void undo() {
        undo.reversed().forEach(Runnable::run);
        undo.clear();
    }

    // Snapshots.

    /** All nodes, by the path of their parent and then by name: every parent comes before its children. */
    void forEach(Consumer<TreeElement> sink) {
        if (root == null) {
            return;
        }
        sink.accept(root.self.element());
        for (TreeNode parent : sorted(node -> !node.childrenByName().isEmpty())) {
            parent.childrenByName().values().forEach(child -> sink.accept(child.self.element()));
        }
    }

    /** What the children changed, by path. */
    void forEachFamily(Consumer<TreeElement> sink) {
        for (TreeNode node : sorted(node -> node.family != null)) {
            if (node.family != null) {
                sink.accept(node.family.element());
            }
        }
    }

    private List<TreeNode> sorted(Predicate<TreeNode> which) {
        List<TreeNode> found = new ArrayList<>();
        List<TreeNode> open = new ArrayList<>();
        if (root != null) {
            open.add(root);
        }
        while (!open.isEmpty()) {
            TreeNode node = open.removeLast();
            if (which.test(node)) {
                found.add(node);
            }
            open.addAll(node.childrenByName().values());
        }
        found.sort(Comparator.comparing(TreeNode::path));
        return found;
    }
}
