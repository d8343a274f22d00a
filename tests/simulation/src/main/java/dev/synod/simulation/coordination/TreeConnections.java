package dev.synod.simulation.coordination;

import dev.synod.bytes.SeededRandom;
import dev.synod.member.Answer;
import dev.synod.member.Consistency;
import dev.synod.member.Member;
import dev.synod.member.MemberEvent;
import dev.synod.member.tree.TreeAnswer;
import dev.synod.member.tree.TreeInput;
import dev.synod.member.tree.TreeOutput;
import dev.synod.member.tree.TreeRequest;
import dev.synod.simulation.check.Violation;
import dev.synod.simulation.coordination.Applications.Given;
import dev.synod.simulation.port.Knob;
import dev.synod.simulation.port.Knobs;
import dev.synod.simulation.port.Machine;
import dev.synod.simulation.reference.RandomImport;
import dev.synod.state.Reply;
import dev.synod.state.tree.Tree;
import dev.synod.state.tree.TreeCommand;
import dev.synod.state.tree.TreeNode;
import dev.synod.state.tree.TreeOperation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections of clients of the tree to the sidecar of one machine. Like the port for clients of
 * ZooKeeper, it attaches the session, waits until the member has seen what the client has seen, and then
 * passes on requests and answers.
 */
final class TreeConnections {
    private static final int REQUEST_BYTES = 60;
    private static final double ADMINISTRATES = 0.03;
    /** Some time in 2023. */
    private static final long MILLISECOND_NANOS = 1_000_000;

    /** A request of a client that wants to connect. */
    private static final class Caller {
        final long app;
        final long number;
        final Ask ask;
        /** Whether it has stopped waiting. */
        boolean gone;
        Reply.@Nullable Attached attached;
        long sinceRevision;

        Caller(long app, long number, Ask ask) {
            this.app = app;
            this.number = number;
            this.ask = ask;
        }
    }

    private static final class Connection {
        final long id;
        final long app;
        final AttachedSession session;
        final TreeConversation conversation;
        /** For each request: the name of the lock that its answer is about, or empty. */
        final List<String> locks = new ArrayList<>();
        /** The last request to give up a lock, by lock. */
        final TreeMap<String, Integer> released = new TreeMap<>();
        /** The output that waits while the member holds it. */
        final ArrayDeque<TreeOutput> unsent = new ArrayDeque<>();
        final long ttlNanos;
        boolean isHeld;
        int answers;
        /** When it was last answered, or asked while it waited for nothing. */
        long progressNanos;

        Connection(long id, long app, AttachedSession session, TreeConversation conversation,
                long ttlNanos) {
            this.ttlNanos = ttlNanos;
            this.id = id;
            this.app = app;
            this.session = session;
            this.conversation = conversation;
        }
    }

    private final Machine machine;
    private final Knobs knobs;
    private final CoordinationMember owner;
    private final Consumer<Given> given;
    private final TreeMap<Long, Caller> callers = new TreeMap<>();
    private final TreeMap<Long, Connection> byId = new TreeMap<>();
    private final TreeMap<Long, Connection> byApp = new TreeMap<>();
    private final List<TreeConversation> begun = new ArrayList<>();
    /** The last import that was submitted here. */
    private TreeCommand.@Nullable ImportTree imported;

    /** @param given receives the locks that applications give up */
    TreeConnections(Machine machine, Knobs knobs, CoordinationMember owner, Consumer<Given> given) {
        this.machine = machine;
        this.knobs = knobs;
        this.owner = owner;
        this.given = given;
    }

    /** The conversations that have begun since the last call. */
    List<TreeConversation> takeBegun() {
        List<TreeConversation> taken = List.copyOf(begun);
        begun.clear();
        return taken;
    }

    /** Adds the sessions of open connections. */
    void addSessionsTo(Collection<AttachedSession> sessions) {
        byId.values().forEach(connection -> sessions.add(connection.session));
    }

    boolean isEmpty() {
        return byId.isEmpty();
    }

    // ---- connecting ---------------------------------------------------------------------------------------

    void asked(long app, long number, Ask ask) {
        for (Caller caller : callers.values()) {
            if (caller.app == app && caller.number == number && !caller.gone) {
                return; // a repetition; the answer will come
            }
            caller.gone |= caller.app == app;
        }
        administrate();
        Connection connection = byApp.get(app);
        if (ask.watch() == 0) {
            if (connection != null && machine.random().chance(0.5)) {
                hangUp(connection); // otherwise the member finds out by itself
            }
            connect(new Caller(app, number, ask));
        } else if (connection != null && connection.id == ask.watch()) {
            if (ask.number() <= connection.conversation.asked.size()) {
                pass(connection, ask);
            } else {
                hangUp(connection); // earlier requests were lost with their connection
            }
            reply(app, number, heard(connection, ask));
        } else if (ask.home() != null && !ask.home().equals(owner.self()) && machine.random().chance(0.5)) {
            reply(app, number, Told.of(Told.Status.ELSEWHERE, ask.home()));
        } else {
            reply(app, number, told(0, 1, ""));
        }
    }

