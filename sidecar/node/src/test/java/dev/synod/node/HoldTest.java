package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GetLeaderRequest;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.coordination.v1.Lock;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.rpc.CallLimits;
import dev.synod.node.settings.Setting;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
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
 * The stream {@code Hold} at a real member, and through an agent. Both run the same code for the stream, so
 * its checks of lines and its memory are tested in one form.
 */
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class HoldTest {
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

    private Lock lock(String name) {
        return LockServiceGrpc.newBlockingStub(sidecar.channel)
                .getLock(GetLockRequest.newBuilder().setName(name).build()).getLock();
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(Cluster.PATIENCE).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    @Test
    void theSmallestNumberOfPermitsOfTheHoldersApplies() throws Exception {
        start(Form.AGENT);
        HoldLines old = connect().open("old");
        old.hold(1, "'lock':'pool','permits':2");
        old.granted(1);
        HoldLines next = connect().open("next");
        next.hold(1, "'lock':'pool','permits':3");
        next.granted(1);
        next.hold(2, "'lock':'pool','permits':3");
        until(() -> lock("pool").getQueueCount() == 1);
        next.hold(3, "'lock':'pool'");
        assertThat(next.ended(3)).startsWith("LOCK_KIND_MISMATCH").contains("a semaphore with 2 permits");

        old.drop(1);
        next.granted(2);
        next.hold(3, "'lock':'pool','permits':3,'wait':'0s'");
        next.granted(3);
    }

    @ParameterizedTest
    @EnumSource
    void eachHoldIsAnOwnerOfItsOwn(Form form) throws Exception {
        start(form);
        HoldLines client = connect().open("web");
        assertThat(client.ping()).isPositive().isLessThan(3_600);
        client.hold(1, "'lock':'a'");
        long first = client.granted(1);
        client.hold(2, "'lock':'a','wait':'0s'");
        assertThat(client.ended(2)).startsWith("LOCK_WAIT_TIMEOUT: the lock a was not granted");
        client.hold(2, "'lock':'a','wait':'0.02s'");
        assertThat(client.ended(2)).startsWith("LOCK_WAIT_TIMEOUT");

        client.drop(1);
        assertThat(client.ended(1)).startsWith("DROPPED");
        client.drop(1);
        client.hold(3, "'lock':'a','shared':true");
        assertThat(client.granted(3)).isGreaterThan(first);
        client.hold(4, "'lock':'a','shared':true");
        client.granted(4);
        client.hold(5, "'lock':'pool','permits':1");
        client.granted(5);
        client.hold(6, "'lock':'pool'");
        assertThat(client.ended(6)).startsWith("LOCK_KIND_MISMATCH");
        client.hold(7, "'lock':'a','permits':2,'wait':'0s'");
        assertThat(client.ended(7)).startsWith("LOCK_WAIT_TIMEOUT");
        HoldLines next = connect().open("next");
        next.hold(1, "'lock':'pool','permits':2");
        client.drop(5);
        assertThat(client.ended(5)).startsWith("DROPPED");
        next.granted(1);

        client.send("{'close':{}}");
        assertThat(client.hasEnded()).isTrue();
        assertThat(lock("a").getHoldersList()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void clientsThatLeaveWhileTheirSessionsOpenDoNotStopTheSidecar(Form form) throws Exception {
        // A member uses epoll only if it has no Unix socket.
        sidecar = new WholeMember(form, folder, Map.of(Setting.NATIVE_SOCKET, ""));
        for (int i = 0; i < 20; i++) {
            HoldLines client = connect();
            client.send("{'open':{}}\n{'ping':{'sequence':1}}");
            client.socket.shutdownOutput();
            until(client::hasEnded);
        }
        assertThat(connect().open("next").ping()).isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void aCandidateWaitsLeadsAndLeavesAfterATransfer(Form form) throws Exception {
        start(form);
        HoldLines first = connect().open("web@0");
        HoldLines second = connect().open("web@1");
        var elections = ElectionServiceGrpc.newBlockingStub(sidecar.channel);
        var candidates = ListCandidatesRequest.newBuilder().setName("boss").build();
        first.hold(1, "'election':'boss','value':'aGk='");
        long token = first.granted(1);
        assertThat(elections.getLeader(GetLeaderRequest.newBuilder().setName("boss").build()).getLeader()
                .getValue().toStringUtf8()).isEqualTo("hi");
        first.hold(2, "'election':'boss','wait':'0s'");
        assertThat(first.ended(2)).startsWith("LOCK_WAIT_TIMEOUT");
        until(() -> elections.listCandidates(candidates).getElection().getCandidatesCount() == 0);
        second.hold(1, "'election':'boss'");
        until(() -> elections.listCandidates(candidates).getElection().getCandidatesCount() == 1);

        elections.transferLeadership(TransferLeadershipRequest.newBuilder().setName("boss")
                .setTargetCandidateId("web-1").build());

        assertThat(first.ended(1)).startsWith("TRANSFERRED");
        assertThat(second.granted(1)).isGreaterThan(token);
        until(() -> elections.listCandidates(candidates).getElection().getCandidatesCount() == 0);
        second.drop(1);
        assertThat(second.ended(1)).startsWith("DROPPED");
        assertThat(elections.listCandidates(candidates).getElection().hasLeader()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void aBrokenLockAndAClosedSessionAreReportedOnce(Form form) throws Exception {
        start(form);
        HoldLines client = connect().open("web");
        client.hold(1, "'lock':'a'");
        client.granted(1);
        long session = lock("a").getHolders(0).getClaimant().getSessionId();

        LockServiceGrpc.newBlockingStub(sidecar.channel)
                .breakLock(BreakLockRequest.newBuilder().setName("a").setReason("it hangs").build());
        assertThat(client.ended(1)).startsWith("BROKEN").contains("it hangs");
        client.ping();

        SessionServiceGrpc.newBlockingStub(sidecar.channel)
                .closeSession(CloseSessionRequest.newBuilder().setSessionId(session).setForce(true).build());
        assertThat(client.error()).startsWith("SESSION_EXPIRED");
    }

    @ParameterizedTest
    @EnumSource
    void holdsThatAreDroppedAsTheyAreGrantedLeaveNothing(Form form) throws Exception {
        start(form);
        HoldLines client = connect().open("web");
        for (int id = 1; id <= 200; id++) {
            client.hold(id, id % 4 == 0 ? "'election':'a'" : "'lock':'a'");
            if (id % 3 == 0) {
                client.send("{'ping':{}}");
            }
            client.drop(id);
        }
        for (int dropped = 0; dropped < 200;) {
            JsonObject ended = client.next().getAsJsonObject("ended");
            if (ended != null) {
                assertThat(ended.get("reason").getAsString()).isEqualTo("DROPPED");
                dropped++;
            }
        }
        assertThat(lock("a")).isEqualTo(Lock.newBuilder().setName("a").build());
        assertThat(ElectionServiceGrpc.newBlockingStub(sidecar.channel)
                .getLeader(GetLeaderRequest.newBuilder().setName("a").build()).hasLeader()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheEndOfADirectConnectionEndsASessionBeforeItsTtl(Form form) throws Exception {
        start(form);
        HoldLines proxied = connect().open("proxied", "3600s", false);
        HoldLines refused = connect().open("refused");
        HoldLines direct = connect().open("direct");
        for (HoldLines client : clients) {
            client.ping();
            client.hold(1, "'lock':'a','shared':true");
            client.granted(1);
        }

        proxied.close();
        refused.send("not JSON");
        assertThat(refused.error()).startsWith("MALFORMED");
        refused.close();
        direct.close();

        until(() -> lock("a").getHoldersCount() < 3);
        assertThat(lock("a").getHoldersList()).map(holder -> holder.getClaimant().getIdentity())
                .containsExactly("proxied", "refused");
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatStopsItsPingsLosesItsSession(Form form) throws Exception {
        start(form);
        assertThat(connect().open("hung", "1s", true).error()).startsWith("SESSION_EXPIRED");
    }

    @Test
    void anInvalidHoldEndsAloneAndAnInvalidMessageEndsTheStream() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect().open("web");
        Map<String, String> holds = Map.of("'lock':'a:b'", "NAME_INVALID", "'election':''", "NAME_INVALID",
                "'wait':'1s'", "ARGUMENT_INVALID", "'lock':'a','wait':'-1s'", "ARGUMENT_INVALID",
                "'lock':'a','permits':-1", "ARGUMENT_INVALID", "'election':'a','shared':true",
                "ARGUMENT_INVALID", "'election':'a','value':'" + "A".repeat(6_000) + "'", "VALUE_TOO_LARGE");
        for (Map.Entry<String, String> hold : holds.entrySet()) {
            client.hold(1, hold.getKey());
            assertThat(client.ended(1)).startsWith(hold.getValue());
        }
        for (String line : List.of("{}", "[", "{'open':{}}", "{'hold':{'lock':'a'}}", "{'pang':{}}",
                "{'ping':{'sequence':" + "9".repeat(2_000) + "}}", " ".repeat(32_769), "[".repeat(32_000))) {
            HoldLines wrong = connect().open("wrong");
            wrong.send(line);
            assertThat(wrong.error()).as(line).startsWith("MALFORMED");
        }
        HoldLines early = connect();
        early.send("{'ping':{}}");
        assertThat(early.error()).contains("set open in the first message");
        HoldLines brief = connect();
        brief.send("{'open':{'ttl':'0.1s'}}");
        assertThat(brief.error()).startsWith("ARGUMENT_INVALID").contains("ttl");
        assertThat(connect("Origin: http://localhost").status).contains("403");
    }

    @ParameterizedTest
    @EnumSource
    void aChangedTokenIsNeededForNewHoldsAndCostsNoOldOne(Form form) throws Exception {
        Path token = Files.writeString(folder.resolve("token"), "first");
        sidecar = new WholeMember(form, folder, Map.of(Setting.TOKEN_FILE, token.toString()));
        assertThat(connect().status).contains("401");
        HoldLines client = connect("Authorization: Bearer first").open("web");
        client.hold(1, "'lock':'a'");
        client.granted(1);

        Files.writeString(token, "the-second");
        until(() -> connect("Authorization: Bearer the-second").status.contains("101"));

        client.hold(2, "'lock':'b'");
        assertThat(client.ended(2)).startsWith("UNAUTHENTICATED");
        client.hold(2, "'lock':'b','bearerToken':'wrong'");
        assertThat(client.ended(2)).startsWith("UNAUTHENTICATED");
        client.hold(2, "'lock':'b','bearerToken':'the-second'");
        client.granted(2);
        client.drop(1);
        assertThat(client.ended(1)).startsWith("DROPPED");
    }

    @ParameterizedTest
    @EnumSource
    void aHoldNeedsTheRightToHoldItsName(Form form) throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(tokens.resolve("web"), "of-web");
        Path rules = Files.writeString(folder.resolve("rules"),
                "container:web hold default/jobs/\nagent:default hold default/jobs/\n");
        sidecar = new WholeMember(form, folder,
                Map.of(Setting.CLIENT_TOKENS, tokens.toString(), Setting.ACCESS_FILE, rules.toString()));
        HoldLines client = connect("Authorization: Bearer of-web").open("web");

        client.hold(1, "'lock':'other'");
        assertThat(client.ended(1)).startsWith("PERMISSION_DENIED");
        client.hold(2, "'election':'other'");
        assertThat(client.ended(2)).startsWith("PERMISSION_DENIED");
        client.hold(3, "'lock':'jobs/a'");
        client.granted(3);
    }

    @ParameterizedTest
    @EnumSource
    void aClientNeedsNoRightToCloseItsSession(Form form) throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("clients"));
        Files.writeString(tokens.resolve("web"), "of-web");
        Path rules = Files.writeString(folder.resolve("rules"),
                "container:web read default/other\nagent:default read default/other\n");
        sidecar = new WholeMember(form, folder,
                Map.of(Setting.CLIENT_TOKENS, tokens.toString(), Setting.ACCESS_FILE, rules.toString()));
        HoldLines client = connect("Authorization: Bearer of-web").open("web");

        assertThat(client.closeSessionAt(sidecar.ports().ofHttp(), "of-web")).isTrue();
    }

    @Test
    void theLargestValueAndTokenFitIntoALine() throws Exception {
        start(Form.AGENT);
        HoldLines client = connect().open("web");
        String hold = "'election':'a','value':'%s','bearerToken':'%s'";
        String value = Base64.getEncoder().encodeToString(new byte[4_096]);

        client.hold(1, hold.formatted(value, "t".repeat(16_385)));
        assertThat(client.ended(1)).startsWith("REQUEST_TOO_LARGE");
        client.hold(1, hold.formatted(value, "t".repeat(16_384)));
        client.granted(1);
    }

    @Test
    void partialLinesShareTheMemoryForRequests() throws Exception {
        start(Form.MEMBER);
        HoldLines small = connect().open("small");
        List<HoldLines> stalled = new ArrayList<>();
        for (int i = 0; i < 130; i++) { // the memory is enough for 128
            stalled.add(connect());
            stalled.getLast().socket.setSoTimeout(1);
        }
        for (HoldLines client : stalled) {
            client.socket.getOutputStream().write(new byte[5_000]);
        }
        small.ping();

        until(() -> stalled.stream().anyMatch(HoldTest::isClosed));
        small.hold(1, "'lock':'a','bearerToken':'" + "t".repeat(16_000) + "'");
        small.granted(1);
    }

    private static boolean isClosed(HoldLines client) {
        try {
            return client.hasEnded();
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    /** Takes locks, each with a large token of its own, and returns how many fit. */
    private static int fill(HoldLines client) throws IOException {
        for (int id = 1; id < 200; id++) {
            client.hold(id, "'lock':'a','shared':true,'bearerToken':'" + id + "t".repeat(16_000) + "'");
            JsonObject answer = client.next();
            if (!answer.has("granted")) {
                assertThat(answer.toString()).contains("OVERLOADED", "no memory for another hold");
                return id - 1;
            }
        }
        throw new AssertionError("no hold was refused");
    }

    @Test
    void theHoldsOfAllStreamsShareALimitedMemory() throws Exception {
        start(Form.AGENT);
        HoldLines greedy = connect().open("greedy");
        int fitting = fill(greedy);
        HoldLines other = connect().open("other");
        int few = fill(other);
        assertThat(few).isBetween(1, fitting / 8);

        for (int id = 1; id <= few; id++) {
            other.drop(id);
            other.ended(id);
        }
        greedy.send("{'close':{}}");
        assertThat(greedy.hasEnded()).isTrue();
        assertThat(fill(other)).isEqualTo(fitting);
    }

    @Test
    void holdsOfOneKindLeaveRoomForTheOtherKinds() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect().open("web");
        int id = fill(client) + 1;

        for (String other : List.of("'election':'e'", "'key':'k'", "'group':{'name':'g'}")) {
            client.hold(++id, other + ",'bearerToken':'" + id + "t".repeat(16_000) + "'");
            client.granted(id);
        }
    }

    @ParameterizedTest
    @EnumSource
    void boundKeysLeaveRoomForACandidate(Form form) throws Exception {
        start(form);
        HoldLines client = connect().open("web");
        int id = 0;
        while (id <= CallLimits.DEFAULT.watchesMax()) {
            client.hold(++id, "'key':'k" + id + "'");
            client.granted(id);
        }

        client.hold(++id, "'election':'e'");
        client.granted(id);
    }

    @Test
    void anUnchangedTokenCountsOnce() throws Exception {
        start(Form.MEMBER);
        HoldLines client = connect().open("web");
        for (int id = 1; id <= 150; id++) {
            client.hold(id, "'lock':'a','shared':true,'bearerToken':'" + "t".repeat(16_000) + "'");
            client.granted(id);
        }
    }

    @Test
    void theSidecarStopsReadingFromAClientThatDoesNotRead() throws Exception {
        start(Form.MEMBER);
        HoldLines stalled = connect().open("stalled");
        HoldLines other = connect().open("other");
        stalled.socket.setSendBufferSize(16 << 10);
        int linesMax = 100_000;
        var sent = new AtomicInteger();
        var writer = new FutureTask<>(() -> {
            while (sent.get() < linesMax) {
                stalled.hold(sent.incrementAndGet(), " ".repeat(1_000) + "'shared':true"); // each is refused
            }
            return sent;
        });
        Thread.ofPlatform().daemon().start(writer);

        until(() -> {
            int before = sent.get();
            for (int i = 0; i < 200; i++) {
                other.ping();
            }
            return before > 0 && sent.get() == before;
        });

        assertThat(writer).isNotDone();
        other.hold(1, "'lock':'a'");
        other.granted(1);
        int blocked = sent.get();
        for (int id = 1; id <= blocked; id++) {
            assertThat(stalled.ended(id)).startsWith("ARGUMENT_INVALID");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aPodWith64WorkersFitsTheLimits(Form form) throws Exception {
        start(form);
        List<HoldLines> workers = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            workers.add(connect().open("worker-" + i));
        }
        // Each worker also has two watches, and together they have more connections than requests may have.
        List<AutoCloseable> watches = new ArrayList<>();
        for (int i = 0; i < 2 * workers.size(); i++) {
            watches.add(URI.create("http://127.0.0.1:" + sidecar.ports().ofHttp() + "/v1/watch/config/")
                    .toURL().openStream());
        }
        for (HoldLines worker : workers) {
            worker.hold(1, "'lock':'pool','permits':64");
        }
        List<Long> tokens = new ArrayList<>();
        for (HoldLines worker : workers) {
            tokens.add(worker.granted(1));
        }
        assertThat(tokens).doesNotHaveDuplicates();
        assertThat(lock("pool").getHoldersCount()).isEqualTo(64);
        for (AutoCloseable watch : watches) {
            watch.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void overGrpcCompletingTheStreamClosesTheSession(Form form) throws Exception {
        start(form);
        var received = new Received<HoldResponse>();
        StreamObserver<HoldRequest> requests = HoldServiceGrpc.newStub(sidecar.channel).hold(received);
        requests.onNext(HoldRequest.newBuilder().setOpen(HoldRequest.Open.newBuilder()
                .setTtl(Durations.fromHours(1))).build());
        requests.onNext(
                HoldRequest.newBuilder().setHold(HoldRequest.Hold.newBuilder().setId(1).setLock("a"))
                        .build());
        assertThat(received.next().hasOpened()).isTrue();
        assertThat(received.next().getGranted().getFencingToken())
                .isEqualTo(lock("a").getHolders(0).getFencingToken());

        requests.onCompleted();

        received.end();
        assertThat(lock("a").getHoldersList()).isEmpty();
    }
}
