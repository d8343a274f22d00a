package dev.synod.client;

import dev.synod.claim.Backoff;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A key that exists for as long as this process runs, until the registration or its client is closed. The
 * client binds the key again after a deletion or an outage. If another process binds the key, this one stands
 * by until the key is free.
 *
 * <p>All methods may be called on any thread.
 */
public final class Registration implements AutoCloseable {
    private static final int VALUE_BYTES_MAX = 4096;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A read on a silent connection must not use up the TTL of the session that has the key. */
    private static final long READ_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Each may keep a connection open. The sessions of even earlier holds have probably expired. */
    private static final int PREVIOUS_MAX = 8;

    private final Client client;
    private final HoldStreams streams;
    private final String key;
    private volatile @Nullable StreamHold bound;
    private volatile boolean isClosed;

    // On the loop:
    private final Backoff backoff = new Backoff();
    /** The calls that wait for their value, or a later one, to be stored. */
    private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
    /** Holds that may still have the key. Their release would delete it, so the next hold must come first. */
    private final ArrayDeque<StreamHold> previous = new ArrayDeque<>();
    /** The sessions in which it has bound the key, or has tried to. */
    private final OwnSessions sessions = new OwnSessions();
    /** Only one hold is asked for at a time, so that the puts keep their order. */
    private @Nullable StreamHold pending;
    private @Nullable CompletableFuture<GetValueResponse> reading;
    private boolean isStandingBy;
    private Value wanted = Value.EMPTY;
    private long wantedVersion;
    private long storedVersion;
    private long boundAtNanos;
    /** Cancels the pause or the read before the next attempt. */
    private Runnable cancel = () -> {};
    /** The last failure since the key was bound. */
    private @Nullable CoordinationException failure;

    Registration(HoldStreams streams, String key) {
        this.streams = streams;
        this.key = key;
        client = streams.client;
    }

    Registration opened(Value value) {
        Client.awaitBriefly(client.link().startup().over(), false);
        try {
            store(value, client.link().isConnected() ? client.callNanos() : streams.settings.connectNanos());
            return this;
        } catch (RuntimeException failed) {
            var _ = release();
            throw failed;
        }
    }

    /**
     * Changes the value with one put, and returns when it is stored. After a timeout or a refusal, the client
     * keeps trying to store the new value. While another process has the key, this only records the value,
     * and the client stores it when the key is free.
     *
     * @param value at most 4,096 bytes
     */
    public void set(Value value) {
        store(value, client.callNanos());
    }

    /** Returns whether the key is bound for this process, and guaranteed by its clock. */
    public boolean isRegistered() {
        StreamHold now = bound;
        return !isClosed() && now != null && now.leftNanos() > 0;
    }

