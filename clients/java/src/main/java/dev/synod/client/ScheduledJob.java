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
    private volatile boolean closed;

    ScheduledJob(Jobs jobs, JobSpec spec, JobTask<?> task) {
        this.jobs = jobs;
        this.spec = spec;
        thread = new Thread(() -> runAll(task), "synod-job-" + spec.getName());
        thread.setDaemon(false);
        thread.start();
    }

    /**
     * Stops the job in this client. It interrupts a running task, and waits for it, at most for one TTL and
     * the time of a call. In a task, it does not wait.
     */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            if (!jobs.isInsideRun()) {
                TimeUnit.NANOSECONDS.timedJoin(thread, jobs.stopNanos());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void runAll(JobTask<?> task) {
        @Nullable
        CoordinationException logged = null;
        try {
            while (!closed && !jobs.isClosed()) {
                try {
                    perform(jobs.next(spec, false).orElseThrow(), task);
                    logged = null;
                } catch (CoordinationException refusal) {
                    if (jobs.isClosed()) {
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
        }
    }

    private void perform(Run run, JobTask<?> task) {
        try {
            run.perform(task);
        } catch (Throwable failure) { // the next run may succeed
            boolean isStop = failure instanceof LockLostException || failure instanceof InterruptedException;
            if (!isStop || !(closed || jobs.isClosed())) {
                LOG.log(Level.ERROR, run + " ended with an exception", failure);
            }
        }
    }
}
