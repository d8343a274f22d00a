package dev.synod.client;

import dev.synod.api.ScopedNames;
import dev.synod.claim.Claim;
import dev.synod.claim.LockOrder;
import dev.synod.coordination.v1.ErrorReason;
import io.grpc.Status;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Acquires a set of locks together. All clients acquire them in the same order, so callers with overlapping
 * sets never deadlock, and none starves. While the sidecar has no room for its next request, a set holds
 * nothing. A wait that ends leaves nothing held. Instances are immutable and can be shared.
 */
public final class NamedLocks {
    private final Coordination coordination;
    private final List<String> names;
    private final LockMode mode;

    /**
     * Work to do while a set of locks is held.
     *
     * @param <R> the result of the work
     * @param <X> the exception that the work may throw
     */
    @FunctionalInterface
    public interface Task<R, X extends Exception> {
        /** Does the work. The client interrupts the thread if one of the locks is lost. */
        R run(LockSet locks) throws X;
    }

    private NamedLocks(Coordination coordination, List<String> names, LockMode mode) {
        this.coordination = coordination;
        this.names = names;
        this.mode = mode;
    }

    static NamedLocks of(Coordination coordination, Collection<String> names) {
        String namespace = coordination.client().namespace();
        names.forEach(name -> Names.checked("lock", name, namespace));
        try {
            List<String> ordered = LockOrder.of(names, name -> ScopedNames.stored(namespace, name));
            return new NamedLocks(coordination, ordered, LockMode.EXCLUSIVE);
        } catch (IllegalArgumentException e) {
            throw new CoordinationException(Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_ARGUMENT_INVALID, String.valueOf(e.getMessage()));
        }
    }

    /** Returns this set for a reader, which shares each lock with other shared holders. */
    public NamedLocks shared() {
        return new NamedLocks(coordination, names, LockMode.SHARED);
    }

    /**
     * Acquires all locks, and waits at most {@code wait} for all of them together. Exceptions and interrupts
     * are as in {@link NamedLock#acquire(Duration)}.
     */
    public LockSet acquire(Duration wait) throws InterruptedException {
        long nanos = Math.max(0, Times.nanos(wait));
        // Beyond 146 years, sums of nanoseconds would overflow.
        return new SetRequest(coordination.client(), coordination.session(), names, mode,
                nanos >= Long.MAX_VALUE / 2 ? Claim.UNLIMITED : nanos).await();
    }

    /** Acquires all locks, and waits for them without a limit. */
    public LockSet acquire() throws InterruptedException {
        return acquire(ChronoUnit.MILLENNIA.getDuration());
    }

    /** Acquires all locks if they are free. The result is empty if others hold one or wait for it. */
    public Optional<LockSet> tryAcquire() throws InterruptedException {
        try {
            return Optional.of(acquire(Duration.ZERO));
        } catch (LockTimeoutException busy) {
            return Optional.empty();
        }
    }

    /**
     * Runs {@code task} while holding all locks, as {@link NamedLock#call} does. If one lock is lost, the
     * client interrupts the task, and keeps the other locks until the task has ended.
     */
    public <R, X extends Exception> R call(Duration wait, Task<R, X> task) throws X, InterruptedException {
        Objects.requireNonNull(task, "task");
        try (LockSet locks = acquire(wait)) {
            return locks.run(task);
        }
    }

    @Override
    public String toString() {
        return "locks " + String.join(", ", names);
    }
}
