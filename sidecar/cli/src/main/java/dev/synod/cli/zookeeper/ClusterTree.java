package dev.synod.cli.zookeeper;

import dev.synod.admin.failure.CommandException;
import dev.synod.admin.failure.ExitStatus;
import dev.synod.admin.port.AdminPort;
import dev.synod.cli.cluster.ReceivedBackup;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Paths;
import dev.synod.state.tree.TreeElement;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The nodes of a cluster that an export copies: all below a node, except for ephemeral nodes and those of
 * ZooKeeper itself.
 *
 * @param revision the revision at which they were read
 * @param nodes the nodes by path, parents first
 * @param creates how many children were ever created, for the nodes that have sequential children
 * @param ephemerals how many nodes are left out because they are ephemeral
 */
record ClusterTree(
        long revision, TreeMap<String, TreeElement.OfNode> nodes, Map<String, Integer> creates,
        int ephemerals) {
    private static final Pattern SEQUENTIAL = Pattern.compile(".*\\d{10}");

    /** Reads the node {@code top} and all below it, at one revision. */
    static ClusterTree read(AdminPort admin, String top) {
        return of(ReceivedBackup.of(admin.backup()), top);
    }

    static ClusterTree of(ReceivedBackup backup, String top) {
        TreeMap<String, TreeElement.OfNode> nodes = new TreeMap<>();
        Set<String> numbered = new HashSet<>();
        Map<String, Integer> creates = new HashMap<>();
        int[] ephemerals = new int[1];
        backup.tree().forEach(element -> {
            if (element instanceof TreeElement.OfNode node && isBelow(node.path(), top)) {
                if (node.lifetime() == Lifetime.EPHEMERAL) {
                    ephemerals[0]++;
                    return;
                }
                nodes.put(node.path(), node);
                if (SEQUENTIAL.matcher(node.name()).matches()) {
                    numbered.add(Paths.parent(node.path()));
                }
            } else if (element instanceof TreeElement.OfFamily family && numbered.contains(family.path())) {
                creates.put(family.path(), family.creates()); // families come after all nodes
            }
        });
        if (nodes.isEmpty()) {
            throw new CommandException(ExitStatus.NO, """
                    the cluster has no node %s, or it is ephemeral; synodctl zk ls shows the nodes, and \
                    an export takes another one with --from"""
                    .formatted(top));
        }
        return new ClusterTree(backup.revision(), nodes, creates, ephemerals[0]);
    }

    private static boolean isBelow(String path, String top) {
        return contains(top, path) && !contains(ServerTree.OWN, path);
    }

    /** Whether a path is {@code top} or below it. */
    static boolean contains(String top, String path) {
        return top.equals(Paths.ROOT) || path.startsWith(top)
                && (path.length() == top.length() || path.charAt(top.length()) == '/');
    }
}
