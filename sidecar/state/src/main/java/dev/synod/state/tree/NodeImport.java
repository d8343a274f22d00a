package dev.synod.state.tree;

import dev.synod.state.StoreHost;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Writes nodes as they are in another tree, with their versions, times and counters. Only their revisions are
 * new. It does not look at access control lists, because only administrators import a tree.
 *
 * <p>To write the same again changes nothing, so a command can be repeated.
 */
final class NodeImport {
    private final StoreHost host;
    private final Accounting accounting;
    private final Nodes nodes;
    private final Transactions transactions;

    NodeImport(StoreHost host, Accounting accounting, Nodes nodes, Transactions transactions) {
        this.host = host;
        this.accounting = accounting;
        this.nodes = nodes;
        this.transactions = transactions;
    }

    /** See {@link Tree#plant(TreeImport)}. */
    @Nullable
    String plant(TreeImport imported) {
        List<String> deleted = imported.deleted();
        List<TreeElement> elements = imported.elements();
        long weightBefore = accounting.weight();
        String problem = imported.number() != 0 && imported.revision() >= host.nextRevision()
                ? "the state has not reached revision " + imported.revision()
                : null;
        for (int i = 0; problem == null && i < deleted.size(); i++) {
            problem = delete(deleted.get(i), imported.revision());
        }
        for (int i = 0; problem == null && i < elements.size(); i++) {
            problem = switch (elements.get(i)) {
                case TreeElement.OfNode e -> write(e, imported.revision());
                case TreeElement.OfFamily e -> raise(e);
                case TreeElement.OfStream e -> "a write of a session cannot be imported";
                case TreeElement.OfClock e -> "the clock cannot be imported";
            };
        }
        if (problem == null && accounting.weight() > weightBefore && accounting.isFull()) {
            problem = Tree.FULL;
        }
        if (problem == null) {
            transactions.commit();
        } else {
            transactions.undo();
        }
        return problem;
    }

    /** Whether nobody has changed, created or deleted what an import refers to since the caller read it. */
    boolean isCurrent(TreeImport imported) {
        Set<String> known = new TreeSet<>();
        for (TreeImport.Known read : imported.known()) {
            TreeNode node = nodes.find(read.path());
            if (node == null || node.stat().mzxid() > imported.revision()
                    || node.stat().aclVersion() != read.aclVersion()) {
                return false;
            }
            known.add(read.path());
        }
        Set<String> created = new TreeSet<>();
        for (TreeElement element : imported.elements()) {
            String needed = "";
            if (element instanceof TreeElement.OfFamily family) {
                needed = family.path();
            } else if (element instanceof TreeElement.OfNode node && !known.contains(node.path())) {
                if (nodes.find(node.path()) != null) {
                    return false;
                }
                needed = node.parent();
                created.add(node.path());
            }
            if (!needed.isEmpty() && !created.contains(needed) && nodes.find(needed) == null) {
                return false;
            }
        }
        return true;
    }

    private @Nullable String delete(String path, long known) {
        TreeNode node = nodes.find(path);
        if (node == null) {
            return null;
        }
        if (isReserved(path)) {
            return "the node " + path + " cannot be deleted";
        }
        if (node.hasChildren()) {
            return "the node " + path + " cannot be deleted, because it has children";
        }
        if (node.stat().mzxid() > known) {
            return changed(path, known);
        }
        transactions.remove(node);
        return null;
    }

    private static String changed(String path, long known) {
        return "the node " + path + " was changed after revision " + known;
    }

    private static boolean isReserved(String path) {
        return Transactions.RESERVED.contains(path) || path.startsWith("/zookeeper/");
    }

    private @Nullable String write(TreeElement.OfNode wanted, long known) {
        String path = wanted.path();
        boolean isRoot = path.equals(Paths.ROOT);
        if (!Paths.isValid(path) || wanted.name().indexOf('/') >= 0 || isReserved(path) && !isRoot
                || wanted.lifetime() == Lifetime.EPHEMERAL || wanted.acl().isEmpty()) {
            return "the node %s cannot be imported: its path, lifetime or access control list is not possible"
                    .formatted(path);
        }
        TreeNode node = nodes.find(path);
        if (node != null) {
            return replace(node, wanted, known);
        }
        TreeNode parent = nodes.find(wanted.parent());
        if (parent == null || parent.session() != 0) {
            return "the node " + path + " has no parent that can have children";
        }
        long revision = host.nextRevision();
        nodes.setFamily(new TreeElement.OfFamily(parent.path(), parent.creates() + 1, revision));
        nodes.add(new TreeElement.OfNode(parent.path(), wanted.name(), wanted.data(),
                wanted.acl(), revision, revision, wanted.ctimeMillis(), wanted.mtimeMillis(),
                wanted.version(), wanted.aclVersion(), wanted.lifetime(), wanted.owner()));
        transactions.report(
                new TreeEvent(TreeEvent.Kind.CREATED, path, revision, wanted.acl(), parent.acl()));
        return null;
    }

    private @Nullable String replace(TreeNode node, TreeElement.OfNode wanted, long known) {
        TreeElement.OfNode before = node.element();
        long revision = host.nextRevision();
        boolean sameData = Objects.equals(before.data(), wanted.data())
                && before.version() == wanted.version() && before.mtimeMillis() == wanted.mtimeMillis();
        TreeElement.OfNode next = new TreeElement.OfNode(before.parent(), before.name(), wanted.data(),
                wanted.acl(), before.czxid(), sameData ? before.mzxid() : revision, wanted.ctimeMillis(),
                wanted.mtimeMillis(), wanted.version(), wanted.aclVersion(), before.lifetime(),
                before.owner());
        if (next.equals(before)) {
            return null;
        }
        boolean isNew = known == 0 && !node.path().equals(Paths.ROOT); // the root exists in every tree
        if (isNew || before.lifetime() == Lifetime.EPHEMERAL) {
            return "the node " + node.path() + " exists already";
        }
        if (known != 0 && before.mzxid() > known) {
            return changed(node.path(), known);
        }
        nodes.set(next);
        if (!sameData) {
            transactions.report(new TreeEvent(TreeEvent.Kind.CHANGED, node.path(), revision, next.acl(),
                    List.of()));
        }
        return null;
    }

    /** The counter is never lowered: a sequential node would get a number that another one had. */
    private @Nullable String raise(TreeElement.OfFamily wanted) {
        TreeNode node = nodes.find(wanted.path());
        if (node == null) {
            return "the node " + wanted.path() + " does not exist";
        }
        if (wanted.creates() - node.creates() > 0) { // also right when the counter has wrapped around
            nodes.setFamily(new TreeElement.OfFamily(node.path(), wanted.creates(), node.stat().pzxid()));
        }
        return null;
    }
}
