package dev.synod.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.admin.v1.AdminServiceGrpc;
import dev.synod.admin.v1.ListTroublesRequest;
import dev.synod.admin.v1.ListTroublesResponse;
import dev.synod.bytes.Bytes;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.member.Answer;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.tls.PeerRole;
import dev.synod.node.tls.PeerSecurity;
import dev.synod.state.Command;
import dev.synod.state.KeyRange;
import dev.synod.state.Label;
import dev.synod.state.LockMode;
import dev.synod.state.Operation;
import dev.synod.state.Reply;
import dev.synod.state.Request;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a member reports to the operator about teams with agents. Each test has its own names. */
@Tag("whole")
@Timeout(180)
final class TroublesTest {
    private static final String RULES = """
            agent:billing  read,write,hold common/
            agent:shipping read,write,hold common/
            agent:audit    read            common/
            """;
    private static final List<AutoCloseable> STARTED = new ArrayList<>();
    private static final Map<String, AgentNode> AGENTS = new HashMap<>();

    private static Node member;
    private static ManagedChannel admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        var authority = new Certificates(folder);
        Files.writeString(folder.resolve("allowed-agents"), """
                billing billing billing
                shipping shipping shipping
                audit audit audit
                many many many
                full full full
                """);
        var cluster = new Cluster(folder, 1, 1, authority.issue(PeerRole.MEMBER),
                Map.of(Setting.ACCESS_FILE, Files.writeString(folder.resolve("rules"), RULES).toString()));
        STARTED.add(cluster);
        member = cluster.nodes.get(cluster.awaitLeader());
        for (String team : List.of("billing", "shipping", "audit", "full")) {
            AgentNode agent = AgentNode.start(
                    LoopbackMember
                            .secured(Cluster.settings(folder, team), authority.issueToNamespace(team, team))
                            .with(Setting.FORM, "agent")
                            .with(Setting.MEMBERS, "127.0.0.1:" + member.ports().ofPeers()),
                    (code, message, cause) -> cluster.halts.add(message));
            STARTED.add(agent);
            AGENTS.put(team, agent);
            await().atMost(Cluster.PATIENCE).until(agent::connected);
        }
        admin = NettyChannelBuilder.forAddress("localhost", member.ports().ofAdmin())
                .sslContext(Objects
                        .requireNonNull(PeerSecurity.of(authority.issue(PeerRole.OPERATOR)).client()))
                .build();
        STARTED.add(admin::shutdownNow);
    }

    @AfterAll
    static void stop() throws Exception {
        for (AutoCloseable next : STARTED.reversed()) {
            next.close();
        }
    }

    private static AgentNode agent(String team) {
        return Objects.requireNonNull(AGENTS.get(team));
    }

    private static HoldLines client(String team, String pod) throws IOException {
        var client = new HoldLines(agent(team).ports().ofHttp()).open(pod);
        STARTED.add(client);
        return client;
    }

    private static void ask(HoldLines client, String job) throws IOException {
        client.hold(1, "'job':{'name':'%s','schedule':'@every 8784h'},'wait':'0s'".formatted(job));
    }

    private static void fail(HoldLines client, String job) throws IOException {
        ask(client, job);
        client.granted(1);
        client.send("{'drop':{'id':1,'outcome':'JOB_OUTCOME_FAILED','error':'password=hunter2'}}");
        assertThat(client.ended(1)).startsWith("DROPPED");
    }

    private static Reply reply(Command command) {
        return ((Answer.Replied) member.coordinator().submit(command, Cluster.PATIENCE).join()).reply();
    }

    private static List<String> troubles(String name) {
        ListTroublesResponse response = await().atMost(Cluster.PATIENCE).until(
                () -> AdminServiceGrpc.newBlockingStub(admin)
                        .listTroubles(ListTroublesRequest.getDefaultInstance()),
                ListTroublesResponse::getSurveyed);
        assertThat(response.toString()).doesNotContain("hunter2");
        return response.getTroublesList().stream().filter(it -> it.getName().startsWith(name))
                .map(it -> "%s: %s %s/%s %s %s".formatted(it.getKubernetesNamespace(), it.getKind(),
                        it.getSynodNamespace(), it.getName(), it.getReason(), it.getPod()).strip())
                .toList();
    }

    private static void awaitTroubles(String name, String... expected) {
        await().atMost(Cluster.PATIENCE)
                .untilAsserted(() -> assertThat(troubles(name)).containsExactlyInAnyOrder(expected));
    }

    @Test
    void aJobOrGroupWithoutARightIsReportedOnlyToTheTeamThatAsksForIt() throws IOException {
        HoldLines stranger = client("billing", "web-0");
        ask(stranger, "@shipping/denied");
        assertThat(stranger.ended(1)).startsWith("PERMISSION_DENIED");
        stranger.hold(2, "'group':{'name':'@shipping/denied','shards':4}");
        assertThat(stranger.ended(2)).startsWith("PERMISSION_DENIED");
        HoldLines reader = client("audit", "reader-0");
        ask(reader, "@common/denied");
        assertThat(reader.ended(1)).startsWith("PERMISSION_DENIED");

        awaitTroubles("denied", "billing: KIND_JOB shipping/denied REASON_MISSING_RIGHT web-0",
                "billing: KIND_GROUP shipping/denied REASON_MISSING_RIGHT web-0",
                "audit: KIND_JOB common/denied REASON_MISSING_RIGHT reader-0");
    }

    @Test
    void aJobThatAFullShareRefusesIsReportedUntilItRuns() throws IOException {
        HoldLines client = client("full", "web-0");
        int count = 0;
        for (int bytes : List.of(256 << 10, 4 << 10, 1)) {
            Reply last;
            do {
                last = reply(Command.Commit.of(Request.NONE,
                        new Operation.Put("full/value-" + count++, Bytes.of(new byte[bytes]))));
            } while (!(last instanceof Reply.Refused));
        }
        ask(client, "@full/cramped");
        assertThat(client.ended(1)).startsWith("STATE_QUOTA");
        awaitTroubles("cramped", "full: KIND_JOB full/cramped REASON_NO_SPACE web-0");

        reply(Command.Commit.of(Request.NONE, new Operation.Delete(KeyRange.prefix("full/value-"))));
        await().atMost(Cluster.PATIENCE).until(() -> {
            HoldLines next = client("full", "web-1");
            ask(next, "@full/cramped");
            return next.next().has("granted");
        });
        awaitTroubles("cramped");
    }

    @Test
    void aFailingJobIsReportedToTheTeamsThatTakePartUntilItIsDeleted() throws IOException {
        client("audit", "shop-0"); // has the same name, but may not run the jobs
        client("shipping", "ship-0"); // may run the shared job, but does not
        fail(client("billing", "shop-0"), "@billing/failing");
        fail(client("billing", "shop-0"), "@common/failing");

        awaitTroubles("failing", "billing: KIND_JOB billing/failing REASON_FAILING shop-0",
                "billing: KIND_JOB common/failing REASON_FAILING shop-0");

        reply(Command.Commit.of(Request.NONE,
                new Operation.Delete(KeyRange.of("common/_synod-job/failing"))));
        awaitTroubles("failing", "billing: KIND_JOB billing/failing REASON_FAILING shop-0");
    }

    @Test
    void aThousandOverdueJobsOfOneTeamHideNoneOfAnother() {
        Bytes overdue = Bytes.of("synod-job 1\n@daily\tUTC\t3600\t1\tgone-0\t1\t2".getBytes(UTF_8));
        IntStream.rangeClosed(0, 1_000)
                .mapToObj(i -> new Operation.Put((i < 1_000 ? "many" : "shipping") + "/_synod-job/late-" + i,
                        overdue))
                .gather(Gatherers.windowFixed(100))
                .forEach(puts -> reply(Command.Commit.of(Request.NONE, puts.toArray(Operation[]::new))));

        await().atMost(Cluster.PATIENCE).untilAsserted(() -> assertThat(troubles("late")).hasSize(10)
                .contains("shipping: KIND_JOB shipping/late-1000 REASON_OVERDUE gone-0"));
    }

    private static void storeStuck(String lock, List<Label> labels) {
        long session = ((Reply.Attached) reply(
                new Command.OpenSession(600_000, "old-0", labels, Bytes.of(new byte[32])))).session();
        long token = ((Reply.Granted) reply(new Command.AcquireLock(Request.unremembered(session),
                "common/" + lock, "me", LockMode.EXCLUSIVE, 1, true))).token();
        reply(Command.Commit.of(Request.unremembered(session), new Operation.Put(
                "common/_synod-stuck/" + token, Bytes.of(("LOCK 1 " + lock).getBytes(UTF_8)), session)));
    }

    @Test
    void stuckWorkAndACrashingGroupBelongToTheTeamsOfTheirSessions() {
        storeStuck("stuck-without-room",
                IntStream.range(10, 26).mapToObj(i -> new Label("k" + i, "v")).toList());
        storeStuck("stuck", List.of(new Label(Label.KUBERNETES_NAMESPACE, "shipping")));
        GroupMetricsTest.storeCrashing(member);

        awaitTroubles("stuck", "shipping: KIND_LOCK common/stuck REASON_STUCK old-0");
        // The stored replica takes no shard, so the group is soon unserved too.
        await().atMost(Cluster.PATIENCE).untilAsserted(() -> assertThat(troubles("orders"))
                .contains(": KIND_GROUP shop/orders REASON_FAILING").allMatch(it -> it.startsWith(": ")));
    }

    @Test
    void aGroupWhoseReplicasHaveDiedIsReportedToTheOwnerOfItsNamespace() throws IOException {
        HoldLines client = client("shipping", "ship-7");
        client.hold(1, "'group':{'name':'@shipping/dead','shards':1,'previousShards':[0]}");
        client.granted(1);
        client.hold(2, "'shardOf':'@shipping/dead'");
        client.granted(2);

        client.send("{'close':{}}");

        awaitTroubles("dead", "shipping: KIND_GROUP shipping/dead REASON_UNSERVED");
    }

    @Test
    void theOverviewThroughAnAgentHasTheOwnAndTheSharedNamesOfItsTeam() throws IOException {
        fail(client("audit", "a-0"), "@audit/seen");
        fail(client("shipping", "s-0"), "@common/seen");
        fail(client("shipping", "s-0"), "@shipping/seen");
        ManagedChannel channel = NettyChannelBuilder
                .forAddress("127.0.0.1", agent("audit").ports().ofNative()).usePlaintext().build();
        STARTED.add(channel::shutdownNow);

        assertThat(OverviewServiceGrpc.newBlockingStub(channel)
                .getOverview(GetOverviewRequest.getDefaultInstance()).getJobsList())
                .map(job -> job.getSpec().getName()).filteredOn(name -> name.endsWith("/seen"))
                .containsExactly("audit/seen", "common/seen");
    }
}
