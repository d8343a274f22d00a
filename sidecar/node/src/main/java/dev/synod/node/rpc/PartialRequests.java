package dev.synod.node.rpc;

import dev.synod.node.core.SharedLimit;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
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
 * side of the call. There are three limits:
 *
 * <ul>
 *   <li>for large requests whose {@linkplain RequestTurns turn} has come;
 *   <li>for the first bytes of the large requests that wait for their turn;
 *   <li>for all other bytes, which never wait. A client with many connections may look like many small ones,
 *   so requests that have stalled make way here.
 * </ul>
 *
 * <p>A request that finds no memory, or must make way, is refused before any handler sees it. Call this class
 * on the event loop.
 */
final class PartialRequests extends ServerStreamTracer.Factory {
    /** Requests up to this size, such as heartbeats and releases, are never refused. */
    private static final int SMALL_BYTES_MAX = 1_024;

    private static final Context.Key<Arriving> ARRIVING = Context.key("synod-arriving-request");

    private final RequestTurns turns;
    private final SharedLimit queue;
    private final SharedLimit memory;
    private final long patienceNanos;
    private final Executor eventLoop;
    /** The requests that use {@link #memory}, in the order in which their last bytes arrived. */
    private final SequencedSet<Arriving> unfinished = new LinkedHashSet<>();
    /** The call that gRPC has begun last. */
    private @Nullable Arriving begun;

    /** What a call reports about its requests. */
    interface Progress {
        /** For a call that has not come over a connection of gRPC. */
        Progress NONE = new Progress() {};

        /** Must run before each request is handled, so that one that may have been applied is not refused. */
        default void delivered() {}

        /** Ends the turn of the request, if it has one. */
        default void endTurn() {}
    }

    /**
     * @param bytesMax the limit for waiting requests, and the one for other bytes
     * @param patience how long no byte of a request may arrive while others need the memory
     */
    PartialRequests(RequestTurns turns, int bytesMax, Duration patience, Executor eventLoop) {
        this.turns = turns;
        this.queue = new SharedLimit(bytesMax);
        this.memory = new SharedLimit(bytesMax);
        this.patienceNanos = patience.toNanos();
        this.eventLoop = eventLoop;
    }

    /** The bytes that have arrived outside a turn, and count. */
    long bytes() {
        return queue.used() + memory.used();
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        begun = new Arriving();
        return begun;
    }

    /** The call that gRPC has begun since the last call of this method; null if there is none. */
    @Nullable
    Arriving takeBegun() {
        Arriving last = begun;
        begun = null;
        return last;
    }

    /** Counts the requests of the current call, and runs {@code refuse} when one finds no memory. */
    static Progress onRefused(List<Object> client, Consumer<StatusRuntimeException> refuse) {
        Arriving request = ARRIVING.get();
        if (request == null) {
            return Progress.NONE;
        }
        request.begin(client, refuse);
        return request;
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
    final class Arriving extends ServerStreamTracer implements Progress {
        private long arrivedBytes;
        /** The bytes of later requests of a stream. */
        private long unreadBytes;
        /** The bytes that its turn has reserved. */
        private long reservedBytes;
        private long arrivedNanos;
        private boolean refused;
        private boolean isStream;
        private boolean isWaiting;
        private List<Object> client = List.of();
        private Consumer<StatusRuntimeException> endCall = why -> {};
        /** Null after the end, and for a call that does not pass the gate, such as the link of a member. */
        private SharedLimit.@Nullable Use use;
        private RequestTurns.@Nullable Turn turn;
        private @Nullable CancellableContext context;

        private void begin(List<Object> of, Consumer<StatusRuntimeException> end) {
            client = of;
            endCall = end;
            use = memory.use(client, this::refuse);
        }

        private Arriving part() {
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
        public void serverCallStarted(ServerCallInfo<?, ?> call) {
            isStream = !call.getMethodDescriptor().getType().clientSendsOneMessage();
        }

        boolean isStream() {
            return isStream;
        }

        /** A request of a stream never waits, because the small ones after it would have to wait too. */
        boolean takesTurns() {
            return use != null && !isStream;
        }

        /** Opens the window when there is memory for a request of this length. */
        void awaitTurn(int length, RequestFrames.Window window) {
            int size = Math.min(length, ApiSettings.REQUEST_BYTES_MAX);
            setWaiting(true);
            turn = turns.await(client, size, new RequestTurns.Sender() {
                @Override
                public void proceed() {
                    reservedBytes = size;
                    setWaiting(false);
                    window.open();
                }

                @Override
                public boolean wasHeard() {
                    return window.wasHeard();
                }

                @Override
                public void refuse() {
                    Arriving.this.refuse();
                }
            });
        }

        private void setWaiting(boolean waits) {
            if (use != null && isWaiting != waits) {
                giveBack();
                isWaiting = waits;
                use = (waits ? queue : memory).use(client, this::refuse);
            }
        }

        @Override
        public void inboundMessage(int number) {
            unreadBytes = Math.max(0, unreadBytes - RequestFrames.PREFIX_BYTES);
        }

        @Override
        public void inboundWireSize(long more) {
            arrivedBytes += more;
            unread(Math.max(0, unreadBytes - more));
        }

        /**
         * Sets the bytes that no handler has asked for. A handler stops asking while its client reads no
         * answers, and gRPC then keeps a whole window of each stream without reporting it.
         */
        void unread(long bytes) {
            unreadBytes = bytes;
            count();
        }

        @Override
        public void delivered() {
            refused = false;
            arrivedBytes = 0;
            reservedBytes = 0;
            setWaiting(false); // a client has a larger window until it has read the settings
            if (turn != null) {
                turn.arrived();
            }
            count();
        }

        @Override
        public void endTurn() {
            RequestTurns.Turn own = turn;
            turn = null;
            if (own != null) {
                own.end();
            }
        }

        /** Adjusts its memory to its bytes. */
        private void count() {
            SharedLimit.Use own = use;
            long counted = arrivedBytes + unreadBytes - reservedBytes;
            if (isWaiting) {
                counted = Math.max(counted, RequestFrames.FIRST_WINDOW_BYTES);
            }
            if (refused || own == null || counted <= SMALL_BYTES_MAX) {
                giveBack();
                return;
            }
            if (!isWaiting) {
                arrivedNanos = System.nanoTime();
                unfinished.addLast(this);
            }
            if (counted <= own.amount()) {
                own.giveBack(own.amount() - counted);
                return;
            }
            while (!refused && !own.take(counted - own.amount())) {
                Arriving first = isWaiting ? this : unfinished.getFirst();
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
            endTurn();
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
            endTurn();
        }

        private void giveBack() {
            if (use != null && use.amount() > 0) {
                use.release();
                unfinished.remove(this);
            }
        }
    }
}
