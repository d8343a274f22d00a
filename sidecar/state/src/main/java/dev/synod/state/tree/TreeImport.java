package dev.synod.state.tree;

import java.util.List;

/**
 * Nodes of another tree, which are written with their versions, times and counters. Their revisions are
 * ignored: they get new ones.
 *
 * <p>The caller reads the tree, and sends numbered imports that refer to what it has read. An import has no
 * effect if it is not the next one, or if somebody has changed its nodes in the meantime. So an import that
 * is decided late or twice cannot undo later changes.
 *
 * @param revision the revision at which the caller has read the tree. Nodes that were changed later are
 *     neither replaced nor deleted. With 0, nodes that exist must be equal
 * @param number the number of the import, from 1 for each revision; 0 for an import without a number, as
 *     before level 4
 * @param known the nodes to replace or delete, as the caller has read them
 * @param deleted paths of nodes to delete first, children before their parents
 * @param elements nodes, parents before their children, and the counters of nodes that exist by then
 */
public record TreeImport(
        long revision, long number, List<Known> known, List<String> deleted, List<TreeElement> elements) {
    /**
     * A node that the caller has read. The revision of its data does not change with its access control list,
     * so the version of the list is needed as well.
     */
    public record Known(String path, int aclVersion) {}

    /** An import without a number. */
    public TreeImport(long revision, List<String> deleted, List<TreeElement> elements) {
        this(revision, 0, List.of(), deleted, elements);
    }
}
