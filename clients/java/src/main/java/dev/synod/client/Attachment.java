package dev.synod.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import dev.synod.api.SessionClock;
import dev.synod.claim.Backoff;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.ClientSocket;
import dev.synod.coordination.v1.SessionServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one session attached to the sidecar: sends heartbeats, knows how long the session is guaranteed, and
 * attaches again after the stream broke. Runs on the loop.
 */
final class Attachment {
    private static final long TICK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MARGIN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MARGIN_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    /** The moments for heartbeats, for each interval between heartbeats that are not answered. */
    private static final int HEARTBEAT_STEPS = 4;
    /** Heartbeats without an answer after which another endpoint is tried, where there are several. */
    private static final int UNANSWERED_MAX = 3;

    private final Client client;
    private final Listener listener;
    private final AttachSessionRequest.Attach attach;
    private final long ttlNanos;
    private final SessionClock clock;
    private final long marginNanos;
    private final Backoff backoff = new Backoff();
    private @Nullable Stream stream;
    private @Nullable Future<?> timer;
    private SessionState toldState = SessionState.JEOPARDY;
    private long attachments;
    private long generation;
    /** When the last heartbeat was sent. */
    private long heartbeatNanos;
    private long nextHeartbeatNanos;
    private long connectAtNanos;
    /** How long one of several endpoints may take to attach the session. */
    private long patienceNanos;
    private long lastHeardNanos;
    /** When the oldest message without an answer was sent. */
    private long awaitingNanos;
    private boolean closed;

    /** Receives the events of the attachment, on the loop. */
    interface Listener {
        /**
         * Reports a later deadline or another state.
         *
         * @param wallAheadNanos see {@link SessionClock#wallAheadNanos}
         */
        void stands(SessionState state, long deadlineNanos, long wallAheadNanos, boolean changed);

        /** Reports that the session has ended. */
        void ended(Loss loss);

        /** Reports that the session has lost a claim but still exists. */
        void lost(Owned.Key key, String namespace, long token, Loss loss);

        /** Reports the tokens of the grants that the access rules no longer allow. */
        void revoked(Set<Long> tokens);

        /** Reports that the session is attached again. Events of the time in between were not received. */
        void reattached();

        /** Reports that the sidecar stops within the given time. */
        void draining(long withinNanos);
    }

    Attachment(
            Client client, long session, ByteString secret, Duration grace, long ttlNanos,
            Listener listener) {
        this.client = client;
        this.listener = listener;
        this.ttlNanos = ttlNanos;
        attach = AttachSessionRequest.Attach.newBuilder()
                .setSessionId(session).setSecret(secret).setOnDisconnectGrace(grace).build();
        marginNanos = marginNanos(ttlNanos);
        clock = new SessionClock(marginNanos, client.time().nanos(), client.time().wallMillis());
        if (client.link().hasOthers()) {
            clock.ttl(ttlNanos); // to notice soon that another endpoint is needed
        } else {
            clock.ttlWithRests(ttlNanos);
        }
        patienceNanos = UNANSWERED_MAX * clock.heartbeatNanos();
    }

    /** Returns how much earlier than the sidecar the client ends a guarantee. */
    static long marginNanos(long ttlNanos) {
        return Math.max(MARGIN_NANOS_MIN, Math.min(ttlNanos / 20, MARGIN_NANOS_MAX));
    }

    void open() {
        connect();
        schedule();
    }

    /** Stops sending heartbeats and reporting events. */
    void close() {
        closed = true;
        if (timer != null) {
            timer.cancel(false);
        }
        cut("the client closed the session");
    }

    private void connect() {
        Stream opened = new Stream();
        stream = opened;
        long now = client.time().nanos();
        lastHeardNanos = now;
        awaitingNanos = now;
        opened.attachSequence = clock.send(now);
        opened.send(AttachSessionRequest.newBuilder().setAttach(attach).build());
    }

    private void tick() {
        if (closed) {
            return;
        }
        long now = client.time().nanos();
        clock.compare(now, client.time().wallMillis());
        if (clock.state(now) != dev.synod.coordination.v1.SessionState.SESSION_STATE_ACTIVE) {
            restNoLonger();
        }
        Stream current = stream;
        if (current == null) {
            if (now - connectAtNanos >= 0) {
                connect();
            }
        } else if (client.link().hasOthers() && isUnanswered(current, now)) {
            move(current);
        } else if (!client.link().hasOthers() && isSilent(current, now)) {
            // The stream looks open but is silent: another connection may reach a sidecar that answers.
            client.link().replace(current.channel);
            cut("the sidecar was silent for half the session's TTL");
            broken(now);
        } else if (current.attached && now - nextHeartbeatNanos >= 0) {
            heartbeat(current, now);
        }
        publish();
    }

