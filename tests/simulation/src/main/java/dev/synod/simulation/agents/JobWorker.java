package dev.synod.simulation.agents;

import dev.synod.bytes.Bytes;
import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.job.Control;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobClaim;
import dev.synod.job.JobOwner;
import dev.synod.job.JobRecord;
import dev.synod.job.JobSettings;
import dev.synod.job.Report;
import dev.synod.job.Run;
import dev.synod.job.SteadyClock;
import dev.synod.simulation.port.Knob;
import dev.synod.state.Claimant;
import dev.synod.state.Command;
import dev.synod.state.Compare;
import dev.synod.state.Domain;
import dev.synod.state.Fence;
import dev.synod.state.KeyRange;
import dev.synod.state.KeyValue;
import dev.synod.state.Operation;
import dev.synod.state.Outcome;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The client of a job in an {@link Application}, which uses the production {@link JobClaim}. Its time of day
 * is wrong, and jumps in both directions. It cancels some holds, and sometimes controls or deletes the job.
 * In the second phase it drops its hold, and asks for no more.
 */
final class JobWorker implements JobOwner {
    static final String STARTS = "job run starts";
    static final String GIVES_BACK = "job run is given back";
    static final String TRIGGERED = "triggered job run starts";
    static final String SIGNALLED = "job run is stopped or exceeds its limit";
    static final String REPEATS = "job run is repeated";

    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long EPOCH_MILLIS = 1_900_000_000_000L;
    private static final long TIME_LIMIT_MILLIS = 1_500;
    private static final long LONG_TIME_LIMIT_MILLIS = 600_000;
    private static final Operation READ = new Operation.Range(KeyRange.of(JobOracle.KEY), 1, false);
    private static final CallError MISMATCH = new CallError("ABORTED", "REVISION_MISMATCH", "", false, null);

    private final Pods pods;
    private final Application application;
    private final JobOracle oracle;
    private final SteadyClock clock = new SteadyClock();
    private long skewMillis;
    private long holds;
    private @Nullable JobClaim claim;
    /** The run whose work it is doing. */
    private @Nullable Run run;
    /** The run that it has reported as ended, until its hold has ended. */
    private @Nullable Run finished;
    private Run.Outcome reported = Run.Outcome.NOT_STARTED;
    private boolean isSignalled;
    private boolean isDropped;

    JobWorker(Pods pods, Application application, JobOracle oracle) {
        this.pods = pods;
        this.application = application;
        this.oracle = oracle;
        setClock();
        pingLater();
    }

    /** Whether it considers itself the only client that runs the job. */
    boolean isRunning() {
        return run != null && application.reliesForNanos() > 0;
    }

    void reattached() {
        if (claim != null) {
            claim.reattached();
        }
    }

    private void setClock() {
        long millis = pods.knobs().get(Knob.JOB_SKEW) / MILLISECOND_NANOS;
        skewMillis = pods.random().between(-millis, millis);
    }

    private void pingLater() {
        application.pod().after(pods.random().between(50, 500) * MILLISECOND_NANOS, this::ping);
    }

    private void ping() {
        if (pods.outside().isHealed()) {
            drop(run == null ? Run.Outcome.NOT_STARTED : Run.Outcome.SUCCEEDED);
            return;
        }
        if (pods.random().chance(0.05)) {
            setClock();
        }
        if (pods.random().chance(0.005)) {
            read(this::delete, error -> {});
        }
        if (pods.random().chance(0.06)) {
            read(this::control, error -> {});
        }
        // With a bad minority, a run lasts until it is stopped, so that it can miss that.
        boolean mayEnd = run != null && (isSignalled || !pods.hasBadMinority());
        if (claim == null) {
            hold();
        } else if (run != null
                && (!isRunning() || mayEnd && pods.random().chance(isSignalled ? 0.5 : 0.02))) {
            drop(Run.Outcome.LOST);
        } else if (mayEnd && pods.random().chance(0.25)) {
            drop(pods.random().chance(0.7) ? Run.Outcome.SUCCEEDED : Run.Outcome.FAILED);
        } else {
            claim.pinged(1);
            if (run == null && pods.random().chance(0.05)) {
                application.pod().after(pods.random().below(50 * MILLISECOND_NANOS), this::cancel);
            }
        }
        pingLater();
    }

    private void hold() {
        try {
            holds++;
            isDropped = false;
            isSignalled = false;
            claim = new JobClaim(application, this,
                    JobSettings.of("@every " + JobOracle.PERIOD_SECONDS + "s", "", 10, JobOracle.ATTEMPTS)
                            .with(pods.hasBadMinority() ? LONG_TIME_LIMIT_MILLIS : TIME_LIMIT_MILLIS,
                                    JobOracle.RETRIES),
                    application.pod().toString(),
                    pods.random().chance(0.8) ? Claim.UNLIMITED : pods.random().below(3) * 1_000_000_000L);
            claim.begin();
        } catch (InvalidJobException e) {
            throw new IllegalStateException(e);
        }
    }

    private void cancel() {
        if (run == null) {
            drop(Run.Outcome.NOT_STARTED);
        }
    }

    private void drop(Run.Outcome outcome) {
        if (claim != null && !isDropped) {
            isDropped = true;
            finished = run;
            reported = outcome;
            boolean isGraceful = outcome == Run.Outcome.LOST && pods.random().chance(0.5);
            if (run != null && isGraceful && !isSignalled) {
                oracle.interrupted(run);
            }
            run = null;
            claim.drop(new Report(outcome, "", isGraceful));
        }
    }

