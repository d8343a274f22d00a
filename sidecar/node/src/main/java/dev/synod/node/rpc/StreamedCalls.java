package dev.synod.node.rpc;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/** The open calls of all {@link CallStream}s of one connection. Used on the event loop. */
final class StreamedCalls {
    /** Streams that read nothing until a call ends. */
    private final SequencedSet<Runnable> waiting = new LinkedHashSet<>();
    private final int callsMax;
    private int open;

    StreamedCalls(int callsMax) {
        this.callsMax = callsMax;
    }

    /**
     * Returns whether a stream may read its next call. If not, {@code again} runs when a call of the
     * connection has ended.
     */
    boolean mayRead(Runnable again) {
        if (open < callsMax) {
            return true;
        }
        waiting.add(again);
        return false;
    }

    void begins() {
        open++;
    }

    /**
     * Wakes all waiting streams while more calls are allowed, because some of them may get no further calls.
     * A stream that reaches the limit waits behind the others the next time.
     */
    void ends() {
        open--;
        for (int i = waiting.size(); i > 0 && open < callsMax && !waiting.isEmpty(); i--) {
            waiting.removeFirst().run();
        }
    }

    /** The stream has ended. */
    void forget(Runnable again) {
        waiting.remove(again);
    }
}
