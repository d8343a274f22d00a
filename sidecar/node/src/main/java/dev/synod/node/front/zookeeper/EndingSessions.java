package dev.synod.node.front.zookeeper;

import dev.synod.member.Member;
import dev.synod.node.access.RuleLag;
import dev.synod.node.core.Coordinator;
import dev.synod.node.rpc.Uncaught;
import dev.synod.state.Reply;
import dev.synod.state.Session;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * The sessions that this member does not attach again, because of the access rules. Their clients learn that
 * they have expired, and their ephemeral nodes stay until they really have. On the event loop.
 */
final class EndingSessions {
    private static final long PRUNE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Coordinator coordinator;
    private final ScheduledExecutorService eventLoop;
    private final Set<Long> revoked = new HashSet<>();
    /**
     * A client sends its token only after its session is attached. So it could keep a session without any
     * check, by attaching it again and again.
     */
    private final Map<Long, Unchecked> unchecked = new HashMap<>();
    /** An entry outlasts the connection, or a client could get more time by attaching again. */
    private final Map<Long, Wait> waits = new HashMap<>();
    private final RuleLag lag;
    private boolean isPruning;

    /** A wait for a right that other members may already know. */
    private record Wait(long deadline, BooleanSupplier isGiven) {}

    /** The generation of the last attachment here, and when the time for a check ends. */
    private record Unchecked(long generation, long untilNanos) {}

    EndingSessions(Coordinator coordinator, RuleLag lag, ScheduledExecutorService eventLoop) {
        this.lag = lag;
        this.coordinator = coordinator;
        this.eventLoop = eventLoop;
    }

    /** A session has a watch or an ephemeral node without the right to it. */
    void revoke(long session) {
        revoked.add(session);
        pruneLater();
    }

    /** Begins or continues to wait for a right, and returns whether there is time left. */
    boolean waitsFor(long session, BooleanSupplier isGiven) {
        Wait wait = waits.get(session);
        if (wait == null || wait.isGiven.getAsBoolean()) {
            waits.put(session, new Wait(lag.deadline(), isGiven));
            pruneLater();
        }
        return hasTime(session);
    }

    /** Whether the session has begun to wait for a right, and there is time left. */
    boolean hasTime(long session) {
        Wait wait = waits.get(session);
        return wait != null && !lag.hasPassed(wait.deadline);
    }

    /** An existing session was attached. It has two TTLs to show the rights of its client. */
    void attached(Reply.Attached reply) {
        Unchecked before = unchecked.get(reply.session());
        long untilNanos = before != null && before.generation + 1 == reply.attachGeneration()
                ? before.untilNanos
                : System.nanoTime() + 2 * TimeUnit.MILLISECONDS.toNanos(reply.ttlMillis());
        unchecked.put(reply.session(), new Unchecked(reply.attachGeneration(), untilNanos));
        pruneLater();
    }

    /** The client of a session has all rights that the session needs, or the session waits for them. */
    void checked(long session) {
        unchecked.remove(session);
    }

    /** Whether the session was attached again, and has not been checked since. */
    boolean isUnchecked(long session) {
        return unchecked.containsKey(session);
    }

    /** Whether a client that asks for this session must learn that it has expired. */
    boolean contains(long id) {
        Unchecked pending = unchecked.get(id);
        Member member = coordinator.member();
        Session session = pending == null || member == null ? null : member.state().session(id);
        return revoked.contains(id) || pending != null && session != null
                && session.attachGeneration() == pending.generation
                && System.nanoTime() - pending.untilNanos > 0;
    }

    private void pruneLater() {
        if (!isPruning) {
            isPruning = true;
            var _ = Uncaught.after(eventLoop, PRUNE_NANOS, this::prune);
        }
    }

    private void prune() {
        isPruning = false;
        Member member = coordinator.member();
        if (member != null) {
            revoked.removeIf(id -> member.state().session(id) == null);
            unchecked.keySet().removeIf(id -> member.state().session(id) == null);
            waits.entrySet().removeIf(
                    it -> member.state().session(it.getKey()) == null
                            || it.getValue().isGiven.getAsBoolean());
        }
        if (!revoked.isEmpty() || !unchecked.isEmpty() || !waits.isEmpty()) {
            pruneLater();
        }
    }
}
