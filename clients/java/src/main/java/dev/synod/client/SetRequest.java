package dev.synod.client;

import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.SetAcquisition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One request for a set of locks. It carries out a {@link SetAcquisition} on the loop. */
final class SetRequest implements SetAcquisition.Owner {
    private static final AtomicLong OWNERS = new AtomicLong();

    private final Client client;
    private final Session session;
    private final List<String> names;
    private final LockMode mode;
    private final boolean triesOnce;
    private final SetAcquisition acquisition;
    private final CompletableFuture<LockSet> result = new CompletableFuture<>();
    /** Completed when the locks of a request that has failed are released. */
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final List<LockHandle> handles = new ArrayList<>();
    private LockClaim.@Nullable Wanted asking;

    /** {@code waitNanos} is as for {@link Claim#request}. */
    SetRequest(Client client, Session session, List<String> names, LockMode mode, long waitNanos) {
        this.client = client;
        this.session = session;
        this.names = names;
        this.mode = mode;
        this.triesOnce = waitNanos == 0;
        this.acquisition =
                new SetAcquisition(session.claims(), session.lockQueues().sets(), names, waitNanos, this);
    }

    /** Waits for the locks, or for their release after a failure. Call it once, and not on the loop. */
    LockSet await() throws InterruptedException {
        client.link().track(result); // a closed client drops the task
        client.loop().executeHere(acquisition::begin);
        try {
            return Client.await(result).acquiredHere();
        } catch (InterruptedException | RuntimeException failed) {
            client.link().track(released);
            client.loop().execute(this::abandon);
            awaitRelease();
            throw failed;
        }
    }

    private void abandon() {
        acquisition.end();
        Futures.whenDone(release(), (nothing, failure) -> released.complete(null));
    }

    private void awaitRelease() {
        try {
            released.get(client.callNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt(); // the release continues in the background
        } catch (TimeoutException | ExecutionException later) {
            // the release continues in the background, until the session ends
        }
    }

    @Override
    public void acquire(int index, long waitNanos) {
        LockClaim.Wait wait = waitNanos == Claim.UNLIMITED
                ? LockClaim.Wait.FOR_EVER
                : waitNanos == 0 ? LockClaim.Wait.NOT_AT_ALL : LockClaim.Wait.TIMED;
        var wanted = new LockClaim.Wanted(mode, 0, wait, client.time().nanos() + waitNanos);
        wanted.role = index == 0 ? LockClaim.Role.FIRST_OF_SET : LockClaim.Role.LATER_IN_SET;
        asking = wanted;
        Futures.whenDone(wanted.result, (handle, failure) -> client.loop().executeWithin(
                () -> answered(wanted, handle == null ? Optional.empty() : handle, failure)));
        session.acquire(new Owned.Key(false, names.get(index), "s-" + OWNERS.incrementAndGet()), wanted);
    }

    private void answered(LockClaim.Wanted wanted, Optional<LockHandle> handle, @Nullable Throwable failure) {
        if (wanted != asking) {
            handle.ifPresent(LockHandle::closeLater);
            return;
        }
        asking = null;
        if (handle.isPresent()) {
            boolean isIntact = handles.stream().allMatch(LockHandle::isHeld);
            handles.add(handle.get());
            startAgainAfterLoss(handle.get());
            if (isIntact) {
                acquisition.granted();
            } else {
                acquisition.lost();
            }
        } else if (failure == null) {
            timedOut(null);
        } else if (wanted.refusal == null || !acquisition.refused(wanted.refusal)) {
            result.completeExceptionally(Client.bare(failure));
        }
    }

    /** No work runs under the handle yet, so nothing else would release it. */
    private void startAgainAfterLoss(LockHandle handle) {
        Futures.whenDone(handle.work().signalled, (nothing, never) -> client.loop().execute(() -> {
            if (!result.isDone() && handles.contains(handle)) {
                acquisition.lost();
            }
        }));
    }

    @Override
    public void releaseAll() {
        var _ = release();
    }

    private CompletableFuture<Void> release() {
        LockClaim.Wanted wanted = asking;
        asking = null;
        if (wanted != null) {
            wanted.result.cancel(false);
        }
        var releases = handles.stream().map(LockHandle::closing).toArray(CompletableFuture<?>[]::new);
        handles.clear();
        return CompletableFuture.allOf(releases);
    }

    @Override
    public void acquired() {
        result.complete(new LockSet(handles)); // after an interrupt, the waiting thread has them released
    }

    @Override
    public void timedOut(@Nullable CallError refusal) {
        if (refusal == null) {
            result.completeExceptionally(new LockTimeoutException(
                    "locks %s could not be acquired in time".formatted(String.join(", ", names)), false,
                    null));
        } else {
            CoordinationException why = Failures.of(refusal, LockClaim.CALL);
            result.completeExceptionally(triesOnce ? why : new LockTimeoutException(why));
        }
    }
}
