package dev.synod.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.ControlJobRequest;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.JobAction;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobRun;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.node.loop.ThreadPause;
import dev.synod.node.settings.Setting;
import dev.synod.node.settings.Settings;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An agent runs a job as requests to the application, which the test plays with a plain socket. */
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class PodJobsTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";

    @TempDir Path folder;

    @SuppressWarnings("NullAway.Init") // each test starts them
    private WholeMember member;
    @SuppressWarnings("NullAway.Init") private AgentNode agent;
    @SuppressWarnings("NullAway.Init") private ServerSocket application;
    private String host = "127.0.0.1";

    /** A request whose head has been read. */
    private record Request(Socket socket, List<String> head) {
        void answer(String response) throws IOException {
            try (socket) {
                socket.getOutputStream().write(response.getBytes(UTF_8));
            }
        }
    }

    private void start(String settings) throws Exception {
        start(settings, Map.of());
    }

    private void start(String settings, Map<Setting, String> more) throws Exception {
        member = new WholeMember(folder);
        application = new ServerSocket(0, 0, InetAddress.ofLiteral(host));
        application.setSoTimeout((int) Cluster.PATIENCE.toMillis());
        Map<Setting, String> all = new HashMap<>(more);
        all.put(Setting.LISTEN_FINISH, "127.0.0.1:0");
        all.put(Setting.JOBS, "report schedule='@every 8784h' path=/run check=/up port=PORT " + settings);
        all.replaceAll((_, value) -> value.replace("PORT", Integer.toString(application.getLocalPort())));
        agent = member.agent(all);
        await().atMost(Cluster.PATIENCE).until(() -> !jobs().isEmpty());
        control(JobAction.JOB_ACTION_TRIGGER);
    }

    @AfterEach
    void stop() throws IOException {
        agent.close();
        member.close();
        application.close();
    }

    private List<Job> jobs() {
        return JobServiceGrpc.newBlockingStub(member.channel).listJobs(ListJobsRequest.getDefaultInstance())
                .getJobsList();
    }

    private void control(JobAction action) {
        JobServiceGrpc.newBlockingStub(member.channel)
                .controlJob(ControlJobRequest.newBuilder().setName("report").setAction(action).build());
    }

    private JobRun awaitOutcome(JobOutcome outcome) {
        return await().atMost(Cluster.PATIENCE).until(() -> jobs().getFirst().getRunsList(),
                runs -> !runs.isEmpty() && runs.getFirst().getOutcome() == outcome).getFirst();
    }

    private void awaitProblem(String text) {
        await().atMost(Cluster.PATIENCE)
                .untilAsserted(() -> assertThat(jobs().getFirst().getProblem()).contains(text));
    }

    private Socket hook(String path) throws IOException {
        return Kubelet.send(agent.ports().port(Setting.LISTEN_FINISH), "GET " + path);
    }

    private Request next() throws IOException {
        Socket socket = application.accept();
        var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        return new Request(socket, in.lines().takeWhile(line -> !line.isEmpty()).toList());
    }

    /** Passes the checks until a run comes. */
    private Request nextRun() throws IOException {
        Request request = next();
        for (; request.head.getFirst().startsWith("GET /up "); request = next()) {
            request.answer(OK);
        }
        return request;
    }

    private void resign() {
        assertThat(Kubelet.resign(agent)).isTrue();
    }

    @Test
    void aRunWaitsUntilTheApplicationIsReadyAndIsRetriedAfterAnError() throws Exception {
        start("retries=1");
        for (int i = 0; i < 2; i++) {
            Request check = next();
            assertThat(check.head.getFirst()).isEqualTo("GET /up HTTP/1.1");
            check.answer("HTTP/1.1 503 Starting\r\n\r\n");
        }

        Request first = nextRun();
        first.answer("HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 500 Oops\r\n\r\nno paper\nat line 2");
        Request second = nextRun();
        JobRun failed = jobs().getFirst().getRuns(1);
        second.answer(OK);

        assertThat(first.socket.getInetAddress().getHostAddress()).isEqualTo("127.0.0.1");
        assertThat(first.head).startsWith("POST /run HTTP/1.1").contains("Synod-Attempt: 1",
                "Synod-Fencing-Token: " + failed.getFencingToken(),
                "Synod-Planned-Time: " + Instant.ofEpochSecond(failed.getPlanned().getSeconds()));
        assertThat(failed.getError()).isEqualTo("HTTP status 500: no paper");
        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED).getAttempt()).isEqualTo(2);
    }

    @Test
    void workThatIsOnlyAcceptedHasNotSucceeded() throws Exception {
        start("");

        nextRun().answer("HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n");

        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_LOST).getError()).contains("only when it is done");
    }

    @Test
    void aStopClosesTheConnectionOfAJobThatAsksForIt() throws Exception {
        start("signal=close");
        Request run = nextRun();

        control(JobAction.JOB_ACTION_STOP);

        assertThat(run.socket.getInputStream().read()).isEqualTo(-1);
        agent.drain();
        awaitOutcome(JobOutcome.JOB_OUTCOME_STOPPED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Content-Length: 9\r\n\r\npart", "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n"})
    void aResponseThatBreaksOffIsALostRun(String rest) throws Exception {
        start("");

        nextRun().answer("HTTP/1.1 200 OK\r\n" + rest);

        agent.drain();
        awaitOutcome(JobOutcome.JOB_OUTCOME_LOST);
    }

    @Test
    void aPodThatStopsFinishesItsRunBeforeItsHookReturnsAndTakesNoOther() throws Exception {
        start("finish-within=5m");
        Request run = nextRun();
        try (Socket hook = hook("/synod/finish/1")) {
            resign();
            control(JobAction.JOB_ACTION_TRIGGER);
            assertThat(hook.getInputStream().available()).isZero();

            run.answer(OK);

            assertThat(new String(hook.getInputStream().readAllBytes(), UTF_8)).startsWith("HTTP/1.1 204");
        }
        agent.drain();
        awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED);
        assertThat(jobs().getFirst().hasTrigger()).isTrue();
    }

    @Test
    void aRunThatDoesNotFinishInTimeIsInterruptedAndUsesUpNoAttempt() throws Exception {
        start("signal=close finish-within=1s attempts=2");
        Request run = nextRun();

        resign();

        assertThat(run.socket.getInputStream().read()).isEqualTo(-1);
        agent.drain();
        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_LOST).getError()).contains("asked to stop");
    }

    @Test
    void theHookOfASingleContainerDoesNotWaitForARun() throws Exception {
        start("finish-within=1h");
        Request run = nextRun();

        try (Socket sleeping = hook("/synod/finish/999"); Socket hook = hook("/synod/finish")) {
            assertThat(Kubelet.answer(hook)).startsWith("HTTP/1.1 204");
            assertThat(sleeping.getInputStream().available()).isZero();
        }

        run.answer(OK);
        awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED);
    }

    @Test
    void byDefaultALateAnswerIsASuccessAndOnlyAForcedStopGivesUp() throws Exception {
        start("time-limit=1s retries=2");
        Request late = nextRun();
        control(JobAction.JOB_ACTION_STOP);
        awaitProblem("time limit of 1 s");

        late.answer("HTTP/1.1 200 OK\nContent-Type: text/plain\n\ndone"); // as from a CGI script
        awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED);
        control(JobAction.JOB_ACTION_TRIGGER);
        Request hung = nextRun();
        control(JobAction.JOB_ACTION_FORCE_STOP);

        assertThat(hung.socket.getInputStream().read()).isEqualTo(-1);
        agent.drain();
        awaitOutcome(JobOutcome.JOB_OUTCOME_STOPPED);
    }

    @Test
    void aRunWithoutASignalAndItsOutcomeOutlastAnOutage() throws Exception {
        start("signal=none attempts=2");
        Request run = nextRun();

        try (HoldLines other = new HoldLines(agent.ports().ofHttp()).open("other", "14s", true)) {
            ThreadPause outage = member.standStill();
            try {
                // This stream has a longer TTL, so it gives up later than that of the job would.
                await().atMost(Cluster.PATIENCE.multipliedBy(2)).until(() -> {
                    other.send("{'ping':{'sequence':1}}");
                    return other.next().has("error");
                });
            } finally {
                outage.end();
            }
        }
        run.answer(OK);

        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED).getAttempt()).isEqualTo(1);
    }

    @Test
    void byDefaultALostLockEndsTheInputOfTheServerWhichCanStillAnswer() throws Exception {
        start("attempts=2");
        Request lost = nextRun();

        LockServiceGrpc.newBlockingStub(member.channel)
                .breakLock(BreakLockRequest.newBuilder().setName("report").build());

        assertThat(lost.socket.getInputStream().read()).isEqualTo(-1);
        lost.answer(OK);
        nextRun().answer(OK);
        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED).getAttempt()).isEqualTo(2);
    }

    @Test
    void aRequestThatHasLostItsLockBlocksItsPodUntilAStopIsForced() throws Exception {
        start("signal=none attempts=2");
        Request lost = nextRun();

        LockServiceGrpc.newBlockingStub(member.channel)
                .breakLock(BreakLockRequest.newBuilder().setName("report").build());
        awaitProblem("its server has not answered a lost run");
        control(JobAction.JOB_ACTION_FORCE_STOP);

        assertThat(lost.socket.getInputStream().read()).isEqualTo(-1);
        control(JobAction.JOB_ACTION_TRIGGER);
        nextRun().answer(OK);
        awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"::1", "127.0.0.7"})
    void theCheckFollowsRedirectsAndFindsAServerAtAnotherAddress(String address) throws Exception {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null, "needs IPv6");
        host = address;
        start("", Map.of(Setting.POD_PROBES_ADDRESS, "127.0.0.7", Setting.POD_PROBES,
                "readiness PORT /up 60 10 3"));

        for (String answer : List.of("HTTP/1.1 503 Starting\r\n\r\n", OK)) {
            next().answer("HTTP/1.1 301 Moved\r\nLocation: /up/\r\n\r\n");
            Request redirected = next();
            assertThat(redirected.head).startsWith("GET /up/ HTTP/1.1");
            redirected.answer(answer);
        }

        nextRun().answer(OK);
        awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED);
    }

    @Test
    void aRunHasItsHeadersAndItsCheckThoseOfTheKubelet(@TempDir Path secrets) throws Exception {
        start("method=GET header='host: shop' header='Cookie: a=b; t=${secret:jobs/token}'",
                Map.of(Setting.JOBS_SECRETS, secrets.toString(), Setting.POD_PROBES_ADDRESS, "127.0.0.7",
                        Setting.POD_PROBES, "readiness PORT /up 60 10 3 X-Probe%3Aa+b"));
        awaitProblem("the Secret jobs/token is missing");
        Files.writeString(Files.createDirectory(secrets.resolve("jobs")).resolve("token"),
                "\uFEFFopen/$esame\r\n");

        Request check = next();
        check.answer(OK);
        Request run = nextRun();
        run.answer("HTTP/1.1 403 No\r\n\r\n<html>\n<style>p {}</style>\n<p>wrong: open&#47;$esame</p>");

        assertThat(check.head).contains("Host: 127.0.0.7:" + application.getLocalPort(), "X-Probe: a b");
        assertThat(run.head).startsWith("GET /run HTTP/1.1")
                .contains("host: shop", "Cookie: a=b; t=open/$esame")
                .noneMatch(line -> line.startsWith("Host") || line.startsWith("Connection"));
        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_FAILED).getError())
                .isEqualTo("HTTP status 403: wrong: ***&#47;$***");
    }

    @Test
    void aRunHasTheSecretOfItsPodAndItsErrorDoesNot() throws Exception {
        String secret = UUID.randomUUID().toString();
        start("", Map.of(Setting.JOB_SECRET, secret));

        Request run = nextRun();
        run.answer("HTTP/1.1 403 No\r\n\r\nexpected another one than " + secret);

        assertThat(run.head).contains("Synod-Secret: " + secret);
        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_FAILED).getError())
                .isEqualTo("HTTP status 403: expected another one than ***");
    }

    @Test
    void aJobOfTheLeaderRunsOnlyWhileItsPodLeads() throws Exception {
        start("signal=close replica=leader", Map.of(Setting.ELECTION, "web", Setting.POD_UID, "a"));
        next().answer(OK);
        awaitProblem("refused a run");
        try (HoldLines candidate = new HoldLines(agent.ports().ofHttp()).open("a")) {
            candidate.hold(1, "'election':'web'");
            Request run = nextRun();

            candidate.drop(1);

            assertThat(run.socket.getInputStream().read()).isEqualTo(-1);
        }
        agent.drain();
        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_LOST).getError()).contains("no longer leads");
    }

    @Test
    void aCopyOfAPodAsksForNoRun(@TempDir Path original, @TempDir Path copy) throws Exception {
        Files.writeString(original.resolve("candidate"), "shared");
        Files.writeString(copy.resolve("candidate"), "");
        start("", Map.of(Setting.POD_FILES, original.toString()));
        nextRun().answer(OK);
        awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED);
        AgentNode first = agent;

        try (first) {
            agent = member.agent(Map.of(Setting.POD_FILES, copy.toString(), Setting.LISTEN_FINISH,
                    "127.0.0.1:0", Setting.JOBS, "copied schedule=@daily port=1 path=/ finish-within=1h"));
            for (int run = 0; run < 3; run++) {
                control(JobAction.JOB_ACTION_TRIGGER);
                nextRun().answer(OK);
            }
        }

        assertThat(jobs()).map(job -> job.getSpec().getName()).containsExactly("report");
        assertThat(agent.ports().port(Setting.LISTEN_FINISH)).isPositive();
    }

    @Test
    void aPodThatIsNotReadyRunsTheJobIfNoOtherOneDoes(@TempDir Path pod) throws Exception {
        Files.writeString(pod.resolve("candidate"), "shared");
        Files.writeString(pod.resolve("not-ready"), "true");
        start("", Map.of(Setting.POD_FILES, pod.toString()));

        nextRun().answer(OK);

        assertThat(awaitOutcome(JobOutcome.JOB_OUTCOME_SUCCEEDED).getAttempt()).isEqualTo(1);
    }

    @Test
    void onlyTheFirstAgentOfAPodWaitsForAMember(@TempDir Path pod) throws Exception {
        String file = pod.resolve("started").toString();
        start("", Map.of(Setting.STARTED_FILE, file));
        Settings alone =
                Cluster.settings(folder, "alone").with(Setting.FORM, "agent").with(Setting.STARTED_FILE, file)
                        .with(Setting.MEMBERS, "127.0.0.1:" + application.getLocalPort());

        for (boolean isRestart : List.of(false, true)) {
            try (AgentNode other = AgentNode.start(alone, (code, message, cause) -> {})) {
                assertThat(Kubelet.probe(other, "GET /healthz/ready?or=started")).isEqualTo(isRestart);
            }
            assertThat(Kubelet.probe(agent, "GET /healthz/ready?or=started")).isTrue();
        }
    }
}
