package dev.synod.node.job;

import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobSpec;
import dev.synod.job.HttpJob;
import dev.synod.job.JobSettings;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.Uncaught;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Asks for one run of a job after the other, and sends their requests.
 *
 * <ol>
 *   <li>It asks also while the application does not answer, so that the job exists and can become overdue.
 *   <li>It checks the application before each run. If that fails, it gives the run back, and asks again only
 *   after a check has passed.
 *   <li>It signals a run by closing its connection. The application cannot say when its work has ended, so
 *   the lock is kept for one more TTL.
 * </ol>
 */
final class JobRunner {
    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long CHECK_NANOS = 5 * SECOND_NANOS;

    private enum Phase {
        IDLE,
        /** Waits for a check, with or without a grant. */
        CHECKING,
        WAITING,
        RUNNING,
        /** Has closed the connection, and keeps the lock. */
        SETTLING,
        DROPPING,
        RETIRED
    }

    private final HttpJob job;
    private final HoldRequest.Open open;
    private final LocalClient client;
    private final EventLoopGroup loops;
    private final CompletableFuture<Void> retired = new CompletableFuture<>();
    private volatile Phase phase = Phase.IDLE;
    private volatile boolean isFinishing;
    private volatile boolean isClosed;
    private boolean isDraining;
    private boolean hasPassedCheck = true;
    /** The end of the pause in IDLE, or of SETTLING. */
    private long untilNanos = System.nanoTime();
    private @Nullable JobSession session;
    private @Nullable Exchange exchange;
    /** The id of the hold that has not ended; otherwise 0. */
    private long hold;
    private long holds;
    private HoldResponse.@Nullable Granted grant;
    private HoldRequest.Drop.Builder interruption = HoldRequest.Drop.newBuilder();
    private String lastRefusal = "";

    JobRunner(HttpJob job, HoldRequest.Open open, LocalClient client, EventLoopGroup loops) {
        this.job = job;
        this.open = open;
        this.client = client;
        this.loops = loops;
    }

    // ---- on any thread ------------------------------------------------------------------------------------

    void start() {
        after(0, this::tick);
    }

    /** After {@link #finish}, false is final: a request starts only at the end of a check. */
    boolean mayHaveRequest() {
        Phase now = phase;
        return now == Phase.RUNNING || now == Phase.CHECKING;
    }

    void finish() {
        isFinishing = true;
        after(0, this::advance);
        after(TimeUnit.MILLISECONDS.toNanos(job.finishWithinMillis()),
                () -> interrupt("this pod stops", true));
    }

    CompletableFuture<Void> drain() {
        after(0, () -> {
            isDraining = true;
            advance();
        });
        return retired;
    }

    void close() {
        after(0, () -> {
            isClosed = true;
            if (exchange != null) {
                exchange.close();
            }
        });
    }

