package dev.synod.job;

import dev.synod.job.Run.Outcome;
import dev.synod.job.RunnerHost.Role;
import dev.synod.job.RunnerHost.Stage;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides when a pod asks for a run of an HTTP job, sends its request, and closes it.
 *
 * <ol>
 *   <li>It asks also while the application does not answer, so that the job exists and can become overdue.
 *   <li>It checks the application and the leadership before each run. If that fails, it gives the run back
 *   with the reason. It asks again when a check has passed, and when the record lacks a recent refusal, so
 *   that the job is not pruned. A leader also asks when the record has the refusal of another pod.
 *   <li>Most handlers continue after a disconnect, so closing would only hide that the work continues. It
 *   keeps the connection and the lock until the answer or a forced stop, even if the agent stops. If the
 *   lock is lost before that, it refuses all runs, and looks for a forced stop in the record.
 *   <li>When it can no longer keep the lock, it closes its half of the connection, unless the job has
 *   {@code signal=none}. If the server then closes the other half without an answer, the work may continue,
 *   so the request still counts as open.
 *   <li>With {@code signal=close}, the job promises that its handler ends soon after a disconnect. So the
 *   runner closes the connection for every stop, and keeps the lock for one more TTL.
 * </ol>
 *
 * <p>Not thread-safe.
 */
public final class HttpRunner {
    /** The TTL of its sessions. */
    public static final long TTL_NANOS = 10_000_000_000L;

    private static final long SECOND_NANOS = 1_000_000_000;
    /** The time for a run to stop before its guarantee ends. */
    private static final long MARGIN_NANOS = TTL_NANOS / 20;
    /** How often a pod that refuses looks whether the record still shows that. */
    private static final long LOOK_NANOS = JobRecord.REFRESH_SECONDS * SECOND_NANOS;
    /** How often a run that continues after its signal is reported. */
    private static final long REPORT_NANOS = 60 * SECOND_NANOS;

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
    private final RunnerHost host;
    private Phase phase = Phase.IDLE;
    /** The end of the pause in IDLE, of SETTLING, or of DROPPING without an outcome. */
    private long untilNanos;
    /** Whether the last drop has the outcome of a run. */
    private boolean hasOutcome;
    private boolean hasHold;
    private String lastEnding = "";
    /** The token of the run that may start; 0 for none. */
    private long granted;
    /** The token of the run whose request is open; 0 for none. Outside RUNNING, it has lost its lock. */
    private long requested;
    private Runnable closeRequest = () -> {};
    /** Whether the server was told that this request loses its lock. */
    private boolean isSignalled;
    private long stuckAtNanos;
    private boolean isReading;
    private Report interruption = Report.of(Outcome.LOST);
    /** Why this pod takes no run; empty if its last check has passed. */
    private String obstacle = "";
    /** Whether the record probably lacks that reason. */
    private boolean isUnreported;
    private long lookedNanos;

    /** Creates a runner that does nothing until {@link #tick}. */
    public HttpRunner(HttpJob job, RunnerHost host) {
        this.job = job;
        this.host = host;
        this.untilNanos = host.nowNanos();
    }

    /** Whether the application has a request that it has not answered. */
    public boolean hasRequest() {
        return requested != 0;
    }

    /** Whether a request is open, or may be sent at the next event. */
    public boolean isBusy() {
        return hasRequest() || phase == Phase.CHECKING;
    }

    // ---- events -------------------------------------------------------------------------------------------

    /** Call it after each ping of the session. Returns the time until the next one. */
    public long tick() {
        long token = requested;
        if (phase == Phase.RUNNING && job.needsLeader() && job.settings().hasSignal()) {
            host.role(role -> {
                if (requested == token && role == Role.STANDBY) {
                    interrupt("this pod no longer leads its election", false);
                }
            });
        } else if (phase != Phase.RUNNING && hasRequest() && !isReading) {
            isReading = true;
            host.read(record -> {
                isReading = false;
                if (requested == token && record.wasForcedSince(token)) {
                    close("somebody has given it up");
                }
            });
        }
        if (phase == Phase.RUNNING && isSignalled && host.nowNanos() - stuckAtNanos >= 0) {
            stuckAtNanos = host.nowNanos() + REPORT_NANOS;
            host.reportStuck(token);
        }
        advance();
        long leftNanos = leftNanos();
        return leftNanos > 0 ? Math.min(leftNanos, SECOND_NANOS) : SECOND_NANOS;
    }

    /** The hold has got a run. */
    public void granted(long token) {
        granted = token;
        advance();
    }

