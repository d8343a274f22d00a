package dev.synod.simulation.agents;

import dev.synod.member.Member;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.port.Fault;
import dev.synod.simulation.port.FaultKind;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.state.StateMachine;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Checks the rules for a cluster whose quorum works, whatever is wrong with the other members.
 *
 * <ul>
 *   <li><em>learns</em>: within two TTLs, a worker learns of a grant or a loss, or its guarantee ends.
 *   <li><em>frees</em>: within two TTLs, a claim that was released or cancelled is gone, or the guarantee
 *   ends. A claim that no worker uses is gone within three.
 *   <li><em>unready</em>: a member that stays behind is not ready.
 *   <li><em>silence</em>: no watch, client of ZooKeeper or run of a job goes on at a member that has been
 *   behind for two TTLs.
 *   <li><em>keeps</em>: bad disks end no guarantee of a session whose claims do not change, also if its agent
 *   moves.
 * </ul>
 *
 * <p>If the disks of the quorum are slow too, <em>learns</em> and <em>frees</em> allow for a few syncs more.
 * They then count from the worker's last call, because a write that takes longer than the timeout of a call
 * can be repeated without an end.
 */
final class MinorityOracle implements Oracle {
    private static final String BEHIND = "member stays behind";
    private static final String KEPT = "guarantee kept while a member stays behind";
    static final List<String> EFFECTS = List.of(BEHIND, KEPT, Application.BREAKS);

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long LOOK_EVERY_NANOS = SECOND_NANOS / 5;
    private static final long BEHIND_NANOS_MAX = 8 * SECOND_NANOS;
    /** For the move of a session and one command, each of which may wait behind another sync. */
    private static final int SLOW_SYNCS = 4;

    /** A token or an index, and the time since which a process has not learned it. */
    private record Unknown(long value, long sinceNanos) {}

    private final Supplier<Pods> pods;
    private final PromiseOracle promises;
    private final Map<Worker, Unknown> workers = new HashMap<>();
    private final Map<MemberFrontend, Unknown> members = new HashMap<>();
    private final Set<Application> guaranteed = new HashSet<>();
    private long nowNanos;
    private boolean hasFault;
    private boolean onlyDisksFail = true;
    /** The time of a sync while all disks are slow, which lasts to the end of the run; otherwise 0. */
    private long slowSyncNanos;

    MinorityOracle(Supplier<Pods> pods, PromiseOracle promises) {
        this.pods = pods;
        this.promises = promises;
    }

    @Override
    public void onFault(Fault fault) {
        hasFault = true;
        onlyDisksFail &= fault.kind() != FaultKind.STARVE && fault.kind() != FaultKind.PARTITION;
        if (fault.kind() == FaultKind.ALL_DISKS_SLOW) {
            slowSyncNanos = fault.amount();
        }
    }

    @Override
    public void onCrash(int machine, ProgramView view, boolean powerLost) {
        onlyDisksFail = false; // a process exits if a batch does not fit on its disk
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        Pods all = pods.get();
        if (all.outside().facts().nowNanos() < nowNanos + LOOK_EVERY_NANOS) {
            return;
        }
        nowNanos = all.outside().facts().nowNanos();
        boolean someAreBehind = false;
        for (MemberFrontend member : all.members()) {
            someAreBehind |= staysBehind(member);
        }
        for (Application application : all.applications()) {
            if (application.isUndisturbed()) {
                checkGuarantee(application, someAreBehind);
            } else {
                application.workers().forEach(worker -> checkClaim(application, worker));
            }
        }
    }

    private boolean staysBehind(MemberFrontend frontend) {
        Member member = frontend.running();
        Unknown entry = members.get(frontend);
        if (member == null || entry == null || member.state().appliedIndex() >= entry.value) {
            members.put(frontend, new Unknown(promises.state().appliedIndex(), nowNanos));
            return false;
        }
        if (nowNanos - entry.sinceNanos <= BEHIND_NANOS_MAX) {
            return false;
        }
        if (member.ready() && onlyDisksFail) {
            throw new Violation("unready", frontend + " is ready, but has lacked the entry " + entry.value
                    + " since " + entry.sinceNanos + " ns");
        }
        if (nowNanos - entry.sinceNanos > 2 * pods.get().knobs().get(Knob.SESSION_TTL)) {
            checkSilence(frontend, entry);
        }
        pods.get().count(BEHIND);
        return true;
    }

    private void checkSilence(MemberFrontend frontend, Unknown entry) {
        boolean runsJob =
                pods.get().applications().stream().anyMatch(it -> it.uses(frontend) && it.runsJob());
        QuietClients quiet = frontend.quiet();
        if (runsJob || quiet.isWatching() || quiet.isConnected()) {
            throw new Violation("silence",
                    "%s has lacked the entry %s since %s ns, but still serves %s".formatted(
                            frontend, entry.value, entry.sinceNanos,
                            runsJob ? "a run" : quiet.isWatching() ? "a watch" : "a client of ZooKeeper"));
        }
    }

    private void checkGuarantee(Application application, boolean someAreBehind) {
        if (application.reliesForNanos() <= 0) {
            if (onlyDisksFail && guaranteed.contains(application)) {
                throw new Violation("keeps", application.pod() + " has lost the guarantee of session "
                        + application.session() + ", although nothing about it has changed");
            }
        } else if (!hasFault) {
            guaranteed.add(application);
        } else if (someAreBehind) {
            pods.get().count(KEPT);
        }
    }

    private void checkClaim(Application application, Worker worker) {
        StateMachine state = promises.state();
        long token = state.tokenOf(worker.domain(), PromiseOracle.NAME, worker.claimant());
        boolean isUnwanted = !worker.wants() && promises.hasClaim(worker);
        boolean isUnknown = token != worker.heldToken();
        Unknown known = workers.get(worker);
        if (known == null || known.value != token || !isUnwanted && !isUnknown) {
            workers.put(worker, new Unknown(token, nowNanos));
            return;
        }
        int ttls = application.reliesForNanos() > 0 ? 2 : 3;
        long sinceNanos =
                slowSyncNanos == 0 ? known.sinceNanos : Math.max(known.sinceNanos, worker.calledNanos());
        if (nowNanos - sinceNanos > ttls * application.ttlNanos() + SLOW_SYNCS * slowSyncNanos) {
            throw new Violation(isUnwanted ? "frees" : "learns", "for " + ttls + " TTLs, " + worker
                    + (isUnwanted ? " has wanted nothing" : " has relied on token " + worker.heldToken())
                    + ", while the chosen log has token " + token + " for " + worker.claimant());
        }
    }
}
