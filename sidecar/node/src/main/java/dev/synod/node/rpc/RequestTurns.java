package dev.synod.node.rpc;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a large request may arrive. A turn reserves the memory for the whole request, so a request
 * that has begun never waits for another one.
 *
 * <ul>
 *   <li>Names take turns, then the connections of a name, and then the applications of a connection.
 *   <li>A client gets a further turn only if that leaves room for the largest request of another client.
 *   <li>While another client waits, a turn ends if its sender is silent, or if it lasts too long.
 * </ul>
 *
 * <p>Call it on the event loop.
 */
final class RequestTurns {
    /** How long a turn may last. Checks are counted, because time also passes in a pause of this process. */
    static final int CHECKS_MAX = 20;
    /** How long its sender may be silent. */
    static final int SILENT_CHECKS_MAX = 4;

    private final long bytesMax;
    private final Consumer<Runnable> timer;
    private final Line waiting = new Line();
    private final SequencedSet<Turn> running = new LinkedHashSet<>();
    /** The number of running turns of each client that has some. */
    private final Map<List<Object>, Integer> clients = new HashMap<>();
    private long bytes;
    private boolean isCheckDue;

    /** The sender of one request. */
    interface Sender {
        /** Lets it send the rest. */
        void proceed();

        /** Whether its connection has sent anything since the last call of this method. */
        boolean wasHeard();

        /** Ends its call without an effect. */
        void refuse();
    }

    /** @param timer runs a task after the time between two checks */
    RequestTurns(long bytesMax, Consumer<Runnable> timer) {
        this.bytesMax = bytesMax;
        this.timer = timer;
    }

    /** The place of one request in the queue, and then its memory. */
    final class Turn {
        private final List<Object> client;
        private final int size;
        private final Sender sender;
        private boolean hasArrived;
        private int checks;
        private int silentChecks;

        private Turn(List<Object> client, int size, Sender sender) {
            this.client = client;
            this.size = size;
            this.sender = sender;
        }

        /** The request is being handled, so it can no longer be refused. */
        void arrived() {
            hasArrived = true;
            if (!running.contains(this)) {
                end();
            }
        }

        /** Leaves the queue, or returns the memory. A second call changes nothing. */
        void end() {
            if (running.remove(this)) {
                bytes -= size;
                clients.merge(client, -1, Integer::sum);
                clients.remove(client, 0);
            } else {
                waiting.remove(this, client, false);
            }
            serve();
        }

        private void check() {
            if (waiting.first(other -> !other.client.equals(client)) != null) {
                checks++;
                silentChecks = hasArrived || sender.wasHeard() ? 0 : silentChecks + 1;
            }
        }

        private boolean isOverdue() {
            return checks >= CHECKS_MAX || silentChecks >= SILENT_CHECKS_MAX;
        }

        private void takeAway() {
            if (!hasArrived) {
                sender.refuse();
            }
            end();
        }
    }

    /** Adds a request to the queue. Its sender may proceed before this returns. */
    Turn await(List<Object> client, int size, Sender sender) {
        var turn = new Turn(client, size, sender);
        waiting.add(turn, client);
        serve();
        return turn;
    }

    private void serve() {
        Turn next;
        while ((next = waiting.first(this::isEntitled)) != null
                && (bytes == 0 || bytes + next.size <= bytesMax)) {
            waiting.remove(next, next.client, true);
            running.add(next);
            clients.merge(next.client, 1, Integer::sum);
            bytes += next.size;
            next.sender.proceed();
        }
        if (!waiting.isEmpty() && !isCheckDue) {
            isCheckDue = true;
            timer.accept(this::check);
        }
    }

    private boolean isEntitled(Turn turn) {
        return !clients.containsKey(turn.client)
                || bytes + turn.size + ApiSettings.REQUEST_BYTES_MAX <= bytesMax;
    }

    private void check() {
        isCheckDue = false;
        running.forEach(Turn::check);
        List<Turn> overdue = running.stream().filter(Turn::isOverdue).toList();
        List<List<Object>> stalled =
                overdue.stream().filter(turn -> !turn.hasArrived).map(turn -> turn.client).toList();
        // The waiting requests of these clients come first, because they would get the memory and stall too.
        Stream.concat(waiting.all().filter(turn -> stalled.contains(turn.client)), overdue.stream()).toList()
                .forEach(Turn::takeAway);
        serve();
    }

    /** The waiting requests of the clients whose keys begin in the same way. No part is empty. */
    private static final class Line {
        private final LinkedHashMap<Object, Line> parts = new LinkedHashMap<>();
        private final SequencedSet<Turn> own = new LinkedHashSet<>();

        boolean isEmpty() {
            return parts.isEmpty() && own.isEmpty();
        }

        void add(Turn turn, List<Object> keys) {
            if (keys.isEmpty()) {
                own.add(turn);
            } else {
                parts.computeIfAbsent(keys.getFirst(), none -> new Line()).add(turn, rest(keys));
            }
        }

        void remove(Turn turn, List<Object> keys, boolean wasServed) {
            Line part = keys.isEmpty() ? null : parts.get(keys.getFirst());
            if (part == null) {
                own.remove(turn);
                return;
            }
            part.remove(turn, rest(keys), wasServed);
            if (part.isEmpty()) {
                parts.remove(keys.getFirst());
            } else if (wasServed) {
                parts.putLast(keys.getFirst(), part);
            }
        }

        private static List<Object> rest(List<Object> keys) {
            return keys.subList(1, keys.size());
        }

        /** The next request that meets a condition. Only the oldest one of each client is considered. */
        @Nullable
        Turn first(Predicate<Turn> condition) {
            for (Line part : parts.values()) {
                Turn first = part.first(condition);
                if (first != null) {
                    return first;
                }
            }
            return !own.isEmpty() && condition.test(own.getFirst()) ? own.getFirst() : null;
        }

        Stream<Turn> all() {
            return Stream.concat(own.stream(), parts.values().stream().flatMap(Line::all));
        }
    }
}
