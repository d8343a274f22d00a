package dev.synod.node.rpc;

import com.google.protobuf.util.Durations;
import dev.synod.api.SessionClock;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream {@code Hold} of the agent itself, for its campaign or one of its jobs: a session with one hold at
 * a time, and its guarantee. Used on the event loop.
 */
public final class LocalHold implements LocalStream.Receiver<HoldResponse> {
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * The user of a stream. It is never called from within a method of the stream.
     *
     * @param after runs a task on the event loop after these nanoseconds, unless the user is closed before
     * @param advance called after each message, and before a pong, which would hide that the guarantee had
     *     ended
     * @param heard receives each message, and the end of the stream as the end of the hold
     */
    public record Holder(BiConsumer<Long, Runnable> after, Runnable advance, Consumer<HoldResponse> heard) {}

    private final Holder holder;
    private final LocalClient client;
    private final LocalStream<HoldRequest, HoldResponse> stream;
    /** At most an open, a ping, a hold and its drop. */
    private final ArrayDeque<HoldRequest> unsent = new ArrayDeque<>();
    private final SessionClock clock = new SessionClock(0, System.nanoTime(), System.currentTimeMillis());
    private long session;
    private boolean isOver;

    /** Starts the stream. */
    public LocalHold(LocalClient client, HoldRequest.Open open, Holder holder) {
        this.holder = holder;
        this.client = client;
        this.stream = client.stream(HoldServiceGrpc.getHoldMethod(), this);
        clock.ttl(Durations.toNanos(open.getTtl()));
        unsent.add(HoldRequest.newBuilder().setOpen(open).build());
        stream.start();
    }

    /** The key of the session; 0 until it is open. */
    public long session() {
        return session;
    }

    /** Whether the stream has ended. */
    public boolean isOver() {
        return isOver;
    }

    /** The rest of the guarantee, without a margin; 0 or less if there is none. */
    public long leftNanos() {
        clock.compare(System.nanoTime(), System.currentTimeMillis());
        return isOver ? 0 : clock.guaranteedUntilNanos() - System.nanoTime();
    }

    /** Asks for a new guarantee. Call it at least every second, and ten times in a TTL. */
    public void ping() {
        if (session != 0 && unsent.stream().noneMatch(HoldRequest::hasPing)) {
            clock.compare(System.nanoTime(), System.currentTimeMillis());
            send(HoldRequest.newBuilder()
                    .setPing(HoldRequest.Ping.newBuilder().setSequence(clock.send(System.nanoTime()))));
        }
    }

    /** Sends a hold or a drop. */
    public void send(HoldRequest.Builder request) {
        unsent.add(request.build());
        requested();
    }

    /** Sends later, because the service may still be handling the previous message. */
    @Override
    public void requested() {
        later(() -> {
            if (stream.wantsRequest() && !unsent.isEmpty()) {
                stream.send(unsent.remove());
            }
        });
    }

    @Override
    public void message(HoldResponse message) {
        later(() -> {
            if (message.hasOpened()) {
                session = message.getOpened().getSessionId();
                ping();
            } else if (message.hasPong()) {
                holder.advance.run();
                clock.answered(message.getPong().getSequence(), SessionState.SESSION_STATE_ACTIVE,
                        message.getPong().getGuaranteedFor());
            }
            tell(message);
        });
    }

    @Override
    public void closed(@Nullable StatusRuntimeException error) {
        Status status = error == null ? Status.OK : error.getStatus();
        later(() -> {
            isOver = true;
            tell(HoldResponse.newBuilder().setEnded(HoldResponse.Ended.newBuilder()
                    .setReason(error == null ? "CLOSED" : status.getCode().name())
                    .setMessage(Objects.requireNonNullElse(status.getDescription(), ""))).build());
        });
    }

    private void tell(HoldResponse message) {
        holder.heard.accept(message);
        holder.advance.run();
    }

    private void later(Runnable task) {
        holder.after.accept(0L, () -> {
            if (!isOver) {
                task.run();
            }
        });
    }

    /**
     * Ends the stream and closes its session, which passes its hold on. While the cluster is unavailable, it
     * tries again, because a new leader of the members gives the session another TTL.
     */
    public void close(Runnable done) {
        isOver = true;
        stream.cancel();
        if (session == 0) {
            done.run();
            return;
        }
        client.unary(SessionServiceGrpc.getCloseSessionMethod(), closed -> done.run(), error -> {
            if (error.getStatus().getCode() == Status.Code.UNAVAILABLE) {
                holder.after.accept(RETRY_NANOS, () -> close(done));
            } else {
                done.run(); // the session ends after its TTL
            }
        }).start(CloseSessionRequest.newBuilder().setSessionId(session).build());
    }
}
