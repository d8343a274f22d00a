package dev.synod.client;

import dev.synod.claim.Backoff;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobSpec;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The jobs of one client. They share a {@link JobStream}, and their waits continue in the next one. */
final class Jobs {
    /** Covers a scheduler of the application whose clock is a little ahead of the sidecar's. */
    private static final long DUE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Client client;
    private final Settings settings;
    /** Includes those that have ended, until their sessions are closed. */
    private final Set<JobStream> streams = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean outageLogged = new AtomicBoolean();
    private volatile boolean reached;
    private volatile boolean closed;
    // On the loop:
    private @Nullable JobStream current;
    private int endpoint = -1;

    /** The settings of the client; {@code ownsChannels} is false for a channel of the application. */
    record Settings(List<Supplier<ManagedChannel>> endpoints, boolean ownsChannels, @Nullable Bearer token,
            long ttlNanos, String identity, long connectNanos) {}

    Jobs(Client client, Settings settings) {
        this.client = client;
        this.settings = settings;
    }

    /** Throws if the sidecar refuses the job. It does not confirm a hold, so this drops one at once. */
    void check(JobSpec spec) {
        RunRequest probe = ask(spec, false);
        probe.asked.copy().exceptionally(clientClosed -> null).join(); // a silent stream ends by itself
        probe.end(JobOutcome.JOB_OUTCOME_NOT_STARTED);
        Optional<CoordinationException> refusal = probe.awaitEnded();
        if (refusal.isPresent() && !isTemporary(refusal.get())) {
            throw refusal.get();
        }
    }

    /** Waits for a run; see {@link Job#awaitRun}, and with {@code once} {@link Job#dueRun}. */
    Optional<Run> next(JobSpec spec, boolean once) throws InterruptedException {
        long beganNanos = client.time().nanos();
        boolean wasRefused = false;
        for (var backoff = new Backoff();;) {
            long leftNanos = settings.connectNanos - (client.time().nanos() - beganNanos);
            try {
                return Optional.of(awaitGrant(ask(spec, once), once ? leftNanos : Long.MAX_VALUE));
            } catch (CoordinationException failure) {
                if (failure.reason() == ErrorReason.ERROR_REASON_JOB_NOT_DUE) {
                    return Optional.empty();
                }
                boolean isLate = client.time().nanos() - beganNanos >= settings.connectNanos;
                if (!isTemporary(failure) || isLate && (once || !reached)) {
                    throw failure;
                }
                if (failure.status() == Status.Code.RESOURCE_EXHAUSTED) {
                    if (!wasRefused) {
                        client.warn("the job %s does not run, and keeps trying: %s".formatted(spec.getName(),
                                failure.getMessage()));
                    }
                    wasRefused = true;
                } else if (!outageLogged.getAndSet(true)) {
                    client.warn("jobs wait for the sidecar: " + failure.getMessage());
                }
            }
            TimeUnit.NANOSECONDS.sleep(backoff.nanos(ThreadLocalRandom.current().nextLong()));
        }
    }

    private static Run awaitGrant(RunRequest hold, long limitNanos) throws InterruptedException {
        try {
            Run run = limitNanos == Long.MAX_VALUE
                    ? hold.granted.get()
                    : hold.granted.get(Math.max(0, limitNanos) + DUE_WAIT_NANOS, TimeUnit.NANOSECONDS);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            hold.worker = Thread.currentThread();
            return run;
        } catch (ExecutionException failed) {
            throw Client.thrown(failed);
        } catch (InterruptedException interrupted) {
            hold.end(JobOutcome.JOB_OUTCOME_NOT_STARTED);
            throw interrupted;
        } catch (TimeoutException late) {
            hold.end(JobOutcome.JOB_OUTCOME_NOT_STARTED);
            throw Failures.of(Status.DEADLINE_EXCEEDED.withCause(late).asRuntimeException(), "Hold", false);
        }
    }

    private RunRequest ask(JobSpec spec, boolean once) {
        HoldRequest.Hold.Builder request = HoldRequest.Hold.newBuilder().setJob(spec);
        if (once) {
            request.setWait(Times.proto(DUE_WAIT_NANOS));
        }
        try {
            request.setBearerToken(settings.token == null ? "" : settings.token.current());
        } catch (StatusException unreadable) {
            throw Failures.of(unreadable, "Hold", false);
        }
        if (closed) {
            throw clientClosed();
        }
        var hold = new RunRequest(client, request.build());
        client.link().track(hold.granted); // a closed loop drops the task
        client.link().track(hold.asked);
        client.loop().execute(() -> {
            if (closed) {
                hold.fail(clientClosed(), JobStream.CLOSED);
            } else {
                hold.enter(stream());
            }
        });
        return hold;
    }

    private JobStream stream() {
        JobStream stream = current;
        if (stream == null || stream.isOver()) {
            endpoint = (endpoint + 1) % settings.endpoints.size();
            var next = new JobStream(client, settings, settings.endpoints.get(endpoint).get());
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
    private static boolean isTemporary(CoordinationException failure) {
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

    boolean isClosed() {
        return closed;
    }

    /** Returns whether the current thread works in a run, for which it must not wait. */
    boolean isInsideRun() {
        return streams.stream().anyMatch(JobStream::isInsideRun);
    }

    /** Returns how long a run may take to end after its signal. */
    long stopNanos() {
        return settings.ttlNanos + client.callNanos();
    }

    /** Takes no further run. The future is completed when no run has time left to finish. */
    CompletableFuture<Void> finish() {
        if (streams.stream().noneMatch(JobStream::hasRunToFinish)) {
            return CompletableFuture.completedFuture(null);
        }
        closed = true;
        var finished = new CompletableFuture<Void>();
        client.link().track(finished); // a closed loop drops the task
        client.loop().execute(() -> Futures.whenDone(
                CompletableFuture.allOf(streams.stream().flatMap(stream -> stream.finish().stream())
                        .toArray(CompletableFuture<?>[]::new)),
                (nothing, never) -> finished.complete(null)));
        return finished.exceptionally(clientClosed -> null);
    }

    /** Ends all waits and signals all runs. The future is completed when their sessions are closed. */
    CompletableFuture<Void> close() {
        closed = true;
        return CompletableFuture.supplyAsync(() -> {
            List<JobStream> open = List.copyOf(streams);
            open.forEach(JobStream::close);
            return CompletableFuture
                    .allOf(open.stream().map(each -> each.retired).toArray(CompletableFuture<?>[]::new));
        }, client.loop()).thenCompose(all -> all);
    }
}
