package dev.synod.operator.plan;

import dev.synod.operator.plan.ObservedMember.Agents;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a change after which the connected agents would not fit into all voters but one. Those without a
 * place would lose their sessions. If the agents fit only with the new limit, as for a single voter, the pods
 * restart with that limit before voters are removed.
 */
final class AgentCapacity implements Rule {
    /** As in the alert SynodAgentsNearlyFull. */
    private static final int PERCENT_FULL = 80;

    @Override
    public @Nullable Decision next(Desired desired, Observed observed, MemberHealth health) {
        List<Agents> reports = reports(observed);
        int agents = reports.stream().mapToInt(Agents::connected).sum();
        boolean lowersLimit = reports.stream().anyMatch(member -> member.max() > desired.memberAgentsMax());
        boolean removesVoters = desired.voters() < health.voters().size();
        if (desired.hibernate() || !removesVoters && !lowersLimit) {
            return null;
        }
        long places = places(desired, desired.memberAgentsMax());
        if (agents > places) {
            // Without the number of agents, so that the status is not written in each pass.
            return new Decision.Blocked(Reason.TooManyAgents, """
                    the members stay as they are, because they would have room for only %d agents, and more \
                    are connected: raise spec.agents.max, undo the change, or stop pods with agents"""
                    .formatted(places));
        }
        return removesVoters && reports.stream().anyMatch(member -> agents > places(desired, member.max()))
                ? new Roll().next(desired, observed, health)
                : null;
    }

    /** A report for a cluster that needs no step, if it will soon refuse new agents; otherwise null. */
    static @Nullable Decision last(Desired desired, Observed observed) {
        long places = places(desired, desired.memberAgentsMax());
        return 100L * reports(observed).stream().mapToInt(Agents::connected).sum() < PERCENT_FULL * places
                ? null
                : new Decision.Settled(Reason.AsDesired, """
                        the cluster is as the spec describes, but %d %% or more of its %d places for agents \
                        are in use, and new pods do not start when all are: raise spec.agents.max"""
                        .formatted(PERCENT_FULL, places));
    }

    private static List<Agents> reports(Observed observed) {
        return observed.members().values().stream().map(ObservedMember::agents).toList();
    }

    private static long places(Desired desired, int ofMember) {
        return (long) Math.max(1, desired.voters() - 1) * ofMember;
    }
}
