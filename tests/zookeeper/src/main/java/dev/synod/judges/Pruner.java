package dev.synod.judges;

import dev.synod.member.Consistency;
import dev.synod.node.Node;
import dev.synod.state.Command;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeNode;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Deletes containers without children, and nodes whose time to live is over, as often as a test wants. By
 * itself, a leader does so once a minute.
 */
final class Pruner implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final CountDownLatch closed = new CountDownLatch(1);
    private final Node node;

    private Pruner(Node node) {
        this.node = node;
    }

    static Pruner start(Node node, int intervalMillis) {
        Pruner pruner = new Pruner(node);
        Thread.ofVirtual().start(() -> pruner.run(intervalMillis));
        return pruner;
    }

    private void run(int intervalMillis) {
        try {
            while (!closed.await(intervalMillis, TimeUnit.MILLISECONDS)) {
                node.coordinator()
                        .read(Consistency.stale(), PATIENCE, state -> due(Tree.of(state).prunable()))
                        .thenAccept(
                                due -> due.forEach(command -> node.coordinator().submit(command, PATIENCE)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<Command> due(List<TreeNode> nodes) {
        long nowMillis = System.currentTimeMillis();
        return nodes.stream().filter(
                node -> node.ttlMillis() == 0 || nowMillis - node.stat().mtimeMillis() > node.ttlMillis())
                .map(node -> new TreeCommand.PruneTree(node.path(), node.lastChange()).asCommand())
                .toList();
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
