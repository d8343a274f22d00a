package dev.synod.member;

import dev.synod.state.Applied;
import dev.synod.state.Cause;
import dev.synod.state.Claimant;
import dev.synod.state.GroupNames;
import dev.synod.state.KeyRange;
import dev.synod.state.Leader;
import dev.synod.state.LockView;
import dev.synod.state.Reply;
import dev.synod.state.Session;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Observes what applications do with sessions, locks and elections, for metrics and for people. No decision
 * depends on it. The replicated state has no times, so each member notes when it applied a grant.
 *
 * <p>Every member follows all events, because any voter may lead. Only the leader counts and reports them, so
 * the sum over all members counts each event once, also if a member replays its log.
 *
 * <p>The locks of groups are left out, because it is normal that a shard is held forever.
 *
 * <p>It keeps one entry for each session and each grant, which the size of the state limits.
 */
public final class Usage extends Part {
    /** Further clients are counted together, which limits the number of time series. */
    static final int CLIENTS_MAX = 50;
    /** The waiting time of further waiters is not measured. */
    static final int TIMED_WAITERS_MAX = 4_096;
    /** A client without a session keeps its counters for this time, so that Prometheus reads them. */
    static final long IDLE_NANOS = 600_000_000_000L;

    private final PartHost host;
    private final ClientUsage other = new ClientUsage(ClientUsage.OTHER);
    private final TreeMap<String, ClientUsage> clients = new TreeMap<>();
    private final TreeMap<Long, ClientUsage> sessions = new TreeMap<>();
    private final TreeMap<Waiter, Long> waitingSince =
            new TreeMap<>(Comparator.comparing(Waiter::claimant).thenComparing(Waiter::lock));
    private boolean started;
    /** Grants up to this revision were made before this member had caught up. */
    private long exactAbove = Long.MAX_VALUE;

    private record Waiter(Claimant claimant, String lock) {}

    /**
     * How long ago a lock or a leadership was granted.
     *
     * @param exact false if it was granted before this member had caught up, and may be older
     */
    public record Age(long nanos, boolean exact) {}

    /** Creates the part of a member. */
    public Usage(PartHost host) {
        this.host = host;
    }

    /** The age of the grant with this token; 0 and not exact if the session has no such grant. */
    public Age age(long session, long token, long nowNanos) {
        Long since = of(session).grantedAt(token);
        return since == null ? new Age(0, false) : new Age(nowNanos - since, token > exactAbove);
    }

    /** The figures of each client. Those of the current state are 0 unless this member leads. */
    public List<ClientUsage.Report> report(long nowNanos) {
        boolean leads = host.established();
        List<ClientUsage.Report> all = new ArrayList<>();
        clients.values().forEach(client -> all.add(client.report(nowNanos, leads)));
        all.add(other.report(nowNanos, leads));
        return all;
    }

    @Override
    public void tick() {
        if (!started) {
            restored(host.state());
        }
        if (exactAbove == Long.MAX_VALUE && host.ready()) {
            exactAbove = host.state().revision();
        }
    }

    @Override
    public void applied(Applied applied) {
        long now = host.nowNanos();
        for (StateEvent event : applied.events()) {
            switch (event) {
                case StateEvent.SessionAttached it -> opened(host.state().session(it.session()));
                case StateEvent.LockQueued it when GroupNames.isOfGroup(it.name()) -> {}
                case StateEvent.LockGranted it when GroupNames.isOfGroup(it.name()) -> {}
                case StateEvent.LockLeft it when GroupNames.isOfGroup(it.name()) -> {}
                case StateEvent.LockQueued it -> queued(new Waiter(it.waiter().claimant(), it.name()));
                case StateEvent.LockGranted it -> granted(it, applied.reply());
                case StateEvent.LockLeft it when it.token() == 0 ->
                        stopsWaiting(new Waiter(it.claimant(), it.name()));
                case StateEvent.LockLeft it -> of(it.claimant().session()).locks.remove(it.token());
                case StateEvent.LeaderElected it ->
                        of(it.leader().claimant().session()).leaderships.put(it.leader().token(), now);
                case StateEvent.ElectionLeft it -> of(it.claimant().session()).leaderships.remove(it.token());
                default -> {}
            }
        }
        // Last, because the other events of the command still belong to the session.
        for (StateEvent event : applied.events()) {
            if (event instanceof StateEvent.SessionEnded it) {
                ended(it);
            }
        }
    }

