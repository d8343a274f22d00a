package dev.synod.client;

import static dev.synod.client.ScriptedHolds.PATIENCE;
import static dev.synod.client.ScriptedHolds.TTL;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_FAILED;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_LOST;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_NOT_STARTED;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_SUCCEEDED;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import io.grpc.Status;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs against a sidecar that answers only {@code open} and {@code ping} by itself. */
final class JobTest {
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ScriptedHolds sidecar = new ScriptedHolds();
    private final Coordination client = sidecar.client;
    private final Job job = client.job("report", "@daily").finishWithin(Duration.ZERO);

    JobTest() throws IOException {}

    @AfterEach
    void stop() {
        threads.shutdownNow();
        sidecar.close();
    }

    @Test
    void aFailedRunIsRecordedAndTheJobContinues() throws Exception {
        Future<ScheduledJob> starting = inThread(() -> job.start(run -> {
            if (run.attempt() == 1) {
                throw new IOException("a failure that the test expects");
            }
        }));
        sidecar.confirm(hold(), JOB_OUTCOME_NOT_STARTED);
        ScheduledJob started = starting.get(1, MINUTES);

        sidecar.confirm(grant(hold(), 1), JOB_OUTCOME_FAILED);
        assertThat(sidecar.lastDrop.getError())
                .isEqualTo("java.io.IOException: a failure that the test expects");
        sidecar.confirm(grant(hold(), 2), JOB_OUTCOME_SUCCEEDED);

        long waiting = hold();
        started.close();
        sidecar.confirm(waiting, JOB_OUTCOME_NOT_STARTED);
    }

    /** Its run ends only after the JVM has begun to exit. */
    static final class Terminated {
        private Terminated() {}

        public static void main(String[] arguments) throws Exception {
            var exiting = new CountDownLatch(1);
            Runtime.getRuntime().addShutdownHook(new Thread(exiting::countDown));
            Coordination.builder().endpoint(arguments[0]).ttl(TTL).callTimeout(PATIENCE)
                    .connectTimeout(PATIENCE).connectLazily().job("report", "@daily")
                    .start(run -> {
                        System.out.println("running");
                        exiting.await();
                    });
        }
    }

