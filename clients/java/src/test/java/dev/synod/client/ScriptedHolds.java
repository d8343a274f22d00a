package dev.synod.client;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CloseSessionResponse;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A sidecar that answers only {@code open}, {@code ping} and reads by itself, and a client of it. */
final class ScriptedHolds implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(1);
    static final Duration TTL = Duration.ofHours(1);

    final BlockingQueue<HoldRequest> requests = new LinkedBlockingQueue<>();
    final AtomicInteger pings = new AtomicInteger();
    final AtomicInteger closedSessions = new AtomicInteger();
    final SkippingTime time = new SkippingTime();
    final Coordination client;
    HoldRequest.Drop lastDrop = HoldRequest.Drop.getDefaultInstance();
    volatile boolean hasJobs = true;
    volatile boolean hasGroups = true;
    volatile boolean hasKeys = true;
    volatile boolean socketDiffers;
    /** With 0, the client does not try to close its session. */
    volatile long sessionKey = 1;
    volatile long sessionNumber;
    /** The session to which a read finds its key bound. */
    volatile long boundSession;
    volatile boolean refusesReads;

    private final Server server;
    private @Nullable StreamObserver<HoldResponse> stream;

    ScriptedHolds() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Holds()).addService(new Sessions()).addService(new Reads()).build().start();
        client = Coordination.builder().endpoint(endpoint()).ttl(TTL).time(time).callTimeout(PATIENCE)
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

    synchronized void cut() {
        Objects.requireNonNull(stream).onError(Status.UNAVAILABLE.asRuntimeException());
        stream = null;
    }

    /** Closes the port and then the connections, as the end of the process does. */
    void die() {
        int port = server.getPort();
        server.shutdown();
        await().atMost(PATIENCE).until(() -> {
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return false;
            } catch (ConnectException refused) {
                return true;
            }
        });
        cut();
    }

    @Override
    public void close() {
        synchronized (this) {
            if (stream != null) {
                cut();
            }
        }
        client.close();
        server.shutdownNow();
    }

    private final class Holds extends HoldServiceGrpc.HoldServiceImplBase {
        @Override
        public StreamObserver<HoldRequest> hold(StreamObserver<HoldResponse> responses) {
            synchronized (ScriptedHolds.this) {
                stream = responses;
                send(HoldResponse.newBuilder()); // sends the headers, as a sidecar does at once
            }
            return new StreamObserver<>() {
                @Override
                public void onNext(HoldRequest request) {
                    HoldResponse.Builder response = HoldResponse.newBuilder();
                    if (request.hasOpen()) {
                        response.getOpenedBuilder().setSessionId(sessionKey).setSessionNumber(sessionNumber)
                                .setJobs(hasJobs)
                                .setGroups(hasGroups).setBoundKeys(hasKeys);
                        send(response);
                    } else if (request.hasPing()) {
                        response.getPongBuilder().setSequence(request.getPing().getSequence())
                                .setGuaranteedFor(Times.proto(TTL.toNanos())).setSocketDiffers(socketDiffers);
                        send(response);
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

    private final class Reads extends ValueServiceGrpc.ValueServiceImplBase {
        @Override
        public void getValue(GetValueRequest request, StreamObserver<GetValueResponse> out) {
            if (refusesReads) {
                out.onError(Status.PERMISSION_DENIED.asRuntimeException());
                return;
            }
            GetValueResponse.Builder response = GetValueResponse.newBuilder().setFound(true);
            response.getValueBuilder().setBoundSessionId(boundSession);
            ScriptedSidecar.answer(out, response.build());
        }
    }

    private final class Sessions extends SessionServiceGrpc.SessionServiceImplBase {
        @Override
        public void closeSession(CloseSessionRequest request, StreamObserver<CloseSessionResponse> out) {
            closedSessions.incrementAndGet();
            ScriptedSidecar.answer(out, CloseSessionResponse.getDefaultInstance());
        }
    }
}
