package dev.synod.node.door;

import dev.synod.node.MemoryBudget;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory for the larger requests and answers of all connections to the door. If there is not enough, they
 * wait in order. If others wait, a connection whose client has neither sent nor read anything for some
 * seconds is closed, because it could delay them forever. Used on the event loop.
 */
final class DoorMemory {
    /**
     * The maximum for all connections: the third of the budget for answers that the native API does not use.
     * The last accepted answer may exceed it, because its JSON is longer than its content.
     */
    static final int BYTES_MAX = MemoryBudget.answersBytes(false) / 3;
    /** Smaller requests and answers are not counted, because a connection has only one of each at a time. */
    static final int SMALL_BYTES = 4 << 10;

    /** A client that only gets little processor time sends or reads something within this time. */
    static final long PATIENCE_MILLIS = 3_000;

    private final EventExecutor loop;
    private final long patienceMillis;
    private final ArrayDeque<Share> waiting = new ArrayDeque<>();
    private final Set<Share> taking = new LinkedHashSet<>();
    private long taken;
    private boolean watched;

    DoorMemory(EventExecutor loop, long patienceMillis) {
        this.loop = loop;
        this.patienceMillis = patienceMillis;
    }

    /** The share of one connection: first for its request, and then for the answer. */
    final class Share {
        private final LongConsumer inTheWay;
        private int bytes;
        private boolean clientIsNext;
        private long movedNanos;
        private int wanted;
        private @Nullable Runnable enter;

        /**
         * Creates an empty share.
         *
         * @param inTheWay called if others wait while the client of this connection has been inactive, with
         *     the time in milliseconds
         */
        Share(LongConsumer inTheWay) {
            this.inTheWay = inTheWay;
        }

        /**
         * Returns the current share, and calls {@code then} when it has the requested one instead, possibly
         * at once.
         */
        void await(int size, Runnable then) {
            set(0);
            if (size <= SMALL_BYTES || waiting.isEmpty() && fits(size)) {
                set(size);
                then.run();
                return;
            }
            wanted = size;
            enter = then;
            waiting.add(this);
            watch();
        }

        /** Changes the counted size without waiting. The rest is available for others. */
        void set(int size) {
            int counted = size <= SMALL_BYTES ? 0 : size;
            int before = bytes;
            taken += counted - before;
            bytes = counted;
            if (counted == 0) {
                taking.remove(this);
            } else {
                taking.add(this);
            }
            if (counted < before) {
                letIn();
            }
        }

        /** Sets who must act next: the client, by sending or reading, or the door. */
        void clientIsNext(boolean client) {
            clientIsNext = client;
            movedNanos = System.nanoTime();
        }

        /** Returns the share, and leaves the queue. */
        void leave() {
            enter = null;
            waiting.remove(this);
            set(0);
        }
    }

    private boolean fits(int bytes) {
        return taken == 0 || taken + bytes <= BYTES_MAX;
    }

    private void letIn() {
        while (!waiting.isEmpty() && fits(waiting.getFirst().wanted)) {
            Share next = waiting.remove();
            Runnable enter = next.enter;
            next.enter = null;
            next.set(next.wanted);
            if (enter != null) {
                enter.run();
            }
        }
    }

    private void watch() {
        if (!watched) {
            watched = true;
            loop.schedule(this::look, patienceMillis, TimeUnit.MILLISECONDS);
        }
    }

    private void look() {
        watched = false;
        if (waiting.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        for (Share share : new ArrayList<>(taking)) {
            long idle = TimeUnit.NANOSECONDS.toMillis(now - share.movedNanos);
            if (share.clientIsNext && idle >= patienceMillis) {
                share.inTheWay.accept(idle);
            }
        }
        watch();
    }
}
