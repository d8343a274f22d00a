package dev.synod.member.tree;

import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.TreeOperation;
import java.util.List;

/** What a client of the tree asks for. The requests of one connection are answered in their order. */
public sealed interface TreeRequest {
    /** A request that only reads this member's state. */
    sealed interface Read extends TreeRequest {
        /** The node it is about. */
        String path();
    }

    /**
     * Changes the tree, answered by {@link TreeAnswer.Changed}.
     *
     * @param operations take effect together or not at all
     */
    record Change(List<TreeOperation> operations) implements TreeRequest {}

    /**
     * Looks whether a node exists, answered by {@link TreeAnswer.OfNode}.
     *
     * @param watch whether to report its next change; also when the node does not exist
     */
    record Exists(String path, boolean watch) implements Read {}

    /**
     * Reads the data, answered by {@link TreeAnswer.OfNode}.
     *
     * @param watch whether to report its next change
     */
    record GetData(String path, boolean watch) implements Read {}

    /**
     * Lists the children, answered by {@link TreeAnswer.OfChildren}.
     *
     * @param watch whether to report when the next child is created or deleted
     */
    record GetChildren(String path, boolean watch) implements Read {}

    /** Reads the access control list, answered by {@link TreeAnswer.OfAcl}. */
    record GetAcl(String path) implements Read {}

    /** Counts the nodes below one, answered by {@link TreeAnswer.OfNumber}. */
    record CountDescendants(String path) implements Read {}

    /**
     * Lists the ephemeral nodes of the session that begin with a text, answered by
     * {@link TreeAnswer.OfPaths}.
     */
    record GetEphemerals(String path) implements Read {}

    /** Several reads at once, answered by {@link TreeAnswer.OfReads}. They set no watches. */
    record ReadAll(List<Read> reads) implements TreeRequest {}

    /**
     * Waits until this member has applied all that was acknowledged before, by whatever member. The path has
     * no effect.
     */
    record Sync(String path) implements TreeRequest {}

    /**
     * Sets the watches again that a client had on an earlier connection, and reports at once what they
     * missed.
     *
     * @param revision that the client saw last
     * @param data paths whose data it watched
     * @param exists paths that it watched and that did not exist
     * @param children paths whose children it watched
     * @param persistent paths with a {@link Watch#PERSISTENT} one
     * @param recursive paths with a {@link Watch#RECURSIVE} one
     */
    record SetWatches(
            long revision, List<String> data, List<String> exists, List<String> children,
            List<String> persistent, List<String> recursive)
            implements TreeRequest {}

    /** What a watch reports, and for how long. */
    enum Watch {
        /** The next change of the node or its data. */
        DATA,
        /** The next child that is created or deleted. */
        CHILDREN,
        /** Every change of the node, its data or its children. */
        PERSISTENT,
        /** Every change of the node or of one below it, and of their data. */
        RECURSIVE
    }

    /**
     * Adds a watch that stays, answered by {@link TreeAnswer.OfNumber}. The node need not exist.
     *
     * @param kind {@link Watch#PERSISTENT} or {@link Watch#RECURSIVE}
     */
    record AddWatch(String path, Watch kind) implements TreeRequest {}

    /**
     * Looks for a watch of this connection.
     *
     * @param kinds any of them will do
     * @param remove whether to remove all that are found
     */
    record FindWatch(String path, List<Watch> kinds, boolean remove) implements TreeRequest {}

    /**
     * A request whose answer is known already, and only waits for its turn.
     *
     * @param error the error in the answer
     * @param hangsUp whether the connection ends after it
     */
    record Settled(ErrorCode error, boolean hangsUp) implements TreeRequest {}

    /** Ends the session, and then the connection. */
    record CloseSession() implements TreeRequest {}
}
