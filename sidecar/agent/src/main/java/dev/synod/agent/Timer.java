package dev.synod.agent;

import dev.synod.member.Deadlines;
import org.jspecify.annotations.Nullable;

/** Runs an action at the time that was set last. */
final class Timer {
    private final Deadlines<Runnable> deadlines;
    private final Runnable action;
    private Deadlines.@Nullable Key key;

    Timer(Deadlines<Runnable> deadlines, Runnable action) {
        this.deadlines = deadlines;
        this.action = action;
    }

    void set(long atNanos) {
        clear();
        key = deadlines.add(atNanos, action);
    }

    void clear() {
        if (key != null) {
            deadlines.remove(key);
            key = null;
        }
    }
}
