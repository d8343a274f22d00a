package dev.synod.state.tree;

import dev.synod.bytes.MalformedException;
import dev.synod.state.SnapshotParts;
import dev.synod.state.StateMachine;
import dev.synod.state.StoreHost;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * A tree of nodes with the data model of ZooKeeper. The outcome of a transaction depends only on the tree and
 * the transaction, so it is equal on all members.
 *
 * <p>For one thread. Reads change nothing that can be seen.
 */
public final class Tree {
    /** What {@link #plant(TreeImport)} returns if the state is full. */
    public static final String FULL = "the state is full";

    /** Imports are counted like the writes of a session with this number, which no session has. */
    private static final long IMPORTS = 0;

    private final Accounting accounting;
    private final Nodes nodes;
    private final Transactions transactions;
    private final NodeImport nodeImport;
    private final TreeMap<Long, TreeElement.OfStream> streams = new TreeMap<>();
    private TreeElement.@Nullable OfClock clock;

    /** A tree without any node, which {@link #plant()} or {@link #restore} fills. */
    Tree(StoreHost host) {
        accounting = new Accounting(host);
        nodes = new Nodes(accounting);
        transactions = new Transactions(host, accounting, nodes);
        nodeImport = new NodeImport(host, accounting, nodes, transactions);
    }

    /** The tree of a state. It has no nodes before level {@link TreeLevel#NODES}. */
    public static Tree of(StateMachine state) {
        return state.store(TreeStore.class).tree();
    }

    // Changing.

    /** Called at each new level. Creates the nodes that every tree has, unless they exist. */
    public void plant() {
        accounting.reserveMemory();
        if (nodes.find(Paths.ROOT) == null) {
            transactions.plant();
        }
    }

    /** Sets the time at which nodes are created and changed from now on. */
    public void setClock(long millis) {
        if (clock != null) {
            accounting.remove(clock);
        }
        clock = new TreeElement.OfClock(millis);
        accounting.add(clock);
    }

    /**
     * Whether the write {@code number} of a session is the next one. If so, it counts as carried out. Writes
     * are numbered from 1 for each attachment, so that those that overtook others, or come twice, or come
     * from an earlier attachment, have no effect.
     *
     * @param session that lives
     * @param attachment its current attach generation
     */
    public boolean takesTurn(long session, long attachment, long number) {
        if (number != lastWrite(session, attachment) + 1) {
            return false;
        }
        count(new TreeElement.OfStream(session, attachment, number));
        return true;
    }

    private void count(TreeElement.OfStream write) {
        accounting.add(write);
        TreeElement.OfStream last = streams.put(write.session(), write);
        if (last != null) {
            accounting.remove(last);
        }
    }

    /**
     * Carries out all operations at one revision, or none.
     *
     * @param session owns the ephemeral nodes
     * @param client what the client has proved about itself
     */
    public TreeOutcome change(long session, List<AuthId> client, List<TreeOperation> operations) {
        return transactions.carryOut(session, client, operations, clockMillis());
    }

    /** Deletes the nodes of a session that ended, all at one revision, and forgets its writes. */
    public void end(long session) {
        TreeElement.OfStream last = streams.remove(session);
        if (last != null) {
            accounting.remove(last);
        }
        transactions.end(session);
    }

    /**
     * Deletes a container that has lost its children, or a node with a time to live and no children. It has
     * no effect on other nodes, and none if the node was changed after {@code revision}: the leader that
     * proposed the deletion did not know of this change.
     *
     * @return whether it was deleted
     */
    public boolean prune(String path, long revision) {
        return transactions.prune(path, revision);
    }

    /**
     * Writes nodes of another tree, all at one revision, or none.
     *
     * @return why nothing was written; null if all was
     */
    public @Nullable String plant(TreeImport imported) {
        String problem = nodeImport.plant(imported);
        if (problem == null && imported.number() != 0) {
            count(new TreeElement.OfStream(IMPORTS, imported.revision(), imported.number()));
        }
        return problem;
    }

    /**
     * Whether an import is the next one, and nobody has changed its nodes since they were read. One that was
     * carried out is never the next one again: each import has a later revision than the one before, or the
     * same revision and the next number.
     */
    public boolean isCurrent(TreeImport imported) {
        TreeElement.OfStream last = streams.get(IMPORTS);
        boolean isLate = last != null && imported.revision() < last.attachment();
        return !isLate && imported.number() == nextImport(imported.revision())
                && nodeImport.isCurrent(imported);
    }

