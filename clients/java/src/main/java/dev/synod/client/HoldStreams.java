package dev.synod.client;

import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link HoldStream} that the jobs and groups of one client share, or that of its registrations. It is
 * replaced when it ends.
 */
final class HoldStreams {
    final Client client;
    final Settings settings;
    final ServingKeys serving = new ServingKeys();

    /** Includes those that have ended, until their sessions are closed. */
    private final Set<HoldStream> streams = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean outageLogged = new AtomicBoolean();
    private volatile boolean reached;
    private volatile boolean closed;
    // On the loop:
    private @Nullable HoldStream current;
    private int endpoint = -1;

    /** The settings of the client; {@code ownsChannels} is false for a channel of the application. */
    record Settings(List<Supplier<ManagedChannel>> endpoints, boolean ownsChannels, @Nullable Bearer token,
            long ttlNanos, String identity, long connectNanos) {
        ClientCall<HoldRequest, HoldResponse> newCall(ManagedChannel connection) {
            Channel channel = token == null ? connection : ClientInterceptors.intercept(connection, token);
            return channel.newCall(HoldServiceGrpc.getHoldMethod(),
                    CallOptions.DEFAULT.withExecutor(Runnable::run));
        }

        void disconnect(ManagedChannel connection) {
            if (ownsChannels) {
                connection.shutdownNow();
            }
        }
    }

    HoldStreams(Client client, Settings settings) {
        this.client = client;
        this.settings = settings;
    }

    /** Returns a hold with the current token of the client, which is in no stream yet. */
    StreamHold newHold(HoldRequest.Hold.Builder request) {
        try {
            request.setBearerToken(settings.token == null ? "" : settings.token.current());
        } catch (StatusException unreadable) {
            throw Failures.of(unreadable, "Hold", false);
        }
        if (closed) {
            throw clientClosed();
        }
        return new StreamHold(client, request.build());
    }

    /** Returns the current stream, which it opens if needed. Call on the loop. */
    HoldStream stream() {
        HoldStream stream = current;
        if (stream == null || stream.isOver()) {
            endpoint = (endpoint + 1) % settings.endpoints.size();
            var next = new HoldStream(client, settings, endpoint);
            streams.add(next);
            Futures.whenDone(next.answered, (nothing, never) -> reached = true);
            Futures.whenDone(next.guaranteed, (nothing, never) -> outageLogged.set(false));
            Futures.whenDone(next.retired, (nothing, never) -> streams.remove(next));
            next.start();
            stream = next;
            current = next;
        }
        return stream;
    }

    /** Whether a later attempt, perhaps in a new session, can succeed without anybody's help. */
    static boolean isTemporary(CoordinationException failure) {
        return switch (failure.reason()) {
            case ERROR_REASON_NO_LEADER, ERROR_REASON_CONNECTION_LIMIT, ERROR_REASON_CLAIM_LOST -> true;
            case ERROR_REASON_SESSION_EXPIRED, ERROR_REASON_SESSION_NOT_FOUND -> true;
            default -> failure.isPassing();
        };
    }

    static CoordinationException clientClosed() {
        return new CoordinationException(Status.Code.CANCELLED, ErrorReason.ERROR_REASON_UNSPECIFIED,
                "the client is closed; create another one");
    }

    /** Whether a sidecar has ever answered. */
    boolean wasReached() {
        return reached;
    }

    /** Logs a failure that concerns all holds, once for each outage. */
    void logOutage(CoordinationException failure) {
        if (!outageLogged.getAndSet(true)) {
            client.warn("jobs wait for the sidecar: " + failure.getMessage());
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Returns whether the current thread works in a run or a shard, for which it must not wait. */
    boolean isInsideWork() {
        return streams.stream().anyMatch(HoldStream::isInsideWork);
    }

    /** Returns how long work may take to end after its signal. */
    long stopNanos() {
        return settings.ttlNanos + client.callNanos();
    }

    /** Whether work runs under a run of this job that {@code which} accepts. */
    boolean hasRun(String job, Predicate<StreamHold> which) {
        return streams.stream().flatMap(HoldStream::withWork)
                .anyMatch(hold -> hold.isRun() && hold.name().equals(job) && which.test(hold));
    }

    /** Whether a run may continue after a close. */
    boolean hasRunToFinish() {
        return streams.stream().anyMatch(HoldStream::hasRunToFinish);
    }

    /** Takes no further run. The future is completed when no run has time left to finish. */
    CompletableFuture<Void> finish() {
        closed = true;
        var finished = new CompletableFuture<Void>();
        client.link().track(finished); // a closed loop drops the task
        client.loop().execute(() -> Futures.whenDone(
                CompletableFuture.allOf(streams.stream().flatMap(stream -> stream.finish().stream())
                        .toArray(CompletableFuture<?>[]::new)),
                (nothing, never) -> finished.complete(null)));
        return finished.exceptionally(clientClosed -> null);
    }

    /** Ends all waits and signals all work. Call on the loop. */
    List<Closing> close() {
        closed = true;
        serving.clear();
        return List.copyOf(streams).stream().map(HoldStream::close).toList();
    }

    /** Closes all sessions without waiting for their work. Call on the loop. */
    void forceClose() {
        closed = true;
        serving.clear();
        List.copyOf(streams).forEach(HoldStream::forceClose);
    }
}
