package dev.synod.client;

import com.google.protobuf.Duration;
import com.google.protobuf.MessageLite;
import dev.synod.claim.Backoff;
import dev.synod.coordination.v1.ErrorReason;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A stream from the sidecar that the client opens again when it breaks, or when it is silent for too long.
 * The client reads ahead of its handler within a limit; beyond that, the flow control of gRPC holds the
 * sidecar back. Everything runs on the loop, except {@link #open}, {@link #close} and the reading ahead.
 */
final class ResumingStream<Q, R extends MessageLite> {
    /** The client asks for no further message while this many are not processed yet. */
    static final int AHEAD_MESSAGES_MAX = 32;
    /** The same for their bytes, which the last message may exceed. */
    static final int AHEAD_BYTES_MAX = 1 << 20;

    /** How often the client checks a stream within the longest allowed silence. */
    private static final int CHECKS = 5;

    private final Client client;
    private final MethodDescriptor<Q, R> method;
    private final Supplier<Q> source;
    private final Bookmarks bookmarks;
    private final Handler<R> handler;
    private final Backoff backoff = new Backoff();
    /** Messages that have arrived over any connection and are not processed yet. */
    private final AtomicInteger aheadMessages = new AtomicInteger();
    private final AtomicLong aheadBytes = new AtomicLong();
    private volatile @Nullable Connection connection;
    /** The last connection over which the listener has caught up. */
    private volatile @Nullable Connection caughtUp;
    private @Nullable Future<?> timer;
    private boolean closed;

    /** How often the sidecar sends a message if nothing changes. */
    enum Bookmarks {
        /** At least every second. */
        FREQUENT(0, 5),
        /** Only so that a broken stream is noticed. */
        RARE(10, 30);

        private final long intervalSeconds;
        private final long silenceSecondsMax;

        Bookmarks(long intervalSeconds, long silenceSecondsMax) {
            this.intervalSeconds = intervalSeconds;
            this.silenceSecondsMax = silenceSecondsMax;
        }

        /** The interval for the request. */
        Duration interval() {
            return Duration.newBuilder().setSeconds(intervalSeconds).build();
        }

        /** If a stream is silent for longer than this, it only looks open. */
        long silenceNanosMax() {
            return TimeUnit.SECONDS.toNanos(silenceSecondsMax);
        }
    }

    /** Receives the events of the stream, on the loop. */
    interface Handler<R> {
        /** Handles a message. When it is processed, {@code more} must run once, on any thread. */
        void heard(R message, Runnable more);

        /** The stream broke; the client will open it again. */
        void broken(CoordinationException failure);

        /** The sidecar refused the stream, which is final. */
        void refused(CoordinationException failure);
    }

    ResumingStream(
            Client client, MethodDescriptor<Q, R> method, Bookmarks bookmarks, Supplier<Q> source,
            Handler<R> handler) {
        this.client = client;
        this.method = method;
        this.source = source;
        this.bookmarks = bookmarks;
        this.handler = handler;
    }

    void open() {
        client.loop().execute(this::connect);
    }

    void close() {
        client.loop().execute(this::closeHere);
    }

    /** As {@link #close}, on the loop. The handler gets no further message. */
    void closeHere() {
        closed = true;
        if (timer != null) {
            timer.cancel(false);
        }
        cut("the client closed the stream");
    }

    /** Whether the listener has caught up, and the stream has not broken since. Any thread may call it. */
    boolean isCurrent() {
        Connection open = connection;
        return open != null && open == caughtUp;
    }

    /** Notes that the listener is current when it has handled all callbacks that are in the queue now. */
    void catchesUp(Callbacks.Queue queue) {
        Connection open = connection;
        if (open != null && !open.catchesUp) {
            open.catchesUp = true;
            queue.add(() -> caughtUp = open);
        }
    }

    private void connect() {
        if (closed || connection != null) {
            return;
        }
        Connection opened = new Connection();
        connection = opened;
        // All events only go to the loop, so another thread in between would only delay them.
        CallOptions options = CallOptions.DEFAULT.withWaitForReady().withExecutor(Runnable::run);
        ClientCalls.asyncServerStreamingCall(
                client.link().channel().newCall(method, options), source.get(), opened);
        checkSilence();
    }

    private void checkSilence() {
        Connection current = connection;
        if (closed || current == null) {
            return;
        }
        long now = client.time().nanos();
        if (current.awaits.get() && current.heardAny
                && now - current.awaitsSinceNanos > bookmarks.silenceNanosMax()) {
            cut("it was silent for too long");
            again(new CoordinationException(Status.Code.UNAVAILABLE,
                    ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE, "the stream was silent for too long"));
            return;
        }
        timer = client.loop().schedule(this::checkSilence, bookmarks.silenceNanosMax() / CHECKS);
    }

    private void ended(Connection from, @Nullable Throwable failure) {
        if (closed || from != connection) {
            return;
        }
        connection = null;
        CoordinationException why = failure == null
                ? new CoordinationException(Status.Code.UNAVAILABLE,
                        ErrorReason.ERROR_REASON_SIDECAR_UNAVAILABLE, "the sidecar ended the stream")
                : Failures.of(failure, String.valueOf(method.getBareMethodName()), false);
        if (isWorthAnother(why)) {
            again(why);
        } else {
            closed = true;
            handler.refused(why);
        }
    }

    private void again(CoordinationException why) {
        handler.broken(why);
        if (timer != null) {
            timer.cancel(false);
        }
        timer = client.loop().schedule(this::connect,
                Math.max(why.retryAfterNanos(), backoff.nanos(ThreadLocalRandom.current().nextLong())));
    }

    /**
     * Returns whether to open the stream again. An error without a reason comes from the transport, and a
     * listener that was too slow continues where it stopped.
     */
    private static boolean isWorthAnother(CoordinationException why) {
        return why.isPassing() || why.reason() == ErrorReason.ERROR_REASON_SLOW_CONSUMER
                || why.reason() == ErrorReason.ERROR_REASON_UNSPECIFIED && switch (why.status()) {
                    case INTERNAL, UNKNOWN, CANCELLED -> true;
                    default -> false;
                };
    }

    private void cut(String why) {
        Connection old = connection;
        if (old != null) {
            connection = null;
            old.control().cancel(why, null);
        }
    }

    private void processed(int bytes) {
        aheadMessages.decrementAndGet();
        aheadBytes.addAndGet(-bytes);
        Connection current = connection;
        if (current != null) {
            current.askIfSpace();
        }
    }

    private final class Connection implements ClientResponseObserver<Q, R> {
        private @Nullable ClientCallStreamObserver<Q> control;
        /** Whether a message was requested and has not arrived. */
        private final AtomicBoolean awaits = new AtomicBoolean(true);
        private volatile long awaitsSinceNanos = client.time().nanos();
        private boolean heardAny;
        private boolean catchesUp;

        ClientCallStreamObserver<Q> control() {
            ClientCallStreamObserver<Q> started = control;
            if (started == null) {
                throw new IllegalStateException("gRPC did not announce the call before it began");
            }
            return started;
        }

        @Override
        public void beforeStart(ClientCallStreamObserver<Q> requests) {
            control = requests;
            requests.disableAutoRequestWithInitial(1);
        }

        @Override
        public void onNext(R message) {
            int bytes = message.getSerializedSize();
            aheadMessages.incrementAndGet();
            aheadBytes.addAndGet(bytes);
            awaits.set(false);
            askIfSpace();
            client.loop().executeHere(() -> {
                if (closed || this != connection) {
                    processed(bytes);
                    return;
                }
                heardAny = true;
                backoff.reset();
                handler.heard(message, () -> processed(bytes));
            });
        }

        /**
         * Asks for one message, because a request for several could not be limited in bytes. Usually this is
         * the thread of the connection, so that no other thread is woken.
         */
        private void askIfSpace() {
            if (!awaits.get() && aheadMessages.get() < AHEAD_MESSAGES_MAX
                    && aheadBytes.get() < AHEAD_BYTES_MAX) {
                awaitsSinceNanos = client.time().nanos();
                if (awaits.compareAndSet(false, true)) {
                    control().request(1);
                }
            }
        }

        @Override
        public void onError(Throwable failure) {
            client.loop().execute(() -> ended(this, failure));
        }

        @Override
        public void onCompleted() {
            client.loop().execute(() -> ended(this, null));
        }
    }
}
