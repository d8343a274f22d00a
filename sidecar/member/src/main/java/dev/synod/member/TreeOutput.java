package dev.synod.member;

/**
 * A message to a client of the tree. The order of all messages matters: a client must be notified of a change
 * before it gets an answer that contains the change.
 */
public sealed interface TreeOutput {
    /** The connection, as {@link MemberEvent.TreeConnected} named it. */
    long connection();

    /**
     * The answer to the oldest request without one.
     *
     * @param revision the revision of the state that the answer shows, or of the change that it confirms
     */
    record Answered(long connection, long revision, TreeAnswer answer) implements TreeOutput {}

    /**
     * A watch has fired, and is gone.
     *
     * @param revision the revision of the change; -1 when it was missed on an earlier connection
     */
    record Notified(long connection, long revision, Change change, String path) implements TreeOutput {}

    /**
     * The connection ends. It may be closed at any time, because the client then connects again and
     * continues.
     *
     * @param atLimit whether the client will lose its connections again until a person changes something
     */
    record HungUp(long connection, String why, boolean atLimit) implements TreeOutput {
        /** The client can continue on another connection. */
        public HungUp(long connection, String why) {
            this(connection, why, false);
        }
    }

    /** What a watch reports. The order is that of the numbers in ZooKeeper's protocol, from 1. */
    enum Change {
        /** The node was created. */
        CREATED,
        /** The node was deleted. */
        DELETED,
        /** Its data was replaced. */
        DATA,
        /** A child was created or deleted. */
        CHILDREN
    }
}
