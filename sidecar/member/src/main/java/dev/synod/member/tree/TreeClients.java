package dev.synod.member.tree;

import dev.synod.member.Deadlines;
import dev.synod.member.PartHost;
import dev.synod.member.Proposal;
import dev.synod.member.tree.TreeOutput.Change;
import dev.synod.member.tree.TreeRequest.Watch;
import dev.synod.state.Applied;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.StateEvent;
import dev.synod.state.tree.Acl;
import dev.synod.state.tree.Acls;
import dev.synod.state.tree.AuthId;
import dev.synod.state.tree.ErrorCode;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeAnswered;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeEvent;
import dev.synod.state.tree.TreeOperation;
import dev.synod.state.tree.TreeOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The clients of the tree that are connected to this member: carries out the requests of each in their order.
 *
 * <ol>
 *   <li>A read is answered at once from the state of this member, unless earlier writes are pending.
 *   <li>All writes at the head of the queue become one {@link TreeCommand.ChangeTree}. {@link TreeWrites} can
 *   have several such commands pending. The reads between them are answered when the writes before them are
 *   applied.
 *   <li>A write is answered when this member applies it, between the notifications of the changes before and
 *   after it. So a client is notified of a change before it can read it, and a read after a write sees the
 *   write.
 *   <li>If the outcome of a request is unknown, the connection is closed. The client then connects again,
 *   sets its watches, and reports to the application that the outcome of its last requests is unknown.
 *   <li>A client trusts its session for two thirds of its timeout after the last byte that it received. So
 *   its output is held while the session is guaranteed for less than that. If the leader does not confirm the
 *   session within a sixth of the timeout more, the connection is closed, so that the client still has time
 *   to continue at another member. That time counts from the first step after a pause of this process.
 *   <li>If this member lags for a third of the timeout, the connection is closed too, because its reads and
 *   watches would show an old state.
 * </ol>
 */
final class TreeClients implements TreeWatches.Listener {
    private record Asked(TreeRequest request, List<AuthId> client, int bytes) {}

    private static final class Connection {
        final long id;
        final long session;
        final long generation;
        final long ttlNanos;
        final ArrayDeque<Asked> queue = new ArrayDeque<>();
        List<AuthId> client = List.of();
        long heardNanos;
        /** When output was last passed on. The client trusts its session from then on. */
        long sentNanos;
        /** When to look at its timers. */
        Deadlines.@Nullable Key check;
        /** When it is closed if its output is still held; {@link Long#MAX_VALUE} while it is not held. */
        long heldUntilNanos = Long.MAX_VALUE;
        /** Since when each check has found that this member lags; {@link Long#MAX_VALUE} if it does not. */
        long laggingSinceNanos = Long.MAX_VALUE;
        /** See {@link TreeOutput.Muted}. */
        boolean isMuted;
        final TreeWrites<Asked> writes;
        /** Whether a request other than a write is pending. */
        boolean waits;
        /** Whether the client asked to end the session. It is notified until the session has ended. */
        boolean closes;
        /** Whether such a request has arrived, which may have to wait for others. */
        boolean isLast;

        Connection(TreeInput.Connected event, long heardNanos, TreeWrites<Asked> writes) {
            this.writes = writes;
            this.id = event.connection();
            this.session = event.session();
            this.generation = event.attachGeneration();
            this.ttlNanos = event.ttlNanos();
            this.heardNanos = heardNanos;
            this.sentNanos = heardNanos;
        }

        long silentAtNanos() {
            return Deadlines.after(heardNanos, ttlNanos);
        }

        /** When its session may end without a new connection. */
        long endsAtNanos() {
            return isMuted
                    ? sentNanos + ttlNanos / 3 * 2 // no margin, or the client would connect again first
                    : Math.max(silentAtNanos(), sentNanos + ttlNanos / 100 * TRUSTED_PERCENT);
        }

        boolean isHeld() {
            return heldUntilNanos != Long.MAX_VALUE;
        }
    }

    /** Most transactions in one command. */
    private static final int TRANSACTIONS_MAX = 1_000;

    /** Most bytes of requests in one command, unless a single one is larger. */
    private static final int COMMAND_BYTES = 512 << 10;

