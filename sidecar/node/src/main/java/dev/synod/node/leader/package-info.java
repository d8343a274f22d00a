/**
 * The agent's part of a Service that points at the leader: the campaign for an unchanged application, the TCP
 * gate in front of it, the route to the gate of the leader, and the answer to the operator's question whether
 * this pod leads.
 *
 * <p>In: connections of clients, checks of the application, the election, and files of the downward API. Out:
 * connections to the application while this agent leads, and otherwise to the gate of the leader.
 *
 * <p>{@link dev.synod.agent.CampaignRules} makes the decisions. The campaign runs on the event loop. The gate
 * and the route share a thread, and the check has one, so that neither clients nor a slow application delay
 * sessions.
 */
@NullMarked
package dev.synod.node.leader;

import org.jspecify.annotations.NullMarked;
