package dev.synod.member;

import dev.synod.state.Applied;
import dev.synod.state.Cause;
import dev.synod.state.Claimant;
import dev.synod.state.Domain;
import dev.synod.state.GroupNames;
import dev.synod.state.Label;
import dev.synod.state.Session;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the last times that a lock or a leadership changed hands, for people. No decision depends on it.
 * One busy lock would soon push out everything else, so the routine handovers of locks have their own limit.
 * The locks of groups are left out, because one replica may lose a thousand at once.
 */
public final class Handovers extends Part {
    /** How many routine handovers are kept, and how many others. */
    static final int KEPT_MAX = 100;

    private final PartHost host;
    private final ArrayDeque<Handover> routine = new ArrayDeque<>();
    private final ArrayDeque<Handover> notable = new ArrayDeque<>();
    /** The state no longer has a session when the end of its grants is reported. */
    private final TreeMap<Long, Client> clients = new TreeMap<>();
    /** The end of a grant, while the next event of its command may be the grant that follows it. */
    private @Nullable Handover ending;
    private long count;
    private boolean started;
    private boolean caughtUp;

    /**
     * A session as people see it.
     *
     * @param pod its label {@code pod}; empty if it has none
     * @param namespace its label {@link Label#KUBERNETES_NAMESPACE}; empty if it has none
     */
    public record Client(long session, String identity, String pod, String namespace) {
        /** The client of a session. */
        public static Client of(Session session) {
            String pod = "";
            String namespace = "";
            for (Label label : session.labels()) {
                pod = label.key().equals("pod") ? label.value() : pod;
                namespace = label.key().equals(Label.KUBERNETES_NAMESPACE) ? label.value() : namespace;
            }
            return new Client(session.id(), session.identity(), pod, namespace);
        }
    }

    /**
     * The end of a grant, the start of one, or both.
     *
     * @param number increases with each handover
     * @param atNanos when this member applied it
     * @param exact false if the member had not caught up, so that it may have happened earlier
     * @param cause why the grant of {@code previous} ended
     * @param token the token of {@code next}; without one, that of {@code previous}
     */
    public record Handover(long number, long atNanos, boolean exact, Domain domain, String name,
            @Nullable Client previous, @Nullable Cause cause, @Nullable Client next, long token) {}

    /** Creates the part of a member. */
    public Handovers(PartHost host) {
        this.host = host;
    }

    /** The handovers, the newest first. */
    public List<Handover> recent() {
        List<Handover> all = new ArrayList<>(routine);
        all.addAll(notable);
        all.sort(Comparator.comparingLong(Handover::number).reversed());
        return all;
    }

    @Override
    public void applied(Applied applied) {
        for (StateEvent event : applied.events()) {
            switch (event) {
                case StateEvent.SessionAttached it -> attached(host.state().session(it.session()));
                case StateEvent.LockLeft it when !GroupNames.isOfGroup(it.name()) ->
                        left(Domain.LOCK, it.name(), it.claimant(), it.cause(), it.token());
                case StateEvent.ElectionLeft it ->
                        left(Domain.ELECTION, it.name(), it.claimant(), it.cause(), it.token());
                case StateEvent.LockGranted it when !GroupNames.isOfGroup(it.name()) ->
                        granted(Domain.LOCK, it.name(), it.holder().claimant(), it.holder().token());
                case StateEvent.LeaderElected it ->
                        granted(Domain.ELECTION, it.name(), it.leader().claimant(), it.leader().token());
                default -> {}
            }
        }
        keepEnding();
        for (StateEvent event : applied.events()) {
            if (event instanceof StateEvent.SessionEnded it) {
                clients.remove(it.session());
            }
        }
    }

    private void attached(@Nullable Session session) {
        if (session != null) {
            clients.put(session.id(), Client.of(session));
        }
    }

    private void left(Domain domain, String name, Claimant claimant, Cause cause, long token) {
        if (token != 0) {
            keepEnding();
            ending = new Handover(++count, host.nowNanos(), caughtUp, domain, name,
                    clients.get(claimant.session()), cause, null, token);
        }
    }

    private void granted(Domain domain, String name, Claimant claimant, long token) {
        Client previous = null;
        Cause cause = null;
        if (ending != null && ending.domain == domain && ending.name.equals(name)) {
            previous = ending.previous;
            cause = ending.cause;
            ending = null;
        }
        keepEnding();
        keep(new Handover(++count, host.nowNanos(), caughtUp, domain, name, previous, cause,
                clients.get(claimant.session()), token));
    }

    private void keepEnding() {
        if (ending != null) {
            keep(ending);
            ending = null;
        }
    }

    private void keep(Handover handover) {
        boolean lost = handover.cause == Cause.SESSION_EXPIRED || handover.cause == Cause.BROKEN;
        ArrayDeque<Handover> kept = lost || handover.domain == Domain.ELECTION ? notable : routine;
        if (kept.size() == KEPT_MAX) {
            kept.removeFirst();
        }
        kept.addLast(handover);
    }

    @Override
    public void tick() {
        if (!started) {
            restored(host.state());
        }
        caughtUp = caughtUp || host.ready();
    }

    @Override
    public void restored(StateMachine before) {
        started = true;
        caughtUp = false;
        clients.clear();
        host.state().sessions().forEach(this::attached);
    }
}
