/**
 * The tree of nodes that ZooKeeper's clients see, as a store of the replicated state.
 *
 * <p>In: {@link dev.synod.state.tree.TreeOperation}s, in transactions that take effect as a whole or not at
 * all, and the end of sessions. Out: {@link dev.synod.state.tree.TreeOutcome}s with the error codes of
 * ZooKeeper, {@link dev.synod.state.tree.TreeEvent}s for watches, reads, and the elements that a snapshot
 * consists of. {@link dev.synod.state.tree.TreeStore} connects the tree to the state.
 *
 * <p>It may touch values of {@code java.base}, {@code bytes} and {@code state}: no clock, thread, disk,
 * network, logger, or randomness.
 */
@NullMarked
package dev.synod.state.tree;

import org.jspecify.annotations.NullMarked;