    /** Two thirds of a timeout, and a margin for the way to the client. */
    private static final int TRUSTED_PERCENT = 70;

    /** Output is held for at most this part of a timeout. */
    private static final int HELD_PART = 6;

    private final PartHost host;
    private final TreeMap<Long, Connection> connections = new TreeMap<>();
    private final TreeMap<Long, Connection> bySession = new TreeMap<>();
    private final TreeWatches watches;
    private final Deadlines<Connection> checks = new Deadlines<>();
    /** Connections whose output is held. */
    private final TreeMap<Long, Connection> held = new TreeMap<>();
    private final TreeTurns ready = new TreeTurns();
    /** Connections with changes that have to be proposed again. */
    private final TreeSet<Long> repeating = new TreeSet<>();
    /** Revision of the change whose watches fire. */
    private long firing;

    TreeClients(PartHost host) {
        this.host = host;
        this.watches = new TreeWatches(TreePart.watchesBytesMax(host.options()));
    }

    int watches() {
        return watches.size();
    }

    Map<Long, Set<String>> watchedPaths() {
        Map<Long, Set<String>> paths = new TreeMap<>();
        for (Connection connection : connections.values()) {
            Set<String> watched = watches.paths(connection.id);
            if (!watched.isEmpty()) {
                paths.put(connection.session, watched);
            }
        }
        return paths;
    }

    Set<String> watchedPaths(long session) {
        Connection connection = bySession.get(session);
        return connection == null ? new TreeSet<>() : watches.paths(connection.id);
    }

    long nextDeadlineNanos() {
        if (connections.isEmpty()) {
            return Long.MAX_VALUE;
        }
        for (Connection connection : held.values()) {
            if (maySendForNanos(connection) > 0) {
                return host.nowNanos(); // its session was confirmed at the end of the step
            }
        }
        return ready.isEmpty() ? checks.nextNanos() : host.nowNanos();
    }

    // ---- connections --------------------------------------------------------------------------------------

    void take(TreeInput event) {
        switch (event) {
            case TreeInput.Connected e -> connected(e);
            case TreeInput.Asked e -> asked(e);
            case TreeInput.Reading e -> heard(connections.get(e.connection()));
            case TreeInput.Disconnected e -> disconnected(e.connection(), e.graceNanos());
        }
    }

    private void connected(TreeInput.Connected event) {
        Connection before = bySession.get(event.session());
        if (before != null) {
            hangUp(before, "the client has connected again");
        }
        Connection connection = new Connection(event, host.nowNanos(),
                new TreeWrites<>(host, event, why -> hangUp(event.connection(), why),
                        () -> repeating.add(event.connection())));
        connections.put(connection.id, connection);
        bySession.put(connection.session, connection);
        if (!isCurrent(connection)) {
            hangUp(connection, "the session is not attached here any more");
        } else {
            updateHold(connection);
            scheduleCheck(connection);
        }
    }

    /**
     * The client closed the connection, or its process is gone: the session lasts for the rest of its TTL, or
     * for a shorter grace. It ends at once if the client has asked for that and not waited for the answer, as
     * the client library for C does.
     */
    private void disconnected(long id, long graceNanos) {
        Connection connection = connections.get(id);
        if (connection != null) {
            forget(connection, graceNanos);
        }
    }

    private void forget(Connection connection, long graceNanos) {
        connections.remove(connection.id);
        bySession.remove(connection.session, connection);
        watches.forget(connection.id);
        held.remove(connection.id);
        if (connection.check != null) {
            checks.remove(connection.check); // or its requests would take memory until then
        }
        host.detach(connection.session, connection.generation,
                Math.clamp(connection.endsAtNanos() - host.nowNanos(), 0,
                        connection.isLast ? 0 : graceNanos));
    }

    private void hangUp(Connection connection, String why) {
        if (connections.containsKey(connection.id)) {
            forget(connection, Long.MAX_VALUE);
            host.send(new TreeOutput.HungUp(connection.id, why));
        }
    }

    private void hangUp(long id, String why) {
        Connection connection = connections.get(id);
        if (connection != null) {
            hangUp(connection, why);
        }
    }

    private void hangUpAll(String why) {
        List.copyOf(connections.values()).forEach(connection -> hangUp(connection, why));
    }

