package dev.synod.simulation.coordination;

import dev.synod.member.FrameTypes;
import dev.synod.member.Member;
import dev.synod.paxos.Ballot;
import dev.synod.paxos.Payload;
import dev.synod.paxos.Role;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.port.Oracle;
import dev.synod.simulation.port.ProgramView;
import dev.synod.simulation.port.WorldFacts;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Session;
import dev.synod.state.registry.StoreRegistry;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a session that is no longer renewed ends while a member leads, however rarely this leader gets
 * processor time. Otherwise the locks of a dead application would never become free. {@link GuaranteeOracle}
 * checks that no session ends too early.
 */
final class ExpiryOracle implements Oracle {
    /** Counts sessions for which a leader saw no renewal during their whole TTL. */
    static final String OVERDUE = "session not renewed in time";

    private static final long LOOK_EVERY_NANOS = 200_000_000;
    /**
     * The tolerance beyond the TTL: clocks may be slow, renewals may be late, and a leader adds the time
     * during which it did not run.
     */
    private static final double TTLS_MAX = 2.5;

    private static final long SLACK_NANOS = 8_000_000_000L;
    /** After a long pause, the leader must get enough time. */
    private static final int LOOKS_MAX = 10;

    /** What is known about a session while one member leads. */
    private static final class Sign {
        long generation;
        long atNanos;
        int looksOverdue;
    }

    private final Map<Long, Sign> signs = new HashMap<>();
    /** When a renewal last arrived, by the member that sent it. */
    private final Map<Integer, Long> renewals = new HashMap<>();
    private int leading = -1;
    private Ballot term = Ballot.BOTTOM;
    private long lookAtNanos;
    private @Nullable WorldFacts facts;

    @Override
    public void begin(WorldFacts world) {
        facts = world;
    }

    private WorldFacts facts() {
        WorldFacts world = facts;
        if (world == null) {
            throw new IllegalStateException("the run has not begun");
        }
        return world;
    }

    @Override
    public void onFrameDelivered(int from, int to, byte[] frame, boolean damaged) {
        if (to == leading && !damaged && "RENEW".equals(FrameTypes.nameOf(frame))) {
            renewals.put(from, facts().nowNanos());
        }
    }

    @Override
    public void afterStep(int machine, ProgramView view) {
        boolean due = machine != leading || facts().nowNanos() >= lookAtNanos;
        if (!due || view.role() != Role.LEADER || facts().superseded(machine)
                || !(view instanceof CoordinationView process)) {
            return;
        }
        Member leader = process.running();
        if (leader == null || !leader.established() || view.promised().isBelow(term)) {
            return;
        }
        if (!view.promised().equals(term)) {
            term = view.promised();
            leading = machine;
            signs.clear();
            renewals.clear();
        }
        lookAtNanos = facts().nowNanos() + LOOK_EVERY_NANOS;
        // Commands that wait for space in the window or on the disk may contain the end of a session.
        boolean crowded = leader.requestsWaiting() > view.last() - view.decided();
        for (Session session : leader.state().sessions()) {
            look(session, view, crowded);
        }
    }

    private void look(Session session, ProgramView view, boolean crowded) {
        long now = facts().nowNanos();
        Sign sign = signs.computeIfAbsent(session.id(), id -> new Sign());
        if (sign.generation != session.attachGeneration()) {
            sign.generation = session.attachGeneration();
            sign.atNanos = now;
        }
        for (int machine = 0; machine < facts().machines(); machine++) {
            if (isAttached(session.id(), machine)) {
                long renewed = machine == leading ? now : renewals.getOrDefault(machine, 0L);
                sign.atNanos = Math.max(sign.atNanos, renewed);
            }
        }
        long ttlNanos = session.ttlMillis() * 1_000_000L;
        long silentNanos = now - sign.atNanos;
        if (silentNanos <= ttlNanos * TTLS_MAX + SLACK_NANOS) {
            sign.looksOverdue = 0;
        } else if (!crowded && !isEnding(session.id(), view) && ++sign.looksOverdue == LOOKS_MAX) {
            throw new Violation("expiry", "session " + session.id() + " with a TTL of " + session.ttlMillis()
                    + " ms was not renewed for " + silentNanos + " ns, and the leader on machine " + leading
                    + " does not end it");
        }
        if (silentNanos > ttlNanos && silentNanos - LOOK_EVERY_NANOS <= ttlNanos) {
            facts().count(OVERDUE);
        }
    }

    private boolean isAttached(long session, int machine) {
        return facts().running(machine) instanceof CoordinationView process && process.running() != null
                && process.running().sessionStatus(session) != null;
    }

    /** Whether its end is proposed but not decided. */
    private static boolean isEnding(long session, ProgramView view) {
        for (long index = view.decided() + 1; index <= view.last(); index++) {
            if (view.entry(index).payload() instanceof Payload.Command command
                    && CommandCodec.decode(command.body(),
                            StoreRegistry.ALL) instanceof Command.ExpireSession expiry
                    && expiry.session() == session) {
                return true;
            }
        }
        return false;
    }
}
