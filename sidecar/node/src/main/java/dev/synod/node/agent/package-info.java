/**
 * The agent: the same API without a volume or membership, forwarded to members.
 *
 * <p>In: calls of the applications of one pod. Out: the same calls, to one member at a time. It only moves
 * bytes; {@link dev.synod.agent.AgentCore} makes the decisions on members, sessions and calls. May
 * touch: grpc, the stubs, and the classes of {@code rpc} for calls and errors. It runs on the event loop.
 */
@NullMarked
package dev.synod.node.agent;

import org.jspecify.annotations.NullMarked;
