package dev.synod.job;

import static dev.synod.job.Replicas.SECOND_NANOS;
import static dev.synod.job.Run.Outcome.LOST;
import static dev.synod.job.Run.Outcome.NOT_STARTED;
import static dev.synod.job.Run.Outcome.STOPPED;
import static dev.synod.job.Run.Outcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.job.JobRecord.State;
import dev.synod.job.Replicas.Replica;
import dev.synod.job.RunnerHost.Role;
import dev.synod.job.RunnerHost.Stage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pod with an HTTP job, whose holds are real claims. */
final class HttpRunnerTest {
    private static final long HOUR = 3_600;

    private final Replicas job = new Replicas();

    private final class Pod implements RunnerHost {
        private final HttpRunner runner;
        private final Replica replica;
        private final ArrayDeque<Runnable> answers = new ArrayDeque<>();
        /** The open requests. */
        private final List<Consumer<Report>> requests = new ArrayList<>();
        private Stage stage = Stage.SERVING;
        private Role role = Role.LEADER;
        private String problem = "";
        private boolean hasSlowChecks;
        private Runnable endCheck = () -> {};
        private long guaranteedNanos = HttpRunner.TTL_NANOS;
        private boolean isCutOff;
        private boolean isRetired;
        private boolean isSignalled;
        private boolean isMarkedFinished;
        private int stuckReports;
        private int grants;
        private int endings;

        Pod(String settings) throws InvalidJobException {
            HttpJob parsed = HttpJob.parseAll("report port=80 path=/ " + settings, Map.of()).getFirst();
            this.runner = new HttpRunner(parsed, this);
            this.replica = job.add(parsed.settings());
        }

        void pass(long seconds) {
            for (long i = 0; i < seconds; i++) {
                job.tick();
                runner.tick();
                settle();
            }
        }

        private void settle() {
            for (job.settle(); deliver(); job.settle()) {
                // until nothing is under way
            }
        }

        private boolean deliver() {
            if (grants < job.starts.size()) {
                runner.granted(job.starts.get(grants++).token());
            } else if (endings < replica.endings.size()) {
                boolean isDropped = replica.endings.get(endings++) instanceof JobOwner.Ending.Dropped;
                runner.holdEnded(isDropped ? "DROPPED" : "CLAIM_LOST", "");
            } else if (!answers.isEmpty()) {
                answers.remove().run();
            } else {
                return false;
            }
            return true;
        }

        void answer() {
            requests.removeFirst().accept(Report.of(SUCCEEDED));
            settle();
        }

        @Override
        public String identity() {
            return replica.identity;
        }

        @Override
        public long nowNanos() {
            return job.now * SECOND_NANOS;
        }

        @Override
        public long nowSeconds() {
            return job.now;
        }

        @Override
        public long guaranteedNanos() {
            return guaranteedNanos;
        }

        @Override
        public Stage stage() {
            return stage;
        }

        @Override
        public void hold() {
            replica.hold();
        }

        @Override
        public void drop(Report report) {
            if (!isCutOff) {
                replica.claim().drop(report);
            }
        }

        @Override
        public void retire() {
            isRetired = true;
        }

        @Override
        public void read(Consumer<JobRecord> found) {
            answers.add(() -> found
                    .accept(Objects.requireNonNullElse(JobRecord.parse(job.value.text()), JobRecord.NONE)));
        }

        @Override
        public void role(Consumer<Role> found) {
            answers.add(() -> found.accept(role));
        }

        @Override
        public void check(Consumer<String> checked) {
            endCheck = () -> answers.add(() -> checked.accept(problem));
            if (!hasSlowChecks) {
                endCheck.run();
            }
        }

        @Override
        public Runnable send(Consumer<Report> answered) {
            requests.add(answered);
            return () -> requests.remove(answered);
        }

        @Override
        public void signal() {
            isSignalled = true;
        }

        @Override
        public boolean isMarkedFinished() {
            return isMarkedFinished;
        }

        @Override
        public void reportStuck(long token) {
            stuckReports++;
        }

        @Override
        public void warn(String message) {
            // the tests look at the record
        }
    }

    private Pod running(String settings) throws InvalidJobException {
        Pod pod = new Pod("schedule='@every 1m' " + settings);
        pod.pass(60);
        assertThat(pod.requests).hasSize(1);
        return pod;
    }

    private boolean isPruned() {
        return job.record().isIdle(5, job.now, job.isLocked());
    }

