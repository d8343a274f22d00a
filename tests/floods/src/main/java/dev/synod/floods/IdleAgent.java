package dev.synod.floods;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.node.agent.Agent;
import dev.synod.node.agent.AgentSettings;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.LocalCall;
import dev.synod.node.rpc.ServedApi;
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
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The code of a real agent without its ports, and an application that only keeps a session. The application
 * calls the agent without a socket, so that one process can run thousands. Everything runs on the event loop
 * of the agent; other threads may read the results.
 */
final class IdleAgent {
    private static final long HEARTBEAT_MILLIS = 1_000;
    private static final long RETRY_MILLIS = 200;

    private final Agent agent;
    private final EventLoop loop;
    private final Duration ttl;
    private long sequence;
    private volatile long attachedNanos;
    private volatile long guaranteedUntilNanos;
    private volatile long leastGuaranteeNanos = Long.MAX_VALUE;
    private volatile boolean hasSession;
    private volatile @Nullable String loss;

    /** @param security its own, because agents cannot resume each other's TLS sessions */
    IdleAgent(AgentSettings members, PeerSecurity security, EventLoop loop, Duration ttl) {
        this.agent = new Agent(ApiSettings.of("floods", "agent", null), members, security::client, loop);
        this.loop = loop;
        this.ttl = ttl;
        createLater();
    }

    boolean hasSession() {
        return hasSession;
    }

    /** When the session was last attached to a member. */
    long attachedNanos() {
        return attachedNanos;
    }

    /** Whether the cluster has renewed the session after this time. */
    boolean isRenewedAfter(long nanos) {
        return guaranteedUntilNanos - ttl.toNanos() - nanos > 0;
    }

    /** The shortest time for which the session was still guaranteed. */
    long leastGuaranteeNanos() {
        return leastGuaranteeNanos;
    }

    /** Why the application could no longer rely on its session; null if it always could. */
    @Nullable
    String loss() {
        return loss;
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
                                .setTtl(Durations.fromNanos(ttl.toNanos())).build());
            } else {
                createLater();
            }
        }, RETRY_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void attach(CreateSessionResponse created) {
        Call<?, ?> stream = start(SessionServiceGrpc.getAttachSessionMethod(), AttachSessionResponse.parser(),
                this::receive, status -> lose(status.getCode().name()));
        stream.send(AttachSessionRequest.newBuilder().setAttach(AttachSessionRequest.Attach.newBuilder()
                .setSessionId(created.getSessionId()).setSecret(created.getSecret())).build());
        loop.scheduleWithFixedDelay(() -> {
            if (hasSession && loss == null) {
                stream.send(AttachSessionRequest.newBuilder()
                        .setHeartbeat(AttachSessionRequest.Heartbeat.newBuilder().setSequence(++sequence))
                        .build());
            }
        }, HEARTBEAT_MILLIS, HEARTBEAT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void receive(AttachSessionResponse message) {
        switch (message.getMessageCase()) {
            case ATTACHED -> {
                attachedNanos = System.nanoTime();
                guaranteed(message.getAttached().getState(), message.getAttached().getGuaranteedFor());
                hasSession = true;
            }
            case HEARTBEAT_REPLY -> guaranteed(message.getHeartbeatReply().getState(),
                    message.getHeartbeatReply().getGuaranteedFor());
            case STATE_CHANGE -> guaranteed(message.getStateChange().getState(),
                    message.getStateChange().getGuaranteedFor());
            case CLAIM_LOST, REVOKED, DRAINING, MESSAGE_NOT_SET -> {}
        }
    }

    private void guaranteed(SessionState state, com.google.protobuf.Duration time) {
        long now = System.nanoTime();
        if (hasSession) {
            leastGuaranteeNanos = Math.clamp(guaranteedUntilNanos - now, 0, leastGuaranteeNanos);
        }
        guaranteedUntilNanos = now + Durations.toNanos(time);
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
