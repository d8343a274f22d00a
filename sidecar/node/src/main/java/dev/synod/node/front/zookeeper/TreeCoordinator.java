package dev.synod.node.front.zookeeper;

import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.node.core.Coordinator;
import dev.synod.state.tree.AuthId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The member as clients of the tree see it, beside {@link Coordinator}. To be called on the event loop, where
 * the output comes too, in order.
 */
public interface TreeCoordinator {
    /**
     * A client has attached its session, and sends requests from now on; see
     * {@link dev.synod.member.tree.TreeInput.Connected}.
     *
     * @param output receives what the client is sent, until {@link TreeOutput.HungUp}
     * @return the number of the connection
     */
    long connect(long session, long attachGeneration, Duration ttl, Consumer<TreeOutput> output);

    /**
     * A request of a client; see {@link dev.synod.member.tree.TreeInput.Asked}.
     *
     * @param client what the client has proved about itself
     * @param bytes size of the request
     */
    void ask(long connection, List<AuthId> client, TreeRequest request, int bytes);

    /** See {@link dev.synod.member.tree.TreeInput.Reading}. */
    void reading(long connection);

    /**
     * The client is gone. Its output ends.
     *
     * @param grace how long its session lives at most from now on; null for the rest of its TTL
     */
    void disconnect(long connection, @Nullable Duration grace);

    /**
     * The size of the tree.
     *
     * @param nodes all nodes
     * @param ephemerals the nodes that end with a session
     * @param watches the watches of clients on this member
     */
    record Counts(int nodes, int ephemerals, int watches) {}

    /** The current size of the tree. */
    Counts counts();

    /** The paths that clients watch on this member, by session. */
    Map<Long, Set<String>> watchedPaths();
}
