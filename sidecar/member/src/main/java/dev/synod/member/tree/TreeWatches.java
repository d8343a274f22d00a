package dev.synod.member.tree;

import dev.synod.member.tree.TreeOutput.Change;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.state.tree.Acl;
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
 *
 * <p>Their memory is limited. The last eighth is for connections that use less than what is still free, so a
 * client with many watches reaches the limit while clients with few can still add theirs.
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
    private static final int CONNECTION_BYTES = 136;

    private static final int RESERVE_PART = 8;

    /** The paths of one connection, and the memory that they would need if it shared none of them. */
    private static final class Watcher {
        final NavigableSet<String> paths = new TreeSet<>();
        long bytes;
    }

    private final long bytesMax;
    /** The watches of each path: connection and kind as one number, ascending. */
    private final TreeMap<String, long[]> watchesByPath = new TreeMap<>();
    private final TreeMap<Long, Watcher> watchers = new TreeMap<>();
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

    private boolean hasMemory(long connection, String path) {
        Watcher watcher = watchers.get(connection);
        long wanted = bytesOf(path) + CONNECTION_BYTES;
        long free = bytesMax - bytes - wanted;
        return free >= Math.min(bytesMax / RESERVE_PART, watcher == null ? 0 : watcher.bytes);
    }

    private static long bytesOf(String path) {
        return WATCH_BYTES + PATH_BYTES + LINK_BYTES + Paths.memoryOf(path);
    }

    /** All paths that a connection watches, as they are now. */
    Set<String> paths(long connection) {
        Watcher watcher = watchers.get(connection);
        return watcher == null ? Collections.emptyNavigableSet() : Collections.unmodifiableSet(watcher.paths);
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

    /** Adds a watch unless it exists; returns false if there is no memory for it. */
    boolean add(Watch kind, long connection, String path) {
        long[] before = at(path);
        int place = Arrays.binarySearch(before, watch(connection, kind));
        if (place >= 0 || !hasMemory(connection, path)) {
            return place >= 0;
        }
        int index = -place - 1;
        long[] after = Arrays.copyOf(before, before.length + 1);
        after[index] = watch(connection, kind);
        System.arraycopy(before, index, after, index + 1, before.length - index);
        countByKind[kind.ordinal()]++;
        set(path, before, after);
        Watcher watcher = watchers.get(connection);
        if (watcher == null) {
            watcher = new Watcher();
            watchers.put(connection, watcher);
            bytes += CONNECTION_BYTES;
        }
        // All connections share the string of a path.
        if (watcher.paths.add(watchesByPath.floorKey(path))) {
            bytes += LINK_BYTES;
            watcher.bytes += bytesOf(path);
        }
        return true;
    }

    private void set(String path, long[] before, long[] after) {
        bytes += (long) WATCH_BYTES * (after.length - before.length);
        if (before.length == 0) {
            bytes += PATH_BYTES + Paths.memoryOf(path);
        }
        if (after.length == 0) {
            bytes -= PATH_BYTES + Paths.memoryOf(path);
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
        Watcher watcher = watchers.get(connection);
        if (watcher == null || first < left.length && connectionOf(left[first]) == connection) {
            return;
        }
        if (watcher.paths.remove(path)) {
            watcher.bytes -= bytesOf(path);
            bytes -= LINK_BYTES;
        }
        if (watcher.paths.isEmpty()) {
            watchers.remove(connection);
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
     *
     * @return whether there was memory for all of them
     */
    boolean setAgain(long connection, TreeRequest.SetWatches wanted, Tree tree, Listener listener) {
        boolean all = true;
        for (String path : wanted.data()) {
            TreeNode node = tree.find(path);
            boolean missed = node != null && node.stat().mzxid() > wanted.revision();
            all &= setAgain(connection, Watch.DATA, path, node, missed ? Change.DATA : null, listener);
        }
        for (String path : wanted.exists()) {
            TreeNode node = tree.find(path);
            if (node == null) {
                all &= add(Watch.DATA, connection, path);
            } else {
                listener.fired(connection, Change.CREATED, path, List.of());
            }
        }
        for (String path : wanted.children()) {
            TreeNode node = tree.find(path);
            boolean missed = node != null && node.stat().pzxid() > wanted.revision();
            all &= setAgain(connection, Watch.CHILDREN, path, node, missed ? Change.CHILDREN : null,
                    listener);
        }
        // These watches cannot report what they missed, so their clients read everything again.
        for (String path : wanted.persistent()) {
            all &= add(Watch.PERSISTENT, connection, path);
        }
        for (String path : wanted.recursive()) {
            all &= add(Watch.RECURSIVE, connection, path);
        }
        return all;
    }

    private boolean setAgain(long connection, Watch kind, String path, @Nullable TreeNode node,
            @Nullable Change missed, Listener listener) {
        if (node == null) {
            listener.fired(connection, Change.DELETED, path, List.of());
        } else if (missed != null) {
            listener.fired(connection, missed, path, List.of());
        } else {
            return add(kind, connection, path);
        }
        return true;
    }
}