    private ClientUsage of(long session) {
        return sessions.getOrDefault(session, other);
    }

    private void opened(@Nullable Session session) {
        if (session != null && !sessions.containsKey(session.id())) {
            ClientUsage client = named(ClientUsage.nameOf(session));
            client.sessions++;
            sessions.put(session.id(), client);
        }
    }

    private ClientUsage named(String name) {
        if (name.equals(ClientUsage.OTHER)) {
            return other;
        }
        if (clients.size() == CLIENTS_MAX && !clients.containsKey(name)) {
            clients.values()
                    .removeIf(it -> it.sessions == 0 && host.nowNanos() - it.lastEndNanos > IDLE_NANOS);
        }
        return clients.size() < CLIENTS_MAX
                ? clients.computeIfAbsent(name, ClientUsage::new)
                : clients.getOrDefault(name, other);
    }

    private void ended(StateEvent.SessionEnded event) {
        ClientUsage client = of(event.session());
        sessions.remove(event.session());
        client.sessions--;
        client.lastEndNanos = host.nowNanos();
        if (event.cause() == Cause.SESSION_EXPIRED && host.established()) {
            client.expired++;
        }
    }

    private void queued(Waiter waiter) {
        of(waiter.claimant().session()).waiters++;
        if (waitingSince.size() < TIMED_WAITERS_MAX) {
            waitingSince.put(waiter, host.nowNanos());
        }
    }

    /** Returns when the waiter joined the queue; null if that is not known. */
    private @Nullable Long stopsWaiting(Waiter waiter) {
        of(waiter.claimant().session()).waiters--;
        return waitingSince.remove(waiter);
    }

    private void granted(StateEvent.LockGranted event, Reply reply) {
        long now = host.nowNanos();
        long token = event.holder().token();
        ClientUsage client = of(event.holder().claimant().session());
        client.locks.put(token, now);
        boolean atOnce = reply instanceof Reply.Granted it && it.token() == token;
        Long since =
                atOnce
                        ? Long.valueOf(now)
                        : stopsWaiting(new Waiter(event.holder().claimant(), event.name()));
        if (since != null && host.established()) {
            client.waited(now - since);
        }
    }

    /** Reads the whole state. Grants that this member knew before keep their time. */
    @Override
    public void restored(StateMachine before) {
        started = true;
        exactAbove = Long.MAX_VALUE;
        TreeMap<Long, Long> known = new TreeMap<>();
        other.clear(known);
        clients.values().forEach(client -> client.clear(known));
        sessions.clear();
        waitingSince.clear();
        StateMachine state = host.state();
        Long now = host.nowNanos();
        state.sessions().forEach(this::opened);
        for (String name : state.locks(KeyRange.ALL, Integer.MAX_VALUE)) {
            if (GroupNames.isOfGroup(name)) {
                continue;
            }
            LockView lock = state.lock(name);
            lock.holders().forEach(
                    it -> of(it.claimant().session()).locks.put(it.token(),
                            known.getOrDefault(it.token(), now)));
            lock.queue().forEach(it -> of(it.claimant().session()).waiters++);
        }
        for (String name : state.elections(KeyRange.ALL, Integer.MAX_VALUE)) {
            Leader it = state.election(name).leader();
            if (it != null) {
                of(it.claimant().session()).leaderships.put(it.token(), known.getOrDefault(it.token(), now));
            }
        }
    }
}