    /**
     * Deletes the key, unless another write has replaced it, and waits for that, at most as long as a call
     * may take. The deletion then continues in the background. Never throws.
     */
    @Override
    public void close() {
        try {
            Client.await(release().completeOnTimeout(null, client.callNanos(), TimeUnit.NANOSECONDS)
                    .exceptionally(clientClosed -> null));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public String toString() {
        return "the registration of " + key;
    }

    private boolean isClosed() {
        return isClosed || streams.isClosed();
    }

    private void store(Value value, long timeoutNanos) {
        if (value.length() > VALUE_BYTES_MAX) {
            throw new CoordinationException(Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_VALUE_TOO_LARGE,
                    "the value has %s bytes; allowed for a registration: at most %s".formatted(value.length(),
                            VALUE_BYTES_MAX));
        }
        if (isClosed()) {
            throw closed(false);
        }
        var stored = new CompletableFuture<Void>();
        client.link().track(stored); // a closed loop drops the task
        client.loop().execute(() -> want(value, stored, timeoutNanos));
        Client.awaitBriefly(stored, true);
    }

    private CompletableFuture<Void> release() {
        isClosed = true;
        var released = new CompletableFuture<Void>();
        client.link().track(released);
        client.loop().execute(() -> {
            cancel.run();
            List.copyOf(waiting).forEach(call -> call.completeExceptionally(closed(true)));
            unbind();
            if (pending != null) {
                previous.add(pending);
                pending = null;
            }
            Futures.whenDone(
                    CompletableFuture.allOf(
                            previous.stream().map(hold -> hold.removed).toArray(CompletableFuture<?>[]::new)),
                    (nothing, never) -> released.complete(null));
            releasePrevious(0);
        });
        return released;
    }

    private CoordinationException closed(boolean maybeApplied) {
        return new CoordinationException(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED,
                "%s or its client is closed; create another one".formatted(this), maybeApplied, 0, 0, null);
    }

    // On the loop.

    private void want(Value value, CompletableFuture<Void> stored, long timeoutNanos) {
        if (isClosed()) {
            stored.completeExceptionally(closed(false));
            return;
        }
        wanted = value;
        wantedVersion++;
        if (isStandingBy) {
            stored.complete(null);
            return;
        }
        waiting.add(stored);
        Runnable cancelTimeout =
                client.loop().cancellable(() -> stored.completeExceptionally(late()), timeoutNanos);
        Futures.whenDone(stored, (nothing, failed) -> client.loop().executeWithin(() -> {
            cancelTimeout.run();
            waiting.removeIf(CompletableFuture::isDone);
        }));
        proceed();
    }

    private CoordinationException late() {
        CoordinationException why = failure != null
                ? failure
                : Failures.of(Status.DEADLINE_EXCEEDED.asRuntimeException(), "Hold", false);
        return new CoordinationException(why,
                storedVersion > 0 || !previous.isEmpty() || pending != null && pending.asked.isDone());
    }

    /**
     * Binds the key. After the first time, it reads first, because another process may have the key by now.
     * A hold that looks valid proves nothing: the notice of its end may be under way.
     */
    private void proceed() {
        if (pending != null || reading != null || isClosed()) {
            return;
        }
        cancel.run();
        if (storedVersion == 0) {
            bind();
        } else {
            read();
        }
    }

    private void bind() {
        isStandingBy = false;
        long version = wantedVersion;
        List<CompletableFuture<Void>> calls = List.copyOf(waiting);
        StreamHold hold;
        try {
            hold = streams.newHold(HoldRequest.Hold.newBuilder().setKey(key).setValue(wanted.proto()));
        } catch (CoordinationException why) {
            failed(why, calls);
            return;
        }
        pending = hold;
        // Later, when the stream has finished with the message, or with its own end.
        Futures.whenDone(hold.granted,
                (grant, why) -> client.loop().execute(() -> answered(hold, why, version, calls)));
        hold.enter(streams.stream());
    }

    private void answered(
            StreamHold hold, @Nullable Throwable thrown, long version, List<CompletableFuture<Void>> calls) {
        if (isClosed()) {
            return;
        }
        pending = null;
        HoldResponse.Opened session = hold.session;
        if (session != null) {
            sessions.add(session.getSessionNumber(), session.getSessionId());
        }
        // A grant waits for a guarantee, so the change of a stored key can be reported first.
        if (thrown instanceof CoordinationException why && !isReplaced(hold)
                && !hold.endReason.equals("DELETED")) {
            StreamHold old = bound;
            if (old != null && old.ended.isDone()) {
                unbind();
            }
            if (!hold.removed.isDone()) {
                previous.add(hold); // its stream has ended, and its put may have taken effect
            }
            releasePrevious(hold.endReason.isEmpty() || HoldStreams.isTemporary(why) ? PREVIOUS_MAX : 0);
            failed(why, calls);
            return;
        }
        StreamHold old = bound;
        bound = hold;
        if (old != null) {
            previous.add(old);
        }
        releasePrevious(0);
        storedVersion = version;
        boundAtNanos = client.time().nanos();
        failure = null;
        calls.forEach(call -> call.complete(null));
        Futures.whenDone(hold.ended, (why, never) -> client.loop().execute(() -> ended(hold)));
        if (storedVersion != wantedVersion) {
            proceed();
        }
    }

    private void ended(StreamHold hold) {
        if (hold != bound || isClosed() || pending != null && isReplaced(hold)) {
            return; // the last case is the put of a new value
        }
        unbind();
        if (isReplaced(hold) && storedVersion == wantedVersion) {
            standBy();
        } else if (isReplaced(hold)) {
            proceedAfter(0); // a read that is under way may be older than this change
        } else {
            client.warn("%s is lost, and the client binds the key again: %s".formatted(this,
                    hold.ended.join().map(Throwable::getMessage).orElse("")));
            if (client.time().nanos() - boundAtNanos > PAUSE_NANOS) {
                backoff.reset();
                proceed();
            } else {
                proceedAfter(backoffNanos());
            }
        }
    }

    private void standBy() {
        if (!isStandingBy) {
            isStandingBy = true;
            client.warn("another write has replaced the key %s; this client binds it again when it is free"
                    .formatted(key));
            unbind();
            releasePrevious(0);
            List.copyOf(waiting).forEach(call -> call.complete(null));
        }
        proceedAfter(PAUSE_NANOS);
    }

    private void read() {
        var read = Attempts.read(client, ValueServiceGrpc.getGetValueMethod(),
                GetValueRequest.newBuilder().setNamespace(client.namespace()).setKey(key).build(),
                READ_NANOS);
        reading = read;
        cancel = () -> {
            reading = null;
            read.cancel(false);
        };
        Futures.whenDone(read, (found, thrown) -> client.loop().execute(() -> {
            if (isClosed() || reading != read) {
                return;
            }
            reading = null;
            if (found != null) {
                foundIn(found.getValue().getBoundSessionId());
            } else if (thrown != null) {
                readFailed(Failures.of(Client.bare(thrown), "GetValue", false));
            }
        }));
    }

    /** A standby leaves the key even to its own session, in which another registration may have it. */
    private void foundIn(long session) {
        if (session == 0 || !isStandingBy && sessions.contains(session)) {
            bind();
        } else {
            standBy();
        }
    }

    private void readFailed(CoordinationException why) {
        boolean isRefused = why.reason() == ErrorReason.ERROR_REASON_PERMISSION_DENIED
                || why.reason() == ErrorReason.ERROR_REASON_UNAUTHENTICATED;
        if (!isStandingBy && isRefused) {
            // A client that may only write must stay registered too. The put reports a bad token.
            bind();
            return;
        }
        log(why);
        proceedAfter(!isStandingBy && HoldStreams.isTemporary(why) ? backoffNanos() : PAUSE_NANOS);
    }

    private void failed(CoordinationException why, List<CompletableFuture<Void>> calls) {
        boolean isTemporary = HoldStreams.isTemporary(why);
        if (!isTemporary) {
            var refusal = new CoordinationException(why, storedVersion > 0 || !previous.isEmpty());
            calls.forEach(call -> call.completeExceptionally(refusal));
        }
        log(why);
        proceedAfter(isTemporary ? backoffNanos() : PAUSE_NANOS);
    }

    /**
     * Logs an outage once, and each kind of refusal once. Before the first grant, the caller gets the error.
     */
    private void log(CoordinationException why) {
        if (storedVersion > 0
                && (failure == null || !HoldStreams.isTemporary(why) && why.reason() != failure.reason())) {
            client.warn("%s has failed, and the client keeps trying: %s".formatted(this, why.getMessage()));
        }
        failure = why;
    }

    private long backoffNanos() {
        return backoff.nanos(ThreadLocalRandom.current().nextLong());
    }

    private void proceedAfter(long nanos) {
        cancel.run();
        cancel = client.loop().cancellable(this::proceed, nanos);
    }

    private void unbind() {
        StreamHold old = bound;
        bound = null;
        if (old != null) {
            previous.add(old);
        }
    }

    private void releasePrevious(int kept) {
        while (previous.size() > kept) {
            previous.remove().withdraw();
        }
    }

    private static boolean isReplaced(StreamHold hold) {
        return hold.endReason.equals("REPLACED");
    }
}
