package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.CheckFencingTokenRequest;
import dev.synod.coordination.v1.ClaimKind;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.Fence;
import dev.synod.coordination.v1.FencingTokenState;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.SessionServiceGrpc;
import dev.synod.coordination.v1.SessionState;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.member.Failure;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.NativeApi;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import dev.synod.node.front.http.HttpApi;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.socket.Sockets;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("whole")
class AgentTest {
    private static final ApiSettings SETTINGS = ApiSettings.of("orders", "app-7", null);

    /** Two members with the same state. */
    private final ServedCoordinator first = new ServedCoordinator(Sockets.NIO);
    private final AtomicBoolean secondFit = new AtomicBoolean(false);
    private NativeApi second;
    private Server firstServer;
    private Server secondServer;
    private Agent agent;
    private ManagedChannel channel;

    @BeforeEach
    void open() {
        second = first.another(SETTINGS, secondFit);
        firstServer = first.serveAgents(first.api, List.of());
        secondServer = first.serveAgents(second, List.of());
        agent = new Agent(SETTINGS,
                new AgentSettings(List.of(local(firstServer.getPort()), local(secondServer.getPort()))),
                () -> null, first.loop());
        channel = first.connect(first.serve(agent, 0).getPort());
        await().until(this::connected);
    }

    private static InetSocketAddress local(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    @AfterEach
    void close() throws InterruptedException {
        first.coordinator.play(agent::close);
        first.close();
        assertThat(first.defects()).isEmpty();
    }

    private boolean connected() {
        return CompletableFuture.supplyAsync(agent::connected, first.group()).join();
    }

    private boolean guarantees(long session) {
        return CompletableFuture.supplyAsync(
                () -> agent.sessions().guarantees(session), first.group()).join();
    }

    /** From now on, only the second member is ready. */
    private void moveToSecond() {
        secondFit.set(true);
        first.ready.set(false);
        first.coordinator.play(() -> {
            second.readinessChanged();
            first.api.readinessChanged();
        });
    }

    private LockServiceGrpc.LockServiceBlockingStub locks() {
        return LockServiceGrpc.newBlockingStub(channel);
    }

    private ValueServiceGrpc.ValueServiceBlockingStub values() {
        return ValueServiceGrpc.newBlockingStub(channel);
    }

    private CreateSessionResponse create(CreateSessionRequest.Builder request) {
        return SessionServiceGrpc.newBlockingStub(channel).createSession(request.build());
    }

    private AttachedSession session() {
        return first.attach(channel, create(CreateSessionRequest.newBuilder()));
    }

    private static AcquireLockRequest ask(AttachedSession session) {
        return AcquireLockRequest.newBuilder().setSessionId(session.id()).setName("orders")
                .setOwnerId("worker").build();
    }

    private static AttachSessionResponse nextState(AttachedSession session, SessionState state) {
        AttachSessionResponse next = session.received().next();
        while (next.getStateChange().getState() != state) {
            next = session.received().next();
        }
        return next;
    }

    private boolean lives(long session) {
        return first.coordinator.look(state -> state.session(session) != null);
    }

    // Calls.

    @Test
    void aCallAndItsAnswerAreForwarded() {
        values().putValue(
                PutValueRequest.newBuilder().setKey("a").setValue(ByteString.copyFromUtf8("x")).build());

        assertThat(values().getValue(GetValueRequest.newBuilder().setKey("a").build()).getValue().getValue()
                .toStringUtf8()).isEqualTo("x");
    }

    @Test
    void anErrorComesBackWithAllItsDetails() {
        Shown wrong = Shown.of(() -> locks().getLock(GetLockRequest.newBuilder().setName("a b").build()));
        first.coordinator.failNext(Failure.NO_LEADER, true, null, 0);
        Shown failed = Shown.of(() -> values().putValue(PutValueRequest.newBuilder().setKey("a").build()));

        assertThat(wrong.reason()).isEqualTo("NAME_INVALID");
        assertThat(wrong.fields()).containsExactly("name");
        assertThat(failed.reason()).isEqualTo("NO_LEADER");
        assertThat(failed.metadata()).containsEntry("maybe_applied", "true");
        assertThat(failed.retryable()).isTrue();
    }

    @Test
    void aDeadlineGoesWithItsCall() {
        first.coordinator.fallSilent();

        Shown shown = Shown.of(() -> values().withDeadlineAfter(200, TimeUnit.MILLISECONDS)
                .putValue(PutValueRequest.newBuilder().setKey("a").build()));

        assertThat(shown.code()).isEqualTo(Status.Code.DEADLINE_EXCEEDED);
    }

    @Test
    void aWatchAndItsCancellationAreForwarded() {
        var watch = new Received<WatchLockResponse>();
        LockServiceGrpc.newStub(channel).watchLock(WatchLockRequest.newBuilder().setName("orders").build(),
                watch);
        assertThat(watch.next().hasState()).isTrue();
        assertThat(locks().acquireLock(ask(session())).getAcquired()).isTrue();
        assertThat(watch.next().getEvents(0).hasGranted()).isTrue();

        watch.cancel();

        await().until(() -> first.coordinator.watches() == 0);
    }

    @Test
    void aCancelledCallLeavesTheQueue() {
        locks().acquireLock(ask(session()));
        var waiter = new Received<AcquireLockResponse>();
        LockServiceGrpc.newStub(channel).acquireLock(
                ask(session()).toBuilder().setWaitForever(Empty.getDefaultInstance()).build(), waiter);
        await().until(() -> first.coordinator.look(s -> s.lock("default/orders")).queue().size() == 1);

        waiter.cancel();

        await().until(() -> first.coordinator.look(s -> s.lock("default/orders")).queue().isEmpty());
    }

    @Test
    void aReaderThatIsSlowBehindTheAgentIsSlowForTheMember() {
        var slow = new Received<dev.synod.coordination.v1.WatchValuesResponse>(false);
        ValueServiceGrpc.newStub(channel).watchValues(
                dev.synod.coordination.v1.WatchValuesRequest.getDefaultInstance(), slow);
        await().until(() -> first.coordinator.watches() == 1);
        ByteString value = ByteString.copyFrom(new byte[16 << 10]);

        while (first.coordinator.watches() > 0) {
            values().putValue(PutValueRequest.newBuilder().setKey("a").setValue(value).build());
        }

        slow.read(Integer.MAX_VALUE);
        Object next = slow.any();
        while (!(next instanceof Throwable)) {
            next = slow.any();
        }
        assertThat(Shown.of((Throwable) next).reason()).isEqualTo("SLOW_CONSUMER");
    }

    // Failover.

    @Test
    void callsGoToAnotherMemberWhenTheFirstIsNoLongerReady() {
        moveToSecond();
        firstServer.shutdownNow();

        values().putValue(PutValueRequest.newBuilder().setKey("a").build());

        assertThat(values().getValue(GetValueRequest.newBuilder().setKey("a").build()).getFound()).isTrue();
    }

    @Test
    void aCallWaitsForAMemberAndIsMadeWhenThereIsOne() {
        first.ready.set(false);
        first.coordinator.play(first.api::readinessChanged);
        await().until(() -> !connected());
        var got = new Received<dev.synod.coordination.v1.GetValueResponse>();
        ValueServiceGrpc.newStub(channel).getValue(GetValueRequest.newBuilder().setKey("a").build(), got);

        secondFit.set(true);
        first.coordinator.play(second::readinessChanged);

        assertThat(got.next().getFound()).isFalse();
    }

    @Test
    void aCallThatFindsNoMemberInTimeSaysSo() {
        first.ready.set(false);
        first.coordinator.play(first.api::readinessChanged);
        await().until(() -> !connected());
        var got = new Received<dev.synod.coordination.v1.GetValueResponse>();
        firstServer.shutdownNow();
        secondServer.shutdownNow();

        ValueServiceGrpc.newStub(channel).getValue(GetValueRequest.newBuilder().setKey("a").build(), got);

        Shown shown = Shown.of(got.error());
        assertThat(shown.code()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(shown.reason()).isEqualTo("SIDECAR_UNAVAILABLE");
        assertThat(shown.metadata()).doesNotContainKey("maybe_applied");
    }

    @Test
    void aWriteThatWasUnderWayWhenItsMemberWasLostMayHaveBeenApplied() {
        first.coordinator.fallSilent();
        var put = new Received<dev.synod.coordination.v1.PutValueResponse>();
        ValueServiceGrpc.newStub(channel).putValue(PutValueRequest.newBuilder().setKey("a").build(), put);
        await().until(() -> CompletableFuture.supplyAsync(
                () -> first.api.status().join().calls(), first.group()).join() == 1);

        firstServer.shutdownNow();

        Shown shown = Shown.of(put.error());
        assertThat(shown.code()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(shown.metadata()).containsEntry("maybe_applied", "true");
    }

    /** The first write of a link is a separate call, and opens the stream that later ones share. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWriteThatItsSessionRemembersIsMadeAgainElsewhere(boolean shared) {
        if (shared) {
            values().putValue(PutValueRequest.newBuilder().setKey("earlier").build());
        }
        AttachedSession session = session();
        session.received().next();
        first.coordinator.fallSilent();
        var put = new Received<dev.synod.coordination.v1.PutValueResponse>();
        ValueServiceGrpc.newStub(channel).putValue(PutValueRequest.newBuilder().setKey("a")
                .setSessionId(session.id()).setRequest(Request.newBuilder().setRequestId(1)).build(), put);
        await().until(() -> CompletableFuture.supplyAsync(
                () -> first.api.status().join().calls(), first.group()).join() == 2);
        first.coordinator.speakAgain();
        secondFit.set(true);
        first.coordinator.play(second::readinessChanged);

        firstServer.shutdownNow();

        assertThat(put.next().getRevision()).isPositive();
    }

    @Test
    void theAgentIsAlwaysLiveAndReadyOnlyWithAReadyMember() {
        var health = HealthGrpc.newBlockingStub(channel);
        var ready = HealthCheckRequest.newBuilder().setService("ready").build();
        assertThat(health.check(ready).getStatus()).isEqualTo(ServingStatus.SERVING);

        first.ready.set(false);
        first.coordinator.play(first.api::readinessChanged);

        await().until(() -> health.check(ready).getStatus() == ServingStatus.NOT_SERVING);
        assertThat(health.check(HealthCheckRequest.getDefaultInstance()).getStatus())
                .isEqualTo(ServingStatus.SERVING);
        first.ready.set(true);
        first.coordinator.play(first.api::readinessChanged);
        await().until(() -> health.check(ready).getStatus() == ServingStatus.SERVING);
    }

    // Sessions.

    @Test
    void aSessionIsAttachedThroughTheAgentAndItsHeartbeatsAnsweredByIt() {
        AttachedSession session = session();

        AttachSessionResponse.Attached attached = session.received().next().getAttached();
        session.heartbeat(9);

        assertThat(attached.getState()).isEqualTo(SessionState.SESSION_STATE_ACTIVE);
        assertThat(attached.getTtl().getSeconds()).isEqualTo(10);
        assertThat(attached.getGuaranteedFor().getSeconds()).isBetween(1L, 9L);
        AttachSessionResponse.HeartbeatReply reply = session.reply();
        assertThat(reply.getSequence()).isEqualTo(9);
        assertThat(reply.getState()).isEqualTo(SessionState.SESSION_STATE_ACTIVE);
        assertThat(guarantees(session.id())).isTrue();
    }

    @Test
    void aSessionMovesWithItsAgentToAnotherMemberAndKeepsItsLock() {
        AttachedSession session = session();
        session.received().next();
        long token = locks().acquireLock(ask(session)).getFencingToken();

        moveToSecond();
        await().until(() -> CompletableFuture.supplyAsync(
                () -> second.sessions().guarantees(session.id()), first.group()).join());

        assertThat(locks().acquireLock(ask(session)).getFencingToken()).isEqualTo(token);
        assertThat(session.next().hasAttached()).isTrue();
        session.heartbeat(1);
        assertThat(session.reply().getState()).isEqualTo(SessionState.SESSION_STATE_ACTIVE);
    }

    @Test
    void jeopardyIsReportedWhileNoMemberCanBeReachedAndWhenItEnds() {
        AttachedSession session = first.attach(channel, create(CreateSessionRequest.newBuilder()
                .setTtl(Duration.newBuilder().setSeconds(1))));
        session.received().next();
        first.coordinator.play(() -> first.coordinator.keepAfterDetach(true));
        firstServer.shutdownNow();

        var beating = first.group().scheduleAtFixedRate(() -> session.heartbeat(1), 0, 100,
                TimeUnit.MILLISECONDS);
        AttachSessionResponse jeopardy = nextState(session, SessionState.SESSION_STATE_JEOPARDY);
        assertThat(jeopardy.getStateChange().getGuaranteedFor()).isEqualTo(Duration.getDefaultInstance());
        assertThat(guarantees(session.id())).isFalse();

        secondFit.set(true);
        first.coordinator.play(second::readinessChanged);
        nextState(session, SessionState.SESSION_STATE_ACTIVE);
        first.coordinator.expire(session.id());
        nextState(session, SessionState.SESSION_STATE_EXPIRED);
        session.received().end();
        beating.cancel(false);
    }

    @Test
    void aSessionWhoseApplicationHasLeftEndsAfterItsGrace() {
        AttachedSession session = first.attach(channel, create(CreateSessionRequest.newBuilder()
                .setTtl(Duration.newBuilder().setSeconds(3_600))));
        session.received().next();

        session.requests().onCompleted();

        await().until(() -> !lives(session.id()));
    }

    @Test
    void anApplicationThatComesBackGetsANewAttachment() {
        AttachedSession session = session();
        long generation = session.received().next().getAttached().getAttachGeneration();
        session.received().cancel();
        await().until(() -> !guarantees(session.id()));

        AttachedSession again = first.attach(channel, session.created());

        assertThat(again.received().next().getAttached().getAttachGeneration()).isGreaterThan(generation);
        again.heartbeat(1);
        assertThat(again.reply().getState()).isEqualTo(SessionState.SESSION_STATE_ACTIVE);
    }

    @Test
    void aSecondStreamOfASessionEndsTheFirst() {
        AttachedSession session = session();
        session.received().next();

        AttachedSession other = first.attach(channel, session.created());

        assertThat(other.next().hasAttached()).isTrue();
        nextState(session, SessionState.SESSION_STATE_MOVED);
        session.received().end();
    }

    @Test
    void aWrongSecretIsRefusedForASessionThatIsHereAndOneThatIsNot() {
        AttachedSession session = session();
        session.received().next();
        CreateSessionResponse other = create(CreateSessionRequest.newBuilder());
        ByteString wrong = ByteString.copyFrom(new byte[32]);

        for (CreateSessionResponse forged : List.of(session.created(), other)) {
            Shown shown = Shown.of(first.attach(channel, forged.toBuilder().setSecret(wrong).build())
                    .received().error());
            assertThat(shown.reason()).isEqualTo("SESSION_SECRET_WRONG");
        }
    }

    @Test
    void aLostClaimIsReportedThroughTheAgent() {
        AttachedSession session = session();
        session.received().next();
        locks().acquireLock(ask(session));

        locks().breakLock(BreakLockRequest.newBuilder().setName("orders").setReason("stuck").build());

        assertThat(session.next().getClaimLost().getReason()).isEqualTo("stuck");
    }

    @Test
    void anApplicationThatMayHaveMissedALossIsNotifiedOfTheNewAttachment() {
        AttachedSession session = session();
        long generation = session.received().next().getAttached().getAttachGeneration();
        long token = locks().acquireLock(ask(session)).getFencingToken();
        ManagedChannel elsewhere = first.connect(first.serve(first.api, 0).getPort());
        firstServer.shutdownNow();
        await().until(() -> !connected() && !CompletableFuture.supplyAsync(
                () -> first.api.sessions().guarantees(session.id()), first.group()).join());

        LockServiceGrpc.newBlockingStub(elsewhere)
                .breakLock(BreakLockRequest.newBuilder().setName("orders").build());
        secondFit.set(true);
        first.coordinator.play(second::readinessChanged);

        AttachSessionResponse next = session.received().next();
        while (!next.hasAttached()) {
            assertThat(next.hasClaimLost()).isFalse();
            next = session.received().next();
        }
        assertThat(next.getAttached().getAttachGeneration()).isGreaterThan(generation);
        assertThat(next.getAttached().getState()).isEqualTo(SessionState.SESSION_STATE_ACTIVE);
        assertThat(locks().checkFencingToken(CheckFencingTokenRequest.newBuilder()
                .setFence(Fence.newBuilder().setKind(ClaimKind.CLAIM_KIND_LOCK).setName("orders")
                        .setFencingToken(token))
                .build()).getState()).isNotEqualTo(FencingTokenState.FENCING_TOKEN_STATE_VALID);
    }

    @Test
    void anApplicationThatIsSilentForItsTtlLosesItsSession() {
        AttachedSession session = first.attach(channel, create(CreateSessionRequest.newBuilder()
                .setTtl(Duration.newBuilder().setSeconds(1))));
        session.received().next();

        // With this TTL, a pause of 0.3 s first causes a notice that the session is suspended.
        Object end = session.received().any();
        while (end instanceof AttachSessionResponse) {
            end = session.received().any();
        }
        Shown shown = Shown.of((Throwable) end);

        assertThat(shown.reason()).isEqualTo("SESSION_NOT_ATTACHED");
        await().until(() -> !lives(session.id()));
    }

    // Behaviour that agents and members share.

    @Test
    void applicationsAreNotifiedThatTheAgentDrains() {
        AttachedSession session = session();
        session.received().next();

        first.coordinator.play(() -> agent.drain(java.time.Duration.ofSeconds(7)));

        assertThat(session.next().getDraining().getStopsWithin().getSeconds()).isEqualTo(7);
        Shown shown = Shown.of(() -> locks().getLock(GetLockRequest.newBuilder().setName("a").build()));
        assertThat(shown.reason()).isEqualTo("DRAINING");
    }

    @Test
    void reflectionListsEveryServiceOfAnAgent() {
        var received = new Received<ServerReflectionResponse>();
        var stream = ServerReflectionGrpc.newStub(channel).serverReflectionInfo(received);

        stream.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());

        assertThat(received.next().getListServicesResponse().getServiceList())
                .extracting(ServiceResponse::getName).contains("synod.coordination.v1.LockService");
        stream.onNext(ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol("synod.coordination.v1.LockService.AcquireLock").build());
        assertThat(received.next().getFileDescriptorResponse().getFileDescriptorProtoCount()).isPositive();
        stream.onCompleted();
    }

    @Test
    void theHttpApiOfAnAgentAnswersAsThatOfAMember() {
        AttachedSession session = session();
        session.received().next();
        var http = CompletableFuture.supplyAsync(() -> new HttpApi(agent), first.group()).join();
        var campaign = new Received<dev.synod.coordination.v1.CampaignResponse>();
        dev.synod.coordination.v1.ElectionServiceGrpc.newStub(channel).campaign(
                dev.synod.coordination.v1.CampaignRequest.newBuilder().setSessionId(session.id())
                        .setName("scheduler").setCandidateId("one").build(),
                campaign);
        campaign.next();

        int status = CompletableFuture.supplyAsync(
                () -> http.probe("GET", "/v1/elections/scheduler/is-leader"), first.group()).join().join()
                .status();

        assertThat(status).isEqualTo(200);
    }

    @Test
    void anAgentWithoutMembersIsRefused() {
        assertThatThrownBy(() -> new AgentSettings(List.of()))
                .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("7401");
    }

    private static long holderSeenOver(ManagedChannel over) {
        return LockServiceGrpc.newBlockingStub(over)
                .getLock(GetLockRequest.newBuilder().setName("orders").build())
                .getLock().getHolders(0).getClaimant().getSessionId();
    }

    @Test
    void eachApplicationSeesItsOwnSessionByItsKeyAndActsForNoOther() {
        first.coordinator.raiseLevel();
        ManagedChannel neighbour = first.connect(first.serve(agent, 0).getPort());
        AttachedSession session = session();
        long number = session.received().next().getAttached().getSessionNumber();
        CreateSessionResponse other = SessionServiceGrpc.newBlockingStub(neighbour)
                .createSession(CreateSessionRequest.getDefaultInstance());
        first.attach(neighbour, other).received().next();

        assertThat(locks().acquireLock(ask(session)).getAcquired()).isTrue();

        assertThat(number).isEqualTo(session.created().getSessionNumber()).isNotEqualTo(session.id());
        assertThat(holderSeenOver(channel)).isEqualTo(session.id());
        assertThat(holderSeenOver(neighbour)).isEqualTo(number);
        assertThat(guarantees(number)).isTrue();
        assertThat(Shown.of(() -> LockServiceGrpc.newBlockingStub(neighbour).releaseLock(ReleaseLockRequest
                .newBuilder().setName("orders").setOwnerId("worker").setSessionId(number).build())).reason())
                .isEqualTo("SESSION_KEY_NEEDED");
    }

    @Test
    void anApplicationThatComesBackOverAnotherConnectionStillSeesItsSessionByItsKey() {
        first.coordinator.raiseLevel();
        AttachedSession session = session();
        session.received().next();
        assertThat(locks().acquireLock(ask(session)).getAcquired()).isTrue();
        ManagedChannel again = first.connect(first.serve(agent, 0).getPort());

        first.attach(again, session.created()).received().next();

        assertThat(holderSeenOver(again)).isEqualTo(session.id());
    }
}
