package dev.synod.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.apache.zookeeper.CreateMode.EPHEMERAL;
import static org.apache.zookeeper.CreateMode.PERSISTENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.JsonFormat;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.HoldRequest;
import dev.synod.coordination.v1.HoldResponse;
import dev.synod.coordination.v1.HoldServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.tls.PeerRole;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Teams behind real agents, in a cluster without rules. The team {@code plain} has {@code default}. */
@Tag("whole")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SeparateTeamsTest {
    private static final String PACKAGE = "synod.coordination.v1.";
    private static final String TEAMS =
            "billing billing billing\nshipping shipping shipping\nplain plain default\n";
    private static final List<ACL> OPEN = Collections.singletonList(new ACL(31, new Id("world", "anyone")));

    /** What a call needs beside the namespace, the name and the session to aim at another team. */
    private static final Map<String, String> MORE = Map.of(
            "ValueService/Commit", "{success: [{read: {range: {prefix: ''}}}]}",
            "LockService/CheckFencingToken", "{fence: {name: 'secret'}}",
            "SessionService/ReportStuckWork", "{fences: [{name: 'secret'}]}");

    /** The methods that every team may call. Other tests check what they show. */
    private static final List<String> FOR_ALL = List.of("AccessService/WhoAmI", "AccessService/CheckAccess",
            "OverviewService/GetOverview", "SessionService/CreateSession", "SessionService/AttachSession",
            "HoldService/Hold");

    private final HttpClient http = HttpClient.newHttpClient();
    private final List<AutoCloseable> started = new ArrayList<>();
    private Path folder;
    private Certificates authority;
    private Node member;
    private Team billing;
    private Team shipping;
    private Team plain;

    private record Team(AgentNode agent, ManagedChannel channel) {
        int zooKeeperPort() {
            return agent.ports().port(Setting.LISTEN_ZOOKEEPER);
        }
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        authority = new Certificates(folder);
        allow(TEAMS + "moving moving default\n");
        Cluster cluster = open(new Cluster(folder, 1, authority.issue(PeerRole.MEMBER)));
        member = cluster.nodes.get(cluster.awaitLeader());
        billing = team("billing", "billing");
        shipping = team("shipping", "shipping");
        plain = team("plain", "");
    }

    @AfterAll
    void stop() throws Exception {
        http.shutdownNow();
        for (AutoCloseable next : started.reversed()) {
            next.close();
        }
    }

    private <T extends AutoCloseable> T open(T part) {
        started.add(part);
        return part;
    }

    private void allow(String lines) throws Exception {
        Files.move(Files.writeString(folder.resolve("next"), lines), folder.resolve("allowed-agents"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private Team team(String name, String defaultNamespace) throws Exception {
        AgentNode agent = open(AgentNode.start(LoopbackMember
                .secured(Cluster.settings(folder, name), authority.issueToNamespace(name, name))
                .with(Setting.FORM, "agent").with(Setting.DEFAULT_NAMESPACE, defaultNamespace)
                .with(Setting.MEMBERS, "127.0.0.1:" + member.ports().ofPeers()),
                (code, message, cause) -> fail(message)));
        await().atMost(Cluster.PATIENCE).until(agent::connected);
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", agent.ports().ofNative()).usePlaintext().build();
        started.add(channel::shutdownNow);
        return new Team(agent, channel);
    }

    /** Returns the status and the body. */
    private String ask(Team team, String method, String path, String body) throws Exception {
        var response = http.send(request(team, path).header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"'))).build(),
                BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static HttpRequest.Builder request(Team team, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + team.agent.ports().ofHttp() + path));
    }

    private String call(Team team, String method, String body) throws Exception {
        return ask(team, "POST", "/v1/" + method, body);
    }

    /** Asks for a lock in a new stream, and returns the first answer about it. */
    private HoldResponse hold(Team team, String namespace, String lock) {
        var received = new Received<HoldResponse>();
        StreamObserver<HoldRequest> requests = HoldServiceGrpc.newStub(team.channel).hold(received);
        requests.onNext(HoldRequest.newBuilder().setOpen(HoldRequest.Open.newBuilder().setIdentity(lock)
                .setNamespace(namespace).setTtl(Durations.fromMinutes(5))).build());
        assertThat(received.next().hasOpened()).isTrue();
        requests.onNext(
                HoldRequest.newBuilder().setHold(HoldRequest.Hold.newBuilder().setId(1).setLock(lock))
                        .build());
        return received.next();
    }

    @Test
    void everyMethodRefusesTheNamesAndTheSessionsOfAnotherTeam() throws Exception {
        assertThat(ask(billing, "PUT", "/v1/values/secret", "value")).startsWith("200");
        assertThat(hold(billing, "", "secret").hasGranted()).isTrue();
        CreateSessionResponse session = SessionServiceGrpc.newBlockingStub(billing.channel)
                .createSession(CreateSessionRequest.newBuilder().setTtl(Durations.fromMinutes(5)).build());

        List<MethodDescriptor<?, ?>> methods = billing.agent.api().services().stream()
                .flatMap(service -> service.getServiceDescriptor().getMethods().stream())
                .filter(method -> method.getFullMethodName().startsWith(PACKAGE))
                .filter(method -> !FOR_ALL.contains(nameOf(method))).toList();
        assertThat(methods).hasSizeGreaterThan(35);
        for (Team stranger : List.of(shipping, plain)) {
            for (MethodDescriptor<?, ?> method : methods) {
                assertThat(aim(stranger, method, session.getSessionNumber()).getCode()).as(nameOf(method))
                        .isEqualTo(Status.Code.PERMISSION_DENIED);
            }
            assertThat(call(stranger, "SessionService/CloseSession",
                    "{'force':true,'sessionId':%s}".formatted(session.getSessionNumber()))).startsWith("403");
            assertThat(call(stranger, "ValueService/GetValue", "{'key':'@billing/secret'}"))
                    .startsWith("403");
            assertThat(call(stranger, "JobService/PruneJobs", "{'allNamespaces':true}")).startsWith("403");
            assertThat(hold(stranger, "billing", "other").toString()).contains("may not hold billing/other");
            assertThat(call(stranger, "OverviewService/GetOverview", "{}")).startsWith("200")
                    .doesNotContain("secret", "billing");
            assertThat(call(stranger, "AccessService/CheckAccess", "{'namespace':'billing','verb':1}"))
                    .contains("may not read billing/");

            var attached = new Received<AttachSessionResponse>();
            SessionServiceGrpc.newStub(stranger.channel).attachSession(attached)
                    .onNext(AttachSessionRequest.newBuilder().setAttach(AttachSessionRequest.Attach
                            .newBuilder().setSessionId(session.getSessionNumber())
                            .setSecret(session.getSecret().substring(1).concat(ByteString.copyFromUtf8("x"))))
                            .build());
            assertThat(attached.any()).isInstanceOf(Throwable.class);
        }
        assertThat(ask(billing, "GET", "/v1/values/secret", "")).startsWith("200").contains("value");
        assertThat(call(billing, "OverviewService/GetOverview", "{}")).contains("billing/secret");
        assertThat(call(billing, "SessionService/GetSession",
                "{'sessionId':'%s'}".formatted(session.getSessionId()))).startsWith("200");
    }

    private static String nameOf(MethodDescriptor<?, ?> method) {
        return method.getFullMethodName().substring(PACKAGE.length());
    }

    /** Calls a method for the name {@code secret} and a session of billing, and returns how it ends. */
    @SuppressWarnings("unchecked") // the request is parsed by the method itself
    private static Status aim(Team team, MethodDescriptor<?, ?> any, long session) throws Exception {
        var method = (MethodDescriptor<Object, Object>) any;
        var schema = (ProtoMethodDescriptorSupplier) requireNonNull(method.getSchemaDescriptor());
        Descriptors.Descriptor type = schema.getMethodDescriptor().getInputType();
        Message.Builder request = DynamicMessage.newBuilder(type);
        Map.<String, Object>of("namespace", "billing", "name", "secret", "key", "secret",
                "owner_id", "o", "candidate_id", "c", "session_id", session)
                .forEach((name, value) -> {
                    if (type.findFieldByName(name) != null) {
                        request.setField(type.findFieldByName(name), value);
                    }
                });
        JsonFormat.parser().merge(MORE.getOrDefault(nameOf(method), "{}"), request);
        var received = new Received<Object>();
        ClientCalls.asyncServerStreamingCall(team.channel.newCall(method, CallOptions.DEFAULT),
                method.parseRequest(new ByteArrayInputStream(request.build().toByteArray())), received);
        return received.any() instanceof Throwable error ? Status.fromThrowable(error) : Status.OK;
    }

    @Test
    void requestsWithoutANamespaceUseThatOfTheAgent() throws Exception {
        for (Team team : List.of(billing, shipping, plain)) {
            assertThat(ask(team, "GET", "/v1/values/colour", "")).startsWith("404");
            ValueServiceGrpc.newBlockingStub(team.channel)
                    .putValue(PutValueRequest.newBuilder().setKey("colour").build());
            assertThat(hold(team, "", "nightly").hasGranted()).isTrue();
            assertThat(ask(team, "GET", "/v1/elections/a/is-leader", "")).startsWith("409");
            try (var lines = http.send(request(team, "/v1/watch/colour").build(), BodyHandlers.ofLines())
                    .body()) {
                assertThat(lines.findFirst()).get().asString().contains("colour");
            }
        }
        assertThat(ask(shipping, "GET", "/v1/values/colour?namespace=shipping", "")).startsWith("200");
        assertThat(ask(shipping, "GET", "/v1/values/colour?namespace=default", "")).startsWith("403")
                .contains("own Synod namespace is shipping, but the call uses default");
        assertThat(ask(shipping, "GET", "/v1/values/@comon/colour?namespace=shipping", "")).startsWith("403")
                .doesNotContain("SYNOD_NAMESPACE");
        assertThat(call(shipping, "OverviewService/GetOverview", "{\"prefix\":\"@shipping/\"}"))
                .contains("members").doesNotContain("NAME_INVALID");
        assertThat(call(plain, "OverviewService/GetOverview", "{}")).contains("default/nightly");
    }

    @Test
    void aTeamMustLeaveRoomForTheLabelOfItsNamespace() {
        var request = CreateSessionRequest.newBuilder();
        for (int i = 1; i < 16; i++) {
            request.putLabels("label" + i, "");
        }
        var sessions = SessionServiceGrpc.newBlockingStub(shipping.channel);
        assertThat(sessions.createSession(request.build()).getSessionNumber()).isPositive();

        request.putLabels("label16", "");
        assertThatThrownBy(() -> sessions.createSession(request.build()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "at most 15", "synod.dev/namespace");
    }

    @Test
    void aTeamGetsAnotherSynodNamespaceWithoutARestart() throws Exception {
        Team moving = team("moving", "");
        assertThat(ask(moving, "PUT", "/v1/values/moved", "")).startsWith("200");

        allow(TEAMS + "moving moving moving\n");

        await().atMost(Cluster.PATIENCE)
                .until(() -> ask(moving, "GET", "/v1/values/moved", "").startsWith("403"));
        assertThat(ask(moving, "PUT", "/v1/values/moved?namespace=moving", "")).startsWith("200");
        assertThat(ask(plain, "GET", "/v1/values/moved?namespace=moving", "")).startsWith("403");
    }

    private ZooKeeper connect(Team team, String chroot) throws Exception {
        return open(new ZooKeeper("127.0.0.1:" + team.zooKeeperPort() + chroot, 40_000, event -> {}));
    }

    private static String word(Team team, String word) throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), team.zooKeeperPort())) {
            socket.getOutputStream().write(word.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    @Test
    void eachTeamHasItsOwnNodesAndLearnsNothingOfThoseOfAnother() throws Exception {
        CuratorFramework curator = open(CuratorFrameworkFactory
                .newClient("127.0.0.1:" + billing.zooKeeperPort(), new RetryOneTime(1)));
        curator.start();
        curator.create().creatingParentsIfNeeded().forPath("/teams/billing");
        ZooKeeper owner = connect(billing, "/teams/billing");
        owner.create("/secret", new byte[1], OPEN, EPHEMERAL);

        for (ZooKeeper stranger : List.of(connect(shipping, ""), connect(plain, ""))) {
            assertThat(List.<ThrowingCallable>of(() -> stranger.exists("/teams/billing/secret", false),
                    () -> stranger.delete("/teams/billing/secret", -1),
                    () -> stranger.create("/teams/billing/a", null, OPEN, PERSISTENT),
                    () -> stranger.create("/outside", new byte[1], OPEN, PERSISTENT),
                    () -> stranger.addWatch("/teams/billing", _ -> {}, AddWatchMode.PERSISTENT_RECURSIVE),
                    () -> stranger.addWatch("/", _ -> {}, AddWatchMode.PERSISTENT_RECURSIVE),
                    () -> stranger.getChildren("/teams", false), () -> stranger.setACL("/teams", OPEN, -1),
                    () -> stranger.setACL("/", OPEN, -1)))
                    .allSatisfy(it -> assertThatThrownBy(it).isInstanceOf(NoAuthException.class));
            assertThat(stranger.getEphemerals("/")).isEmpty();
        }
        String session = "sid=0x%x,".formatted(owner.getSessionId());
        assertThat(word(billing, "cons")).contains(session);
        for (Team stranger : List.of(shipping, plain)) {
            assertThat(word(stranger, "cons")).contains("sid=").doesNotContain(session);
            assertThat(List.of(word(stranger, "dump"), word(stranger, "wchp"), word(stranger, "crst")))
                    .allMatch(answer -> answer.contains("needs an access rule"));
            assertThat(call(stranger, "SessionService/CloseSession",
                    "{'sessionId':'%s'}".formatted(owner.getSessionId()))).startsWith("403");
        }
        ZooKeeper thief = open(new ZooKeeper("127.0.0.1:" + shipping.zooKeeperPort(), 40_000, _ -> {},
                owner.getSessionId(), new byte[16]));
        await().atMost(Cluster.PATIENCE).until(() -> !thief.getState().isAlive());
        assertThat(owner.getData("/secret", false, null)).hasSize(1);
    }
}
