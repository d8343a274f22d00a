package dev.synod.node.agent;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import dev.synod.api.SessionClock;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.Cause;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CloseSessionResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.node.api.Errors;
import dev.synod.node.api.Uncaught;
import dev.synod.node.api.Viewer;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A session of an application beside this agent. The agent attaches it to the member that it currently uses.
 * For the application there is only one stream. Its guarantee is counted from the time when this agent sent
 * its heartbeats, so the stream reports JEOPARDY while no member can be reached.
 *
 * <p>If the stream to a member breaks, the session must not end before its TTL, because the application is
 * alive. So the agent gives the member a grace period of this length. The agent knows when the application
 * has gone, and then closes the session.
 */
final class AgentSession {
    private static final long AGAIN_MILLIS = 100;
    private static final Duration GRACE_MAX = Durations.fromHours(1);

    /** The name that the application uses for it: its key, or its number if it has no key. */
    private final long id;
    private final ByteString secret;
    /** How members identify the application; see {@link Viewer#name}. */
    private final long application;
    private final AgentSessions all;
    private final Upstream upstream;
    private final EventLoop eventLoop;
    private final SessionClock clock = new SessionClock(0, System.nanoTime(), System.currentTimeMillis());
    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>();
    private final List<CompletableFuture<@Nullable StatusRuntimeException>> holdingBack = new ArrayList<>();
    private java.time.Duration grace;
    private @Nullable AppStream app;
    private @Nullable MemberStream stream;
    private @Nullable Future<?> timer;
    private @Nullable Future<?> farewell;
    private long number;
    private long nextHeartbeatNanos;
    private long generation;
    /**
     * Attachments that were requested and given up before they were answered. A member may still carry them
     * out later, and so take the session from the member to which it is attached.
     */
    private long strays;
    private long revision;
    private long ttlNanos;
    private long heardNanos = System.nanoTime();
    private SessionState told = SessionState.SESSION_STATE_UNSPECIFIED;
    private @Nullable StatusRuntimeException whyOver;

    AgentSession(long id, ByteString secret, java.time.Duration grace, AgentSessions all, Upstream upstream,
            EventLoop eventLoop, long application) {
        this.id = id;
        this.secret = secret;
        this.grace = grace;
        this.all = all;
        this.upstream = upstream;
        this.eventLoop = eventLoop;
        this.application = application;
    }

    long id() {
        return id;
    }

    /** The number in lists and texts; 0 until a member has reported it. */
    long number() {
        return number;
    }

    ByteString secret() {
        return secret;
    }

    /** The generation of its last attachment; 0 before the first one. */
    long generation() {
        return generation;
    }

    private boolean isOver() {
        return whyOver != null;
    }

    boolean isGuaranteed() {
        return app != null && state() != SessionState.SESSION_STATE_JEOPARDY;
    }

    private SessionState state() {
        long now = System.nanoTime();
        clock.compare(now, System.currentTimeMillis());
        return clock.state(now);
    }

    private Duration guaranteedFor() {
        return Durations.fromNanos(Math.max(0, clock.guaranteedUntilNanos() - System.nanoTime()));
    }

    /**
     * Completes with true when the session is attached to the member of {@code link}, or with false if the
     * session ends first.
     */
    CompletableFuture<Boolean> attachedOver(Link link) {
        if (isOver() || stream != null && stream.attached && stream.link == link) {
            return CompletableFuture.completedFuture(!isOver());
        }
        var attached = new CompletableFuture<Boolean>();
        waiting.add(attached);
        return attached;
    }

    /**
     * Completes with null when it is ACTIVE. If it ends before, completes with the reason why a grant is not
     * reported.
     */
    CompletableFuture<@Nullable StatusRuntimeException> active() {
        if (isOver() || state() == SessionState.SESSION_STATE_ACTIVE) {
            return CompletableFuture.completedFuture(whyOver);
        }
        var active = new CompletableFuture<@Nullable StatusRuntimeException>();
        holdingBack.add(active);
        return active;
    }

    private void holdBackNoMore() {
        List<CompletableFuture<@Nullable StatusRuntimeException>> released = List.copyOf(holdingBack);
        holdingBack.clear();
        released.forEach(active -> active.complete(whyOver));
    }

    private void release(boolean done) {
        List<CompletableFuture<Boolean>> released = List.copyOf(waiting);
        waiting.clear();
        released.forEach(waits -> waits.complete(done));
    }

