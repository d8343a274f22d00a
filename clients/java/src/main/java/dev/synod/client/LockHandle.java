package dev.synod.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lock that this client holds. It belongs to the code that has the handle, not to a thread. A lost lock
 * stays lost, even if the session recovers: close the handle and acquire the lock again. The client keeps
 * others out until the handle is closed, even if the client is closed first.
 *
 * <p>All methods may be called on any thread.
 */
public final class LockHandle implements AutoCloseable {
    private final LockClaim claim;
    private final LockClaim.Grant grant;
    private final Callbacks.Queue queue;
    private final Work work;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Consumer<Loss>> listeners = new ArrayList<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private boolean closed;
    private volatile @Nullable Loss revoked;

    LockHandle(LockClaim claim, LockClaim.Grant grant) {
        this.claim = claim;
        this.grant = grant;
        queue = claim.client().callbacks().newQueue();
        work = claim.session().begin(Work.Kind.LOCK, claim.name(), grant.token);
    }

    /**
     * Returns the fencing token of the grant. It is larger than the tokens of all earlier grants, and the
     * same for all handles that share the grant.
     */
    public FencingToken fencingToken() {
        return new FencingToken(grant.token);
    }

    /** Returns the name of the lock. */
    public String name() {
        return claim.name();
    }

    /** Returns the name of the owner, within the session, that holds the lock. */
    public String owner() {
        return claim.owner();
    }

    /**
     * Returns whether the lock is held and guaranteed, by the clock of this process. The answer can be
     * outdated at once, because the process may be paused before it acts on the answer. The fencing token
     * protects data in that case.
     */
    public boolean isHeld() {
        return loss() == null && !isClosed() && claim.session().isGuaranteed();
    }

    /** Throws a {@link LockLostException} unless {@link #isHeld} is true. */
    public void ensureHeld() {
        Loss loss = loss();
        if (loss != null) {
            throw new LockLostException(claim.toString(), loss);
        }
        if (isClosed()) {
            throw new LockLostException(claim.toString(),
                    new Loss(Loss.Kind.RELEASED, "this handle was closed"));
        }
        if (!claim.session().isGuaranteed()) {
            throw new LockLostException(claim.toString(), Loss.GUARANTEE_ENDED);
        }
    }

    /** Returns how long the lock is still guaranteed; zero if it is not. */
    public Duration guaranteedFor() {
        return isHeld() ? claim.session().guaranteedFor() : Duration.ZERO;
    }

    /**
     * Calls {@code listener} once if the lock is lost before this handle is closed. The call comes on a
     * separate thread and before the guarantee ends, or at once if the lock is already lost. The listener may
     * close the handle.
     */
    public LockHandle onLost(Consumer<Loss> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        lock.lock();
        try {
            if (closed) {
                return this;
            }
            Loss loss = loss();
            if (loss == null) {
                listeners.add(listener);
            } else {
                queue.add(() -> listener.accept(loss));
            }
            return this;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Declares that the calling thread works under this lock until the handle is closed.
     * {@link Coordination#close} then waits for that even while the JVM exits, at most for one TTL.
     */
    public LockHandle asBlock() {
        work.thread = Thread.currentThread();
        work.isBlock = true;
        return this;
    }

    /** Declares that the work of {@link #asBlock} has left its thread, which may now wait for it. */
    public void detachBlock() {
        work.thread = null;
    }

    /** The same as {@link #signal(String)}. */
    public void revoke(String reason) {
        signal(reason);
    }

    /**
     * Tells the work under this handle to stop, for example because a part of it has failed. The handle
     * counts as lost at once, and its listeners are called. The lock stays held until they have returned and
     * the handle is closed. After one TTL, the client reports the work as stuck. This method does not wait.
     *
     * @param reason the text of the {@link Loss}
     */
    public void signal(String reason) {
        Objects.requireNonNull(reason, "the reason is null");
        signal(new Loss(Loss.Kind.RELEASED, reason));
    }

    void signal(Loss loss) {
        lock.lock();
        try {
            if (!closed && revoked == null) {
                revoked = loss;
                tellLost(loss);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Releases the lock if this is the last handle that shares it, and waits for that, at most as long as a
     * call may take. This method never throws, not even if the lock was lost. If the lock cannot be released
     * now, the client tries again in the background. A second close has no effect.
     */
    @Override
    public void close() {
        awaitRelease(closing());
    }

    void awaitRelease(CompletableFuture<Void> release) {
        try {
            release.get(claim.client().callNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt(); // the release continues in the background
        } catch (TimeoutException | ExecutionException later) {
            // the release continues in the background, until the session ends
        }
    }

    /** Releases the lock as {@link #close} does, without waiting. */
    public CompletableFuture<Void> closeAsync() {
        return claim.client().handedOut(closing().exceptionally(clientClosed -> null));
    }

    CompletableFuture<Void> closing() {
        lock.lock();
        try {
            if (closed) {
                return released;
            }
            closed = true;
            listeners.clear();
        } finally {
            lock.unlock();
        }
        claim.client().link().track(released); // a closed client drops the task
        if (releasesAfterListeners()) {
            queue.add(this::release);
        } else {
            release();
        }
        return released;
    }

    boolean releasesAfterListeners() {
        return revoked != null && !queue.isCurrent();
    }

    private void release() {
        claim.client().loop().executeHere(() -> Futures.whenDone(
                claim.close(this), (nothing, failure) -> released.complete(null)));
    }

    Work work() {
        return work;
    }

    /** Notes that the current thread has acquired the lock, and will probably release it. */
    LockHandle acquiredHere() {
        work.thread = Thread.currentThread();
        return this;
    }

    private @Nullable Loss loss() {
        Loss ofGrant = grant.loss;
        return ofGrant != null ? ofGrant : revoked;
    }

    /** Releases the lock as {@link #close} does, without reporting when that is done. */
    void closeLater() {
        var _ = closing();
    }

    @Override
    public String toString() {
        return claim + ", token " + grant.token;
    }

    /** Notifies each listener once. Without a listener, an unexpected loss is logged. */
    void tellLost(Loss loss) {
        lock.lock();
        try {
            if (listeners.isEmpty() && !closed && revoked == null
                    && loss.kind() != Loss.Kind.SESSION_CLOSED) {
                claim.client().warn("%s is lost: %s".formatted(claim, loss.text()));
            }
            for (Consumer<Loss> listener : listeners) {
                queue.add(() -> listener.accept(loss));
            }
            listeners.clear();
        } finally {
            lock.unlock();
        }
        work.signal();
    }

    private boolean isClosed() {
        lock.lock();
        try {
            return closed;
        } finally {
            lock.unlock();
        }
    }
}
