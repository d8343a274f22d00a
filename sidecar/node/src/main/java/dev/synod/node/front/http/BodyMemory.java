package dev.synod.node.front.http;

import dev.synod.node.core.ByteBudget;
import dev.synod.node.rpc.CallLimits;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one HTTP connection: first for its request, and then for the answer. Larger bodies wait in
 * order for the budget of all connections. If others wait, a connection whose client is too slow is closed,
 * because it could delay them forever; see {@link ByteBudget#mustMakeWay}. Used on the event loop.
 */
final class BodyMemory {
    /**
     * The maximum for all connections: the third of the budget for answers that the native API does not use.
     * The last accepted answer may exceed it, because its JSON is longer than its content.
     */
    static final int BYTES_MAX = CallLimits.HTTP_BYTES;
    /** Smaller requests and answers are not counted, because a connection has only one of each at a time. */
    static final int SMALL_BYTES = 4 << 10;

    /** A client that only gets little processor time sends or reads something within this time. */
    static final long PATIENCE_MILLIS = 3_000;

    private final ByteBudget budget;
    private final ByteBudget.Share share = new ByteBudget.Share();
    private final EventExecutor loop;
    private final long patienceNanos;
    private final Runnable stalled;
    private boolean clientIsNext;
    private ByteBudget.@Nullable Waiter waiter;
    private @Nullable Future<?> check;

    /** @param stalled called if others wait while the client has been too slow for {@code patienceMillis} */
    BodyMemory(ByteBudget budget, EventExecutor loop, long patienceMillis, Runnable stalled) {
        this.budget = budget;
        this.loop = loop;
        this.patienceNanos = TimeUnit.MILLISECONDS.toNanos(patienceMillis);
        this.stalled = stalled;
    }

    /** Returns the current memory, and calls {@code then} when it has this size instead, possibly at once. */
    void await(int size, Runnable then) {
        set(0);
        Runnable enter = () -> {
            set(size);
            then.run();
        };
        if (size <= SMALL_BYTES || budget.has(share, size)) {
            enter.run();
        } else {
            waiter = budget.await(share, size, () -> {
                waiter = null;
                enter.run();
            });
        }
    }

    /** Changes the counted size without waiting. The rest is available for others. */
    void set(int size) {
        long more = (size <= SMALL_BYTES ? 0 : size) - share.bytes();
        if (more < 0) {
            budget.giveBack(share, -more);
        } else if (more > 0) {
            budget.take(share, more);
            if (check == null) {
                check = loop.scheduleWithFixedDelay(this::check, patienceNanos,
                        patienceNanos / ByteBudget.STALL_CHECKS, TimeUnit.NANOSECONDS);
            }
        }
    }

    /** Sets which side must act next: the client, by sending or reading, or the server. */
    void clientIsNext(boolean client) {
        clientIsNext = client;
        share.progress();
    }

    /** Returns the memory, and leaves the queue. */
    void leave() {
        if (waiter != null) {
            budget.cancel(waiter);
        }
        set(0);
        endCheck();
    }

    private void check() {
        if (share.bytes() == 0) {
            endCheck();
        } else if (clientIsNext && budget.isShort()
                && budget.mustMakeWay(share, System.nanoTime(), patienceNanos)) {
            stalled.run();
        }
    }

    private void endCheck() {
        if (check != null) {
            check.cancel(false);
            check = null;
        }
    }
}
