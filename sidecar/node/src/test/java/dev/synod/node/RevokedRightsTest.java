package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.GetValueResponse;
import dev.synod.coordination.v1.GroupServiceGrpc;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.ObserveElectionRequest;
import dev.synod.coordination.v1.ObserveElectionResponse;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchGroupRequest;
import dev.synod.coordination.v1.WatchGroupResponse;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.coordination.v1.WatchValuesRequest;
import dev.synod.coordination.v1.WatchValuesResponse;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.settings.Setting;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The container {@code web}, beside a member or an agent, loses its rights for {@code gone/}. */
@ParameterizedClass
@EnumSource(Form.class)
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class RevokedRightsTest {
    private static final String ALL = "WEB read,write,hold default/gone/";
    private static final String DENIED = "PERMISSION_DENIED";

    private final Form form;
    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
    @TempDir private Path folder;
    private WholeMember sidecar;
    private Channel web;
    /** Calls the member itself, with all rights. */
    private Channel admin;

    RevokedRightsTest(Form form) {
        this.form = form;
    }

    @BeforeEach
    void start() throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(tokens.resolve("web"), "of-web");
        Files.writeString(tokens.resolve("admin"), "of-admin");
        sidecar = open(new WholeMember(form, folder, Map.of(Setting.CLIENT_TOKENS, tokens.toString(),
                Setting.ACCESS_FILE, allow(ALL).toString())));
        web = as("of-web", sidecar.channel);
        ManagedChannel direct = NettyChannelBuilder.forAddress("127.0.0.1", sidecar.node.ports().ofNative())
                .usePlaintext().build();
        opened.push(direct::shutdownNow);
        admin = as("of-admin", direct);
    }

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private <T extends AutoCloseable> T open(T part) {
        opened.push(part);
        return part;
    }

    private Path allow(String rules) throws IOException {
        String all = "container:admin * *\nWEB read,write,hold default/kept/\n" + rules + "\n";
        String name = form == Form.AGENT ? "agent:default" : "container:web";
        return Files.move(Files.writeString(folder.resolve("next"), all.replace("WEB", name)),
                folder.resolve("rules"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static Channel as(String token, Channel channel) {
        var headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Cluster.PATIENCE).pollInterval(Duration.ofMillis(50)).until(condition);
    }

    private static GetValueResponse get(Channel client, String key) {
        return ValueServiceGrpc.newBlockingStub(client)
                .getValue(GetValueRequest.newBuilder().setKey(key).build());
    }

    private static Status.Code resultOf(Runnable call) {
        try {
            call.run();
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    private static void awaitRead(Channel client, String key, Status.Code result) {
        until(() -> resultOf(() -> get(client, key)) == result);
    }

    private long put(String key) {
        return ValueServiceGrpc.newBlockingStub(admin).putValue(
                PutValueRequest.newBuilder().setKey(key).setValue(ByteString.copyFromUtf8("x")).build())
                .getRevision();
    }

    private Lock lock(String name) {
        return LockServiceGrpc.newBlockingStub(admin)
                .getLock(GetLockRequest.newBuilder().setName(name).build()).getLock();
    }

    private int waitingCandidates(String name) {
        return ElectionServiceGrpc.newBlockingStub(admin)
                .listCandidates(ListCandidatesRequest.newBuilder().setName(name).build()).getElection()
                .getCandidatesCount();
    }

    private Received<WatchValuesResponse> watch(String prefix) {
        var received = new Received<WatchValuesResponse>();
        ValueServiceGrpc.newStub(web).watchValues(
                WatchValuesRequest.newBuilder().setRange(KeyRange.newBuilder().setPrefix(prefix)).build(),
                received);
        received.next();
        return received;
    }

    private void assertFollows(Received<WatchValuesResponse> watch, String key) {
        long revision = put(key);
        WatchValuesResponse next = watch.next();
        while (!next.hasChanges()) {
            next = watch.next();
        }
        assertThat(next.getRevision()).isEqualTo(revision);
    }

    /** Reads a stream to its end, which no change of a value may precede. */
    private static void assertDenied(Received<?> stream) {
        Object next = stream.any();
        for (; !(next instanceof Throwable); next = stream.any()) {
            assertThat(next instanceof WatchValuesResponse it && it.hasChanges()).as("%s", next).isFalse();
        }
        assertThat((Throwable) next).hasMessageStartingWith(DENIED);
    }

    private HoldLines connect(String token, String ttl) throws IOException {
        int port = token.equals("of-admin") ? sidecar.node.ports().ofHttp() : sidecar.ports().ofHttp();
        return open(new HoldLines(port, "Authorization: Bearer " + token)).open("pod", ttl, true);
    }

    /** Reads this number of lines, and returns the kind and the reason of each by its hold. */
    private static Map<Integer, String> lines(HoldLines client, int count) throws IOException {
        Map<Integer, String> found = new HashMap<>();
        for (int i = 0; i < count; i++) {
            JsonObject line = client.next();
            String kind = line.keySet().iterator().next();
            JsonObject content = line.getAsJsonObject(kind);
            found.put(content.get("id").getAsInt(), kind + " " + content.get("reason").getAsString());
        }
        return found;
    }

    private static AttachedSession session(Channel client, int ttlSeconds) {
        return attach(client, SessionServiceGrpc.newBlockingStub(client).createSession(
                CreateSessionRequest.newBuilder().setTtl(Durations.fromSeconds(ttlSeconds)).build()));
    }

    private static AttachedSession attach(Channel client, CreateSessionResponse created) {
        var received = new Received<AttachSessionResponse>();
        var requests = SessionServiceGrpc.newStub(client).attachSession(received);
        requests.onNext(AttachSessionRequest.newBuilder().setAttach(AttachSessionRequest.Attach.newBuilder()
                .setSessionId(created.getSessionId()).setSecret(created.getSecret())).build());
        return new AttachedSession(created.getSessionId(), created, requests, received);
    }

    private static AcquireLockRequest.Builder acquire(AttachedSession session, String name) {
        return AcquireLockRequest.newBuilder().setSessionId(session.id()).setName(name).setOwnerId("o");
    }

    @Test
    void watchesEndWithTheirRightAndOthersContinue() throws Exception {
        Received<WatchValuesResponse> kept = watch("kept/");
        Received<WatchValuesResponse> values = watch("gone/");
        var ofLock = new Received<WatchLockResponse>();
        LockServiceGrpc.newStub(web).watchLock(WatchLockRequest.newBuilder().setName("gone/a").build(),
                ofLock);
        var election = new Received<ObserveElectionResponse>();
        ElectionServiceGrpc.newStub(web)
                .observeElection(ObserveElectionRequest.newBuilder().setName("gone/a").build(), election);
        var group = new Received<WatchGroupResponse>();
        GroupServiceGrpc.newStub(web).watchGroup(WatchGroupRequest.newBuilder().setName("gone/a").build(),
                group);
        List.of(ofLock, election, group).forEach(Received::next);
        var http = URI.create("http://127.0.0.1:%s/v1/watch/gone%%2F".formatted(sidecar.ports().ofHttp()))
                .toURL().openConnection();
        http.setRequestProperty("Authorization", "Bearer of-web");
        var body = open(
                new BufferedReader(new InputStreamReader(http.getInputStream(), StandardCharsets.UTF_8)));
        assertThat(body.readLine()).contains("snapshot");

        allow("");
        awaitRead(web, "gone/a", Status.Code.PERMISSION_DENIED);
        put("gone/secret");

        List.of(values, ofLock, election, group).forEach(RevokedRightsTest::assertDenied);
        assertThat(body.lines().toList()).noneMatch(line -> line.contains("gone/secret")).last().asString()
                .contains(DENIED);
        assertFollows(kept, "kept/a");

        allow(ALL);
        awaitRead(web, "gone/a", Status.Code.OK);
        assertFollows(watch("gone/"), "gone/a");
    }

    @Test
    void aWatchThatWasOnlyAuditedEndsWhenTheRulesAreEnforced() throws Exception {
        allow("mode names audit");
        awaitRead(web, "other/a", Status.Code.OK);
        Received<WatchValuesResponse> watch = watch("other/");
        assertFollows(watch, "other/a");

        allow("");

        assertDenied(watch);
    }

    @Test
    void waitersLeaveTheirQueuesEvenIfTheirClientDoesNothing() throws Exception {
        HoldLines holder = connect("of-admin", "3600s");
        holder.hold(1, "'lock':'gone/a'");
        holder.granted(1);
        holder.hold(2, "'election':'gone/a'");
        holder.granted(2);
        AttachedSession session = session(web, 3_600);
        session.received().next();
        var waiter = new Received<AcquireLockResponse>();
        LockServiceGrpc.newStub(web).acquireLock(
                acquire(session, "gone/a").setWaitFor(Durations.fromHours(1)).build(), waiter);
        var candidate = new Received<CampaignResponse>();
        ElectionServiceGrpc.newStub(web).campaign(CampaignRequest.newBuilder().setSessionId(session.id())
                .setName("gone/a").setCandidateId("c").build(), candidate);
        until(() -> lock("gone/a").getQueueCount() == 1 && waitingCandidates("gone/a") == 1);

        allow("");

        assertThat(waiter.error()).hasMessageStartingWith(DENIED);
        assertDenied(candidate);
        until(() -> lock("gone/a").getQueueCount() == 0 && waitingCandidates("gone/a") == 0);
    }

    @Test
    void holdsGetTheirSignalAndStayUntilTheyAreDroppedAndOthersSurvive() throws Exception {
        HoldLines client = connect("of-web", "3600s");
        List<String> holds = List.of("'lock':'kept/a'", "'lock':'gone/a'", "'election':'gone/a'",
                "'locks':{'names':['gone/b','kept/b']}", "'key':'gone/key'",
                "'job':{'name':'gone/job','schedule':'@every 8784h'},'wait':'0s','jobControl':true");
        for (int id = 1; id <= holds.size(); id++) {
            client.hold(id, holds.get(id - 1));
            client.granted(id);
        }

        allow("");

        String stop = "stop " + DENIED;
        assertThat(lines(client, 5))
                .isEqualTo(Map.of(2, stop, 3, stop, 4, stop, 5, "ended " + DENIED, 6, stop));
        assertThat(get(admin, "gone/key").getFound()).isFalse();
        List<String> locks = List.of("gone/a", "gone/b", "kept/b", "gone/job");
        assertThat(locks).allMatch(name -> lock(name).getHoldersCount() == 1);
        for (int id : List.of(2, 3, 4, 6)) {
            client.drop(id);
            assertThat(client.ended(id)).startsWith(id == 6 ? DENIED : "DROPPED");
        }
        until(() -> locks.stream().allMatch(name -> lock(name).getHoldersCount() == 0));
        assertThat(client.ping()).isPositive();
        assertThat(lock("kept/a").getHoldersCount()).isOne();

        allow(ALL);
        awaitRead(web, "gone/a", Status.Code.OK);
        client.hold(2, "'election':'gone/a'");
        client.granted(2);
    }

    @Test
    void aRunStoresItsOutcomeIfOnlyTheRightToHoldIsGone() throws Exception {
        HoldLines client = connect("of-web", "3600s");
        client.hold(1, "'job':{'name':'gone/job','schedule':'@every 8784h'},'wait':'0s','jobControl':true");
        client.granted(1);

        allow("WEB read,write default/gone/");

        assertThat(lines(client, 1)).containsEntry(1, "stop " + DENIED);
        client.send("{'drop':{'id':1,'outcome':'JOB_OUTCOME_SUCCEEDED'}}");
        assertThat(client.ended(1)).startsWith("DROPPED");
    }

    @Test
    void aReplicaLeavesItsGroupWhenItsShardHasStopped() throws Exception {
        for (String rest : List.of("", "WEB read,write default/gone/")) {
            allow(ALL + "\nWEB read default/again");
            awaitRead(web, "again", Status.Code.OK);
            HoldLines client = connect("of-web", "3600s");
            client.hold(1, "'group':{'name':'gone/g','shards':1,'previousShards':[0]}");
            client.granted(1);
            client.hold(2, "'shardOf':'gone/g'");
            String shard = client.next("granted").get("lock").getAsString();

            allow(rest);

            assertThat(lines(client, 1)).containsEntry(2, "stop " + DENIED);
            assertThat(lock(shard).getHoldersCount()).isOne();
            client.drop(2);
            assertThat(lines(client, 2)).containsEntry(1, "ended " + DENIED);
            assertThat(lock(shard).getHoldersCount()).isZero();
            assertThat(client.ping()).isPositive();
        }
    }

    @Test
    void aClientDeletesWithoutARightOnlyTheKeysOfItsOwnSessions() throws Exception {
        HoldLines other = connect("of-admin", "3600s");
        other.hold(1, "'key':'other/bound'");
        Map<String, Long> revisions =
                Map.of("other/bound", other.granted(1), "other/plain", put("other/plain"));

        revisions.forEach((key, revision) -> assertThat(resultOf(() -> ValueServiceGrpc.newBlockingStub(web)
                .deleteValue(DeleteValueRequest.newBuilder().setKey(key).setIfModRevision(revision).build())))
                .isEqualTo(Status.Code.PERMISSION_DENIED));
    }

    /** There are more keys than the member deletes at once. */
    @Test
    void aKeyThatAWriteHasBoundStaysUntilItsSessionEnds() throws Exception {
        int ttlSeconds = 12;
        AttachedSession session = session(web, ttlSeconds);
        var holder = new StubbornHolder(session);
        var _ = LockServiceGrpc.newBlockingStub(web).acquireLock(acquire(session, "kept/a").build());
        var commit = CommitRequest.newBuilder().setSessionId(session.id());
        commit.addSuccessBuilder().getPutBuilder().setKey("gone/mutex").setBoundSessionId(session.id());
        assertThat(ValueServiceGrpc.newBlockingStub(web).commit(commit.build()).getSucceeded()).isTrue();

        allow("");

        until(() -> {
            holder.renew();
            return holder.wasNotified;
        });
        long laterNanos = System.nanoTime() + Duration.ofSeconds(3L * ttlSeconds).toNanos();
        until(() -> {
            holder.renew();
            return holder.guaranteedUntilNanos - laterNanos > 0;
        });
        assertThat(holder.errors).isEmpty();
        assertThat(get(admin, "gone/mutex").getFound()).isTrue();
        assertThat(lock("kept/a").getHoldersCount()).isOne();

        var _ = SessionServiceGrpc.newBlockingStub(web)
                .closeSession(CloseSessionRequest.newBuilder().setSessionId(session.id()).build());
        assertThat(get(admin, "gone/mutex").getFound()).isFalse();
    }

    @Test
    void aClientThatIgnoresTheNoticeLosesItsLockOnlyAfterItsGuarantee() throws Exception {
        var holder = new StubbornHolder(session(web, 5));
        assertThat(LockServiceGrpc.newBlockingStub(web).acquireLock(acquire(holder.session, "gone/a").build())
                .getAcquired()).isTrue();

        allow("");

        until(() -> {
            holder.renew();
            return lock("gone/a").getHoldersCount() == 0;
        });
        assertThat(System.nanoTime() - holder.guaranteedUntilNanos).as("time since the guarantee ended")
                .isPositive();
        assertThat(holder.wasNotified).isTrue();
        assertThat(holder.errors).anyMatch(error -> error.contains(DENIED + ": session"));
    }

    @Test
    void aSessionIsCheckedWhenAClientAttachesIt() {
        AttachedSession first = session(admin, 3_600);
        first.received().next();
        long token = LockServiceGrpc.newBlockingStub(admin).acquireLock(acquire(first, "other/a").build())
                .getFencingToken();

        Received<AttachSessionResponse> received = attach(web, first.created()).received();

        AttachSessionResponse next = received.next();
        while (!next.hasRevoked()) {
            next = received.next();
        }
        assertThat(next.getRevoked().getTokensList()).containsExactly(token);
    }

    @Test
    void aReplacedTokenEndsNothingAndARemovedTokenEndsEverything() throws Exception {
        Received<WatchValuesResponse> watch = watch("kept/");
        HoldLines client = connect("of-web", "3600s");
        client.hold(1, "'lock':'kept/a'");
        client.granted(1);
        Path token = folder.resolve("clients").resolve("web");

        Files.move(Files.writeString(folder.resolve("next"), "second"), token,
                StandardCopyOption.ATOMIC_MOVE);
        awaitRead(web, "kept/a", Status.Code.UNAUTHENTICATED);
        allow("");
        awaitRead(as("second", sidecar.channel), "gone/a", Status.Code.PERMISSION_DENIED);
        assertFollows(watch, "kept/a");
        assertThat(client.ping()).isPositive();

        Files.delete(token);
        assertDenied(watch);
        assertThat(client.error()).startsWith(DENIED).contains("container:web was removed");
        assertThat(lock("kept/a").getHoldersCount()).as("its guarantee still lasts").isOne();
    }

    /** Sends heartbeats, and attaches its session again whenever its stream has ended. */
    private final class StubbornHolder {
        private final Map<Long, Long> sentNanos = new HashMap<>();
        private final List<String> errors = new ArrayList<>();
        private AttachedSession session;
        private long guaranteedUntilNanos = System.nanoTime();
        private boolean wasNotified;

        StubbornHolder(AttachedSession session) {
            this.session = session;
            session.received().next();
        }

        void renew() {
            for (Object next = session.received().arrived(); next != null;
                    next = session.received().arrived()) {
                if (!(next instanceof AttachSessionResponse response)) {
                    errors.add(next.toString());
                    session = attach(web, session.created());
                    return;
                }
                wasNotified |= response.hasRevoked();
                long nanos = Durations.toNanos(response.getHeartbeatReply().getGuaranteedFor());
                if (nanos > 0) {
                    long sent = sentNanos.getOrDefault(response.getHeartbeatReply().getSequence(), 0L);
                    guaranteedUntilNanos = Math.max(guaranteedUntilNanos, sent + nanos);
                }
            }
            long sequence = sentNanos.size() + 1L;
            sentNanos.put(sequence, System.nanoTime());
            session.heartbeat(sequence);
        }
    }
}
