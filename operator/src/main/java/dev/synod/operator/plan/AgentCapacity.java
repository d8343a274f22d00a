package dev.synod.operator.plan;

import org.jspecify.annotations.Nullable;

/**
 * Holds back a change after which the connected agents would not fit into all voters but one. Those without a
 * place would lose their sessions. If the agents fit only with the new limit, as for a single voter, the pods
 * restart with that limit before voters are removed.
 */
final class AgentCapacity implements Rule {
    @Override
    public @Nullable Decision next(Desired desired, Observed observed, MemberHealth health) {
        int agents = 0;
        int lowestLimit = Integer.MAX_VALUE;
        boolean lowersLimit = false;
        for (ObservedMember member : observed.members().values()) {
            ObservedMember.Agents own = member.agents();
            if (own.max() > 0) {
                agents += own.connected();
                lowestLimit = Math.min(lowestLimit, own.max());
                lowersLimit |= own.max() > desired.memberAgentsMax();
            }
        }
        boolean removesVoters = desired.voters() < health.voters().size();
        if (desired.hibernate() || !removesVoters && !lowersLimit) {
            return null;
        }
        long serving = Math.max(1, desired.voters() - 1);
        long places = serving * desired.memberAgentsMax();
        if (agents > places) {
            // Without the number of agents, so that the status is not written in each pass.
            return new Decision.Blocked(Reason.TooManyAgents, """
                    the members stay as they are, because they would have room for only %d agents, and more \
                    are connected: raise spec.agents.max or spec.voters.replicas, or stop pods with agents"""
                    .formatted(places));
        }
        return removesVoters && agents > serving * lowestLimit
                ? new Roll().next(desired, observed, health)
                : null;
    }
}