    @Test
    @Tag("slow")
    void aRunFinishesAfterSigterm() throws Exception {
        Process process = new ProcessBuilder(ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"),
                Terminated.class.getName(), sidecar.endpoint())
                .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try {
            sidecar.confirm(hold(), JOB_OUTCOME_NOT_STARTED);
            long run = grant(hold(), 1);
            assertThat(process.inputReader().readLine()).isEqualTo("running");

            process.toHandle().destroy();

            sidecar.confirm(run, JOB_OUTCOME_SUCCEEDED);
            assertThat(process.waitFor(1, MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aRefusedScheduleFailsTheStart() throws Exception {
        Future<ScheduledJob> starting = inThread(() -> job.start(run -> {}));

        sidecar.end(hold(), "ARGUMENT_INVALID", Status.Code.INVALID_ARGUMENT);

        assertThatThrownBy(() -> starting.get(1, MINUTES)).cause().isInstanceOfSatisfying(
                CoordinationException.class,
                error -> assertThat(error.reason()).isEqualTo(ErrorReason.ERROR_REASON_ARGUMENT_INVALID));
    }

    @Test
    void aClosingClientLetsARunFinish() throws Exception {
        Future<Run> waiting = inThread(job.finishWithin(PATIENCE.multipliedBy(3))::awaitRun);
        long id = grant(hold(), 1);
        Run run = waiting.get(1, MINUTES);

        // The pool could use the thread of the run, for which a close does not wait.
        var closing = new FutureTask<>(client::close, true);
        new Thread(closing).start();

        assertStillOpen(closing);
        assertThat(run.isHeld()).isTrue();
        assertThatThrownBy(job::awaitRun).hasMessageContaining("the client is closed");
        Future<Boolean> ending = inThread(() -> run.end(Run.Outcome.SUCCEEDED));
        sidecar.confirm(id, JOB_OUTCOME_SUCCEEDED);
        assertThat(ending.get(1, MINUTES)).isTrue();
        closing.get(1, MINUTES);
    }

    @Test
    void aTaskThatDoesNotFinishInTimeIsInterruptedGracefully() throws Exception {
        var begun = new CountDownLatch(1);
        Future<ScheduledJob> starting = inThread(() -> job.finishWithin(Duration.ofMillis(50)).start(run -> {
            begun.countDown();
            new CountDownLatch(1).await();
        }));
        sidecar.confirm(hold(), JOB_OUTCOME_NOT_STARTED);
        long id = grant(hold(), 1);
        assertThat(begun.await(1, MINUTES)).isTrue();

        Future<?> closing = threads.submit(starting.get(1, MINUTES)::close);

        sidecar.confirm(id, JOB_OUTCOME_LOST);
        assertThat(sidecar.lastDrop.getGraceful()).isTrue();
        closing.get(1, MINUTES);
    }

    @Test
    void aRunThatIsNotDueIsNoError() throws Exception {
        Future<Boolean> ran = inThread(() -> job.runDue(run -> {}));

        sidecar.end(hold(), "JOB_NOT_DUE", Status.Code.DEADLINE_EXCEEDED);

        assertThat(ran.get(1, MINUTES)).isFalse();
    }

    @Test
    void aGrantThatCrossesACloseIsNotStarted() throws Exception {
        Future<Run> waiting = inThread(job::awaitRun);
        long id = hold();

        Future<?> closing = threads.submit(client::close);
        sidecar.expectDrop(id, JOB_OUTCOME_NOT_STARTED);
        grant(id, 1);

        assertThatThrownBy(() -> waiting.get(1, MINUTES)).hasMessageContaining("the client is closed");
        assertStillOpen(closing);
        sidecar.end(id, "DROPPED", Status.Code.OK);
        closing.get(1, MINUTES);
        assertThat(sidecar.closedSessions).hasValue(1);
    }

    @Test
    void aClosingClientWaitsUntilASuccessIsStored() throws Exception {
        var begun = new CountDownLatch(1);
        var finish = new CompletableFuture<Void>();
        Future<Boolean> ran = inThread(() -> job.runDue(run -> {
            begun.countDown();
            finish.join();
            run.markFinished();
        }));
        long id = grant(hold(), 1);
        assertThat(begun.await(1, MINUTES)).isTrue();

        Future<?> closing = threads.submit(client::close);
        assertStillOpen(closing);
        finish.complete(null);
        sidecar.expectDrop(id, JOB_OUTCOME_SUCCEEDED);

        assertStillOpen(closing);
        sidecar.end(id, "DROPPED", Status.Code.OK);
        closing.get(1, MINUTES);
        assertThat(ran.get(1, MINUTES)).isTrue();
    }

    @Test
    void aTaskThatReturnsAfterItsSignalIsLost() throws Exception {
        var begun = new CountDownLatch(1);
        Future<Boolean> ran = inThread(() -> job.runDue(run -> {
            var signal = new CompletableFuture<Loss>();
            run.onLost(signal::complete);
            begun.countDown();
            signal.join();
        }));
        long id = grant(hold(), 1);
        assertThat(begun.await(1, MINUTES)).isTrue();

        sidecar.send(stopOf(id));

        sidecar.confirm(id, JOB_OUTCOME_LOST);
        assertThatThrownBy(() -> ran.get(1, MINUTES)).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aRunThatIgnoresItsStopIsReportedAndOutlastsTheCloseOfItsClient() throws Exception {
        try (var brief = new ScriptedHolds(Duration.ofSeconds(1))) {
            Future<Run> waiting =
                    inThread(brief.client.job("report", "@daily").finishWithin(Duration.ZERO)::awaitRun);
            long id = brief.next().getHold().getId();
            brief.grant(HoldResponse.Granted.newBuilder().setId(id));
            Run run = waiting.get(1, MINUTES);

            brief.send(stopOf(id));

            assertThat(brief.stuck.take().getFences(0).getFencingToken()).isEqualTo(id);
            brief.client.close();
            assertThat(run.stoppingFor()).isPositive();
            assertThat(brief.requests).isEmpty();
            assertThat(brief.closedSessions).hasValue(0);
            Future<Boolean> ending = inThread(() -> run.end(Run.Outcome.SUCCEEDED));
            brief.confirm(id, JOB_OUTCOME_LOST);
            assertThat(ending.get(1, MINUTES)).isTrue();
            await().atMost(PATIENCE).until(() -> brief.closedSessions.get() == 1);
        }
    }

    @Test
    void noFurtherRunStartsBesideOneThatWasStoppedByForce() throws Exception {
        Future<Run> first = inThread(job::awaitRun);
        long id = grant(hold(), 1);
        Run run = first.get(1, MINUTES);
        Future<Run> second = inThread(job::awaitRun);
        long waiting = hold();

        sidecar.end(id, "BROKEN", Status.Code.ABORTED);

        sidecar.confirm(grant(waiting, 1), JOB_OUTCOME_NOT_STARTED);
        assertThat(job.dueRun()).isEmpty();
        assertThat(sidecar.requests).isEmpty();
        run.end(Run.Outcome.LOST);
        grant(hold(), 2);
        assertThat(second.get(1, MINUTES).attempt()).isEqualTo(2);
    }

    @Test
    void theDefaultTimeToFinishComesFromThePod() {
        assertThat(Job.defaultFinish(null)).hasSeconds(25);
        assertThat(Job.defaultFinish("0")).isZero();
        assertThat(Job.defaultFinish("595")).hasSeconds(595);
        for (String malformed : List.of("-1", "1.5", "10s", " 5", "86401")) {
            assertThatThrownBy(() -> Job.defaultFinish(malformed))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("SYNOD_FINISH_SECONDS");
        }
    }

    @Test
    void workThatIsInterruptedAtTheEndOfItsGuaranteeIsLost() throws Exception {
        Future<Boolean> ran = inThread(() -> job.runDue(run -> {
            sidecar.time.sleepMachine(TTL.toNanos());
            new CountDownLatch(1).await();
        }));

        sidecar.confirm(grant(hold(), 1), JOB_OUTCOME_LOST);

        assertThatThrownBy(() -> ran.get(1, MINUTES)).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aBrokenStreamLosesItsRunAndItsSessionIsResumedUntilTheWorkHasEnded() throws Exception {
        Future<Run> first = inThread(job::awaitRun);
        long id = grant(hold(), 1);
        Run run = first.get(1, MINUTES);
        assertThat(run.planned()).isEqualTo(Instant.ofEpochSecond(60));
        var lost = new CompletableFuture<Loss>();
        run.onLost(lost::complete);
        Future<Run> other = inThread(client.job("other", "@daily")::awaitRun);
        sidecar.next();
        sidecar.resumeRefusal = Status.UNAVAILABLE.asRuntimeException();

        sidecar.cut();

        lost.get(1, MINUTES);
        assertThat(run.guaranteedFor()).isZero();
        long next = grant(sidecar.next().getHold().getId(), 1);
        Run continued = other.get(1, MINUTES);
        HoldRequest.Open resume = sidecar.resumes.take();
        assertThat(resume.getResume().getSecret().toStringUtf8()).isEqualTo("secret");
        assertThat(resume.getSocket().getWitnessPort()).isPositive();
        sidecar.resumes.take(); // it tries again
        sidecar.resumeRefusal = null;
        await().atMost(PATIENCE).untilAsserted(() -> assertThat(sidecar.keptTokens).containsExactly(id));
        assertThat(sidecar.closedSessions).hasValue(0);
        assertThat(run.end(Run.Outcome.SUCCEEDED)).isFalse();
        await().atMost(PATIENCE).until(() -> sidecar.closedSessions.get() == 1);
        Future<Boolean> ending = inThread(() -> continued.end(Run.Outcome.FAILED));
        sidecar.confirm(next, JOB_OUTCOME_FAILED);
        assertThat(ending.get(1, MINUTES)).isTrue();
    }

    @Test
    void aRunHasNoTimeToStopWhenItsResumedSessionHasEnded() throws Exception {
        Future<Run> waiting = inThread(job::awaitRun);
        grant(hold(), 1);
        Run run = waiting.get(1, MINUTES);
        sidecar.resumeRefusal = ScriptedHolds.expired();

        sidecar.cut();

        await().atMost(PATIENCE).until(() -> !run.isHeld() && run.stoppingFor().isZero());
        assertThat(sidecar.resumes).hasSize(1);
    }

    private static HoldResponse.Builder stopOf(long id) {
        return HoldResponse.newBuilder()
                .setStop(HoldResponse.Stop.newBuilder().setId(id).setReason("STOPPED"));
    }

    private <T> Future<T> inThread(Callable<T> call) {
        return threads.submit(call);
    }

    /** A client that closes its session sends no further ping. */
    private void assertStillOpen(Future<?> closing) {
        int before = sidecar.pings.get();
        await().atMost(PATIENCE).until(() -> sidecar.pings.get() > before + 1);
        assertThat(closing).isNotDone();
        assertThat(sidecar.closedSessions).hasValue(0);
    }

    private long hold() throws InterruptedException {
        HoldRequest.Hold hold = sidecar.next().getHold();
        assertThat(hold.getJob().getName()).isEqualTo("report");
        return hold.getId();
    }

    private long grant(long id, int attempt) {
        HoldResponse.Granted.Builder grant = HoldResponse.Granted.newBuilder().setId(id).setAttempt(attempt);
        grant.getPlannedBuilder().setSeconds(60);
        sidecar.grant(grant);
        return id;
    }
}