    /** Only the answer to another heartbeat can extend a guarantee that a sleep or a notice has shortened. */
    private void restNoLonger() {
        long soonNanos = heartbeatNanos + clock.heartbeatNanos();
        if (soonNanos - nextHeartbeatNanos < 0) {
            nextHeartbeatNanos = soonNanos;
        }
    }

    /** Whether the sidecar has sent nothing for about half the TTL, although it should have answered. */
    private boolean isSilent(Stream current, long now) {
        long sinceNanos = Math.min(now - lastHeardNanos, now - awaitingNanos);
        long sentAfterNanos = current.attached ? clock.heartbeatNanos() : 0;
        return clock.unanswered() > 0 && sinceNanos > ttlNanos / 2 - sentAfterNanos;
    }

    private boolean isUnanswered(Stream current, long now) {
        return current.attached
                ? clock.unanswered() >= UNANSWERED_MAX && now - nextHeartbeatNanos >= 0
                : now - lastHeardNanos > patienceNanos;
    }

    /**
     * Attaches over the next endpoint. The previous stream ends only after that, because a sidecar whose
     * client closes its Unix socket assumes that the application is gone. After each endpoint that does not
     * attach the session, the next one gets more time: if all are slow, changing at the same pace would never
     * succeed.
     */
    private void move(Stream from) {
        if (!from.attached) {
            patienceNanos = Math.min(2 * patienceNanos, ttlNanos);
        }
        client.link().leave(from.channel);
        connect();
    }

    private void heartbeat(Stream current, long now) {
        heartbeatNanos = now;
        if (clock.unanswered() == 0) {
            awaitingNanos = now;
        }
        nextHeartbeatNanos = now + clock.heartbeatNanos();
        var heartbeat = AttachSessionRequest.Heartbeat.newBuilder().setSequence(clock.send(now));
        ClientSocket socket = current.socketOnce();
        if (socket != null) {
            heartbeat.setSocket(socket);
        }
        current.send(AttachSessionRequest.newBuilder().setHeartbeat(heartbeat).build());
    }

    private void heard(Stream from, AttachSessionResponse message) {
        if (closed || from != stream) {
            return;
        }
        long now = client.time().nanos();
        lastHeardNanos = now;
        // If the guarantee ended before this message, listeners are notified of that first.
        clock.compare(now, client.time().wallMillis());
        publish();
        switch (message.getMessageCase()) {
            case ATTACHED -> {
                AttachSessionResponse.Attached notice = message.getAttached();
                if (notice.getAttachGeneration() < generation && !client.link().isHome(from.channel)) {
                    // Closing the connection to the sidecar with the newer attachment would end the session.
                    cut("the sidecar does not know yet that the session moved");
                    broken(now);
                    break;
                }
                generation = notice.getAttachGeneration();
                from.attached = true;
                patienceNanos = UNANSWERED_MAX * clock.heartbeatNanos();
                client.link().attachedOver(from.channel);
                backoff.reset();
                nextHeartbeatNanos = now;
                answered(from.attachSequence, notice.getState(), notice.getGuaranteedFor());
                if (attachments++ > 0) {
                    listener.reattached();
                }
            }
            case HEARTBEAT_REPLY -> {
                AttachSessionResponse.HeartbeatReply notice = message.getHeartbeatReply();
                answered(notice.getSequence(), notice.getState(), notice.getGuaranteedFor());
                if (clock.unanswered() == 0) {
                    nextHeartbeatNanos = aligned(heartbeatNanos + clock.restNanos(), now,
                            client.time().wallMillis(), clock.heartbeatNanos() / HEARTBEAT_STEPS);
                }
            }
            case STATE_CHANGE -> changed(message.getStateChange(), now);
            case CLAIM_LOST -> {
                AttachSessionResponse.ClaimLost notice = message.getClaimLost();
                listener.lost(
                        new Owned.Key(notice.getKind() == ClaimKind.CLAIM_KIND_ELECTION, notice.getName(),
                                notice.getOwnerId()),
                        notice.getNamespace(), notice.getFencingToken(),
                        Loss.of(notice.getCause(), notice.getReason()));
            }
            case REVOKED -> listener.revoked(Set.copyOf(message.getRevoked().getTokensList()));
            case DRAINING -> {
                listener.draining(Times.nanos(message.getDraining().getStopsWithin()));
                if (client.link().hasOthers()) {
                    move(from);
                }
            }
            case MESSAGE_NOT_SET -> {} // from a newer sidecar
        }
        tick();
    }

    /**
     * Returns the last moment until {@code dueNanos} at which the time of day is a multiple of
     * {@code stepNanos}. So all clients beside a sidecar send their heartbeats at the same moments, and the
     * sidecar wakes up once for all of them.
     */
    static long aligned(long dueNanos, long nowNanos, long wallMillis, long stepNanos) {
        long dueOfDay = TimeUnit.MILLISECONDS.toNanos(wallMillis) + dueNanos - nowNanos;
        return dueNanos - Math.floorMod(dueOfDay, stepNanos);
    }

