package dev.synod.claim;

import java.util.ArrayDeque;

/** Handles one event of a claim at a time, because its owner and its calls may answer before they return. */
public final class EventQueue {
    /** The event that is being handled, and those that arrived meanwhile. */
    private final ArrayDeque<Runnable> events = new ArrayDeque<>(2);
    private final Runnable afterEach;
    private boolean isStopped;

    /** Creates a queue that only handles the events. */
    public EventQueue() {
        this(() -> {});
    }

    /** Creates a queue that runs {@code afterEach} as the last part of each event, unless it is stopped. */
    EventQueue(Runnable afterEach) {
        this.afterEach = afterEach;
    }

    /** Handles an event now, or else after the current one and those that wait. */
    public void handle(Runnable event) {
        events.add(event);
        if (hasWaiting()) {
            return;
        }
        try {
            for (; !events.isEmpty() && !isStopped; events.remove()) {
                events.element().run();
                if (!isStopped) {
                    afterEach.run();
                }
            }
        } finally {
            events.clear();
        }
    }

    /** Ignores all further events. */
    public void stop() {
        isStopped = true;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Whether another event follows the one that is being handled. */
    boolean hasWaiting() {
        return events.size() > 1;
    }
}
