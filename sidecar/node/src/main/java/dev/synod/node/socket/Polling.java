package dev.synod.node.socket;

import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SelectStrategy;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.IntSupplier;
import io.netty.util.concurrent.SingleThreadEventExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets a busy event loop poll for its next event instead of sleeping. Waking a thread on an idle processor
 * can take longer than answering a request, especially in a virtual machine.
 *
 * <p>Polling costs processor time, so it has three limits. It starts only after several events in quick
 * succession. Each event adds a fixed time to a budget, which polling uses up. And between two polls, other
 * threads get the processor; if they keep it for long, polling pauses.
 */
public final class Polling implements SelectStrategy {
    /** The longest time for which one wait polls. An event within this time after the last one is quick. */
    static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** More than the answers to a heartbeat in a cluster of seven, whose idle leader must not poll. */
    static final int QUICK_EVENTS_MIN = 8;
    static final long BUDGET_NANOS_PER_EVENT = TimeUnit.MICROSECONDS.toNanos(100);
    static final long BUDGET_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(10);
    /** If a poll takes longer, other threads have used the rest of the time, so it is not charged. */
    static final long POLL_NANOS_MAX = TimeUnit.MICROSECONDS.toNanos(5);
    /** A pause is longer than the previous one unless the loop has polled in this many waits between. */
    static final int UNDISTURBED_WAITS_MIN = 32;
    static final int PAUSE_FACTOR = 8;
    static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int ANY_NUMBER_OF_EVENTS = 0;

    private final BooleanSupplier isTaskQueued;
    private final LongSupplier clock;
    private long lastWaitNanos;
    /** Counts to twice the minimum, so that one slow event among quick ones does not end polling. */
    private int quickEvents;
    private long budgetNanos;
    private int undisturbedWaits = UNDISTURBED_WAITS_MIN;
    private long pauseNanos;
    private long pausedAtNanos;

    /**
     * @param isTaskQueued whether another thread has given the event loop a task
     * @param clock monotonic time in nanoseconds
     */
    Polling(BooleanSupplier isTaskQueued, LongSupplier clock) {
        this.isTaskQueued = isTaskQueued;
        this.clock = clock;
        this.lastWaitNanos = clock.getAsLong();
        this.pausedAtNanos = lastWaitNanos;
    }

    /**
     * Like the handlers of {@link Sockets#EPOLL}, but with polling. NIO cannot be used, because it does not
     * sleep shortly before a timer, which would count as many quick events.
     */
    public static IoHandlerFactory epollHandlers() {
        return executor -> {
            SingleThreadEventExecutor loop = (SingleThreadEventExecutor) executor;
            SelectStrategyFactory polling =
                    () -> new Polling(() -> loop.pendingTasks() > 0, System::nanoTime);
            return new EpollHandler(
                    EpollIoHandler.newFactory(ANY_NUMBER_OF_EVENTS, polling).newHandler(executor));
        };
    }

    /** Returns the number of ready sockets if there is work, or {@link #SELECT} to sleep until there is. */
    @Override
    public int calculateStrategy(IntSupplier readySockets, boolean hasTasks) throws Exception {
        if (hasTasks) {
            return readySockets.get();
        }
        long now = clock.getAsLong();
        countEvent(now);
        boolean mayPoll = quickEvents >= QUICK_EVENTS_MIN && budgetNanos >= WINDOW_NANOS
                && now - pausedAtNanos >= pauseNanos;
        return mayPoll ? poll(readySockets, now) : SELECT;
    }

    /** Counts the event that has ended the previous wait. */
    private void countEvent(long now) {
        boolean isQuick = now - lastWaitNanos < WINDOW_NANOS;
        lastWaitNanos = now;
        quickEvents = Math.clamp(quickEvents + (isQuick ? 1 : -QUICK_EVENTS_MIN), 0, 2 * QUICK_EVENTS_MIN);
        budgetNanos = Math.min(budgetNanos + BUDGET_NANOS_PER_EVENT, BUDGET_NANOS_MAX);
    }

    @SuppressWarnings("ThreadPriorityCheck") // the result does not depend on whether yield has an effect
    private int poll(IntSupplier readySockets, long began) throws Exception {
        undisturbedWaits = Math.min(undisturbedWaits + 1, UNDISTURBED_WAITS_MIN);
        long now = began;
        while (now - began < WINDOW_NANOS) {
            int ready = readySockets.get();
            if (ready > 0 || isTaskQueued.getAsBoolean()) {
                return ready;
            }
            Thread.yield();
            long took = clock.getAsLong() - now;
            now += took;
            budgetNanos -= Math.min(took, POLL_NANOS_MAX);
            if (took >= WINDOW_NANOS) {
                pause(now);
            }
        }
        return SELECT;
    }

    /** On a busy machine, Linux prefers a thread that has slept to one that has yielded. */
    private void pause(long now) {
        boolean isRepeated = undisturbedWaits < UNDISTURBED_WAITS_MIN;
        pauseNanos = isRepeated ? Math.min(PAUSE_FACTOR * pauseNanos, PAUSE_NANOS_MAX) : WINDOW_NANOS;
        pausedAtNanos = now;
        undisturbedWaits = 0;
    }
}
