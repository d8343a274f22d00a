/**
 * Decides when a connection of the gate or the route can end, or move to the next leader, and how much
 * memory its buffers may have.
 *
 * <p>In: the bytes of both directions, in pieces of any size, and the time. Out: the next step of a drain,
 * and the few bytes that tell a client about it.
 *
 * <p>It is deterministic. It follows only the framing of HTTP, and holds back no byte. The codecs of Netty
 * would collect whole headers and frames, for thousands of connections.
 */
@NullMarked
package dev.synod.agent.framing;

import org.jspecify.annotations.NullMarked;
