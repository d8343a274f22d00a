package dev.synod.client;

import dev.synod.claim.RequestWindow;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.TrimSessionRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The session of a client, by which the cluster knows that the application is alive. It owns the locks,
 * leaderships and bound keys of the client, and they all end with it. A session is never replaced silently:
 * once it is {@link SessionState#EXPIRED}, all its calls fail until {@link Coordination#renew} opens a new
 * one.
 *
 * <p>All methods may be called on any thread.
 */
public final class Session {
    private final Client client;
    private final long id;
    private final long number;
    private final long ttlNanos;
    private final String identity;
    private final Attachment attachment;
    private final RequestWindow window = new RequestWindow(RequestWindow.SPAN_MAX, Thread::currentThread);
    private final LockQueues lockQueues;
    private final Set<Work> running = ConcurrentHashMap.newKeySet();
    private final OpenCalls inFlight = new OpenCalls();
    private final Map<Owned.Key, Owned> owned = new HashMap<>(); // by stored names, on the loop
    private final List<StateListener> stateListeners = new CopyOnWriteArrayList<>();
    private final List<StateListener> drainListeners = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Session> guaranteed = new CompletableFuture<>();
    /** Completed when the client may close the session in the cluster. */
    private final CompletableFuture<Void> vacated = new CompletableFuture<>();
    /** Completed when the session has ended, and the client no longer renews it. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private volatile StateSnapshot standing;
    /** Completed when the listeners have handled that the client ends the session. On the loop. */
    private CompletableFuture<Void> listened = CompletableFuture.completedFuture(null);

    /** The state and the end of the guarantee; see {@link Attachment.Listener#stands}. */
    record StateSnapshot(SessionState state, long deadlineNanos, long wallAheadNanos) {
        /** Returns the time left. A sleep of the machine counts before any timer has noticed it. */
        long leftNanos(Time time) {
            long nowNanos = time.nanos();
            long sleptNanos = TimeUnit.MILLISECONDS.toNanos(time.wallMillis()) - nowNanos - wallAheadNanos;
            return deadlineNanos - nowNanos - Math.max(0, sleptNanos);
        }
    }

    private record StateListener(Callbacks.Queue queue, Consumer<SessionStatus> states,
            Consumer<Duration> drain) {}

    private Session(Client client, Settings settings, CreateSessionResponse created) {
        this.client = client;
        lockQueues = new LockQueues(client, new SessionClaims(client, this));
        id = created.getSessionId();
        number = created.getSessionNumber() == 0 ? id : created.getSessionNumber();
        client.own().add(number, id);
        ttlNanos = Times.nanos(created.getGrantedTtl());
        identity = settings.identity();
        standing = new StateSnapshot(SessionState.JEOPARDY, client.time().nanos(), 0);
        attachment = new Attachment(client, id, created.getSecret(),
                Times.proto(Times.nanos(settings.grace())), ttlNanos, new Events());
    }

    /**
     * The settings with which a session is opened.
     *
     * @param ttl the TTL to ask for
     * @param grace how long the process may be disconnected before its session ends
     * @param identity the name of the client that others see
     * @param labels further texts that others see
     */
    record Settings(Duration ttl, Duration grace, String identity, Map<String, String> labels) {}

    /**
     * Opens a session and attaches to it. The future is completed once the session is guaranteed for the
     * first time.
     */
    static CompletableFuture<Session> open(Client client, Settings settings, long timeoutNanos) {
        CreateSessionRequest request = CreateSessionRequest.newBuilder()
                .setNamespace(client.namespace())
                .setTtl(Times.proto(Times.nanos(settings.ttl())))
                .setIdentity(settings.identity())
                .putAllLabels(settings.labels())
                .setOnDisconnectGrace(Times.proto(Times.nanos(settings.grace())))
                .build();
        // Safe to repeat: a session to which nobody attaches owns nothing, and ends after its TTL.
        return Attempts.read(client, SessionServiceGrpc.getCreateSessionMethod(), request, timeoutNanos)
                .thenCompose(created -> {
                    Session session = new Session(client, settings, created);
                    client.loop().execute(session.attachment::open);
                    client.loop().later(session::giveUpUnlessGuaranteed, timeoutNanos);
                    return session.guaranteed;
                });
    }

    /** Closes a new session that was not guaranteed in time. Nobody has used it yet, so nothing is lost. */
    private void giveUpUnlessGuaranteed() {
        if (guaranteed.completeExceptionally(new CoordinationException(Status.Code.UNAVAILABLE,
                ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE,
                "the sidecar opened session %s, but did not renew it in time; see the log of the sidecar"
                        .formatted(number)))) {
            attachment.close();
        }
    }

    /**
     * Returns the secret key of this session. Everybody who knows it can act for the session, so keep it out
     * of logs; use {@link #number} there.
     */
    public long id() {
        return id;
    }

    /** Returns the number that identifies this session in lists, events and logs. */
    public long number() {
        return number;
    }

    /** Returns how long the session continues without a renewal, as the cluster granted it. */
    public Duration ttl() {
        return Duration.ofNanos(ttlNanos);
    }

    /** Returns the name of this client that others see. */
    public String identity() {
        return identity;
    }

    /**
     * Returns the current state. It is {@link SessionState#JEOPARDY} as soon as the guarantee has ended by
     * the clock of this process, even if no listener was notified yet.
     */
    public SessionState state() {
        StateSnapshot now = standing;
        return now.state != SessionState.EXPIRED && now.leftNanos(client.time()) <= 0
                ? SessionState.JEOPARDY
                : now.state;
    }

    /** Returns how long everything that the session holds is still guaranteed; zero if it is not. */
    public Duration guaranteedFor() {
        StateSnapshot now = standing;
        return now.state == SessionState.EXPIRED
                ? Duration.ZERO
                : Duration.ofNanos(Math.max(0, now.leftNanos(client.time())));
    }

    /**
     * Calls {@code listener} after each change of the state, one call at a time and in order, on a separate
     * thread. The client reports JEOPARDY before the guarantee ends.
     */
    public Subscription onState(Consumer<SessionStatus> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        return added(stateListeners,
                new StateListener(client.callbacks().newQueue(), listener, within -> {}));
    }

    /** Calls {@code listener} when the sidecar announces that it stops within the given time. */
    public Subscription onDraining(Consumer<Duration> listener) {
        Objects.requireNonNull(listener, "the listener is null");
        return added(drainListeners,
                new StateListener(client.callbacks().newQueue(), status -> {}, listener));
    }

    @Override
    public String toString() {
        return "session " + number + " (" + identity + "), " + state();
    }

    boolean isGuaranteed() {
        SessionState now = state();
        return now == SessionState.ACTIVE || now == SessionState.SUSPENDED;
    }

    /** Sends a command that may be repeated. It fails at once when the session ends. */
    <Q, R> CompletableFuture<R> command(MethodDescriptor<Q, R> method, Function<Request, Q> maker) {
        if (standing.state == SessionState.EXPIRED) {
            return CompletableFuture.failedFuture(expired(false));
        }
        CompletableFuture<R> result = Attempts.under(client, window, method, maker);
        inFlight.add(result);
        return result;
    }

    RequestWindow window() {
        return window;
    }

    LockQueues lockQueues() {
        return lockQueues;
    }

    SessionClaims claims() {
        return new SessionClaims(client, this);
    }

    /** Asks for a lock. Call on the loop. */
    void acquire(Owned.Key key, LockClaim.Wanted wanted) {
        Runnable acquire = () -> {
            if (standing.state == SessionState.EXPIRED) {
                wanted.result.completeExceptionally(expired(false));
            } else {
                ((LockClaim) own(key, made -> new LockClaim(client, this, made))).acquire(wanted);
            }
        };
        // An owner that has the lock must not queue behind those that wait for its release.
        if (wanted.wait == LockClaim.Wait.NOT_AT_ALL || owned.containsKey(key.stored(client.namespace()))) {
            acquire.run();
        } else {
            lockQueues.admit(key.name(), wanted, acquire);
        }
    }

    SessionExpiredException expired(boolean maybeApplied) {
        return new SessionExpiredException(
                "session %s (%s) has ended, together with all that it held; renew() opens a new one"
                        .formatted(number, identity),
                maybeApplied, null);
    }

    /**
     * Returns the claim that has this key, or registers {@code made}. The session notifies it from then on.
     * Call on the loop.
     */
    Owned own(Owned.Key key, Function<Owned.Key, Owned> made) {
        return owned.computeIfAbsent(key.stored(client.namespace()), absent -> made.apply(key));
    }

    /** Stops notifying a claim about the session. Call on the loop. */
    void disown(Owned.Key key, Owned what) {
        owned.remove(key.stored(client.namespace()), what);
    }

    /** Returns the work under a new grant, which keeps the session alive. Call on the loop. */
    Work begin(Work.Kind kind, String name, long token) {
        var work = new Work(client, id, ttlNanos, kind, name, token);
        running.add(work);
        Futures.whenDone(work.over, (nothing, never) -> running.remove(work));
        return work;
    }

    /** Returns whether the current thread works in a block, for which it must not wait. */
    boolean isInsideBlock() {
        return running.stream().anyMatch(work -> work.isBlock && Thread.currentThread().equals(work.thread));
    }

    CompletableFuture<Void> whenEnded() {
        return ended;
    }

    /**
     * Ends the session after its work; see {@link #end}. Call on the loop.
     *
     * @param expected the work for which the caller waits
     */
    Closing close(Predicate<Work> expected) {
        List<Work> all = List.copyOf(running);
        end(Loss.CLIENT_CLOSED);
        return Closing.of(
                Stream.concat(Stream.of(listened), all.stream().filter(expected).map(work -> work.over))
                        .toList(),
                all.stream().map(work -> work.over).toList(), ttlNanos, ended);
    }

    /** Ends the session without waiting for its work. Call on the loop. */
    void forceClose() {
        vacated.complete(null);
        end(Loss.CLIENT_CLOSED);
    }

    /** Ends the session after its work, to remove a claim that cannot be withdrawn. */
    void giveUp(CoordinationException why) {
        if (standing.state != SessionState.EXPIRED) {
            String text = "the client has ended session %s, because %s".formatted(number, why.getMessage());
            client.warn(text);
            end(new Loss(Loss.Kind.SESSION_EXPIRED, text));
        }
    }

    /**
     * Ends the session: first in this client, so that all work gets its signal, and in the cluster when the
     * last work has ended. In between, the session is renewed, and keeps only the grants that work uses.
     */
    private void end(Loss loss) {
        if (standing.state == SessionState.EXPIRED) {
            return;
        }
        List<Work> all = List.copyOf(running);
        if (all.isEmpty() || vacated.isDone()) {
            stopClaims(loss); // the end of the session withdraws them in one step
        } else {
            expire(each -> each.sessionEnding(loss));
            deleteBoundKeys(all);
        }
        listened = client.callbacks().idle().completeOnTimeout(null, client.callNanos(),
                TimeUnit.NANOSECONDS);
        Futures.whenDone(
                CompletableFuture.allOf(listened, Futures.all(all.stream().map(work -> work.over).toList())),
                (nothing, never) -> vacated.complete(null));
        Futures.whenDone(vacated, (nothing, never) -> client.loop().execute(() -> closeRemotely(loss)));
    }

    /** After a failure, the keys are deleted with the session. */
    private void deleteBoundKeys(List<Work> kept) {
        if (kept.size() > Closing.KEPT_TOKENS_MAX || vacated.isDone()) {
            return;
        }
        var request = TrimSessionRequest.newBuilder().setNamespace(client.namespace()).setSessionId(id)
                .setKeys(true).addAllKeptTokens(kept.stream().map(work -> work.token).toList());
        Futures.whenDone(Attempts.read(client, SessionServiceGrpc.getTrimSessionMethod(), request.build()),
                (answer, failure) -> {
                    if (answer != null && answer.getMore()) {
                        deleteBoundKeys(kept);
                    }
                });
    }

    /** After a failure, the TTL ends the session. */
    private void closeRemotely(Loss loss) {
        if (ended.isDone()) {
            return;
        }
        var request = CloseSessionRequest.newBuilder().setNamespace(client.namespace()).setSessionId(id);
        Futures.whenDone(Attempts.read(client, SessionServiceGrpc.getCloseSessionMethod(), request.build()),
                (answer, failure) -> client.loop().execute(() -> {
                    attachment.close();
                    new Events().ended(loss);
                }));
    }

    private void stopClaims(Loss loss) {
        expire(each -> each.sessionEnded(loss));
        owned.clear();
    }

    /** Notifies the claims. The first call also ends the session for the application. */
    private void expire(Consumer<Owned> notice) {
        boolean isFirst = standing.state != SessionState.EXPIRED;
        standing = new StateSnapshot(SessionState.EXPIRED, client.time().nanos(), 0);
        List.copyOf(owned.values()).forEach(notice);
        if (isFirst) {
            inFlight.end(() -> expired(true));
            tell(SessionState.EXPIRED);
            guaranteed.completeExceptionally(expired(false));
        }
    }

    private void tell(SessionState state) {
        SessionStatus status = new SessionStatus(state, guaranteedFor());
        for (StateListener listener : stateListeners) {
            listener.queue.add(() -> listener.states.accept(status));
        }
    }

    private static Subscription added(List<StateListener> listeners, StateListener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Handles the events of the attachment, on the loop. */
    private final class Events implements Attachment.Listener {
        @Override
        public void stands(
                SessionState state, long deadlineNanos, long wallAheadNanos, boolean changed) {
            if (standing.state == SessionState.EXPIRED || state == SessionState.EXPIRED) {
                return; // ended() reports the end
            }
            standing = new StateSnapshot(state, deadlineNanos, wallAheadNanos);
            if (!changed) {
                return;
            }
            for (Owned each : new ArrayList<>(owned.values())) {
                each.sessionStands(state);
            }
            tell(state);
            if (isGuaranteed()) {
                guaranteed.complete(Session.this);
            }
        }

        @Override
        public void ended(Loss loss) {
            stopClaims(loss);
            List.copyOf(running).forEach(Work::end);
            ended.complete(null);
        }

        @Override
        public void lost(Owned.Key key, String namespace, long token, Loss loss) {
            Owned one = owned.get(key.stored(namespace));
            if (one != null) {
                one.lost(token, loss);
            }
        }

        @Override
        public void revoked(Set<Long> tokens) {
            List.copyOf(owned.values()).forEach(each -> each.revoked(tokens));
        }

        @Override
        public void reattached() {
            for (Owned each : new ArrayList<>(owned.values())) {
                each.reattached();
            }
        }

        @Override
        public void draining(long withinNanos) {
            for (StateListener listener : drainListeners) {
                listener.queue.add(() -> listener.drain.accept(Duration.ofNanos(withinNanos)));
            }
        }
    }
}
