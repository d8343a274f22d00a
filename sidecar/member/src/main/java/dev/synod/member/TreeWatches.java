package dev.synod.member;

import dev.synod.member.TreeOutput.Change;
import dev.synod.member.TreeRequest.Watch;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Memory;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeNode;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The watches of the clients of the tree that are connected to this member. They are not replicated: a client
 * that connects to another member sets them there again.
 */
final class TreeWatches {
    /** Receives what a watch reports. */
    interface Listener {
        /**
         * A watch fired.
         *
         * @param acl the access control list of the node: a client that may not read it is not notified
         */
        void fired(long connection, Change change, String path, List<Acl> acl);
    }

    private static final long[] NONE = {};
    private static final Set<Watch> ALL = EnumSet.allOf(Watch.class);
    private static final Set<Watch> ONCE = EnumSet.of(Watch.DATA, Watch.CHILDREN);
    private static final Set<Watch> RECURSIVE = EnumSet.of(Watch.RECURSIVE);
    private static final Set<Watch> OF_NODE = EnumSet.of(Watch.DATA, Watch.PERSISTENT, Watch.RECURSIVE);
    private static final Set<Watch> OF_CHILDREN = EnumSet.of(Watch.CHILDREN, Watch.PERSISTENT);

    private static final Watch[] KINDS = Watch.values();

    /** Behind the number of a connection stands the kind of its watch. */
    private static final int KIND_BITS = 2;

    // The estimates of memory are for compact object headers, like those of the tree, and never too low.
    private static final int WATCH_BYTES = 8;
    /** The entry of a path, and the array of its watches. */
    private static final int PATH_BYTES = 32 + 16;
    /** The entry of a path in the set of a connection. */
    private static final int LINK_BYTES = 32;
    private static final int CONNECTION_BYTES = 112;

    private final long bytesMax;
    /** The watches of each path: connection and kind as one number, ascending. */
    private final TreeMap<String, long[]> watchesByPath = new TreeMap<>();
    /** The watched paths of each connection. */
    private final TreeMap<Long, NavigableSet<String>> pathsByConnection = new TreeMap<>();
    private final int[] countByKind = new int[KINDS.length];
    private long bytes;

