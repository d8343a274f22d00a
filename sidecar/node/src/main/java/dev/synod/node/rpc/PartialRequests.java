package dev.synod.node.rpc;

import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The memory for requests that have only partly arrived, over all connections. gRPC collects their bytes in
 * the buffers of the sockets, which other members need too. A large request that finds no memory is refused
 * before any handler sees it.
 *
 * <p>Call it on the event loop.
 */
final class PartialRequests extends ServerStreamTracer.Factory {
    /** Requests up to this size, such as heartbeats and releases, are never refused. */
    private static final int SMALL_BYTES_MAX = 1_024;
    /** Requests up to this size may use twice the memory, so that large ones are refused first. */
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
     * @return what the call must run with each request, before it applies it. That request is then no longer
     *     refused or counted. gRPC keeps even a whole request until the client has ended its side of the
     *     call.
     */
    static Runnable onRefused(Runnable refuse) {
        Arriving request = ARRIVING.get();
        if (request == null) {
            return () -> {};
        }
        request.refuse = refuse;
        return request::delivered;
    }

    private boolean hasMemoryFor(long requestBytes) {
        return requestBytes <= SMALL_BYTES_MAX
                || bytes <= (requestBytes <= MEDIUM_BYTES_MAX ? 2 * bytesMax : bytesMax);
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
        private @Nullable Runnable refuse;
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
            Runnable refusal = refuse;
            if (!hasMemoryFor(arrivedBytes) && refusal != null) {
                refused = true;
                giveBack(); // so that other requests need not be refused as well
                eventLoop.execute(() -> { // later, because gRPC is about to read the received bytes
                    if (refused) {
                        refusal.run();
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
