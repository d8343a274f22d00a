package dev.synod.operator.queue;

import dev.synod.operator.queue.Task.Outcome;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides which task runs next, so that no team waits for another:
 *
 * <ol>
 *   <li>Tasks for new and changed objects go first, then the routine, then tasks that hung in their last
 *   turn. Within each rank, the namespaces take turns.
 *   <li>A lower rank still gets a share of the turns. Otherwise an operator that always has work would never
 *   renew a certificate whose last request timed out.
 *   <li>A few tasks run at a time, and at most half of them for one namespace.
 *   <li>A task that has run for a second no longer counts as one of these, because it only waits, for example
 *   for a policy webhook. Otherwise a few teams that break together would occupy all workers.
 *   <li>A task that fails gets a growing pause, which only a change of its object ends early.
 * </ol>
 *
 * <p>Times are nanoseconds since the queue was created. Not thread-safe.
 */
final class TurnOrder {
    static final int WORKERS = 8;
    static final int RUNNING_IN_NAMESPACE_MAX = WORKERS / 2;
    /** Including those that only wait. Each has a connection to the API server. */
    static final int RUNNING_MAX = 64;
    /** Of the tasks that hung in their last turn; at most one of them for each namespace. */
    static final int HANGING_MAX = 4;
    /** How many starts in a row may skip a rank whose next task could start. */
    static final int PASSED_OVER_MAX = 16;
    static final Duration HANGS_AFTER = Duration.ofSeconds(1);
    static final Duration PAUSE_MIN = Duration.ofSeconds(1);
    static final Duration PAUSE_MAX = Duration.ofMinutes(1);

    private static final long NEVER = Long.MAX_VALUE;

    private enum Rank {
        CHANGED, ROUTINE, HANGING
    }

    /** A task that is running, due, or planned for later. */
    private static final class Entry {
        private final Task task;
        private boolean isRunning;
        private boolean isChanged;
        private boolean hasHung;
        private int failures;
        private long dueNanos = NEVER;
        private long startedNanos = Long.MIN_VALUE;
        private long number;

        Entry(Task task) {
            this.task = task;
        }

        Rank rank() {
            return hasHung ? Rank.HANGING : isChanged ? Rank.CHANGED : Rank.ROUTINE;
        }
    }

    /** The tasks of one rank that are due. */
    private static final class Line {
        /** The namespace that was served last is at the end. */
        private final SequencedMap<String, NavigableSet<Entry>> byNamespace = new LinkedHashMap<>();
        private int passedOver;

        void add(Entry entry) {
            byNamespace.computeIfAbsent(entry.task.namespace(),
                    _ -> new TreeSet<>(Comparator.comparingLong(it -> it.number))).add(entry);
        }

        void remove(Entry entry) {
            byNamespace.computeIfPresent(entry.task.namespace(), (_, ofNamespace) -> {
                ofNamespace.remove(entry);
                return ofNamespace.isEmpty() ? null : ofNamespace;
            });
        }

        @Nullable
        Entry first(Predicate<Entry> mayStart) {
            return byNamespace.values().stream().map(NavigableSet::first).filter(mayStart).findFirst()
                    .orElse(null);
        }

        void served(String namespace) {
            passedOver = 0;
            NavigableSet<Entry> rest = byNamespace.get(namespace);
            if (rest != null) {
                byNamespace.putLast(namespace, rest);
            }
        }

        int size() {
            return byNamespace.values().stream().mapToInt(NavigableSet::size).sum();
        }
    }

    private final Map<Task, Entry> entries = new HashMap<>();
    private final NavigableSet<Entry> planned = new TreeSet<>(
            Comparator.<Entry>comparingLong(it -> it.dueNanos).thenComparingLong(it -> it.number));
    /** Sorted from the highest rank to the lowest. */
    private final Map<Rank, Line> due = new EnumMap<>(Rank.class);
    private final Map<Task, Entry> running = new HashMap<>();
    private long numbers;

    /** The object of the task is new or has changed. */
    void changed(Task task, long nowNanos) {
        Entry entry = withdraw(task);
        entry.isChanged = true;
        entry.hasHung &= entry.isRunning; // it may have been repaired, or its team removed
        plan(entry, Math.min(entry.dueNanos, nowNanos));
    }

