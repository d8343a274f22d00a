package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.port.AdminPort;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.CreateMode;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeOperation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Makes the nodes of a ZooKeeper server equal to those of a cluster. Each round compares both trees and
 * writes what differs, so a round without a difference shows that they are equal.
 *
 * <p>It changes and deletes only what an earlier round has written, except for the first round if it may
 * overwrite. Each change names the version that was read, so it fails if somebody else is faster.
 */
final class ServerCopy implements CopyRounds.Copy {
    /** How often to ask the cluster whether something has changed. */
    private static final long PAUSE_MILLIS = 1_000;

    private final AdminPort admin;
    private final boolean overwrite;
    private final Consumer<String> progress;
    private final CopiedNodes copied = new CopiedNodes();
    /** After the first round, other differences come from applications that use the copy. */
    private boolean isRepeated;
    /** The revision of the cluster in the last comparison. */
    private long revision;

    /**
     * @param overwrite whether to change and delete nodes that others have written
     * @param progress receives lines for people
     */
    ServerCopy(AdminPort admin, boolean overwrite, Consumer<String> progress) {
        this.admin = admin;
        this.overwrite = overwrite;
        this.progress = progress;
    }

    @Override
    public void connected(TreeClient client, String top) {
        // Changes are found in the cluster, not on the server.
    }

    @Override
    public void awaitChange(TreeClient client) throws InterruptedException {
        do {
            Thread.sleep(PAUSE_MILLIS);
        } while (admin.digest().getRevision() == revision);
    }

    @Override
    public void check(ServerTree server) {
        ClusterTree cluster = ClusterTree.read(admin, server.top());
        progress.accept(cluster.nodes().size() + " nodes to copy; ephemeral nodes left out: "
                + cluster.ephemerals());
    }

    @Override
    public int round(ServerTree server) {
        ClusterTree cluster = ClusterTree.read(admin, server.top());
        revision = cluster.revision();
        List<TreeOperation> changed = new ArrayList<>();
        List<TreeOperation> lists = new ArrayList<>();
        Set<String> written = new HashSet<>();
        compare(server, cluster, changed, lists, written);
        ServerChanges changes = new ServerChanges(server.client(), progress);
        if (server.nodes().isEmpty()) {
            createAncestors(server, changes);
        }
        cluster.nodes().forEach((path, node) -> {
            if (!server.nodes().containsKey(path)) {
                copied.writing(path, node.data(), node.acl());
                written.add(path);
                changes.add(create(server.onServer(path), node));
            }
        });
        changed.forEach(changes::add);
        lists.forEach(changes::add); // last, because they may forbid what comes before
        changes.flush();
        for (String path : written) {
            TreeElement.OfNode node = cluster.nodes().get(path);
            if (node == null) {
                copied.deleted(path);
            } else {
                copied.found(path, node.data(), node.acl());
            }
        }
        if (changes.count() == 0) {
            server.nodes().forEach((path, stat) -> changes.raise(server.onServer(path),
                    cluster.creates().getOrDefault(path, 0) - ServerTree.creates(stat)));
        }
        isRepeated = true;
        return changes.count();
    }

    /**
     * Finds what must change on the server, except for nodes that are missing there.
     *
     * @param changed receives deletions, children before their parents, and then changes of data
     * @param lists receives changes of access control lists
     * @param written receives the paths of the nodes that are changed or deleted
     */
    private void compare(ServerTree server, ClusterTree cluster, List<TreeOperation> changed,
            List<TreeOperation> lists, Set<String> written) {
        Map<String, TreeElement.OfNode> wanted = cluster.nodes();
        boolean mayReplace = overwrite && !isRepeated;
        TreeMap<String, TreeOperation> deleted = new TreeMap<>(Comparator.reverseOrder());
        List<String> ofOthers = new ArrayList<>();
        server.read(path -> wanted.containsKey(path) || copied.contains(path), (path, found) -> {
            TreeElement.OfNode next = wanted.get(path);
            String name = server.onServer(path);
            boolean sameData = next != null && Objects.equals(found.data(), next.data());
            boolean sameList = next != null && found.acl().equals(next.acl());
            if (sameData && sameList) {
                copied.found(path, found.data(), found.acl());
            } else if (!mayReplace && !copied.contains(path, found.data(), found.acl())) {
                ofOthers.add(name);
            } else if (next == null) {
                copied.deleting(path);
                written.add(path);
                deleted.put(name, new TreeOperation.Delete(name, found.version()));
            } else {
                written.add(path);
                copied.writing(path, next.data(), found.acl()); // the data are written first
                copied.writing(path, next.data(), next.acl());
                if (!sameData) {
                    changed.add(new TreeOperation.SetData(name, next.data(), found.version()));
                }
                if (!sameList) {
                    lists.add(new TreeOperation.SetAcl(name, next.acl(), found.aclVersion()));
                }
            }
        });
        server.nodes().forEach((path, stat) -> {
            String name = server.onServer(path);
            if (!wanted.containsKey(path) && !copied.contains(path)) {
                if (mayReplace) {
                    deleted.put(name, new TreeOperation.Delete(name, stat.version()));
                } else {
                    ofOthers.add(name);
                }
            }
        });
        wanted.forEach((path, node) -> {
            if (isRepeated && node.lifetime() == Lifetime.PERSISTENT && copied.hasFound(path)
                    && !server.nodes().containsKey(path)) {
                ofOthers.add(server.onServer(path)); // an application has deleted it
            }
        });
        if (!ofOthers.isEmpty()) {
            throw ofOthers(ofOthers);
        }
        changed.addAll(0, deleted.values());
    }

    private CommandException ofOthers(List<String> paths) {
        String first = paths.getFirst();
        return new CommandException(ExitStatus.NO, isRepeated
                ? """
                        the node %s was changed on the ZooKeeper server: applications use the copy already, \
                        so nothing more is copied"""
                        .formatted(first)
                : """
                        %s nodes on the ZooKeeper server differ from those of the cluster, or exist only \
                        there, such as %s: change and delete them with --overwrite, or export to another \
                        node, such as HOST:PORT/copy"""
                        .formatted(paths.size(), first));
    }

    private static void createAncestors(ServerTree server, ServerChanges changes) {
        List<TreeOperation> missing = new ArrayList<>();
        String path = Paths.parent(server.onServer(server.top()));
        while (server.client().ask(new TreeRequest.Exists(path, false)).error() == ErrorCode.NO_NODE) {
            missing.add(new TreeOperation.Create(path, null, Acls.OPEN, CreateMode.PERSISTENT.ordinal(), -1));
            path = Paths.parent(path);
        }
        missing.reversed().forEach(changes::add);
    }

    private static TreeOperation create(String path, TreeElement.OfNode node) {
        CreateMode mode = switch (node.lifetime()) {
            case CONTAINER -> CreateMode.CONTAINER;
            case TTL -> CreateMode.TTL;
            case PERSISTENT, EPHEMERAL -> CreateMode.PERSISTENT;
        };
        return new TreeOperation.Create(path, node.data(), node.acl(), mode.ordinal(),
                mode == CreateMode.TTL ? node.owner() : -1);
    }
}