    @ParameterizedTest
    @CsvSource({"@every 5s, LEADER", "@hourly, LEADER", "@hourly, STANDBY", "0 1 1 * *, LEADER"})
    void aJobWhosePodRefusesItIsNotPrunedAndKeepsItsAlert(String schedule, Role role)
            throws InvalidJobException {
        Pod pod = new Pod("replica=leader schedule='%s'".formatted(schedule));
        pod.role = role;
        pod.problem = "not ready";
        pod.pass(HOUR + 2 * JobRecord.OVERDUE_SECONDS);

        for (int minutes = 0; minutes < 6 * 60; minutes++) {
            pod.pass(60);
            assertThat(isPruned()).isFalse();
            assertThat(job.record().state(job.now)).isIn(State.OVERDUE, State.MISSED);
        }
        assertThat(pod.requests).isEmpty();
        assertThat(job.starts).hasSizeLessThan(10);
    }

    @Test
    void aRenewedRefusalLeavesAFrequentJobOverdue() throws InvalidJobException {
        Pod pod = new Pod("schedule='@every 5s'");
        pod.problem = "not ready";
        pod.pass(2 * JobRecord.OVERDUE_SECONDS);

        while (job.record().runs().isEmpty()) {
            pod.pass(1);
        }

        assertThat(job.record().state(job.now)).isEqualTo(State.OVERDUE);
    }

    @Test
    void aRefusedJobCanBePrunedWhenItsPodHasBeenGoneForTwoHours() throws InvalidJobException {
        Pod pod = new Pod("schedule='@every 1m'");
        pod.problem = "not ready";
        pod.pass(60);

        job.pass(2 * HOUR);
        assertThat(isPruned()).isFalse();
        job.pass(1);
        assertThat(isPruned()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"LEADER", "STANDBY"})
    void aPodThatRefusesCreatesItsDeletedJobAgain(Role role) throws InvalidJobException {
        Pod pod = new Pod("replica=leader schedule='@every 1m'");
        pod.role = role;
        pod.problem = "not ready";
        pod.pass(90);

        job.delete();
        pod.pass(2 * 60);

        assertThat(job.record().problem(job.now)).contains("not ready");
    }

    /** Another pod refuses the next run, and this one does nothing meanwhile. */
    private void refuseBeside(Pod pod, boolean isStandby) {
        Replica other = job.add(pod.replica.settings).hold();
        job.pass(60);
        other.claim().drop(new Report(NOT_STARTED, "another reason", isStandby));
        job.settle();
        pod.grants = job.starts.size();
        assertThat(job.record().refusal().text()).endsWith("another reason");
    }

    private void assertThatItAsksNoMore(Pod pod) {
        int starts = job.starts.size();
        pod.pass(10 * 60);
        assertThat(job.starts).hasSize(starts);
    }

    /** Returns a leader that is not ready, and has a run whose check has not ended. */
    private Pod checkingAfterAStandby() throws InvalidJobException {
        Pod pod = new Pod("replica=leader schedule='@every 1m'");
        refuseBeside(pod, true);
        pod.problem = "not ready";
        pod.hasSlowChecks = true;
        pod.pass(1);
        pod.hasSlowChecks = false;
        assertThat(job.record().isRunning()).isTrue();
        return pod;
    }

    @Test
    void theReasonOfALeaderIsStoredAtOnceIfItsRunIsStoppedDuringTheCheck() throws InvalidJobException {
        Pod pod = checkingAfterAStandby();

        job.control(Control.STOP);
        pod.endCheck.run();
        pod.pass(1);

        assertThat(job.outcomes()).containsExactly(STOPPED);
        assertThat(job.record().refusal().text()).endsWith("not ready");
    }

    @Test
    void aLeaderRepeatsItsReasonIfItsLockIsLostDuringTheCheck() throws InvalidJobException {
        Pod pod = checkingAfterAStandby();

        job.breakLock();
        pod.endCheck.run();
        pod.pass(2 * 60);

        assertThat(job.record().refusal().text()).endsWith("not ready");
        assertThatItAsksNoMore(pod);
    }

    @ParameterizedTest
    @CsvSource({"replica=leader, true, not ready", "'', false, another reason"})
    void onlyALeaderReplacesTheReasonOfAPodThatCameFirstAfterADeletion(String settings, boolean isStandby,
            String reason) throws InvalidJobException {
        Pod pod = new Pod("schedule='@every 1m' " + settings);
        pod.problem = "not ready";
        pod.pass(60);

        job.delete();
        refuseBeside(pod, isStandby);
        pod.pass(2 * 60);

        assertThat(job.record().refusal().text()).endsWith(reason);
        assertThatItAsksNoMore(pod);
    }

