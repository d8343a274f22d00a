package dev.synod.node.job;

import dev.synod.api.SessionClock;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalStream;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A local stream {@code Hold}, and its guarantee. Used on the event loop. */
final class JobSession implements LocalStream.Receiver<HoldResponse> {
    static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final JobRunner runner;
    private final LocalClient client;
    private final LocalStream<HoldRequest, HoldResponse> stream;
    /** At most an open, a ping, a hold and its drop. */
    private final ArrayDeque<HoldRequest> unsent = new ArrayDeque<>();
    private final SessionClock clock =
            new SessionClock(TTL_NANOS / 20, System.nanoTime(), System.currentTimeMillis());
    /** The key of the session; 0 until it is open. */
    private long key;
    private boolean isOver;

    JobSession(JobRunner runner, LocalClient client, HoldRequest.Open open) {
        this.runner = runner;
        this.client = client;
        this.stream = client.stream(HoldServiceGrpc.getHoldMethod(), this);
        clock.ttl(TTL_NANOS);
        unsent.add(HoldRequest.newBuilder().setOpen(open).build());
    }

    void start() {
        stream.start();
    }

    boolean isOver() {
        return isOver;
    }

    /** The rest of the guarantee; 0 or less without one. */
    long leftNanos() {
        clock.compare(System.nanoTime(), System.currentTimeMillis());
        return isOver ? 0 : clock.guaranteedUntilNanos() - System.nanoTime();
    }

    void ping() {
        if (key != 0 && unsent.stream().noneMatch(HoldRequest::hasPing)) {
            send(HoldRequest.newBuilder()
                    .setPing(HoldRequest.Ping.newBuilder().setSequence(clock.send(System.nanoTime()))));
        }
    }

    void send(HoldRequest.Builder request) {
        unsent.add(request.build());
        requested();
    }

    /** Sends later, because the service may still be handling the previous message. */
    @Override
    public void requested() {
        runner.after(0, () -> {
            if (stream.wantsRequest() && !unsent.isEmpty()) {
                stream.send(unsent.remove());
            }
        });
    }

    @Override
    public void message(HoldResponse message) {
        runner.after(0, () -> {
            if (isOver) {
                return;
            }
            if (message.hasOpened()) {
                key = message.getOpened().getSessionId();
                ping();
            } else if (message.hasPong()) {
                runner.advance(); // first, so that a late pong cannot revive a run
                clock.answered(message.getPong().getSequence(), SessionState.SESSION_STATE_ACTIVE,
                        message.getPong().getGuaranteedFor());
            }
            runner.heard(message);
        });
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        runner.after(0, () -> {
            if (!isOver) {
                isOver = true;
                runner.holdEnded(error == null ? "CLOSED" : error.getStatus().getCode().name(),
                        error == null ? "" : String.valueOf(error.getStatus().getDescription()));
            }
        });
    }

    /** Ends the stream, and closes its session. If that fails, the session ends after its TTL. */
    void close(Runnable done) {
        isOver = true;
        stream.cancel();
        if (key == 0) {
            done.run();
            return;
        }
        client.unary(SessionServiceGrpc.getCloseSessionMethod(), closed -> done.run(), error -> done.run())
                .start(CloseSessionRequest.newBuilder().setSessionId(key).build());
    }
}