    /** Runs a task on the event loop, unless the job is closed before. */
    void after(long nanos, Runnable task) {
        try {
            var _ = loops.next().schedule(() -> {
                try {
                    if (!isClosed) {
                        task.run();
                    }
                } catch (RuntimeException e) {
                    Uncaught.report(e);
                }
            }, nanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("the event loop has ended before the job");
        }
    }

    // ---- on the event loop --------------------------------------------------------------------------------

    private void tick() {
        if (session != null) {
            session.ping();
        }
        advance();
        long leftNanos = leftNanos();
        after(leftNanos > 0 ? Math.min(leftNanos, SECOND_NANOS) : SECOND_NANOS, this::tick);
    }

    private long leftNanos() {
        return session == null || hold == 0 ? 0 : session.leftNanos();
    }

    void advance() {
        boolean hasWaited = System.nanoTime() - untilNanos >= 0;
        if (phase == Phase.IDLE && isFinishing) {
            phase = Phase.RETIRED;
            closeSession(() -> retired.complete(null));
        } else if (phase == Phase.IDLE && hasWaited) {
            if (hasPassedCheck) {
                ask();
            } else {
                check();
            }
        } else if (phase == Phase.WAITING && isFinishing) {
            giveBack();
        } else if (phase == Phase.WAITING && grant != null && leftNanos() > 0) {
            check();
        } else if (phase == Phase.RUNNING && leftNanos() <= 0) {
            interrupt("its session was not renewed in time", false);
        } else if (phase == Phase.SETTLING && (hasWaited || isDraining)) {
            drop(interruption);
        }
    }

    private void closeSession(Runnable done) {
        if (session == null) {
            done.run();
        } else {
            session.close(done);
            session = null;
        }
    }

    private void ask() {
        JobSession current = session;
        if (current == null || current.isOver()) {
            closeSession(() -> {});
            current = new JobSession(this, client, open);
            session = current;
            current.start();
        }
        JobSettings.Stored settings = job.settings().stored();
        JobSpec.Builder spec = JobSpec.newBuilder().setName(job.name()).setSchedule(settings.schedule())
                .setZone(settings.zone()).setCatchUp(Durations.fromSeconds(settings.catchUpSeconds()))
                .setAttempts(settings.attempts()).setRetries(settings.retries());
        if (settings.timeLimitMillis() != 0) {
            spec.setTimeLimit(Durations.fromMillis(settings.timeLimitMillis()));
        }
        phase = Phase.WAITING;
        hold = ++holds;
        grant = null;
        current.send(HoldRequest.newBuilder()
                .setHold(HoldRequest.Hold.newBuilder().setId(hold).setJob(spec).setJobControl(true)));
    }

    void heard(HoldResponse message) {
        switch (message.getMessageCase()) {
            case GRANTED -> grant = message.getGranted();
            case STOP -> {
                grant = null; // a run that has not started must not start now
                interrupt(message.getStop().getMessage(), false);
                if (phase == Phase.WAITING) {
                    giveBack();
                }
            }
            case WARNING -> LOG.warn("{}", message.getWarning().getMessage());
            case ENDED -> holdEnded(message.getEnded().getReason(), message.getEnded().getMessage());
            case OPENED, PONG, MESSAGE_NOT_SET -> {}
        }
        advance();
    }

    /** The hold has ended, perhaps with its session. */
    void holdEnded(String reason, String message) {
        hold = 0;
        grant = null;
        boolean isDropped = reason.equals("DROPPED");
        if (!isDropped && phase != Phase.RUNNING && !reason.equals(lastRefusal)) {
            LOG.warn("the job {} has ended with {}, and keeps trying: {}", job.name(), reason, message);
        }
        lastRefusal = reason;
        interrupt(message, false);
        if (phase == Phase.WAITING || phase == Phase.DROPPING) {
            idle(isDropped ? 0 : SECOND_NANOS);
        }
    }

    private void idle(long nanos) {
        phase = Phase.IDLE;
        untilNanos = System.nanoTime() + nanos;
        advance();
    }

    private void check() {
        phase = Phase.CHECKING;
        Exchange check =
                exchange(job.check().isEmpty() ? null : Exchange.request(HttpMethod.GET, job.check()),
                        this::checked);
        after(CHECK_NANOS, () -> check.end(new Exchange.Result(true, 0, "the check has timed out")));
    }

    private Exchange exchange(@Nullable FullHttpRequest request, Consumer<Exchange.Result> done) {
        exchange = Exchange.start(loops, job.port(), request, result -> after(0, () -> done.accept(result)));
        return exchange;
    }

    private void checked(Exchange.Result result) {
        noteCheck(result.status() >= 200 && result.status() < 400, result);
        HoldResponse.Granted granted = grant;
        if (granted == null || !hasPassedCheck || isFinishing || leftNanos() <= 0) {
            giveBack();
            return;
        }
        Instant planned = Instant.ofEpochSecond(granted.getPlanned().getSeconds());
        FullHttpRequest request = Exchange.request(HttpMethod.POST, job.path());
        request.headers().set("Synod-Job", job.name()).set("Synod-Planned-Time", planned.toString())
                .set("Synod-Fencing-Token", Long.toString(granted.getFencingToken()))
                .set("Synod-Attempt", Integer.toString(granted.getAttempt()))
                .set("Synod-Triggered", Boolean.toString(granted.getTriggered()));
        LOG.info("the run of the job {} for {} starts, with the token {}", job.name(), planned,
                granted.getFencingToken());
        phase = Phase.RUNNING;
        exchange(request, this::answered);
    }

    private void noteCheck(boolean passes, Exchange.Result result) {
        if (!passes && hasPassedCheck) {
            LOG.warn("this pod takes no run of the job {} until its application is ready: {}", job.name(),
                    result.text());
        }
        hasPassedCheck = passes;
    }

    private void answered(Exchange.Result result) {
        if (phase != Phase.RUNNING && phase != Phase.SETTLING) {
            return;
        }
        if (!result.wasSent()) {
            noteCheck(false, result);
            giveBack();
        } else if (result.status() == 0) {
            interrupt(result.text(), isFinishing); // the work may continue without its connection
        } else {
            boolean hasSucceeded = result.status() < 300;
            LOG.atLevel(hasSucceeded ? Level.INFO : Level.WARN)
                    .log("the run of the job {} has ended with the status {}", job.name(), result.status());
            drop(HoldRequest.Drop.newBuilder().setError(result.text()).setOutcome(
                    hasSucceeded ? JobOutcome.JOB_OUTCOME_SUCCEEDED : JobOutcome.JOB_OUTCOME_FAILED));
        }
    }

    private void interrupt(String why, boolean isGraceful) {
        if (phase == Phase.RUNNING) {
            LOG.warn("the run of the job {} is interrupted: {}", job.name(), why);
            Objects.requireNonNull(exchange).close();
            interruption = HoldRequest.Drop.newBuilder().setOutcome(JobOutcome.JOB_OUTCOME_LOST).setError(why)
                    .setGraceful(isGraceful);
            phase = Phase.SETTLING;
            untilNanos = System.nanoTime() + JobSession.TTL_NANOS;
            advance();
        }
    }

    private void giveBack() {
        drop(HoldRequest.Drop.newBuilder().setOutcome(JobOutcome.JOB_OUTCOME_NOT_STARTED));
    }

    private void drop(HoldRequest.Drop.Builder drop) {
        if (hold == 0) {
            idle(hasPassedCheck ? 0 : SECOND_NANOS);
        } else {
            phase = Phase.DROPPING;
            Objects.requireNonNull(session).send(HoldRequest.newBuilder().setDrop(drop.setId(hold)));
        }
    }
}