    /** Whether this member serves the connection. */
    private boolean isCurrent(Connection connection) {
        return connections.get(connection.id) == connection && !connection.isMuted
                && isGuaranteed(connection);
    }

    private boolean isGuaranteed(Connection connection) {
        return host.generation(connection.session) == connection.generation
                && host.guaranteedForNanos(connection.session) > 0;
    }

    /** The session is suspended, in jeopardy, attached elsewhere, or has ended. */
    void sessionNotActive(long session) {
        Connection connection = bySession.get(session);
        if (connection != null && !connection.closes && !isGuaranteed(connection)) {
            hangUp(connection, "the session is not guaranteed here any more");
        }
    }

    /** How long the client may still be sent output, unless the leader confirms its session again. */
    private long maySendForNanos(Connection connection) {
        return connection.closes
                ? Long.MAX_VALUE // the client has given up its session
                : host.guaranteedForNanos(connection.session)
                        - connection.ttlNanos / 100 * TRUSTED_PERCENT;
    }

    private void updateHold(Connection connection) {
        boolean holds = maySendForNanos(connection) <= 0;
        if (holds == connection.isHeld()) {
            return;
        }
        if (holds) {
            connection.heldUntilNanos = host.nowNanos() + connection.ttlNanos / HELD_PART;
            held.put(connection.id, connection);
        } else {
            connection.heldUntilNanos = Long.MAX_VALUE;
            connection.sentNanos = host.nowNanos();
            held.remove(connection.id);
        }
        host.send(new TreeOutput.Held(connection.id, holds));
        scheduleCheck(connection);
    }

    private void send(Connection connection, TreeOutput output) {
        updateHold(connection);
        connection.sentNanos = host.nowNanos();
        host.send(output);
    }

    private void scheduleCheck(Connection connection) {
        if (connection.check != null) {
            checks.remove(connection.check);
        }
        long changesAtNanos = connection.isHeld()
                ? connection.heldUntilNanos
                : Deadlines.after(host.nowNanos(), maySendForNanos(connection));
        connection.check = checks.add(Math.min(connection.silentAtNanos(), changesAtNanos), connection);
    }

    private void check(Connection connection) {
        updateHold(connection);
        connection.laggingSinceNanos =
                host.lags() ? Math.min(connection.laggingSinceNanos, host.nowNanos()) : Long.MAX_VALUE;
        if (connection.silentAtNanos() <= host.nowNanos()) {
            hangUp(connection, "the client was silent for as long as its session lives");
        } else if (connection.heldUntilNanos <= host.nowNanos()) {
            hangUp(connection, "the leader does not confirm the session");
        } else if (host.nowNanos() - connection.laggingSinceNanos >= connection.ttlNanos / 3) {
            hangUp(connection, "this member stays behind the others");
        } else {
            scheduleCheck(connection);
        }
    }

    void restored() {
        hangUpAll("changes were skipped, because this member took over a snapshot");
    }

    void failAll() {
        hangUpAll("this member does not serve any more");
    }

    void tick() {
        if (connections.isEmpty()) {
            return;
        }
        if (!held.isEmpty()) {
            List.copyOf(held.values()).forEach(this::updateHold);
        }
        for (Connection due = checks.takeDue(host.nowNanos()); due != null;
                due = checks.takeDue(host.nowNanos())) {
            check(due);
        }
        for (long id : takeAll(repeating)) {
            Connection connection = connections.get(id);
            if (connection != null) {
                connection.writes.repeat();
                if (connection.writes.hasIgnored()) {
                    repeating.add(id);
                }
            }
        }
        ready.beginStep();
        for (Long id = ready.next(); id != null; id = ready.next()) {
            Connection connection = connections.get(id);
            if (connection != null) {
                run(connection);
            }
        }
    }

    private static List<Long> takeAll(Set<Long> ids) {
        List<Long> taken = List.copyOf(ids);
        ids.clear();
        return taken;
    }

    // ---- requests -----------------------------------------------------------------------------------------

    private void heard(@Nullable Connection connection) {
        if (connection != null) {
            connection.heardNanos = host.nowNanos();
        }
    }

