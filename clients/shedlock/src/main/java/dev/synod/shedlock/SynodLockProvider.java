package dev.synod.shedlock;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.FencingToken;
import dev.synod.client.LockHandle;
import dev.synod.client.Names;
import dev.synod.client.SessionState;
import java.time.Instant;
import java.util.Optional;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;

/**
 * Guards each job with the lock {@code shedlock/NAME}, so a process that dies frees its jobs without waiting
 * for {@code lockAtMostFor}. A job that still runs after that time continues with its lock, and a warning is
 * logged. The end of {@code lockAtLeastFor} is stored under the key of the same name before the job starts,
 * and so also holds after a crash. Names are {@linkplain Names#escape escaped}.
 *
 * <p>If the session of the client has expired, the next job {@linkplain Coordination#renew renews} it. All
 * methods may be called on any thread.
 */
public final class SynodLockProvider implements ExtensibleLockProvider {
    private static final String PREFIX = "shedlock/";

    private final Coordination coordination;
    private final boolean warns;

    /** Creates a provider that logs a warning after {@code lockAtMostFor}. It never closes the client. */
    public SynodLockProvider(Coordination coordination) {
        this(coordination, true);
    }

    private SynodLockProvider(Coordination coordination, boolean warns) {
        this.coordination = coordination;
        this.warns = warns;
    }

    /**
     * Returns a provider that logs no warning after {@code lockAtMostFor}. With either provider, a job keeps
     * its lock until it has ended.
     */
    public SynodLockProvider holdUntilDone() {
        return new SynodLockProvider(coordination, false);
    }

    /**
     * Returns the lock of the job that this thread runs, for {@link LockHandle#ensureHeld} and
     * {@link LockHandle#onLost}. Do not close it. If jobs are nested, it is the lock of the innermost one.
     *
     * @throws IllegalStateException if this thread runs no such job
     */
    public static LockHandle currentLock() {
        return JobRun.current().orElseThrow(() -> new IllegalStateException("""
                this thread runs no job that Synod has locked; call this method in a job with \
                @SchedulerLock, and pass the result to other threads""")).lock();
    }

    /** Returns the fencing token of the {@link #currentLock}. */
    public static FencingToken currentToken() {
        return currentLock().fencingToken();
    }

    /**
     * Acquires the lock of a job, without waiting for its holder.
     *
     * @return empty if the job runs elsewhere, if its {@code lockAtLeastFor} has not passed, or if this
     *     thread is interrupted
     * @throws LockException if the sidecar did not answer or refused, or if the name begins with
     *     {@code @NAMESPACE/}; the job does not run
     */
    @Override
    public Optional<SimpleLock> lock(LockConfiguration job) {
        if (Names.hasNamespace(job.getName())) { // escaped, it would exclude nobody in that namespace
            throw new LockException("""
                    the job %s does not run, because its name begins with @NAMESPACE/; rename it, or give \
                    the provider a client of that Synod namespace""".formatted(job.getName()));
        }
        // Not the time of the answer: after a slow call, a job that has run elsewhere would be due again.
        Instant asked = ClockProvider.now();
        try {
            renewIfExpired();
            String name = PREFIX + Names.escape(job.getName());
            NextRun next = NextRun.read(coordination.values(), name);
            if (next.isAfter(asked)) {
                return Optional.empty();
            }
            return coordination.lock(name).tryAcquire()
                    .flatMap(handle -> JobRun.start(handle, next, job, warns));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (CoordinationException failure) {
            throw new LockException("the job %s does not run, because it cannot be locked: %s"
                    .formatted(job.getName(), failure.getMessage()), failure);
        }
    }

    private void renewIfExpired() {
        if (coordination.session().state() != SessionState.EXPIRED) {
            return;
        }
        try {
            coordination.renew();
        } catch (IllegalStateException renewedOrClosed) {
            // Either another thread was first, or the client is closed and the next call reports that.
        }
    }
}
