package dev.synod.client;

import dev.synod.coordination.v1.JobSpec;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A {@link Job} that runs in the background. It keeps the JVM alive until it or its client is closed. */
public final class ScheduledJob implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.synod.client");
    private static final long PAUSE_MILLIS = 1_000;

    private final Jobs jobs;
    private final JobSpec spec;
    private final Thread thread;
    private final ExitHook hook;
    private volatile boolean closed;
    private volatile @Nullable Run current;

    ScheduledJob(Jobs jobs, JobSpec spec, JobTask<?> task) {
        this.jobs = jobs;
        this.spec = spec;
        thread = new Thread(() -> runAll(task), "synod-job-" + spec.getName());
        thread.setDaemon(false);
        hook = new ExitHook(spec.getName(), this::atExit);
        thread.start();
    }

    /** Without a time to finish, the application decides when the task ends: it may have its own hook. */
    private void atExit() {
        Run run = current;
        if (run != null && run.isExiting()) {
            run.end(Run.Outcome.FAILED, "the task has called System.exit");
        } else if (StreamHold.finishNanos(spec) > 0) {
            close();
        } else if (run != null) {
            join(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
            if (run.isHeld()) { // the logging system may have shut down
                System.err.printf(
                        "synod: the JVM exits during %s; close the job first, or set finishWithin%n",
                        run);
            }
        }
    }

    /**
     * Stops the job in this client. It interrupts a running task after {@link Job#finishWithin}, and waits
     * for it, at most for one TTL and the time of a call. In a task, it does not wait.
     */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        if (!jobs.streams().isInsideWork()) {
            join(StreamHold.finishNanos(spec) + jobs.streams().stopNanos());
        }
    }

    private void join(long nanos) {
        try {
            TimeUnit.NANOSECONDS.timedJoin(thread, nanos);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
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
            hook.remove();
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
