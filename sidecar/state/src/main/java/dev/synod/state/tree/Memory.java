package dev.synod.state.tree;

import dev.synod.paxos.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory that elements take, including objects, strings and trees. The estimates are for a
 * 64-bit JVM with compressed references and compact object headers, and are never too low:
 * {@code FootprintTest} measures them.
 */
public final class Memory {
    /** A string and its array, without its characters; and what rounding up may add. */
    private static final int STRING_BYTES = 24 + 12 + 7;

    /** {@link Bytes} and its array, without the bytes. */
    private static final int ARRAY_BYTES = 16 + 12 + 7;

    /** An entry of a tree. */
    private static final int ENTRY_BYTES = 32;

    /** {@link Counted}, and the object that a snapshot under way holds for the element. */
    private static final int WEIGHED_BYTES = 24 + 24;

    /** {@link TreeNode} and {@link TreeElement.OfNode} in the tree of their parent. */
    private static final int NODE_BYTES = 32 + 80 + ENTRY_BYTES + WEIGHED_BYTES;

    /** An entry with the whole path, in the index of the session or of nodes that are pruned. */
    private static final int INDEX_BYTES = ENTRY_BYTES + STRING_BYTES;

    /** A tree, for the children of a node or the nodes of a session. */
    private static final int TREE_BYTES = 48;

    private static final int ACL_BYTES = 24 + 4;

    private Memory() {}

    static long of(TreeElement element) {
        return switch (element) {
            case TreeElement.OfNode e -> ofNode(e);
            case TreeElement.OfFamily e -> WEIGHED_BYTES + 24 + TREE_BYTES + ofText(e.path());
            case TreeElement.OfStream e ->
                    WEIGHED_BYTES + 32 + ENTRY_BYTES + 24 + ENTRY_BYTES + TREE_BYTES + 24;
            case TreeElement.OfClock e -> WEIGHED_BYTES + 16;
        };
    }

    private static long ofNode(TreeElement.OfNode node) {
        long bytes = NODE_BYTES + ofText(node.name()) + ofData(node.data()) + ofAcl(node.acl());
        return node.lifetime() == Lifetime.PERSISTENT
                ? bytes
                : bytes + INDEX_BYTES + ofText(node.parent()) + ofText(node.name());
    }

    private static long ofData(@Nullable Bytes data) {
        return data == null ? 0 : ARRAY_BYTES + data.length();
    }

    private static long ofAcl(List<Acl> acl) {
        if (acl == Acls.OPEN) { // shared by all nodes
            return 0;
        }
        long bytes = 2 * WEIGHED_BYTES;
        for (Acl entry : acl) {
            bytes += ACL_BYTES + ofText(entry.scheme()) + ofText(entry.id());
        }
        return bytes;
    }

    /** The memory of a string. Characters beyond Latin-1 take two bytes, in the whole string. */
    public static long ofText(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) > 0xFF) {
                return STRING_BYTES + 2L * text.length();
            }
        }
        return (long) STRING_BYTES + text.length();
    }
}
