package dev.synod.state.tree;

import dev.synod.paxos.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A node as it is now. It must not be used any more when the tree has changed. */
public final class TreeNode {
    final @Nullable TreeNode parent;
    Counted<TreeElement.OfNode> self;
    @Nullable Counted<TreeElement.OfFamily> family;
    private @Nullable TreeMap<String, TreeNode> children;
    private int descendants;

    TreeNode(@Nullable TreeNode parent, Counted<TreeElement.OfNode> self) {
        this.parent = parent;
        this.self = self;
    }

    /** The whole path. */
    public String path() {
        return family == null ? self.element().path() : family.element().path();
    }

    /** Null when it was created without. */
    public @Nullable Bytes data() {
        return self.element().data();
    }

    /** The access control list of the node. */
    public List<Acl> acl() {
        return self.element().acl();
    }

    /** Its versions, times and counters. */
    public Stat stat() {
        TreeElement.OfNode node = self.element();
        Bytes data = node.data();
        int count = childrenByName().size();
        return new Stat(node.czxid(), node.mzxid(), node.ctimeMillis(), node.mtimeMillis(), node.version(),
                2 * creates() - count, node.aclVersion(), session(), data == null ? 0 : data.length(), count,
                family == null ? node.czxid() : family.element().pzxid());
    }

    /** Names of its children, ascending. */
    public List<String> children() {
        return Collections.unmodifiableList(new ArrayList<>(childrenByName().keySet()));
    }

    /** Number of the nodes below it, at any depth. */
    public int descendants() {
        return descendants;
    }

    /** The session that it ends with; 0 for other nodes. */
    long session() {
        TreeElement.OfNode node = self.element();
        return node.lifetime() == Lifetime.EPHEMERAL ? node.owner() : 0;
    }

    /** The revision that changed its data or its children last. */
    public long lastChange() {
        long children = family == null ? 0 : family.element().pzxid();
        return Math.max(self.element().mzxid(), children);
    }

    /** The time to live that a node without children has after its last change; 0 for a container. */
    public long ttlMillis() {
        TreeElement.OfNode node = self.element();
        return node.lifetime() == Lifetime.TTL ? node.owner() : 0;
    }

    /** Whether it may be deleted in time: it has no children, and a container has lost its last one. */
    boolean isPrunable() {
        return switch (self.element().lifetime()) {
            case PERSISTENT, EPHEMERAL -> false;
            case CONTAINER -> creates() != 0 && childrenByName().isEmpty();
            case TTL -> childrenByName().isEmpty();
        };
    }

    /** Number of children that were ever created. */
    int creates() {
        return family == null ? 0 : family.element().creates();
    }

    /** Its path, as the string that its children have already. */
    String pathOfChildren() {
        return children == null || children.isEmpty()
                ? path()
                : children.firstEntry().getValue().self.element().parent();
    }

    NavigableMap<String, TreeNode> childrenByName() {
        return children == null ? Collections.emptyNavigableMap() : children;
    }

    @Nullable
    TreeNode child(String name) {
        return children == null ? null : children.get(name);
    }

    void attach(TreeNode child) {
        if (children == null) {
            children = new TreeMap<>();
        }
        children.put(child.self.element().name(), child);
        count(1);
    }

    void detach(TreeNode child) {
        if (children != null) {
            children.remove(child.self.element().name());
            count(-1);
        }
    }

    private void count(int more) {
        for (TreeNode node = this; node != null; node = node.parent) {
            node.descendants += more;
        }
    }
}
