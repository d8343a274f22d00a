package dev.synod.shedlock;

import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.LockLostException;
import dev.synod.client.Loss;
import dev.synod.client.Values;
import dev.synod.coordination.v1.ErrorReason;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One run of a job, from the grant of its lock to the release. The lock lasts until the work has ended, also
 * after a signal. The signal interrupts a job that a {@link LockingTaskExecutor} runs. Any thread may use an
 * instance.
 */
public final class JobRun {
    private static final Logger LOG = LoggerFactory.getLogger(SynodLockProvider.class);
    private static final int RELEASE_SECONDS_MAX = 5;

    /** The runs that each thread has started, innermost first. Any thread may end a run. */
    private static final ThreadLocal<Deque<JobRun>> STARTED =
            ThreadLocal.withInitial(ConcurrentLinkedDeque::new);

    private final LockHandle handle;
    private final Values values;
    private final Deque<JobRun> started = STARTED.get();
    /** The call of the job until it is unlocked, and the stages of {@link #holdUntil}. */
    private final AtomicInteger parts = new AtomicInteger(1);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** Becomes true when {@code lockAtMostFor} has passed, or false if no warning is needed. */
    private volatile CompletableFuture<Boolean> timer = CompletableFuture.completedFuture(false);
    private final Interruption interruption = new Interruption();
    private volatile boolean finished;

    private JobRun(LockHandle handle, Values values) {
        this.handle = handle;
        this.values = values;
    }

    /**
     * Starts a run, or releases the lock if the job has run elsewhere since {@code next} was read.
     *
     * @param warns whether a warning is logged after {@code lockAtMostFor}
     */
    static Optional<SimpleLock> start(
            LockHandle handle, NextRun next, LockConfiguration job, boolean warns) {
        boolean stored = false;
        try {
            stored = next.replace(handle, job);
        } finally {
            if (!stored) {
                handle.close();
            }
        }
        return stored ? Optional.of(new JobRun(handle, next.values()).begin(job, warns)) : Optional.empty();
    }

    /** Returns the run of the job on this thread. If jobs are nested, it is the innermost one. */
    public static Optional<JobRun> current() {
        return Optional.ofNullable(STARTED.get().peekFirst());
    }

    /** Returns whether the current thread has started this run, and has not yet returned from the job. */
    public boolean isOnCurrentThread() {
        return STARTED.get().contains(this);
    }

    /** Returns the lock of this run. Do not close it. */
    public LockHandle lock() {
        return handle;
    }

    /** Returns the values of the client, whose writes succeed only while this run has its lock. */
    public Values values() {
        return values.whileHeld(handle);
    }

    /** Declares that the work is complete, so that the run does not count as lost after a signal. */
    public void markFinished() {
        finished = true;
    }

    /**
     * Checks that work which has returned normally was complete. Call it before the lock is released.
     *
     * @throws LockLostException if the run has had its signal, and {@link #markFinished} was not called
     */
    public void ensureComplete() {
        if (!finished) {
            handle.ensureHeld();
        }
    }

    /**
     * Keeps the lock after the job has returned, until {@code work} is completed. If the work fails, the
     * listeners of {@link LockHandle#onLost} are called before the release.
     *
     * @throws IllegalStateException if this run has ended
     */
    public void holdUntil(CompletionStage<?> work) {
        if (parts.getAndUpdate(count -> count == 0 ? 0 : count + 1) == 0) {
            throw new IllegalStateException(
                    "the run with %s has ended; call holdUntil before the job returns".formatted(handle));
        }
        work.whenComplete((result, failure) -> {
            if (failure != null) {
                handle.signal("its job failed or was cancelled");
            }
            if (endPart()) { // without blocking, because this may be the thread of an event loop
                handle.closeAsync().orTimeout(RELEASE_SECONDS_MAX, TimeUnit.SECONDS)
                        .whenComplete((nothing, late) -> ended.complete(null));
            }
        });
    }

    /**
     * Returns a stage that is completed when all work has ended and the lock is released. During an outage,
     * it is completed after some seconds, and the release continues in the background.
     */
    public CompletionStage<Void> ended() {
        return ended.minimalCompletionStage();
    }

    /** Returns whether that was the last part. */
    private boolean endPart() {
        if (parts.decrementAndGet() > 0) {
            return false;
        }
        timer.complete(false);
        return true;
    }

    private SimpleLock begin(LockConfiguration job, boolean warns) {
        started.addFirst(this);
        handle.asBlock().onLost(loss -> {
            if (loss.kind() != Loss.Kind.RELEASED) {
                LOG.warn("the job {} has lost its lock, and must stop: {}", job.getName(), loss.text());
            }
            interruption.send();
        });
        if (warns) {
            warnIfOverdue(job);
        }
        return new Term(job.getName());
    }

    private void warnIfOverdue(LockConfiguration job) {
        Duration limit = job.getLockAtMostFor();
        timer = new CompletableFuture<>();
        timer.completeOnTimeout(true, TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS)
                .thenAccept(late -> {
                    if (late && handle.isHeld()) {
                        LOG.warn("""
                                the job {} still runs after its lockAtMostFor of {}, and keeps its lock \
                                until it has ended. If it hangs, use force in the namespace of this client: \
                                synodctl lock break {}""", job.getName(), limit, handle.name());
                    }
                });
    }

    /**
     * The part of a run until it ends or is extended. ShedLock wants a new object for each extension. Its
     * {@code AbstractSimpleLock} would refuse the unlock after a failed extension.
     */
    private final class Term implements SimpleLock {
        private final String name;
        private volatile boolean hasEnded;

        Term(String name) {
            this.name = name;
        }

        @Override
        public void unlock() {
            checkNotEnded();
            hasEnded = true;
            started.remove(JobRun.this);
            if (interruption.end() && started.stream().allMatch(outer -> outer.handle.isHeld())) {
                Thread.interrupted(); // the interrupt was meant only for this job
            }
            if (endPart()) {
                handle.close();
                ended.complete(null);
            } else {
                handle.detachBlock();
            }
        }

        @Override
        public Optional<SimpleLock> extend(Duration atMostFor, Duration atLeastFor) {
            checkNotEnded();
            var extended = new LockConfiguration(ClockProvider.now(), name, atMostFor, atLeastFor);
            if (handle.isHeld() && store(extended)) {
                hasEnded = true;
                if (timer.complete(false)) { // a run gets at most one warning
                    warnIfOverdue(extended);
                }
                return Optional.of(new Term(name));
            }
            // The job still runs. So the run stays current and keeps its claim, but its ensureHeld fails.
            handle.signal("its job could not extend it");
            return Optional.empty();
        }

        private void checkNotEnded() {
            if (hasEnded) {
                throw new IllegalStateException("""
                        the lock of the job %s was already unlocked or extended; after an extension, use the \
                        lock that it returned""".formatted(name));
            }
        }

        private boolean store(LockConfiguration extended) {
            try {
                return NextRun.read(values, handle.name()).replace(handle, extended);
            } catch (CoordinationException failure) {
                if (failure.reason() == ErrorReason.ERROR_REASON_FENCING_TOKEN_STALE || !handle.isHeld()) {
                    return false;
                }
                throw new LockException("the lock of the job %s cannot be extended: %s"
                        .formatted(extended.getName(), failure.getMessage()), failure);
            }
        }
    }
}
