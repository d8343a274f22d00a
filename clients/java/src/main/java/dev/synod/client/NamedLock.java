package dev.synod.client;

import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ReadOptions;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Acquires the lock of one name. By default, each acquisition is exclusive and has a new owner. Instances are
 * immutable and can be shared.
 */
public final class NamedLock {
    private static final AtomicLong OWNERS = new AtomicLong();
    private static final int PERMITS_MAX = 65_536;

    private final Coordination coordination;
    private final String name;
    private final LockMode mode;
    private final int permits;
    private final @Nullable String owner;

    NamedLock(Coordination coordination, String name) {
        this(coordination, name, LockMode.EXCLUSIVE, 0, null);
    }

    private NamedLock(
            Coordination coordination, String name, LockMode mode, int permits, @Nullable String owner) {
        this.coordination = coordination;
        this.name = name;
        this.mode = mode;
        this.permits = permits;
        this.owner = owner;
    }

    /** Returns this lock with another mode. For a semaphore, call {@link #permits} instead. */
    public NamedLock mode(LockMode other) {
        Objects.requireNonNull(other, "the mode is null");
        return new NamedLock(coordination, name, other, permits, owner);
    }

    /**
     * Returns this lock as a semaphore. Each acquire takes one permit.
     *
     * @param ofHowMany the number of permits: 1 to 65,536. If holders differ, the smallest number applies
     */
    public NamedLock permits(int ofHowMany) {
        if (ofHowMany < 1 || ofHowMany > PERMITS_MAX) {
            throw new IllegalArgumentException(
                    "a semaphore cannot have %s permits; allowed: 1 to %s".formatted(ofHowMany, PERMITS_MAX));
        }
        return new NamedLock(coordination, name, LockMode.PERMIT, ofHowMany, owner);
    }

    /**
     * Returns this lock with a named owner, whose handles share one grant. If the owner already holds the
     * lock in this session, another acquire returns a handle with the same fencing token. The lock is
     * released with the last handle. Without a named owner, each acquire excludes all others.
     */
    public NamedLock owner(String other) {
        return new NamedLock(coordination, name, mode, permits, Names.checked("lock owner", other));
    }

    /**
     * Acquires the lock, and waits for it at most {@code wait}.
     *
     * <p>If the lock is granted at the moment of an interrupt, this method returns the handle, and the
     * interrupt status of the thread stays set. The caller must close the handle as usual.
     *
     * @throws LockTimeoutException if the lock could not be acquired in time
     * @throws SessionExpiredException if the session has ended
     * @throws InterruptedException if the thread was interrupted; the client then leaves the queue
     */
    public LockHandle acquire(Duration wait) throws InterruptedException {
        return Client.await(inner(LockClaim.Wait.TIMED, wait)).orElseThrow(() -> noWait()).acquiredHere();
    }

    /**
     * Acquires the lock, and waits for it without a limit. Exceptions and interrupts are as in
     * {@link #acquire(Duration)}.
     */
    public LockHandle acquire() throws InterruptedException {
        return Client.await(inner(LockClaim.Wait.FOR_EVER, Duration.ZERO)).orElseThrow(() -> noWait())
                .acquiredHere();
    }

    /**
     * Acquires the lock if it is free. The result is empty if others hold the lock or wait for it. Interrupts
     * are handled as in {@link #acquire(Duration)}.
     */
    public Optional<LockHandle> tryAcquire() throws InterruptedException {
        return Client.await(inner(LockClaim.Wait.NOT_AT_ALL, Duration.ZERO)).map(LockHandle::acquiredHere);
    }

    /**
     * Acquires the lock without blocking the thread, and waits for it without a limit. Cancelling the future
     * leaves the queue, or releases the lock if it was already granted.
     */
    public CompletableFuture<LockHandle> acquireAsync() {
        return handedOut(inner(LockClaim.Wait.FOR_EVER, Duration.ZERO));
    }

    /**
     * Acquires the lock without blocking the thread, and waits for it at most {@code wait}. Cancelling the
     * future leaves the queue, or releases the lock if it was already granted.
     */
    public CompletableFuture<LockHandle> acquireAsync(Duration wait) {
        return handedOut(inner(LockClaim.Wait.TIMED, wait));
    }

    /**
     * Runs {@code task} while holding the lock. The task has its own virtual thread, which the client
     * interrupts if the lock is lost or the client is closed. If the task fails or is cancelled, the
     * listeners of {@link LockHandle#onLost} are called before the lock is released.
     *
     * @param wait how long to wait for the lock
     * @return the result of the task
     * @throws LockLostException if the lock was lost before the task ended, whatever the task returned or
     *     threw
     * @throws X the exception of the task
     * @throws InterruptedException if the calling thread was interrupted. The task is then not started, or it
     *     is interrupted and has ended before the lock is released
     */
    public <R, X extends Exception> R call(Duration wait, LockTask<R, X> task)
            throws X, InterruptedException {
        Objects.requireNonNull(task, "the task is null");
        try (LockHandle handle = acquire(wait)) {
            return LockedCall.run(handle, task);
        }
    }

