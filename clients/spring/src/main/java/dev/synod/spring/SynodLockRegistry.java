package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.LockLostException;
import dev.synod.client.LockTimeoutException;
import dev.synod.client.Loss;
import dev.synod.client.NamedLock;
import dev.synod.client.Names;
import dev.synod.client.Session;
import dev.synod.client.SessionExpiredException;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.spring.LockObservations.Attempt;
import io.micrometer.observation.Observation;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.util.CheckedCallable;

/**
 * Synod's locks for Spring Integration. A lock belongs to the thread that has acquired it, and is reentrant.
 * It has no time limit: it lasts until it is unlocked, or lost with the session. Its signal interrupts the
 * thread.
 *
 * <p>If the sidecar refuses, or does not answer within the limit of a wait, acquiring throws
 * {@link CannotAcquireLockException}. If the lock was lost, {@link Lock#unlock} throws
 * {@link ConcurrentModificationException}, as with the other registries of Spring Integration. There are no
 * conditions.
 */
final class SynodLockRegistry implements LockRegistry<Lock> {
    private static final Logger LOG = LoggerFactory.getLogger(SynodLocks.class);

    private final Coordination coordination;
    private final SessionRenewal renewal;
    private final LockedWork work;
    private final LockObservations observations;
    /** Only the locks that are held, so that any number of keys can be used. */
    private final Map<Holder, Hold> holds = new ConcurrentHashMap<>();

    private record Holder(Thread thread, String name) {}

    /** A lock of one thread. Other threads may only interrupt it. */
    private static final class Hold {
        private final Thread thread = Thread.currentThread();
        private final LockHandle handle;
        private final Observation observation;
        private final Runnable end;
        /** How often the thread has acquired the lock. */
        private int count = 1;
        private boolean failed;
        private boolean unlocked;
        private boolean interrupted;

        Hold(LockHandle handle, Observation observation, Runnable end) {
            this.handle = handle;
            this.observation = observation;
            this.end = end;
        }

        synchronized void interrupt() {
            if (!unlocked && !thread.isInterrupted()) {
                thread.interrupt();
                interrupted = true;
            }
        }

        /** Prevents further interrupts, and returns whether there was one. */
        synchronized boolean endInterrupts() {
            unlocked = true;
            return interrupted;
        }
    }

    SynodLockRegistry(Coordination coordination, SessionRenewal renewal, LockedWork work,
            LockObservations observations) {
        this.coordination = coordination;
        this.renewal = renewal;
        this.work = work;
        this.observations = observations;
    }

