package dev.synod.node.rpc;

import dev.synod.node.core.SharedLimit;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The memory for unfinished requests, over all connections. gRPC collects their bytes in the buffers of the
 * sockets, which other members need too. It keeps even a whole request there until the client has ended its
 * side of the call. A request that finds no memory, or must make way, is refused before any handler sees it.
 * A client with many connections may look like many small ones, so requests that have stalled make way too.
 *
 * <p>Call it on the event loop.
 */
final class PartialRequests extends ServerStreamTracer.Factory {
    /** Requests up to this size, such as heartbeats and releases, are never refused. */
    private static final int SMALL_BYTES_MAX = 1_024;
    /** Larger requests count twice, so that they get half of the memory that medium ones may use. */
    private static final int MEDIUM_BYTES_MAX = 65_536;

    /** The flag and the length before each message. */
    private static final int PREFIX_BYTES = 5;

    private static final Context.Key<Arriving> ARRIVING = Context.key("synod-arriving-request");

    private final SharedLimit memory;
    private final long patienceNanos;
    private final Executor eventLoop;
    /** The requests that use memory, in the order in which their last bytes arrived. */
    private final SequencedSet<Arriving> unfinished = new LinkedHashSet<>();
    /** The call that gRPC has begun last. */
    private @Nullable Arriving begun;

    /** @param patience how long no byte of a request may arrive while others need the memory */
    PartialRequests(int bytesMax, Duration patience, Executor eventLoop) {
        this.memory = new SharedLimit(2L * bytesMax);
        this.patienceNanos = patience.toNanos();
        this.eventLoop = eventLoop;
    }

    /** The bytes of all requests that count. */
    long bytes() {
        return unfinished.stream().mapToLong(request -> request.arrivedBytes + request.unreadBytes).sum();
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        begun = new Arriving();
        return begun;
    }

    /**
     * Also counts the bytes of a connection that no handler has asked for. A handler stops asking while its
     * client reads no answers, and gRPC then keeps a whole window of each stream without reporting it.
     */
    void observe(Http2ConnectionHandler connection) {
        Http2ConnectionDecoder decoder = connection.decoder();
        Http2Connection.PropertyKey key = connection.connection().newKey();
        decoder.frameListener(new Http2FrameListenerDecorator(decoder.frameListener()) {
            @Override
            public void onHeadersRead(ChannelHandlerContext context, int id, Http2Headers headers,
                    int dependency, short weight, boolean exclusive, int padding, boolean last)
                    throws Http2Exception {
                begun = null;
                super.onHeadersRead(context, id, headers, dependency, weight, exclusive, padding, last);
                Http2Stream stream = connection.connection().stream(id);
                if (stream != null && begun != null && begun.isStream) {
                    stream.setProperty(key, begun);
                }
            }

            @Override
            public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding,
                    boolean last) throws Http2Exception {
                int read = super.onDataRead(context, id, data, padding, last);
                Http2Stream stream = connection.connection().stream(id);
                if (stream != null && stream.getProperty(key) instanceof Arriving request) {
                    request.unreadBytes = (long) decoder.flowController().unconsumedBytes(stream) - read;
                    request.arrived();
                }
                return read;
            }
        });
    }

    /**
     * Runs {@code refuse} when the request of the current call finds no memory.
     *
     * @return an action that the call must run before it handles each request, so that a request that may
     *     have been applied is never refused
     */
    static Runnable onRefused(MethodType type, List<Object> client,
            Consumer<StatusRuntimeException> refuse) {
        Arriving request = ARRIVING.get();
        if (request == null) {
            return () -> {};
        }
        request.begin(client, !type.clientSendsOneMessage(), refuse);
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
     * Ends the call with this {@link #contextOfCall} at once, whereas a status waits behind unread answers.
     * gRPC only resets a stream if its deadline has passed. Returns false if it was reset before.
     */
    static boolean reset(CancellableContext context) {
        return context.cancel(Status.DEADLINE_EXCEEDED
                .withDescription("other clients need the memory of this call").asException());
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
        /** The bytes of later requests of a stream. */
        private long unreadBytes;
        private long arrivedNanos;
        private boolean refused;
        private boolean isStream;
        private Consumer<StatusRuntimeException> endCall = why -> {};
        /** Null after the end, and for a call that does not pass the gate, such as the link of a member. */
        private SharedLimit.@Nullable Use use;
        private @Nullable CancellableContext context;

        void begin(List<Object> client, boolean ofStream, Consumer<StatusRuntimeException> end) {
            isStream = ofStream;
            endCall = end;
            use = memory.use(client, this::refuse);
        }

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
        public void inboundMessage(int number) {
            unreadBytes = Math.max(0, unreadBytes - PREFIX_BYTES);
        }

        @Override
        public void inboundWireSize(long more) {
            arrivedBytes += more;
            unreadBytes = Math.max(0, unreadBytes - more);
            arrived();
        }

        void delivered() {
            refused = false;
            arrivedBytes = 0;
            arrived();
        }

        /** Adjusts its memory to its bytes. */
        void arrived() {
            SharedLimit.Use own = use;
            long counted = (arrivedBytes > MEDIUM_BYTES_MAX ? 2 * arrivedBytes : arrivedBytes) + unreadBytes;
            if (refused || own == null || counted <= SMALL_BYTES_MAX) {
                giveBack();
                return;
            }
            arrivedNanos = System.nanoTime();
            unfinished.addLast(this);
            if (counted <= own.amount()) {
                own.giveBack(own.amount() - counted);
                return;
            }
            while (!refused && !own.take(counted - own.amount())) {
                Arriving first = unfinished.getFirst();
                (arrivedNanos - first.arrivedNanos >= patienceNanos ? first : this).refuse();
            }
        }

        private void refuse() {
            refused = true;
            unfinished.remove(this);
            giveBack(); // so that other requests need not be refused as well
            eventLoop.execute(this::end); // later, because gRPC is about to read the received bytes
        }

        private void end() {
            if (!refused) {
                return;
            }
            endCall.accept(isStream ? Errors.tooManyRequestsForStream() : Errors.tooManyRequests());
            CancellableContext whole = context;
            if (isStream && whole != null) {
                eventLoop.execute(() -> reset(whole)); // gRPC keeps the bytes until it has sent the status
            }
        }

        @Override
        public void streamClosed(Status status) {
            giveBack();
            use = null;
        }

        private void giveBack() {
            if (use != null && use.amount() > 0) {
                use.release();
                unfinished.remove(this);
            }
        }
    }
}
