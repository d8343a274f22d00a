package dev.synod.claim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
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
 *
 * <p>Any thread may use this class.
 */
public final class RequestWindow {
    /** Below the 1,024 that a session remembers. */
    public static final int SPAN_MAX = 896;

    private final int span;
    private final Supplier<Object> currentThread;
    private final TreeMap<Long, Boolean> waitsById = new TreeMap<>();
    private final ArrayDeque<Starter> held = new ArrayDeque<>(1);
    private final ArrayDeque<Starter> withdrawals = new ArrayDeque<>(1);
    private long nextId = 1;
    /** Threads that are starting requests. One that ends at once must not start the next from within. */
    private final List<Object> starting = new ArrayList<>();

    /** The kinds of requests. */
    public enum Kind {
        /** Ends within the time limit of a call. */
        SHORT,
        /** Waits for other clients, for any length of time. */
        WAITING,
        /** As SHORT, but no earlier request can take effect after it. */
        WITHDRAWAL
    }

    /** A request without an id yet. It must acknowledge at least the ids below {@code acksBelow}. */
    private record Starter(boolean waits, long acksBelow, LongConsumer start) {}

    private record Begun(long id, LongConsumer start) {}

    /** Creates a window for one thread, in which at most {@code span} responses are not acknowledged. */
    public RequestWindow(int span) {
        this(span, () -> "the only thread");
    }

    /** Creates a window for several threads. */
    public RequestWindow(int span, Supplier<Object> currentThread) {
        this.span = span;
        this.currentThread = currentThread;
    }

    /**
     * Calls {@code start} with an id: on this thread at once if the request may start, and otherwise later,
     * on a thread that ends or begins another request.
     */
    public void begin(Kind kind, LongConsumer start) {
        Begun first;
        synchronized (this) {
            if (kind == Kind.WITHDRAWAL) {
                withdrawals.add(new Starter(false, nextId, start));
            } else {
                held.add(new Starter(kind == Kind.WAITING, 0, start));
            }
            first = first();
        }
        start(first);
    }

    /** Forgets a request, unless it has an id already. */
    public synchronized void cancel(LongConsumer start) {
        held.removeIf(starter -> starter.start.equals(start));
        withdrawals.removeIf(starter -> starter.start.equals(start));
    }

    /** Reports that a request has ended and will not be repeated with its id. */
    public void end(long id) {
        Begun first;
        synchronized (this) {
            waitsById.remove(id);
            first = first();
        }
        start(first);
    }

    /** Returns the id below which all requests have ended or were waived; at most {@code id}. */
    public synchronized long ackedBelow(long id) {
        return Math.min(id, oldestOpen());
    }

    private long oldestOpen() {
        return waitsById.isEmpty() ? nextId : waitsById.firstKey();
    }

    /**
     * Returns the request that this thread starts first; null if none may start. Call with the lock held:
     * then a thread never starts new requests of other threads, which could keep it busy without end.
     */
    private @Nullable Begun first() {
        if (starting.contains(currentThread.get())) {
            return null; // it looks for the next request when it has started the last
        }
        starting.add(currentThread.get());
        return next();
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

    private synchronized void stopStarting() {
        starting.remove(currentThread.get());
    }

    /**
     * Returns the next request that may start. If there is none, this thread has stopped starting requests.
     */
    private synchronized @Nullable Begun next() {
        Starter withdrawal = withdrawals.peek();
        long waiveBelow = Math.max(nextId - span / 2 + 1, withdrawal == null ? 0 : withdrawal.acksBelow);
        while (oldestOpen() < waiveBelow && waitsById.firstEntry().getValue()) {
            waitsById.pollFirstEntry();
        }
        ArrayDeque<Starter> due =
                withdrawal != null && oldestOpen() >= withdrawal.acksBelow ? withdrawals : held;
        if (due.isEmpty() || nextId - oldestOpen() >= span) {
            stopStarting();
            return null;
        }
        Starter starter = due.remove();
        long id = nextId++;
        waitsById.put(id, starter.waits);
        return new Begun(id, starter.start);
    }
}
