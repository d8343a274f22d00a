package dev.synod.bench.cluster;

import com.google.protobuf.Duration;
import dev.synod.api.SessionClock;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/**
 * Idle sessions of Synod over one connection. They send heartbeats as often as the Java client, but need no
 * threads, of which that client has one for each session.
 */
final class SynodSessions implements AutoCloseable {
    private static final long TTL_SECONDS = 10;
    static final String NAMESPACE = "default";
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    static final ScheduledExecutorService TIMER = Executors
            .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("heartbeats").daemon(true).factory());

    private final ManagedChannel connection;
    private final Channel channel;
    private final List<Session> sessions = new ArrayList<>();
    private final ScheduledFuture<?> beating;

    /** @param token the token of the client; empty for none */
    SynodSessions(String endpoint, String token, int count) {
        connection = connect(endpoint);
        channel = with(token, connection);
        for (int i = 0; i < count; i++) {
            sessions.add(new Session());
        }
        SessionClock clock = new SessionClock(0, System.nanoTime(), System.currentTimeMillis());
        clock.ttlWithRests(TimeUnit.SECONDS.toNanos(TTL_SECONDS));
        beating = TIMER.scheduleAtFixedRate(() -> sessions.forEach(Session::beat), clock.restNanos(),
                clock.restNanos(), TimeUnit.NANOSECONDS);
    }

    static ManagedChannel connect(String endpoint) {
        return Grpc.newChannelBuilder(endpoint, InsecureChannelCredentials.create()).build();
    }

    static Channel with(String token, Channel connection) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        return ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /** Creates sessions that last for their whole TTL, although their client is gone. */
    static void leave(String endpoint, String token, int count, long ttlSeconds) {
        ManagedChannel connection = connect(endpoint);
        for (int i = 0; i < count; i++) {
            calls(with(token, connection)).createSession(request(ttlSeconds)
                    .setOnDisconnectGrace(seconds(ttlSeconds)).build());
        }
        connection.shutdownNow();
    }

    private static CreateSessionRequest.Builder request(long ttlSeconds) {
        return CreateSessionRequest.newBuilder().setNamespace(NAMESPACE).setIdentity("idle")
                .setTtl(seconds(ttlSeconds));
    }

    private static Duration seconds(long seconds) {
        return Duration.newBuilder().setSeconds(seconds).build();
    }

    private static SessionServiceGrpc.SessionServiceBlockingStub calls(Channel channel) {
        return SessionServiceGrpc.newBlockingStub(channel).withWaitForReady()
                .withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    /** Ends all sessions. */
    @Override
    public void close() {
        beating.cancel(false);
        sessions.forEach(session -> {
            var closed = calls(channel).closeSession(CloseSessionRequest.newBuilder()
                    .setNamespace(NAMESPACE).setSessionId(session.id).build());
            if (!closed.getClosed()) {
                throw new IllegalStateException("a session had ended before it was closed");
            }
        });
        connection.shutdownNow();
    }

    /** A session, and the stream over which its client shows that it is alive. */
    private final class Session implements StreamObserver<AttachSessionResponse> {
        private final long id;
        private final StreamObserver<AttachSessionRequest> stream;
        private final CompletableFuture<Boolean> attached = new CompletableFuture<>();
        private long sequence;

        Session() {
            CreateSessionResponse created = calls(channel).createSession(request(TTL_SECONDS).build());
            id = created.getSessionId();
            stream = SessionServiceGrpc.newStub(channel).withExecutor(Runnable::run).attachSession(this);
            stream.onNext(AttachSessionRequest.newBuilder().setAttach(AttachSessionRequest.Attach.newBuilder()
                    .setSessionId(id).setSecret(created.getSecret())).build());
            attached.join();
        }

        void beat() {
            stream.onNext(AttachSessionRequest.newBuilder()
                    .setHeartbeat(AttachSessionRequest.Heartbeat.newBuilder().setSequence(++sequence))
                    .build());
        }

        @Override
        public void onNext(AttachSessionResponse answer) {
            attached.complete(true);
        }

        @Override
        public void onError(Throwable failure) {
            attached.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            attached.completeExceptionally(new IllegalStateException("the session has ended"));
        }
    }
}
