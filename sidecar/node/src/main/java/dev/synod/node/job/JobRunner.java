package dev.synod.node.job;

import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobSpec;
import dev.synod.coordination.v1.ReportStuckWorkRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.job.HttpJob;
import dev.synod.job.HttpRunner;
import dev.synod.job.JobRecord;
import dev.synod.job.JobSettings;
import dev.synod.job.Report;
import dev.synod.job.RunnerHost;
import dev.synod.node.http.Exchange;
import dev.synod.node.leader.LeadingRoute;
import dev.synod.node.rpc.LocalClient;
import dev.synod.node.rpc.LocalHold;
import dev.synod.node.rpc.Uncaught;
import dev.synod.node.settings.Settings;
import io.netty.channel.EventLoopGroup;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the decisions of an {@link HttpRunner} with a local stream {@code Hold}, and with requests. */
final class JobRunner implements RunnerHost {
    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
    /** How long a stopping pod tries to close the session, which holds nothing by then. */
    private static final long RETIRE_NANOS_MAX = TimeUnit.SECONDS.toNanos(3);

    private final HttpJob job;
    private final JobRequests requests;
    private final LeadingRoute leading;
    private final HoldRequest.Open open;
    private final LocalClient client;
    private final EventLoopGroup loops;
    private final HttpRunner rules;
    private final CompletableFuture<Void> retired = new CompletableFuture<>();
    private final CompletableFuture<Boolean> finished = new CompletableFuture<>();
    private volatile boolean isBusy;
    private volatile boolean isFinishing;
    private boolean isDraining;
    private boolean isClosed;
    private @Nullable LocalHold session;
    private long hold;
    private HoldResponse.Granted grant = HoldResponse.Granted.getDefaultInstance();
    private @Nullable Exchange request;

    JobRunner(HttpJob job, Settings settings, LeadingRoute leading, HoldRequest.Open open, LocalClient client,
            EventLoopGroup loops) {
        this.job = job;
        this.requests = new JobRequests(job, settings, loops);
        this.leading = leading;
        this.open = open.toBuilder().setAnswersWake(true).build();
        this.client = client;
        this.loops = loops;
        this.rules = new HttpRunner(job, this);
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
        long millis = isBusy ? job.finishWithinMillis() : 0;
        // Not by the event loop, because the application must also stop if that hangs.
        Uncaught.then(finished.completeOnTimeout(true, millis, TimeUnit.MILLISECONDS),
                done -> after(0, rules::advance));
        return finished;
    }

    CompletableFuture<Void> drain() {
        after(0, () -> {
            isDraining = true;
            rules.advance();
        });
        return retired;
    }

    void close() {
        after(0, () -> {
            isClosed = true;
            if (request != null) {
                request.close();
            }
        });
    }

    /** Runs a task on the event loop, unless the job is closed before. */
    private void after(long nanos, Runnable task) {
        var _ = Uncaught.after(loops, nanos, () -> {
            if (!isClosed) {
                task.run();
                isBusy = rules.isBusy();
                if (isFinishing && !rules.hasRequest()) {
                    finished.complete(true);
                }
            }
        });
    }

    private <T> Consumer<T> later(Consumer<T> receiver) {
        return result -> after(0, () -> receiver.accept(result));
    }

    // ---- on the event loop --------------------------------------------------------------------------------

    private void tick() {
        if (session != null) {
            session.ping();
        }
        after(rules.tick(), this::tick);
    }

    private void heard(HoldResponse message) {
        switch (message.getMessageCase()) {
            case GRANTED -> {
                grant = message.getGranted();
                rules.granted(grant.getFencingToken());
            }
            case STOP -> {
                if (message.getStop().getReason().equals("PERMISSION_DENIED")) {
                    rules.revoked(message.getStop().getMessage());
                } else {
                    rules.stopped(message.getStop().getMessage());
                }
            }
            case WARNING -> warn(message.getWarning().getMessage());
            case WAKE -> Objects.requireNonNull(session)
                    .send(HoldRequest.newBuilder().setAwake(HoldRequest.Awake.getDefaultInstance()));
            case ENDED -> rules.holdEnded(message.getEnded().getReason(), message.getEnded().getMessage());
            case OPENED, PONG, REGISTERED, MESSAGE_NOT_SET -> {}
        }
    }

