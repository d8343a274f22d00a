package dev.synod.state.tree;

import dev.synod.bytes.ByteReader;
import dev.synod.bytes.ByteWriter;
import dev.synod.bytes.Bytes;
import dev.synod.state.Copies;
import dev.synod.state.SnapshotParts;
import dev.synod.state.pages.Cursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All nodes and their indexes, in pages. Every change is remembered until {@link #keep()}, and
 * {@link #undo()} takes back what was not kept, so that a failed transaction leaves no trace.
 */
final class Nodes {
    /** Smaller data takes no more memory than the rest of its answer, so each reader gets its own copy. */
    private static final int SHARED_BYTES_MIN = 128;

    private final Copies<Key, Bytes> data = new Copies<>();
    private final Copies<Key, List<Acl>> acls = new Copies<>();
    private final ByteWriter scratch = new ByteWriter(0);

    /** By the path of the parent, and then by name. So the children of a node follow each other. */
    private final Table nodes;
    /** By path. */
    private final Table families;
    /** The number of children of each node that has some, by its path. */
    private final Table childCounts;
    /** By the number of the session as a text, and then by path. */
    private final Table ephemerals;
    /** For containers and nodes with a time to live, by path: the time after which they may be deleted. */
    private final Table deadlines;
    private final List<Table> tables;

    Nodes(Accounting accounting) {
        nodes = new Table(accounting, Table.Kind.ELEMENTS, this::forgetCopies);
        families = new Table(accounting, Table.Kind.ELEMENTS);
        childCounts = new Table(accounting, Table.Kind.INDEX);
        ephemerals = new Table(accounting, Table.Kind.INDEX);
        deadlines = new Table(accounting, Table.Kind.INDEX);
        tables = List.of(nodes, families, childCounts, ephemerals, deadlines);
    }

    private void forgetCopies(Key key) {
        data.forget(key);
        acls.forget(key);
    }

    // Finding.

    /** The node with this path; null when there is none. As in ZooKeeper, the root has the empty path too. */
    @Nullable
    TreeNode find(String path) {
        boolean isRoot = path.isEmpty() || path.equals(Paths.ROOT);
        if (!isRoot && !Paths.isValid(path)) {
            return null;
        }
        Key key = isRoot ? new Key("", "") : new Key(Paths.parent(path), Paths.name(path));
        Cursor row = nodes.find(key);
        if (row == null) {
            return null;
        }
        var form = new NodeForm(row, key);
        List<Acl> acl = form.hasOpenAcl() ? Acls.OPEN : acls.share(key, form::acl);
        return new TreeNode(this, isRoot ? Paths.ROOT : path, form.withoutData(acl), form.dataLength());
    }

    /** The data of a node that exists. */
    @Nullable
    Bytes data(TreeElement.OfNode node) {
        Key key = keyOf(node);
        var form = new NodeForm(Objects.requireNonNull(nodes.find(key)), key);
        if (!form.hasData()) {
            return null;
        }
        return form.dataLength() < SHARED_BYTES_MIN ? form.data() : data.share(key, form::data);
    }

    private static Key keyOf(TreeElement.OfNode node) {
        return new Key(node.parent(), node.name());
    }

    /** Null for a node that never had a child. */
    TreeElement.@Nullable OfFamily family(Key path) {
        Cursor row = families.find(path);
        if (row == null) {
            return null;
        }
        ByteReader end = endOf(row, Integer.BYTES + Long.BYTES);
        return new TreeElement.OfFamily(path.group(), end.readInt(), end.readLong());
    }

    private static ByteReader endOf(Cursor row, int bytes) {
        return new ByteReader(row.copy(row.length() - bytes, bytes));
    }

    int childCount(Key path) {
        Cursor row = childCounts.find(path);
        return row == null ? 0 : endOf(row, Integer.BYTES).readInt();
    }

    List<String> children(String path) {
        return nodes.names(path);
    }

    int descendants(String path) {
        if (path.equals(Paths.ROOT)) {
            return size() - 1;
        }
        int count = childCount(new Key(path));
        var below = new Key(path + '/');
        for (Cursor row = childCounts.rows().seek(below); row.exists() && below.isPrefixOf(row); row.next()) {
            count += endOf(row, Integer.BYTES).readInt();
        }
        return count;
    }

    int size() {
        return (int) nodes.rows().size();
    }

    int ephemerals() {
        return (int) ephemerals.rows().size();
    }

    /** The paths of the nodes that end with a session, ascending. */
    List<String> of(long session) {
        return ephemerals.names(Long.toString(session));
    }

    /** The sessions that own nodes, ascending. */
    List<Long> owners() {
        List<Long> owners = new ArrayList<>();
        Cursor row = ephemerals.rows().first();
        while (row.exists()) {
            String session = Key.groupOf(row);
            owners.add(Long.valueOf(session));
            row = ephemerals.rows().seek(new Key(session + ' ')); // before any longer number
        }
        owners.sort(null);
        return owners;
    }

    /** See {@link Tree#prunable(long, int)}. */
    List<TreeNode> prunable(long nowMillis, int countMax) {
        List<TreeNode> found = new ArrayList<>();
        // Most containers have children. Both indexes have one order, so these are skipped without a search.
        Cursor parent = childCounts.rows().first();
        for (Cursor row = deadlines.rows().first(); row.exists() && found.size() < countMax; row.next()) {
            while (parent.exists() && Key.compareGroups(parent, row) < 0) {
                parent.next();
            }
            boolean isParent = parent.exists() && Key.compareGroups(parent, row) == 0;
            if (!isParent && endOf(row, Long.BYTES).readLong() < nowMillis) {
                TreeNode node = Objects.requireNonNull(find(Key.groupOf(row)));
                if (node.isPrunable()) {
                    found.add(node);
                }
            }
        }
        return found;
    }

    // Changing.

    /** Adds a node whose parent exists, or the root. */
    TreeNode add(TreeElement.OfNode element) {
        TreeNode node = set(element);
        countChild(element.parent(), 1);
        if (element.lifetime() == Lifetime.EPHEMERAL) {
            var key = new Key(Long.toString(element.owner()), node.path());
            ephemerals.set(key, indexRow(key));
        }
        return node;
    }

    /** Removes a node without children. */
    void remove(TreeNode node) {
        var path = new Key(node.path());
        nodes.set(keyOf(node.bare), null);
        families.set(path, null);
        countChild(node.bare.parent(), -1);
        switch (node.bare.lifetime()) {
            case PERSISTENT -> {}
            case EPHEMERAL -> ephemerals.set(new Key(Long.toString(node.session()), node.path()), null);
            case CONTAINER, TTL -> deadlines.set(path, null);
        }
    }

    /** Replaces what a node holds; its lifetime stays. */
    TreeNode set(TreeElement.OfNode element) {
        nodes.set(keyOf(element), formOf(element));
        Bytes bytes = element.data();
        var node = new TreeNode(this, element.path(), element, bytes == null ? 0 : bytes.length());
        if (element.lifetime() == Lifetime.CONTAINER || element.lifetime() == Lifetime.TTL) {
            var key = new Key(node.path());
            indexRow(key).writeLong(node.ttlMillis() == 0
                    ? Long.MIN_VALUE
                    : Math.min(element.mtimeMillis() + node.ttlMillis(), Long.MAX_VALUE - 1));
            deadlines.set(key, scratch);
        }
        return node;
    }

    /** A child of a node was created or deleted. */
    void setFamily(TreeElement.OfFamily next) {
        families.set(new Key(next.path()), formOf(next));
    }

    private void countChild(String parent, int more) {
        if (parent.isEmpty()) {
            return; // the root is no child
        }
        var key = new Key(parent);
        int count = childCount(key) + more;
        indexRow(key).writeInt(count);
        childCounts.set(key, count == 0 ? null : scratch);
    }

    private ByteWriter formOf(TreeElement element) {
        scratch.clear();
        TreeForms.write(scratch, element);
        return scratch;
    }

    private ByteWriter indexRow(Key key) {
        scratch.clear();
        key.writeTo(scratch);
        return scratch;
    }

    /** Whether something changed that was neither kept nor undone. */
    boolean hasChanged() {
        return nodes.hasChanged() || families.hasChanged();
    }

    /** The changes since the last call are there to stay. */
    void keep() {
        tables.forEach(Table::keep);
    }

    /** Takes back all changes since the last {@link #keep()}. */
    void undo() {
        tables.forEach(Table::undo);
    }

    // Snapshots.

    /** Captures all nodes, each after its parent, and then what their children changed. */
    void capture(SnapshotParts parts) {
        parts.add(nodes.rows());
        parts.add(families.rows());
    }

    /** The elements of {@link #capture} as objects. */
    void forEach(Consumer<TreeElement> sink) {
        for (Table table : List.of(nodes, families)) {
            for (Cursor row = table.rows().first(); row.exists(); row.next()) {
                ByteReader form = row.read();
                sink.accept(TreeForms.readElement(form, form.readByte()));
            }
        }
    }
}
