package dev.synod.client;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The request ids of one session. The session remembers 1,024 responses that are not acknowledged, so a
 * request starts only if its id is close enough to that of the oldest request that has not ended.
 *
 * <p>A request that waits for a lock would stop all others for as long as it waits. If others need space, it
 * is <em>waived</em>: the client gives up its response, and repeats it with another id. This is safe, because
 * a claim that is requested twice is granted once, and the session refuses a late copy of a waived request.
 *
 * <p>A <em>withdrawal</em> removes a claim. If the request for that claim got no answer, a paused member may
 * still have it, and it could be granted after the withdrawal. So a withdrawal waives the earlier requests
 * that wait, and starts only when the others have ended. It then acknowledges them, and the session refuses
 * late copies.
 */
final class RequestWindow {
    /** Below the 1,024 that a session remembers. */
    static final int SPAN_MAX = 896;

    private static final int WAIVE_BEYOND = SPAN_MAX / 2;

    private final ReentrantLock lock = new ReentrantLock();
    private final TreeMap<Long, Boolean> waitsById = new TreeMap<>();
    private final ArrayDeque<Starter> held = new ArrayDeque<>();
    private final ArrayDeque<Starter> withdrawals = new ArrayDeque<>();
    private long nextId = 1;
    /** Threads that are starting requests. One that ends at once must not start the next from within. */
    private final Set<Thread> starting = new HashSet<>();

    /** A request without an id yet. It must acknowledge at least the ids below {@code acksBelow}. */
    private record Starter(boolean waits, long acksBelow, LongConsumer start) {}

    private record Begun(long id, LongConsumer start) {}

    /**
     * Calls {@code start} with an id: on this thread at once if the request may start, and otherwise later,
     * on a thread that ends or begins another request.
     */
    void begin(Attempts.Kind kind, LongConsumer start) {
        Begun first;
        lock.lock();
        try {
            if (kind == Attempts.Kind.WITHDRAWAL) {
                withdrawals.add(new Starter(false, nextId, start));
            } else {
                held.add(new Starter(kind == Attempts.Kind.WAITING, 0, start));
            }
            first = first();
        } finally {
            lock.unlock();
        }
        start(first);
    }

    /** Reports that a request has ended and will not be repeated. */
    void end(long id) {
        Begun first;
        lock.lock();
        try {
            waitsById.remove(id);
            first = first();
        } finally {
            lock.unlock();
        }
        start(first);
    }

    /** Returns whether the request may still be repeated with its id. */
    boolean isOpen(long id) {
        lock.lock();
        try {
            return waitsById.containsKey(id);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the id below which all requests have ended; at most {@code id}. */
    long ackedBelow(long id) {
        lock.lock();
        try {
            return Math.min(id, oldestOpen());
        } finally {
            lock.unlock();
        }
    }

    private long oldestOpen() {
        return waitsById.isEmpty() ? nextId : waitsById.firstKey();
    }

    /**
     * Returns the request that this thread starts first; null if none may start. Call with the lock held:
     * then a thread never starts new requests of other threads, which could keep it busy without end.
     */
    private @Nullable Begun first() {
        // A thread that is already starting requests looks for the next one when it has started the last.
        return starting.add(Thread.currentThread()) ? next() : null;
    }

    private void start(@Nullable Begun first) {
        try {
            for (Begun begun = first; begun != null; begun = next()) {
                begun.start.accept(begun.id);
            }
        } catch (RuntimeException | Error defect) {
            stopStarting();
            throw defect;
        }
    }

    private void stopStarting() {
        lock.lock();
        try {
            starting.remove(Thread.currentThread());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the next request that may start. If there is none, this thread has stopped starting requests.
     */
    private @Nullable Begun next() {
        lock.lock();
        try {
            Starter withdrawal = withdrawals.peek();
            long waiveBelow =
                    Math.max(nextId - WAIVE_BEYOND + 1, withdrawal == null ? 0 : withdrawal.acksBelow);
            while (oldestOpen() < waiveBelow && waitsById.firstEntry().getValue()) {
                waitsById.pollFirstEntry();
            }
            ArrayDeque<Starter> due =
                    withdrawal != null && oldestOpen() >= withdrawal.acksBelow ? withdrawals : held;
            if (due.isEmpty() || nextId - oldestOpen() >= SPAN_MAX) {
                stopStarting();
                return null;
            }
            Starter starter = due.remove();
            long id = nextId++;
            waitsById.put(id, starter.waits);
            return new Begun(id, starter.start);
        } finally {
            lock.unlock();
        }
    }
}
