/**
 * The agent's part of a Service that points at the leader: the campaign for an unchanged application, the TCP
 * gate in front of it, and the answer to the operator's question whether this pod leads.
 *
 * <p>In: connections of clients, checks of the application, and a local stream {@code Hold}. Out: connections
 * to the application, while this agent leads.
 *
 * <p>{@link dev.synod.agent.Candidate} makes the decisions. The campaign runs on the event loop. The gate and
 * the check have a thread each, so that neither clients nor a slow application delay sessions.
 */
@NullMarked
package dev.synod.node.leader;

import org.jspecify.annotations.NullMarked;
