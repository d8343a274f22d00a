package dev.synod.agent;

import java.util.List;

/**
 * What a member reports about itself and its cluster.
 *
 * @param cluster the identity of the cluster
 * @param member the identity of the member
 * @param address the address at which the connection of this agent has arrived
 * @param voters all voters. The address is empty for those that the member does not reach
 * @param healthy whether it reaches all voters, and none of them is slow
 * @param agents the number of links that agents had to it when it sent this
 * @param crowded whether it was then near a limit for agents or calls
 * @param full whether it then had no room for this agent, unless the agent was served before
 */
public record Roster(String cluster, String member, String address, List<Target> voters, boolean healthy,
        int agents, boolean crowded, boolean full) {
    /** Stands for a roster that has not arrived yet. */
    public static final Roster NONE = new Roster("", "", "", List.of(), false, 0, false, false);
}