    private void asked(TreeInput.Asked event) {
        Connection connection = connections.get(event.connection());
        if (connection != null && !connection.isMuted) {
            connection.heardNanos = host.nowNanos();
            connection.queue.add(new Asked(event.request(), event.client(), event.bytes()));
            connection.isLast |= event.request() instanceof TreeRequest.CloseSession;
            ready.add(connection.id); // once all requests of this step are here, they go together
        }
    }

    /** Carries out requests until one has to wait. */
    private void run(Connection connection) {
        while (isCurrent(connection) && !connection.waits) {
            Asked next = connection.queue.peek();
            if (next == null) {
                return;
            }
            if (ready.isStepFull()) {
                ready.add(connection.id);
                return;
            }
            if (next.request() instanceof TreeRequest.Change) {
                if (connection.writes.isFull()) {
                    return;
                }
                change(connection);
            } else if (connection.writes.isEmpty()) {
                connection.queue.remove();
                carryOut(connection, next);
            } else if (TreeTurns.isAnsweredAtOnce(next.request())) {
                connection.queue.remove();
                connection.writes.follow(next);
            } else {
                return;
            }
        }
    }

    private void carryOut(Connection connection, Asked asked) {
        connection.client = asked.client();
        switch (asked.request()) {
            case TreeRequest.Change r -> throw new IllegalArgumentException("several at once");
            case TreeRequest.Read r -> read(connection, r);
            case TreeRequest.ReadAll r -> answer(connection,
                    TreeReads.answerAll(host.state(), connection.session, connection.client, r.reads()));
            case TreeRequest.Sync r -> sync(connection);
            case TreeRequest.SetWatches r -> setWatches(connection, r);
            case TreeRequest.AddWatch r ->
                    answer(connection, watch(connection, r.kind(), r.path(), new TreeAnswer.OfNumber(0)));
            case TreeRequest.FindWatch r -> answer(connection,
                    new TreeAnswer.Nothing(
                            watches.find(connection.id, r) ? ErrorCode.OK : ErrorCode.NO_WATCHER));
            case TreeRequest.Settled r -> {
                answer(connection, new TreeAnswer.Nothing(r.error()));
                if (r.hangsUp()) {
                    hangUp(connection, "a request of the client cannot be answered: " + r.error());
                }
            }
            case TreeRequest.CloseSession r -> close(connection);
        }
    }

    private void read(Connection connection, TreeRequest.Read read) {
        TreeAnswer answer =
                TreeReads.answer(host.state(), connection.session, connection.client, read);
        boolean missing =
                answer instanceof TreeAnswer.Nothing nothing && nothing.error() == ErrorCode.NO_NODE;
        boolean found = !(answer instanceof TreeAnswer.Nothing);
        answer(connection, switch (read) {
            case TreeRequest.Exists r when r.watch() && (found || missing) ->
                    watch(connection, Watch.DATA, r.path(), answer);
            case TreeRequest.GetData r when r.watch() && found ->
                    watch(connection, Watch.DATA, r.path(), answer);
            case TreeRequest.GetChildren r when r.watch() && found ->
                    watch(connection, Watch.CHILDREN, r.path(), answer);
            default -> answer;
        });
    }

    /** Adds a watch, and returns {@code answer}, or an error if there is no memory for the watch. */
    private TreeAnswer watch(Connection connection, Watch kind, String path, TreeAnswer answer) {
        return watches.add(kind, connection.id, path) ? answer : refuseWatch(connection, "its watch fails");
    }

    private TreeAnswer refuseWatch(Connection connection, String consequence) {
        host.send(new TreeOutput.Limited(connection.id, """
                %s, because the watches of all clients of this member may use only %s bytes: watch fewer \
                paths, connect some of the clients to other members, or raise --state-size"""
                .formatted(consequence, TreePart.watchesBytesMax(host.options()))));
        return new TreeAnswer.Nothing(ErrorCode.SYSTEM_ERROR);
    }

    /**
     * Clients ignore an error of this request, and repeat the request on every new connection. So if the
     * watches do not fit, only the end of the session makes the application learn that they are lost.
     */
    private void setWatches(Connection connection, TreeRequest.SetWatches request) {
        firing = -1;
        if (watches.setAgain(connection.id, request, Tree.of(host.state()), this)) {
            answer(connection, TreeAnswer.Nothing.OK);
            return;
        }
        answer(connection, refuseWatch(connection, "its session ends"));
        watches.forget(connection.id);
        connection.queue.clear();
        connection.isMuted = true;
        heard(connection); // the client gives up before the member does
        host.send(new TreeOutput.Muted(connection.id));
    }

