package dev.synod.node.front.zookeeper;

import dev.synod.member.Member;
import dev.synod.member.Part;
import dev.synod.member.tree.TreeInput;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreePart;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.loop.MemberLoop;
import dev.synod.node.loop.PartClients;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.Tree;
import io.netty.util.collection.LongObjectHashMap;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Passes the requests of clients to the {@link TreePart} of the member, and its output back to them. */
final class MemberTree implements TreeCoordinator, PartClients {
    private final MemberLoop loop;
    private final LongObjectHashMap<Consumer<TreeOutput>> clients = new LongObjectHashMap<>();
    private long lastConnection;

    MemberTree(MemberLoop loop) {
        this.loop = loop;
        loop.serve(this);
    }

    @Override
    public long connect(long session, long attachGeneration, Duration ttl, Consumer<TreeOutput> output) {
        long connection = ++lastConnection;
        clients.put(connection, output);
        if (loop.member() == null) {
            output(new TreeOutput.HungUp(connection, "the member has not started, or has stopped"));
        } else {
            loop.add(new TreeInput.Connected(connection, session, attachGeneration, ttl.toNanos()));
        }
        return connection;
    }

    @Override
    public void ask(long connection, List<AuthId> client, TreeRequest request, int bytes) {
        loop.add(new TreeInput.Asked(connection, client, request, bytes));
    }

    @Override
    public void reading(long connection) {
        loop.add(new TreeInput.Reading(connection));
    }

    @Override
    public void disconnect(long connection, @Nullable Duration grace) {
        clients.remove(connection);
        loop.add(new TreeInput.Disconnected(connection, grace == null ? Long.MAX_VALUE : grace.toNanos()));
    }

    @Override
    public Counts counts() {
        Member member = loop.member();
        if (member == null) {
            return new Counts(0, 0, 0);
        }
        Tree tree = Tree.of(member.state());
        return new Counts(tree.size(), tree.ephemerals(), member.part(TreePart.class).watches());
    }

    @Override
    public Map<Long, Set<String>> watchedPaths() {
        Member member = loop.member();
        return member == null ? Map.of() : member.part(TreePart.class).watchedPaths();
    }

    @Override
    public void output(Part.Output output) {
        if (output instanceof TreeOutput own) {
            Consumer<TreeOutput> client = own instanceof TreeOutput.HungUp
                    ? clients.remove(own.connection())
                    : clients.get(own.connection());
            if (client != null) {
                client.accept(own);
            }
        }
    }

    @Override
    public void memberEnded() {
        for (long connection : List.copyOf(clients.keySet())) {
            output(new TreeOutput.HungUp(connection, "the member has stopped"));
        }
    }
}
