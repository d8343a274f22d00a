package dev.synod.node.agent;

import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GetSessionRequest;
import dev.synod.coordination.v1.GetSessionResponse;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.node.FixedRoster;
import dev.synod.node.socket.Sockets;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A member with a real server on loopback, whose answers are all set by the test. */
final class ScriptedMember implements AutoCloseable {
    private static final int PATIENCE_SECONDS = 60;

    private final BlockingQueue<Watch> watches = new LinkedBlockingQueue<>();
    private final BlockingQueue<Attaching> attaching = new LinkedBlockingQueue<>();
    private final BlockingQueue<StreamObserver<AcquireLockResponse>> acquiring = new LinkedBlockingQueue<>();
    private final BlockingQueue<StreamObserver<CampaignResponse>> campaigning = new LinkedBlockingQueue<>();
    private final Server server;
    private volatile CompletableFuture<Boolean> answersChecks = CompletableFuture.completedFuture(true);
    private ServingStatus standing = ServingStatus.UNKNOWN;

    ScriptedMember(EventLoopGroup group) {
        try {
            server = NettyServerBuilder
                    .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .bossEventLoopGroup(group)
                    .workerEventLoopGroup(group)
                    .channelFactory(Sockets.of(group)::newServer)
                    .permitKeepAliveTime(1, TimeUnit.SECONDS)
                    .permitKeepAliveWithoutCalls(true)
                    .addService(health()).addService(sessions()).addService(locks()).addService(elections())
                    .addService(new FixedRoster())
                    .build().start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), server.getPort());
    }

    /** Reports to all current and future callers that it is ready. Before that, it reports nothing. */
    void becomeReady() {
        become(ServingStatus.SERVING);
    }

    /** Reports that it is not ready. */
    void becomeUnready() {
        become(ServingStatus.NOT_SERVING);
    }

    private synchronized void become(ServingStatus status) {
        standing = status;
        watches.forEach(watch -> watch.say(status));
    }

    /** Answers the heartbeats of links only when the result is completed. */
    CompletableFuture<Boolean> starve() {
        answersChecks = new CompletableFuture<>();
        return answersChecks;
    }

    /** Sends GOAWAY, and accepts no connection. Its open streams continue. */
    void refuseNewCalls() {
        server.shutdown();
    }

    private synchronized void watched(Watch watch) {
        watches.add(watch);
        if (standing != ServingStatus.UNKNOWN) {
            watch.say(standing);
        }
    }

    /** The next stream of a session, with its first message. */
    Attaching attaching() {
        return next(attaching);
    }

    /** The next call that acquires a lock. */
    StreamObserver<AcquireLockResponse> acquiring() {
        return next(acquiring);
    }

    /** The next campaign. */
    StreamObserver<CampaignResponse> campaigning() {
        return next(campaigning);
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static <T> T next(BlockingQueue<T> queue) {
        try {
            T next = queue.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
            if (next == null) {
                throw new AssertionError("nothing came within " + PATIENCE_SECONDS + " s");
            }
            return next;
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private HealthGrpc.HealthImplBase health() {
        return new HealthGrpc.HealthImplBase() {
            @Override
            public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
                var _ = answersChecks.thenRun(() -> {
                    out.onNext(HealthCheckResponse.getDefaultInstance());
                    out.onCompleted();
                });
            }

            @Override
            public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> out) {
                watched(new Watch((ServerCallStreamObserver<HealthCheckResponse>) out));
            }
        };
    }

    private SessionServiceGrpc.SessionServiceImplBase sessions() {
        return new SessionServiceGrpc.SessionServiceImplBase() {
            // Nobody else has attached the session.
            @Override
            public void getSession(GetSessionRequest request, StreamObserver<GetSessionResponse> out) {
                out.onNext(GetSessionResponse.getDefaultInstance());
                out.onCompleted();
            }

            @Override
            public StreamObserver<AttachSessionRequest> attachSession(
                    StreamObserver<AttachSessionResponse> out) {
                return new Attaching((ServerCallStreamObserver<AttachSessionResponse>) out);
            }
        };
    }

    private LockServiceGrpc.LockServiceImplBase locks() {
        return new LockServiceGrpc.LockServiceImplBase() {
            @Override
            public void acquireLock(AcquireLockRequest request, StreamObserver<AcquireLockResponse> out) {
                acquiring.add(out);
            }
        };
    }

    private ElectionServiceGrpc.ElectionServiceImplBase elections() {
        return new ElectionServiceGrpc.ElectionServiceImplBase() {
            @Override
            public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> out) {
                campaigning.add(out);
            }
        };
    }

    /** A caller that asks whether this member is ready. */
    private static final class Watch {
        private final ServerCallStreamObserver<HealthCheckResponse> out;

        Watch(ServerCallStreamObserver<HealthCheckResponse> out) {
            this.out = out;
            out.setOnCancelHandler(() -> {});
        }

        void say(ServingStatus status) {
            out.onNext(HealthCheckResponse.newBuilder().setStatus(status).build());
        }
    }

    /** The stream of a session. */
    final class Attaching implements StreamObserver<AttachSessionRequest> {
        private final ServerCallStreamObserver<AttachSessionResponse> out;
        private final BlockingQueue<Long> heartbeats = new LinkedBlockingQueue<>();

        Attaching(ServerCallStreamObserver<AttachSessionResponse> out) {
            this.out = out;
            out.setOnCancelHandler(() -> {});
        }

        void attached(long generation) {
            attached(generation, 10);
        }

        void attached(long generation, int ttlSeconds) {
            AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
            response.getAttachedBuilder().setAttachGeneration(generation)
                    .setState(SessionState.SESSION_STATE_ACTIVE)
                    .getTtlBuilder().setSeconds(ttlSeconds);
            response.getAttachedBuilder().getGuaranteedForBuilder().setSeconds(9);
            out.onNext(response.build());
        }

        void stands(SessionState state) {
            AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
            response.getStateChangeBuilder().setState(state);
            out.onNext(response.build());
        }

        /** Sends the last message. */
        void end(SessionState state) {
            stands(state);
            out.onCompleted();
        }

        /** Answers later heartbeats. */
        void answerNext() {
            heartbeats.clear();
            AttachSessionResponse.Builder response = AttachSessionResponse.newBuilder();
            response.getHeartbeatReplyBuilder().setSequence(next(heartbeats))
                    .setState(SessionState.SESSION_STATE_ACTIVE)
                    .getGuaranteedForBuilder().setSeconds(9);
            out.onNext(response.build());
        }

        @Override
        public void onNext(AttachSessionRequest request) {
            if (request.hasAttach()) {
                attaching.add(this);
            } else {
                heartbeats.add(request.getHeartbeat().getSequence());
            }
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onCompleted() {}
    }
}
