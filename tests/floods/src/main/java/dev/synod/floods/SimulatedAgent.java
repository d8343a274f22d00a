package dev.synod.floods;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.CheckFencingTokenResponse;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.FencingTokenState;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.launcher.Certificate;
import dev.synod.launcher.SidecarProcess;
import dev.synod.node.agent.Agent;
import dev.synod.node.agent.AgentSettings;
import dev.synod.node.core.HostPort;
import dev.synod.node.core.StartException;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.LocalCall;
import dev.synod.node.rpc.ServedApi;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerSecurity;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerInterceptors;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The code of a real agent without its ports, and an application that holds one lock with the default TTL.
 * The application calls the agent without a socket, so that one process can run thousands. Everything runs on
 * the event loop of the agent; other threads may call the public methods.
 */
public final class SimulatedAgent implements AutoCloseable {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final long HEARTBEAT_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 50;
    /** That of the Java client. */
    private static final long BOOKMARK_SECONDS = 10;

    private final Agent agent;
    private final EventLoop loop;
    private final String lock;
    private final CompletableFuture<Long> token = new CompletableFuture<>();
    private @Nullable Future<?> heartbeats;
    private long sequence;
    private volatile long guaranteedUntilNanos;
    private volatile long leastGuaranteeNanos = Long.MAX_VALUE;
    private volatile @Nullable String loss;

    /** Starts an agent of these members. It has its own TLS sessions, as a real one has. */
    public SimulatedAgent(List<SidecarProcess> members, Certificate certificate, EventLoop loop, String lock)
            throws StartException {
        var addresses = new AgentSettings(members.stream()
                .map(member -> Objects.requireNonNull(HostPort.parse(member.peerAddress())).unresolved())
                .toList());
        PeerSecurity security = PeerSecurity.of(
                new CertificateFiles(certificate.certificate(), certificate.key(),
                        certificate.certificate()));
        this.agent = new Agent(ApiSettings.of("floods", "agent", null), addresses, security::client, loop);
        this.loop = loop;
        this.lock = lock;
        createLater();
    }

    /** Completes with the fencing token when the application holds its lock. */
    public Future<Long> held() {
        return token;
    }

    /** Whether the cluster has renewed the session after this time. */
    boolean isRenewedAfter(long nanos) {
        return guaranteedUntilNanos - TTL.toNanos() - nanos > 0;
    }

    /** The shortest time for which the session was still guaranteed. */
    public long leastGuaranteeNanos() {
        return Math.clamp(guaranteedUntilNanos - System.nanoTime(), 0, leastGuaranteeNanos);
    }

    /** Why the application could no longer rely on its lock; null if it always could. */
    public @Nullable String loss() {
        return loss == null && token.isDone() && leastGuaranteeNanos() == 0 ? "JEOPARDY" : loss;
    }

    /** Runs a task after each change of a value. The result completes when the watch has begun. */
    public Future<Boolean> watch(String key, Runnable changed) {
        var created = new CompletableFuture<Boolean>();
        loop.execute(() -> start(ValueServiceGrpc.getWatchValuesMethod(), WatchValuesResponse.parser(),
                message -> {
                    created.complete(true);
                    if (message.hasChanges()) {
                        changed.run();
                    }
                }, status -> created.completeExceptionally(status.asException()))
                .sendLast(WatchValuesRequest.newBuilder().setRange(KeyRange.newBuilder().setKey(key))
                        .setBookmarkInterval(Durations.fromSeconds(BOOKMARK_SECONDS)).build()));
        return created;
    }

    @Override
    public void close() {
        loop.execute(() -> {
            if (heartbeats != null) {
                heartbeats.cancel(false);
            }
            agent.close();
        });
    }

