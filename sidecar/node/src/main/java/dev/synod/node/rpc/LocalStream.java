package dev.synod.node.rpc;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call of a {@link LocalClient} to a method of any type. Its receiver may be called before a method of this
 * class returns. Used on the event loop.
 */
public final class LocalStream<Q, R> {
    /** Receives the events of a call, until the call is cancelled. */
    public interface Receiver<R> {
        /** A response has arrived. */
        void message(R message);

        /** The call has ended; {@code error} is null if it succeeded. */
        void closed(@Nullable StatusRuntimeException error);

        /**
         * Whether the last response has left the memory. After false, call {@link LocalStream#ready}; until
         * then the response counts towards the limits.
         */
        default boolean isReady() {
            return true;
        }

        /** The handler wants another request. */
        default void requested() {}
    }

    private final MethodDescriptor<Q, R> method;
    private final Receiver<R> receiver;
    private final Attributes attributes;
    private final Metadata headers;
    private final Call<?, ?> call;
    private long wanted;
    private boolean closed;
    private boolean over;

    LocalStream(MethodDescriptor<Q, R> method, ServerMethodDefinition<?, ?> definition, Attributes attributes,
            Metadata headers, Receiver<R> receiver) {
        this.method = method;
        this.receiver = receiver;
        this.attributes = attributes;
        this.headers = headers;
        this.call = new Call<>(definition);
    }

    /** Starts a call whose requests follow. */
    public void start() {
        call.start();
    }

    /** Starts a call with its only request. */
    public void start(Q request) {
        start();
        send(request);
        halfClose();
    }

    /** Whether the handler waits for a request. */
    public boolean wantsRequest() {
        return wanted > 0 && !closed;
    }

    public void send(Q request) {
        if (!closed) {
            wanted--;
            call.send(request);
        }
    }

    /** Tells the handler that no more requests follow. */
    public void halfClose() {
        if (!closed) {
            call.tell(ServerCall.Listener::onHalfClose);
        }
    }

    /** The receiver is ready again. */
    public void ready() {
        if (closed) {
            complete();
        } else {
            call.tell(ServerCall.Listener::onReady);
        }
    }

    /** Cancels the call, unless it has ended. */
    public void cancel() {
        if (closed) {
            complete();
            return;
        }
        closed = true;
        over = true;
        call.cancelled = true;
        call.tell(ServerCall.Listener::onCancel);
    }

    private void complete() {
        if (!over) {
            over = true;
            call.tell(ServerCall.Listener::onComplete);
        }
    }

    /** The side of the handler. Its messages are bytes at an agent, and at a member they are not copied. */
    private final class Call<A, B> extends ServerCall<A, B> {
        private final ServerMethodDefinition<A, B> definition;
        private @Nullable Listener<A> listener;
        private boolean cancelled;

        Call(ServerMethodDefinition<A, B> definition) {
            this.definition = definition;
        }

        void start() {
            Context.ROOT.run(() -> listener = definition.getServerCallHandler().startCall(this, headers));
            if (over) { // it was refused before it had a listener
                tell(cancelled ? Listener::onCancel : Listener::onComplete);
            }
        }

        void send(Q request) {
            tell(to -> to.onMessage(getMethodDescriptor().parseRequest(method.streamRequest(request))));
        }

        /** The call must not inherit the deadline of the call that causes the event. */
        void tell(Consumer<Listener<A>> event) {
            Listener<A> to = listener;
            if (to != null) {
                Context.ROOT.run(() -> event.accept(to));
            }
        }

        @Override
        public void request(int messages) {
            wanted += messages;
            receiver.requested();
        }

        @Override
        public void sendHeaders(Metadata sent) {}

        @Override
        public void sendMessage(B message) {
            if (!closed) {
                receiver.message(method.parseResponse(getMethodDescriptor().streamResponse(message)));
            }
        }

        @Override
        public boolean isReady() {
            return !closed && receiver.isReady();
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (closed) {
                return;
            }
            closed = true;
            if (receiver.isReady()) {
                complete();
            }
            receiver.closed(status.isOk() ? null : new StatusRuntimeException(status, trailers));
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
        public MethodDescriptor<A, B> getMethodDescriptor() {
            return definition.getMethodDescriptor();
        }
    }
}
