package dev.synod.simulation.agents;

import dev.synod.claim.CallError;
import dev.synod.claim.Claim;
import dev.synod.claim.Standing;
import dev.synod.job.HttpRunner;
import dev.synod.job.JobClaim;
import dev.synod.job.JobSettings;
import dev.synod.job.Report;
import dev.synod.job.Run;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A model of the stream {@code Hold} between an {@link HttpRunner} and its {@link JobClaim}s. */
final class HttpStream extends JobClient {
    private static final long PATIENCE_NANOS = 5_000_000_000L;
    private static final long NOTICE_NANOS = 1_400_000_000L;

    private final HttpAgent agent;
    private final HttpRunner runner;
    private final JobSettings settings;
    private @Nullable Run run;
    private boolean isWanted;
    private boolean isWorking;
    private long guaranteedAtNanos;
    private long heldNanos;

    HttpStream(Pods pods, Application application, HttpAgent agent, HttpRunner runner, JobSettings settings) {
        super(pods, application);
        this.agent = agent;
        this.runner = runner;
        this.settings = settings;
        this.guaranteedAtNanos = application.nowNanos();
    }

    boolean isOver() {
        return !application.pod().isAlive();
    }

    boolean hasAgent() {
        return agent.process().host().isAlive();
    }

    /** Whether it has been waiting for a run for so long that it would have noticed one. */
    boolean isWaiting() {
        return claim != null && run == null && application.nowNanos() - heldNanos > NOTICE_NANOS;
    }

    /** Begins the work of the last grant. */
    Run start() {
        isWorking = true;
        return Objects.requireNonNull(run);
    }

    @Override
    boolean isRunning() {
        return isWorking && isGuaranteed();
    }

    void ping() {
        if (pods.random().chance(0.1)) {
            crowd();
        }
        guaranteedAtNanos = isGuaranteed() ? application.nowNanos() : guaranteedAtNanos;
        if (application.nowNanos() - guaranteedAtNanos > PATIENCE_NANOS
                && (claim == null || !claim.mayHaveRun())) {
            fail("NO_LEADER");
        } else if (claim != null) {
            claim.pinged(1);
        } else if (isWanted) {
            hold();
        }
    }

    void hold() {
        isWanted = claim != null || !isGuaranteed();
        if (!isWanted) {
            holds++;
            run = null;
            heldNanos = application.nowNanos();
            claim = new JobClaim(application, watches, queue, this, settings, application.pod().toString(),
                    Claim.UNLIMITED);
            claim.begin();
        }
    }

    void drop(Report report) {
        isWorking = false;
        if (isWanted) {
            isWanted = false;
            ended(new Ending.Dropped());
        } else if (claim != null) {
            claim.drop(report);
        }
    }

    void fail(String reason) {
        if (!isOver()) {
            close();
            agent.soon(() -> runner.holdEnded(reason, reason));
        }
    }

    void close() {
        if (claim != null) {
            claim.stop();
        }
        pods.kill(application.pod());
    }

    @Override
    public Runnable write(Write write, LongConsumer stored, Consumer<CallError> failed) {
        return super.write(write, stored, error -> {
            if (error.needsRepair()) {
                agent.oracle().wasRefused(write);
            }
            failed.accept(error);
        });
    }

    @Override
    public long nowMillis() {
        return trueMillis();
    }

    @Override
    public boolean canWake() {
        return true;
    }

    @Override
    public void wake() {
        answerWake(0);
    }

    @Override
    public boolean isAwake() {
        return true;
    }

    @Override
    public Standing standing() {
        return agent.standing.forSingleWork(JobOracle.NAME);
    }

    @Override
    public void started(Run granted) {
        agent.standing.started(JobOracle.NAME);
        run = granted;
        agent.soon(() -> runner.granted(granted.token()));
    }

    @Override
    public void signalled(Signal signal, String why) {
        agent.soon(() -> runner.stopped(why));
    }

    @Override
    public void unconfirmed(CallError error) {
        fail(error.reason());
    }

    @Override
    public void ended(Ending ending) {
        isWorking = false;
        agent.soon(() -> runner.holdEnded(ending instanceof Ending.Dropped ? "DROPPED" : "CLAIM_LOST",
                ending.getClass().getSimpleName()));
    }

    @Override
    public void idle() {
        claim = null;
    }
}