    /**
     * Returns the lock whose name is the {@linkplain Names#escape escaped} text of {@code key}.
     *
     * @param key a text, a number, a UUID or an enum constant. The text of other objects may differ between
     *     processes, which would then use different locks
     */
    @Override
    public Lock obtain(Object key) {
        return new View(nameOf(key));
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T executeLocked(Object key,
            CheckedCallable<T, E> block) throws E, InterruptedException {
        return LockRegistry.super.executeLocked(key, signalling(key, block));
    }

    @Override
    public <T extends @Nullable Object, E extends Throwable> T executeLocked(Object key, Duration wait,
            CheckedCallable<T, E> block) throws E, InterruptedException, TimeoutException {
        return LockRegistry.super.executeLocked(key, wait, signalling(key, block));
    }

    /** Notes a failure of the outermost block, so that the unlock signals the work that it has started. */
    private <T extends @Nullable Object, E extends Throwable> CheckedCallable<T, E> signalling(
            Object key, CheckedCallable<T, E> block) {
        return () -> {
            try {
                return block.call();
            } catch (Throwable failure) {
                Hold hold = holds.get(new Holder(Thread.currentThread(), nameOf(key)));
                if (hold != null && hold.count == 1) {
                    hold.failed = true;
                }
                throw failure;
            }
        };
    }

    private static String nameOf(Object key) {
        if (key instanceof CharSequence || key instanceof Number || key instanceof UUID
                || key instanceof Enum) {
            if (Names.hasNamespace(key.toString())) { // escaped, it would exclude nobody in that namespace
                throw new IllegalArgumentException("""
                        the key "%.64s" begins with @NAMESPACE/; use Coordination.lock for a lock of another \
                        Synod namespace, or Names.escape for a key that is only a text""".formatted(key));
            }
            return Names.escape(key.toString());
        }
        throw new IllegalArgumentException(
                "the key of a lock is %s; allowed: a String, a number, a UUID and an enum constant"
                        .formatted(key == null ? "null" : "a " + key.getClass().getName()));
    }

    private Hold holdOf(Holder holder) {
        Hold hold = holds.get(holder);
        if (hold == null) {
            throw new IllegalMonitorStateException(
                    "this thread does not hold the lock %s; use a lock on the thread that has acquired it"
                            .formatted(holder.name));
        }
        return hold;
    }

    private interface Interruptible {
        boolean run() throws InterruptedException;
    }

    private static boolean uninterruptibly(Interruptible call) {
        boolean interrupted = Thread.interrupted();
        try {
            while (true) {
                try {
                    return call.run();
                } catch (InterruptedException again) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    final class View implements Lock {
        private final String name;
        private final NamedLock lock;

        View(String name) {
            this.name = name;
            lock = coordination.lock(name);
        }

        LockHandle handle() {
            return holdOf(new Holder(Thread.currentThread(), name)).handle;
        }

        @Override
        public void lock() {
            uninterruptibly(() -> acquire(() -> await(Long.MAX_VALUE)));
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            acquire(() -> await(Long.MAX_VALUE));
        }

        @Override
        public boolean tryLock() {
            return uninterruptibly(() -> acquire(lock::tryAcquire));
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return acquire(() -> await(Math.max(0, unit.toNanos(time))));
        }

        /** Continues in the next session if this one expires. The largest timeout means no limit. */
        private Optional<LockHandle> await(long timeoutNanos) throws InterruptedException {
            long startNanos = System.nanoTime();
            LongSupplier leftNanos = () -> timeoutNanos - (System.nanoTime() - startNanos);
            while (true) {
                Session session = coordination.session();
                try {
                    return Optional.of(lock.acquire(Duration.ofNanos(leftNanos.getAsLong())));
                } catch (SessionExpiredException expired) {
                    if (!renewal.awaitNext(session, leftNanos.getAsLong())) {
                        throw expired;
                    }
                } catch (LockTimeoutException late) {
                    if (late.isUnconfirmed()) {
                        throw late;
                    }
                    return Optional.empty();
                } catch (CoordinationException failure) {
                    // The end of the claim can be reported before the end of its session.
                    if (failure.reason() != ErrorReason.ERROR_REASON_CLAIM_LOST) {
                        throw failure;
                    }
                }
            }
        }

        private boolean acquire(Attempt<LockHandle, InterruptedException> attempt)
                throws InterruptedException {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            Holder holder = new Holder(Thread.currentThread(), name);
            Hold hold = holds.get(holder);
            try {
                if (hold != null) {
                    hold.handle.ensureHeld();
                    hold.count++;
                    return true;
                }
                Optional<LockHandle> granted = observations.waiting(attempt);
                granted.ifPresent(handle -> {
                    Runnable end =
                            work.begin("the lock " + name, () -> holder.thread == Thread.currentThread());
                    Hold first = new Hold(handle.asBlock(), observations.holding(), end);
                    holds.put(holder, first);
                    handle.onLost(loss -> {
                        if (loss.kind() != Loss.Kind.RELEASED) {
                            LOG.warn("the work under the lock {} must stop: {}", name, loss.text());
                        }
                        first.interrupt();
                    });
                });
                return granted.isPresent();
            } catch (CoordinationException failure) {
                throw new CannotAcquireLockException(
                        "the lock %s cannot be acquired: %s".formatted(name, failure.getMessage()), failure);
            }
        }

        @Override
        public void unlock() {
            Holder holder = new Holder(Thread.currentThread(), name);
            Hold hold = holdOf(holder);
            try {
                hold.handle.ensureHeld();
            } catch (LockLostException lost) {
                hold.observation.error(lost);
                throw new ConcurrentModificationException("""
                        the lock %s was lost before it was unlocked (%s); another holder may have worked at \
                        the same time, so check the data that it protects"""
                        .formatted(name, lost.loss().text()), lost);
            } finally {
                hold.count--;
                if (hold.count == 0) {
                    holds.remove(holder);
                    release(hold);
                }
            }
        }

        private void release(Hold hold) {
            if (hold.endInterrupts() && holds.values().stream()
                    .allMatch(other -> other.thread != hold.thread || other.handle.isHeld())) {
                Thread.interrupted(); // the interrupt was meant only for the work under this lock
            }
            if (hold.failed) {
                hold.handle.signal("its block failed");
            }
            hold.handle.close();
            hold.end.run();
            hold.observation.stop();
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("the locks of Synod have no conditions");
        }

        @Override
        public String toString() {
            return lock.toString();
        }
    }
}
