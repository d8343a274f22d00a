package dev.synod.operator.model;

import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.spec.SidecarMemory;

/**
 * Derives the limit for the agents of one member from {@code spec.agents.max}.
 *
 * <p>Any two voters can serve all agents, also in a cluster of five or seven. Voters are added and removed
 * before pods are restarted, so a limit that followed their number would be too low during a change.
 */
public final class MemberAgents {
    /** Members also count the links with which agents only compare them, or are refused. */
    private static final int PERCENT_WITH_SPARE = 104;

    private MemberAgents() {}

    /** The most agents of each member. */
    public static int max(CoordinationClusterSpec spec) {
        Integer all = spec.agents().max();
        return all == null
                ? SidecarMemory.AGENTS_DEFAULT
                : Math.ceilDiv(all * PERCENT_WITH_SPARE, 100 * (spec.voters().replicas() == 1 ? 1 : 2));
    }
}
