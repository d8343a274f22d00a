package dev.synod.simulation.agents;

import dev.synod.simulation.check.Violation;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.state.StateEvent;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the rules for agents whose cluster works.
 *
 * <ul>
 *   <li><em>reaches</em>: no application loses its guarantee, unless its agent can open no connection.
 *   <li><em>frees</em>: even then, a released lock is free within two TTLs.
 *   <li><em>near</em>: an agent without calls returns to its own zone, unless a crowd has filled it.
 *   <li><em>settles</em>: between two episodes, an agent moves voluntarily at most twice.
 *   <li><em>place</em>: without a fault, no worker loses its place in a queue.
 *   <li><em>room</em>: a crowd gets only as many places as remain when a member fails.
 *   <li><em>keeps</em>: in a crowd, an agent that was served is never without a member for a whole TTL.
 * </ul>
 *
 * {@link AgentProcess} checks that a move fails no call, and {@link AgentLinks} that no stranger is used.
 */
final class ReachOracle implements Oracle {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long LOOK_EVERY_NANOS = SECOND_NANOS / 5;
    private static final long RETURN_NANOS = 55 * SECOND_NANOS;
    /** Two agents may choose the same member at the same moment. */
    private static final int MOVES_MAX = 2;

    private final Supplier<Pods> pods;
    private final PromiseOracle promises;
    private final Set<Application> guaranteed = new HashSet<>();
    private final Set<Application> excused = new HashSet<>();
    private final Map<AgentProcess, Integer> earlierMoves = new HashMap<>();
    /** When each agent that was ever served last had a member. */
    private final Map<AgentProcess, Long> servedNanos = new HashMap<>();
    private int episodes;
    private long nowNanos;

    ReachOracle(Supplier<Pods> pods, PromiseOracle promises) {
        this.pods = pods;
        this.promises = promises;
        promises.onEvent(this::checkPlace);
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        Pods all = pods.get();
        if (all.outside().isHealed() || all.outside().facts().nowNanos() < nowNanos + LOOK_EVERY_NANOS) {
            return;
        }
        nowNanos = all.outside().facts().nowNanos();
        if (episodes != all.reachFaults().episodes()) {
            episodes = all.reachFaults().episodes();
            earlierMoves.clear();
        }
        all.agents().forEach(all.reachFaults().isCrowded() ? this::checkRoom : this::checkMoves);
        for (Application application : all.applications()) {
            checkGuarantee(application);
            application.workers().forEach(worker -> checkRelease(worker, application.ttlNanos()));
        }
    }

    private void checkRoom(AgentProcess agent) {
        if (agent.links().hasMember()) {
            servedNanos.put(agent, nowNanos);
        }
        if (servedNanos.size() > ReachFaults.AGENTS_MAX) {
            throw new Violation("room", agent.host() + " is served, but would not fit if a member failed");
        }
        if (nowNanos - servedNanos.getOrDefault(agent, nowNanos) > pods.get().knobs().get(Knob.SESSION_TTL)) {
            throw new Violation("keeps", agent.host() + " was served, and has lost its place");
        }
    }

    private void checkMoves(AgentProcess agent) {
        int moves = agent.links().moves();
        if (moves - earlierMoves.computeIfAbsent(agent, _ -> moves) > MOVES_MAX) {
            throw new Violation("settles", agent.host() + " keeps moving, although nothing changes");
        }
        if (pods.get().reachFaults().calmNanos() > RETURN_NANOS && !agent.links().isInOwnZone()
                && !pods.get().servingAgents().contains(agent)) {
            throw new Violation("near", agent.host() + " has not returned to its zone");
        }
    }

    private void checkGuarantee(Application application) {
        if (pods.get().agents().stream()
                .anyMatch(agent -> application.uses(agent.host()) && agent.links().isCutOff())) {
            excused.add(application);
        }
        if (application.reliesForNanos() > 0) {
            guaranteed.add(application);
        } else if (guaranteed.contains(application) && !excused.contains(application)) {
            throw new Violation("reaches", application.pod() + " has lost the guarantee of session "
                    + application.session() + ", although its agent could reach a member");
        }
    }

    private void checkRelease(Worker worker, long ttlNanos) {
        long token = promises.state().tokenOf(worker.domain(), PromiseOracle.NAME, worker.claimant());
        if (token != 0 && worker.hasReleased(token, nowNanos - 2 * ttlNanos)) {
            throw new Violation("frees", worker + " released token " + token + " more than two TTLs ago");
        }
    }

    private void checkPlace(StateEvent event) {
        if (event instanceof StateEvent.LockLeft left && pods.get().isCalm()) {
            for (Application application : pods.get().applications()) {
                for (Worker worker : application.workers()) {
                    if (worker.isQueuing() && worker.claimant().equals(left.claimant())) {
                        throw new Violation("place", worker + " still waits, but " + left);
                    }
                }
            }
        }
    }
}
