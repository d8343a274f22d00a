package dev.synod.cli.release;

import dev.synod.state.Command;
import dev.synod.state.Reply;
import dev.synod.state.StateMachine;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.CreateMode;
import dev.synod.state.tree.Lifetime;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeElement;
import dev.synod.state.tree.TreeImport;
import dev.synod.state.tree.TreeLevel;
import dev.synod.state.tree.TreeLimits;
import dev.synod.state.tree.TreeOperation;
import java.util.List;
import java.util.Objects;

/** Fills the tree of a {@link SampleCluster} with every kind of node, by every kind of command. */
final class SampleTree {
    private static final String TOP = "/sample-";
    private static final List<Acl> GUARDED = List.of(new Acl(Acl.ALL, "digest", "alice:notadigest"),
            new Acl(Acl.READ, "ip", "10.0.0.0/8"));

    private final SampleCluster cluster;
    private final Reply.Attached session;
    private final String top;
    private long commands;

    SampleTree(SampleCluster cluster, Reply.Attached session, String name) {
        this.cluster = cluster;
        this.session = session;
        top = TOP + name;
    }

    /** Does nothing at a level without a tree. */
    void fill() {
        int level = cluster.read(StateMachine::level);
        if (level < TreeLevel.NODES) {
            return;
        }
        expectDone(new TreeCommand.SetTreeClock(System.currentTimeMillis()).asCommand());
        change(create("", CreateMode.PERSISTENT), create("/ephemeral", CreateMode.EPHEMERAL),
                create("/queue-", CreateMode.PERSISTENT_SEQUENTIAL),
                create("/lock-", CreateMode.EPHEMERAL_SEQUENTIAL),
                create("/container", CreateMode.CONTAINER), create("/container/child", CreateMode.PERSISTENT),
                create("/pruned", CreateMode.CONTAINER), create("/pruned/child", CreateMode.PERSISTENT),
                new TreeOperation.Create(top + "/ttl", null, Acls.OPEN, CreateMode.TTL.ordinal(),
                        TreeLimits.TTL_MILLIS_MAX),
                create("/guarded", CreateMode.PERSISTENT));
        change(new TreeOperation.Check(top, 0), new TreeOperation.SetData(top, SampleCluster.bytes("2"), 0),
                new TreeOperation.SetAcl(top + "/guarded", GUARDED, 0),
                new TreeOperation.Delete(top + "/pruned/child", 0));
        expectDone(
                new TreeCommand.PruneTree(top + "/pruned", cluster.read(StateMachine::revision)).asCommand());
        if (level >= TreeLevel.IMPORTS) {
            var node = new TreeElement.OfNode(top, "imported", SampleCluster.bytes("from elsewhere"), GUARDED,
                    0, 0, 1_000, 2_000, 7, 3, Lifetime.PERSISTENT, 0);
            expectDone(cluster.read(state -> new TreeCommand.ImportTree(new TreeImport(state.revision(),
                    Tree.of(state).nextImport(state.revision()), List.of(), List.of(),
                    List.of(node, new TreeElement.OfFamily(node.path(), 42, 0)))).asCommand()));
        }
    }

    private TreeOperation create(String below, CreateMode mode) {
        return new TreeOperation.Create(top + below, SampleCluster.bytes("1"), Acls.OPEN, mode.ordinal(), -1);
    }

    private void change(TreeOperation... transaction) {
        expectDone(new TreeCommand.ChangeTree(session.session(), session.attachGeneration(), ++commands,
                List.of(), List.of(List.of(transaction))).asCommand());
    }

    private void expectDone(Command command) {
        if (!cluster.reply(command).equals(new Reply.Done(true))) {
            throw new IllegalStateException(command + " had no effect");
        }
    }

    /** A line for each node of the sample. */
    static String contents(StateMachine state) {
        StringBuilder text = new StringBuilder();
        Tree.of(state).forEach(element -> {
            if (element instanceof TreeElement.OfNode node && node.path().startsWith(TOP)) {
                text.append("node %s: %s %d, %s, %s, %s%n".formatted(node.path(), node.lifetime(),
                        node.owner(), node.data() == null ? "no data" : SampleCluster.text(node.data()),
                        node.acl(), Objects.requireNonNull(Tree.of(state).find(node.path())).stat()));
            }
        });
        return text.toString();
    }
}
