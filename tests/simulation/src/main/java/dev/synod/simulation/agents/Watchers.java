package dev.synod.simulation.agents;

import dev.synod.simulation.check.WatchStream;
import dev.synod.simulation.check.WatchStream.Change;
import dev.synod.state.StateEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applications that only watch, so that agents share and continue their watches. Each watch must get every
 * change of the chosen log once and in order, and must reach the end of the log after the faults.
 */
final class Watchers {
    private static final int WATCHERS = 6;
    private static final long STEP_MILLIS = 200;
    /** The chance that a watcher begins another watch in a step. */
    private static final double RESTART_CHANCE = 0.02;

    private final Pods pods;
    private final PromiseOracle oracle;
    private final TreeMap<Long, List<Change>> truth = new TreeMap<>();
    private final List<Watcher> watchers = new ArrayList<>();
    /** The revision that all watches must reach; -1 during the faults. */
    private long goal = -1;

    Watchers(Pods pods, PromiseOracle oracle) {
        this.pods = pods;
        this.oracle = oracle;
        oracle.onEvent(event -> {
            if (event instanceof StateEvent.OfValue value) {
                truth.computeIfAbsent(value.revision(), _ -> new ArrayList<>()).add(change(value));
            }
        });
        for (int i = 0; i < WATCHERS; i++) {
            watchers.add(new Watcher(pods.newPod("watcher")));
        }
        pods.after(STEP_MILLIS, this::step);
    }

    private static Change change(StateEvent.OfValue event) {
        return new Change(event.revision(), event.key(),
                event instanceof StateEvent.ValuePut put ? "version " + put.value().version() : "deleted");
    }

    private void step() {
        watchers.forEach(Watcher::step);
        pods.after(STEP_MILLIS, this::step);
    }

    /** Null when all watches have caught up. */
    @Nullable
    String unfinished() {
        goal = goal < 0 ? oracle.state().revision() : goal;
        return watchers.stream().filter(watcher -> watcher.position < goal).findFirst()
                .map(watcher -> "the watch of " + watcher.pod + " has not reached revision " + goal)
                .orElse(null);
    }

    private final class Watcher {
        final Pod pod;
        @Nullable Watch watch;
        /** The last revision that any of its watches has reported. */
        long position = -1;

        Watcher(Pod pod) {
            this.pod = pod;
        }

        void step() {
            if (watch != null) {
                watch.check();
                if (watch.socket.isOpen() && watch.socket.peer().host().isAlive()
                        && (pods.outside().isHealed() || !pods.random().chance(RESTART_CHANCE))) {
                    return;
                }
                watch.socket.close();
            }
            // A start may be in the deleted history, or in the future.
            long start = pods.outside().isHealed() || pods.random().chance(0.4)
                    ? 0
                    : Math.max(1, oracle.state().revision() + pods.random().between(-12, 4));
            watch = new Watch(this, pods.random().chance(0.8) ? PromiseOracle.NAME : JobOracle.KEY, start);
        }
    }

    /** One call of a watcher, on a connection of its own. */
    private final class Watch {
        final Watcher watcher;
        final Socket socket;
        final WatchStream stream;
        final ArrayDeque<Frame.KeyChange> unchecked = new ArrayDeque<>();

        Watch(Watcher watcher, String key, long start) {
            this.watcher = watcher;
            this.socket = pods.connectReliably(watcher.pod, pods.any(pods.servingAgents()));
            this.stream =
                    new WatchStream("the watch of " + watcher.pod + " from " + start, truth, key::equals,
                            start);
            socket.receiveBy(frame -> {
                if (frame instanceof Frame.KeyChange message) {
                    unchecked.add(message);
                    check();
                } else {
                    socket.close();
                }
            });
            socket.send(new Frame.WatchKey(1, key, start, false));
        }

        /** A message may have to wait: the oracle does not see a step in which a member has crashed. */
        void check() {
            while (!unchecked.isEmpty() && unchecked.element().revision() <= oracle.state().revision()) {
                Frame.KeyChange message = unchecked.remove();
                if (message.isFirst()) {
                    stream.started(message.revision());
                } else if (message.isBookmark()) {
                    stream.bookmark(message.revision());
                } else {
                    stream.changes(message.revision(),
                            message.events().stream().map(event -> change((StateEvent.OfValue) event))
                                    .toList());
                }
                watcher.position = message.revision();
            }
        }
    }
}