    /** The run must end, or must not start. */
    public void stopped(String why) {
        granted = 0;
        interrupt(why, false);
        if (phase == Phase.WAITING) {
            drop(Report.of(Outcome.NOT_STARTED));
        }
    }

    /** The access rules no longer allow the run. A handler that may continue keeps its lock for now. */
    public void revoked(String why) {
        if (phase == Phase.RUNNING && !job.settings().hasSignal()) {
            signalLoss(why);
        } else {
            stopped(why);
        }
    }

    /** The hold has ended with this reason of the API, perhaps with its session. */
    public void holdEnded(String reason, String message) {
        hasHold = false;
        granted = 0;
        boolean isDropped = reason.equals("DROPPED");
        if (!isDropped && phase != Phase.RUNNING && !reason.equals(lastEnding)) {
            host.warn("the job %s has ended with %s, and keeps trying: %s".formatted(job.name(), reason,
                    message));
        }
        lastEnding = reason;
        if (phase == Phase.RUNNING && !job.settings().hasSignal()) {
            host.warn("the run of the job %s continues without its lock: %s".formatted(job.name(), message));
            signalLoss(message);
            idle(TTL_NANOS); // the next hold would close a session that may still keep other pods away
        } else if (phase == Phase.WAITING || phase == Phase.DROPPING) {
            idle(isDropped ? 0 : SECOND_NANOS);
        } else {
            interrupt(message, false);
        }
    }

    /** Call it after a change of the stage, and before and after a change of the guarantee. */
    public void advance() {
        switch (phase) {
            case IDLE -> advanceIdle();
            case WAITING -> advanceWaiting();
            case RUNNING -> advanceRunning();
            case SETTLING -> advanceSettling();
            case DROPPING -> advanceDropping();
            case CHECKING, RETIRED -> {} // only an answer of the host ends a check
        }
    }

    // ---- phases -------------------------------------------------------------------------------------------

    private void advanceIdle() {
        if (isStopping()) {
            retire();
        } else if (hasWaited() && obstacle.isEmpty()) {
            hold();
        } else if (hasWaited()) {
            checkObstacle(); // with a hold, it would take each run away from the pods that work
        }
    }

    private void advanceWaiting() {
        if (isStopping()) {
            drop(Report.of(Outcome.NOT_STARTED)); // a run that began now would be lost with the pod
        } else if (mayStart()) {
            phase = Phase.CHECKING;
            // The role comes last, because it may change during the check.
            check(problem -> role(role -> startOrRefuse(problem, role)));
        }
    }

    private void advanceRunning() {
        // Without a signal, closing would only let the next run start beside work that continues.
        boolean hasSignal = job.settings().hasSignal();
        if (hasSignal && (host.stage() == Stage.OUT_OF_TIME || host.stage() == Stage.ENDING)) {
            interrupt("this pod stops", true);
        } else if (hasSignal && leftNanos() <= 0) {
            interrupt("its session was not renewed in time", false); // another pod may soon get the lock
        } else if (leftNanos() <= 0) {
            signalLoss("its session was not renewed in time");
        }
    }

    private void advanceSettling() {
        // An agent that ended without a report would use up an attempt, also in a rollout.
        if (hasWaited() || host.stage() == Stage.ENDING) {
            drop(interruption);
        }
    }

    private void advanceDropping() {
        // In an outage, a pod without an outcome to store must not use up its whole grace period.
        if (host.stage() == Stage.ENDING && !hasOutcome && hasWaited()) {
            retire();
        }
    }

    private void retire() {
        phase = Phase.RETIRED;
        host.retire();
    }

    private boolean isStopping() {
        return host.stage() != Stage.SERVING;
    }

    private boolean hasWaited() {
        return host.nowNanos() - untilNanos >= 0;
    }

    /** Without a guarantee, the lock of the granted run may already belong to another pod. */
    private boolean mayStart() {
        return granted != 0 && leftNanos() > 0;
    }

    /** A call of the host that answered twice, or too early, could start two requests. */
    private void expect(Phase... allowed) {
        if (!List.of(allowed).contains(phase)) {
            throw new IllegalStateException("the job %s is %s, and not one of %s".formatted(job.name(), phase,
                    List.of(allowed)));
        }
    }

    // ---- before a run -------------------------------------------------------------------------------------

    private long leftNanos() {
        return hasHold ? host.guaranteedNanos() - MARGIN_NANOS : 0;
    }

    private void idle(long nanos) {
        phase = Phase.IDLE;
        untilNanos = host.nowNanos() + nanos;
        advance();
    }

    private void hold() {
        expect(Phase.IDLE, Phase.CHECKING);
        phase = Phase.WAITING;
        hasHold = true;
        host.hold();
    }

