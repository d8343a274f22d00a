package dev.synod.job;

import java.util.ArrayDeque;

/** Handles one event of a claim at a time, because its owner and its calls may answer before they return. */
final class EventQueue {
    /** The event that is being handled, and those that arrived meanwhile. */
    private final ArrayDeque<Runnable> events = new ArrayDeque<>(2);
    private boolean isStopped;

    void handle(Runnable event) {
        events.add(event);
        if (events.size() > 1) {
            return;
        }
        try {
            for (; !events.isEmpty() && !isStopped; events.remove()) {
                events.element().run();
            }
        } finally {
            events.clear();
        }
    }

    /** Ignores all further events. */
    void stop() {
        isStopped = true;
    }
}
