package dev.synod.client;

import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.ClaimOwner;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The requests and handles of one owner of a lock. Any number of handles can share a grant, and the last one
 * releases it. The requests go to the {@link Claim} one after the other. Everything runs on the loop.
 */
final class LockClaim implements Owned, ClaimOwner {
    static final String CALL = "AcquireLock";

    private final Client client;
    private final Session session;
    private final Owned.Key key;
    private final Claim claim;
    private final ArrayDeque<Wanted> waiting = new ArrayDeque<>(1);
    private @Nullable Wanted asking;
    private @Nullable Grant grant;
    /** Completed when the last release is confirmed. */
    private CompletableFuture<Void> released = CompletableFuture.completedFuture(null);

    /** One request to acquire the lock. */
    static final class Wanted {
        final LockMode mode;
        final int permits;
        final Wait wait;
        /** The end of the wait by {@link Time#nanos}, if {@code wait} is {@link Wait#TIMED}. */
        final long untilNanos;
        /** Empty if the request would have to wait, but must not. */
        final CompletableFuture<Optional<LockHandle>> result = new CompletableFuture<>();
        Role role = Role.ALONE;
        /** The error with which the sidecar has refused the request. */
        @Nullable CallError refusal;
        private boolean isAsked;

        Wanted(LockMode mode, int permits, Wait wait, long untilNanos) {
            this.mode = mode;
            this.permits = permits;
            this.wait = wait;
            this.untilNanos = untilNanos;
        }

        /** Limits the time in a queue of the client. Afterwards the claim keeps the limit. */
        void timeOutUnlessAsked(Client client, String name) {
            if (wait == Wait.TIMED) {
                Future<?> timer = client.loop().schedule(() -> {
                    if (!isAsked) {
                        result.completeExceptionally(timeout(name));
                    }
                }, untilNanos - client.time().nanos());
                Futures.whenDone(result, (handle, failure) -> timer.cancel(false));
            }
        }
    }

    /** How long an acquire waits. */
    enum Wait {
        NOT_AT_ALL,
        TIMED,
        FOR_EVER
    }

    /** Whether a request belongs to a set, and whether that holds other locks. */
    enum Role {
        ALONE,
        FIRST_OF_SET,
        LATER_IN_SET
    }

    /** One grant of the lock, for all handles that share it. */
    static final class Grant {
        final long token;
        final List<LockHandle> handles = new ArrayList<>(); // on the loop
        volatile @Nullable Loss loss;

        Grant(long token) {
            this.token = token;
        }
    }

    LockClaim(Client client, Session session, Owned.Key key) {
        this.client = client;
        this.session = session;
        this.key = key;
        this.claim = Claim.toLock(session.claims(), this);
    }

    String name() {
        return key.name();
    }

    String owner() {
        return key.owner();
    }

    Session session() {
        return session;
    }

    Client client() {
        return client;
    }

    // From the application.

    /** Asks for the lock, after all earlier requests of this owner. */
    void acquire(Wanted wanted) {
        if (asking != null && wanted.wait == Wait.NOT_AT_ALL) {
            wanted.result.complete(Optional.empty());
            return;
        }
        Futures.whenDone(wanted.result, (handle, failure) -> {
            if (failure != null) {
                client.loop().execute(() -> abandoned(wanted));
            }
        });
        if (asking != null) {
            wanted.timeOutUnlessAsked(client, name());
        }
        waiting.add(wanted);
        askNext();
    }

    private void abandoned(Wanted wanted) {
        waiting.remove(wanted);
        if (asking == wanted) {
            asking = null;
            claim.cancel();
            askNext();
        }
    }

    private void askNext() {
        if (asking != null || waiting.isEmpty()) {
            return;
        }
        Wanted wanted = waiting.remove();
        asking = wanted;
        wanted.isAsked = true;
        claim.request(switch (wanted.wait) {
            case NOT_AT_ALL -> 0;
            case TIMED -> Math.max(1, wanted.untilNanos - client.time().nanos());
            case FOR_EVER -> Claim.UNLIMITED;
        });
    }

    /** Closes a handle. The last one releases the lock, unless another request of this owner needs it. */
    CompletableFuture<Void> close(LockHandle handle) {
        if (grant != null && grant.handles.remove(handle) && grant.handles.isEmpty()) {
            grant = null;
            if (asking == null) {
                released = new CompletableFuture<>();
            }
            claim.release();
        }
        handle.work().end();
        return released;
    }

