package dev.synod.spring;

import dev.synod.shedlock.JobRun;
import dev.synod.shedlock.SynodLockProvider;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Synod's provider as part of an application: its jobs are measured, and a shutdown waits for them. */
final class StarterLockProvider implements ExtensibleLockProvider {
    private static final Logger LOG = LoggerFactory.getLogger(SynodLockProvider.class);

    private final SynodLockProvider provider;
    private final LockObservations observations;
    private final LockedWork work;

    StarterLockProvider(SynodLockProvider provider, LockObservations observations, LockedWork work) {
        this.provider = provider;
        this.observations = observations;
        this.work = work;
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        CompletableFuture<JobRun> started = new CompletableFuture<>();
        // Registered before the check, so that a shutdown either prevents the job or waits for it.
        Runnable end = work.begin("the job " + job.getName(),
                () -> started.isDone() && started.join().isOnCurrentThread());
        Optional<SimpleLock> lock = Optional.empty();
        try {
            if (work.isClosedByAnotherThread() && JobRun.current().isEmpty()) {
                LOG.info("the job {} does not start, because the application shuts down", job.getName());
            } else {
                lock = observations.waiting(() -> provider.lock(job));
            }
        } finally {
            if (lock.isEmpty()) {
                end.run();
            }
        }
        if (lock.isPresent()) {
            JobRun run = JobRun.current().orElseThrow();
            started.complete(run);
            run.ended().thenRun(end).thenRun(observations.holding()::stop);
        }
        return lock;
    }
}