    private void connect(Caller caller) {
        machine.count(caller.ask.session() == 0 ? "tree session opened" : "tree session attached");
        var command = caller.ask.session() == 0
                ? AppCommands.openTree(caller.ask)
                : AppCommands.attach(caller.ask);
        long id = owner.newId();
        callers.put(id, caller);
        owner.happened(owner.timeOfDay());
        owner.happened(new MemberEvent.Attach(id, command, timeout()));
    }

    private long timeout() {
        return knobs.get(Knob.CLIENT_TIMEOUT);
    }

    /** Returns whether the answer was for a client of the tree. */
    boolean answered(long id, Answer answer) {
        Caller caller = callers.remove(id);
        if (caller == null) {
            return false;
        }
        switch (answer) {
            case Answer.Replied(long revision, Reply.Attached attached) -> {
                caller.attached = attached;
                caller.sinceRevision = Math.max(revision, caller.ask.number());
                long read = owner.newId();
                callers.put(read, caller);
                owner.happened(new MemberEvent.Read(read, new Consistency.AtLeast(caller.sinceRevision),
                        timeout()));
            }
            case Answer.MayRead read -> begin(caller);
            case Answer.Failed failed -> {
                leave(caller);
                replyTo(caller, Looks.failed(failed, owner.self(), 0));
            }
            default -> replyTo(caller, told(0, 0, "")); // the session has ended
        }
        return true;
    }

    private void leave(Caller caller) {
        Reply.Attached attached = caller.attached;
        if (attached != null) {
            owner.detachAfterTtl(attached);
        }
    }

    private void begin(Caller caller) {
        Reply.Attached attached = caller.attached;
        if (attached == null || caller.gone) {
            leave(caller);
            return;
        }
        TreeConversation conversation = new TreeConversation(attached.session(), attached.attachGeneration(),
                caller.sinceRevision);
        begun.add(conversation);
        Connection connection = new Connection(machine.random().nextLong() >>> 4, caller.app,
                new AttachedSession(attached, caller.app, caller.sinceRevision, machine.nowNanos()),
                conversation, attached.ttlMillis() * MILLISECOND_NANOS);
        byId.put(connection.id, connection);
        byApp.put(connection.app, connection);
        owner.happened(new TreeInput.Connected(connection.id, attached.session(),
                attached.attachGeneration(), attached.ttlMillis() * MILLISECOND_NANOS));
        replyTo(caller, told(connection.id, attached.session(), ""));
    }

    private void replyTo(Caller caller, Told told) {
        if (!caller.gone) {
            reply(caller.app, caller.number, told);
        }
    }

    private void reply(long app, long number, Told told) {
        machine.reply(app, number, told.encode());
    }

    private Told told(long connection, long from, String text) {
        return Told.ofTree(owner.self(), connection, from, text);
    }

    // ---- administrators -----------------------------------------------------------------------------------

    /**
     * Sometimes imports nodes, or repeats an earlier import, or deletes containers without children, which a
     * leader does only once a minute.
     */
    private void administrate() {
        SeededRandom random = machine.random();
        Member member = owner.member();
        if (member == null || !random.chance(ADMINISTRATES)) {
            return;
        }
        if (random.chance(0.5)) {
            if (imported == null || random.chance(0.7)) {
                imported = new TreeCommand.ImportTree(
                        RandomImport.next(random, member.state().revision(), Tree.of(member.state())));
            }
            submit(imported);
            return;
        }
        for (TreeNode node : Tree.of(member.state()).prunable()) {
            submit(new TreeCommand.PruneTree(node.path(), node.lastChange()));
        }
    }

    /** Nobody waits for the answer. */
    private void submit(TreeCommand command) {
        machine.count("tree " + command.getClass().getSimpleName());
        owner.happened(new MemberEvent.Submit(owner.newId(), command.asCommand(), timeout()));
    }

    // ---- requests -----------------------------------------------------------------------------------------

    /** Passes on the requests that have not come before. */
    private void pass(Connection connection, Ask ask) {
        connection.session.heardNanos = machine.nowNanos();
        List<String> lines = TreeScript.lines(ask.value());
        List<MemberEvent> events = new ArrayList<>();
        int known = Math.toIntExact(connection.conversation.asked.size() - ask.number());
        for (String line : lines.subList(Math.min(known, lines.size()), lines.size())) {
            List<String> words = TreeScript.words(line, " ");
            boolean competes = words.getFirst().equals("list") && words.size() > 3;
            connection.locks.add(competes ? words.get(1) : "");
            TreeRequest request = TreeScript.request(line);
            release(connection, request);
            if (connection.answers == connection.conversation.asked.size()) {
                connection.progressNanos = machine.nowNanos();
            }
            connection.conversation.asked.add(request);
            events.add(new TreeInput.Asked(connection.id, List.of(), request, REQUEST_BYTES));
        }
        owner.happened(events);
    }

