package dev.synod.simulation.coordination;

import dev.synod.paxos.Entry;
import dev.synod.paxos.Payload;
import dev.synod.simulation.check.ChosenLog;
import dev.synod.simulation.check.ExactlyOnce;
import dev.synod.simulation.check.ViewStream;
import dev.synod.simulation.check.WatchStream.Change;
import dev.synod.simulation.reference.Comparison;
import dev.synod.state.Applied;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.CommandCodec;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import dev.synod.state.StateEvent;
import dev.synod.state.StateMachine;
import dev.synod.state.registry.StoreRegistry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The decided log, applied to a state machine that is the same as in the members, including planted bugs,
 * with the result of each entry. {@link Comparison} checks that the results are correct.
 */
final class Replayed {
    /** A command of a session's request at the index where it was decided, first or repeated. */
    record Occurrence(long index, Command.OfClient command, long revision, Reply reply) {}

    /** A grant of a lock or a leadership. */
    record Grant(long index, String name, Claimant claimant, long token) {}

    /** The end of a grant. */
    record Loss(long index, String name, Claimant claimant) {}

    /** A changed key, with the tag of its value, or deleted. */
    record Put(long index, long revision, String key, String tag) {}

    private final StateMachine state;
    private final Comparison reference;
    private final Map<Request, List<Occurrence>> byRequest = new HashMap<>();
    private final Map<Long, Long> opened = new HashMap<>();
    private final Map<Long, Long> ended = new HashMap<>();
    private final List<Grant> grants = new ArrayList<>();
    private final List<Loss> losses = new ArrayList<>();
    private final List<Put> puts = new ArrayList<>();
    private final TreeMap<Long, List<Change>> changes = new TreeMap<>();
    /** The changes of each lock and election. */
    private final Map<String, List<ViewStream.Step>> steps = new HashMap<>();

    private final TreeLog tree = new TreeLog();
    private final ExactlyOnce once = new ExactlyOnce();

    Replayed(UUID cluster) {
        state = Release.emptyState(cluster);
        reference = new Comparison(cluster, state);
    }

    /**
     * Applies the log.
     *
     * @param after called with each index after its entry was applied
     */
    void apply(ChosenLog chosen, LongConsumer after) {
        after.accept(0);
        for (long index = 1; index <= chosen.last(); index++) {
            Entry entry = chosen.entry(index);
            if (entry.payload() instanceof Payload.Command command) {
                Applied applied = state.apply(index, command.body());
                if (CommandCodec.decode(command.body(), StoreRegistry.ALL) instanceof Command decoded) {
                    reference.applied(decoded, applied);
                    note(index, decoded, applied);
                }
            } else {
                state.apply(entry);
                reference.passed(entry.payload());
            }
            after.accept(index);
        }
        reference.everything();
    }

    private void note(long index, Command command, Applied applied) {
        if (command instanceof Command.OfClient ofClient && ofClient.request().isRemembered()) {
            Request key = key(ofClient.request());
            byRequest.computeIfAbsent(key, any -> new ArrayList<>(1))
                    .add(new Occurrence(index, ofClient, applied.revision(), applied.reply()));
        }
        for (StateEvent event : applied.events()) {
            switch (event) {
                case StateEvent.SessionAttached e -> opened.putIfAbsent(e.session(), index);
                case StateEvent.SessionEnded e -> ended.put(e.session(), index);
                case StateEvent.LockGranted e -> grants.add(new Grant(index, e.name(), e.holder().claimant(),
                        e.holder().token()));
                case StateEvent.LeaderElected e ->
                        grants.add(new Grant(index, e.name(), e.leader().claimant(),
                                e.leader().token()));
                case StateEvent.LockLeft e -> left(index, e.name(), e.claimant(), e.token());
                case StateEvent.ElectionLeft e -> left(index, e.name(), e.claimant(), e.token());
                case StateEvent.ValuePut e -> put(index, e, AppCommands.text(e.value().value()));
                case StateEvent.ValueDeleted e -> puts.add(new Put(index, e.revision(), e.key(), ""));
                default -> {}
            }
        }
        tree.note(command, applied.events());
        noteSteps(index, applied);
        List<Change> changed = Listening.changes(applied.events());
        if (!changed.isEmpty()) {
            changes.put(changed.getFirst().revision(), changed);
        }
    }

    private void noteSteps(long index, Applied applied) {
        TreeMap<String, List<String>> events = new TreeMap<>();
        for (StateEvent event : applied.events()) {
            String name = event instanceof StateEvent.OfLock lock
                    ? lock.name()
                    : event instanceof StateEvent.OfElection election ? election.name() : null;
            if (name != null) {
                events.computeIfAbsent(name, any -> new ArrayList<>(2)).add(event.toString());
            }
        }
        events.forEach((name, told) -> steps.computeIfAbsent(name, any -> new ArrayList<>())
                .add(new ViewStream.Step(index, applied.revision(), told, view(state, name))));
    }

    private static Object view(StateMachine state, String name) {
        return name.startsWith(AppCommands.LOCK) ? state.lock(name) : state.election(name);
    }

    private void put(long index, StateEvent.ValuePut event, String tag) {
        once.effect(tag + " on " + event.key(), index);
        puts.add(new Put(index, event.revision(), event.key(), tag));
    }

    private void left(long index, String name, Claimant claimant, long token) {
        if (token != 0) {
            losses.add(new Loss(index, name, claimant));
        }
    }

    private static Request key(Request request) {
        return new Request(request.session(), request.id(), 0);
    }

    /** The current state. */
    StateMachine state() {
        return state;
    }

    /** What happened to the tree. */
    TreeLog tree() {
        return tree;
    }

    /** Where a request was decided; empty if it was not. */
    List<Occurrence> of(Request request) {
        return byRequest.getOrDefault(key(request), List.of());
    }

    /** All decided requests of sessions. */
    Iterable<Map.Entry<Request, List<Occurrence>>> requests() {
        return byRequest.entrySet();
    }

    /** The ids of all sessions that ever existed. */
    Set<Long> sessionsOpened() {
        return opened.keySet();
    }

    /** Where a session was opened; null if it never was. */
    @Nullable
    Long opened(long session) {
        return opened.get(session);
    }

    /** Where a session ended; null if it has not. */
    @Nullable
    Long ended(long session) {
        return ended.get(session);
    }

    /** The grant with this token; null if there is none. */
    @Nullable
    Grant grant(String name, Claimant claimant, long token) {
        for (Grant grant : grants) {
            if (grant.token() == token && grant.name().equals(name) && grant.claimant().equals(claimant)) {
                return grant;
            }
        }
        return null;
    }

    /** All in the order of the log. */
    List<Grant> grants() {
        return grants;
    }

    /** All in the order of the log. */
    List<Loss> losses() {
        return losses;
    }

    /** All in the order of the log. */
    List<Put> puts() {
        return puts;
    }

    /** The history of a lock or an election, in the order of the log. */
    List<ViewStream.Step> steps(String name) {
        return steps.getOrDefault(name, List.of());
    }

    /** The text of an unused lock or election. */
    String unused(String name) {
        return view(Release.emptyState(state.clusterId()), name).toString();
    }

    /** All changes of values, by revision. */
    NavigableMap<Long, List<Change>> changes() {
        return changes;
    }
}
