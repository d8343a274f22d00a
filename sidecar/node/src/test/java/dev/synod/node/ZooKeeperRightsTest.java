package dev.synod.node;

import static org.apache.zookeeper.CreateMode.EPHEMERAL;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.apache.zookeeper.CreateMode.PERSISTENT_SEQUENTIAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerRole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Access rules for ZooKeeper's own client. The team {@code billing} is a container with a token beside the
 * member, or an agent with a certificate.
 */
@Tag("whole")
@ParameterizedClass
@EnumSource(Form.class)
@Execution(ExecutionMode.CONCURRENT)
final class ZooKeeperRightsTest {
    private static final int TIMEOUT_MILLIS = 40_000;
    private static final List<ACL> OPEN = Collections.singletonList(new ACL(31, new Id("world", "anyone")));
    private static final String RULES = """
            container:admin  *           path:/
            TEAM             read,write  path:/teams/billing
            TEAM             read        path:/shared
            anonymous        read        path:/shared
            """;

    private static CertificateFiles ofMember;
    private static CertificateFiles ofAgent;

    private final ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
    private final LinkedBlockingQueue<WatchedEvent> events = new LinkedBlockingQueue<>();
    private final Watcher watcher = event -> {
        if (event.getPath() != null) {
            events.add(event);
        }
    };
    private final Form form;
    @TempDir private Path folder;
    private Cluster cluster;
    private int memberPort;
    private int teamPort;
    private ZooKeeper admin;
    private ZooKeeper team;

    ZooKeeperRightsTest(Form form) {
        this.form = form;
    }

    @BeforeAll
    static void issue(@TempDir Path folder) throws Exception {
        Certificates authority = new Certificates(folder);
        ofMember = authority.issue(PeerRole.MEMBER);
        ofAgent = authority.issueToAgent("billing");
    }

    @BeforeEach
    void start() throws Exception {
        Path tokens = Files.createDirectory(folder.resolve("tokens"));
        Files.writeString(tokens.resolve("admin"), "of-admin");
        Files.writeString(tokens.resolve("billing"), "of-billing");
        cluster = open(new Cluster(folder, 1, 1, ofMember, Map.of(Setting.CLIENT_TOKENS, tokens.toString(),
                Setting.ACCESS_FILE, write(RULES).toString())));
        cluster.awaitLeader();
        Ports ports = cluster.nodes.getFirst().ports();
        memberPort = ports.port(Setting.LISTEN_ZOOKEEPER);
        teamPort = memberPort;
        if (form == Form.AGENT) {
            AgentNode agent = open(AgentNode.start(
                    LoopbackMember.secured(Cluster.settings(folder, "agent"), ofAgent)
                            .with(Setting.FORM, "agent")
                            .with(Setting.MEMBERS, "127.0.0.1:" + ports.ofPeers()),
                    (code, message, cause) -> cluster.halts.add(message)));
            await().atMost(Cluster.PATIENCE).until(agent::connected);
            teamPort = agent.ports().port(Setting.LISTEN_ZOOKEEPER);
        }
        admin = connect(memberPort, "of-admin");
        team = connect(teamPort, "of-billing");
        for (String path : List.of("/shared", "/secret", "/secret/child")) {
            admin.create(path, new byte[] {1}, OPEN, PERSISTENT);
        }
    }