    private void answered(long sequence, dev.synod.coordination.v1.SessionState state, Duration guaranteed) {
        if (state == dev.synod.coordination.v1.SessionState.SESSION_STATE_EXPIRED) {
            end(Loss.of(Cause.CAUSE_SESSION_EXPIRED, ""));
        } else {
            clock.answered(sequence, state, guaranteed);
        }
    }

    private void changed(AttachSessionResponse.StateChange notice, long now) {
        switch (notice.getState()) {
            case SESSION_STATE_MOVED -> {
                // Only this process knows the secret, so the sidecar means an earlier stream of this process.
                cut("the sidecar says that the session moved");
                broken(now);
            }
            case SESSION_STATE_EXPIRED -> end(Loss.of(
                    notice.getCause() == Cause.CAUSE_UNSPECIFIED
                            ? Cause.CAUSE_SESSION_EXPIRED
                            : notice.getCause(),
                    ""));
            default -> {
                clock.notified(notice.getState(), notice.getGuaranteedFor(), now);
                if (notice.getState() == dev.synod.coordination.v1.SessionState.SESSION_STATE_ACTIVE) {
                    nextHeartbeatNanos = now; // only its answer brings the new guarantee
                }
            }
        }
    }

    private void streamEnded(Stream from, @Nullable Throwable failure) {
        if (closed || from != stream) {
            return;
        }
        stream = null;
        if (failure != null
                && Failures.of(failure, "AttachSession", false) instanceof SessionExpiredException) {
            end(Loss.of(Cause.CAUSE_SESSION_EXPIRED, ""));
            return;
        }
        broken(client.time().nanos());
        publish();
        schedule();
    }

    private void broken(long now) {
        clock.disconnected();
        connectAtNanos = now + backoff.nanos(ThreadLocalRandom.current().nextLong());
    }

    /** Reports the end of the session, which is final. */
    private void end(Loss loss) {
        if (closed) {
            return;
        }
        close();
        listener.ended(loss);
    }

    private void cut(String why) {
        if (stream != null) {
            Stream old = stream;
            stream = null;
            old.cancel(why);
        }
    }

    private void publish() {
        if (closed) {
            return;
        }
        SessionState state = switch (clock.state(client.time().nanos())) {
            case SESSION_STATE_ACTIVE -> SessionState.ACTIVE;
            case SESSION_STATE_SUSPENDED -> SessionState.SUSPENDED;
            default -> SessionState.JEOPARDY;
        };
        boolean changed = state != toldState;
        toldState = state;
        listener.stands(state, clock.guaranteedUntilNanos(), clock.wallAheadNanos(), changed);
        schedule();
    }

    private void schedule() {
        if (closed) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        long now = client.time().nanos();
        long due = clock.unchangedForNanos(now);
        Stream current = stream;
        if (current != null && current.attached) {
            due = Math.min(due, nextHeartbeatNanos - now);
        } else if (current == null) {
            due = Math.min(due, connectAtNanos - now);
        }
        timer = client.loop().schedule(this::tick, Math.max(due, TICK_NANOS_MIN));
    }

    /** One stream to the sidecar. It passes what it receives to the loop. */
    private final class Stream implements StreamObserver<AttachSessionResponse> {
        private final Channel channel = client.link().channel();
        private final ClientCall<AttachSessionRequest, AttachSessionResponse> call;
        private final StreamObserver<AttachSessionRequest> up;
        private long attachSequence;
        private boolean attached;
        private boolean namedSocket;

        Stream() {
            // All events only go to the loop, so another thread in between would only delay them.
            call = channel.newCall(SessionServiceGrpc.getAttachSessionMethod(),
                    CallOptions.DEFAULT.withWaitForReady().withExecutor(Runnable::run));
            up = ClientCalls.asyncBidiStreamingCall(call, this);
        }

        void send(AttachSessionRequest message) {
            up.onNext(message);
        }

        /**
         * The socket for the first heartbeat; null afterwards. It is not sent earlier, because the link
         * closes a connection whose sidecar is slow to answer, and that sidecar may have attached the
         * session.
         */
        @Nullable
        ClientSocket socketOnce() {
            if (namedSocket) {
                return null;
            }
            namedSocket = true;
            return client.link().socket(call.getAttributes());
        }

        void cancel(String why) {
            call.cancel(why, null);
        }

        @Override
        public void onNext(AttachSessionResponse message) {
            client.loop().execute(() -> heard(this, message));
        }

        @Override
        public void onError(Throwable failure) {
            client.loop().execute(() -> streamEnded(this, failure));
        }

        @Override
        public void onCompleted() {
            client.loop().execute(() -> streamEnded(this, null));
        }
    }
}
