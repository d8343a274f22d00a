package dev.synod.state.tree;

import dev.synod.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node as it is now. It must not be used any more when the tree has changed. */
public final class TreeNode {
    /** The node, but its data may be missing: that is copied only by {@link #data()}. */
    final TreeElement.OfNode bare;

    private final Nodes nodes;
    private final String path;
    private final int dataLength;

    TreeNode(Nodes nodes, String path, TreeElement.OfNode bare, int dataLength) {
        this.nodes = nodes;
        this.path = path;
        this.bare = bare;
        this.dataLength = dataLength;
    }

    /** The whole path. */
    public String path() {
        return path;
    }

    /** Null when it was created without. */
    public @Nullable Bytes data() {
        return nodes.data(bare);
    }

    /** The access control list of the node. */
    public List<Acl> acl() {
        return bare.acl();
    }

    /** Its versions, times and counters. */
    public Stat stat() {
        var key = new Key(path);
        return stat(nodes.family(key), nodes.childCount(key));
    }

    /** The same for a node with this family and this number of children. */
    Stat stat(TreeElement.@Nullable OfFamily family, int count) {
        int creates = family == null ? 0 : family.creates();
        return new Stat(bare.czxid(), bare.mzxid(), bare.ctimeMillis(), bare.mtimeMillis(), bare.version(),
                2 * creates - count, bare.aclVersion(), session(), dataLength, count,
                family == null ? bare.czxid() : family.pzxid());
    }

    /** Names of its children, ascending. */
    public List<String> children() {
        return nodes.children(path);
    }

    /** Number of the nodes below it, at any depth. It visits each of them that has children. */
    public int descendants() {
        return nodes.descendants(path);
    }

    /** The session that it ends with; 0 for other nodes. */
    long session() {
        return bare.lifetime() == Lifetime.EPHEMERAL ? bare.owner() : 0;
    }

    /** The revision that changed its data or its children last. */
    public long lastChange() {
        TreeElement.OfFamily family = nodes.family(new Key(path));
        return Math.max(bare.mzxid(), family == null ? 0 : family.pzxid());
    }

    /** The time to live that a node without children has after its last change; 0 for a container. */
    public long ttlMillis() {
        return bare.lifetime() == Lifetime.TTL ? bare.owner() : 0;
    }

    /** Whether it may be deleted in time: it has no children, and a container has lost its last one. */
    boolean isPrunable() {
        return switch (bare.lifetime()) {
            case PERSISTENT, EPHEMERAL -> false;
            case CONTAINER -> creates() != 0 && !hasChildren();
            case TTL -> !hasChildren();
        };
    }

    boolean hasChildren() {
        return nodes.childCount(new Key(path)) > 0;
    }

    /** Number of children that were ever created. */
    int creates() {
        TreeElement.OfFamily family = nodes.family(new Key(path));
        return family == null ? 0 : family.creates();
    }

    /** The node with its data. */
    TreeElement.OfNode element() {
        return bare.holding(data());
    }
}
