package dev.synod.node.loop;

import dev.synod.node.core.ExitCode;
import dev.synod.node.core.Halt;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A thread for long work that can wait: it encodes backups, formats metrics, and checks files of
 * certificates. An exception ends the process.
 */
public final class BulkThread implements Executor, AutoCloseable {
    private final ScheduledThreadPoolExecutor executor;
    private final Halt halt;

    /** Creates the thread, which starts with the first work. */
    public BulkThread(String name, Halt halt) {
        this.halt = halt;
        this.executor = new ScheduledThreadPoolExecutor(1,
                Thread.ofPlatform().name(name + "-bulk").daemon(true).factory());
        executor.setRemoveOnCancelPolicy(true);
    }

    /** Runs the work after all earlier work, but not after this was closed. */
    @Override
    public void execute(Runnable work) {
        try {
            executor.execute(guarded(work));
        } catch (RejectedExecutionException e) {
            // This was closed, so nobody waits for the result.
        }
    }

    /** Runs the work repeatedly, for the first time after one period, until this is closed. */
    public void every(Duration period, Runnable work) {
        executor.scheduleWithFixedDelay(
                guarded(work), period.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
    }

    private Runnable guarded(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (Throwable e) {
                halt.halt(ExitCode.SOFTWARE, "the bulk thread broke: " + e, e);
            }
        };
    }

    /** Removes waiting work. Current work ends normally. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
