package dev.synod.node.job;

import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobSpec;
import dev.synod.job.HttpJob;
import dev.synod.job.JobSettings;
import dev.synod.node.http.Exchange;
import dev.synod.node.leader.LeadingRoute;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalHold;
import dev.synod.node.rpc.Uncaught;
import dev.synod.node.settings.Settings;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.http.FullHttpRequest;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
 *   <li>With {@code signal=none}, it keeps the connection until the answer, a forced stop, the loss of the
 *   lock, or the end of the agent.
 * </ol>
 */
final class JobRunner {
    static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The time for a run to stop before its guarantee ends. */
    private static final long MARGIN_NANOS = TTL_NANOS / 20;
    /** How long a stopping pod tries to close the session, which holds nothing by then. */
    private static final long RETIRE_NANOS_MAX = 3 * SECOND_NANOS;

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
    private final JobRequests requests;
    private final LeadingRoute leading;
    private final HoldRequest.Open open;
    private final LocalClient client;
    private final EventLoopGroup loops;
    private final CompletableFuture<Void> retired = new CompletableFuture<>();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile Phase phase = Phase.IDLE;
    private volatile boolean isFinishing;
    private volatile boolean isClosed;
    private boolean isDraining;
    /** Why this pod takes no run; empty if its last check has passed. */
    private String obstacle = "";
    /** The end of the pause in IDLE, or of SETTLING. */
    private long untilNanos = System.nanoTime();
    private @Nullable LocalHold session;
    private @Nullable Exchange exchange;
    /** The id of the hold that has not ended; otherwise 0. */
    private long hold;
    private long holds;
    private HoldResponse.@Nullable Granted grant;
    private HoldRequest.Drop.Builder interruption = HoldRequest.Drop.newBuilder();
    private String lastRefusal = "";

    JobRunner(HttpJob job, Settings settings, LeadingRoute leading, HoldRequest.Open open, LocalClient client,
            EventLoopGroup loops) {
        this.job = job;
        this.requests = new JobRequests(job, settings);
        this.leading = leading;
        this.open = open;
        this.client = client;
        this.loops = loops;
    }

    // ---- on any thread ------------------------------------------------------------------------------------

    void start() {
        after(0, this::tick);
    }

    boolean needsLeader() {
        return job.needsLeader();
    }

