package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.port.AdminPort;
import dev.synod.cli.cluster.ReceivedBackup;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.front.zookeeper.ClientForms;
import dev.synod.spec.SidecarMemory;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeLimits;
import dev.synod.state.tree.TreeNode;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the nodes of a cluster equal to those of a ZooKeeper server. Each round compares both trees and
 * writes what differs, so a round without a difference shows that they are equal.
 *
 * <p>It changes and deletes only what an earlier round has written.
 */
final class ClusterCopy implements CopyRounds.Copy {
    private static final int PIECE_BYTES = 512 << 10;
    private static final int PIECE_NODES = 1_000;
    /** What the form of a node has beside its data and its path. */
    private static final int FORM_BYTES = 64;
    /** Changes of access control lists are not reported, so the trees are compared from time to time. */
    private static final Duration PAUSE = Duration.ofSeconds(10);
    /** How often a round begins again when others write at the same time. Each time, it writes something. */
    private static final int ATTEMPTS_MAX = 1_000;

    /** Changes with each change of a node, except for those of its children. */
    private record Version(long czxid, long mzxid, int aclVersion) {}

    private final AdminPort admin;
    private final List<PathPattern> containers;
    private final boolean follow;
    private final Consumer<String> progress;
    private final ImportedLists lists;
    private final CopiedNodes copied = new CopiedNodes();
    private final TreeSet<String> ancestors = new TreeSet<>();
    private final List<TreeElement> piece = new ArrayList<>();
    private final List<TreeImport.Known> known = new ArrayList<>();
    private int pieceBytes;
    private int changes;
    /** At which the nodes of the cluster were read. */
    private long revision;
    /** Of the next import that refers to this revision. */
    private long number;
    /** Whether somebody has written into the copy, or another import has begun, since then. */
    private boolean isOutdated;
    /** The last import, if it was not answered. */
    private @Nullable TreeImport unanswered;
    /** The nodes of the server as they were read last. */
    private final Map<String, Version> versions = new HashMap<>();

    /**
     * @param containers which nodes of the server become containers
     * @param follow whether to watch the server for changes
     * @param progress receives lines for people
     */
    ClusterCopy(AdminPort admin, List<PathPattern> containers, boolean follow, Consumer<String> progress) {
        this.admin = admin;
        this.containers = containers;
        this.follow = follow;
        this.progress = progress;
        lists = new ImportedLists(progress);
    }

    @Override
    public void connected(TreeClient client, String top) {
        if (follow && client.ask(new TreeRequest.AddWatch(top, TreeRequest.Watch.RECURSIVE))
                .error() != ErrorCode.OK) {
            throw new CommandException(ExitStatus.UNAVAILABLE, """
                    the ZooKeeper server cannot report all changes, which --follow needs: it must be 3.6 or \
                    later""");
        }
    }

    @Override
    public void awaitChange(TreeClient client) throws InterruptedException {
        var _ = client.changes().poll(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
        client.changes().clear();
    }

    /** Throws if the nodes exist already, do not fit, or would lock their owners out. */
    @Override
    public void check(ServerTree source) {
        expectNodes(source);
        AtomicLong listBytes = new AtomicLong();
        source.readLists((path, acl) -> {
            lists.check(path, acl);
            if (!acl.equals(Acls.OPEN)) {
                acl.forEach(entry -> listBytes.addAndGet(ZkAcl.text(entry).length()));
            }
        });
        var status = admin.status();
        long bytes = bytes(source, status.getLevel()) + listBytes.get();
        progress.accept(
                "%s nodes to copy, about %s KiB; ephemeral nodes left out: %s"
                        .formatted(source.nodes().size(), bytes / 1_024, source.ephemerals()));
        Tree target = target();
        for (String path : source.nodes().keySet()) {
            if (!path.equals("/") && target.find(path) != null) {
                throw new CommandException(ExitStatus.NO, """
                        the node %s exists already in the cluster: delete it with synodctl zk delete %s \
                        --recursive, or import into another node with --into"""
                        .formatted(path, path));
            }
        }
        if (bytes > status.getStateBytesMax() - status.getStateBytes()) {
            throw tooLarge(bytes, status.getStateBytes(), status.getStateBytesMax());
        }
    }

    /** Suggests a state size that leaves a fifth free, because an alert fires if less is free. */
    static CommandException tooLarge(long bytes, long used, long size) {
        long sizeMax = SidecarMemory.STATE_BYTES_MAX;
        long enough = Math.ceilDiv(Math.min(sizeMax, (used + bytes) * 5 / 4), 1 << 20);
        String remedy = used + bytes > sizeMax
                ? "a state has at most %s MiB, so import fewer nodes".formatted(sizeMax >> 20)
                : "set spec.sidecar.stateSize to %sMi, or outside Kubernetes --state-size to %sMiB"
                        .formatted(enough, enough);
        return new CommandException(ExitStatus.NO,
                "the nodes need about %s of the state, but only %s are free: %s"
                        .formatted(kib(bytes), kib(Math.max(0, size - used)), remedy));
    }

    private static void expectNodes(ServerTree source) {
        if (source.nodes().isEmpty()) {
            throw new CommandException(ExitStatus.NO,
                    "the ZooKeeper server has no node %s, or it is ephemeral"
                            .formatted(source.onServer(source.top())));
        }
    }

    /** How many bytes of the state the copy takes, about. */
    private static long bytes(ServerTree source, int level) {
        int overhead = FORM_BYTES + TreeLimits.overheadBytes(level);
        long bytes = 0;
        for (Map.Entry<String, Stat> node : source.nodes().entrySet()) {
            bytes += node.getValue().dataLength() + 2L * node.getKey().length() + overhead;
            bytes += ServerTree.creates(node.getValue()) == 0 ? 0 : overhead; // its children's counter
        }
        return bytes;
    }

    private static String kib(long bytes) {
        return (bytes + 1_023) / 1_024 + " KiB";
    }

    private Tree target() {
        ReceivedBackup backup = ReceivedBackup.of(admin.backup());
        Tree tree = backup.tree();
        revision = backup.revision();
        number = tree.nextImport(revision);
        if (unanswered != null && tree.nextImport(unanswered.revision()) > unanswered.number()) {
            written(unanswered);
        }
        unanswered = null;
        return tree;
    }

    @Override
    public int round(ServerTree source) {
        expectNodes(source);
        source.nodes().forEach((path, stat) -> expectSpace(source, path, stat));
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            int written = write(source);
            if (!isOutdated) {
                return written;
            }
            progress.accept("other clients changed the nodes; comparing again");
        }
        throw new CommandException(ExitStatus.NO, """
                another import keeps writing to the cluster: run the imports one after the other""");
    }