    // From the session.

    @Override
    public void sessionStands(SessionState state) {
        if (state == SessionState.JEOPARDY) {
            notifyHandles(Loss.GUARANTEE_ENDED); // if the session still exists, the lock keeps others out
        }
    }

    @Override
    public void reattached() {
        claim.reattached();
    }

    @Override
    public void revoked(Set<Long> tokens) {
        if (grant != null && tokens.contains(grant.token)) {
            notifyHandles(Loss.REVOKED);
        }
    }

    @Override
    public void sessionEnding(Loss loss) {
        notifyHandles(loss);
        failRequests();
    }

    @Override
    public void sessionEnded(Loss loss) {
        claim.stop();
        lose(loss);
        released.complete(null);
        failRequests();
    }

    private void failRequests() {
        if (asking != null) {
            asking.result.completeExceptionally(session.expired(true));
        }
        waiting.forEach(wanted -> wanted.result.completeExceptionally(session.expired(false)));
        waiting.clear();
    }

    @Override
    public void lost(long token, Loss loss) {
        if (grant != null && grant.token <= token) {
            lose(loss);
        }
        claim.lost(token);
    }

    private List<LockHandle> handles() {
        return grant == null ? List.of() : grant.handles;
    }

    // From the claim.

    @Override
    public Runnable send(Claim.Call call) {
        if (call.step() == Claim.Step.ACQUIRE) {
            released.complete(null);
        }
        LockMode mode = asking == null ? LockMode.EXCLUSIVE : asking.mode;
        int permits = asking != null && mode == LockMode.PERMIT ? asking.permits : 0;
        return session.claims().calls(key).sendForLock(call, mode.proto(), permits);
    }

    @Override
    public boolean asksForPermit() {
        return asking != null && asking.mode == LockMode.PERMIT;
    }

    @Override
    public boolean waitsForRoom() {
        return asking == null || asking.role == Role.ALONE;
    }

    @Override
    public void granted(long token) {
        Grant held = grant == null || grant.loss != null ? new Grant(token) : grant;
        if (held != grant) {
            held.handles.addAll(handles()); // they stay lost, but their work may not have stopped yet
        }
        grant = held;
        LockHandle handle = new LockHandle(this, held);
        held.handles.add(handle);
        answer(wanted -> {
            if (!wanted.result.complete(Optional.of(handle))) {
                handle.closeLater(); // cancelled a moment ago
            }
        });
    }

    @Override
    public void lost(String cause) {
        lose(new Loss(Loss.Kind.BROKEN, "it was broken while the sidecar could not be reached"));
    }

    @Override
    public void busy() {
        answer(wanted -> {
            if (wanted.wait == Wait.NOT_AT_ALL) {
                wanted.result.complete(Optional.empty());
            } else {
                wanted.result.completeExceptionally(timeout(name()));
            }
        });
    }

    @Override
    public void unanswered(@Nullable CallError last) {
        CoordinationException why = Failures.of(last, CALL);
        answer(wanted -> wanted.result
                .completeExceptionally(wanted.wait == Wait.TIMED ? new LockTimeoutException(why) : why));
    }

    /** A refused check has no request, and changes nothing: only a forced release could be missed. */
    @Override
    public void refused(CallError error) {
        answer(wanted -> {
            wanted.refusal = error;
            wanted.result.completeExceptionally(Failures.of(error, CALL));
        });
    }

    @Override
    public void idle() {
        released.complete(null);
        if (waiting.isEmpty()) {
            session.disown(key, this);
        }
    }

    private void answer(Consumer<Wanted> result) {
        Wanted wanted = asking;
        if (wanted != null) {
            asking = null;
            result.accept(wanted);
            askNext();
        }
    }

    private void lose(Loss loss) {
        notifyHandles(loss);
        handles().forEach(handle -> handle.work().end());
        grant = null;
    }

    private void notifyHandles(Loss loss) {
        if (grant != null && grant.loss == null) {
            grant.loss = loss;
            grant.handles.forEach(handle -> handle.tellLost(loss));
        }
    }

    private static LockTimeoutException timeout(String name) {
        return new LockTimeoutException(
                "lock %s could not be acquired in time; the client has left its queue".formatted(name), false,
                null);
    }

    @Override
    public String toString() {
        return "lock " + key.name() + " of owner " + key.owner() + " in session " + session.number();
    }
}