    private void answer(Connection connection, TreeAnswer answer) {
        ready.count(answer);
        send(connection, new TreeOutput.Answered(connection.id, host.state().revision(), answer));
    }

    private void sync(Connection connection) {
        connection.waits = true;
        host.awaitCurrent(connection.ttlNanos, () -> {
            connection.waits = false;
            if (isCurrent(connection)) {
                answer(connection, TreeAnswer.Nothing.OK);
                run(connection);
            }
        }, reason -> hangUp(connection, "no quorum confirms what is current: " + reason));
    }

    /** The answer follows when this member sees the session end, so that its nodes are gone by then. */
    private void close(Connection connection) {
        connection.waits = true;
        connection.closes = true;
        Command command = new Command.CloseSession(connection.session);
        host.submit(CommandCodec.encode(command), Proposal.Kind.REPEATABLE, connection.ttlNanos,
                new Proposal.Outcome((_, _, _) -> {
                    // This member will see the session end, if it has not yet.
                }, (reason, _) -> hangUp(connection, "the end of the session was not decided: " + reason)));
    }

    // ---- writes -------------------------------------------------------------------------------------------

    private void change(Connection connection) {
        List<List<TreeOperation>> transactions = new ArrayList<>();
        List<AuthId> client = connection.client;
        int bytes = 0;
        for (Asked next = connection.queue.peek(); next != null; next = connection.queue.peek()) {
            boolean fits = transactions.isEmpty()
                    || transactions.size() < TRANSACTIONS_MAX && bytes + next.bytes() <= COMMAND_BYTES;
            if (!fits || !transactions.isEmpty() && !next.client().equals(client)
                    || !(next.request() instanceof TreeRequest.Change change)) {
                break;
            }
            client = next.client();
            transactions.add(change.operations());
            bytes += next.bytes();
            connection.queue.remove();
        }
        connection.writes.propose(client, transactions);
    }

    // ---- events -------------------------------------------------------------------------------------------

    /** Passes on what a command did, in order; then goes on with the requests that waited for it. */
    void applied(Applied applied) {
        if (connections.isEmpty()) {
            return;
        }
        Connection served = null;
        List<Connection> closed = new ArrayList<>();
        for (StateEvent event : applied.events()) {
            switch (event) {
                case TreeEvent change -> {
                    firing = change.revision();
                    watches.fire(change, this);
                }
                case TreeAnswered answered -> served = answered(answered);
                case StateEvent.SessionEnded ended -> {
                    Connection connection = bySession.get(ended.session());
                    if (connection != null && connection.closes) {
                        closed.add(connection);
                    }
                }
                default -> {}
            }
        }
        // The nodes of a session are deleted after it has ended, and its client may watch them.
        for (Connection connection : closed) {
            answer(connection, TreeAnswer.Nothing.OK);
            hangUp(connection, "the client closed its session");
        }
        if (served != null) {
            for (Asked next : served.writes.takeFollowers()) {
                if (isCurrent(served)) {
                    carryOut(served, next);
                }
            }
            run(served);
        }
    }

    private @Nullable Connection answered(TreeAnswered event) {
        Connection connection = bySession.get(event.session());
        if (connection == null || !isCurrent(connection)) {
            return null; // it is muted, or will be hung up in this step
        }
        TreeOutcome outcome = connection.writes.answer(event);
        if (outcome == null) {
            return null;
        }
        send(connection,
                new TreeOutput.Answered(connection.id, event.revision(), new TreeAnswer.Changed(outcome)));
        return connection;
    }

    @Override
    public void fired(long id, Change change, String path, List<Acl> acl) {
        Connection connection = connections.get(id);
        boolean mayKnow =
                acl.isEmpty() || connection != null && Acls.permits(acl, Acl.READ, connection.client);
        if (connection != null && mayKnow && (connection.closes || isCurrent(connection))) {
            send(connection, new TreeOutput.Notified(id, firing, change, path));
        }
    }
}
