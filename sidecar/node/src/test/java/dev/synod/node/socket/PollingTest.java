package dev.synod.node.socket;

import static dev.synod.node.socket.Polling.BUDGET_NANOS_MAX;
import static dev.synod.node.socket.Polling.BUDGET_NANOS_PER_EVENT;
import static dev.synod.node.socket.Polling.PAUSE_NANOS_MAX;
import static dev.synod.node.socket.Polling.WINDOW_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.SelectStrategy;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An event loop in virtual time, in which only polls and sleep take time. */
@Tag("slow")
final class PollingTest {
    private static final long MICROSECOND = TimeUnit.MICROSECONDS.toNanos(1);
    private static final long SOON = 50 * MICROSECOND;
    private static final long HEARTBEAT = TimeUnit.MILLISECONDS.toNanos(100);
    /** How long another thread keeps the processor on a busy machine. */
    private static final long TIME_SLICE = TimeUnit.MILLISECONDS.toNanos(3);

    /** The clock of the JVM may have any value. */
    private long now = Long.MAX_VALUE - WINDOW_NANOS;
    private long pollNanos = MICROSECOND;
    private long polledNanos;
    private boolean isTaskQueued;
    private final Polling polling = new Polling(() -> isTaskQueued, () -> now);

    /** Waits for a socket that is ready after this time. Returns whether the loop slept. */
    private boolean sleepsFor(long nanos) throws Exception {
        long due = now + nanos;
        int result = polling.calculateStrategy(() -> {
            if (now - due >= 0) {
                return 1;
            }
            now += pollNanos;
            polledNanos += pollNanos;
            return 0;
        }, false);
        assertThat(result).isIn(1, SelectStrategy.SELECT);
        now += Math.max(0, due - now);
        return result == SelectStrategy.SELECT;
    }

    /** Returns how many of these waits the loop slept in. */
    private int sleeps(int events, long gapNanos) throws Exception {
        int slept = 0;
        for (int i = 0; i < events; i++) {
            slept += sleepsFor(gapNanos) ? 1 : 0;
        }
        return slept;
    }

    private void becomeBusy() throws Exception {
        sleeps(1_000, SOON);
        polledNanos = 0;
    }

    @Test
    void aBusyLoopDoesNotSleep() throws Exception {
        becomeBusy();
        assertThat(sleeps(10_000, SOON)).isZero();
    }

    @Test
    void anIdleLeaderOfSevenVotersDoesNotPoll() throws Exception {
        for (int i = 0; i < 100; i++) {
            sleepsFor(HEARTBEAT);
            sleeps(6, SOON);
        }
        assertThat(polledNanos).isZero();
    }

    @Test
    void aLoopStopsPollingWhenItsLoadHasEnded() throws Exception {
        becomeBusy();
        assertThat(sleeps(100, HEARTBEAT)).isEqualTo(100);
        assertThat(polledNanos).isBetween(WINDOW_NANOS, 2 * WINDOW_NANOS);
    }

    @Test
    void oneSlowEventDoesNotEndPolling() throws Exception {
        becomeBusy();
        assertThat(sleepsFor(2 * WINDOW_NANOS)).isTrue();
        assertThat(sleeps(100, SOON)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {150, 500, 990})
    void pollingStaysWithinItsBudget(int gapMicros) throws Exception {
        becomeBusy();
        int events = 1_000;
        assertThat(sleeps(events, gapMicros * MICROSECOND)).isStrictlyBetween(0, events);
        assertThat(polledNanos).isLessThanOrEqualTo(BUDGET_NANOS_MAX + events * BUDGET_NANOS_PER_EVENT);
    }

    @Test
    void theTimeOfOtherThreadsIsNotCharged() throws Exception {
        becomeBusy();
        pollNanos = 250 * MICROSECOND;
        assertThat(sleeps(1_000, 500 * MICROSECOND)).isZero();
    }

    @Test
    void aTaskEndsPolling() throws Exception {
        becomeBusy();
        long began = now;
        assertThat(polling.calculateStrategy(() -> {
            now += MICROSECOND;
            isTaskQueued = now - began >= SOON;
            return 0;
        }, false)).isZero();
        assertThat(now - began).isEqualTo(SOON);
    }

    @Test
    void aLoopWithTasksChecksItsSocketsAndDoesNotSleep() throws Exception {
        assertThat(polling.calculateStrategy(() -> 0, true)).isZero();
        assertThat(polling.calculateStrategy(() -> 3, true)).isEqualTo(3);
    }

    @Test
    void onABusyMachinePollingDelaysFewEventsAndResumesAfterwards() throws Exception {
        becomeBusy();
        pollNanos = TIME_SLICE;
        long began = now;
        sleeps(200_000, SOON);
        assertThat(polledNanos).isPositive().isLessThan((now - began) / 100);

        pollNanos = MICROSECOND;
        sleeps((int) (PAUSE_NANOS_MAX / SOON), SOON);
        assertThat(sleeps(100, SOON)).isZero();
    }

    @Test
    void rareDelaysCauseOnlyShortPauses() throws Exception {
        becomeBusy();
        for (int i = 0; i < 10; i++) {
            pollNanos = TIME_SLICE;
            sleepsFor(SOON);
            pollNanos = MICROSECOND;
            assertThat(sleeps(100, SOON)).isEqualTo(WINDOW_NANOS / SOON);
        }
    }
}
