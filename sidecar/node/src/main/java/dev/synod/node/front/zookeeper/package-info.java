/**
 * ZooKeeper's protocol for the applications of this pod.
 *
 * <p>In: connections on loopback and their frames. Out: {@link dev.synod.member.tree.TreeRequest}s for the
 * member, and its answers and notifications as frames. It decides only who a client is and what the access
 * rules allow it: order, watches and other errors come from the member.
 */
@NullMarked
package dev.synod.node.front.zookeeper;

import org.jspecify.annotations.NullMarked;
