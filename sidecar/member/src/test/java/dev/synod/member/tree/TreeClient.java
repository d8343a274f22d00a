package dev.synod.member.tree;

import dev.synod.bytes.Bytes;
import dev.synod.member.Cluster;
import dev.synod.member.Cluster.Node;
import dev.synod.member.MemberEvent;
import dev.synod.state.Command;
import dev.synod.state.Reply;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.TreeOperation;
import java.util.List;

/** A client of the tree, which sends requests without waiting for answers. */
final class TreeClient {
    static final int TTL_MILLIS = 10_000;

    final Cluster cluster;
    final long session;
    Node node;
    private long connection;

    /** Opens a session at {@code node}. */
    TreeClient(Cluster cluster, Node node) {
        this.cluster = cluster;
        this.node = node;
        session = attach(node, new Command.OpenSession(TTL_MILLIS, "client", List.of(), Cluster.SECRET));
    }

    /** Continues the session at {@code next}, on a new connection. */
    void moveTo(Node next) {
        long same = attach(next, new Command.AttachSession(session, Cluster.SECRET));
        assert same == session;
    }

    private long attach(Node next, Command command) {
        long id = cluster.nextId();
        next.step(new MemberEvent.Attach(id, command, Cluster.TIMEOUT));
        Reply.Attached attached = (Reply.Attached) next.replyOf(id);
        node = next;
        connection = cluster.nextId();
        next.step(new TreeInput.Connected(connection, attached.session(), attached.attachGeneration(),
                TTL_MILLIS * Cluster.MILLIS));
        return attached.session();
    }

    void ask(TreeRequest... requests) {
        for (TreeRequest request : requests) {
            node.step(asking(request));
        }
    }

    /** An event for a test that passes several in one step. */
    MemberEvent asking(TreeRequest request) {
        return new TreeInput.Asked(connection, List.of(), request, 100);
    }

    void reads() {
        node.step(new TreeInput.Reading(connection));
    }

    void hangUp(long graceMillis) {
        node.step(new TreeInput.Disconnected(connection, graceMillis * Cluster.MILLIS));
    }

    /** All that the current connection was sent. */
    List<TreeOutput> output() {
        return node.partOutput.stream().map(TreeOutput.class::cast)
                .filter(output -> output.connection() == connection).toList();
    }

    /** Waits until the member has sent {@code count} outputs to the connection. */
    List<TreeOutput> output(int count) {
        cluster.await(() -> output().size() >= count);
        return output();
    }

    boolean isHungUp() {
        return !output().isEmpty() && output().getLast() instanceof TreeOutput.HungUp;
    }

    static TreeRequest createNode(String path) {
        return createNode(path, 0);
    }

    static TreeRequest createNode(String path, int flags) {
        return change(new TreeOperation.Create(path, Bytes.EMPTY, Acls.OPEN, flags, -1));
    }

    static TreeRequest setData(String path, int value) {
        return change(new TreeOperation.SetData(path, Bytes.of(new byte[value]), -1));
    }

    static TreeRequest change(TreeOperation... operations) {
        return new TreeRequest.Change(List.of(operations));
    }
}
