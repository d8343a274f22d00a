/**
 * The commands for the tree of ZooKeeper's protocol.
 *
 * <p>In: arguments, and the nodes of a sidecar or of a ZooKeeper server. Out: nodes, and a message of one
 * line for each failure.
 *
 * <p>It may touch the client's side of the protocol in {@code dev.synod.node.front.zookeeper}.
 */
@NullMarked
package dev.synod.cli.zookeeper;

import org.jspecify.annotations.NullMarked;
