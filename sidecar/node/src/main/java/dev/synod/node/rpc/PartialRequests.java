package dev.synod.node.rpc;

import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory for unfinished requests, over all connections. gRPC collects their bytes in the buffers of the
 * sockets, which other members need too. It keeps even a whole request there until the client has ended its
 * side of the call. A request that finds no memory is refused before any handler sees it.
 *
 * <p>Call it on the event loop.
 */
final class PartialRequests extends ServerStreamTracer.Factory {
    /** Requests up to this size, such as heartbeats and releases, are never refused. */
    private static final int SMALL_BYTES_MAX = 1_024;
    /**
     * Requests up to this size may use twice the memory, so that large ones are refused first. In a stream of
     * requests, they are never refused, because that would end its other calls and holds.
     */
    private static final int MEDIUM_BYTES_MAX = 65_536;

    private static final Context.Key<Arriving> ARRIVING = Context.key("synod-arriving-request");

    private final long bytesMax;
    private final Executor eventLoop;
    private long bytes;

    PartialRequests(int bytesMax, Executor eventLoop) {
        this.bytesMax = bytesMax;
        this.eventLoop = eventLoop;
    }

    long bytes() {
        return bytes;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Arriving();
    }

    /**
     * Runs {@code refuse} when the request of the current call finds no memory.
     *
     * @return an action that the call must run before it handles each request, so that a request that may
     *     have been applied is never refused
     */
    static Runnable onRefused(MethodType type, Consumer<StatusRuntimeException> refuse) {
        Arriving request = ARRIVING.get();
        if (request == null) {
            return () -> {};
        }
        request.refuse = refuse;
        request.isStream = !type.clientSendsOneMessage();
        return request::delivered;
    }

    /**
     * The parent context of the current call. Cancelling it ends the call at once. The context of the call
     * itself is not available, because {@link Context#current} returns a replacement that cannot be
     * cancelled.
     */
    static @Nullable CancellableContext contextOfCall() {
        Arriving request = ARRIVING.get();
        return request == null ? null : request.context;
    }

    /**
     * The context of a call that is part of the current one, such as a message of a stream of calls. Its
     * {@link #contextOfCall} is that of the current call, so that cancelling it ends the stream. Its request
     * has already arrived.
     */
    static Context contextOfPart() {
        Arriving whole = ARRIVING.get();
        return whole == null ? Context.ROOT : Context.ROOT.withValue(ARRIVING, whole.part());
    }

    /** The request of one call. */
    private final class Arriving extends ServerStreamTracer {
        private long arrivedBytes;
        private boolean refused;
        private boolean isStream;
        private @Nullable Consumer<StatusRuntimeException> refuse;
        private @Nullable CancellableContext context;

        Arriving part() {
            var part = new Arriving();
            part.context = context;
            return part;
        }

        @Override
        public Context filterContext(Context outer) {
            context = outer.withValue(ARRIVING, this).withCancellation();
            return context;
        }

        @Override
        public void inboundWireSize(long more) {
            if (refused) {
                return;
            }
            arrivedBytes += more;
            bytes += more;
            Consumer<StatusRuntimeException> refusal = refuse;
            if (!fits() && refusal != null) {
                refused = true;
                giveBack(); // so that other requests need not be refused as well
                eventLoop.execute(() -> { // later, because gRPC is about to read the received bytes
                    if (refused) {
                        refusal.accept(
                                isStream ? Errors.tooManyRequestsForStream() : Errors.tooManyRequests());
                    }
                });
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireBytes, long messageBytes) {
            if (refuse == null) { // a call that does not pass the gate, such as the link of a member
                giveBack();
            }
        }

        private boolean fits() {
            if (arrivedBytes > MEDIUM_BYTES_MAX) {
                return bytes <= bytesMax;
            }
            return isStream || arrivedBytes <= SMALL_BYTES_MAX || bytes <= 2 * bytesMax;
        }

        void delivered() {
            refused = false;
            giveBack();
        }

        @Override
        public void streamClosed(Status status) {
            giveBack();
        }

        private void giveBack() {
            bytes -= arrivedBytes;
            arrivedBytes = 0;
        }
    }
}