    private void createLater() {
        loop.schedule(() -> {
            if (agent.connected()) {
                start(SessionServiceGrpc.getCreateSessionMethod(), CreateSessionResponse.parser(),
                        this::attach, status -> {
                            if (!status.isOk()) {
                                createLater();
                            }
                        }).sendLast(CreateSessionRequest.newBuilder()
                                .setTtl(Durations.fromNanos(TTL.toNanos())).build());
            } else {
                createLater();
            }
        }, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void attach(CreateSessionResponse created) {
        Call<?, ?> stream = start(SessionServiceGrpc.getAttachSessionMethod(), AttachSessionResponse.parser(),
                message -> receive(created.getSessionId(), message), status -> lose(status.getCode().name()));
        stream.send(AttachSessionRequest.newBuilder().setAttach(AttachSessionRequest.Attach.newBuilder()
                .setSessionId(created.getSessionId()).setSecret(created.getSecret())).build());
        heartbeats = loop.scheduleWithFixedDelay(() -> {
            if (guaranteedUntilNanos != 0 && loss == null) {
                stream.send(AttachSessionRequest.newBuilder()
                        .setHeartbeat(AttachSessionRequest.Heartbeat.newBuilder().setSequence(++sequence))
                        .build());
            }
        }, HEARTBEAT_MILLIS, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void receive(long session, AttachSessionResponse message) {
        switch (message.getMessageCase()) {
            case ATTACHED -> {
                if (guaranteedUntilNanos == 0) {
                    acquire(session);
                } else {
                    token.thenAccept(this::check);
                }
                guaranteed(message.getAttached().getState(), message.getAttached().getGuaranteedFor());
            }
            case HEARTBEAT_REPLY -> guaranteed(message.getHeartbeatReply().getState(),
                    message.getHeartbeatReply().getGuaranteedFor());
            case STATE_CHANGE -> guaranteed(message.getStateChange().getState(),
                    message.getStateChange().getGuaranteedFor());
            case CLAIM_LOST, REVOKED -> lose(message.getMessageCase().name());
            case DRAINING, MESSAGE_NOT_SET -> {}
        }
    }

    private void acquire(long session) {
        start(LockServiceGrpc.getAcquireLockMethod(), AcquireLockResponse.parser(),
                answer -> token.complete(answer.getFencingToken()),
                status -> token.completeExceptionally(status.asException()))
                .sendLast(AcquireLockRequest.newBuilder().setSessionId(session).setName(lock).setOwnerId(lock)
                        .setRequest(Request.newBuilder().setRequestId(1))
                        .setWaitForever(Empty.getDefaultInstance()).build());
    }

    /** Clients check their tokens after each move of their session, because they may have missed a loss. */
    private void check(long held) {
        start(LockServiceGrpc.getCheckFencingTokenMethod(), CheckFencingTokenResponse.parser(), answer -> {
            if (answer.getState() != FencingTokenState.FENCING_TOKEN_STATE_VALID) {
                lose(answer.getState().name());
            }
        }, _ -> {}).sendLast(CheckFencingTokenRequest.newBuilder().setFence(
                Fence.newBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName(lock).setFencingToken(held))
                .build());
    }

    private void guaranteed(SessionState state, com.google.protobuf.Duration time) {
        if (guaranteedUntilNanos != 0) {
            leastGuaranteeNanos = leastGuaranteeNanos();
        }
        guaranteedUntilNanos = System.nanoTime() + Durations.toNanos(time);
        if (state != SessionState.SESSION_STATE_ACTIVE && state != SessionState.SESSION_STATE_SUSPENDED) {
            lose(state.name().replace("SESSION_STATE_", ""));
        }
    }

    private void lose(String why) {
        if (loss == null) {
            loss = why;
        }
    }

    private <R> Call<?, ?> start(MethodDescriptor<?, R> method, Parser<R> parser, Consumer<R> responses,
            Consumer<Status> end) {
        ServerMethodDefinition<?, ?> served = agent.services().stream()
                .filter(service -> service.getMethod(method.getFullMethodName()) != null)
                .map(service -> ServerInterceptors.intercept(service,
                        agent.interceptors(ServedApi.Trust.TOKEN)))
                .findFirst().orElseThrow().getMethod(method.getFullMethodName());
        return new Call<>(Objects.requireNonNull(served), bytes -> {
            try {
                responses.accept(parser.parseFrom(bytes));
            } catch (InvalidProtocolBufferException e) {
                lose(e.toString());
            }
        }, end);
    }

    /** A call of the application. Its results arrive in a later turn of the event loop, as from a socket. */
    private final class Call<Q, R> extends ServerCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Consumer<byte[]> responses;
        private final Consumer<Status> end;
        private final Listener<Q> listener;

        Call(ServerMethodDefinition<Q, R> served, Consumer<byte[]> responses, Consumer<Status> end) {
            this.method = served.getMethodDescriptor();
            this.responses = responses;
            this.end = end;
            this.listener = served.getServerCallHandler().startCall(this, new Metadata());
        }

        void send(Message request) {
            listener.onMessage(method.parseRequest(request.toByteString().newInput()));
        }

        void sendLast(Message request) {
            send(request);
            listener.onHalfClose();
        }

        @Override
        public void sendMessage(R message) {
            byte[] bytes = LocalCall.bytes(method.streamResponse(message));
            loop.execute(() -> responses.accept(bytes));
        }

        @Override
        public void close(Status status, Metadata trailers) {
            loop.execute(() -> {
                listener.onComplete();
                end.accept(status);
            });
        }

        @Override
        public void request(int messages) {}

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public Attributes getAttributes() {
            return Attributes.EMPTY;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }
    }
}
