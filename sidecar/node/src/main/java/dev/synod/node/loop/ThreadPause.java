package dev.synod.node.loop;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Pauses the threads of a member, as SIGSTOP pauses a process. During the pause, the member reads, sends and
 * writes nothing, and its timers do not run. The clock continues, and received data waits in the kernel.
 */
public final class ThreadPause {
    private final CountDownLatch moving;
    private final CountDownLatch over = new CountDownLatch(1);

    /** Creates a pause for a number of threads, each of which must call {@link #stand}. */
    public ThreadPause(int threads) {
        moving = new CountDownLatch(threads);
    }

    /** Blocks the current thread until the pause ends or the thread is interrupted. */
    public void stand() {
        moving.countDown();
        try {
            over.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Waits until all threads are paused; returns false if that takes longer than {@code within}. */
    public boolean reached(Duration within) throws InterruptedException {
        return moving.await(within.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Ends the pause. Any thread may call it, also repeatedly. */
    public void end() {
        over.countDown();
    }
}
