package dev.synod.node.rpc;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.KnownLength;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A unary call to a service in this process. It passes through the interceptors, and uses encoded messages,
 * like a call over the network. Used on the event loop.
 */
public final class LocalCall<Q, R> extends ServerCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final Attributes attributes;
    private final CancellableContext context;
    private final Result result;
    private ServerCall.@Nullable Listener<Q> listener;
    private @Nullable InputStream response;
    private boolean closed;
    private boolean over;
    private boolean cancelled;

    /** Receives the result of a call, once, unless the call is cancelled. */
    public interface Result {
        /**
         * The call succeeded. Until the response is read, it refers to the bytes in the state, so a waiting
         * value needs no memory.
         */
        void succeeded(InputStream response);

        /** The call failed. */
        void failed(StatusRuntimeException why);
    }

    /** If the length of a stream is unknown, gRPC allocates 4 KiB to decode it, however short it is. */
    private static final class Request extends FilterInputStream implements KnownLength {
        Request(ByteString bytes) {
            super(bytes.newInput());
        }
    }

    private LocalCall(MethodDescriptor<Q, R> method, Attributes attributes, CancellableContext context,
            Result result) {
        this.method = method;
        this.attributes = attributes;
        this.context = context;
        this.result = result;
    }

    /**
     * Starts a call, which may end before this method returns.
     *
     * @param attributes the attributes of the connection to which the call belongs
     * @param context the context of the call, which nothing else uses. The handler ends the call before the
     *     deadline if it can; if its response still waits for memory then, the call fails
     */
    public static <Q, R> LocalCall<Q, R> start(ServerMethodDefinition<Q, R> definition, ByteString request,
            Metadata headers, Attributes attributes, CancellableContext context, Result result) {
        var call = new LocalCall<Q, R>(definition.getMethodDescriptor(), attributes, context, result);
        if (context.getDeadline() != null) {
            context.addListener(ended -> {
                if (ended.cancellationCause() instanceof TimeoutException) {
                    call.expire();
                }
            }, Runnable::run);
        }
        Context before = context.attach();
        try {
            ServerCall.Listener<Q> listener = definition.getServerCallHandler().startCall(call, headers);
            call.listener = listener;
            if (call.over) {
                listener.onComplete();
            } else if (!call.closed) {
                listener.onMessage(call.method.parseRequest(new Request(request)));
                listener.onHalfClose();
            }
        } finally {
            context.detach(before);
        }
        return call;
    }

    private void expire() {
        if (!closed) {
            cancel();
            result.failed(Status.DEADLINE_EXCEEDED.withDescription("the response was not ready in time")
                    .asRuntimeException());
        }
    }

    /** Cancels the call. Its result is dropped. */
    public void cancel() {
        if (!over) {
            over = true;
            closed = true;
            cancelled = true;
            context.cancel(null);
            if (listener != null) {
                listener.onCancel();
            }
        }
    }

    /** Ends the call after its result was sent, which frees the memory that is counted for the response. */
    public void sent() {
        if (!over) {
            over = true;
            context.cancel(null);
            if (listener != null) {
                listener.onComplete();
            }
        }
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R message) {
        response = method.streamResponse(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (closed) {
            return;
        }
        closed = true;
        InputStream message = response;
        if (!status.isOk()) {
            result.failed(new StatusRuntimeException(status, trailers));
        } else if (message == null) {
            result.failed(Status.INTERNAL.withDescription("a unary call ended without a response")
                    .asRuntimeException());
        } else {
            result.succeeded(message);
        }
    }

    /** The number of bytes of a response that has not been read. */
    public static int size(InputStream response) {
        try {
            return response.available();
        } catch (IOException e) {
            throw new UncheckedIOException("a stream in memory failed", e);
        }
    }

    /** Reads a response. */
    public static byte[] bytes(InputStream response) {
        byte[] bytes = new byte[size(response)];
        try (response) {
            response.readNBytes(bytes, 0, bytes.length);
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException("a stream in memory failed", e);
        }
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }
}