    // The application.

    /** The application attaches, for the first time or again. */
    void join(AppStream joining, java.time.Duration graceFromNow) {
        AppStream before = app;
        app = joining;
        joining.application().rename(application);
        grace = graceFromNow;
        heardNanos = System.nanoTime();
        if (farewell != null) {
            farewell.cancel(false);
            farewell = null;
        }
        if (before != null) {
            before.end(stateChange(SessionState.SESSION_STATE_MOVED, null));
        }
        if (generation != 0) {
            welcome();
        } else if (stream == null) {
            connect();
        }
    }

    /** The stream of the application has ended. */
    void leave(AppStream leaving) {
        if (app == leaving && !isOver()) {
            app = null;
            farewell = eventLoop.schedule(this::close, grace.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    void heartbeat(long heartbeat) {
        heardNanos = System.nanoTime();
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
        response.getHeartbeatReplyBuilder()
                .setSequence(heartbeat)
                .setState(state())
                .setGuaranteedFor(guaranteedFor());
        say(response);
    }

    /** Sends the first message on the stream of the application, and receives its heartbeats from now on. */
    private void welcome() {
        told = announce();
        if (app != null) {
            app.listen();
        }
    }

    /**
     * Reports that the session is attached. If it was attached to another member before, this is also
     * reported, because the application may have missed a loss between both attachments. So it reads which
     * grants it still holds.
     */
    private SessionState announce() {
        SessionState state = state();
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
        response.getAttachedBuilder()
                .setAttachGeneration(generation)
                .setTtl(Durations.fromNanos(ttlNanos))
                .setState(state)
                .setGuaranteedFor(guaranteedFor())
                .setSessionNumber(number);
        say(response);
        return state;
    }

    void draining(java.time.Duration stopsWithin) {
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
        response.getDrainingBuilder().setStopsWithin(Durations.fromNanos(stopsWithin.toNanos()));
        say(response);
    }

    private void say(AttachSessionResponse.Builder response) {
        if (app != null) {
            app.say(response.setRevision(revision).build());
        }
    }

    private AttachSessionResponse stateChange(SessionState state, @Nullable Cause cause) {
        AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder().setRevision(revision);
        response.getStateChangeBuilder().setState(state).setGuaranteedFor(guaranteedFor());
        if (cause != null) {
            response.getStateChangeBuilder().setCause(cause).setGuaranteedFor(Duration.getDefaultInstance());
        }
        return response.build();
    }

    // The members.

    /** The agent may use another member now. The session moves to it. */
    void linkChanged() {
        Link link = upstream.current();
        if (!isOver() && link != null && (stream == null || stream.link != link)) {
            open(link);
        }
    }

    private void connect() {
        Uncaught.then(upstream.ready(java.time.Duration.ofSeconds(5)), link -> {
            if (isOver() || stream != null) {
                return;
            }
            if (link != null) {
                open(link);
            } else if (generation == 0) {
                fail(Errors.unreachable("""
                        no member of the cluster answers, so the session could not be attached; \
                        try again""", false));
            }
            // An attached session waits for linkChanged.
        });
    }

    private void open(Link link) {
        MemberStream before = stream;
        var opened = new MemberStream(link);
        stream = opened;
        if (before != null) {
            before.abandon();
            strays += before.attached ? 0 : 1;
        }
        opened.open();
    }

    private void hear(AttachSessionResponse response, MemberStream from) {
        revision = Math.max(revision, response.getRevision());
        switch (response.getMessageCase()) {
            case ATTACHED -> attached(response.getAttached(), from);
            case HEARTBEAT_REPLY -> {
                var reply = response.getHeartbeatReply();
                clock.answered(reply.getSequence(), reply.getState(), reply.getGuaranteedFor());
                look();
            }
            case STATE_CHANGE -> {
                var change = response.getStateChange();
                if (change.getState() == SessionState.SESSION_STATE_MOVED && strays > 0) {
                    from.abandon();
                    stream = null;
                    connectSoon();
                    return;
                }
                if (change.getState() == SessionState.SESSION_STATE_EXPIRED
                        || change.getState() == SessionState.SESSION_STATE_MOVED) {
                    end(change.getState(), change.getCause());
                    return;
                }
                clock.notified(change.getState(), change.getGuaranteedFor(), System.nanoTime());
                look();
            }
            case CLAIM_LOST -> say(response.toBuilder());
            // The member is no longer ready, so the agent moves to another one. The application stays
            // connected.
            case DRAINING, MESSAGE_NOT_SET -> {}
        }
    }

    private void attached(AttachSessionResponse.Attached response, MemberStream from) {
        boolean first = generation == 0;
        if (!first) {
            // Another attachment in the meantime has used a generation.
            long between = response.getAttachGeneration() - generation - 1;
            strays = Math.max(0, strays - Math.max(0, between));
        }
        generation = response.getAttachGeneration();
        number = response.getSessionNumber() == 0 ? id : response.getSessionNumber();
        ttlNanos = Durations.toNanos(response.getTtl());
        clock.ttl(ttlNanos);
        clock.answered(from.attachSequence, response.getState(), response.getGuaranteedFor());
        from.attached = true;
        release(true);
        if (first) {
            nextHeartbeatNanos = System.nanoTime() + clock.heartbeatNanos();
            welcome();
        } else {
            SessionState _ = announce();
        }
        look();
    }

    private void tick() {
        long now = System.nanoTime();
        if (stream != null && stream.attached && now - nextHeartbeatNanos >= 0) {
            nextHeartbeatNanos = now + clock.heartbeatNanos();
            stream.heartbeat();
        }
        if (app != null && now - heardNanos >= ttlNanos) {
            AppStream silent = app;
            close();
            silent.fail(Errors.abandoned("""
                    no heartbeat of session %s came for its TTL of %s ms, so its sidecar ended it; send one \
                    every tenth of the TTL"""
                    .formatted(number, TimeUnit.NANOSECONDS.toMillis(ttlNanos))));
            return;
        }
        look();
    }

    /**
     * Notifies the application if the state of the session has changed, and checks again when it can next
     * change.
     */
    private void look() {
        SessionState now = state();
        if (app != null && generation != 0 && now != told) {
            told = now;
            app.say(stateChange(now, null));
        }
        if (now == SessionState.SESSION_STATE_ACTIVE) {
            holdBackNoMore();
        }
        schedule();
    }

    private void schedule() {
        if (isOver() || generation == 0) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        long now = System.nanoTime();
        long due = clock.unchangedForNanos(now);
        if (stream != null && stream.attached) {
            due = Math.min(due, nextHeartbeatNanos - now);
        }
        timer = eventLoop.schedule(this::tick, Math.max(due, 0), TimeUnit.NANOSECONDS);
    }

    private void streamEnded(MemberStream ended, Throwable error) {
        if (isOver() || stream != ended) {
            return;
        }
        stream = null;
        strays += ended.attached ? 0 : 1;
        var info = Errors.info(error);
        String reason = info == null ? "" : info.getReason();
        boolean gone = reason.equals("SESSION_EXPIRED") || reason.equals("SESSION_NOT_FOUND");
        boolean lost = ForwardedCall.isLost(
                Status.fromThrowable(error), Status.trailersFromThrowable(error));
        if (generation == 0 && (gone || !lost)) {
            fail(Status.fromThrowable(error).asRuntimeException(Status.trailersFromThrowable(error)));
        } else if (gone) {
            end(SessionState.SESSION_STATE_EXPIRED, Cause.CAUSE_SESSION_EXPIRED);
        } else {
            connectSoon();
        }
    }

    private void connectSoon() {
        long millis = AGAIN_MILLIS / 2 + ThreadLocalRandom.current().nextLong(AGAIN_MILLIS);
        eventLoop.schedule(() -> {
            if (!isOver() && stream == null) {
                connect();
            }
        }, millis, TimeUnit.MILLISECONDS);
    }

    // The end.

    private void end(SessionState state, Cause cause) {
        AppStream listening = app;
        AttachSessionResponse last = stateChange(state,
                state == SessionState.SESSION_STATE_EXPIRED ? cause : null);
        finish(switch (state) {
            case SESSION_STATE_EXPIRED -> claimLost(cause == Cause.CAUSE_SESSION_CLOSED
                    ? dev.synod.state.Cause.SESSION_CLOSED
                    : dev.synod.state.Cause.SESSION_EXPIRED);
            default -> notAttached();
        });
        if (listening != null) {
            listening.end(last);
        }
    }

    private static StatusRuntimeException claimLost(dev.synod.state.Cause cause) {
        return Errors.failed(new Answer.Failed(Failure.CLAIM_LOST, false, cause, 0));
    }

    private static StatusRuntimeException notAttached() {
        return Errors.failed(new Answer.Failed(Failure.SESSION_NOT_ATTACHED, true, null, 0));
    }

    private void fail(StatusRuntimeException why) {
        AppStream failed = app;
        finish(notAttached());
        if (failed != null) {
            failed.fail(why);
        }
    }

    /** The application has gone permanently, and its grants are released. */
    private void close() {
        if (isOver()) {
            return;
        }
        finish(claimLost(dev.synod.state.Cause.SESSION_CLOSED));
        long ttl = Math.max(TimeUnit.NANOSECONDS.toMillis(ttlNanos), 1);
        Uncaught.then(upstream.ready(java.time.Duration.ofMillis(ttl)), link -> {
            if (link != null) {
                Context.ROOT.run(() -> SessionServiceGrpc.newStub(link.channel())
                        .withDeadlineAfter(ttl, TimeUnit.MILLISECONDS)
                        .closeSession(CloseSessionRequest.newBuilder().setSessionId(id).build(), IGNORED));
            }
        });
    }

    /**
     * Makes a call that does not end together with the call of the application. gRPC cancels calls that are
     * made in the context of a cancelled call.
     */
    private static <T> T ofItsOwn(Supplier<T> call) {
        Context before = Context.ROOT.attach();
        try {
            return call.get();
        } finally {
            Context.ROOT.detach(before);
        }
    }

    /** The result does not matter, because a session that could not be closed ends after its TTL. */
    private static final StreamObserver<CloseSessionResponse> IGNORED = new StreamObserver<>() {
        @Override
        public void onNext(CloseSessionResponse response) {}

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
    };

    /** The agent stops. A member decides when the session ends. */
    void stop() {
        finish(Errors.failed(new Answer.Failed(Failure.UNAVAILABLE, true, null, 0)));
    }

    /**
     * @param why the reason for callers that wait to learn what was granted
     */
    private void finish(StatusRuntimeException why) {
        whyOver = why;
        app = null;
        all.remove(this);
        release(false);
        holdBackNoMore();
        for (Future<?> pending : new @Nullable Future<?>[] {timer, farewell}) {
            if (pending != null) {
                pending.cancel(false);
            }
        }
        if (stream != null) {
            stream.abandon();
            stream = null;
        }
    }

    /** The stream to one member. */
    private final class MemberStream implements StreamObserver<AttachSessionResponse> {
        private final Link link;
        private @Nullable StreamObserver<AttachSessionRequest> requests;
        private long attachSequence;
        private boolean attached;
        private boolean abandoned;

        MemberStream(Link link) {
            this.link = link;
        }

        void open() {
            StreamObserver<AttachSessionRequest> opened = ofItsOwn(
                    () -> SessionServiceGrpc.newStub(link.channel())
                            .withInterceptors(
                                    MetadataUtils.newAttachHeadersInterceptor(Viewer.headers(application)))
                            .attachSession(this));
            requests = opened;
            attachSequence = clock.send(System.nanoTime());
            AttachSessionRequest.Builder request = AttachSessionRequest.newBuilder();
            request.getAttachBuilder().setSessionId(id).setSecret(secret)
                    .setOnDisconnectGrace(GRACE_MAX);
            opened.onNext(request.build());
        }

        void heartbeat() {
            if (requests != null && !abandoned) {
                AttachSessionRequest.Builder request = AttachSessionRequest.newBuilder();
                request.getHeartbeatBuilder().setSequence(clock.send(System.nanoTime()));
                requests.onNext(request.build());
            }
        }

        void abandon() {
            if (!abandoned) {
                abandoned = true;
                if (requests != null) {
                    requests.onError(Status.CANCELLED.asRuntimeException());
                }
            }
        }

        @Override
        public void onNext(AttachSessionResponse response) {
            if (!abandoned && stream == this) {
                hear(response, this);
            }
        }

        @Override
        public void onError(Throwable error) {
            if (!abandoned) {
                abandoned = true;
                streamEnded(this, error);
            }
        }

        @Override
        public void onCompleted() {
            onError(Status.UNAVAILABLE.asRuntimeException());
        }
    }
}
