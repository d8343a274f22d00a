package dev.synod.shedlock;

import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.Values;
import dev.synod.coordination.v1.ErrorReason;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of a job, from the grant of its lock to the release. */
final class Run {
    private static final Logger LOG = LoggerFactory.getLogger(SynodLockProvider.class);
    private static final int NESTED_MAX = 16;

    /** The runs that each thread has started, innermost first. Any thread may end a run. */
    private static final ThreadLocal<Deque<Run>> STARTED =
            ThreadLocal.withInitial(ConcurrentLinkedDeque::new);

    private final LockHandle handle;
    private final Values values;
    private final boolean limited;
    private final Deque<Run> started = STARTED.get();

    private Run(LockHandle handle, Values values, boolean limited) {
        this.handle = handle;
        this.values = values;
        this.limited = limited;
    }

    /**
     * Starts a run, or releases the lock if the job has run elsewhere since {@code next} was read.
     *
     * @param limited whether the lock is released after {@code lockAtMostFor}
     */
    static Optional<SimpleLock> start(
            LockHandle handle, NextRun next, LockConfiguration job, boolean limited) {
        boolean stored = false;
        try {
            stored = next.replace(handle, job);
        } finally {
            if (!stored) {
                handle.close();
            }
        }
        return stored ? Optional.of(new Run(handle, next.values(), limited).begin(job)) : Optional.empty();
    }

    static Run current() {
        Run run = STARTED.get().peekFirst();
        if (run == null) {
            throw new IllegalStateException("""
                    this thread runs no job that Synod has locked; call this method in a job with \
                    @SchedulerLock, and pass the result to other threads""");
        }
        return run;
    }

    LockHandle handle() {
        return handle;
    }

    private SimpleLock begin(LockConfiguration job) {
        if (started.size() >= NESTED_MAX) { // a program may never unlock, and rely on lockAtMostFor
            started.removeIf(run -> !run.handle.isHeld());
        }
        started.addFirst(this);
        handle.onLost(loss -> LOG.warn("the job {} has lost its lock, and may now also run elsewhere: {}",
                job.getName(), loss.text()));
        return new Term(job);
    }

    /**
     * The part of a run until it ends or is extended. ShedLock wants a new object for each extension. Its
     * {@code AbstractSimpleLock} would refuse the unlock after a failed extension, which ends the run.
     */
    private final class Term implements SimpleLock {
        private final LockConfiguration job;
        private final long startNanos = System.nanoTime();
        /** True if {@code lockAtMostFor} has passed, false if the term has ended before that. */
        private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
        private volatile boolean hasEnded;

        Term(LockConfiguration job) {
            this.job = job;
            if (limited) {
                Duration limit = job.getLockAtMostFor();
                timedOut.completeOnTimeout(true, TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS)
                        .thenAccept(late -> {
                            if (late) {
                                LOG.warn("""
                                        the job {} still runs after its lockAtMostFor of {}, so its lock is \
                                        released; raise that limit, or use holdUntilDone""",
                                        job.getName(), limit);
                                handle.closeAsync();
                            }
                        });
            }
        }

        @Override
        public void unlock() {
            checkNotEnded();
            hasEnded = true;
            timedOut.complete(false);
            started.remove(Run.this);
            handle.close();
        }

        @Override
        public Optional<SimpleLock> extend(Duration atMostFor, Duration atLeastFor) {
            checkNotEnded();
            var extended = new LockConfiguration(ClockProvider.now(), job.getName(), atMostFor, atLeastFor);
            // The timer is stopped last, so that the limit still applies after an error.
            if (!isOver() && store(extended) && timedOut.complete(false)) {
                hasEnded = true;
                return Optional.of(new Term(extended));
            }
            // The job still runs. So the run stays current, and its ensureHeld fails.
            timedOut.complete(false);
            handle.close();
            return Optional.empty();
        }

        private void checkNotEnded() {
            if (hasEnded) {
                throw new IllegalStateException("""
                        the lock of the job %s was already unlocked or extended; after an extension, use the \
                        lock that it returned""".formatted(job.getName()));
            }
        }

        /** Reads the clock, because the timer may be late. */
        private boolean isOver() {
            Duration passed = Duration.ofNanos(System.nanoTime() - startNanos);
            return !handle.isHeld() || limited && passed.compareTo(job.getLockAtMostFor()) >= 0;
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
