package dev.synod.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.rpc.Status;
import dev.synod.coordination.v1.CallServiceGrpc;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.ExchangeCallsRequest;
import dev.synod.coordination.v1.ExchangeCallsResponse;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.StatusProto;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A stream that carries short calls, each of which needs less processor time than a call of gRPC. It is used
 * from the moment when the sidecar has sent its headers; an older sidecar refuses it. Any thread may use it.
 */
final class CallStream {
    /** Larger requests would delay the calls after them. */
    private static final int REQUEST_BYTES_MAX = 16 << 10;

    private static final String PACKAGE = CallServiceGrpc.SERVICE_NAME.substring(
            0, CallServiceGrpc.SERVICE_NAME.lastIndexOf('.') + 1);

    /** Methods with short responses, and reads of single values. */
    private static final Set<MethodDescriptor<?, ?>> METHODS = Set.of(
            LockServiceGrpc.getAcquireLockMethod(), LockServiceGrpc.getCancelAcquireMethod(),
            LockServiceGrpc.getReleaseLockMethod(), LockServiceGrpc.getCheckFencingTokenMethod(),
            ElectionServiceGrpc.getResignMethod(), ElectionServiceGrpc.getProclaimMethod(),
            ValueServiceGrpc.getGetValueMethod(), ValueServiceGrpc.getPutValueMethod(),
            ValueServiceGrpc.getDeleteValueMethod());

    private final Loop loop;
    private final Time time;
    private final Runnable broken;
    private final ClientCall<ExchangeCallsRequest, ExchangeCallsResponse> stream;
    private final ReentrantLock lock = new ReentrantLock();
    private final ConcurrentHashMap<Long, Open<?>> open = new ConcurrentHashMap<>();
    private long lastId;
    /** Whether further calls can be sent. Calls are sent and this changes with the lock held. */
    private boolean usable;
    private volatile boolean retired;
    private volatile boolean over;
    /** Runs {@link #expire} at {@link #expiresNanos}; null if no open call has a deadline. */
    private @Nullable Future<?> expiry;
    private long expiresNanos;

    /** A call without a response. {@code alone} repeats it outside the stream. */
    private record Open<R>(PrototypeMarshaller<R> responses, CompletableFuture<R> result,
            long deadlineNanos, Runnable alone) {
        @SuppressWarnings("unchecked") // a message parses its own type
        private R parsed(ByteString bytes) throws InvalidProtocolBufferException {
            MessageLite prototype = (MessageLite) Objects.requireNonNull(
                    responses.getMessagePrototype());
            return (R) prototype.getParserForType().parseFrom(bytes);
        }
    }

    /**
     * Opens a stream.
     *
     * @param broken called when a stream that was usable accepts no further calls
     */
    CallStream(Channel channel, Loop loop, Time time, Runnable broken) {
        this.loop = loop;
        this.time = time;
        this.broken = broken;
        stream = channel.newCall(
                CallServiceGrpc.getExchangeCallsMethod(), CallOptions.DEFAULT.withExecutor(Runnable::run));
        stream.start(new Responses(), new Metadata());
        stream.request(1);
    }

    /** Whether the stream has ended. */
    boolean isOver() {
        return over;
    }

    /** Whether the stream accepts no further calls. Earlier ones may still be open. */
    boolean isRetired() {
        return retired || over;
    }

    /**
     * Sends a call, if it is one for the stream.
     *
     * @param timeoutNanos {@link Long#MAX_VALUE} for no limit
     * @param leaves runs before the call is sent
     * @param result fails with the error of gRPC; cancelling it cancels the call
     * @param alone sends the call by itself, because the sidecar no longer accepts the token of the stream
     * @return whether the call was sent
     */
    <Q, R> boolean call(MethodDescriptor<Q, R> method, Q request, long timeoutNanos, Runnable leaves,
            CompletableFuture<R> result, Runnable alone) {
        // A call that the application makes while it serves a call of its own ends with that one.
        if (!METHODS.contains(method) || Context.current() != Context.ROOT
                || !(request instanceof MessageLite message)
                || !(method.getResponseMarshaller() instanceof PrototypeMarshaller<R> responses)
                || message.getSerializedSize() > REQUEST_BYTES_MAX) {
            return false;
        }
        ExchangeCallsRequest.Builder call = ExchangeCallsRequest.newBuilder()
                .setMethod(method.getFullMethodName().substring(PACKAGE.length()))
                .setRequest(message.toByteString());
        long deadline = Long.MAX_VALUE;
        if (timeoutNanos != Long.MAX_VALUE) {
            call.setTimeout(Times.proto(timeoutNanos));
            deadline = time.nanos() + timeoutNanos;
        }
        long id;
        lock.lock();
        try {
            if (!usable) {
                return false;
            }
            id = ++lastId;
            open.put(id, new Open<>(responses, result, deadline, alone));
            if (deadline != Long.MAX_VALUE) {
                expireAt(deadline);
            }
            leaves.run();
            stream.sendMessage(call.setCallId(id).build());
        } finally {
            lock.unlock();
        }
        Futures.whenDone(result, (answer, failure) -> {
            if (result.isCancelled()) {
                cancel(id);
            }
        });
        return true;
    }

