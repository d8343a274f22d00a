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
 */
final class RequestWindow {
    /** Below the 1,024 that a session remembers. */
    static final int SPAN_MAX = 896;

    private static final int WAIVE_BEYOND = SPAN_MAX / 2;

    private final ReentrantLock lock = new ReentrantLock();
    private final TreeMap<Long, Boolean> waitsById = new TreeMap<>();
    private final ArrayDeque<Starter> held = new ArrayDeque<>();
    private long nextId = 1;
    /** Threads that are starting requests. One that ends at once must not start the next from within. */
    private final Set<Thread> starting = new HashSet<>();

    private record Starter(boolean waits, LongConsumer start) {}

    private record Begun(long id, LongConsumer start) {}

    /**
     * Calls {@code start} with an id: on this thread at once if there is space, and otherwise later, on a
     * thread that ends or begins another request.
     */
    void begin(boolean waits, LongConsumer start) {
        Begun first;
        lock.lock();
        try {
            held.add(new Starter(waits, start));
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
            return Math.min(id, waitsById.isEmpty() ? nextId : waitsById.firstKey());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns the request that this thread starts first; null if there is none or no space. Call with the
     * lock held: then a thread never starts new requests of other threads, which could keep it busy without
     * end.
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
     * Returns the next request that there is space for. If there is none, this thread has stopped starting
     * requests.
     */
    private @Nullable Begun next() {
        lock.lock();
        try {
            while (!waitsById.isEmpty() && nextId - waitsById.firstKey() >= WAIVE_BEYOND
                    && waitsById.firstEntry().getValue()) {
                waitsById.pollFirstEntry();
            }
            if (held.isEmpty() || !waitsById.isEmpty() && nextId - waitsById.firstKey() >= SPAN_MAX) {
                stopStarting();
                return null;
            }
            Starter starter = held.remove();
            long id = nextId++;
            waitsById.put(id, starter.waits);
            return new Begun(id, starter.start);
        } finally {
            lock.unlock();
        }
    }
}
