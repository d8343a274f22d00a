package dev.synod.simulation.agents;

import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.job.Control;
import dev.synod.job.InvalidJobException;
import dev.synod.job.JobClaim;
import dev.synod.job.JobRecord;
import dev.synod.job.JobSettings;
import dev.synod.job.Report;
import dev.synod.job.Run;
import dev.synod.job.SteadyClock;
import dev.synod.job.Trigger;
import dev.synod.simulation.port.Knob;
import org.jspecify.annotations.Nullable;

/**
 * The client of a job in an {@link Application}, which uses the production {@link JobClaim}. Its time of day
 * is wrong, and jumps in both directions. It cancels some holds, and sometimes controls or deletes the job.
 * In the second phase it drops its hold, and asks for no more.
 */
final class JobWorker extends JobClient {
    static final String STARTS = "job run starts";
    static final String GIVES_BACK = "job run is given back";
    static final String TRIGGERED = "triggered job run starts";
    static final String SIGNALLED = "job run is stopped or exceeds its limit";
    static final String REPEATS = "job run is repeated";

    private static final long MILLISECOND_NANOS = 1_000_000;
    private static final long TIME_LIMIT_MILLIS = 1_500;
    private static final long LONG_TIME_LIMIT_MILLIS = 600_000;

    private final JobOracle oracle;
    private final SteadyClock clock = new SteadyClock();
    /** False for a client of an earlier release. */
    private final boolean canWake;
    private long skewMillis;
    /** The run whose work it is doing. */
    private @Nullable Run run;
    /** The run that it has reported as ended, until its hold has ended. */
    private @Nullable Run finished;
    private Run.Outcome reported = Run.Outcome.NOT_STARTED;
    private boolean isSignalled;
    private boolean isDropped;

    JobWorker(Pods pods, Application application, JobOracle oracle) {
        super(pods, application);
        this.oracle = oracle;
        this.canWake = pods.random().chance(0.8);
        setClock();
        pingLater();
    }

    @Override
    boolean isRunning() {
        return run != null && application.reliesForNanos() > 0;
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
        if (pods.random().chance(0.2)) {
            crowd();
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
            claim = new JobClaim(application, watches, queue, this,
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
            replace(value, controlled(control, record, value.revision()));
        } catch (InvalidJobException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Half of the triggers are for a past time. One that waits is only asked for again. */
    private JobRecord controlled(Control control, JobRecord record, long revision)
            throws InvalidJobException {
        long now = trueMillis() / 1_000;
        Trigger waiting = record.requests().trigger();
        long pastTime = waiting != null
                ? waiting.pastTime()
                : revision % 2 * (now / JobOracle.PERIOD_SECONDS - 1) * JobOracle.PERIOD_SECONDS;
        return control == Control.TRIGGER && pastTime != 0
                ? Control.triggerFor(pastTime, record, revision, now, JobOracle.ASKS_FOR + pastTime)
                : control.apply(record, revision, now, "somebody");
    }

    /** As {@code DeleteJob} does at a member, whose clock is right. */
    private void delete(Value value) {
        JobRecord record = JobRecord.parse(value.text());
        JobRecord rest = record == null ? null : record.deleted(trueMillis() / 1_000);
        if (rest != null) {
            replace(value, rest);
        }
    }

    @Override
    public long nowMillis() {
        return clock.millis(trueMillis() + skewMillis, application.nowNanos());
    }

    @Override
    public boolean canWake() {
        return canWake;
    }

    @Override
    public void wake() {
        if (pods.random().chance(0.9)) {
            answerWake(pods.random().below(5 * MILLISECOND_NANOS));
        }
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
}