    /** Returns the number of differences. Stops writing when the nodes that it has read are outdated. */
    private int write(ServerTree source) {
        isOutdated = false;
        changes = 0;
        ancestors.clear();
        Tree target = target();
        source.read(path -> !isKnown(path, source.nodes().get(path), target.find(path)), (path, node) -> {
            versions.put(path, new Version(node.czxid(), node.mzxid(), node.aclVersion()));
            compare(source, target, path, node);
        });
        flush();
        Map<String, Stat> nodes = source.nodes();
        Set<String> parents = new HashSet<>();
        nodes.keySet().forEach(path -> parents.add(path.equals(Paths.ROOT) ? "" : Paths.parent(path)));
        nodes.forEach((path, stat) -> {
            int creates = ServerTree.creates(stat);
            TreeNode found = target.find(path);
            // A container that only had ephemeral children is left as new, because it would be deleted soon.
            boolean isCounted = parents.contains(path) || !isContainer(source, path);
            // Creating the children has counted too, but only those that exist now.
            if (isCounted && creates > (found == null ? 0 : ServerTree.creates(found.stat()))) {
                add(0, new TreeElement.OfFamily(path, creates, 0));
            }
        });
        flush();
        if (!isOutdated) {
            delete(target, nodes);
        }
        versions.keySet().retainAll(nodes.keySet());
        return changes;
    }

    private static void expectSpace(ServerTree source, String path, Stat stat) {
        if (stat.dataLength() > ClientForms.REQUEST_BYTES_MAX) {
            throw new CommandException(ExitStatus.DATA, """
                    the node %s has %s bytes, but a node of Synod has at most %s: store these data \
                    elsewhere, or import only other nodes"""
                    .formatted(source.onServer(path), stat.dataLength(), ClientForms.REQUEST_BYTES_MAX));
        }
    }

    /**
     * Whether a node is as it was read in an earlier round, and the cluster has what was written then. Most
     * nodes never change, and to read them all takes longer than everything else.
     */
    private boolean isKnown(String path, @Nullable Stat now, @Nullable TreeNode found) {
        return now != null && found != null
                && new Version(now.czxid(), now.mzxid(), now.aclVersion()).equals(versions.get(path))
                && hasVersions(found, now.version(), now.aclVersion(), now.ctimeMillis(), now.mtimeMillis())
                && copied.contains(path, found.data(), found.acl());
    }

    private void compare(ServerTree source, Tree target, String path, TreeElement.OfNode node) {
        lists.check(source.onServer(path), node.acl()); // it may be newer than the first check
        TreeNode found = target.find(path);
        if (found != null && isEqual(found, node)) {
            copied.found(path, node.data(), node.acl());
            return;
        }
        boolean isContainer = isContainer(source, path);
        boolean isNew = path.equals(Paths.ROOT) && !copied.contains(path); // the root exists in every tree
        if (found == null
                ? copied.hasFound(path) && !isContainer // the cluster deletes empty containers
                : !isNew && !copied.contains(path, found.data(), found.acl())) {
            throw changedByOthers(path);
        }
        int dataBytes = node.data() == null ? 0 : node.data().length();
        copied.writing(path, node.data(), node.acl());
        if (found == null) {
            addAncestors(target, node.parent());
        }
        add(dataBytes, isContainer ? container(node) : node);
        if (found != null) {
            known.add(known(path, found));
        }
    }