    /** An application does not rely on its lock any more when it asks to delete its node. */
    private void release(Connection connection, TreeRequest request) {
        if (request instanceof TreeRequest.CloseSession) {
            given.accept(new Given(connection.session.id, ""));
            connection.session.holdings.clear();
            connection.locks.replaceAll(lock -> "");
        }
        if (!(request instanceof TreeRequest.Change change)
                || !(change.operations().getFirst() instanceof TreeOperation.Delete delete)) {
            return;
        }
        int slash = delete.path().lastIndexOf('/');
        if (delete.path().startsWith(TreeApp.prefix(connection.session.id), slash + 1)) {
            String lock = delete.path().substring(0, slash);
            connection.released.put(lock, connection.locks.size());
            connection.session.holdings.remove(lock);
            given.accept(new Given(connection.session.id, lock));
        }
    }

    private Told heard(Connection connection, Ask ask) {
        List<TreeOutput> output = connection.conversation.output;
        List<String> lines = new ArrayList<>();
        for (int i = Math.toIntExact(ask.heard()); i < output.size(); i++) {
            lines.add(TreeScript.text(output.get(i)));
        }
        return connection.conversation.isOpen() || !lines.isEmpty()
                ? told(connection.id, ask.heard(), String.join("\n", lines))
                : told(0, 1, "");
    }

    // ---- answers ------------------------------------------------------------------------------------------

    void heard(TreeOutput output) {
        Connection connection = byId.get(output.connection());
        if (connection == null) {
            return;
        }
        machine.count("tree " + output.getClass().getSimpleName());
        switch (output) {
            case TreeOutput.Held held -> connection.isHeld = held.isHeld();
            case TreeOutput.Control other -> {}
            case TreeOutput.HungUp hungUp -> {
                connection.unsent.clear();
                connection.conversation.output.add(output);
                forget(connection);
            }
            default -> connection.unsent.add(output);
        }
        while (!connection.isHeld && !connection.unsent.isEmpty()) {
            send(connection, connection.unsent.remove());
        }
    }

    private void send(Connection connection, TreeOutput output) {
        checkTrust(connection);
        connection.conversation.output.add(output);
        if (output instanceof TreeOutput.Answered answered) {
            connection.progressNanos = machine.nowNanos();
            competed(connection, answered.answer());
        }
    }

    /** A client of ZooKeeper trusts its session for two thirds of the timeout after anything it receives. */
    private void checkTrust(Connection connection) {
        Member member = owner.member();
        if (member == null || member.sessionStatus(connection.session.id) == null) {
            return; // the session has ended or moved later in the same step
        }
        var session = member.state().session(connection.session.id);
        if (session != null && session.attachGeneration() > connection.session.generation) {
            return; // it was attached here again later in the same step, which began a new guarantee
        }
        long guaranteed = member.guaranteedForNanos(connection.session.id, machine.nowNanos());
        if (guaranteed < connection.ttlNanos * 2 / 3
                && !connection.conversation.asked.contains(new TreeRequest.CloseSession())) {
            throw new Violation("tree-trust",
                    "%s was sent output although its session was guaranteed only for %s ns"
                            .formatted(connection.conversation, guaranteed));
        }
    }

    private void forget(Connection connection) {
        byId.remove(connection.id);
        connection.session.holdings.clear();
    }

    /** The owner of the lowest node has the lock. */
    private void competed(Connection connection, TreeAnswer answer) {
        int request = connection.answers++;
        String lock = connection.locks.get(request);
        if (lock.isEmpty() || request < connection.released.getOrDefault(lock, 0)) {
            return;
        }
        String lowest = answer instanceof TreeAnswer.OfChildren found
                ? TreeScript.lowest(found.names())
                : "";
        if (lowest.startsWith(TreeApp.prefix(connection.session.id))) {
            machine.count("tree lock");
            connection.session.holdings.put(lock,
                    new AttachedSession.Holding(1 + TreeScript.number(lowest), 1));
        } else {
            connection.session.holdings.remove(lock);
        }
    }

    /** Since when an open connection waits for its next answer; {@link Long#MAX_VALUE} when none does. */
    long waitsSinceNanos() {
        long since = Long.MAX_VALUE;
        for (Connection connection : byId.values()) {
            if (connection.answers < connection.conversation.asked.size()) {
                since = Math.min(since, connection.progressNanos);
            }
        }
        return since;
    }

    // ---- time ---------------------------------------------------------------------------------------------

    /** Closes the connections of applications that were silent for too long. */
    void tick() {
        long before = machine.nowNanos() - knobs.get(Knob.APP_SILENCE);
        for (Connection connection : List.copyOf(byId.values())) {
            if (connection.session.heardNanos <= before) {
                hangUp(connection);
            }
        }
    }

    private void hangUp(Connection connection) {
        if (byId.containsKey(connection.id)) {
            forget(connection);
            connection.conversation.left = true;
            owner.happened(new TreeInput.Disconnected(connection.id, Long.MAX_VALUE));
        }
    }

    long nextDeadlineNanos() {
        long next = Long.MAX_VALUE;
        for (Connection connection : byId.values()) {
            next = Math.min(next, connection.session.heardNanos + knobs.get(Knob.APP_SILENCE));
        }
        return next;
    }
}
