package dev.synod.client;

import dev.synod.coordination.v1.JobSpec;
import java.lang.System.Logger.Level;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A {@link Job} that runs in the background. It keeps the JVM alive until it or its client is closed. */
public final class ScheduledJob implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.synod.client");
    private static final long PAUSE_MILLIS = 1_000;

    private final Jobs jobs;
    private final JobSpec spec;
    private final Thread thread;
    /** Completed when the job has ended, or its time to stop is over. A task may still run. */
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private volatile boolean closed;
    private volatile @Nullable Run current;

    ScheduledJob(Jobs jobs, JobSpec spec, JobTask<?> task) {
        this.jobs = jobs;
        this.spec = spec;
        thread = new Thread(() -> runAll(task), "synod-job-" + spec.getName());
        thread.setDaemon(true);
        var hook = new ExitHook(spec.getName(), this::atExit);
        jobs.streams().client.link().trackService(over);
        thread.start();
        var keeper = new Thread(() -> {
            whenOver().join();
            hook.remove();
        }, "synod-keep-" + spec.getName());
        keeper.setDaemon(false);
        keeper.start();
    }

    private void atExit() {
        Run run = current;
        if (run == null || !run.endIfExiting()) {
            close();
        }
    }

    /**
     * Stops the job in this client. It interrupts a running task after {@link Job#finishWithin}, and waits
     * for it, at most for one TTL and the time of a call. The run keeps its lock for as long as the task
     * runs. In a task, this does not wait.
     */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        var _ = over.completeOnTimeout(null,
                StreamHold.finishNanos(spec) + jobs.streams().stopNanos(), TimeUnit.NANOSECONDS);
        if (jobs.streams().isInsideWork()) {
            return;
        }
        try {
            Client.await(whenOver());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private CompletableFuture<Void> whenOver() {
        return over.exceptionally(clientClosed -> null);
    }

    private void runAll(JobTask<?> task) {
        @Nullable
        CoordinationException logged = null;
        try {
            while (!closed && !jobs.streams().isClosed()) {
                try {
                    perform(jobs.next(spec, false).orElseThrow(), task);
                    logged = null;
                } catch (CoordinationException refusal) {
                    if (jobs.streams().isClosed()) {
                        return;
                    }
                    if (logged == null || logged.reason() != refusal.reason()) {
                        LOG.log(Level.ERROR, "the job %s does not run, and keeps trying: %s"
                                .formatted(spec.getName(), refusal.getMessage()));
                    }
                    logged = refusal;
                    Thread.sleep(PAUSE_MILLIS);
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt(); // from close()
        } finally {
            over.complete(null);
        }
    }

    private void perform(Run run, JobTask<?> task) {
        current = run;
        try {
            run.perform(task);
        } catch (Throwable failure) { // the next run may succeed
            boolean isStop = failure instanceof LockLostException || failure instanceof InterruptedException;
            if (!isStop || !(closed || jobs.streams().isClosed())) {
                LOG.log(Level.ERROR, run + " ended with an exception", failure);
            }
        } finally {
            current = null;
        }
    }
}
