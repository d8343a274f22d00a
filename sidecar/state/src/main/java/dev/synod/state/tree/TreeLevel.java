package dev.synod.state.tree;

/** The {@linkplain dev.synod.state.Level levels} at which the formats of the tree changed. */
public final class TreeLevel {
    /** The first level with a tree of nodes. */
    public static final int NODES = 3;

    /** The first level at which imports have numbers, so that each takes effect once. */
    public static final int IMPORTS = 4;

    /** The first level at which a node counts less against the size of the state. */
    public static final int LIGHT_NODES = 5;

    private TreeLevel() {}
}