    /** @param bytesMax most memory for the watches of all connections */
    TreeWatches(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    int size() {
        int size = 0;
        for (int count : countByKind) {
            size += count;
        }
        return size;
    }

    /** Whether there is no memory for more watches. Further ones are not added. */
    boolean isFull() {
        return bytes >= bytesMax;
    }

    /** All paths that a connection watches, as they are now. */
    Set<String> paths(long connection) {
        return Collections.unmodifiableSet(
                pathsByConnection.getOrDefault(connection, Collections.emptyNavigableSet()));
    }

    private static long watch(long connection, Watch kind) {
        return connection << KIND_BITS | kind.ordinal();
    }

    private static long connectionOf(long watch) {
        return watch >> KIND_BITS;
    }

    private static Watch kindOf(long watch) {
        return KINDS[(int) watch & (1 << KIND_BITS) - 1];
    }

    private long[] at(String path) {
        return watchesByPath.getOrDefault(path, NONE);
    }

    void add(Watch kind, long connection, String path) {
        long[] before = at(path);
        int place = Arrays.binarySearch(before, watch(connection, kind));
        if (place >= 0 || isFull()) {
            return;
        }
        int index = -place - 1;
        long[] after = Arrays.copyOf(before, before.length + 1);
        after[index] = watch(connection, kind);
        System.arraycopy(before, index, after, index + 1, before.length - index);
        countByKind[kind.ordinal()]++;
        set(path, before, after);
        if (!pathsByConnection.containsKey(connection)) {
            pathsByConnection.put(connection, new TreeSet<>());
            bytes += CONNECTION_BYTES;
        }
        // All connections share the string of a path.
        if (pathsByConnection.get(connection).add(watchesByPath.floorKey(path))) {
            bytes += LINK_BYTES;
        }
    }

    private void set(String path, long[] before, long[] after) {
        bytes += (long) WATCH_BYTES * (after.length - before.length);
        if (before.length == 0) {
            bytes += PATH_BYTES + Memory.ofText(path);
        }
        if (after.length == 0) {
            bytes -= PATH_BYTES + Memory.ofText(path);
            watchesByPath.remove(path);
        } else {
            watchesByPath.put(path, after);
        }
    }

    /** Removes the watches of a path for which {@code goes} holds. */
    private void remove(String path, LongPredicate goes) {
        long[] before = at(path);
        long[] after = new long[before.length];
        int count = 0;
        for (long watch : before) {
            if (!goes.test(watch)) {
                after[count++] = watch;
            }
        }
        if (count == before.length) {
            return;
        }
        after = Arrays.copyOf(after, count);
        set(path, before, after);
        for (long watch : before) {
            if (goes.test(watch)) {
                countByKind[kindOf(watch).ordinal()]--;
                unlink(connectionOf(watch), path, after);
            }
        }
    }

    /** Forgets that a connection watches a path, unless it is among those that still do. */
    private void unlink(long connection, String path, long[] left) {
        int place = Arrays.binarySearch(left, connection << KIND_BITS);
        int first = place < 0 ? -place - 1 : place;
        NavigableSet<String> paths = pathsByConnection.get(connection);
        if (paths == null || first < left.length && connectionOf(left[first]) == connection) {
            return;
        }
        if (paths.remove(path)) {
            bytes -= LINK_BYTES;
        }
        if (paths.isEmpty()) {
            pathsByConnection.remove(connection);
            bytes -= CONNECTION_BYTES;
        }
    }

    /** Whether the connection has a watch of one of these kinds; removes all that it has if asked to. */
    boolean find(long connection, TreeRequest.FindWatch wanted) {
        boolean found = false;
        for (Watch kind : wanted.kinds()) {
            found |= Arrays.binarySearch(at(wanted.path()), watch(connection, kind)) >= 0;
        }
        if (found && wanted.remove()) {
            remove(wanted.path(),
                    watch -> connectionOf(watch) == connection && wanted.kinds().contains(kindOf(watch)));
        }
        return found;
    }

    void forget(long connection) {
        for (String path : List.copyOf(paths(connection))) {
            remove(path, watch -> connectionOf(watch) == connection);
        }
    }

    /**
     * Fires the watches of a change: first those of the node, then those of its parent's children. Each
     * connection is notified once, even if several of its watches report the change.
     */
    void fire(TreeEvent event, Listener listener) {
        if (watchesByPath.isEmpty()) {
            return;
        }
        boolean deleted = event.kind() == TreeEvent.Kind.DELETED;
        NavigableSet<Long> told = take(event.path(), deleted ? ALL : OF_NODE);
        addRecursive(event.path(), told);
        Change change = switch (event.kind()) {
            case CREATED -> Change.CREATED;
            case CHANGED -> Change.DATA;
            case DELETED -> Change.DELETED;
        };
        for (long connection : told) {
            listener.fired(connection, change, event.path(), event.acl());
        }
        if (event.kind() != TreeEvent.Kind.CHANGED) {
            String parent = Paths.parent(event.path());
            for (long connection : take(parent, OF_CHILDREN)) {
                listener.fired(connection, Change.CHILDREN, parent, event.parentAcl());
            }
        }
    }

    /** The connections that watch a path in one of these ways. Watches that fire once are removed. */
    private NavigableSet<Long> take(String path, Set<Watch> kinds) {
        NavigableSet<Long> taken = new TreeSet<>();
        boolean once = false;
        for (long watch : at(path)) {
            if (kinds.contains(kindOf(watch))) {
                taken.add(connectionOf(watch));
                once |= ONCE.contains(kindOf(watch));
            }
        }
        if (once) {
            remove(path, watch -> kinds.contains(kindOf(watch)) && ONCE.contains(kindOf(watch)));
        }
        return taken;
    }

    /** Adds those that watch everything below one of the nodes above {@code path}. */
    private void addRecursive(String path, NavigableSet<Long> told) {
        if (countByKind[Watch.RECURSIVE.ordinal()] == 0) {
            return;
        }
        told.addAll(take(Paths.ROOT, RECURSIVE));
        for (int end = path.indexOf('/', 1); end > 0; end = path.indexOf('/', end + 1)) {
            told.addAll(take(path.substring(0, end), RECURSIVE));
        }
    }

    /**
     * Sets the watches of an earlier connection again, or reports at once what they missed. As in ZooKeeper,
     * the client need not be permitted to read the nodes: it has named them itself.
     */
    void setAgain(long connection, TreeRequest.SetWatches wanted, Tree tree, Listener listener) {
        for (String path : wanted.data()) {
            TreeNode node = tree.find(path);
            boolean missed = node != null && node.stat().mzxid() > wanted.revision();
            setAgain(connection, Watch.DATA, path, node, missed ? Change.DATA : null, listener);
        }
        for (String path : wanted.exists()) {
            TreeNode node = tree.find(path);
            if (node == null) {
                add(Watch.DATA, connection, path);
            } else {
                listener.fired(connection, Change.CREATED, path, List.of());
            }
        }
        for (String path : wanted.children()) {
            TreeNode node = tree.find(path);
            boolean missed = node != null && node.stat().pzxid() > wanted.revision();
            setAgain(connection, Watch.CHILDREN, path, node, missed ? Change.CHILDREN : null, listener);
        }
        // These watches cannot report what they missed, so their clients read everything again.
        wanted.persistent().forEach(path -> add(Watch.PERSISTENT, connection, path));
        wanted.recursive().forEach(path -> add(Watch.RECURSIVE, connection, path));
    }

    private void setAgain(long connection, Watch kind, String path, @Nullable TreeNode node,
            @Nullable Change missed, Listener listener) {
        if (node == null) {
            listener.fired(connection, Change.DELETED, path, List.of());
        } else if (missed != null) {
            listener.fired(connection, missed, path, List.of());
        } else {
            add(kind, connection, path);
        }
    }
}
