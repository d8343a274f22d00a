package dev.synod.client;

import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_FAILED;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_LOST;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_NOT_STARTED;
import static dev.synod.coordination.v1.JobOutcome.JOB_OUTCOME_SUCCEEDED;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CloseSessionResponse;
import dev.synod.coordination.v1.ErrorReason;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.SessionServiceGrpc;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs against a sidecar that answers only {@code open} and {@code ping} by itself. */
final class JobTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration TTL = Duration.ofHours(1);

    private final BlockingQueue<HoldRequest> requests = new LinkedBlockingQueue<>();
    private final AtomicInteger pings = new AtomicInteger();
    private final AtomicInteger closedSessions = new AtomicInteger();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SkippingTime time = new SkippingTime();
    private final Server server;
    private final Coordination client;
    private final Job job;
    private HoldRequest.Drop lastDrop = HoldRequest.Drop.getDefaultInstance();
    private volatile boolean hasJobs = true;
    private @Nullable StreamObserver<HoldResponse> stream;

    JobTest() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Holds()).addService(new Sessions()).build().start();
        client = Coordination.builder().endpoint("127.0.0.1:" + server.getPort()).ttl(TTL).time(time)
                .callTimeout(PATIENCE).connectTimeout(PATIENCE).connectLazily();
        job = client.job("report", "@daily");
    }

    @AfterEach
    void stop() {
        threads.shutdownNow();
        synchronized (this) {
            if (stream != null) {
                cut();
            }
        }
        client.close();
        server.shutdownNow();
    }

    @Test
    void aFailedRunIsRecordedAndTheJobContinues() throws Exception {
        Future<ScheduledJob> starting = inThread(() -> job.start(run -> {
            if (run.attempt() == 1) {
                throw new IOException("a failure that the test expects");
            }
        }));
        confirm(hold(), JOB_OUTCOME_NOT_STARTED);
        ScheduledJob started = starting.get(1, MINUTES);

        confirm(grant(hold(), 1), JOB_OUTCOME_FAILED);
        assertThat(lastDrop.getError()).isEqualTo("java.io.IOException: a failure that the test expects");
        confirm(grant(hold(), 2), JOB_OUTCOME_SUCCEEDED);

        long waiting = hold();
        started.close();
        confirm(waiting, JOB_OUTCOME_NOT_STARTED);
    }

    /** Its run ends only after the JVM has begun to exit. */
    static final class Terminated {
        private Terminated() {}

        public static void main(String[] arguments) throws Exception {
            var exiting = new CountDownLatch(1);
            Runtime.getRuntime().addShutdownHook(new Thread(exiting::countDown));
            Coordination.builder().endpoint(arguments[0]).ttl(TTL).callTimeout(PATIENCE)
                    .connectTimeout(PATIENCE).connectLazily().job("report", "@daily").finishWithin(TTL)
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
                Terminated.class.getName(), "127.0.0.1:" + server.getPort())
                .redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try {
            confirm(hold(), JOB_OUTCOME_NOT_STARTED);
            long run = grant(hold(), 1);
            assertThat(process.inputReader().readLine()).isEqualTo("running");

            process.toHandle().destroy();

            confirm(run, JOB_OUTCOME_SUCCEEDED);
            assertThat(process.waitFor(1, MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void aRefusedScheduleFailsTheStart() throws Exception {
        Future<ScheduledJob> starting = inThread(() -> job.start(run -> {}));

        end(hold(), "ARGUMENT_INVALID", Status.Code.INVALID_ARGUMENT);

        assertThatThrownBy(() -> starting.get(1, MINUTES)).cause().isInstanceOfSatisfying(
                CoordinationException.class,
                error -> assertThat(error.reason()).isEqualTo(ErrorReason.ERROR_REASON_ARGUMENT_INVALID));
    }

    @Test
    void aSidecarWithoutJobsGetsNoHold() {
        hasJobs = false;

        assertThatThrownBy(() -> job.start(run -> {})).hasMessageContaining("upgrade it to 0.4.0");
        assertThatThrownBy(job::dueRun).hasMessageContaining("upgrade it to 0.4.0");
        assertThat(requests).isEmpty();
    }

    @Test
    void aSidecarWithoutJobControlGetsNoRetries() {
        assertThatThrownBy(job.retries(1)::awaitRun).hasMessageContaining("upgrade it to 0.5.0");
        assertThat(requests).isEmpty();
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
        confirm(id, JOB_OUTCOME_SUCCEEDED);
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
        confirm(hold(), JOB_OUTCOME_NOT_STARTED);
        long id = grant(hold(), 1);
        assertThat(begun.await(1, MINUTES)).isTrue();

        Future<?> closing = threads.submit(starting.get(1, MINUTES)::close);

        confirm(id, JOB_OUTCOME_LOST);
        assertThat(lastDrop.getGraceful()).isTrue();
        closing.get(1, MINUTES);
    }

    @Test
    void aRunThatIsNotDueIsNoError() throws Exception {
        Future<Boolean> ran = inThread(() -> job.runDue(run -> {}));

        end(hold(), "JOB_NOT_DUE", Status.Code.DEADLINE_EXCEEDED);

        assertThat(ran.get(1, MINUTES)).isFalse();
    }

    @Test
    void aGrantThatCrossesACloseIsNotStarted() throws Exception {
        Future<Run> waiting = inThread(job::awaitRun);
        long id = hold();

        Future<?> closing = threads.submit(client::close);
        expectDrop(id, JOB_OUTCOME_NOT_STARTED);
        grant(id, 1);

        assertThatThrownBy(() -> waiting.get(1, MINUTES)).hasMessageContaining("the client is closed");
        assertStillOpen(closing);
        end(id, "DROPPED", Status.Code.OK);
        closing.get(1, MINUTES);
        assertThat(closedSessions).hasValue(1);
    }

    @Test
    void aClosingClientWaitsUntilASuccessIsStored() throws Exception {
        var begun = new CountDownLatch(1);
        var finish = new CompletableFuture<Void>();
        Future<Boolean> ran = inThread(() -> job.runDue(run -> {
            begun.countDown();
            finish.join();
        }));
        long id = grant(hold(), 1);
        assertThat(begun.await(1, MINUTES)).isTrue();

        Future<?> closing = threads.submit(client::close);
        assertStillOpen(closing);
        finish.complete(null);
        expectDrop(id, JOB_OUTCOME_SUCCEEDED);

        assertStillOpen(closing);
        end(id, "DROPPED", Status.Code.OK);
        closing.get(1, MINUTES);
        assertThatThrownBy(() -> ran.get(1, MINUTES)).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void workThatIsInterruptedAtTheEndOfItsGuaranteeIsLost() throws Exception {
        Future<Boolean> ran = inThread(() -> job.runDue(run -> {
            time.sleepMachine(TTL.toNanos());
            new CountDownLatch(1).await();
        }));

        confirm(grant(hold(), 1), JOB_OUTCOME_LOST);

        assertThatThrownBy(() -> ran.get(1, MINUTES)).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void aBrokenStreamLosesItsRunAndItsSessionIsClosedAfterTheWork() throws Exception {
        Future<Run> first = inThread(job::awaitRun);
        grant(hold(), 1);
        Run run = first.get(1, MINUTES);
        assertThat(run.planned()).isEqualTo(Instant.ofEpochSecond(60));
        var lost = new CompletableFuture<Loss>();
        run.onLost(lost::complete);
        Future<Run> second = inThread(job::awaitRun);
        hold();

        cut();

        lost.get(1, MINUTES);
        assertThat(run.guaranteedFor()).isZero();
        long next = grant(hold(), 2);
        Run repeated = second.get(1, MINUTES);
        assertThat(closedSessions).hasValue(0);
        assertThat(run.end(Run.Outcome.SUCCEEDED)).isFalse();
        await().atMost(PATIENCE).until(() -> closedSessions.get() == 1);
        Future<Boolean> ending = inThread(() -> repeated.end(Run.Outcome.FAILED));
        confirm(next, JOB_OUTCOME_FAILED);
        assertThat(ending.get(1, MINUTES)).isTrue();
    }

    private <T> Future<T> inThread(Callable<T> call) {
        return threads.submit(call);
    }

    /** A client that closes its session sends no further ping. */
    private void assertStillOpen(Future<?> closing) {
        int before = pings.get();
        await().atMost(PATIENCE).until(() -> pings.get() > before + 1);
        assertThat(closing).isNotDone();
        assertThat(closedSessions).hasValue(0);
    }

    private HoldRequest next() throws InterruptedException {
        return Objects.requireNonNull(requests.poll(1, MINUTES), "the client sent nothing");
    }

    private long hold() throws InterruptedException {
        HoldRequest.Hold hold = next().getHold();
        assertThat(hold.getJob().getName()).isEqualTo("report");
        return hold.getId();
    }

    private long grant(long id, int attempt) {
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getGrantedBuilder().setId(id).setFencingToken(id).setAttempt(attempt).getPlannedBuilder()
                .setSeconds(60);
        send(response);
        return id;
    }

    private void expectDrop(long id, JobOutcome outcome) throws InterruptedException {
        HoldRequest.Drop drop = next().getDrop();
        assertThat(drop.getId()).isEqualTo(id);
        assertThat(drop.getOutcome()).isEqualTo(outcome);
        lastDrop = drop;
    }

    private void confirm(long id, JobOutcome outcome) throws InterruptedException {
        expectDrop(id, outcome);
        end(id, "DROPPED", Status.Code.OK);
    }

    private void end(long id, String reason, Status.Code code) {
        HoldResponse.Builder response = HoldResponse.newBuilder();
        response.getEndedBuilder().setId(id).setReason(reason).setCode(code.name());
        send(response);
    }

    private synchronized void send(HoldResponse.Builder response) {
        if (stream != null) {
            stream.onNext(response.build());
        }
    }

    private synchronized void cut() {
        Objects.requireNonNull(stream).onError(Status.UNAVAILABLE.asRuntimeException());
        stream = null;
    }

    private final class Holds extends HoldServiceGrpc.HoldServiceImplBase {
        @Override
        public StreamObserver<HoldRequest> hold(StreamObserver<HoldResponse> responses) {
            synchronized (JobTest.this) {
                stream = responses;
                send(HoldResponse.newBuilder()); // sends the headers, as a sidecar does at once
            }
            return new StreamObserver<>() {
                @Override
                public void onNext(HoldRequest request) {
                    HoldResponse.Builder response = HoldResponse.newBuilder();
                    if (request.hasOpen()) {
                        response.getOpenedBuilder().setSessionId(1).setJobs(hasJobs);
                        send(response);
                    } else if (request.hasPing()) {
                        response.getPongBuilder().setSequence(request.getPing().getSequence())
                                .setGuaranteedFor(Times.proto(TTL.toNanos()));
                        send(response);
                        pings.incrementAndGet();
                    } else {
                        requests.add(request);
                    }
                }

                @Override
                public void onError(Throwable cancelled) {
                    synchronized (JobTest.this) {
                        if (responses.equals(stream)) {
                            stream = null;
                        }
                    }
                }

                @Override
                public void onCompleted() {}
            };
        }
    }

    private final class Sessions extends SessionServiceGrpc.SessionServiceImplBase {
        @Override
        public void closeSession(CloseSessionRequest request, StreamObserver<CloseSessionResponse> out) {
            closedSessions.incrementAndGet();
            ScriptedSidecar.answer(out, CloseSessionResponse.getDefaultInstance());
        }
    }
}
