package dev.synod.state.tree;

import org.jspecify.annotations.Nullable;

/** How a node is created. The order is that of the flags in ZooKeeper's protocol. */
public enum CreateMode {
    /** Stays until it is deleted. */
    PERSISTENT(Lifetime.PERSISTENT, false),
    /** Ends with its session. */
    EPHEMERAL(Lifetime.EPHEMERAL, false),
    /** Stays, and has a number at the end of its name. */
    PERSISTENT_SEQUENTIAL(Lifetime.PERSISTENT, true),
    /** Ends with its session, and has a number at the end of its name. */
    EPHEMERAL_SEQUENTIAL(Lifetime.EPHEMERAL, true),
    /** Is deleted some time after its last child. */
    CONTAINER(Lifetime.CONTAINER, false),
    /** Is deleted when it has no children and was not changed for its time to live. */
    TTL(Lifetime.TTL, false),
    /** The same, with a number at the end of its name. */
    TTL_SEQUENTIAL(Lifetime.TTL, true);

    private static final CreateMode[] BY_FLAGS = values();

    final Lifetime lifetime;

    /** Whether the name of the node gets a number at its end. */
    public final boolean sequential;

    CreateMode(Lifetime lifetime, boolean sequential) {
        this.lifetime = lifetime;
        this.sequential = sequential;
    }

    /** The mode with this number in the protocol; null when there is none. */
    public static @Nullable CreateMode of(int flags) {
        return flags < 0 || flags >= BY_FLAGS.length ? null : BY_FLAGS[flags];
    }
}
