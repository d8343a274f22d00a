package dev.synod.node.agent;

import dev.synod.coordination.v1.SessionServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoop;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one member, which reports whether the member is ready. Its own heartbeats detect a member
 * that disappears without closing the connection, for example with its machine. The keep-alive of gRPC needs
 * more than 10 s for that, which is the default TTL of a session.
 *
 * <p>A member that answers late lacks processor time. It then gets fewer calls at once, so that the
 * heartbeats of sessions come first.
 *
 * <p>Tunnels have a second connection, which outlives the link. Their clients decide by their own timeouts
 * whether a member is gone, and would lose their leaderships if a short pause of the member ended them.
 */
public final class Link {
    /** How long a new link waits for the first report of its member. */
    static final int OPEN_MILLIS = 8_000;

    private static final String READY = "ready";
    private static final int LINGER_SECONDS = 10;
    private static final int HEARTBEAT_MILLIS = 1_000;
    /** Heartbeats without an answer after which the link counts as silent, and as broken. */
    private static final int UNANSWERED_SILENT = 3;
    private static final int UNANSWERED_BROKEN = 10;
    /** At each heartbeat, the number of calls shrinks if the member is late, and grows otherwise. */
    private static final int CALLS_DIVISOR = 8;
    private static final int CALLS_FACTOR = 4;
    private static final int CALLS_MIN = 2;

    private final Upstream.Target address;
    private final ManagedChannel channel;
    private final Channel forCalls;
    private final Supplier<ManagedChannel> channels;
    private final EventLoop eventLoop;
    /** The context of all calls except the streams of sessions and tunnels. */
    private final Context.CancellableContext calls = Context.ROOT.withCancellation();
    private @Nullable ManagedChannel tunnels;
    private @Nullable Future<?> timer;
    private BiConsumer<Link, LinkState> news = (link, standing) -> {};
    /** What the member has reported last; null before its first report. */
    private @Nullable LinkState reported;
    private int unanswered;
    /** Whether the member has sent nothing since a heartbeat was really sent. */
    private boolean isAsked;
    private int callsMax = CallWindow.CALLS_MAX;
    /** Whether the member has sent a message of a call since the last heartbeat was due. */
    private boolean isHeard;
    private boolean closed;
    private LinkFailure failure = LinkFailure.NO_ANSWER;

    Link(Upstream.Target address, Supplier<ManagedChannel> channels, EventLoop eventLoop) {
        this.address = address;
        this.channel = channels.get();
        this.forCalls = ClientInterceptors.intercept(channel, new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options,
                    Channel next) {
                Context before = calls.attach();
                try {
                    return next.newCall(method, options);
                } finally {
                    calls.detach(before);
                }
            }
        });
        this.channels = channels;
        this.eventLoop = eventLoop;
    }

    /** The state of a link, as the member reports it or as the agent observes it. */
    enum LinkState {
        READY, NOT_READY, SILENT, BROKEN
    }

    /** Starts to listen; {@code listener} receives each change on the event loop, and BROKEN last. */
    void open(BiConsumer<Link, LinkState> listener) {
        news = listener;
        timer = eventLoop.schedule(() -> tell(LinkState.BROKEN), OPEN_MILLIS, TimeUnit.MILLISECONDS);
        HealthGrpc.newStub(forCalls).watch(HealthCheckRequest.newBuilder().setService(READY).build(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(HealthCheckResponse response) {
                        if (reported == null && !closed) {
                            beginHeartbeats();
                        }
                        unanswered = 0;
                        report(response.getStatus() == ServingStatus.SERVING
                                ? LinkState.READY
                                : LinkState.NOT_READY);
                    }

                    @Override
                    public void onError(Throwable error) {
                        failure = LinkFailure.of(error);
                        tell(LinkState.BROKEN);
                    }

                    @Override
                    public void onCompleted() {
                        tell(LinkState.BROKEN);
                    }
                });
    }

    private void report(LinkState standing) {
        reported = standing;
        failure = LinkFailure.NOT_READY;
        tell(standing);
    }

    private void tell(LinkState standing) {
        if (!closed) {
            news.accept(this, standing);
        }
    }

    private void beginHeartbeats() {
        cancelTimer();
        // A fixed delay: an agent that was paused does not count the heartbeats that it did not send.
        timer = eventLoop.scheduleWithFixedDelay(
                this::heartbeat, HEARTBEAT_MILLIS, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void heartbeat() {
        callsMax = Math.clamp(isAsked ? callsMax / CALLS_DIVISOR : callsMax * CALLS_FACTOR, CALLS_MIN,
                CallWindow.CALLS_MAX);
        int missed = unanswered++;
        if (missed == UNANSWERED_SILENT || missed == UNANSWERED_BROKEN) {
            failure = LinkFailure.NO_ANSWER;
            tell(missed == UNANSWERED_SILENT ? LinkState.SILENT : LinkState.BROKEN);
        }
        if (missed >= UNANSWERED_SILENT) {
            return; // the member can still answer the earlier heartbeats
        }
        if (tunnels != null) {
            // The member pings only idle connections, and closes them if this agent is paused just then.
            var _ = HealthGrpc.newFutureStub(tunnels).check(HealthCheckRequest.getDefaultInstance());
        }
        if (isHeard) {
            isHeard = false; // with thousands of agents, these calls would be most of the member's work
            return;
        }
        isAsked = true;
        HealthGrpc.newStub(forCalls).check(HealthCheckRequest.newBuilder().setService(READY).build(),
                new StreamObserver<>() {
                    @Override
                    public void onNext(HealthCheckResponse response) {
                        answered();
                    }

                    @Override
                    public void onError(Throwable error) {
                        // A refusal is an answer. The watch reports broken links.
                        if (Status.fromThrowable(error).getCode() != Status.Code.UNAVAILABLE) {
                            answered();
                        }
                    }

                    @Override
                    public void onCompleted() {}
                });
    }

    /** The member has sent a message, which answers the heartbeats so far and replaces the next one. */
    void heard() {
        isHeard = true;
        answered();
    }

    private void answered() {
        boolean wasSilent = unanswered > UNANSWERED_SILENT;
        unanswered = 0;
        isAsked = false;
        if (wasSilent && reported != null) {
            report(reported);
        }
    }

    /** How many short calls the member may have at once. */
    int callsMax() {
        return callsMax;
    }

    /** Why the member could not be used. */
    LinkFailure failure() {
        return failure;
    }

    Upstream.Target address() {
        return address;
    }

    Channel channelFor(MethodDescriptor<?, ?> method) {
        String attach = SessionServiceGrpc.getAttachSessionMethod().getFullMethodName();
        return method.getFullMethodName().equals(attach) ? channel : forCalls;
    }

    /** The connection for tunnels. It is closed when the link and the last tunnel have ended. */
    public ManagedChannel tunnels() {
        if (tunnels == null) {
            tunnels = closed ? channel : channels.get();
        }
        return tunnels;
    }

    /**
     * Accepts no new calls. Current calls get some time to end, unless the member is silent. The stream of a
     * session stays until the session has moved, which takes as long as the disks need.
     */
    void retire() {
        if (!closed) {
            end();
            channel.shutdown();
            Status left = Status.UNAVAILABLE.withDescription("the agent has changed to another member");
            eventLoop.schedule(() -> calls.cancel(left.asException()),
                    unanswered > UNANSWERED_SILENT ? 0 : LINGER_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** Ends every call except tunnels. */
    void close() {
        end();
        channel.shutdownNow();
    }

    private void end() {
        closed = true;
        cancelTimer();
        if (tunnels != null) {
            tunnels.shutdown();
        }
    }
}
