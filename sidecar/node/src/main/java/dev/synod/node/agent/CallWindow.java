package dev.synod.node.agent;

import dev.synod.agent.AgentCore;
import dev.synod.node.core.SharedLimit;
import dev.synod.node.rpc.Uncaught;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;

/**
 * Limits the short calls that are on their way to the member. A member reads its connections in turns, but
 * the calls of one connection in their order. Without this limit, heartbeats and the calls of other
 * applications would wait behind all calls of one that floods the agent. Further calls wait here, and their
 * applications take turns. An application with few calls need not wait for one that fills the window, whose
 * calls may last long. Call it on the event loop.
 */
final class CallWindow {
    static final int CALLS_MAX = AgentCore.CALLS_MAX;

    /** Limits the search for an application that may pass a full window. */
    private static final int TRIED_MAX = 16;

    private record Call(SharedLimit.Use place, Runnable start) {}

    /** By application, in the order of their turns. No set is empty. */
    private final LinkedHashMap<Long, SequencedSet<Call>> waiting = new LinkedHashMap<>();
    private final SharedLimit running = new SharedLimit(CALLS_MAX);
    private final IntSupplier callsMax;
    private boolean starting;

    /** @param callsMax the current limit, from 1 to {@link #CALLS_MAX} */
    CallWindow(IntSupplier callsMax) {
        this.callsMax = callsMax;
    }

    /**
     * Starts a call now or later.
     *
     * @param ended completes when the call has ended. If that happens before its turn, it never starts
     */
    void enter(long application, CompletableFuture<?> ended, Runnable start) {
        var call = new Call(running.use(List.of(application), null), start);
        waiting.computeIfAbsent(application, none -> new LinkedHashSet<>()).add(call);
        Uncaught.then(ended, result -> leave(application, call));
        startNext(application);
    }

    /** Whether calls of an application wait for their turn. */
    boolean delays(long application) {
        return waiting.containsKey(application);
    }

    private void leave(long application, Call call) {
        SequencedSet<Call> own = waiting.get(application);
        if (own == null || !own.remove(call)) {
            call.place.release();
            startNext(application);
        } else if (own.isEmpty()) {
            waiting.remove(application);
        }
    }

    /** @param application has got another call, or has one fewer running */
    private void startNext(long application) {
        if (starting) {
            return; // a call has ended while it started
        }
        starting = true;
        running.resize(callsMax.getAsInt());
        try {
            boolean started = true;
            while (started && !waiting.isEmpty()) {
                started = start(waiting.firstEntry().getKey()) || start(application)
                        || waiting.keySet().stream().limit(TRIED_MAX).toList().stream().anyMatch(this::start);
            }
        } finally {
            starting = false;
        }
    }

    /** Starts the next call of an application, if there is one and it gets a place. */
    private boolean start(long application) {
        SequencedSet<Call> own = waiting.get(application);
        if (own == null || !own.getFirst().place.take(1)) {
            return false;
        }
        Call next = own.removeFirst();
        waiting.remove(application);
        if (!own.isEmpty()) {
            waiting.put(application, own);
        }
        next.start.run();
        return true;
    }
}
