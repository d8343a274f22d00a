package dev.synod.client;

import dev.synod.claim.Backoff;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A key that exists for as long as this process runs, until the registration or its client is closed. The
 * sidecar keeps the key, and the client asks for it again in each new session. If another process registers
 * the key, this one stands by until the key is free.
 *
 * <p>All methods may be called on any thread.
 */
public final class Registration implements AutoCloseable {
    private static final int VALUE_BYTES_MAX = 4096;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** Each may keep a connection open. The sessions of even earlier holds have probably expired. */
    private static final int PREVIOUS_MAX = 8;

    private final Client client;
    private final HoldStreams streams;
    private final String key;
    private final boolean isWhileReady;
    /** The stream whose session has the key; null if there is none. */
    private volatile @Nullable HoldStream storedIn;
    private volatile boolean isClosed;

    // On the loop:
    private final Backoff backoff = new Backoff();
    /** The calls that wait for an answer, by the versions of their values. */
    private final TreeMap<Long, CompletableFuture<Void>> waiting = new TreeMap<>();
    /** The holds of lost sessions that may have the key. Their release would delete it. */
    private final ArrayDeque<StreamHold> previous = new ArrayDeque<>(0);
    private @Nullable StreamHold current;
    private Value value = Value.EMPTY;
    private long version;
    private boolean isAnswered;
    private boolean wasStored;
    /** Whether the session of the current hold has answered, and not stored the key. */
    private boolean lacksKey;
    /** Why the latest attempt has failed. */
    private @Nullable CoordinationException failure;

    Registration(HoldStreams streams, String key, boolean isWhileReady) {
        this.streams = streams;
        this.key = key;
        this.isWhileReady = isWhileReady;
        client = streams.client;
    }

    Registration opened(Value first) {
        Client.awaitBriefly(client.link().startup().over(), false);
        try {
            if (isWhileReady) {
                streams.serving.add(this);
            }
            store(first, client.link().isConnected() ? client.callNanos() : streams.settings.connectNanos());
            return this;
        } catch (RuntimeException failed) {
            var _ = release();
            throw failed;
        }
    }

    /**
     * Changes the value with one put, and returns when it is stored. After a timeout or a refusal, the client
     * keeps trying to store the new value. While another process has the key, or the key waits for the
     * readiness of the pod, this only records the value for later.
     *
     * @param value at most 4,096 bytes
     */
    public void set(Value value) {
        store(value, client.callNanos());
    }

    /** Returns whether the key is bound for this process, and guaranteed by its clock. */
    public boolean isRegistered() {
        HoldStream stream = storedIn;
        return !isClosed() && stream != null && stream.leftNanos() > 0;
    }

