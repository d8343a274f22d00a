package dev.synod.simulation.coordination;

import dev.synod.member.Member;
import dev.synod.member.SessionStatus;
import dev.synod.paxos.Role;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.port.Fault;
import dev.synod.simulation.port.FaultFamily;
import dev.synod.simulation.port.FaultKind;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.state.Session;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks the rules for a cluster whose members hear each other, and whose only problem is slowness. <ul>
 * <li><em>holds</em>: while the leader runs, no session on a running member loses its guarantee.
 * {@code MinorityOracle} checks members that lag behind a stuck disk.
 * <li><em>stays</em>: a leader leaves only if its own disk is stuck, and all other voters work.
 * <li><em>elects</em>: an election finishes within a number of syncs, however long they take.
 * </ul>
 */
final class SlownessOracle implements Oracle {
    static final String KEPT = "session active on disks that stalled for a TTL";
    static final String ELECTED = "leader elected on slow disks";
    static final String HANDED_OVER = "leader left its stuck disk";

    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long LOOK_EVERY_NANOS = SECOND_NANOS / 5;
    /** After this time, only the current attachment of a session can be active. */
    private static final long SETTLED_NANOS = 7 * SECOND_NANOS / 2;
    /** For an election and the first entries, with the seals, segments and snapshots in between. */
    private static final int ELECTION_SYNCS = 14;

    /** The current attachment of a session. */
    private static final class Sign {
        final long generation;
        final long sinceNanos;
        /** Where it is active; -1 until that is known. */
        int machine = -1;

        Sign(long generation, long sinceNanos) {
            this.generation = generation;
            this.sinceNanos = sinceNanos;
        }
    }

    private final Map<Long, Sign> signs = new HashMap<>();
    private @Nullable WorldFacts facts;
    /** The machine of the established leader; -1 for none. */
    private int leading = -1;
    private long ledSinceNanos;
    private long electedByNanos = Long.MAX_VALUE;
    private long lookAtNanos;
    private @Nullable Fault diskFault;
    /** Whether the leader has paused in this stall, which excuses one step-down after the stall. */
    private boolean hasPaused;
    private boolean healed;

    @Override
    public void begin(WorldFacts world) {
        facts = world;
    }

    private WorldFacts facts() {
        return Objects.requireNonNull(facts, "the run has not begun");
    }

    @Override
    public void onFault(Fault fault) {
        if (fault.kind().family() == FaultFamily.SLOW_DISK) {
            diskFault = fault;
            hasPaused = false;
        }
        hasPaused |= fault.kind() == FaultKind.PAUSE;
    }

    /** The current fault of the disks, if it has this kind. */
    private @Nullable Fault current(FaultKind kind) {
        return recent(kind, 0);
    }

    /** The last fault of the disks, if it has this kind, and is active or ended within {@code nanos}. */
    private @Nullable Fault recent(FaultKind kind, long nanos) {
        Fault fault = diskFault;
        return fault != null && fault.kind() == kind
                && facts().nowNanos() < fault.atNanos() + fault.durationNanos() + nanos ? fault : null;
    }

    @Override
    public void onHealed() {
        healed = true; // the second phase disconnects machines
    }

    @Override
    public void onCrash(int machine, ProgramView view, boolean powerLost) {
        if (machine == leading) {
            signs.clear();
            awaitLeader();
        }
    }

    private void awaitLeader() {
        Fault slow = current(FaultKind.ALL_DISKS_SLOW);
        leading = -1;
        electedByNanos =
                facts().nowNanos() + 3 * SECOND_NANOS + (slow == null ? 0 : ELECTION_SYNCS * slow.amount());
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        Member member = memberOn(machine);
        if (healed || member == null) {
            return;
        }
        long now = facts().nowNanos();
        if (machine == leading && view.role() != Role.LEADER) {
            left(machine);
        } else if (leading < 0 && member.established()) {
            leading = machine;
            ledSinceNanos = now;
            electedByNanos = Long.MAX_VALUE;
            if (current(FaultKind.ALL_DISKS_SLOW) != null) {
                facts().count(ELECTED);
            }
        } else if (now > electedByNanos) {
            throw new Violation("elects", "a quorum runs, but no leader is established after "
                    + ELECTION_SYNCS + " syncs");
        } else if (machine == leading && now >= lookAtNanos) {
            lookAtNanos = now + LOOK_EVERY_NANOS;
            member.state().sessions().forEach(this::look);
        }
    }

    private void left(int machine) {
        Fault stuck = recent(FaultKind.DISK_STUCK, SECOND_NANOS); // the disk may recover during the handover
        boolean othersAreBetter = stuck != null && stuck.target() == machine;
        for (int other = 0; other < facts().machines(); other++) {
            othersAreBetter &= facts().running(other) != null;
        }
        if (othersAreBetter) {
            facts().count(HANDED_OVER);
        } else if (hasPaused && current(FaultKind.ALL_DISKS_STUCK) == null) {
            hasPaused = false;
        } else if (facts().nowNanos() - ledSinceNanos > SECOND_NANOS) { // a second candidate comes sooner
            throw new Violation("stays", "the leader on machine " + machine
                    + " steps down, although no other voter would do better");
        }
        awaitLeader();
    }

    private void look(Session session) {
        long now = facts().nowNanos();
        Sign sign = signs.get(session.id());
        if (sign == null || sign.generation != session.attachGeneration() || lagsAlone(sign.machine)) {
            signs.put(session.id(), new Sign(session.attachGeneration(), now));
        } else if (sign.machine < 0) {
            boolean settled = now - sign.sinceNanos > SETTLED_NANOS;
            for (int machine = 0; machine < facts().machines(); machine++) {
                if (settled && status(session, machine) == SessionStatus.ACTIVE) {
                    sign.machine = machine;
                }
            }
        } else if (status(session, sign.machine) == SessionStatus.JEOPARDY) {
            throw new Violation("holds", "session " + session.id() + " on machine " + sign.machine
                    + " has lost its guarantee, although the leader and a quorum run");
        } else if (status(session, sign.machine) == SessionStatus.ACTIVE) {
            Fault stall = current(FaultKind.ALL_DISKS_STUCK);
            if (stall != null && now - stall.atNanos() > session.ttlMillis() * 1_000_000L) {
                facts().count(KEPT);
            }
        }
    }

    private boolean lagsAlone(int machine) {
        Fault stuck = current(FaultKind.DISK_STUCK);
        Member member = stuck != null && stuck.target() == machine ? memberOn(machine) : null;
        return member != null && member.lags();
    }

    private @Nullable SessionStatus status(Session session, int machine) {
        Member member = memberOn(machine);
        return member == null ? null : member.sessionStatus(session.id());
    }

    private @Nullable Member memberOn(int machine) {
        return facts().running(machine) instanceof CoordinationView process ? process.running() : null;
    }
}
