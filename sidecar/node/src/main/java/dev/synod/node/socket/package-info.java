/**
 * The choice between the sockets of Java and those of Netty's library for Linux, and what differs between
 * them.
 *
 * <p>In: event loops. Out: channels that fit them. May touch: Netty.
 */
@NullMarked
package dev.synod.node.socket;

import org.jspecify.annotations.NullMarked;