    private void role(Consumer<Role> found) {
        if (job.needsLeader()) {
            host.role(found);
        } else {
            found.accept(Role.LEADER);
        }
    }

    private void check(Consumer<String> checked) {
        if (hasRequest()) {
            checked.accept("its server has not answered a lost run; wait, or use job stop --force");
        } else {
            host.check(checked);
        }
    }

    /** Finds out, without a hold, whether the pod could take a run again. */
    private void checkObstacle() {
        phase = Phase.CHECKING;
        role(role -> {
            if (role != Role.LEADER) {
                isUnreported = true;
                look(true); // the server of a standby gets no checks
                return;
            }
            check(problem -> {
                obstacle = problem;
                if (problem.isEmpty() || isUnreported) {
                    hold();
                    advance();
                } else {
                    look(false);
                }
            });
        });
    }

    private void look(boolean isStandby) {
        if (host.nowNanos() - lookedNanos < LOOK_NANOS) {
            idle(SECOND_NANOS);
            return;
        }
        lookedNanos = host.nowNanos();
        host.read(record -> {
            // Its refusal may have been lost with the lock, or with a deletion of the job.
            boolean hidesLeader = job.needsLeader() && !isStandby && !record.refusal().isOf(host.identity());
            if (hidesLeader || record.needsRefusal(host.nowSeconds(), isStandby)) {
                hold();
                advance();
            } else {
                idle(SECOND_NANOS);
            }
        });
    }

    private void startOrRefuse(String problem, Role role) {
        expect(Phase.CHECKING);
        boolean isStandby = role != Role.LEADER;
        if (isStandby || !problem.isEmpty()) {
            refuse(problem.isEmpty() ? "it does not lead its election" : problem, isStandby);
            return;
        }
        obstacle = "";
        if (isStopping() || !mayStart()) {
            drop(Report.of(Outcome.NOT_STARTED));
            return;
        }
        long token = granted;
        phase = Phase.RUNNING;
        requested = token;
        isSignalled = false;
        closeRequest = host.send(report -> answered(token, report));
    }

    private void refuse(String why, boolean isStandby) {
        if (obstacle.isEmpty()) {
            host.warn("this pod takes no run of the job %s for now: %s".formatted(job.name(), why));
        }
        obstacle = why;
        isUnreported = isStandby;
        lookedNanos = host.nowNanos();
        drop(new Report(Outcome.NOT_STARTED, why, isStandby));
    }

    // ---- the end of a run ---------------------------------------------------------------------------------

    private void signalLoss(String why) {
        if (job.signalsLoss() && !isSignalled) {
            isSignalled = true;
            stuckAtNanos = host.nowNanos() + TTL_NANOS;
            interruption = new Report(Outcome.LOST, why, false);
            host.warn("the run of the job %s is told to stop: %s".formatted(job.name(), why));
            host.signal();
        }
    }

    private void answered(long token, Report report) {
        if (requested == token && isSignalled && report.outcome() == Outcome.LOST) {
            host.warn("""
                    the server has not answered the run of the job %1$s, which may still work; when it has \
                    ended, restart this pod or use "synodctl job stop %1$s --force\""""
                    .formatted(job.name()));
            return;
        }
        if (requested == token) {
            requested = 0;
        }
        if (phase != Phase.RUNNING && phase != Phase.SETTLING) {
            return; // without the lock, the outcome cannot be stored
        }
        switch (report.outcome()) {
            case NOT_STARTED -> refuse(report.error(), false);
            // The work may continue without its connection.
            case LOST -> interrupt(report.error(), isStopping());
            default -> drop(isSignalled && !host.isMarkedFinished() ? interruption : report);
        }
    }

    private void close(String why) {
        host.warn("the run of the job %s is interrupted: %s".formatted(job.name(), why));
        requested = 0;
        closeRequest.run();
    }

    private void interrupt(String why, boolean isGraceful) {
        if (phase == Phase.RUNNING) {
            close(why);
            interruption = new Report(Outcome.LOST, why, isGraceful);
            phase = Phase.SETTLING;
            untilNanos = host.nowNanos() + TTL_NANOS;
            advance();
        }
    }

    private void drop(Report report) {
        expect(Phase.CHECKING, Phase.WAITING, Phase.RUNNING, Phase.SETTLING);
        if (hasHold) {
            phase = Phase.DROPPING;
            hasOutcome = report.outcome() != Outcome.NOT_STARTED;
            untilNanos = host.nowNanos() + TTL_NANOS;
            host.drop(report);
        } else {
            idle(obstacle.isEmpty() ? 0 : SECOND_NANOS);
        }
    }
}