    private static CommandException changedByOthers(String path) {
        return new CommandException(ExitStatus.NO, """
                the node %s was changed in the cluster: applications use the copy already, so nothing more \
                is copied"""
                .formatted(path));
    }

    private boolean isContainer(ServerTree source, String path) {
        return containers.stream().anyMatch(pattern -> pattern.matches(source.onServer(path)));
    }

    private static TreeElement.OfNode container(TreeElement.OfNode node) {
        return new TreeElement.OfNode(node.parent(), node.name(), node.data(), node.acl(), 0, 0,
                node.ctimeMillis(), node.mtimeMillis(), node.version(), node.aclVersion(),
                Lifetime.CONTAINER, 0);
    }

    private static boolean isEqual(TreeNode found, TreeElement.OfNode node) {
        return Objects.equals(found.data(), node.data()) && found.acl().equals(node.acl())
                && hasVersions(found, node.version(), node.aclVersion(), node.ctimeMillis(),
                        node.mtimeMillis());
    }

    private static boolean hasVersions(TreeNode found, int version, int aclVersion, long ctimeMillis,
            long mtimeMillis) {
        Stat stat = found.stat();
        return stat.version() == version && stat.aclVersion() == aclVersion
                && stat.ctimeMillis() == ctimeMillis && stat.mtimeMillis() == mtimeMillis;
    }

    /** Creates the nodes above the copy, if it begins below nodes that do not exist. */
    private void addAncestors(Tree target, String parent) {
        if (parent.isEmpty() || copied.contains(parent) || ancestors.contains(parent)
                || target.find(parent) != null) {
            return;
        }
        String above = Paths.parent(parent);
        addAncestors(target, above);
        long now = System.currentTimeMillis();
        add(0, new TreeElement.OfNode(above, Paths.name(parent), null, Acls.OPEN, 0, 0, now, now,
                0, 0, Lifetime.PERSISTENT, 0));
        ancestors.add(parent);
    }

    private static TreeImport.Known known(String path, TreeNode found) {
        return new TreeImport.Known(path, found.stat().aclVersion());
    }

    private void add(int dataBytes, TreeElement element) {
        if (pieceBytes + dataBytes > PIECE_BYTES || piece.size() >= PIECE_NODES) {
            flush();
        }
        piece.add(element);
        pieceBytes += dataBytes + 200;
        changes++;
    }

    private void flush() {
        if (!piece.isEmpty()) {
            if (send(List.of(), List.copyOf(piece))) {
                progress.accept(changes == 1 ? "1 change written" : changes + " changes written");
            }
            piece.clear();
            pieceBytes = 0;
        }
    }

    /** Writes and deletes nodes, unless those that were read are outdated. */
    private boolean send(List<String> deleted, List<TreeElement> elements) {
        TreeImport sent = new TreeImport(revision, number, List.copyOf(known), deleted, elements);
        known.clear();
        if (isOutdated) {
            return false;
        }
        unanswered = sent;
        try {
            admin.importNodes(sent);
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.ABORTED) {
                throw e;
            }
            isOutdated = true;
            unanswered = null;
            return false;
        }
        written(sent);
        unanswered = null;
        number++;
        return true;
    }

    private void written(TreeImport sent) {
        sent.deleted().forEach(copied::deleted);
        for (TreeElement element : sent.elements()) {
            if (element instanceof TreeElement.OfNode node && copied.contains(node.path())) {
                copied.found(node.path(), node.data(), node.acl());
            }
        }
    }

    /** Deletes the copied nodes that no longer exist on the ZooKeeper server. */
    private void delete(Tree target, Map<String, Stat> nodes) {
        List<String> gone = new ArrayList<>();
        for (String path : copied.without(nodes.keySet())) {
            TreeNode found = target.find(path);
            if (found != null) {
                if (!copied.contains(path, found.data(), found.acl())) {
                    throw changedByOthers(path);
                }
                copied.deleting(path);
                gone.add(path);
            }
        }
        for (int from = 0; from < gone.size(); from += PIECE_NODES) {
            List<String> paths = List.copyOf(gone.subList(from, Math.min(gone.size(), from + PIECE_NODES)));
            for (String path : paths) {
                known.add(known(path, Objects.requireNonNull(target.find(path))));
            }
            boolean _ = send(paths, List.of());
        }
        changes += gone.size();
    }
}
