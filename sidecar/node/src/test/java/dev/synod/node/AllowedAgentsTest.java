package dev.synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.util.Durations;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AttachSessionRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetOverviewRequest;
import dev.synod.coordination.v1.GetOverviewResponse;
import dev.synod.coordination.v1.GetSessionRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.OverviewServiceGrpc;
import dev.synod.coordination.v1.Session;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.node.core.StartException;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.settings.Setting;
import dev.synod.node.testing.LoopbackMember;
import dev.synod.node.tls.CertificateFiles;
import dev.synod.node.tls.PeerRole;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Members accept the agents of other Kubernetes namespaces only while these are listed. */
@Tag("whole")
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT)
final class AllowedAgentsTest {
    private static final String NAMESPACE = "synod.dev/namespace";
    private static final int READY = 200;

    @TempDir Path folder;

    private final HttpClient http = HttpClient.newHttpClient();
    private final AgentLog log = new AgentLog();
    private final List<AutoCloseable> started = new ArrayList<>();

    @AfterEach
    void stop() throws Exception {
        http.close();
        for (AutoCloseable next : started.reversed()) {
            next.close();
        }
    }

    private Node member(Certificates authority) throws Exception {
        var cluster = new Cluster(folder, 1, authority.issue(PeerRole.MEMBER));
        started.add(cluster);
        return cluster.nodes.get(cluster.awaitLeader());
    }

    private AgentNode agent(Node member, CertificateFiles files) throws Exception {
        return agent(member, files, "");
    }

    private AgentNode agent(Node member, CertificateFiles files, String podNamespace) throws Exception {
        AgentNode agent = AgentNode.start(
                LoopbackMember.secured(Cluster.settings(Path.of("unused"), "agent"), files)
                        .with(Setting.FORM, "agent").with(Setting.POD_NAMESPACE, podNamespace)
                        .with(Setting.MEMBERS, "127.0.0.1:" + member.ports().ofPeers()),
                (code, message, cause) -> fail(message));
        started.add(agent);
        return agent;
    }

