package dev.synod.state.tree;

import dev.synod.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The nodes as linked objects, as release 0.2 keeps them. It is the model for {@link Nodes}. */
final class ObjectNodes {
    /** A node with its children. */
    static final class Node {
        final @Nullable Node parent;
        final TreeMap<String, Node> children = new TreeMap<>();
        TreeElement.OfNode self;
        TreeElement.@Nullable OfFamily family;

        Node(@Nullable Node parent, TreeElement.OfNode self) {
            this.parent = parent;
            this.self = self;
        }

        int creates() {
            return family == null ? 0 : family.creates();
        }

        long session() {
            return self.lifetime() == Lifetime.EPHEMERAL ? self.owner() : 0;
        }

        int descendants() {
            return children.values().stream().mapToInt(child -> 1 + child.descendants()).sum();
        }

        Stat stat() {
            Bytes data = self.data();
            return new Stat(self.czxid(), self.mzxid(), self.ctimeMillis(), self.mtimeMillis(),
                    self.version(), 2 * creates() - children.size(), self.aclVersion(), session(),
                    data == null ? 0 : data.length(), children.size(),
                    family == null ? self.czxid() : family.pzxid());
        }

        boolean isOver(long nowMillis) {
            return switch (self.lifetime()) {
                case PERSISTENT, EPHEMERAL -> false;
                case CONTAINER -> creates() != 0 && children.isEmpty();
                case TTL -> children.isEmpty() && nowMillis - self.mtimeMillis() > self.owner();
            };
        }
    }

    private final List<Runnable> undo = new ArrayList<>();
    private final Node root;

    ObjectNodes(TreeElement.OfNode root) {
        this.root = new Node(null, root);
    }

    @Nullable
    Node find(String path) {
        if (path.isEmpty() || path.equals(Paths.ROOT)) {
            return root;
        }
        Node node = path.charAt(0) == '/' ? root : null;
        int from = 1;
        while (node != null && from <= path.length()) {
            int slash = path.indexOf('/', from);
            int end = slash < 0 ? path.length() : slash;
            node = node.children.get(path.substring(from, end));
            from = end + 1;
        }
        return node;
    }

    void add(Node parent, TreeElement.OfNode element) {
        parent.children.put(element.name(), new Node(parent, element));
        undo.add(() -> parent.children.remove(element.name()));
    }

    void remove(Node parent, Node node) {
        parent.children.remove(node.self.name());
        undo.add(() -> parent.children.put(node.self.name(), node));
    }

    void set(Node node, TreeElement.OfNode next) {
        TreeElement.OfNode before = node.self;
        node.self = next;
        undo.add(() -> node.self = before);
    }

    void setFamily(Node node, TreeElement.OfFamily next) {
        TreeElement.OfFamily before = node.family;
        node.family = next;
        undo.add(() -> node.family = before);
    }

    void keep() {
        undo.clear();
    }

    void undo() {
        undo.reversed().forEach(Runnable::run);
        undo.clear();
    }

    /** All nodes, by path. */
    List<Node> all() {
        List<Node> all = new ArrayList<>(List.of(root));
        for (int i = 0; i < all.size(); i++) {
            all.addAll(all.get(i).children.values());
        }
        all.sort(Comparator.comparing(node -> node.self.path()));
        return all;
    }

    /** The elements in the order of a snapshot. */
    List<TreeElement> elements() {
        List<TreeElement> elements = new ArrayList<>(List.of(root.self));
        List<Node> all = all();
        all.forEach(parent -> parent.children.values().forEach(child -> elements.add(child.self)));
        for (Node node : all) {
            if (node.family != null) {
                elements.add(node.family);
            }
        }
        return elements;
    }
}