    /** Takes no further run. The future completes when the current one has ended, or has used up its time. */
    CompletableFuture<Boolean> finish() {
        isFinishing = true;
        Phase now = phase; // a request starts only at the end of a check
        long millis = now == Phase.RUNNING || now == Phase.CHECKING ? job.finishWithinMillis() : 0;
        // Not by the event loop, because the application must also stop if that hangs.
        Uncaught.then(finished.completeOnTimeout(true, millis, TimeUnit.MILLISECONDS),
                done -> after(0, this::advance));
        return finished;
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
    private void after(long nanos, Runnable task) {
        var _ = Uncaught.after(loops, nanos, () -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    // ---- on the event loop --------------------------------------------------------------------------------

    private void tick() {
        if (session != null) {
            session.ping();
        }
        if (phase == Phase.RUNNING && job.needsLeader() && job.settings().hasSignal()) {
            long ofHold = hold;
            askLeadership(leads -> {
                if (hold == ofHold && !leads.orElse(true)) {
                    interrupt("this pod no longer leads its election", false);
                }
            });
        }
        advance();
        long leftNanos = leftNanos();
        after(leftNanos > 0 ? Math.min(leftNanos, SECOND_NANOS) : SECOND_NANOS, this::tick);
    }

    private void askLeadership(Consumer<Optional<Boolean>> answered) {
        Uncaught.then(leading.leads(), leads -> after(0, () -> answered.accept(leads)));
    }

    private long leftNanos() {
        return session == null || hold == 0 ? 0 : session.leftNanos() - MARGIN_NANOS;
    }

    private void advance() {
        boolean hasWaited = System.nanoTime() - untilNanos >= 0;
        boolean hasSignal = job.settings().hasSignal();
        if (isFinishing && phase != Phase.RUNNING) {
            finished.complete(true);
        }
        if (phase == Phase.IDLE && isFinishing) {
            phase = Phase.RETIRED;
            closeSession(() -> retired.complete(null));
            after(RETIRE_NANOS_MAX, () -> retired.complete(null));
        } else if (phase == Phase.IDLE && hasWaited) {
            if (obstacle.isEmpty()) {
                ask();
            } else {
                check();
            }
        } else if (phase == Phase.WAITING && isFinishing) {
            giveBack();
        } else if (phase == Phase.WAITING && grant != null && leftNanos() > 0) {
            check();
        } else if (phase == Phase.RUNNING && finished.isDone() && (hasSignal || isDraining)) {
            interrupt("this pod stops", true);
        } else if (phase == Phase.RUNNING && hasSignal && leftNanos() <= 0) {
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
        LocalHold current = session;
        if (current == null || current.isOver()) {
            closeSession(() -> {});
            current = new LocalHold(client, open,
                    new LocalHold.Holder(this::after, this::advance, this::heard));
            session = current;
        }
        JobSettings.Stored settings = job.settings().stored();
        JobSpec.Builder spec = JobSpec.newBuilder().setName(job.name()).setSchedule(settings.schedule())
                .setZone(settings.zone()).setCatchUp(Durations.fromSeconds(settings.catchUpSeconds()))
                .setAttempts(settings.attempts()).setRetries(settings.retries())
                .setWithoutSignal(!job.settings().hasSignal());
        if (settings.timeLimitMillis() != 0) {
            spec.setTimeLimit(Durations.fromMillis(settings.timeLimitMillis()));
        }
        phase = Phase.WAITING;
        hold = ++holds;
        grant = null;
        current.send(HoldRequest.newBuilder()
                .setHold(HoldRequest.Hold.newBuilder().setId(hold).setJob(spec).setJobControl(true)));
    }

    private void heard(HoldResponse message) {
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
    }

    /** The hold has ended, perhaps with its session. */
    private void holdEnded(String reason, String message) {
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
        if (!job.needsLeader() || grant != null) {
            checkApplication();
            return;
        }
        askLeadership(leads -> {
            if (leads.orElse(false)) {
                checkApplication();
            } else {
                idle(SECOND_NANOS); // the server of a standby gets no requests
            }
        });
    }

    /** The leadership comes last, so that the refusal of a standby does not hide a problem of all pods. */
    private void checkApplication() {
        String missing = requests.readSecrets();
        if (!missing.isEmpty()) {
            checked(missing);
            return;
        }
        exchange(requests.check(), result -> {
            if (!result.passes()) {
                checked((result.wasSent() ? "the check has failed: " : "") + requests.describe(result));
            } else if (job.needsLeader()) {
                askLeadership(leads -> checked(leads.orElse(false) ? "" : "it does not lead its election"));
            } else {
                checked("");
            }
        }).limit(loops, requests.checkNanos());
    }

    private Exchange exchange(@Nullable FullHttpRequest request, Consumer<Exchange.Result> done) {
        exchange = Exchange.start(loops, requests.server(), request,
                result -> after(0, () -> done.accept(result)));
        return exchange;
    }

    private void checked(String problem) {
        noteCheck(problem);
        HoldResponse.Granted granted = grant;
        if (granted == null || !problem.isEmpty() || isFinishing || leftNanos() <= 0) {
            giveBack();
            return;
        }
        LOG.info("the run of the job {} for {} starts, with the token {}", job.name(),
                Instant.ofEpochSecond(granted.getPlanned().getSeconds()), granted.getFencingToken());
        phase = Phase.RUNNING;
        exchange(requests.run(granted), this::answered);
    }

    private void noteCheck(String problem) {
        if (!problem.isEmpty() && obstacle.isEmpty()) {
            LOG.warn("this pod takes no run of the job {} for now: {}", job.name(), problem);
        }
        obstacle = problem;
    }

    private void answered(Exchange.Result result) {
        if (phase != Phase.RUNNING && phase != Phase.SETTLING) {
            return;
        }
        if (!result.wasSent()) {
            noteCheck(result.failure());
            giveBack();
        } else if (!result.failure().isEmpty()) {
            interrupt(result.failure(), isFinishing); // the work may continue without its connection
        } else {
            boolean hasSucceeded = result.status() < 300;
            LOG.atLevel(hasSucceeded ? Level.INFO : Level.WARN)
                    .log("the run of the job {} has ended with the status {}", job.name(), result.status());
            drop(HoldRequest.Drop.newBuilder().setError(requests.describe(result)).setOutcome(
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
            untilNanos = System.nanoTime() + TTL_NANOS;
            advance();
        }
    }

    private void giveBack() {
        drop(HoldRequest.Drop.newBuilder().setOutcome(JobOutcome.JOB_OUTCOME_NOT_STARTED).setError(obstacle));
    }

    private void drop(HoldRequest.Drop.Builder drop) {
        if (hold == 0) {
            idle(obstacle.isEmpty() ? 0 : SECOND_NANOS);
        } else {
            phase = Phase.DROPPING;
            Objects.requireNonNull(session).send(HoldRequest.newBuilder().setDrop(drop.setId(hold)));
        }
    }
}
