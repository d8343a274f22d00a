package dev.synod.node.agent;

import dev.synod.node.rpc.Uncaught;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the short calls that are on their way to the member. A member reads its connections in turns, but
 * the calls of one connection in their order. Without this limit, heartbeats and the calls of other
 * applications would wait behind all calls of one that floods the agent. Further calls wait here, and their
 * applications take turns. Call it on the event loop.
 */
final class CallWindow {
    /** Enough for 25,000 calls a second that take 5 ms each. */
    static final int CALLS_MAX = 128;

    private record Call(CompletableFuture<?> ended, Runnable start) {}

    /** By application, in the order of their turns. No set is empty. */
    private final LinkedHashMap<Long, SequencedSet<Call>> waiting = new LinkedHashMap<>();
    private int running;
    private boolean starting;

    /**
     * Starts a call now or later.
     *
     * @param ended completes when the call has ended. If that happens before its turn, it never starts
     */
    void enter(long application, CompletableFuture<?> ended, Runnable start) {
        var call = new Call(ended, start);
        waiting.computeIfAbsent(application, none -> new LinkedHashSet<>()).add(call);
        Uncaught.then(ended, result -> leave(application, call));
        startNext();
    }

    private void leave(long application, Call call) {
        SequencedSet<Call> own = waiting.get(application);
        if (own == null || !own.remove(call)) {
            running--;
            startNext();
        } else if (own.isEmpty()) {
            waiting.remove(application);
        }
    }

    private void startNext() {
        if (starting) {
            return; // a call has ended while it started
        }
        starting = true;
        try {
            while (running < CALLS_MAX && !waiting.isEmpty()) {
                Map.Entry<Long, SequencedSet<Call>> turn = waiting.pollFirstEntry();
                Call next = turn.getValue().removeFirst();
                if (!turn.getValue().isEmpty()) {
                    waiting.put(turn.getKey(), turn.getValue());
                }
                running++;
                next.start.run();
            }
        } finally {
            starting = false;
        }
    }
}
