package dev.synod.cli.zookeeper;

import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeRequest;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.Stat;
import dev.synod.state.tree.TreeElement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The nodes of a ZooKeeper server that are copied from it or to it: all below a node, except for ephemeral
 * nodes and those of ZooKeeper itself. They have the paths of the cluster.
 */
final class ServerTree {
    /** The nodes of ZooKeeper itself are below it. They are never copied. */
    static final String OWN = "/zookeeper";

    /** Data that are read with one call, so that their answers fit in the memory of both sides. */
    private static final int PIECE_BYTES = 8 << 20;

    private final TreeClient client;
    private final ServerAddress address;
    private final String top;
    private final TreeMap<String, Stat> nodes = new TreeMap<>();
    private int ephemerals;

    private ServerTree(TreeClient client, ServerAddress address, String top) {
        this.client = client;
        this.address = address;
        this.top = top;
    }

    /**
     * Lists the nodes below the chroot of an address; none if it does not exist.
     *
     * @param top the path that this node has in the cluster
     */
    static ServerTree list(TreeClient client, ServerAddress address, String top) {
        ServerTree tree = new ServerTree(client, address, top);
        client.sync();
        if (client.ask(new TreeRequest.Exists(address.path("/"), false)).error() != ErrorCode.NO_NODE) {
            Walk.from(client, address.path("/"), tree::add);
        }
        return tree;
    }

    private List<String> add(String path, TreeAnswer.OfChildren children) {
        if (children.stat().ephemeralOwner() != 0) {
            ephemerals++;
            return List.of();
        }
        nodes.put(inCluster(path), children.stat());
        return children.names().stream().filter(name -> !Paths.join(path, name).equals(OWN)).toList();
    }

    /** Versions and counters by path. */
    Map<String, Stat> nodes() {
        return Collections.unmodifiableMap(nodes);
    }

    /** The path of the node that all others are below. */
    String top() {
        return top;
    }

    /** The connection that has listed them. */
    TreeClient client() {
        return client;
    }

    private String inCluster(String path) {
        String below = address.shown(path);
        return below.equals("/") ? top : top.equals("/") ? below : top + below;
    }

    /** The path that a node has on the server. */
    String onServer(String path) {
        return address.path(path.equals(top) ? "/" : top.equals("/") ? path : path.substring(top.length()));
    }

    int ephemerals() {
        return ephemerals;
    }

    /** Number of children that were ever created, from which sequential nodes get their numbers. */
    static int creates(Stat stat) {
        return (stat.childrenVersion() + stat.children()) / 2;
    }

    /** Reads the access control lists of all nodes that still exist, by their paths on the server. */
    void readLists(BiConsumer<String, List<Acl>> sink) {
        List<String> paths = nodes.keySet().stream().map(this::onServer).toList();
        Iterator<String> answered = paths.iterator();
        client.askAll(paths.stream().map(TreeRequest.GetAcl::new).toList(), answer -> {
            String path = answered.next();
            if (answer.error() != ErrorCode.NO_NODE
                    && TreeOptions.content(path, answer) instanceof TreeAnswer.OfAcl list) {
                sink.accept(path, list.acl());
            }
        });
    }

    /** Reads the nodes that are asked for, parents first. Their revisions are those of the server. */
    void read(Predicate<String> which, BiConsumer<String, TreeElement.OfNode> sink) {
        List<String> piece = new ArrayList<>();
        long bytes = 0;
        for (String path : nodes.keySet().stream().filter(which).toList()) {
            Stat stat = nodes.get(path);
            bytes += stat == null ? 0 : stat.dataLength();
            if (bytes > PIECE_BYTES) {
                read(piece, sink);
                piece.clear();
                bytes = 0;
            }
            piece.add(path);
        }
        read(piece, sink);
    }

    private void read(List<String> paths, BiConsumer<String, TreeElement.OfNode> sink) {
        List<TreeRequest> requests = new ArrayList<>(2 * paths.size());
        for (String path : paths) {
            requests.add(new TreeRequest.GetData(onServer(path), false));
            requests.add(new TreeRequest.GetAcl(onServer(path)));
        }
        Iterator<String> read = paths.iterator();
        List<TreeClient.Answer> both = new ArrayList<>(2);
        client.askAll(requests, answer -> {
            both.add(answer);
            if (both.size() == 2) {
                read(read.next(), both.getFirst(), both.getLast(), sink);
                both.clear();
            }
        });
    }

    private void read(String path, TreeClient.Answer data, TreeClient.Answer acl,
            BiConsumer<String, TreeElement.OfNode> sink) {
        if (data.error() == ErrorCode.NO_NODE || acl.error() == ErrorCode.NO_NODE) {
            remove(path);
        }
        if (!nodes.containsKey(path)) {
            return;
        }
        if (TreeOptions.content(onServer(path), data) instanceof TreeAnswer.OfNode node
                && TreeOptions.content(onServer(path),
                        acl) instanceof TreeAnswer.OfAcl(List<Acl> list, Stat stat)) {
            sink.accept(path, new TreeElement.OfNode(path.equals(Paths.ROOT) ? "" : Paths.parent(path),
                    Paths.name(path), node.data(), list, node.stat().czxid(),
                    node.stat().mzxid(), node.stat().ctimeMillis(),
                    node.stat().mtimeMillis(), node.stat().version(), stat.aclVersion(),
                    Lifetime.PERSISTENT, 0));
        }
    }

    /**
     * Forgets a node that was deleted in the meantime, and all below it. These were deleted before, but they
     * may have been read even earlier, over another connection, or not at all.
     */
    private void remove(String path) {
        nodes.remove(path);
        String first = Paths.join(path, "");
        nodes.subMap(first, first.substring(0, first.length() - 1) + (char) ('/' + 1)).clear();
    }
}