    @Test
    void aRunStartsWhenTheCheckPassesAgain() throws InvalidJobException {
        Pod pod = new Pod("schedule='@every 1m'");
        pod.problem = "not ready";
        pod.pass(70);

        pod.problem = "";
        pod.pass(2);
        pod.answer();

        assertThat(job.outcomes()).containsExactly(SUCCEEDED);
        assertThat(job.record().refusal().exists()).isFalse();
    }

    @Test
    void byDefaultARunKeepsItsLockAfterAStopAndItsTimeLimit() throws InvalidJobException {
        Pod pod = running("time-limit=5s");

        job.control(Control.STOP);
        pod.pass(5 * 60);

        assertThat(pod.requests).hasSize(1);
        assertThat(job.starts).hasSize(1);
        assertThat(job.isLocked()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"'', false, true, LOST", "'', true, true, SUCCEEDED", "signal=none, false, false, SUCCEEDED"})
    void anAnswerAfterTheSignalIsASuccessOnlyIfItSaysSo(String settings, boolean isMarked,
            boolean isSignalled, Run.Outcome outcome) throws InvalidJobException {
        Pod pod = running(settings);
        pod.guaranteedNanos = 0;
        pod.pass(1);
        assertThat(pod.isSignalled).isEqualTo(isSignalled);

        pod.isMarkedFinished = isMarked;
        pod.answer();

        assertThat(job.outcomes()).containsExactly(outcome);
    }

    @Test
    void aRunWithoutItsRightGetsItsSignalAndKeepsItsLockUntilTheAnswer() throws InvalidJobException {
        Pod pod = running("");

        pod.runner.revoked("no right");
        pod.pass(30);
        assertThat(pod.isSignalled).isTrue();
        assertThat(job.isLocked()).isTrue();

        pod.answer();
        assertThat(job.outcomes()).containsExactly(LOST);
    }

    @Test
    void aServerThatClosesTheConnectionAtTheSignalMayStillWork() throws InvalidJobException {
        Pod pod = running("");
        pod.guaranteedNanos = 0;
        pod.pass(1);
        pod.guaranteedNanos = HttpRunner.TTL_NANOS;

        pod.requests.removeFirst().accept(Report.of(LOST));
        pod.pass(5 * 60);
        assertThat(job.starts).hasSize(1);
        assertThat(job.record().state(job.now)).isEqualTo(State.OVERDUE);
        assertThat(pod.stuckReports).isEqualTo(5);

        job.control(Control.FORCE_STOP);
        job.breakLock();
        pod.pass(60);
        assertThat(pod.requests).hasSize(1);
    }

    @Test
    void withoutItsGuaranteeARunIsClosedAndKeepsItsLockForOneTtl() throws InvalidJobException {
        Pod pod = running("signal=close");

        pod.guaranteedNanos = 0;
        pod.pass(HttpRunner.TTL_NANOS / SECOND_NANOS);
        assertThat(pod.requests).isEmpty();
        assertThat(job.isLocked()).isTrue();

        pod.pass(1);
        assertThat(job.outcomes()).containsExactly(LOST);
    }

    @Test
    void withoutASignalALostRunBlocksItsPodUntilTheAnswer() throws InvalidJobException {
        Pod pod = running("signal=none");

        job.breakLock();
        pod.pass(70);
        assertThat(pod.requests).hasSize(1);
        assertThat(job.record().refusal().text()).contains("has not answered a lost run");

        pod.answer();
        pod.pass(4); // it leaves the next run to other replicas for 2 s
        assertThat(pod.requests).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"close, FINISHING, 1", "close, OUT_OF_TIME, 0", "loss, OUT_OF_TIME, 1", "loss, ENDING, 1"})
    void aStoppingPodClosesItsRequestOnlyIfItsHandlerThenStops(String signal, Stage stage, int open)
            throws InvalidJobException {
        Pod pod = running("signal=" + signal);

        pod.stage = stage;
        pod.pass(1);

        assertThat(pod.requests).hasSize(open);
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void inAnOutageAStoppingPodWaitsOnlyToStoreAnOutcome(boolean hasOutcome, boolean isRetired)
            throws InvalidJobException {
        Pod pod = running("");
        pod.isCutOff = hasOutcome;
        pod.answer();
        pod.pass(5);

        pod.isCutOff = true;
        pod.stage = Stage.ENDING;
        pod.pass(15);

        assertThat(pod.isRetired).isEqualTo(isRetired);
    }

    @Test
    void aStoppingPodStoresItsOutcomeAndTakesNoFurtherRun() throws InvalidJobException {
        Pod pod = running("");

        pod.stage = Stage.FINISHING;
        pod.answer();
        pod.pass(120);

        assertThat(job.outcomes()).containsExactly(SUCCEEDED);
        assertThat(pod.isRetired).isTrue();
    }
}
