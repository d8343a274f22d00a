package dev.synod.member.tree;

import dev.synod.member.PartHost;
import dev.synod.member.Proposal;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeNode;

/**
 * Lets the leader delete containers that have lost their children, and nodes whose time to live is over. It
 * looks for them once a minute, like ZooKeeper: a client that creates a child in a container, and finds it
 * gone, has to create the container again.
 */
final class TreePruner {
    private static final long INTERVAL_NANOS = 60_000_000_000L;

    /** Most nodes of one minute; the others are found in the next. */
    private static final int NODES_MAX = 10_000;

    private final PartHost host;
    private long nextNanos;

    TreePruner(PartHost host) {
        this.host = host;
    }

    /** Called in every step; the heartbeats of a leader are often enough. */
    void tick() {
        if (!host.established()) {
            nextNanos = host.nowNanos() + INTERVAL_NANOS; // a new leader first learns the time
        } else if (host.nowNanos() >= nextNanos) {
            nextNanos = host.nowNanos() + INTERVAL_NANOS;
            prune();
        }
    }

    private void prune() {
        for (TreeNode node : Tree.of(host.state()).prunable(host.now().wallMillis(), NODES_MAX)) {
            submit(new TreeCommand.PruneTree(node.path(), node.lastChange()).asCommand());
        }
    }

    private void submit(Command command) {
        // If the node was changed meanwhile, it stays. After a failure, a later search finds it again.
        host.submit(CommandCodec.encode(command), Proposal.Kind.OF_THIS_LEADER, Long.MAX_VALUE,
                Proposal.Outcome.any(() -> {}));
    }
}
