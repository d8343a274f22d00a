package dev.synod.spring;

import dev.synod.client.Coordination;
import dev.synod.client.CoordinationException;
import dev.synod.client.LockHandle;
import dev.synod.client.LockLostException;
import dev.synod.client.LockTimeoutException;
import dev.synod.client.NamedLock;
import dev.synod.client.Names;
import dev.synod.spring.LockObservations.Attempt;
import io.micrometer.observation.Observation;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.dao.CannotAcquireLockException;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Synod's locks for Spring Integration. A lock belongs to the thread that has acquired it, and is reentrant.
 * It has no time limit: it lasts until it is unlocked, or lost with the session.
 *
 * <p>If the sidecar does not answer or refuses, acquiring throws {@link CannotAcquireLockException}. If the
 * lock was lost, {@link Lock#unlock} throws {@link ConcurrentModificationException}, as with the other
 * registries of Spring Integration. There are no conditions.
 *
 * <p>The interface has a type parameter only from Spring Integration 7 on, and the raw type works with both
 * versions. This class is not public, because its inherited methods would be raw in version 7.
 */
final class SynodLockRegistry implements LockRegistry {
    private final Coordination coordination;
    private final LockObservations observations;
    /** Only the locks that are held, so that any number of keys can be used. */
    private final Map<Holder, Hold> holds = new ConcurrentHashMap<>();

    private record Holder(Thread thread, String name) {}

    /** A lock that was acquired {@code count} times. */
    private record Hold(LockHandle handle, Observation observation, int count) {
        Hold plus(int more) {
            return new Hold(handle, observation, count + more);
        }
    }

    SynodLockRegistry(Coordination coordination, LockObservations observations) {
        this.coordination = coordination;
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

    private static String nameOf(Object key) {
        if (key instanceof CharSequence || key instanceof Number || key instanceof UUID
                || key instanceof Enum) {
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
            uninterruptibly(() -> acquire(() -> Optional.of(lock.acquire())));
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            acquire(() -> Optional.of(lock.acquire()));
        }

        @Override
        public boolean tryLock() {
            return uninterruptibly(() -> acquire(lock::tryAcquire));
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            return acquire(() -> {
                try {
                    return Optional.of(lock.acquire(Duration.ofNanos(unit.toNanos(time))));
                } catch (LockTimeoutException late) {
                    if (late.isUnconfirmed()) {
                        throw late;
                    }
                    return Optional.empty();
                }
            });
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
                    holds.put(holder, hold.plus(1));
                    return true;
                }
                Optional<LockHandle> granted = observations.waiting(attempt);
                granted.ifPresent(handle -> holds.put(holder, new Hold(handle, observations.holding(), 1)));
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
                if (hold.count > 1) {
                    holds.put(holder, hold.plus(-1));
                } else {
                    holds.remove(holder);
                    hold.handle.close();
                    hold.observation.stop();
                }
            }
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
