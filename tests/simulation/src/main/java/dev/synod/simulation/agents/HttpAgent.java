package dev.synod.simulation.agents;

import dev.synod.claim.PodStanding;
import dev.synod.job.HttpJob;
import dev.synod.job.HttpRunner;
import dev.synod.job.JobRecord;
import dev.synod.job.Report;
import dev.synod.job.Run;
import dev.synod.job.Run.Outcome;
import dev.synod.job.RunnerHost;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An agent with the production {@link HttpRunner}, and the server of its pod. The handlers of that server
 * ignore a closed connection. Some are slow, crash, or never answer.
 */
final class HttpAgent implements RunnerHost, SessionOwner {
    private static final long MILLISECOND_NANOS = 1_000_000;

    private final Pods pods;
    private final HttpJob job;
    private Runnable signal = () -> {};
    private final PromiseOracle promises;
    private final HttpOracle oracle;
    private final Pod pod;
    private final AgentProcess process;
    private final HttpRunner runner;
    private @Nullable HttpStream stream;
    final PodStanding standing;
    /** Is called before each request. */
    Runnable beforeRun = () -> {};
    /** Its warnings about runs that it has refused or lost. */
    int warnings;
    Stage stage = Stage.SERVING;
    Role role = Role.STANDBY;
    boolean isReady = true;

    HttpAgent(Pods pods, HttpJob job, PromiseOracle promises, HttpOracle oracle) {
        this.pods = pods;
        this.job = job;
        this.promises = promises;
        this.oracle = oracle;
        this.pod = pods.newPod("agent");
        this.standing = new PodStanding(pod::nowNanos);
        this.process = new AgentProcess(pods, pod, List.of(Addresses.ALL));
        this.runner = new HttpRunner(job, this);
        this.stream = open();
        after(pods.random().below(1_000), this::tick);
    }

    private HttpStream open() {
        var session = new Application(pods, pods.newPod(pod + "/session"), promises, this);
        var opened = new HttpStream(pods, session, this, runner, job.settings());
        oracle.opened(opened);
        return opened;
    }

    AgentProcess process() {
        return process;
    }

    HttpOracle oracle() {
        return oracle;
    }

    HttpStream stream() {
        return Objects.requireNonNull(stream);
    }

    boolean hasRequest() {
        return runner.hasRequest();
    }

    void kill() {
        oracle.excuse(stream());
        stream().close();
        pods.kill(pod);
    }

    /** Runs a task in the next turn of the event loop. */
    void soon(Runnable task) {
        after(0, task);
    }

    private void after(long millis, Runnable task) {
        pod.after(millis * MILLISECOND_NANOS, task);
    }

    private void tick() {
        if (pods.outside().isHealed() && !job.settings().hasSignal() && hasRequest()) {
            kill(); // the run keeps its lock until the kubelet ends the pod
            return;
        }
        stream().ping();
        pod.after(runner.tick(), this::tick);
    }

    @Override
    public Sidecar sidecar() {
        return process;
    }

    @Override
    public void attached() {
        stream().reattached();
    }

    @Override
    public void noticed(Frame.Loss loss) {
        // nobody breaks the lock of the job
    }

    @Override
    public void sessionEnded() {
        stream().fail("SESSION_NOT_FOUND");
    }

    @Override
    public String identity() {
        return stream().application.pod().toString();
    }

    @Override
    public long nowNanos() {
        return pod.nowNanos();
    }

    @Override
    public long nowSeconds() {
        return stream().trueMillis() / 1_000;
    }

    @Override
    public long guaranteedNanos() {
        return stream().application.reliesForNanos();
    }

    @Override
    public Stage stage() {
        return pods.outside().isHealed() ? Stage.ENDING : stage;
    }

    @Override
    public void hold() {
        stream = stream().isOver() ? open() : stream;
        soon(stream()::hold);
    }

    @Override
    public void drop(Report report) {
        HttpStream current = stream();
        soon(() -> current.drop(report));
    }

    @Override
    public void retire() {
        stream().close();
    }

    /** The model has no calls without a session, so this reads the chosen log. */
    @Override
    public void read(Consumer<JobRecord> found) {
        after(5, () -> found.accept(process.links().isCutOff() ? JobRecord.NONE : oracle.record()));
    }

    @Override
    public void role(Consumer<Role> found) {
        soon(() -> found.accept(role));
    }

    @Override
    public void check(Consumer<String> checked) {
        after(pods.random().below(300), () -> checked.accept(isReady ? "" : "not ready"));
    }

    @Override
    public Runnable send(Consumer<Report> answered) {
        Run run = stream().start();
        beforeRun.run();
        pods.outside().note(run.token(), () -> pod + "  starts " + run);
        promises.job().starts(stream(), run);
        promises.job().interrupted(run); // the subject agents checks the number of attempts
        HttpOracle.Handler handler = oracle.starts(this, run);
        long millis = pods.random().below(pods.random().chance(0.7) ? 1_500 : 30_000);
        Outcome outcome = pods.random().chance(0.85)
                ? Outcome.SUCCEEDED
                : pods.any(List.of(Outcome.FAILED, Outcome.FAILED, Outcome.LOST));
        if (pods.random().chance(0.94)) {
            after(millis, () -> {
                if (handler.ends(outcome)) {
                    answered.accept(Report.of(outcome));
                }
            });
        }
        // Some servers close the connection at the signal, while their handler continues.
        signal = () -> {
            if (handler.signal(pods.random().chance(0.3))) {
                after(1, () -> answered.accept(Report.of(Outcome.LOST)));
            }
        };
        return handler::close;
    }

    @Override
    public void signal() {
        signal.run();
    }

    @Override
    public void reportStuck(long token) {
        // the simulated person looks only at the record of the job
    }

    @Override
    public boolean isMarkedFinished() {
        return false;
    }

    @Override
    public void warn(String message) {
        warnings++;
        pods.outside().note(0, () -> pod + "  " + message);
    }

    @Override
    public String toString() {
        return pod.toString();
    }
}