    @Override
    public String identity() {
        return open.getIdentity();
    }

    @Override
    public long nowNanos() {
        return System.nanoTime();
    }

    @Override
    public long nowSeconds() {
        return System.currentTimeMillis() / 1_000;
    }

    @Override
    public long guaranteedNanos() {
        return Objects.requireNonNull(session).leftNanos();
    }

    @Override
    public Stage stage() {
        if (finished.isDone()) {
            return isDraining ? Stage.ENDING : Stage.OUT_OF_TIME;
        }
        return isFinishing ? Stage.FINISHING : Stage.SERVING;
    }

    @Override
    public void hold() {
        if (session == null || session.isOver()) {
            closeSession(() -> {});
            session = new LocalHold(client, open,
                    new LocalHold.Holder(this::after, rules::advance, this::heard));
        }
        JobSettings.Stored settings = job.settings().stored();
        JobSpec.Builder spec = JobSpec.newBuilder().setName(job.name()).setSchedule(settings.schedule())
                .setZone(settings.zone()).setCatchUp(Durations.fromSeconds(settings.catchUpSeconds()))
                .setAttempts(settings.attempts()).setRetries(settings.retries())
                .setWithoutSignal(!job.settings().hasSignal());
        if (settings.timeLimitMillis() != 0) {
            spec.setTimeLimit(Durations.fromMillis(settings.timeLimitMillis()));
        }
        session.send(HoldRequest.newBuilder()
                .setHold(HoldRequest.Hold.newBuilder().setId(++hold).setJob(spec).setJobControl(true)));
    }

    @Override
    public void drop(Report report) {
        var drop = HoldRequest.Drop.newBuilder().setId(hold).setError(report.error())
                .setOutcome(JobOutcome.valueOf("JOB_OUTCOME_" + report.outcome()))
                .setGraceful(report.isGraceful());
        Objects.requireNonNull(session).send(HoldRequest.newBuilder().setDrop(drop));
    }

    @Override
    public void retire() {
        closeSession(() -> retired.complete(null));
        after(RETIRE_NANOS_MAX, () -> retired.complete(null));
    }

    private void closeSession(Runnable done) {
        if (session == null) {
            done.run();
        } else {
            session.close(done);
            session = null;
        }
    }

    @Override
    public void read(Consumer<JobRecord> found) {
        Consumer<String> read = later(
                text -> found.accept(Objects.requireNonNullElse(JobRecord.parse(text), JobRecord.NONE)));
        client.unary(ValueServiceGrpc.getGetValueMethod(),
                got -> read.accept(got.getValue().getValue().toStringUtf8()), error -> read.accept(""))
                .start(GetValueRequest.newBuilder().setNamespace(open.getNamespace())
                        .setKey(JobRecord.KEY_PREFIX + job.name()).build());
    }

    @Override
    public void role(Consumer<Role> found) {
        Uncaught.then(leading.role(), later(found));
    }

    @Override
    public void check(Consumer<String> checked) {
        requests.check(later(checked));
    }

    @Override
    public Runnable send(Consumer<Report> answered) {
        request = requests.run(grant, later(answered));
        return request::close;
    }

    @Override
    public void signal() {
        Objects.requireNonNull(request).closeOutput();
    }

    @Override
    public boolean isMarkedFinished() {
        return Objects.requireNonNull(request).header("Synod-Finished").equalsIgnoreCase("true");
    }

    @Override
    public void reportStuck(long token) {
        var report = ReportStuckWorkRequest.newBuilder().setNamespace(open.getNamespace())
                .setSessionId(Objects.requireNonNull(session).session());
        report.addFencesBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName(job.name())
                .setFencingToken(token);
        client.unary(SessionServiceGrpc.getReportStuckWorkMethod(), reported -> {}, error -> {})
                .start(report.build());
    }

    @Override
    public void warn(String message) {
        LOG.warn("{}", message);
    }
}