    /** The task should run when there is time, but not earlier than {@code gap} after its last start. */
    void routine(Task task, Duration gap, long nowNanos) {
        Entry entry = withdraw(task);
        boolean isPausing = entry.failures > 0 && !entry.isRunning;
        long wantedNanos = Math.max(nowNanos, entry.startedNanos + gap.toNanos());
        plan(entry, isPausing ? entry.dueNanos : Math.min(entry.dueNanos, wantedNanos));
    }

    /** The object of the task is gone. */
    void cancel(Task task) {
        plan(withdraw(task), NEVER);
    }

    /** Starts the next task; null if none may start now. */
    @Nullable
    Task start(long nowNanos) {
        while (!planned.isEmpty() && planned.first().dueNanos <= nowNanos) {
            Entry entry = planned.removeFirst();
            lineOf(entry).add(entry);
        }
        Entry next = hasFreeWorker(nowNanos) ? choose() : null;
        if (next == null) {
            return null;
        }
        withdraw(next.task);
        lineOf(next).served(next.task.namespace());
        next.isRunning = true;
        next.isChanged = false;
        next.dueNanos = NEVER;
        next.startedNanos = nowNanos;
        running.put(next.task, next);
        return next.task;
    }

    private Line lineOf(Entry entry) {
        return due.computeIfAbsent(entry.rank(), _ -> new Line());
    }

    private boolean hasFreeWorker(long nowNanos) {
        return running.size() < RUNNING_MAX
                && running.values().stream().filter(it -> !hangs(it, nowNanos)).count() < WORKERS;
    }

    private static boolean hangs(Entry entry, long nowNanos) {
        return nowNanos - entry.startedNanos >= HANGS_AFTER.toNanos();
    }

    private @Nullable Entry choose() {
        Entry best = null;
        for (Line line : due.values()) {
            Entry first = line.first(this::mayStart);
            if (first != null) {
                if (best == null || line.passedOver >= PASSED_OVER_MAX) {
                    best = first;
                }
                line.passedOver++; // until it is served
            }
        }
        return best;
    }

    private boolean mayStart(Entry entry) {
        int beside = 0;
        int hanging = 0;
        boolean hangsBeside = false;
        for (Entry other : running.values()) {
            boolean isBeside = other.task.namespace().equals(entry.task.namespace());
            beside += isBeside ? 1 : 0;
            hanging += other.hasHung ? 1 : 0;
            hangsBeside |= isBeside && other.hasHung;
        }
        boolean mayHang = hanging < HANGING_MAX && !hangsBeside;
        return beside < RUNNING_IN_NAMESPACE_MAX && (!entry.hasHung || mayHang);
    }

    /** Ends the turn of a running task, and returns how often in a row it has failed now. */
    int end(Task task, Outcome outcome, long nowNanos) {
        Entry entry = Objects.requireNonNull(running.remove(task), "only a running task can end");
        entry.isRunning = false;
        entry.failures = outcome instanceof Outcome.Failed ? entry.failures + 1 : 0;
        entry.hasHung = entry.failures > 0 && !entry.isChanged && hangs(entry, nowNanos);
        long askedNanos = entry.dueNanos; // during the turn
        plan(entry, switch (outcome) {
            case Outcome.Done _ -> askedNanos;
            case Outcome.Again again -> Math.min(askedNanos, nowNanos + again.after().toNanos());
            case Outcome.Failed _ -> entry.isChanged ? askedNanos : nowNanos + pauseNanos(entry.failures);
        });
        return entry.failures;
    }

    private static long pauseNanos(int failures) {
        return Math.min(PAUSE_MAX.toNanos(), PAUSE_MIN.toNanos() << Math.min(failures - 1, Byte.SIZE));
    }

    /** Takes the entry out of the sorted sets, because its order must not change while it is in one. */
    private Entry withdraw(Task task) {
        Entry entry = entries.computeIfAbsent(task, Entry::new);
        planned.remove(entry);
        lineOf(entry).remove(entry);
        return entry;
    }

    private void plan(Entry entry, long dueNanos) {
        if (dueNanos != entry.dueNanos) { // a task that is asked for again keeps its place
            entry.dueNanos = dueNanos;
            entry.number = ++numbers;
        }
        if (entry.isRunning) {
            return;
        }
        if (dueNanos == NEVER) {
            entries.remove(entry.task);
        } else {
            planned.add(entry);
        }
    }

    /** The number of tasks that are due, but have not started. */
    int waiting() {
        return due.values().stream().mapToInt(Line::size).sum();
    }

    /** The number of tasks whose last turn has failed. */
    long failing() {
        return entries.values().stream().filter(it -> it.failures > 0).count();
    }
}
