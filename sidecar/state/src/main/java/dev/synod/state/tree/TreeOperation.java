package dev.synod.state.tree;

import dev.synod.bytes.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A part of a transaction. It may hold anything that a client sent: {@link Tree#change} checks it, and
 * answers with the code that ZooKeeper would give.
 */
public sealed interface TreeOperation {
    /** A version that every node has. */
    int ANY_VERSION = -1;

    /** The node it is about. */
    String path();

    /** Whether it may need more space. */
    default boolean enlarges() {
        return !(this instanceof Delete || this instanceof Check);
    }

    /**
     * Creates a node.
     *
     * @param path the path of the node; a sequential one gets a number behind it
     * @param data null is not the same as no bytes
     * @param acl the access control list of the node
     * @param flags the number of a {@link CreateMode}
     * @param ttlMillis time to live; -1 for modes without one
     */
    record Create(String path, @Nullable Bytes data, List<Acl> acl, int flags, long ttlMillis)
            implements TreeOperation {}

    /**
     * Deletes a node without children.
     *
     * @param version that its data must have, or {@link #ANY_VERSION}
     */
    record Delete(String path, int version) implements TreeOperation {}

    /**
     * Replaces the data of a node.
     *
     * @param version that the data must have, or {@link #ANY_VERSION}
     */
    record SetData(String path, @Nullable Bytes data, int version) implements TreeOperation {}

    /**
     * Replaces the access control list of a node.
     *
     * @param version that the list must have, or {@link #ANY_VERSION}
     */
    record SetAcl(String path, List<Acl> acl, int version) implements TreeOperation {}

    /**
     * Lets the transaction fail unless the node exists.
     *
     * @param version that its data must have, or {@link #ANY_VERSION}
     */
    record Check(String path, int version) implements TreeOperation {}
}
