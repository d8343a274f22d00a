package dev.synod.member.tree;

import dev.synod.member.Part;

/**
 * A message to a client of the tree. The order of all messages matters: a client must be notified of a change
 * before it gets an answer that contains the change.
 */
public sealed interface TreeOutput extends Part.Output {
    /** The connection, as {@link TreeInput.Connected} named it. */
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

    /** An instruction for the driver, of which the client is sent nothing. */
    sealed interface Control extends TreeOutput {}

    /**
     * The client must be sent nothing until this is revoked, not even earlier output that still waits. Every
     * byte would make it trust its session for longer than the session is guaranteed. If the connection ends
     * meanwhile, the waiting output is dropped.
     *
     * @param isHeld false if the output may be sent again
     */
    record Held(long connection, boolean isHeld) implements Control {}

    /** The client has reached a limit, and a person should learn why. */
    record Limited(long connection, String why) implements Control {}

    /**
     * The session has to end, and no further request is answered. The connection stays open, because the
     * client would otherwise continue the session on a new one. The session ends when the connection is
     * closed, but not before the client has stopped trusting it.
     */
    record Muted(long connection) implements Control {}

    /**
     * The connection ends. It may be closed at any time, because the client then connects again and
     * continues.
     */
    record HungUp(long connection, String why) implements TreeOutput {}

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
