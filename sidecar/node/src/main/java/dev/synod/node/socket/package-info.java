/**
 * The choice between Java NIO and Netty's native library for epoll, what differs between them, the buffers of
 * sockets, a shortcut around Netty's pipeline, and polling instead of sleeping.
 *
 * <p>In: event loops. Out: channels that fit them. May touch: Netty.
 */
@NullMarked
package dev.synod.node.socket;

import org.jspecify.annotations.NullMarked;