    @AfterEach
    void end() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
        assertThat(cluster.halts).isEmpty();
    }

    private <T extends AutoCloseable> T open(T part) {
        opened.push(part);
        return part;
    }

    private Path write(String rules) throws IOException {
        String name = form == Form.AGENT ? "agent:billing" : "container:billing";
        return Files.move(Files.writeString(folder.resolve("next"), rules.replace("TEAM", name)),
                folder.resolve("rules"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Requests wait in the client until it is connected. */
    private ZooKeeper connect(int port, String token) throws IOException {
        ZooKeeper client = open(new ZooKeeper("127.0.0.1:" + port, TIMEOUT_MILLIS, event -> {}));
        if (!token.isEmpty()) {
            client.addAuthInfo("token", token.getBytes(StandardCharsets.UTF_8));
        }
        return client;
    }

    private void createOwnNode() throws Exception {
        team.create("/teams", null, OPEN, PERSISTENT);
        team.create("/teams/billing", null, OPEN, PERSISTENT);
    }

    private static void assertRefused(ThrowingCallable... requests) {
        assertThat(requests)
                .allSatisfy(request -> assertThatThrownBy(request).isInstanceOf(NoAuthException.class));
    }

    private String nextEvent() throws InterruptedException {
        WatchedEvent event = events.poll(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        assertThat(event).isNotNull();
        return event.getType() + " " + event.getPath();
    }

    private void awaitTeamReads(String path, boolean allowed) {
        await().atMost(Cluster.PATIENCE).until(() -> {
            try {
                team.getData(path, false, null);
                return allowed;
            } catch (NoAuthException e) {
                return !allowed;
            } catch (KeeperException.ConnectionLossException e) {
                return false;
            }
        });
    }

    private String word(String word) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), teamPort)) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aClientReadsAndWritesOnlyBelowItsPaths() throws Exception {
        createOwnNode();
        admin.create("/secret/ephemeral", null, OPEN, EPHEMERAL);
        assertThat(team.create("/teams/billing/", null, OPEN, PERSISTENT_SEQUENTIAL))
                .isEqualTo("/teams/billing/0000000000");
        team.create("/teams/billing/mine", null, OPEN, EPHEMERAL);
        team.setData("/teams/billing", new byte[1], -1);
        team.setACL("/teams/billing", OPEN, -1);
        team.delete("/teams/billing/0000000000", -1);
        assertThat(team.getChildren("/teams/billing", false)).containsExactly("mine");
        assertThat(team.getData("/shared", false, null)).containsExactly(1);
        assertThat(team.getEphemerals("/")).containsExactly("/teams/billing/mine");

        assertRefused(() -> team.getData("/secret", false, null), () -> team.exists("/secret", false),
                () -> team.exists("/missing", false), () -> team.getChildren("/secret", false),
                () -> team.getChildren("/teams", false), () -> team.getACL("/secret", null),
                () -> team.getAllChildrenNumber("/"), () -> team.setData("/shared", null, -1),
                () -> team.setACL("/shared", OPEN, -1), () -> team.delete("/shared", -1),
                () -> team.setData("/teams", null, -1),
                () -> team.create("/shared/child", null, OPEN, PERSISTENT),
                () -> team.create("/teams/billing2", null, OPEN, PERSISTENT),
                () -> team.create("/teams/billing", null, OPEN, PERSISTENT_SEQUENTIAL));
        assertThat(admin.getChildren("/teams", false)).containsExactly("billing");
        assertThat(List.of(word("dump"), word("wchp"), word("wchc"), word("srst")))
                .allMatch(answer -> answer.contains("needs an access rule for the path /"));
        assertThat(word("srvr")).contains("Mode: standalone");
    }

    @Test
    void aTransactionFailsAsAWholeAndSeveralReadsFailOneByOne() throws Exception {
        createOwnNode();
        Op own = Op.create("/teams/billing/a", null, OPEN, PERSISTENT);
        for (Op foreign : List.of(Op.delete("/secret/child", -1), Op.check("/secret", -1))) {
            assertThatThrownBy(() -> team.multi(List.of(own, foreign, own))).isInstanceOfSatisfying(
                    NoAuthException.class,
                    refused -> assertThat(refused.getResults())
                            .extracting(result -> Code.get(((OpResult.ErrorResult) result).getErr()))
                            .containsExactly(Code.OK, Code.NOAUTH, Code.RUNTIMEINCONSISTENCY));
        }
        assertThat(team.multi(List.of(Op.check("/shared", 0), own))).hasSize(2);

        List<OpResult> read = team.multi(
                List.of(Op.getData("/secret"), Op.getChildren("/teams/billing"), Op.getChildren("/")));
        assertThat(List.of(read.getFirst(), read.getLast()))
                .containsOnly(new OpResult.ErrorResult(Code.NOAUTH.intValue()));
        assertThat(((OpResult.GetChildrenResult) read.get(1)).getChildren()).containsExactly("a");
    }

    @Test
    void curatorCreatesSharedParentsButNoClientCanLimitOthersWithThem() throws Exception {
        List<ACL> readOnly = Collections.singletonList(new ACL(1, new Id("world", "anyone")));
        assertRefused(() -> team.create("/teams", null, OPEN, EPHEMERAL),
                () -> team.create("/teams", null, readOnly, PERSISTENT),
                () -> team.create("/teams", new byte[1], OPEN, PERSISTENT));

        CuratorFramework curator = open(CuratorFrameworkFactory.builder()
                .connectString("127.0.0.1:" + teamPort).namespace("teams/billing")
                .authorization("token", "of-billing".getBytes(StandardCharsets.UTF_8))
                .retryPolicy(new RetryOneTime(1)).build());
        curator.start();
        var lock = new InterProcessMutex(curator, "/locks/a");
        assertThat(lock.acquire(Cluster.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(admin.getChildren("/teams/billing/locks/a", false)).hasSize(1);
        lock.release();
    }

    @Test
    void aWatchThatIsNoLongerAllowedEndsItsSession() throws Exception {
        createOwnNode();
        assertRefused(() -> team.addWatch("/", watcher, AddWatchMode.PERSISTENT_RECURSIVE),
                () -> team.addWatch("/teams", watcher, AddWatchMode.PERSISTENT),
                () -> team.exists("/secret", watcher));
        write(RULES + "TEAM read path:/");
        awaitTeamReads("/secret", true);
        team.addWatch("/", watcher, AddWatchMode.PERSISTENT_RECURSIVE);
        team.addWatch("/teams", watcher, AddWatchMode.PERSISTENT);
        team.getData("/secret/child", watcher, null);
        admin.setData("/secret", null, -1);
        assertThat(nextEvent()).isEqualTo("NodeDataChanged /secret");

        write(RULES);
        await().atMost(Cluster.PATIENCE).until(() -> !team.getState().isAlive());
        assertThat(events).isEmpty();

        team = connect(teamPort, "of-billing");
        assertThat(team.getData("/shared", false, null)).containsExactly(1);
    }

    @Test
    void aWatchOfChildrenReportsNothingToAClientThatMayOnlySeeTheNode() throws Exception {
        createOwnNode();
        write(RULES + "TEAM read path:/");
        awaitTeamReads("/secret", true);
        team.getChildren("/teams", watcher);
        write(RULES);
        awaitTeamReads("/secret", false);

        admin.create("/teams/other", null, OPEN, PERSISTENT);

        await().atMost(Cluster.PATIENCE).until(() -> !team.getState().isAlive());
        assertThat(events).isEmpty();
    }

    @Test
    void forbiddenWatchesReportNothingAfterAReconnection() throws Exception {
        createOwnNode();
        for (AddWatchMode mode : AddWatchMode.values()) {
            team = connect(teamPort, "of-billing");
            write(RULES + "TEAM read path:/");
            awaitTeamReads("/secret", true);
            team.addWatch("/teams", watcher, mode);
            write(RULES);
            awaitTeamReads("/secret", false);
            team.getTestable().closeSocket();
            awaitTeamReads("/teams/billing", true);

            admin.create("/teams/" + mode, null, OPEN, PERSISTENT);

            await().atMost(Cluster.PATIENCE).until(() -> !team.getState().isAlive());
            assertThat(events).isEmpty();
        }
    }

    @Test
    void aResumedSessionWaitsForARightThatTheMemberDoesNotKnowYet() throws Exception {
        ZooKeeper first = connect(memberPort, "of-admin");
        first.create("/secret/lock", null, OPEN, EPHEMERAL);
        first.getTestable().injectSessionExpiration(); // only in the client, which then never reconnects
        team = open(new ZooKeeper("127.0.0.1:" + teamPort, TIMEOUT_MILLIS, event -> {}, first.getSessionId(),
                first.getSessionPasswd()));
        team.addAuthInfo("token", "of-billing".getBytes(StandardCharsets.UTF_8));
        awaitTeamReads("/shared", true);

        write(RULES + "TEAM read,write path:/secret");
        awaitTeamReads("/secret", true);
        assertThat(team.getEphemerals("/")).containsExactly("/secret/lock");

        write(RULES);
        await().atMost(Cluster.PATIENCE).until(() -> !team.getState().isAlive());
    }

    @Test
    void aSessionThatIsStillAllowedOutlastsNewRulesAndAReconnection() throws Exception {
        createOwnNode();
        team.create("/teams/billing/mine", null, OPEN, EPHEMERAL);
        team.addWatch("/shared", watcher, AddWatchMode.PERSISTENT);

        write(RULES + "TEAM read path:/secret");
        awaitTeamReads("/secret", true);
        team.getTestable().closeSocket();
        awaitTeamReads("/teams/billing/mine", true);

        admin.setData("/shared", null, -1);
        assertThat(nextEvent()).isEqualTo("NodeDataChanged /shared");
    }

    @Test
    void anEphemeralNodeEndsWithItsRightAfterItsClientHasLearnedOfThat() throws Exception {
        createOwnNode();
        var states = new LinkedBlockingQueue<Watcher.Event.KeeperState>();
        ZooKeeper holder = open(new ZooKeeper("127.0.0.1:" + teamPort, 10_000,
                event -> states.add(event.getState())));
        holder.addAuthInfo("token", "of-billing".getBytes(StandardCharsets.UTF_8));
        holder.create("/teams/billing/lock", null, OPEN, EPHEMERAL);

        write(RULES.replace("read,write", "read"));

        await().atMost(Cluster.PATIENCE).until(() -> admin.exists("/teams/billing/lock", false) == null);
        assertThat(states).contains(Watcher.Event.KeeperState.Disconnected);
        await().atMost(Cluster.PATIENCE).until(() -> states.contains(Watcher.Event.KeeperState.Expired));
    }

    @Test
    void aTokenNamesAClientOnlyBesideTheMember() throws Exception {
        ZooKeeper without = connect(teamPort, "");
        ZooKeeper withAdmins = connect(teamPort, "of-admin");
        assertThat(without.getData("/shared", false, null)).containsExactly(1);
        if (form == Form.AGENT) {
            without.create("/teams", null, OPEN, PERSISTENT);
            assertRefused(() -> withAdmins.getData("/secret", false, null));
        } else {
            assertRefused(() -> without.create("/teams", null, OPEN, PERSISTENT));
            assertThat(withAdmins.getData("/secret", false, null)).containsExactly(1);
            ZooKeeper wrong = connect(teamPort, "of-nobody");
            await().atMost(Cluster.PATIENCE).until(() -> !wrong.getState().isAlive());
        }
    }

    @Test
    void rulesForNamesAloneCloseThePortUntilARuleOpensIt() throws Exception {
        write("TEAM read default/");
        awaitTeamReads("/shared", false);
        assertRefused(() -> connect(teamPort, "").delete("/secret/child", -1));

        write("TEAM read default/\n* read,write path:/\nanonymous read,write path:/");
        awaitTeamReads("/secret", true);
        connect(teamPort, "").delete("/secret/child", -1);
        assertThat(word("dump")).startsWith("Sessions with Ephemerals");
    }
}
