package dev.synod.node.core;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Shares the time of the event loop between clients, for work whose size they choose: reads, messages of
 * watches, and the decisions of replicas. It decides only when work runs, and a delay is always allowed.
 *
 * <ol>
 *   <li>Work runs at once while nobody waits and the current slice of time is not used up.
 *   <li>Otherwise it waits. The loop reads its sockets and steps the member, and then a new slice begins.
 *   <li>The waiting client that has used the least time goes next. A client that begins to wait starts level
 *   with the others, so it can neither save up time nor fall behind a long queue.
 * </ol>
 *
 * <p>A client is a list of keys from coarse to fine, as in {@link SharedLimit}, so more connections or calls
 * do not give a team more time. Call it on the event loop.
 */
public final class Turns {
    /** A task is never interrupted, so the last one of a slice may exceed it. */
    static final long SLICE_NANOS = 2_000_000;

    private static final Comparator<Share> LEAST_USED =
            Comparator.<Share>comparingLong(share -> share.usedNanos)
                    .thenComparingLong(share -> share.number);

    private final LongSupplier clock;
    private final Executor nextStep;
    private final Share all = new Share(null, "");
    private long shares;
    private long spentNanos;
    private boolean isNextSlicePlanned;
    private boolean isRunning;

    /** The waiting clients whose keys begin in the same way. The key of a share without parts is a turn. */
    private final class Share {
        final @Nullable Share parent;
        final Object key;
        final long number = ++shares;
        final Map<Object, Share> parts = new HashMap<>(0);
        final TreeSet<Share> queue = new TreeSet<>(LEAST_USED);
        long usedNanos;
        /** The time that each part would have used if all had got the same. New parts start here. */
        long levelNanos;

        Share(@Nullable Share parent, Object key) {
            this.parent = parent;
            this.key = key;
            this.usedNanos = parent == null ? 0 : parent.levelNanos;
        }

        Share part(Object of) {
            Share part = parts.get(of);
            if (part == null) {
                part = new Share(this, of);
                parts.put(of, part);
                queue.add(part);
            }
            return part;
        }

        void charge(long nanos) {
            if (parent != null) {
                parent.queue.remove(this);
                usedNanos += nanos;
                parent.queue.add(this);
                parent.levelNanos += nanos / parent.queue.size();
                parent.charge(nanos);
            }
        }

        void removeIfEmpty() {
            if (parent != null && parts.isEmpty()) {
                parent.parts.remove(key);
                parent.queue.remove(this);
                parent.removeIfEmpty();
            }
        }
    }

    /**
     * @param clock monotonic time in nanoseconds
     * @param nextStep runs a task after the event loop has read its sockets
     */
    public Turns(LongSupplier clock, Executor nextStep) {
        this.clock = clock;
        this.nextStep = nextStep;
    }

    /** Returns a place for the work of one call or hold. All lists must have the same length. */
    public Turn of(List<?> client) {
        return new Turn(client);
    }

    /** Runs tasks in their order. Its owner keeps the number of waiting tasks small. */
    public final class Turn implements Executor {
        private final List<?> client;
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(1);
        /** Null unless it waits, or one of its tasks that have waited runs. */
        private @Nullable Share share;
        private boolean isServed;
        private boolean hasLeft;

        private Turn(List<?> client) {
            this.client = client;
        }

        /** Runs {@code task} if it need not wait, and returns whether it did. */
        public boolean tryNow(Runnable task) {
            if (hasLeft || isRunning || spentNanos >= SLICE_NANOS || !all.queue.isEmpty()) {
                planNextSlice();
                return false;
            }
            run(task);
            return true;
        }

        /** Runs {@code task} now or later, unless this turn has left. */
        @Override
        public void execute(Runnable task) {
            if (hasLeft || tryNow(task)) {
                return;
            }
            tasks.add(task);
            if (share == null) {
                Share parent = all;
                for (Object key : client) {
                    parent = parent.part(key);
                }
                share = parent.part(this);
            }
        }

        /** Drops the waiting tasks, and all later ones. */
        public void leave() {
            hasLeft = true;
            tasks.clear();
            stopWaitingIfDone();
        }

        private void serve(Share own) {
            isServed = true;
            try {
                own.charge(run(tasks.remove()));
            } finally {
                isServed = false;
                stopWaitingIfDone();
            }
        }

        private void stopWaitingIfDone() {
            if (share != null && tasks.isEmpty() && !isServed) {
                share.removeIfEmpty();
                share = null;
            }
        }
    }

    /** Returns the time that the task took. */
    private long run(Runnable task) {
        long beganNanos = clock.getAsLong();
        isRunning = true;
        try {
            task.run();
        } finally {
            isRunning = false;
        }
        long nanos = clock.getAsLong() - beganNanos;
        spentNanos += nanos;
        return nanos;
    }

    private void planNextSlice() {
        if (!isNextSlicePlanned) {
            isNextSlicePlanned = true;
            nextStep.execute(this::runSlice);
        }
    }

    private void runSlice() {
        spentNanos = 0;
        while (spentNanos < SLICE_NANOS && !all.queue.isEmpty()) {
            Share next = all;
            while (!next.queue.isEmpty()) {
                next = next.queue.first();
            }
            ((Turn) next.key).serve(next);
        }
        isNextSlicePlanned = false;
        if (!all.queue.isEmpty()) {
            planNextSlice();
        }
    }
}
