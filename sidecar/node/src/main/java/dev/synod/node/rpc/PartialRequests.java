package dev.synod.node.rpc;

import dev.synod.node.core.ByteBudget;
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
    /** Requests up to this size are never refused, because they arrive at once. */
    private static final int SMALL_BYTES_MAX = 65_536;

    private static final Context.Key<Arriving> ARRIVING = Context.key("synod-arriving-request");

    private final ByteBudget budget;
    private final Executor eventLoop;

    PartialRequests(int bytesMax, Executor eventLoop) {
        this.budget = ByteBudget.of(bytesMax);
        this.eventLoop = eventLoop;
    }

    long bytes() {
        return budget.bytes();
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        return new Arriving();
    }

    /**
     * Runs {@code refuse} when the request of the current call finds no memory. It never runs after the whole
     * request has arrived, because the request may have been applied by then.
     */
    static void onRefused(Runnable refuse) {
        Arriving request = ARRIVING.get();
        if (request != null) {
            request.refuse = refuse;
        }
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
        private final ByteBudget.Share arrived = new ByteBudget.Share();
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
            budget.take(arrived, more);
            Runnable refusal = refuse;
            if (budget.isExceeded() && arrived.bytes() > SMALL_BYTES_MAX && refusal != null) {
                refused = true;
                whole(); // so that other requests need not be refused as well
                eventLoop.execute(() -> { // later, because gRPC is about to read the received bytes
                    if (refused) {
                        refusal.run();
                    }
                });
            }
        }

        @Override
        public void inboundMessageRead(int number, long wireBytes, long messageBytes) {
            refused = false; // these were the last bytes, and the handler has the request now
            whole();
        }

        @Override
        public void streamClosed(Status status) {
            whole();
        }

        private void whole() {
            budget.giveBack(arrived, arrived.bytes());
        }
    }
}