    private void cancel(long id) {
        if (open.remove(id) == null) {
            return;
        }
        lock.lock();
        try {
            if (usable) {
                stream.sendMessage(ExchangeCallsRequest.newBuilder().setCallId(id).build());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Ensures that a call fails at its deadline. All calls share one timer, for the earliest deadline. */
    private void expireAt(long deadlineNanos) {
        if (expiry == null || deadlineNanos - expiresNanos < 0) {
            stopExpiry();
            expiresNanos = deadlineNanos;
            expiry = loop.schedule(this::expire, Math.max(0, deadlineNanos - time.nanos()));
        }
    }

    private void stopExpiry() {
        if (expiry != null) {
            expiry.cancel(false);
            expiry = null;
        }
    }

    private void expire() {
        Map<Long, Open<?>> late = new HashMap<>();
        lock.lock();
        try {
            long now = time.nanos();
            long next = Long.MAX_VALUE;
            for (Map.Entry<Long, Open<?>> call : open.entrySet()) {
                long deadline = call.getValue().deadlineNanos;
                if (deadline == Long.MAX_VALUE) {
                    continue;
                }
                if (deadline - now <= 0) {
                    late.put(call.getKey(), call.getValue());
                } else if (next == Long.MAX_VALUE || deadline - next < 0) {
                    next = deadline;
                }
            }
            stopExpiry();
            if (next != Long.MAX_VALUE) {
                expireAt(next);
            }
        } finally {
            lock.unlock();
        }
        late.forEach((id, call) -> {
            cancel(id);
            call.result.completeExceptionally(io.grpc.Status.DEADLINE_EXCEEDED.asRuntimeException());
        });
    }

    /**
     * The status of the calls that were open when the stream ended. The status and the details of the stream
     * are not about them: each call may have taken effect, whatever was wrong with the stream.
     */
    private static io.grpc.Status ofCalls(io.grpc.Status stream) {
        if (stream.getCode() == io.grpc.Status.Code.UNAVAILABLE
                && !(stream.getCause() instanceof Bearer.Replaced)) {
            return stream;
        }
        return io.grpc.Status.UNAVAILABLE.withDescription("the sidecar ended the stream of calls: "
                + (stream.getDescription() == null ? stream.getCode() : stream.getDescription()));
    }

    /** Ends the stream, and fails its open calls. */
    void close() {
        stream.cancel("the client closed the connection", null);
    }

    /** Receives the responses, on one thread at a time. */
    private final class Responses extends ClientCall.Listener<ExchangeCallsResponse> {
        private boolean wasUsable;

        @Override
        public void onHeaders(Metadata headers) {
            lock.lock();
            try {
                usable = true;
                wasUsable = true;
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void onMessage(ExchangeCallsResponse message) {
            stream.request(1);
            Open<?> call = open.remove(message.getCallId());
            if (call != null) {
                complete(call, message);
            }
        }

        private <R> void complete(Open<R> call, ExchangeCallsResponse message) {
            try {
                if (!message.hasError()) {
                    call.result.complete(call.parsed(message.getResponse()));
                    return;
                }
                Status error = Status.parseFrom(message.getError());
                if (error.getCode() == io.grpc.Status.Code.UNAUTHENTICATED.value()) {
                    retire();
                    call.alone.run();
                } else {
                    call.result.completeExceptionally(StatusProto.toStatusRuntimeException(error));
                }
            } catch (InvalidProtocolBufferException damaged) {
                call.result.completeExceptionally(io.grpc.Status.INTERNAL.withCause(damaged)
                        .withDescription("the response cannot be decoded").asRuntimeException());
            }
        }

        /** Sends no further calls. The stream ends after the open ones. */
        private void retire() {
            lock.lock();
            try {
                if (!usable) {
                    return;
                }
                usable = false;
                retired = true;
                stream.halfClose();
            } finally {
                lock.unlock();
            }
            broken.run(); // a call that waits for a lock may keep this stream open for hours
        }

        @Override
        public void onClose(io.grpc.Status status, Metadata trailers) {
            lock.lock();
            try {
                usable = false;
            } finally {
                lock.unlock();
            }
            over = true;
            io.grpc.Status why = ofCalls(status);
            open.forEach((id, call) -> {
                if (open.remove(id) != null) {
                    call.result.completeExceptionally(why.asRuntimeException());
                }
            });
            if (wasUsable && !retired) {
                broken.run();
            }
        }
    }
}
