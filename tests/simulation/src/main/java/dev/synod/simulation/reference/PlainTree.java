package dev.synod.simulation.reference;

import dev.synod.bytes.Bytes;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeEvent.Kind;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The tree of nodes in the simplest way: a map from paths to nodes, which is copied before a transaction with
 * several operations and put back when it fails. It keeps the counters as ZooKeeper's documentation describes
 * them, without formulas.
 */
final class PlainTree {
    private static final List<Acl> OPEN = List.of(new Acl(Acl.ALL, "world", "anyone"));
    private static final List<Acl> READABLE = List.of(new Acl(Acl.READ, "world", "anyone"));
    private static final List<String> RESERVED =
            List.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config");
    private static final Pattern VALID = Pattern.compile(
            "/|(/(?!\\.{1,2}(/|$))[^/\\x00-\\x1F\\x7F-\\x9F\\uD800-\\uF8FF\\uFFF0-\\uFFFF]+)+");
    private static final int EPHEMERAL = 1;
    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final int CONTAINER = 4;
    private static final int TTL = 5;
    private static final int TTL_SEQUENTIAL = 6;

    /** Everything about one node. */
    private static final class Node {
        @Nullable Bytes data;
        List<Acl> acl = List.of();
        long czxid;
        long mzxid;
        long pzxid;
        long ctime;
        long mtime;
        int version;
        int childrenVersion;
        int aclVersion;
        int creates;
        int flags;
        long session;

        Node copy() {
            Node copy = new Node();
            copy.data = data;
            copy.acl = acl;
            copy.czxid = czxid;
            copy.mzxid = mzxid;
            copy.pzxid = pzxid;
            copy.ctime = ctime;
            copy.mtime = mtime;
            copy.version = version;
            copy.childrenVersion = childrenVersion;
            copy.aclVersion = aclVersion;
            copy.creates = creates;
            copy.flags = flags;
            copy.session = session;
            return copy;
        }
    }

    private static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1;
        final ErrorCode code;

