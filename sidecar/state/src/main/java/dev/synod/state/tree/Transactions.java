package dev.synod.state.tree;

import dev.synod.bytes.Bytes;
import dev.synod.state.StoreHost;
import dev.synod.state.tree.TreeOutcome.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Carries out one transaction after the other. Each operation is checked in the same order as in ZooKeeper,
 * so that a request with several errors gets the same error code.
 */
final class Transactions {
    /** An operation is not possible. */
    private static final class FailedException extends Exception {
        private static final long serialVersionUID = 1;

        final ErrorCode error;

        FailedException(ErrorCode error) {
            super(error.toString(), null, false, false);
            this.error = error;
        }
    }

    /** Nodes that exist from the start, and stay. */
    static final List<String> RESERVED =
            List.of(Paths.ROOT, "/zookeeper", "/zookeeper/quota", "/zookeeper/config");

    private final StoreHost host;
    private final Accounting accounting;
    private final Nodes nodes;
    private final List<TreeEvent> events = new ArrayList<>();

    Transactions(StoreHost host, Accounting accounting, Nodes nodes) {
        this.host = host;
        this.accounting = accounting;
        this.nodes = nodes;
    }

    /** Creates the reserved nodes; like in ZooKeeper, they are no children that were created. */
    void plant() {
        for (String path : RESERVED) {
            boolean isRoot = path.equals(Paths.ROOT);
            boolean isConfig = path.endsWith("/config");
            String parent = isRoot ? "" : Paths.parent(path);
            nodes.add(new TreeElement.OfNode(parent, Paths.name(path), Bytes.EMPTY,
                    isConfig ? Acls.READABLE : Acls.OPEN, 0, 0, 0, 0, 0, isConfig ? -1 : 0,
                    Lifetime.PERSISTENT, 0));
        }
        nodes.keep();
    }

    TreeOutcome carryOut(long session, List<AuthId> client, List<TreeOperation> operations, long millis) {
        List<Result> results = new ArrayList<>(operations.size());
        long weightBefore = accounting.weight();
        try {
            for (TreeOperation operation : operations) {
                Result result = carryOut(session, client, operation, millis);
                require(accounting.weight() <= weightBefore || !accounting.isFull(), ErrorCode.SYSTEM_ERROR);
                results.add(result);
            }
        } catch (FailedException e) {
            undo();
            return new TreeOutcome.Failed(results.size(), e.error);
        }
        commit();
        return new TreeOutcome.Done(results);
    }

    private Result carryOut(long session, List<AuthId> client, TreeOperation operation, long millis)
            throws FailedException {
        return switch (operation) {
            case TreeOperation.Create o -> create(session, client, o, millis);
            case TreeOperation.Delete o -> delete(client, o);
            case TreeOperation.SetData o -> setData(client, o, millis);
            case TreeOperation.SetAcl o -> setAcl(client, o);
            case TreeOperation.Check o -> check(client, o);
        };
    }

    /** Takes back all that changed since the last commit. */
    void undo() {
        nodes.undo();
        events.clear();
    }

    /** Reports an event at the next commit. */
    void report(TreeEvent event) {
        events.add(event);
    }

    /** All that changed since the last commit has one revision. */
    void commit() {
        if (nodes.hasChanged()) {
            long _ = host.advance();
            nodes.keep();
        }
        for (TreeEvent event : events) {
            host.report(event);
        }
        events.clear();
    }

    private Result create(long session, List<AuthId> client, TreeOperation.Create wanted, long millis)
            throws FailedException {
        CreateMode mode = given(CreateMode.of(wanted.flags()), ErrorCode.BAD_ARGUMENTS);
        require(hasTimeToLive(mode, wanted.ttlMillis()), ErrorCode.BAD_ARGUMENTS);
        int slash = slashOf(wanted.path());
        List<Acl> acl = given(Acls.settled(wanted.acl(), client), ErrorCode.INVALID_ACL);
        TreeNode parent = existing(wanted.path().substring(0, slash));
        require(Acls.permits(parent.acl(), Acl.CREATE, client), ErrorCode.NO_AUTH);
        String path = mode.sequential ? wanted.path() + Paths.suffix(parent.creates()) : wanted.path();
        require(Paths.isValid(path), ErrorCode.BAD_ARGUMENTS);
        require(nodes.find(path) == null, ErrorCode.NODE_EXISTS);
        require(parent.session() == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);

        long revision = host.nextRevision();
        String parentPath = parent.path();
        nodes.setFamily(new TreeElement.OfFamily(parentPath, parent.creates() + 1, revision));
        long owner = switch (mode.lifetime) {
            case EPHEMERAL -> session;
            case TTL -> wanted.ttlMillis();
            case PERSISTENT, CONTAINER -> 0;
        };
        TreeNode node = nodes.add(new TreeElement.OfNode(parentPath, path.substring(slash + 1),
                wanted.data(), acl, revision, revision, millis, millis, 0, 0, mode.lifetime, owner));
        events.add(new TreeEvent(TreeEvent.Kind.CREATED, path, revision, acl, parent.acl()));
        return new Result(path, node.stat(null, 0));
    }