    // Reading.

    /** The node with this path; null when there is none. */
    public @Nullable TreeNode find(String path) {
        return nodes.find(path);
    }

    /** Number of all nodes. */
    public int size() {
        return nodes.size();
    }

    /** What the tree counts beside the size of the state when it decides whether the state is full. */
    public long overheadBytes() {
        return accounting.overhead();
    }

    /** Number of the nodes that end with their session. */
    public int ephemerals() {
        return nodes.ephemerals();
    }

    /** The sessions that own nodes, ascending. */
    public List<Long> owners() {
        return nodes.owners();
    }

    /** Paths of the nodes that end with a session, ascending. */
    public List<String> ephemerals(long session) {
        return new ArrayList<>(nodes.of(session));
    }

    /** Containers that have lost their children, and nodes with a time to live and no children. */
    public List<TreeNode> prunable() {
        return prunable(Long.MAX_VALUE, Integer.MAX_VALUE);
    }

    /** The first {@code countMax} of {@link #prunable()} whose time to live, if they have one, is over. */
    public List<TreeNode> prunable(long nowMillis, int countMax) {
        return nodes.prunable(nowMillis, countMax);
    }

    /** Milliseconds since 1970, as the leader has last written it into the log; 0 before that. */
    public long clockMillis() {
        return clock == null ? 0 : clock.millis();
    }

    /** The last write of a session that was carried out in this attachment; 0 for none. */
    public long lastWrite(long session, long attachment) {
        TreeElement.OfStream last = streams.get(session);
        return last != null && last.attachment() == attachment ? last.number() : 0;
    }

    /** The number of the next import for a caller that has read the tree at this revision. */
    public long nextImport(long revision) {
        return lastWrite(IMPORTS, revision) + 1;
    }

    // Snapshots.

    /** Captures all elements, in the order in which {@link #restore} takes them. */
    void capture(SnapshotParts parts) {
        nodes.capture(parts);
        forEachObject(parts::add);
    }

    /** All elements, in the order of a snapshot. */
    public void forEach(Consumer<TreeElement> sink) {
        nodes.forEach(sink);
        forEachObject(sink);
    }

    private void forEachObject(Consumer<TreeElement> sink) {
        streams.values().forEach(sink);
        if (clock != null) {
            sink.accept(clock);
        }
    }

    /**
     * Adds an element of a snapshot.
     *
     * @throws MalformedException when no tree can have it beside those that came before
     */
    public void restore(TreeElement element) {
        switch (element) {
            case TreeElement.OfNode e -> restore(e);
            case TreeElement.OfFamily e -> restore(e);
            case TreeElement.OfStream e -> {
                if (e.number() < 1 || streams.containsKey(e.session())) {
                    throw new MalformedException("an invalid last write of a session");
                }
                count(e);
            }
            case TreeElement.OfClock e -> setClock(e.millis());
        }
    }

    private void restore(TreeElement.OfNode element) {
        boolean isRoot = element.name().isEmpty() && element.parent().isEmpty();
        TreeNode parent = isRoot ? null : nodes.find(element.parent());
        if (!Paths.isValid(element.path()) || element.name().indexOf('/') >= 0 || !isRoot && parent == null
                || parent != null && (parent.session() != 0 || element.parent().isEmpty())
                || nodes.find(element.path()) != null) {
            throw new MalformedException("a node at an invalid place in the tree");
        }
        nodes.add(element);
        nodes.keep();
    }

    private void restore(TreeElement.OfFamily element) {
        TreeNode node = nodes.find(element.path());
        if (node == null || element.path().isEmpty()
                || nodes.family(new Key(element.path())) != null) {
            throw new MalformedException("children of a node that does not exist");
        }
        nodes.setFamily(element);
        nodes.keep();
    }

    /**
     * Checks what can be seen only when all elements are there.
     *
     * @param lives whether a session lives
     * @throws MalformedException when a node or a write belongs to a session that has ended
     */
    public void checkRestored(LongPredicate lives) {
        for (long session : nodes.owners()) {
            expect(lives.test(session));
        }
        for (long session : streams.keySet()) {
            expect(session == IMPORTS || lives.test(session));
        }
    }

    private static void expect(boolean lives) {
        if (!lives) {
            throw new MalformedException("a node or a write of a session that has ended");
        }
    }
}