        Failure(ErrorCode code) {
            super(code.toString(), null, false, false);
            this.code = code;
        }
    }

    private TreeMap<String, Node> nodes = new TreeMap<>();
    private final List<TreeEvent> events = new ArrayList<>();
    private long revision;
    private long millis;

    /** Creates the nodes that are there from the start. */
    void plant() {
        for (String path : RESERVED) {
            Node node = new Node();
            node.data = Bytes.EMPTY;
            node.acl = path.endsWith("config") ? READABLE : OPEN;
            nodes.put(path, node);
        }
        // ZooKeeper counts these children in the number of children, but not as created.
        get("/zookeeper/config").aclVersion = -1;
        get("/").childrenVersion = -1;
        get("/zookeeper").childrenVersion = -2;
    }

    void setClock(long now) {
        millis = now;
    }

    /** What happened since the last call. */
    List<TreeEvent> takeEvents() {
        List<TreeEvent> taken = List.copyOf(events);
        events.clear();
        return taken;
    }

    /**
     * Carries out a transaction.
     *
     * @param next revision if it changes something
     * @param fullAt the operation for which the production code had no space; -1 for none
     */
    TreeOutcome change(long next, long session, List<AuthId> client, List<TreeOperation> operations,
            int fullAt) {
        TreeMap<String, Node> before = new TreeMap<>();
        if (operations.size() > 1 || fullAt >= 0) {
            nodes.forEach((path, node) -> before.put(path, node.copy()));
        }
        int eventsBefore = events.size();
        revision = next;
        List<TreeOutcome.Result> results = new ArrayList<>();
        try {
            for (TreeOperation operation : operations) {
                results.add(change(session, client, operation));
                check(results.size() - 1 != fullAt || !operation.enlarges(), ErrorCode.SYSTEM_ERROR);
            }
        } catch (Failure e) {
            // A single operation checks everything before it changes something.
            nodes = before.isEmpty() ? nodes : before;
            events.subList(eventsBefore, events.size()).clear();
            int failed = e.code == ErrorCode.SYSTEM_ERROR ? results.size() - 1 : results.size();
            return new TreeOutcome.Failed(failed, e.code);
        }
        return new TreeOutcome.Done(results);
    }

    private TreeOutcome.Result change(long session, List<AuthId> client, TreeOperation operation) {
        return switch (operation) {
            case TreeOperation.Create o -> create(session, client, o);
            case TreeOperation.Delete o -> delete(client, o.path(), o.version());
            case TreeOperation.SetData o -> {
                Node node = get(o.path(), Acl.WRITE, client);
                check(o.version() == -1 || o.version() == node.version, ErrorCode.BAD_VERSION);
                node.data = o.data();
                node.version++;
                node.mtime = millis;
                node.mzxid = revision;
                events.add(new TreeEvent(Kind.CHANGED, o.path(), revision, node.acl, List.of()));
                yield new TreeOutcome.Result(o.path(), stat(o.path()));
            }
            case TreeOperation.SetAcl o -> {
                check(VALID.matcher(o.path()).matches(), ErrorCode.BAD_ARGUMENTS);
                List<Acl> acl = settled(o.acl(), client);
                Node node = get(o.path(), Acl.ADMIN, client);
                check(o.version() == -1 || o.version() == node.aclVersion, ErrorCode.BAD_VERSION);
                node.acl = acl;
                node.aclVersion++;
                yield new TreeOutcome.Result(o.path(), stat(o.path()));
            }
            case TreeOperation.Check o -> {
                Node node = get(o.path(), Acl.READ, client);
                check(o.version() == -1 || o.version() == node.version, ErrorCode.BAD_VERSION);
                yield new TreeOutcome.Result(o.path(), null);
            }
        };
    }

    private TreeOutcome.Result delete(List<AuthId> client, String path, int version) {
        int slash = path.lastIndexOf('/');
        check(slash != -1 && path.indexOf(0) == -1, ErrorCode.BAD_ARGUMENTS);
        check(!RESERVED.contains(path), ErrorCode.BAD_ARGUMENTS);
        check(may(get(path.substring(0, slash)), Acl.DELETE, client), ErrorCode.NO_AUTH);
        check(version == -1 || version == get(path).version, ErrorCode.BAD_VERSION);
        check(nodes.containsKey(path), ErrorCode.NO_NODE);
        check(children(path).isEmpty(), ErrorCode.NOT_EMPTY);
        delete(path);
        return new TreeOutcome.Result(path, null);
    }

    private TreeOutcome.Result create(long session, List<AuthId> client, TreeOperation.Create o) {
        check(o.flags() >= 0 && o.flags() <= TTL_SEQUENTIAL, ErrorCode.BAD_ARGUMENTS);
        check(o.flags() >= TTL ? o.ttlMillis() > 0 && o.ttlMillis() < 1L << 40 : o.ttlMillis() < 0,
                ErrorCode.BAD_ARGUMENTS);
        String path = o.path();
        check(path.contains("/") && path.indexOf(0) == -1, ErrorCode.BAD_ARGUMENTS);
        List<Acl> acl = settled(o.acl(), client);
        Node parent = get(path.substring(0, path.lastIndexOf('/')));
        check(may(parent, Acl.CREATE, client), ErrorCode.NO_AUTH);
        if (o.flags() == 2 || o.flags() == EPHEMERAL_SEQUENTIAL || o.flags() == TTL_SEQUENTIAL) {
            String number = Integer.toString(parent.creates);
            path += "0".repeat(10 - number.length()) + number;
        }
        check(VALID.matcher(path).matches(), ErrorCode.BAD_ARGUMENTS);
        check(!nodes.containsKey(path), ErrorCode.NODE_EXISTS);
        check(parent.session == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
        parent.creates++;
        parent.childrenVersion++;
        parent.pzxid = revision;
        Node node = new Node();
        node.data = o.data();
        node.acl = acl;
        node.czxid = revision;
        node.mzxid = revision;
        node.pzxid = revision;
        node.ctime = millis;
        node.mtime = millis;
        node.flags = o.flags();
        node.session = o.flags() == EPHEMERAL || o.flags() == EPHEMERAL_SEQUENTIAL ? session : 0;
        nodes.put(path, node);
        events.add(new TreeEvent(Kind.CREATED, path, revision, acl, parent.acl));
        return new TreeOutcome.Result(path, stat(path));
    }

    private void delete(String path) {
        Node node = Objects.requireNonNull(nodes.remove(path));
        Node parent = get(path.substring(0, path.lastIndexOf('/')));
        parent.pzxid = revision;
        parent.childrenVersion++;
        events.add(new TreeEvent(Kind.DELETED, path, revision, node.acl, parent.acl));
    }

    /**
     * Deletes the ephemeral nodes of a session that ended.
     *
     * @return whether there were any, so that they took the revision {@code next}
     */
    boolean end(long session, long next) {
        List<String> ended = ephemerals(session);
        revision = next;
        ended.forEach(this::delete);
        return !ended.isEmpty();
    }

    /** Returns whether the node was deleted, at the revision {@code next}. */
    boolean prune(String path, long seen, long next) {
        Node node = nodes.get(path);
        if (node == null || !children(path).isEmpty() || Math.max(node.mzxid, node.pzxid) > seen
                || node.flags < CONTAINER || node.flags == CONTAINER && node.creates == 0) {
            return false;
        }
        revision = next;
        delete(path);
        return true;
    }

    /**
     * Writes nodes of another tree, all or none.
     *
     * @param next the revision if something changes
     * @return whether it changed something; null if it is not possible
     */
    @Nullable
    Boolean plant(TreeImport imported, long next) {
        TreeMap<String, Node> before = new TreeMap<>();
        nodes.forEach((path, node) -> before.put(path, node.copy()));
        int eventsBefore = events.size();
        revision = next;
        boolean changed = false;
        try {
            for (String path : imported.deleted()) {
                if (nodes.containsKey(path)) {
                    check(!path.equals("/") && !path.startsWith("/zookeeper"), ErrorCode.BAD_ARGUMENTS);
                    check(children(path).isEmpty(), ErrorCode.NOT_EMPTY);
                    check(get(path).mzxid <= imported.revision(), ErrorCode.BAD_VERSION);
                    delete(path);
                    changed = true;
                }
            }
            for (TreeElement element : imported.elements()) {
                changed |= element instanceof TreeElement.OfNode node
                        ? plant(node, imported.revision())
                        : raise((TreeElement.OfFamily) element);
            }
        } catch (Failure e) {
            nodes = before;
            events.subList(eventsBefore, events.size()).clear();
            return null;
        }
        return changed;
    }

    /** Whether everything that an import needs is as its caller has read it. */
    boolean isCurrent(TreeImport imported) {
        for (TreeImport.Known known : imported.known()) {
            Node node = nodes.get(known.path());
            if (node == null || node.mzxid > imported.revision() || node.aclVersion != known.aclVersion()) {
                return false;
            }
        }
        List<String> known = imported.known().stream().map(TreeImport.Known::path).toList();
        List<String> there = new ArrayList<>(nodes.keySet());
        for (TreeElement element : imported.elements()) {
            if (element instanceof TreeElement.OfNode node && !known.contains(node.path())) {
                if (nodes.containsKey(node.path()) || !there.contains(node.parent())) {
                    return false;
                }
                there.add(node.path());
            } else if (element instanceof TreeElement.OfFamily family && !there.contains(family.path())) {
                return false;
            }
        }
        return true;
    }

    private boolean plant(TreeElement.OfNode wanted, long known) {
        Node node = nodes.get(wanted.path());
        if (node == null) {
            Node parent = get(wanted.parent());
            check(parent.session == 0, ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
            parent.creates++;
            parent.childrenVersion++;
            parent.pzxid = revision;
            Node planted = new Node();
            planted.czxid = revision;
            planted.pzxid = revision;
            planted.flags = wanted.lifetime() == Lifetime.CONTAINER ? CONTAINER : 0;
            write(planted, wanted);
            nodes.put(wanted.path(), planted);
            events.add(new TreeEvent(Kind.CREATED, wanted.path(), revision, wanted.acl(), parent.acl));
            return true;
        }
        boolean sameData = Objects.equals(node.data, wanted.data()) && node.version == wanted.version()
                && node.mtime == wanted.mtimeMillis();
        if (sameData && node.acl.equals(wanted.acl()) && node.ctime == wanted.ctimeMillis()
                && node.aclVersion == wanted.aclVersion()) {
            return false;
        }
        check(node.mzxid <= known && node.session == 0, ErrorCode.NODE_EXISTS);
        long mzxid = node.mzxid;
        write(node, wanted);
        if (sameData) {
            node.mzxid = mzxid;
        } else {
            events.add(new TreeEvent(Kind.CHANGED, wanted.path(), revision, node.acl, List.of()));
        }
        return true;
    }

    private void write(Node node, TreeElement.OfNode wanted) {
        node.data = wanted.data();
        node.acl = wanted.acl();
        node.mzxid = revision;
        node.ctime = wanted.ctimeMillis();
        node.mtime = wanted.mtimeMillis();
        node.version = wanted.version();
        node.aclVersion = wanted.aclVersion();
    }

    /** A child that was created and deleted counts twice in the version of the children. */
    private boolean raise(TreeElement.OfFamily wanted) {
        Node node = get(wanted.path());
        int more = wanted.creates() - node.creates;
        if (more <= 0) {
            return false;
        }
        node.creates += more;
        node.childrenVersion += 2 * more;
        return true;
    }

    // ---- views --------------------------------------------------------------------------------------------

    List<String> paths() {
        return List.copyOf(nodes.keySet());
    }

    List<String> ephemerals(long session) {
        List<String> ephemerals = new ArrayList<>();
        nodes.forEach((path, node) -> {
            if (node.session == session) {
                ephemerals.add(path);
            }
        });
        return ephemerals;
    }

    /** Names of children; with a slash in them, of nodes further down. */
    List<String> below(String path) {
        String prefix = path.equals("/") ? path : path + "/";
        List<String> below = new ArrayList<>();
        for (String other : nodes.tailMap(prefix, false).keySet()) {
            if (!other.startsWith(prefix)) {
                break;
            }
            below.add(other.substring(prefix.length()));
        }
        return below;
    }

    List<String> children(String path) {
        List<String> children = below(path);
        children.removeIf(name -> name.contains("/"));
        return children;
    }

    Stat stat(String path) {
        Node node = get(path);
        Bytes data = node.data;
        return new Stat(node.czxid, node.mzxid, node.ctime, node.mtime, node.version, node.childrenVersion,
                node.aclVersion, node.session, data == null ? 0 : data.length(), children(path).size(),
                node.pzxid);
    }

    /** Data, access control list, counters and children, to be compared. */
    String text(String path) {
        Node node = get(path);
        return text(node.data, node.acl, stat(path), children(path), below(path).size());
    }

    /** The same for a node of the production code. */
    static String text(@Nullable Bytes data, List<Acl> acl, Stat stat, List<String> children, int below) {
        return data + " " + acl + " " + stat + " " + children + " " + below;
    }

    private Node get(String path) {
        Node node = nodes.get(path.isEmpty() ? "/" : path);
        check(node != null, ErrorCode.NO_NODE);
        return Objects.requireNonNull(node);
    }

    private Node get(String path, int permission, List<AuthId> client) {
        check(VALID.matcher(path).matches(), ErrorCode.BAD_ARGUMENTS);
        Node node = get(path);
        check(may(node, permission, client), ErrorCode.NO_AUTH);
        return node;
    }

    private static boolean may(Node node, int permission, List<AuthId> client) {
        return client.stream().anyMatch(identity -> identity.scheme().equals("super"))
                || node.acl.stream().filter(entry -> (entry.permissions() & permission) != 0).anyMatch(
                        entry -> entry.scheme().equals("world")
                                || client.contains(new AuthId(entry.scheme(), entry.id())));
    }

    private static List<Acl> settled(List<Acl> wanted, List<AuthId> client) {
        List<Acl> settled = new ArrayList<>();
        for (Acl entry : wanted.stream().distinct().toList()) {
            List<Acl> more = switch (entry.scheme()) {
                case "auth" -> client.stream().filter(identity -> identity.scheme().equals("digest"))
                        .map(identity -> new Acl(entry.permissions(), "digest", identity.id())).toList();
                case "world" -> entry.id().equals("anyone") ? List.of(entry) : List.of();
                case "digest" -> entry.id().matches("[^:]*:[^:]+") ? List.of(entry) : List.of();
                default -> List.of();
            };
            check(!more.isEmpty(), ErrorCode.INVALID_ACL);
            settled.addAll(more);
        }
        check(!settled.isEmpty(), ErrorCode.INVALID_ACL);
        return settled;
    }

    private static void check(boolean holds, ErrorCode otherwise) {
        if (!holds) {
            throw new Failure(otherwise);
        }
    }
}