    private static boolean hasTimeToLive(CreateMode mode, long ttlMillis) {
        return mode.lifetime == Lifetime.TTL
                ? ttlMillis > 0 && ttlMillis <= TreeLimits.TTL_MILLIS_MAX
                : ttlMillis < 0;
    }

    private Result delete(List<AuthId> client, TreeOperation.Delete wanted) throws FailedException {
        String path = wanted.path();
        int slash = slashOf(path);
        require(!RESERVED.contains(path), ErrorCode.BAD_ARGUMENTS);
        TreeNode parent = existing(path.substring(0, slash));
        require(Acls.permits(parent.acl(), Acl.DELETE, client), ErrorCode.NO_AUTH);
        TreeNode node = existing(path);
        requireVersion(wanted.version(), node.bare.version());
        require(!node.hasChildren(), ErrorCode.NOT_EMPTY);
        remove(node);
        return new Result(path, null);
    }

    void remove(TreeNode node) {
        TreeNode parent = node.path().equals(Paths.ROOT) ? null : nodes.find(node.bare.parent());
        if (parent == null) {
            throw new IllegalArgumentException("the root cannot be deleted");
        }
        long revision = host.nextRevision();
        nodes.remove(node);
        nodes.setFamily(new TreeElement.OfFamily(parent.path(), parent.creates(), revision));
        events.add(new TreeEvent(TreeEvent.Kind.DELETED, node.path(), revision, node.acl(), parent.acl()));
    }

    private Result setData(List<AuthId> client, TreeOperation.SetData wanted, long millis)
            throws FailedException {
        require(Paths.isValid(wanted.path()), ErrorCode.BAD_ARGUMENTS);
        TreeNode node = existing(wanted.path());
        require(Acls.permits(node.acl(), Acl.WRITE, client), ErrorCode.NO_AUTH);
        requireVersion(wanted.version(), node.bare.version());
        long revision = host.nextRevision();
        TreeNode changed = nodes.set(node.bare.withData(wanted.data(), revision, millis));
        events.add(new TreeEvent(TreeEvent.Kind.CHANGED, wanted.path(), revision, node.acl(), List.of()));
        return new Result(wanted.path(), changed.stat());
    }

    private Result setAcl(List<AuthId> client, TreeOperation.SetAcl wanted) throws FailedException {
        require(Paths.isValid(wanted.path()), ErrorCode.BAD_ARGUMENTS);
        List<Acl> acl = given(Acls.settled(wanted.acl(), client), ErrorCode.INVALID_ACL);
        TreeNode node = existing(wanted.path());
        require(Acls.permits(node.acl(), Acl.ADMIN, client), ErrorCode.NO_AUTH);
        requireVersion(wanted.version(), node.bare.aclVersion());
        return new Result(wanted.path(), nodes.set(node.element().withAcl(acl)).stat());
    }

    private Result check(List<AuthId> client, TreeOperation.Check wanted) throws FailedException {
        require(Paths.isValid(wanted.path()), ErrorCode.BAD_ARGUMENTS);
        TreeNode node = existing(wanted.path());
        require(Acls.permits(node.acl(), Acl.READ, client), ErrorCode.NO_AUTH);
        requireVersion(wanted.version(), node.bare.version());
        return new Result(wanted.path(), null);
    }

    /** Position of the last slash, behind which the name of the node begins. */
    private static int slashOf(String path) throws FailedException {
        int slash = path.lastIndexOf('/');
        require(slash >= 0 && path.indexOf('\0') < 0, ErrorCode.BAD_ARGUMENTS);
        return slash;
    }

    private TreeNode existing(String path) throws FailedException {
        return given(nodes.find(path), ErrorCode.NO_NODE);
    }

    private static <T> T given(@Nullable T value, ErrorCode otherwise) throws FailedException {
        if (value == null) {
            throw new FailedException(otherwise);
        }
        return value;
    }

    private static void requireVersion(int wanted, int actual) throws FailedException {
        require(wanted == TreeOperation.ANY_VERSION || wanted == actual, ErrorCode.BAD_VERSION);
    }

    private static void require(boolean holds, ErrorCode otherwise) throws FailedException {
        if (!holds) {
            throw new FailedException(otherwise);
        }
    }

    /** Deletes the nodes of a session that ended. */
    void end(long session) {
        for (String path : nodes.of(session)) {
            nodes.keep(); // nothing can fail, so only the last deletion is remembered for the commit
            remove(Objects.requireNonNull(nodes.find(path)));
        }
        commit();
    }

    /** See {@link Tree#prune}. */
    boolean prune(String path, long revision) {
        TreeNode node = nodes.find(path);
        if (node == null || !node.isPrunable() || node.lastChange() > revision) {
            return false;
        }
        remove(node);
        commit();
        return true;
    }
}
