package dev.synod.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.ControlJobRequest;
import dev.synod.coordination.v1.DeleteJobRequest;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.Job;
import dev.synod.coordination.v1.JobAction;
import dev.synod.coordination.v1.JobOutcome;
import dev.synod.coordination.v1.JobRun;
import dev.synod.coordination.v1.JobServiceGrpc;
import dev.synod.coordination.v1.JobState;
import dev.synod.coordination.v1.ListJobsRequest;
import dev.synod.coordination.v1.ListJobsResponse;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.job.JobRecord;
import dev.synod.node.core.StartException;
import dev.synod.node.settings.Setting;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Jobs at a real member, and through an agent. Cases that do not depend on the path of the calls run in one
 * form. {@code JobClaimTest} has the cases that need a clock.
 */
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class JobTest {
    /** Its latest time is always due, and the next one is far away. */
    private static final String RARELY = "'schedule':'@every 8784h'";

    @TempDir Path folder;

    private final List<HoldLines> clients = new ArrayList<>();
    @SuppressWarnings("NullAway.Init") // each test starts it
    private WholeMember sidecar;

    private void start(Form form) throws StartException {
        sidecar = new WholeMember(form, folder, Map.of());
    }

    @AfterEach
    void stop() throws IOException {
        for (HoldLines client : clients) {
            client.close();
        }
        sidecar.close();
    }

    private HoldLines connect(String... headers) throws Exception {
        clients.add(new HoldLines(sidecar.ports().ofHttp(), headers));
        return clients.getLast();
    }

    private static void once(HoldLines client, String name) throws IOException {
        client.hold(1, "'job':{'name':'%s',%s},'wait':'0s'".formatted(name, RARELY));
    }

    private static void finish(HoldLines client, String outcome) throws IOException {
        client.send("{'drop':{'id':1,'outcome':'JOB_OUTCOME_%s'}}".formatted(outcome));
        assertThat(client.ended(1)).startsWith("DROPPED");
    }

    private static void run(HoldLines client, String name, String outcome) throws IOException {
        once(client, name);
        client.granted(1);
        finish(client, outcome);
    }

    private static JsonObject awaitRun(HoldLines client) {
        return awaitLine(client, "granted");
    }

    /** Pings until a line of this kind arrives, and reads the last pong. */
    private static JsonObject awaitLine(HoldLines client, String kind) {
        List<JsonObject> granted = new ArrayList<>();
        until(() -> {
            client.send("{'ping':{}}");
            for (JsonObject line = client.next(); !line.has("pong"); line = client.next()) {
                assertThat(line.keySet()).as(line.toString()).containsExactly(kind);
                granted.add(line.getAsJsonObject(kind));
            }
            return !granted.isEmpty();
        });
        return granted.getFirst();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Cluster.PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(30))
                .until(condition);
    }

    private static ListJobsResponse list(Channel channel, ListJobsRequest.Builder request) {
        return JobServiceGrpc.newBlockingStub(channel).listJobs(request.build());
    }

    private Job job(String name) {
        return list(sidecar.channel, ListJobsRequest.newBuilder().setPrefix(name)).getJobs(0);
    }

    private static boolean delete(Channel channel, String name) {
        return JobServiceGrpc.newBlockingStub(channel)
                .deleteJob(DeleteJobRequest.newBuilder().setName(name).build()).getDeleted();
    }

    private static void put(Channel channel, String key, ByteString value) {
        ValueServiceGrpc.newBlockingStub(channel)
                .putValue(PutValueRequest.newBuilder().setKey(key).setValue(value).build());
    }

    private static List<String> inOverview(Channel channel, String prefix) {
        return OverviewServiceGrpc.newBlockingStub(channel)
                .getOverview(GetOverviewRequest.newBuilder().setPrefix(prefix).build()).getJobsList().stream()
                .map(job -> job.getSpec().getName()).toList();
    }

    private String metrics() {
        return MetricsDocumentTest.scrapeNames(sidecar.node);
    }

    @ParameterizedTest
    @EnumSource
    void aWaitingClientRunsEachTimeAndItsRunsAreListed(Form form) throws Exception {
        start(form);
        HoldLines client = connect();
        client.send("{'open':{'identity':'web-0','ttl':'3600s'}}");
        assertThat(client.next("opened").get("jobs").getAsBoolean()).isTrue();
        List<JsonObject> runs = new ArrayList<>();
        for (String outcome : List.of("SUCCEEDED", "FAILED")) {
            client.hold(1, "'job':{'name':'tick','schedule':' @every  2s','zone':'Europe/Berlin'}");
            runs.add(awaitRun(client));
            assertThat(job("tick").getRuns(0).getOutcome()).isEqualTo(JobOutcome.JOB_OUTCOME_RUNNING);
            finish(client, outcome);
        }

        Job job = job("tick");
        assertThat(job.getSpec().getSchedule()).isEqualTo("@every 2s");
        assertThat(job.getState()).isEqualTo(JobState.JOB_STATE_FAILED);
        List<JobRun> listed = job.getRunsList().stream().filter(JobRun::hasDuration).toList().reversed();
        assertThat(listed).map(JobRun::getOutcome).containsExactly(JobOutcome.JOB_OUTCOME_SUCCEEDED,
                JobOutcome.JOB_OUTCOME_FAILED);
        for (int i = 0; i < runs.size(); i++) {
            assertThat(Instant.ofEpochSecond(listed.get(i).getPlanned().getSeconds()))
                    .isEqualTo(runs.get(i).get("planned").getAsString());
            assertThat(listed.get(i).getFencingToken())
                    .isEqualTo(runs.get(i).get("fencingToken").getAsLong());
            assertThat(listed.get(i).getIdentity()).isEqualTo("web-0");
        }
        assertThat(job.getNext().getSeconds()).isEqualTo(listed.getLast().getPlanned().getSeconds() + 2);
    }

    @Test
    void aTimeStartsOnceAlsoIfTheJobIsDeletedDuringItsRun() throws Exception {
        start(Form.AGENT);
        HoldLines first = connect().open("web-0");
        HoldLines second = connect().open("web-1");
        once(first, "report");
        first.granted(1);
        once(second, "report");
        assertThat(second.ended(1)).startsWith("JOB_NOT_DUE");

        assertThat(delete(sidecar.channel, "report")).isTrue();
        finish(first, "SUCCEEDED");

        assertThat(list(sidecar.channel, ListJobsRequest.newBuilder()).getJobsList()).isEmpty();
        assertThat(delete(sidecar.channel, "report")).isFalse();
        assertThat(delete(sidecar.channel, "other")).isFalse();
        once(second, "report");
        assertThat(second.ended(1)).startsWith("JOB_NOT_DUE");
        assertThat(job("report").getRunsList()).isEmpty();
    }

    @Test
    void aRunThatWasNotStartedGoesToAnotherClient() throws Exception {
        start(Form.MEMBER);
        run(connect().open("web-0"), "report", "NOT_STARTED");
        run(connect().open("web-1"), "report", "SUCCEEDED");

        assertThat(job("report").getRunsList()).map(JobRun::getIdentity).containsExactly("web-1");
    }

    @Test
    void aRunIsLostWithItsLastClientAndTheMetricShowsIt() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect().open("billing-0");
        run(client, "fine", "SUCCEEDED");
        once(client, "report");
        client.granted(1);

        client.send("{'close':{}}"); // without an outcome
        assertThat(client.hasEnded()).isTrue();

        assertThat(job("report").getState()).isEqualTo(JobState.JOB_STATE_LOST);
        until(() -> metrics().contains("synod_jobs{client=\"billing\",state=\"lost\"} 1"));
        assertThat(metrics()).contains("synod_jobs{client=\"billing\",state=\"ok\"} 1")
                .contains("job_name=\"report\",job_namespace=\"default\",state=\"lost\"} 1");
    }

    @Test
    void theValuesOfOneTeamHideNoFailedJobOfAnother() throws Exception {
        start(Form.MEMBER);
        run(connect().open("shop-0"), "shop/report", "FAILED");
        for (int i = 0; i < 10; i++) {
            sidecar.store("_synod-job/billing/" + i, new byte[1_000_000]);
        }
        for (int i = 0; i < 120; i++) { // more clients than the metric names, and more than an overview holds
            sidecar.store("_synod-job/billing/%s/x".formatted(i),
                    "synod-job 1\n%s\tUTC\t3600\t1\tc%sx\t1\t2".formatted("*".repeat(4_000), i)
                            .getBytes(UTF_8));
        }

        until(() -> metrics().contains("state=\"invalid\"} 10"));
        assertThat(metrics()).contains("synod_jobs{client=\"shop\",state=\"failed\"} 1");
        assertThat(inOverview(sidecar.channel, "")).contains("default/shop/report").isSorted()
                .hasSizeLessThan(131);
    }

    @Test
    void breakingTheLockEndsAHungRunAndAWaitingClientRepeatsIt() throws Exception {
        start(Form.AGENT);
        String job = "'job':{'name':'report',%s,'attempts':2}".formatted(RARELY);
        HoldLines hung = connect().open("web-0");
        HoldLines waiting = connect().open("web-1");
        hung.hold(1, job + ",'wait':'0s'");
        JsonObject first = hung.next("granted");
        waiting.hold(1, job);

        LockServiceGrpc.newBlockingStub(sidecar.channel)
                .breakLock(BreakLockRequest.newBuilder().setName("report").setReason("it hangs").build());

        assertThat(hung.ended(1)).startsWith("BROKEN").contains("it hangs");
        JsonObject second = awaitRun(waiting);
        assertThat(second.get("planned")).isEqualTo(first.get("planned"));
        assertThat(second.get("attempt").getAsInt()).isEqualTo(2);
        assertThat(second.get("fencingToken").getAsLong())
                .isGreaterThan(first.get("fencingToken").getAsLong());
    }

    private long control(String name, JobAction action) {
        return JobServiceGrpc.newBlockingStub(sidecar.channel).controlJob(
                ControlJobRequest.newBuilder().setName(name).setAction(action).setBy("ann\n").build())
                .getTriggerId();
    }

    /** Starts a triggered run, for a hold with these further fields. */
    private void trigger(HoldLines client, String fields) throws IOException {
        client.hold(1, "'job':{'name':'report',%s}%s".formatted(RARELY, fields));
        until(() -> client.ping() >= 0
                && list(sidecar.channel, ListJobsRequest.newBuilder()).getJobsCount() > 0);
        long id = control("report", JobAction.JOB_ACTION_TRIGGER);
        assertThat(awaitRun(client).get("triggered").getAsBoolean()).isTrue();
        assertThat(job("report").getRuns(0).getTrigger().getId()).isEqualTo(id);
    }

    @Test
    void aStoppedRunKeepsItsLockUntilItsClientDropsIt() throws Exception {
        start(Form.AGENT);
        HoldLines client = connect().open("web");
        trigger(client, ",'jobControl':true");

        control("report", JobAction.JOB_ACTION_STOP);

        assertThat(awaitLine(client, "stop").get("message").getAsString()).isEqualTo("stopped by ann");
        assertThat(job("report").getRuns(0).getOutcome()).isEqualTo(JobOutcome.JOB_OUTCOME_RUNNING);
        finish(client, "LOST");
        assertThat(job("report").getRuns(0).getOutcome()).isEqualTo(JobOutcome.JOB_OUTCOME_STOPPED);
    }

    private HoldLines connectWakeful(String... headers) throws Exception {
        HoldLines client = connect(headers);
        client.send("{'open':{'ttl':'3600s','answersWake':true}}");
        client.next("opened");
        return client;
    }

    /** Answers each wake until a line of this kind arrives. It sends no ping. */
    private static JsonObject wakeUntil(HoldLines client, String kind) throws IOException {
        JsonObject line = client.next();
        for (; line.has("wake"); line = client.next()) {
            client.send("{'awake':{}}");
        }
        assertThat(line.keySet()).as(line.toString()).containsExactly(kind);
        return line.getAsJsonObject(kind);
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatAnswersWakeGetsItsRunAndItsStopWithoutAPing(Form form) throws Exception {
        start(form);
        HoldLines client = connectWakeful();
        client.hold(1, "'job':{'name':'@other/tick','schedule':'@every 2s'},'jobControl':true");

        Instant planned = Instant.parse(wakeUntil(client, "granted").get("planned").getAsString());
        assertThat(planned).isBeforeOrEqualTo(Instant.now());

        control("@other/tick", JobAction.JOB_ACTION_STOP);
        assertThat(wakeUntil(client, "stop").get("reason").getAsString()).isEqualTo("STOPPED");
    }

    @Test
    void aClientThatDoesNotAnswerWakeLeavesTheRunToAnother() throws Exception {
        start(Form.MEMBER);
        String job = "'job':{'name':'tick','schedule':'@every 2s'}";
        HoldLines frozen = connectWakeful();
        frozen.hold(1, job);
        frozen.next("wake");
        HoldLines other = connectWakeful();

        other.hold(1, job);

        wakeUntil(other, "granted");
        assertThat(job("tick").getRunsList()).filteredOn(run -> run.getAttempt() > 0).hasSize(1);
    }

    @Test
    void triggersReachMoreJobsThanAConnectionHasWatchesUnderARuleForTheirPrefix() throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(tokens.resolve("billing"), "of-billing");
        Path rules = Files.writeString(folder.resolve("rules"), """
                container:billing read,write,hold default/billing/
                agent:default     read,write,hold default/billing/
                """);
        sidecar = new WholeMember(Form.AGENT, folder,
                Map.of(Setting.CLIENT_TOKENS, tokens.toString(), Setting.ACCESS_FILE, rules.toString()));
        Channel billing = withToken("of-billing");
        HoldLines client = connectWakeful("Authorization: Bearer of-billing");
        int jobs = 300;
        for (int id = 1; id <= jobs; id++) {
            client.hold(id, "'job':{'name':'billing/%s-job',%s}".formatted(id, RARELY));
        }

        for (int id : List.of(1, jobs)) {
            String name = "billing/%s-job".formatted(id);
            until(() -> {
                client.send("{'awake':{}}");
                return list(billing, ListJobsRequest.newBuilder().setPrefix(name)).getJobsCount() > 0;
            });
            JobServiceGrpc.newBlockingStub(billing).controlJob(ControlJobRequest.newBuilder()
                    .setName(name).setAction(JobAction.JOB_ACTION_TRIGGER).build());
            assertThat(wakeUntil(client, "granted").get("id").getAsInt()).isEqualTo(id);
        }
    }

    private Channel withToken(String token) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(sidecar.channel,
                MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    @Test
    void aForcedStopFreesTheLockOfARunThatDoesNotEnd() throws Exception {
        start(Form.AGENT);
        for (String fields : List.of(",'jobControl':true", "")) {
            HoldLines client = connect().open("web");
            trigger(client, fields);
            control("report", JobAction.JOB_ACTION_STOP);
            if (!fields.isEmpty()) {
                client.next("stop");
            }
            assertThat(job("report").getRuns(0).getOutcome()).isEqualTo(JobOutcome.JOB_OUTCOME_RUNNING);

            control("report", JobAction.JOB_ACTION_FORCE_STOP);

            assertThat(job("report").getRuns(0).getOutcome()).isEqualTo(JobOutcome.JOB_OUTCOME_STOPPED);
            assertThat(client.ended(1)).startsWith("BROKEN").contains("given up by");
        }
    }

    @Test
    void theLeaderRemovesWhatADeletedJobHasLeft() throws Exception {
        start(Form.MEMBER);
        run(connect().open("web"), "recent", "SUCCEEDED");
        delete(sidecar.channel, "recent");
        sidecar.store("_synod-job/old", "synod-job 1\n\t\t3600\t0\t\t86400\t0".getBytes(UTF_8));
        Predicate<String> exists = name -> ValueServiceGrpc.newBlockingStub(sidecar.channel)
                .getValue(GetValueRequest.newBuilder().setKey("_synod-job/" + name).build()).getFound();

        until(() -> metrics().contains("synod_jobs") && !exists.test("old"));

        assertThat(exists.test("recent")).isTrue();
    }

    @Test
    void anInvalidJobIsRefusedWithItsCause() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect().open("web");
        Map<String, String> jobs = Map.of("'name':'a','schedule':'0 0 3 * * *'}", "has 6 fields",
                "'name':'a','schedule':'@daily','zone':'Mars'}", "\"Mars\" is unknown",
                "'name':'a','schedule':'@daily','catchUp':'-1s'}", "catch-up time is -1 s",
                "'name':'a','schedule':'@daily'},'shared':true", "remove shared",
                "'name':'a','schedule':'@daily','timeLimit':'0s'}", "time limit is 0 ms",
                "'name':'a','schedule':'@daily','retries':1},'wait':'0s'", "retries have no effect",
                "'schedule':'@daily'}", "NAME_INVALID",
                "'name':'" + "a".repeat(238) + "','schedule':'@daily'}", "at most 237");
        for (Map.Entry<String, String> job : jobs.entrySet()) {
            client.hold(1, "'job':{" + job.getKey());
            assertThat(client.ended(1)).contains("_INVALID: ", job.getValue());
        }
        run(client, "a".repeat(237), "SUCCEEDED");
    }

    @Test
    void aForeignValueStopsItsJobUntilItIsDeleted() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect().open("web");
        sidecar.store("_synod-job/report", "mine".getBytes(UTF_8));

        once(client, "report");

        assertThat(client.ended(1)).startsWith("JOB_RECORD_INVALID").contains("synodctl job delete");
        assertThat(job("report").getState()).isEqualTo(JobState.JOB_STATE_INVALID);
        assertThat(delete(sidecar.channel, "report")).isTrue();
        run(client, "report", "SUCCEEDED");
    }

    @Test
    void noRunStartsInAFullState() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect().open("web");
        int key = 0;
        for (int bytes = 1 << 20; bytes > 16;) {
            try {
                put(sidecar.channel, "fill/" + key++, ByteString.copyFrom(new byte[bytes]));
            } catch (StatusRuntimeException full) {
                bytes /= 2;
            }
        }

        once(client, "report");

        assertThat(client.ended(1)).startsWith("STATE_QUOTA");
    }

    @Test
    void jobsAreListedInPagesAndShownInTheOverviewWithTheirNamespaces() throws Exception {
        start(Form.AGENT);
        HoldLines client = connect().open("web");
        for (String name : List.of("b/1", "a/2", "a/1")) {
            run(client, name, "SUCCEEDED");
        }
        HoldLines other = connect();
        other.send("{'open':{'namespace':'team','ttl':'3600s'}}");
        other.next("opened");
        run(other, "a/1", "SUCCEEDED");

        var request = ListJobsRequest.newBuilder().setPageSize(2);
        ListJobsResponse first = list(sidecar.channel, request);
        ListJobsResponse second = list(sidecar.channel, request.setPageToken(first.getNextPageToken()));

        assertThat(first.getJobsList()).map(job -> job.getSpec().getName()).containsExactly("a/1", "a/2");
        assertThat(second.getJobsList()).map(job -> job.getSpec().getName()).containsExactly("b/1");
        assertThat(second.getNextPageToken()).isEmpty();
        assertThat(inOverview(sidecar.channel, "")).containsExactly("default/a/1", "default/a/2",
                "default/b/1", "team/a/1");
        assertThat(inOverview(sidecar.channel, "te")).containsExactly("team/a/1");
        assertThat(inOverview(sidecar.channel, "default/b")).containsExactly("default/b/1");
    }

    @ParameterizedTest
    @EnumSource
    void theRuleForAPrefixCoversItsJobsAndNoOthers(Form form) throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(tokens.resolve("billing"), "of-billing");
        Files.writeString(tokens.resolve("sales"), "of-sales");
        Path rules = Files.writeString(folder.resolve("rules"), """
                container:billing read,write,hold default/billing/
                agent:default     read,write,hold default/billing/
                container:sales   read,write,hold default/sales/
                """);
        sidecar = new WholeMember(form, folder,
                Map.of(Setting.CLIENT_TOKENS, tokens.toString(), Setting.ACCESS_FILE, rules.toString()));
        try (var sales = new HoldLines(sidecar.node.ports().ofHttp(), "Authorization: Bearer of-sales")) {
            run(sales.open("sales"), "sales/report", "SUCCEEDED");
        }
        HoldLines client = connect("Authorization: Bearer of-billing").open("billing");
        Channel billing = withToken("of-billing");

        run(client, "billing/report", "SUCCEEDED");

        assertThat(list(billing, ListJobsRequest.newBuilder().setPrefix("billing/")).getJobsCount()).isOne();
        assertThat(inOverview(billing, "")).containsExactly("default/billing/report");
        once(client, "sales/report");
        client.drop(1); // a client checks its job in this way
        assertThat(client.ended(1)).startsWith("PERMISSION_DENIED");
        List<Runnable> denied = List.of(() -> list(billing, ListJobsRequest.newBuilder()),
                () -> delete(billing, "sales/report"),
                () -> ValueServiceGrpc.newBlockingStub(billing).putValue(PutValueRequest.newBuilder()
                        .setKey("_synod-job/sales/copy").setIfModRevision(0)
                        .setValue(ByteString.copyFromUtf8(JobRecord.NONE.text())).build()),
                () -> ValueServiceGrpc.newBlockingStub(billing)
                        .getValue(GetValueRequest.newBuilder().setKey("_synod-job/sales/report").build()));
        denied.forEach(call -> assertThatThrownBy(call::run).hasMessageStartingWith("PERMISSION_DENIED"));
        assertThat(delete(billing, "billing/report")).isTrue();
    }
}
