package dev.synod.client;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CloseSessionResponse;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.coordination.v1.ReportStuckWorkResponse;
import dev.synod.coordination.v1.SessionServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A sidecar that answers only {@code open} and {@code ping} by itself, and a client of it. */
final class ScriptedHolds implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(1);
    static final Duration TTL = Duration.ofHours(1);

    final BlockingQueue<HoldRequest> requests = new LinkedBlockingQueue<>();
    final AtomicInteger pings = new AtomicInteger();
    final AtomicInteger closedSessions = new AtomicInteger();
    /** The first messages of the streams that resume a session. */
    final BlockingQueue<HoldRequest.Open> resumes = new LinkedBlockingQueue<>();
    final BlockingQueue<ReportStuckWorkRequest> stuck = new LinkedBlockingQueue<>();
    final SkippingTime time = new SkippingTime();
    final Coordination client;
    HoldRequest.Drop lastDrop = HoldRequest.Drop.getDefaultInstance();
    /** With 0, the client does not try to close its session. */
    volatile long sessionKey = 1;
    volatile long sessionNumber;
    /** The tokens of the last ping in a resumed session. */
    volatile List<Long> keptTokens = List.of();
    /** The error with which a resumed stream ends at once; null for none. */
    volatile @Nullable RuntimeException resumeRefusal;

    private final Server server;
    private @Nullable StreamObserver<HoldResponse> stream;

    ScriptedHolds() throws IOException {
        this(TTL);
    }

    /** The sidecar guarantees {@link #TTL}, whatever TTL the client has. */
    ScriptedHolds(Duration ttl) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Holds()).addService(new Sessions()).build().start();
        client = Coordination.builder().endpoint(endpoint()).ttl(ttl).time(time).callTimeout(PATIENCE)
                .connectTimeout(PATIENCE).connectLazily();
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    HoldRequest next() throws InterruptedException {
        return Objects.requireNonNull(requests.poll(1, MINUTES), "the client sent nothing");
    }

    void grant(HoldResponse.Granted.Builder grant) {
        send(HoldResponse.newBuilder().setGranted(grant.setFencingToken(grant.getId())));
    }

    void expectDrop(long id, JobOutcome outcome) throws InterruptedException {
        HoldRequest.Drop drop = next().getDrop();
        assertThat(drop.getId()).isEqualTo(id);
        assertThat(drop.getOutcome()).isEqualTo(outcome);
        lastDrop = drop;
    }

    void confirm(long id, JobOutcome outcome) throws InterruptedException {
        expectDrop(id, outcome);
        end(id, "DROPPED", Status.Code.OK);
    }

    void end(long id, String reason, Status.Code code) {
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getEndedBuilder().setId(id).setReason(reason).setCode(code.name());
        send(response);
    }

    synchronized void send(HoldResponse.Builder response) {
        if (stream != null) {
            stream.onNext(response.build());
        }
    }

    private synchronized void reply(StreamObserver<HoldResponse> to, HoldResponse.Builder response) {
        to.onNext(response.build());
    }

    synchronized void cut() {
        Objects.requireNonNull(stream).onError(Status.UNAVAILABLE.asRuntimeException());
        stream = null;
    }

    /** Ends the stream as a sidecar that has closed its session. */
    synchronized void expire() {
        Objects.requireNonNull(stream).onError(expired());
        stream = null;
    }

    static RuntimeException expired() {
        return ScriptedSidecar.error(Status.Code.FAILED_PRECONDITION, "SESSION_EXPIRED", false, 0);
    }

    @Override
    public void close() {
        client.forceClose();
        server.shutdownNow();
    }

    private final class Holds extends HoldServiceGrpc.HoldServiceImplBase {
        @Override
        public StreamObserver<HoldRequest> hold(StreamObserver<HoldResponse> responses) {
            reply(responses, HoldResponse.newBuilder()); // sends the headers, as a sidecar does at once
            return new StreamObserver<>() {
                private boolean isResumed;
                private boolean isRefused;

                @Override
                public void onNext(HoldRequest request) {
                    HoldResponse.Builder response = HoldResponse.newBuilder();
                    if (request.getOpen().hasResume()) {
                        isResumed = true;
                        RuntimeException refusal = resumeRefusal;
                        resumes.add(request.getOpen());
                        if (refusal != null) {
                            isRefused = true;
                            responses.onError(refusal);
                        }
                    } else if (request.hasOpen()) {
                        synchronized (ScriptedHolds.this) {
                            stream = responses;
                        }
                        response.getOpenedBuilder().setSessionId(sessionKey).setSessionNumber(sessionNumber)
                                .setSecret(ByteString.copyFromUtf8("secret"));
                        send(response);
                    } else if (request.hasPing()) {
                        if (isResumed) {
                            keptTokens = request.getPing().getKeptTokensList();
                        }
                        response.getPongBuilder().setSequence(request.getPing().getSequence())
                                .setGuaranteedFor(Times.proto(TTL.toNanos()));
                        synchronized (ScriptedHolds.this) {
                            if (isResumed ? !isRefused : responses.equals(stream)) {
                                reply(responses, response);
                            }
                        }
                        pings.incrementAndGet();
                    } else {
                        requests.add(request);
                    }
                }

                @Override
                public void onError(Throwable cancelled) {
                    synchronized (ScriptedHolds.this) {
                        if (responses.equals(stream)) {
                            stream = null;
                        }
                    }
                }

                @Override
                public void onCompleted() {}
            };
        }
    }

    private final class Sessions extends SessionServiceGrpc.SessionServiceImplBase {
        @Override
        public void closeSession(CloseSessionRequest request, StreamObserver<CloseSessionResponse> out) {
            closedSessions.incrementAndGet();
            ScriptedSidecar.answer(out, CloseSessionResponse.getDefaultInstance());
        }

        @Override
        public void reportStuckWork(
                ReportStuckWorkRequest request, StreamObserver<ReportStuckWorkResponse> out) {
            stuck.add(request);
            ScriptedSidecar.answer(out, ReportStuckWorkResponse.getDefaultInstance());
        }
    }
}