    /** As {@code ControlJob} does at a member that sees the run as the holder of the lock. */
    private void control(Value value) {
        JobRecord record = JobRecord.parse(value.text());
        if (record == null || !record.exists()) {
            return;
        }
        Control control = record.requests().isPaused()
                ? Control.RESUME
                : pods.random().chance(0.6)
                        ? Control.TRIGGER
                        : pods.random().chance(0.7) ? Control.STOP : Control.PAUSE;
        try {
            JobRecord changed = control.apply(record, value.revision(), trueMillis() / 1_000, "somebody");
            commit(put(Request.unremembered(application.session()), changed.text(), value.revision(),
                    List.of()), committed -> {}, error -> {});
        } catch (InvalidJobException e) {
            throw new IllegalStateException(e);
        }
    }

    /** As {@code DeleteJob} does at a member, whose clock is right. */
    private void delete(Value value) {
        JobRecord record = JobRecord.parse(value.text());
        JobRecord rest = record == null ? null : record.deleted(trueMillis() / 1_000);
        if (rest != null) {
            commit(put(Request.unremembered(application.session()), rest.text(), value.revision(), List.of()),
                    committed -> {}, error -> {});
        }
    }

    @Override
    public Runnable send(Claim.Call call) {
        return Worker.send(application, call, Domain.LOCK, JobOracle.NAME,
                new Claimant(application.session(), "job-" + holds));
    }

    /** Whether a command stands for a linearizable read, which a member that lags cannot answer. */
    static boolean isRead(Command command) {
        return command instanceof Command.Commit commit
                && commit.equals(Command.Commit.of(commit.request(), READ));
    }

    /** The model has no reads of values, so a transaction reads. */
    @Override
    public Runnable read(Consumer<Value> answered, Consumer<CallError> failed) {
        return commit(Command.Commit.of(Request.unremembered(application.session()), READ), committed -> {
            List<KeyValue> values = ((Outcome.Found) committed.outcomes().getFirst()).values();
            answered.accept(values.isEmpty()
                    ? new Value("", 0)
                    : new Value(JobOracle.text(values.getFirst()), values.getFirst().modRevision()));
        }, failed);
    }

    @Override
    public Runnable write(Write write, Runnable stored, Consumer<CallError> failed) {
        var request = new Request(application.session(), write.requestId(), write.ackedBelow());
        var fence = new Fence(Domain.LOCK, JobOracle.NAME, write.token());
        return commit(put(request, write.text(), write.revision(), List.of(fence)), committed -> {
            if (committed.succeeded()) {
                stored.run();
            } else {
                failed.accept(MISMATCH);
            }
        }, failed);
    }

    private static Command.Commit put(Request request, String text, long revision, List<Fence> fences) {
        return new Command.Commit(request,
                List.of(new Compare.OfNumber(JobOracle.KEY, Compare.Target.MOD_REVISION,
                        Compare.Relation.EQUAL, revision)),
                List.of(new Operation.Put(JobOracle.KEY, Bytes.of(text.getBytes(StandardCharsets.UTF_8)), 0)),
                List.of(), fences);
    }

    /** Like a unary call, it has one result, at its end. */
    private Runnable commit(Command.Commit command, Consumer<Reply.Committed> answered,
            Consumer<CallError> failed) {
        Reply.Committed[] reply = new Reply.Committed[1];
        // As in a sidecar, only the member limits the time of a read.
        long waitNanos = isRead(command) ? Claim.UNLIMITED : 0;
        return application.call(command, waitNanos, frame -> {
            if (frame instanceof Frame.Answer(long _, Reply.Committed committed, boolean _)) {
                reply[0] = committed;
            } else if (frame instanceof Frame.End end && reply[0] == null) {
                failed.accept(end.error());
            } else if (frame instanceof Frame.End) {
                answered.accept(reply[0]);
            }
        });
    }

    private long trueMillis() {
        return EPOCH_MILLIS + pods.outside().facts().nowNanos() / MILLISECOND_NANOS;
    }

    @Override
    public long nowMillis() {
        return clock.millis(trueMillis() + skewMillis, application.nowNanos());
    }

    @Override
    public boolean isGuaranteed() {
        return application.reliesForNanos() > 0;
    }

    @Override
    public boolean isAwake() {
        return pods.random().chance(0.9);
    }

    @Override
    public void started(Run granted) {
        if (isDropped) {
            return; // the drop has crossed the grant
        }
        if (application.reliesForNanos() <= 0 || pods.random().chance(0.15)) {
            pods.count(GIVES_BACK);
            drop(Run.Outcome.NOT_STARTED);
            return;
        }
        pods.count(STARTS);
        if (granted.details().trigger() != null) {
            pods.count(TRIGGERED);
        }
        if (granted.attempt() > 1) {
            pods.count(REPEATS);
        }
        run = granted;
        oracle.starts(this, granted);
    }

    @Override
    public void signalled(Signal signal, String why) {
        pods.count(SIGNALLED);
        isSignalled = true;
        if (run != null && signal == Signal.STOPPED) {
            oracle.finished(run);
        }
    }

    @Override
    public void delayed(CallError error) {
        // the claim tries again
    }

    @Override
    public void unconfirmed(CallError error) {
        drop(Run.Outcome.LOST);
    }

    @Override
    public void ended(Ending ending) {
        if (finished != null && reported == Run.Outcome.SUCCEEDED && ending instanceof Ending.Dropped) {
            oracle.finished(finished);
        }
        if (ending instanceof Ending.Invalid) {
            throw new IllegalStateException(this + " cannot read the record of its job");
        }
        finished = null;
        run = null;
        isDropped = true;
    }

    @Override
    public void idle() {
        claim = null;
    }

    @Override
    public String toString() {
        return "the job of " + application.pod();
    }
}
