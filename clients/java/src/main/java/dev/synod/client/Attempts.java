package dev.synod.client;

import dev.synod.claim.Backoff;
import dev.synod.claim.RequestWindow;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.Request;
import io.grpc.Channel;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call, repeated where that is safe: a read always, a command with the request id of a session or if it
 * certainly had no effect, and both only after temporary errors. Any thread may start and cancel it.
 */
final class Attempts<Q, R> {
    private final Client client;
    private final MethodDescriptor<Q, R> method;
    private final Function<Request, Q> maker;
    private final Kind kind;
    private final @Nullable RequestWindow window;
    private final long budgetNanos;
    private final Backoff backoff = new Backoff();
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private volatile long deadlineNanos;
    private volatile long id;
    private volatile @Nullable CompletableFuture<R> call;
    private volatile boolean maybeApplied;
    /** Whether the last attempt was sent: only then can it have taken effect. */
    private volatile boolean sent;

    /** Whether a call may be repeated. */
    enum Kind {
        /** Changes nothing, so it is repeated. */
        READ,
        /** Changes something without a request id, so it is repeated only if it had no effect. */
        ONCE,
        /** Changes something with a request id, so it is repeated. */
        REMEMBERED
    }

    private Attempts(
            Client client, MethodDescriptor<Q, R> method, Kind kind, @Nullable RequestWindow window,
            long budgetNanos, Function<Request, Q> maker) {
        this.client = client;
        this.method = method;
        this.kind = kind;
        this.window = window;
        this.maker = maker;
        this.budgetNanos = budgetNanos;
    }

    static <Q, R> CompletableFuture<R> read(Client client, MethodDescriptor<Q, R> method, Q request) {
        return read(client, method, request, client.callNanos());
    }

    static <Q, R> CompletableFuture<R> read(
            Client client, MethodDescriptor<Q, R> method, Q request, long budgetNanos) {
        return new Attempts<>(client, method, Kind.READ, null, budgetNanos, none -> request).start();
    }

    static <Q, R> CompletableFuture<R> once(Client client, MethodDescriptor<Q, R> method, Q request) {
        return new Attempts<>(client, method, Kind.ONCE, null, client.callNanos(), none -> request).start();
    }

    /**
     * Sends a command with a request id of {@code window}.
     *
     * @param maker makes the request of each attempt; the call fails with the exception that it throws
     */
    static <Q, R> CompletableFuture<R> under(
            Client client, RequestWindow window, MethodDescriptor<Q, R> method, Function<Request, Q> maker) {
        return new Attempts<>(client, method, Kind.REMEMBERED, window, client.callNanos(), maker).start();
    }

    private CompletableFuture<R> start() {
        Futures.whenDone(result, (answer, failure) -> {
            CompletableFuture<R> last = call;
            if (last != null) {
                last.cancel(false);
            }
            if (window != null && id != 0) {
                window.end(id);
            }
        });
        client.link().track(result);
        if (client.link().startup().isOver()) {
            begin();
        } else {
            beginAfterStartup();
        }
        return result;
    }

    private void beginAfterStartup() {
        Context asked = Context.current();
        Futures.whenDone(client.link().startup().over(), (none, failure) -> {
            if (failure == null) {
                asked.run(this::begin);
            } else {
                result.completeExceptionally(Client.bare(failure));
            }
        });
    }

    private void begin() {
        deadlineNanos = budgetNanos == Long.MAX_VALUE ? Long.MAX_VALUE : client.time().nanos() + budgetNanos;
        if (window == null) {
            attempt(0);
        } else {
            // Another thread may start the request, and must not pass on its own context and deadline.
            Context asked = Context.current();
            window.begin(RequestWindow.Kind.SHORT, requestId -> asked.run(() -> attempt(requestId)));
        }
    }

    private void attempt(long requestId) {
        id = requestId;
        if (result.isDone()) {
            if (window != null) {
                window.end(requestId);
            }
            return;
        }
        long left = deadlineNanos == Long.MAX_VALUE
                ? Long.MAX_VALUE
                : Math.max(1, deadlineNanos - client.time().nanos());
        Channel channel = client.link().channel();
        sent = false;
        CompletableFuture<R> called;
        try {
            Q request = maker.apply(requestId == 0 ? Request.getDefaultInstance() : named(requestId));
            called = client.link().call(method, request, left, () -> sent = true);
        } catch (RuntimeException | Error failure) {
            result.completeExceptionally(failure); // this may be the thread of another caller
            return;
        }
        call = called;
        if (result.isDone()) {
            called.cancel(false);
        }
        Futures.whenDone(called, (answer, failure) -> {
            if (failure == null) {
                result.complete(answer);
            } else if (!result.isDone()) {
                CoordinationException why = Failures.of(Client.bare(failure),
                        String.valueOf(method.getBareMethodName()), kind != Kind.READ && sent);
                if (why.reason() == ErrorReason.ERROR_REASON_DRAINING) {
                    client.link().leave(channel);
                }
                failed(why);
            }
        });
    }

    private Request named(long requestId) {
        long ackedBelow = window == null ? 0 : window.ackedBelow(requestId);
        return Request.newBuilder().setRequestId(requestId).setAckedBelow(ackedBelow).build();
    }

    private void failed(CoordinationException failure) {
        maybeApplied |= failure.maybeApplied();
        long delayNanos =
                Math.max(failure.retryAfterNanos(), backoff.nanos(ThreadLocalRandom.current().nextLong()));
        boolean hasTime = deadlineNanos == Long.MAX_VALUE
                || deadlineNanos - client.time().nanos() - delayNanos > 0;
        boolean worthIt =
                failure.isPassing() || failure.reason() == ErrorReason.ERROR_REASON_CONNECTION_LIMIT;
        if (kind == Kind.ONCE && maybeApplied || !worthIt || !hasTime) {
            result.completeExceptionally(reported(failure));
            return;
        }
        client.loop().later(() -> attempt(id), delayNanos);
    }

    /**
     * Returns the error to report. A last attempt without effect does not undo the effect of an earlier one.
     */
    private CoordinationException reported(CoordinationException failure) {
        if (!maybeApplied || failure.maybeApplied()) {
            return failure;
        }
        return failure instanceof SessionExpiredException
                ? new SessionExpiredException(String.valueOf(failure.getMessage()), true, failure)
                : new CoordinationException(failure, true);
    }
}