    private ManagedChannel channel(AgentNode agent) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", agent.ports().ofNative()).usePlaintext().build();
        started.add(channel::shutdownNow);
        return channel;
    }

    private void awaitReadiness(AgentNode agent, int status) {
        var request = HttpRequest
                .newBuilder(URI.create("http://127.0.0.1:" + agent.ports().ofProbes() + "/healthz/ready"))
                .build();
        await().atMost(Cluster.PATIENCE)
                .untilAsserted(() -> assertThat(http.send(request, BodyHandlers.ofString()).statusCode())
                        .isEqualTo(status));
    }

    /** Only the log and errors have the reason, because it names the team. */
    private void awaitRefusal(AgentNode agent, Node member) {
        log.awaitReason(member.ports().ofPeers(), "does not list the namespace billing with the name bills");
        awaitReadiness(agent, 503);
    }

    private void allow(String lines) throws Exception {
        Files.move(Files.writeString(folder.resolve("next"), lines), folder.resolve("allowed-agents"),
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static boolean acquires(ManagedChannel channel, AttachedSession session) {
        return LockServiceGrpc.newBlockingStub(channel).withDeadlineAfter(30, TimeUnit.SECONDS)
                .acquireLock(AcquireLockRequest.newBuilder().setSessionId(session.id()).setName("nightly")
                        .setOwnerId("worker").build())
                .getAcquired();
    }

    private static Status.Code resultOfRead(ManagedChannel channel) {
        try {
            LockServiceGrpc.newBlockingStub(channel).withDeadlineAfter(100, TimeUnit.MILLISECONDS)
                    .getLock(GetLockRequest.newBuilder().setName("nightly").build());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void theCertificateOfABindingWorksOnlyInItsNamespaceAndThatOfTheClusterInAll() throws Exception {
        var authority = new Certificates(folder);
        allow("billing bills default\n");
        Node member = member(authority);
        CertificateFiles ofBinding = authority.issueToNamespace("billing", "bills");

        assertThatThrownBy(() -> agent(member, ofBinding, "billing-test")).isInstanceOf(StartException.class)
                .hasMessageContaining("issued for the namespace billing, but this pod runs in billing-test");
        awaitReadiness(agent(member, ofBinding, "billing"), READY);
        awaitReadiness(agent(member, authority.issue(PeerRole.AGENT), "billing-test"), READY);
    }

    @Test
    void anAgentIsRefusedUntilItsNamespaceIsListedWithItsName() throws Exception {
        var authority = new Certificates(folder);
        allow("billing other default\nother bills default\n");
        Node member = member(authority);
        AgentNode agent = agent(member, authority.issueToNamespace("billing", "bills"));
        awaitRefusal(agent, member);

        allow("billing bills default\n");

        awaitReadiness(agent, READY);
    }

    @Test
    void aMemberDoesNotStartIfATeamHasNoSynodNamespace() throws Exception {
        var authority = new Certificates(folder);
        allow("billing bills default\nshipping shipping\n");

        assertThatThrownBy(() -> member(authority)).isInstanceOf(StartException.class)
                .hasMessageContainingAll("shipping shipping", "third column", "synodNamespace");
    }

    @Test
    void sessionsHaveTheNamespaceOfTheCertificateWhateverTheirClientsSay() throws Exception {
        var authority = new Certificates(folder);
        allow("billing bills default\n");
        Node member = member(authority);
        AgentNode bound = agent(member, authority.issueToNamespace("billing", "bills"));
        AgentNode local = agent(member, authority.issueToAgent("reports"));
        awaitReadiness(bound, READY);
        awaitReadiness(local, READY);
        ManagedChannel team = channel(bound);
        ManagedChannel ofCluster = channel(local);

        assertThat(labelsOfSession(team, Map.of(NAMESPACE, "shipping", "pod", "web", "zone", "a")))
                .isEqualTo(Map.of(NAMESPACE, "billing", "pod", "web", "zone", "a"));
        assertThat(labelsOfSession(ofCluster, Map.of(NAMESPACE, "shipping"))).isEmpty();

        assertThat(acquires(team, WholeMember.session(team))).isTrue();
        int port = bound.ports().port(Setting.LISTEN_ZOOKEEPER);
        started.add(new ZooKeeper("127.0.0.1:" + port, 30_000, event -> {}));
        await().atMost(Cluster.PATIENCE).untilAsserted(() -> assertThat(overview(ofCluster).getSessionsList())
                .filteredOn(session -> session.getIdentity().equals("zookeeper"))
                .extracting(Session::getLabelsMap).contains(Map.of(NAMESPACE, "billing")));
        GetOverviewResponse overview = overview(ofCluster);
        assertThat(overview.getLocks(0).getHolders(0).getClaimant().getLabelsMap())
                .isEqualTo(overview.getHandovers(0).getNext().getLabelsMap())
                .isEqualTo(Map.of(NAMESPACE, "billing"));
    }

    private static GetOverviewResponse overview(ManagedChannel channel) {
        return OverviewServiceGrpc.newBlockingStub(channel)
                .getOverview(GetOverviewRequest.getDefaultInstance());
    }

    private static Map<String, String> labelsOfSession(ManagedChannel channel, Map<String, String> asked) {
        var sessions = SessionServiceGrpc.newBlockingStub(channel);
        long id = sessions.createSession(
                CreateSessionRequest.newBuilder().setTtl(Durations.fromMinutes(5)).putAllLabels(asked)
                        .build())
                .getSessionId();
        return sessions.getSession(GetSessionRequest.newBuilder().setSessionId(id).build()).getSession()
                .getLabelsMap();
    }

    @Test
    void aTeamLosesTheWatchesAndLocksOfASynodNamespaceThatItNoLongerReaches() throws Exception {
        var authority = new Certificates(folder);
        allow("billing bills default\n");
        AgentNode agent = agent(member(authority), authority.issueToNamespace("billing", "bills"));
        awaitReadiness(agent, READY);
        ManagedChannel team = channel(agent);
        AttachedSession session = WholeMember.session(team);
        assertThat(acquires(team, session)).isTrue();
        var watch = new Received<WatchLockResponse>();
        LockServiceGrpc.newStub(team).watchLock(WatchLockRequest.newBuilder().setName("nightly").build(),
                watch);
        long token = watch.next().getState().getHolders(0).getFencingToken();

        allow("billing bills billing\n");

        await().atMost(Cluster.PATIENCE).until(() -> watch.any() instanceof Throwable end
                && Status.fromThrowable(end).getCode() == Status.Code.PERMISSION_DENIED);
        await().atMost(Cluster.PATIENCE)
                .until(() -> session.received().next().getRevoked().getTokensList().contains(token));
    }

    @Test
    void aRemovedAgentIsCutOffAndItsLockPassesOnOnlyAfterItsGuarantee() throws Exception {
        var authority = new Certificates(folder);
        allow("billing bills default\n");
        Node member = member(authority);
        AgentNode removed = agent(member, authority.issueToNamespace("billing", "bills"));
        AgentNode staying = agent(member, authority.issue(PeerRole.AGENT));
        awaitReadiness(removed, READY);
        awaitReadiness(staying, READY);
        ManagedChannel ofWaiter = channel(staying);
        AttachedSession waiter = WholeMember.session(ofWaiter);
        ManagedChannel ofHolder = channel(removed);
        Holder holder = new Holder(ofHolder);
        assertThat(acquires(ofHolder, holder.session)).isTrue();

        Files.delete(folder.resolve("allowed-agents"));

        await().atMost(Cluster.PATIENCE).pollInterval(Duration.ofMillis(50)).until(() -> {
            holder.renew();
            assertThat(resultOfRead(ofHolder)).as("the cut looks like a lost connection")
                    .isNotEqualTo(Status.Code.PERMISSION_DENIED);
            waiter.heartbeat(holder.sentNanos.size());
            return acquires(ofWaiter, waiter);
        });
        assertThat(System.nanoTime() - holder.guaranteedUntilNanos).as("time since the guarantee ended")
                .isPositive();
        assertThat(holder.guaranteedUntilNanos - holder.sentNanos.getFirst()).isPositive();
        awaitRefusal(removed, member);
    }

    /** A session that would end at once if the member treated the cut as the end of its client. */
    private static final class Holder {
        private final AttachedSession session;
        private final List<Long> sentNanos = new ArrayList<>();
        private long guaranteedUntilNanos = System.nanoTime();

        Holder(ManagedChannel channel) {
            CreateSessionResponse created = SessionServiceGrpc.newBlockingStub(channel)
                    .createSession(CreateSessionRequest.newBuilder().setTtl(Durations.fromSeconds(5))
                            .setIdentity("holder").setOnDisconnectGrace(Durations.ZERO).build());
            var received = new Received<AttachSessionResponse>();
            session = new AttachedSession(created.getSessionId(), created,
                    SessionServiceGrpc.newStub(channel).attachSession(received), received);
            session.requests().onNext(AttachSessionRequest.newBuilder()
                    .setAttach(AttachSessionRequest.Attach.newBuilder().setSessionId(session.id())
                            .setSecret(created.getSecret()).setOnDisconnectGrace(Durations.ZERO))
                    .build());
            received.next();
        }

        /** Counts each guarantee from the heartbeat that it answers, as clients do. */
        void renew() {
            while (session.received().arrived() instanceof AttachSessionResponse response) {
                if (response.hasHeartbeatReply()) {
                    AttachSessionResponse.HeartbeatReply reply = response.getHeartbeatReply();
                    long nanos = Durations.toNanos(reply.getGuaranteedFor());
                    long until = sentNanos.get((int) reply.getSequence() - 1) + nanos;
                    if (nanos > 0 && until - guaranteedUntilNanos > 0) {
                        guaranteedUntilNanos = until;
                    }
                }
            }
            sentNanos.add(System.nanoTime());
            session.heartbeat(sentNanos.size());
        }
    }
}
