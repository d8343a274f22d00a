package dev.synod.client;

import dev.synod.claim.Backoff;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobSpec;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** The jobs of one client. They share a {@link HoldStream}, and their waits continue in the next one. */
final class Jobs {
    /** Covers a scheduler of the application whose clock is a little ahead of the sidecar's. */
    private static final long DUE_WAIT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Client client;
    private final HoldStreams streams;

    Jobs(HoldStreams streams) {
        this.streams = streams;
        client = streams.client;
    }

    HoldStreams streams() {
        return streams;
    }

    /** Throws if the sidecar refuses the job. It does not confirm a hold, so this drops one at once. */
    void check(JobSpec spec) {
        StreamHold probe = ask(spec, false);
        probe.asked.copy().exceptionally(clientClosed -> null).join(); // a silent stream ends by itself
        probe.end(JobOutcome.JOB_OUTCOME_NOT_STARTED);
        Optional<CoordinationException> refusal = probe.awaitEnded();
        if (refusal.isPresent() && !HoldStreams.isTemporary(refusal.get())) {
            throw refusal.get();
        }
    }

    /** Waits for a run; see {@link Job#awaitRun}, and with {@code once} {@link Job#dueRun}. */
    Optional<Run> next(JobSpec spec, boolean once) throws InterruptedException {
        Client.await(client.link().startup().over());
        long beganNanos = client.time().nanos();
        long connectNanos = streams.settings.connectNanos();
        boolean wasRefused = false;
        for (var backoff = new Backoff();;) {
            long leftNanos = connectNanos - (client.time().nanos() - beganNanos);
            try {
                Optional<Run> run = unlessOverlapping(spec, once, once ? leftNanos : Long.MAX_VALUE);
                if (run.isPresent() || once) {
                    return run;
                }
            } catch (CoordinationException failure) {
                if (failure.reason() == ErrorReason.ERROR_REASON_JOB_NOT_DUE) {
                    return Optional.empty();
                }
                boolean isLate = client.time().nanos() - beganNanos >= connectNanos;
                if (!HoldStreams.isTemporary(failure) || isLate && (once || !streams.wasReached())) {
                    throw failure;
                }
                if (failure.status() == Status.Code.RESOURCE_EXHAUSTED) {
                    if (!wasRefused) {
                        client.warn("the job %s does not run, and keeps trying: %s".formatted(spec.getName(),
                                failure.getMessage()));
                    }
                    wasRefused = true;
                } else {
                    streams.logOutage(failure);
                }
            }
            TimeUnit.NANOSECONDS.sleep(backoff.nanos(ThreadLocalRandom.current().nextLong()));
        }
    }

    /** After a forced stop or the end of a session, the cluster no longer keeps two runs apart. */
    private Optional<Run> unlessOverlapping(JobSpec spec, boolean once, long limitNanos)
            throws InterruptedException {
        if (!streams.isClosed() && streams.hasRun(spec.getName(), earlier -> earlier.lost.isDone()
                && earlier.isRunning())) {
            return Optional.empty();
        }
        StreamHold hold = ask(spec, once);
        Run run = awaitGrant(hold, limitNanos);
        if (streams.hasRun(spec.getName(), earlier -> earlier != hold && earlier.isRunning())) {
            hold.end(JobOutcome.JOB_OUTCOME_NOT_STARTED);
            return Optional.empty();
        }
        return Optional.of(run);
    }

    private static Run awaitGrant(StreamHold hold, long limitNanos) throws InterruptedException {
        try {
            HoldResponse.Granted grant = limitNanos == Long.MAX_VALUE
                    ? hold.granted.get()
                    : hold.granted.get(Math.max(0, limitNanos) + DUE_WAIT_NANOS, TimeUnit.NANOSECONDS);
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            hold.worker = Thread.currentThread();
            return new Run(hold, grant);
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

    private StreamHold ask(JobSpec spec, boolean once) {
        HoldRequest.Hold.Builder request = HoldRequest.Hold.newBuilder().setJob(spec);
        if (once) {
            request.setWait(Times.proto(DUE_WAIT_NANOS));
        }
        StreamHold hold = streams.newHold(request);
        client.link().track(hold.granted); // a closed loop drops the task
        client.link().track(hold.asked);
        client.loop().execute(() -> {
            if (streams.isClosed()) {
                hold.fail(HoldStreams.clientClosed(), Loss.CLIENT_CLOSED);
            } else {
                hold.enter(streams.stream());
            }
        });
        return hold;
    }
}