    /** Returns the holders and the queue of the lock. The read is linearizable. */
    public LockView view() {
        return view(ReadLevel.linearizable());
    }

    /** Returns the holders and the queue of the lock. */
    public LockView view(ReadLevel level) {
        Client client = coordination.client();
        GetLockRequest request = GetLockRequest.newBuilder()
                .setNamespace(client.namespace()).setName(name).setRead(level.proto()).build();
        return LockView.of(Client.awaitBriefly(
                Attempts.read(client, LockServiceGrpc.getGetLockMethod(), request), false).getLock(),
                client.own());
    }

    /** Returns whether a fencing token of this lock is still valid. The read is linearizable. */
    public TokenState check(FencingToken token) {
        return check(coordination.client(), ClaimKind.CLAIM_KIND_LOCK, name, token);
    }

    static TokenState check(Client client, ClaimKind kind, String name, FencingToken token) {
        CheckFencingTokenRequest request = CheckFencingTokenRequest.newBuilder()
                .setNamespace(client.namespace())
                .setFence(Fence.newBuilder().setKind(kind).setName(name).setFencingToken(token.value()))
                .setRead(ReadOptions.getDefaultInstance())
                .build();
        return switch (Client.awaitBriefly(Attempts.read(
                client, LockServiceGrpc.getCheckFencingTokenMethod(), request), false).getState()) {
            case FENCING_TOKEN_STATE_VALID -> TokenState.VALID;
            case FENCING_TOKEN_STATE_STALE -> TokenState.STALE;
            default -> TokenState.UNKNOWN;
        };
    }

    /**
     * Force-releases the lock. The client notifies its holders.
     *
     * @param reason a text for the holders; at most 256 bytes of UTF-8
     * @throws CoordinationException LOCK_NOT_HELD if nobody holds the lock
     */
    public void breakLock(String reason) {
        Client.awaitBriefly(coordination.changing(LockServiceGrpc.getBreakLockMethod(),
                (session, request) -> BreakLockRequest.newBuilder()
                        .setNamespace(coordination.client().namespace()).setSessionId(session)
                        .setRequest(request)
                        .setName(name).setReason(reason).build()),
                true);
    }

    /**
     * Calls {@code listener} with the current state of the lock, and again after each change, one call at a
     * time and in order, on a separate thread. If the stream breaks, the client opens it again; the listener
     * may miss states in between.
     */
    public Watch watch(Consumer<LockView> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        Client client = coordination.client();
        WatchLockRequest request = WatchLockRequest.newBuilder()
                .setNamespace(client.namespace()).setName(name)
                .setBookmarkInterval(ResumingStream.Bookmarks.RARE.interval()).build();
        return new StateWatch<WatchLockRequest, WatchLockResponse, LockView>(
                client, LockServiceGrpc.getWatchLockMethod(), request,
                (before, message) -> message.hasState() || before == null
                        ? LockView.of(message.getState(), client.own())
                        : before.after(message.getEventsList(), client.own()),
                listener).opened();
    }

    @Override
    public String toString() {
        return "lock " + name + ", " + mode + (owner == null ? "" : " as " + owner);
    }

    private CompletableFuture<LockHandle> handedOut(CompletableFuture<Optional<LockHandle>> inner) {
        CompletableFuture<LockHandle> handle = new CompletableFuture<>();
        Futures.whenDone(handle, (result, failure) -> {
            if (handle.isCancelled()) {
                inner.cancel(false);
            }
        });
        Futures.whenDone(inner, (had, failure) -> {
            if (failure != null) {
                handle.completeExceptionally(Client.bare(failure));
            } else if (had.isEmpty()) {
                handle.completeExceptionally(noWait());
            } else if (!handle.complete(had.get())) {
                had.get().closeLater();
            }
        });
        return coordination.client().handedOut(handle, LockHandle::closeLater);
    }

    private CompletableFuture<Optional<LockHandle>> inner(LockClaim.Wait wait, Duration atMost) {
        if (mode == LockMode.PERMIT && permits < 1) {
            throw new IllegalArgumentException(
                    "lock %s has no number of permits; call permits(n) instead of mode(PERMIT)"
                            .formatted(name));
        }
        Client client = coordination.client();
        Session session = coordination.session();
        long nanos = Math.max(0, Times.nanos(atMost));
        // Beyond 146 years, sums of nanoseconds would overflow.
        boolean forEver = wait == LockClaim.Wait.TIMED && nanos >= Long.MAX_VALUE / 2;
        LockClaim.Wanted wanted = new LockClaim.Wanted(mode, permits,
                forEver
                        ? LockClaim.Wait.FOR_EVER
                        : wait == LockClaim.Wait.TIMED && nanos == 0 ? LockClaim.Wait.NOT_AT_ALL : wait,
                client.time().nanos() + nanos);
        String as = owner != null ? owner : "o-" + OWNERS.incrementAndGet();
        Owned.Key key = new Owned.Key(false, name, as);
        client.link().track(wanted.result); // a closed client drops the task
        client.loop().executeHere(() -> session.acquire(key, wanted));
        return wanted.result;
    }

    private LockTimeoutException noWait() {
        return new LockTimeoutException(this + " could not be acquired in time", false, null);
    }
}
