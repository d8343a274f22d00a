package dev.synod.node.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * A limit for the bytes that several connections hold together, and a queue of the actions that wait for
 * memory. The budget only counts: its user asks {@link #has}, and then calls {@link #take} or {@link #await},
 * or refuses the work.
 *
 * <ul>
 *   <li>An empty budget accepts any size, so that nothing waits forever.
 *   <li>Connections that hold nothing are served in their order, and no later action passes them.
 *   <li>Small sizes may use a reserve, and never wait for large ones.
 *   <li>A connection that keeps others waiting must {@linkplain #mustMakeWay make way}.
 * </ul>
 *
 * <p>Call it on the event loop.
 */
public final class ByteBudget {
    /** The size to ask for if it is not known yet. It needs one free byte outside the reserve. */
    public static final int UNKNOWN = -1;

    /** How often to call {@link #mustMakeWay} within the time for which a client may be inactive. */
    public static final int STALL_CHECKS = 32;

    /** The bytes that one connection holds, and its waiting actions. It belongs to one budget. */
    public static final class Share {
        private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
        private long bytes;
        private long progressNanos;
        private int failedChecks;
        /** When it last returned bytes, or began to hold some. */
        private long turnedNanos;
        private int slowChecks;

        /** The bytes that it holds. */
        public long bytes() {
            return bytes;
        }

        /** Notes that the client has sent or read something. Returning bytes counts as progress, too. */
        public void progress() {
            progressNanos = System.nanoTime();
            failedChecks = 0;
        }

        private void turned() {
            progress();
            turnedNanos = progressNanos;
            slowChecks = 0;
        }

        /** Whether it has held bytes for this long without progress. */
        public boolean isStalled(long nowNanos, long forNanos) {
            return bytes > 0 && nowNanos - progressNanos >= forNanos;
        }
    }

    /** An action in the queue. */
    public static final class Waiter {
        private final Share share;
        private final int bytes;
        private final Runnable action;

        private Waiter(Share share, int bytes, Runnable action) {
            this.share = share;
            this.bytes = bytes;
            this.action = action;
        }
    }

    private final long bytesMax;
    private final long reserveBytes;
    private final int smallBytesMax;
    private final boolean isFair;
    private final Set<Share> waiting = new LinkedHashSet<>();
    private long bytes;
    /** A connection that holds nothing waits: the next free memory is kept for it. */
    private boolean promised;
    private boolean serving;

    private ByteBudget(long bytesMax, long reserveBytes, int smallBytesMax, boolean isFair) {
        this.bytesMax = bytesMax;
        this.reserveBytes = reserveBytes;
        this.smallBytesMax = smallBytesMax;
        this.isFair = isFair;
    }

    /** A budget of which one connection may use everything. */
    public static ByteBudget of(long bytesMax) {
        return new ByteBudget(bytesMax, 0, UNKNOWN, false);
    }

    /**
     * A budget of which a connection may use as much as remains free for all others. So one stalled
     * connection uses half of it, two use two thirds, and some always remains free.
     */
    public static ByteBudget fair(long bytesMax) {
        return new ByteBudget(bytesMax, 0, UNKNOWN, true);
    }

    /**
     * An empty budget like this one, in which only sizes up to {@code smallBytes} may use {@code reserve}.
     */
    public ByteBudget withReserve(long reserve, int smallBytes) {
        return new ByteBudget(bytesMax, reserve, smallBytes, isFair);
    }

    /** The bytes that all connections hold. */
    public long bytes() {
        return bytes;
    }

    /** The limit without the reserve. */
    public long largeBytesMax() {
        return bytesMax - reserveBytes;
    }

    /** Whether more was taken than the limit allows. */
    public boolean isExceeded() {
        return bytes > bytesMax;
    }

    /** Whether a connection that holds nothing has to wait, because others hold the memory. */
    public boolean isShort() {
        return promised;
    }

    /**
     * Whether a connection must give up its memory for others that wait: if it has made no progress for this
     * long, or if it has finished nothing and, as in {@link SharedLimit}, uses much more than they want. It
     * must be so at several calls. The time alone proves nothing, because it also passes while this process
     * does not run. Between two checks, the event loop serves its sockets.
     */
    public boolean mustMakeWay(Share share, long nowNanos, long forNanos) {
        if (share.isStalled(nowNanos, forNanos) && ++share.failedChecks >= STALL_CHECKS / 4) {
            return true;
        }
        return nowNanos - share.turnedNanos >= forNanos && usesMuchMoreThanOneThatWaits(share)
                && ++share.slowChecks >= STALL_CHECKS / 4;
    }

    private boolean usesMuchMoreThanOneThatWaits(Share share) {
        return share.bytes > 0 && waiting.stream().filter(other -> other.bytes == 0)
                .map(other -> other.waiters.element().bytes)
                .anyMatch(wanted -> wanted != UNKNOWN && SharedLimit.isMuchMore(share.bytes, wanted));
    }

    /** Whether a connection may take this many more bytes now. */
    public boolean has(Share share, int wanted) {
        return (isSmall(wanted) || !promised || serving) && fits(share, wanted);
    }

    private boolean fits(Share share, int wanted) {
        long free = (isSmall(wanted) ? bytesMax : largeBytesMax()) - bytes;
        return bytes == 0 || (isFair ? share.bytes : 0) + Math.max(wanted, 1) <= free;
    }

    private boolean isSmall(int wanted) {
        return wanted != UNKNOWN && wanted <= smallBytesMax;
    }

    /** Takes bytes, even if that exceeds the limit. */
    public void take(Share share, long taken) {
        if (share.bytes == 0) {
            share.turned();
        }
        share.bytes += taken;
        bytes += taken;
    }

    /** Returns bytes, and runs the actions that can have their memory now. */
    public void giveBack(Share share, long given) {
        share.bytes -= given;
        share.turned();
        bytes -= given;
        serve();
    }

    /** Runs an action once {@code wanted} bytes are free for it. The action must take them itself. */
    public Waiter await(Share share, int wanted, Runnable action) {
        var waiter = new Waiter(share, wanted, action);
        share.waiters.add(waiter);
        waiting.add(share);
        promised |= share.bytes == 0;
        return waiter;
    }

    /** Removes an action from the queue, unless it has run. */
    public void cancel(Waiter waiter) {
        if (waiter.share.waiters.remove(waiter)) {
            if (waiter.share.waiters.isEmpty()) {
                waiting.remove(waiter.share);
            }
            serve();
        }
    }

    /** Runs one action of each connection in turn, as long as there is memory. */
    private void serve() {
        if (waiting.isEmpty()) {
            promised = false;
            return;
        }
        if (serving) {
            return;
        }
        serving = true;
        try {
            boolean served = true;
            while (served) {
                served = serveRound();
            }
        } finally {
            serving = false;
        }
    }

    private boolean serveRound() {
        promised = false;
        boolean served = false;
        for (Share share : new ArrayList<>(waiting)) {
            Waiter next = share.waiters.peek();
            if (next == null) {
                continue;
            }
            if (!fits(share, next.bytes)) {
                if (share.bytes == 0) {
                    promised = true;
                    return served;
                }
                continue;
            }
            share.waiters.remove();
            waiting.remove(share);
            if (!share.waiters.isEmpty()) {
                waiting.add(share); // last in the next round
            }
            served = true;
            next.action.run();
        }
        return served;
    }
}