    /**
     * Deletes the key, unless another write has replaced it, and waits for that, at most as long as a call
     * may take. The deletion then continues in the background. Never throws.
     */
    @Override
    public void close() {
        try {
            Client.await(release());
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

    private void store(Value next, long timeoutNanos) {
        if (next.length() > VALUE_BYTES_MAX) {
            throw new CoordinationException(Status.Code.INVALID_ARGUMENT,
                    ErrorReason.ERROR_REASON_VALUE_TOO_LARGE,
                    "the value has %s bytes; allowed for a registration: at most %s".formatted(next.length(),
                            VALUE_BYTES_MAX));
        }
        if (isClosed()) {
            throw closed(false);
        }
        var stored = new CompletableFuture<Void>();
        client.link().track(stored); // a closed loop drops the task
        client.loop().execute(() -> want(next, stored, timeoutNanos));
        Client.awaitBriefly(stored, true);
    }

    /** The result is completed when the key is gone, or the time of a call has passed. It never fails. */
    CompletableFuture<Void> release() {
        isClosed = true;
        streams.serving.remove(this);
        var released = new CompletableFuture<Void>();
        client.link().track(released);
        client.loop().execute(() -> {
            answer(version, closed(true));
            if (current != null) {
                previous.add(current);
                current = null;
            }
            Futures.whenDone(
                    CompletableFuture.allOf(
                            previous.stream().map(hold -> hold.removed).toArray(CompletableFuture<?>[]::new)),
                    (nothing, never) -> released.complete(null));
            releasePrevious(0);
        });
        return released.completeOnTimeout(null, client.callNanos(), TimeUnit.NANOSECONDS)
                .exceptionally(clientClosed -> null);
    }

    private CoordinationException closed(boolean maybeApplied) {
        return new CoordinationException(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED,
                "%s or its client is closed; create another one".formatted(this), maybeApplied, 0, 0, null);
    }

    // On the loop.

    private void want(Value next, CompletableFuture<Void> stored, long timeoutNanos) {
        if (isClosed()) {
            stored.completeExceptionally(closed(false));
            return;
        }
        value = next;
        long own = ++version;
        waiting.put(own, stored);
        Runnable cancelTimeout = client.loop().cancellable(() -> {
            waiting.remove(own);
            stored.completeExceptionally(new CoordinationException(Objects.requireNonNullElseGet(failure,
                    () -> Failures.of(Status.DEADLINE_EXCEEDED.asRuntimeException(), "Hold", false)),
                    mayBeStored()));
        }, timeoutNanos);
        Futures.whenDone(stored, (nothing, failed) -> client.loop().executeWithin(cancelTimeout));
        if (own == 1) {
            ask();
        } else if (current != null) {
            current.set(HoldRequest.Set.newBuilder().setValue(next.proto()).setVersion(own));
        }
    }

    private boolean mayBeStored() {
        return isAnswered || !previous.isEmpty() || current != null && current.asked.isDone();
    }

    private void ask() {
        if (isClosed()) {
            return;
        }
        var request = HoldRequest.Hold.newBuilder().setValue(value.proto());
        var target = request.getRegistrationBuilder().setKey(key).setWhileReady(isWhileReady)
                .setVersion(version).setContinues(wasStored);
        for (StreamHold lost : previous) {
            HoldResponse.Opened session = Objects.requireNonNull(lost.session);
            target.addPreviousSessions(session.getSessionNumber())
                    .addPreviousSessions(session.getSessionId());
        }
        StreamHold hold;
        try {
            hold = streams.newHold(request);
        } catch (CoordinationException why) {
            failed(why);
            return;
        }
        HoldStream stream = streams.stream();
        current = hold;
        lacksKey = false;
        hold.onState = state -> reported(stream, state);
        // Later, when the stream has finished with the message, or with its own end.
        Futures.whenDone(hold.ended, (why, never) -> client.loop().execute(() -> ended(hold)));
        hold.enter(stream);
    }

    private void reported(HoldStream stream, HoldResponse.Registered state) {
        storedIn = state.getStored() ? stream : null;
        wasStored |= state.getStored();
        failure = state.hasError() ? Failures.of(state.getError()) : null;
        if (state.getVersion() > 0) {
            isAnswered = true;
            lacksKey = !state.getStored();
            backoff.reset();
            releasePrevious(0);
            answer(state.getVersion(), failure == null ? null : new CoordinationException(failure, true));
        }
    }

    private void answer(long latest, @Nullable CoordinationException error) {
        while (!waiting.isEmpty() && waiting.firstKey() <= latest) {
            CompletableFuture<Void> call = waiting.pollFirstEntry().getValue();
            boolean _ = error == null ? call.complete(null) : call.completeExceptionally(error);
        }
    }

    private void ended(StreamHold hold) {
        storedIn = null;
        if (hold != current) {
            return;
        }
        current = null;
        if (!hold.removed.isDone()) {
            previous.add(hold);
            releasePrevious(lacksKey ? 0 : PREVIOUS_MAX);
        }
        if (isClosed()) {
            answer(version, closed(true));
        } else {
            failed(hold.ended.join().orElseThrow());
        }
    }

    /** Logs an outage once, and each kind of refusal once. Before the first answer, the caller gets it. */
    private void failed(CoordinationException why) {
        boolean isTemporary = HoldStreams.isTemporary(why);
        if (!isTemporary && !isAnswered) {
            answer(version, new CoordinationException(why, mayBeStored()));
            return;
        }
        if (isAnswered && (failure == null || !isTemporary && why.reason() != failure.reason())) {
            client.warn("%s is lost, and the client keeps trying: %s".formatted(this, why.getMessage()));
        }
        failure = why;
        client.loop().later(this::ask,
                isTemporary ? backoff.nanos(ThreadLocalRandom.current().nextLong()) : PAUSE_NANOS);
    }

    private void releasePrevious(int kept) {
        while (previous.size() > kept) {
            previous.remove().withdraw();
        }
    }
}
