package dev.synod.node.front.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.BreakLockRequest;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.CancelAcquireRequest;
import dev.synod.coordination.v1.Claimant;
import dev.synod.coordination.v1.CloseSessionRequest;
import dev.synod.coordination.v1.CommitRequest;
import dev.synod.coordination.v1.CreateSessionRequest;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.DeleteRangeRequest;
import dev.synod.coordination.v1.DeleteValueRequest;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.GetLeaderRequest;
import dev.synod.coordination.v1.GetLockRequest;
import dev.synod.coordination.v1.GetSessionRequest;
import dev.synod.coordination.v1.GetValueRequest;
import dev.synod.coordination.v1.KeyRange;
import dev.synod.coordination.v1.ListCandidatesRequest;
import dev.synod.coordination.v1.ListSessionsRequest;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.Operation;
import dev.synod.coordination.v1.ProclaimRequest;
import dev.synod.coordination.v1.PutValueRequest;
import dev.synod.coordination.v1.ReleaseLockRequest;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.ResignRequest;
import dev.synod.coordination.v1.Session;
import dev.synod.coordination.v1.TransferLeadershipRequest;
import dev.synod.coordination.v1.ValueServiceGrpc;
import dev.synod.coordination.v1.WatchLockRequest;
import dev.synod.coordination.v1.WatchLockResponse;
import dev.synod.node.Form;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.state.SessionKey;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A session belongs to the client that opened it. Other clients see nothing with which they could act for it.
 */
@ParameterizedClass
@EnumSource(Form.class)
class SessionKeysTest {
    private final ServedCoordinator served;

    SessionKeysTest(Form form) {
        served = new ServedCoordinator(form);
    }

    @BeforeEach
    void raiseLevel() {
        served.coordinator.raiseLevel();
    }

    @AfterEach
    void close() {
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    /** A session with its stream, a lock, an election that it leads, and a key bound to it. */
    private AttachedSession busy() {
        AttachedSession session = served.session("holder");
        session.received().next();
        served.locks().acquireLock(acquire(session.id()));
        served.elections().campaign(campaign(session.id())).next();
        served.values().putValue(PutValueRequest.newBuilder().setKey("bound").setSessionId(session.id())
                .setBoundSessionId(session.id()).build());
        return session;
    }

    private static AcquireLockRequest acquire(long session) {
        return AcquireLockRequest.newBuilder().setName("lock").setOwnerId("me").setSessionId(session).build();
    }

    private static CampaignRequest campaign(long session) {
        return CampaignRequest.newBuilder().setName("election").setCandidateId("me").setSessionId(session)
                .build();
    }

    private static boolean isFree(ServedCoordinator served) {
        return served.coordinator.look(state -> state.lock("default/lock").holders().isEmpty());
    }

    /** Every call that acts for a session, as another client makes it over its own connection. */
    private static Map<String, LongConsumer> callsOver(ManagedChannel channel) {
        var locks = LockServiceGrpc.newBlockingStub(channel);
        var elections = ElectionServiceGrpc.newBlockingStub(channel);
        var values = ValueServiceGrpc.newBlockingStub(channel);
        var put = Operation.Put.newBuilder().setKey("k");
        Map<String, LongConsumer> calls = new LinkedHashMap<>();
        calls.put("AcquireLock", id -> locks.acquireLock(acquire(id)));
        calls.put("CancelAcquire", id -> locks.cancelAcquire(CancelAcquireRequest.newBuilder()
                .setName("lock").setOwnerId("me").setSessionId(id).build()));
        calls.put("ReleaseLock", id -> locks.releaseLock(ReleaseLockRequest.newBuilder()
                .setName("lock").setOwnerId("me").setSessionId(id).build()));
        calls.put("BreakLock", id -> locks.breakLock(
                BreakLockRequest.newBuilder().setName("lock").setSessionId(id).build()));
        calls.put("Campaign", id -> elections.campaign(campaign(id)).next());
        calls.put("Proclaim", id -> elections.proclaim(ProclaimRequest.newBuilder()
                .setName("election").setCandidateId("me").setSessionId(id).build()));
        calls.put("Resign", id -> elections.resign(ResignRequest.newBuilder()
                .setName("election").setCandidateId("me").setSessionId(id).build()));
        calls.put("TransferLeadership", id -> elections.transferLeadership(TransferLeadershipRequest
                .newBuilder().setName("election").setTargetCandidateId("me").setSessionId(id).build()));
        calls.put("PutValue", id -> values.putValue(
                PutValueRequest.newBuilder().setKey("k").setSessionId(id).build()));
        calls.put("PutValue, bound", id -> values.putValue(
                PutValueRequest.newBuilder().setKey("k").setBoundSessionId(id).build()));
        calls.put("DeleteValue", id -> values.deleteValue(
                DeleteValueRequest.newBuilder().setKey("bound").setSessionId(id).build()));
        calls.put("DeleteRange", id -> values.deleteRange(DeleteRangeRequest.newBuilder()
                .setRange(KeyRange.newBuilder().setKey("bound")).setSessionId(id).build()));
        calls.put("Commit", id -> values.commit(CommitRequest.newBuilder().setSessionId(id)
                .addSuccess(Operation.newBuilder().setPut(put)).build()));
        calls.put("Commit, bound", id -> values.commit(CommitRequest.newBuilder()
                .addFailure(Operation.newBuilder().setPut(put.clone().setBoundSessionId(id))).build()));
        return calls;
    }

    @Test
    void withTheNumberOfASessionNoOtherClientActsForIt() {
        AttachedSession holder = busy();
        long number = holder.created().getSessionNumber();
        Map<String, LongConsumer> calls = callsOver(served.connect());
        calls.put("CloseSession", id -> served.sessions().closeSession(
                CloseSessionRequest.newBuilder().setSessionId(id).build()));
        int applied = served.coordinator.applied();

        calls.forEach((name, call) -> {
            Shown shown = Shown.of(() -> call.accept(number));
            assertThat(shown.code()).as(name).isEqualTo(Status.Code.PERMISSION_DENIED);
            assertThat(shown.reason()).as(name).isEqualTo("SESSION_KEY_NEEDED");
            assertThat(shown.text()).as(name).contains("is " + number, "CreateSession")
                    .doesNotContain(Long.toString(holder.id()));
        });

        assertThat(served.coordinator.applied()).isEqualTo(applied);
    }

    @Test
    void aGuessedKeyAndTheKeyOfASessionThatEndedActForNobody() {
        AttachedSession holder = busy();
        CreateSessionResponse ended =
                served.sessions().createSession(CreateSessionRequest.newBuilder().build());
        served.sessions().closeSession(
                CloseSessionRequest.newBuilder().setSessionId(ended.getSessionId()).build());
        int applied = served.coordinator.applied();

        callsOver(served.connect()).forEach((name, call) -> {
            for (long key : new long[] {holder.id() ^ 1, ended.getSessionId()}) {
                Shown shown = Shown.of(() -> call.accept(key));
                assertThat(shown.reason()).as(name).isEqualTo("SESSION_EXPIRED");
                assertThat(shown.text()).as(name).doesNotContain(Long.toString(key));
            }
        });

        assertThat(served.coordinator.applied()).isEqualTo(applied);
        assertThat(served.sessions().closeSession(CloseSessionRequest.newBuilder()
                .setSessionId(ended.getSessionId()).build()).getClosed()).isFalse();
    }

    @Test
    void withItsKeyAClientActsForItsSessionAtEveryMemberEvenAtOneThatLags() {
        AttachedSession holder = busy();
        NativeApi other = served.another(ApiSettings.of("orders", "orders-1", null), served.ready);
        ManagedChannel elsewhere = served.connect(served.serve(other, 0).getPort());
        served.coordinator.lag(true);

        LockServiceGrpc.newBlockingStub(elsewhere).releaseLock(ReleaseLockRequest.newBuilder()
                .setName("lock").setOwnerId("me").setSessionId(holder.id()).build());
        assertThat(isFree(served)).isTrue();
        CampaignResponse leads = ElectionServiceGrpc.newBlockingStub(elsewhere)
                .campaign(campaign(holder.id())).next();
        assertThat(leads.hasElected()).isTrue();
        AttachSessionResponse attached = served.attach(elsewhere, holder.created()).received().next();
        assertThat(attached.getAttached().getAttachGeneration()).isEqualTo(2);
        assertThat(attached.getAttached().getSessionNumber()).isEqualTo(holder.created().getSessionNumber());

        callsOver(elsewhere).forEach((name, call) -> assertThat(
                Shown.of(() -> call.accept(holder.created().getSessionNumber())).reason())
                .as(name).isEqualTo("SESSION_KEY_NEEDED"));
    }

    @Test
    void aSessionOpenedBeforeTheRaiseIsNamedByItsNumberUntilItEnds() {
        try (var older = new ServedCoordinator()) {
            AttachedSession session = older.session("old");
            session.received().next();
            older.coordinator.raiseLevel();
            assertThat(session.id()).isEqualTo(session.created().getSessionNumber())
                    .isLessThan(SessionKey.LEAST);

            older.locks().acquireLock(acquire(session.id()));
            LockServiceGrpc.newBlockingStub(older.connect()).releaseLock(ReleaseLockRequest.newBuilder()
                    .setName("lock").setOwnerId("me").setSessionId(session.id()).build());

            assertThat(isFree(older)).isTrue();
            assertThat(older.session("new").id()).isGreaterThanOrEqualTo(SessionKey.LEAST);
        }
    }

    private static Claimant holderSeenOver(ManagedChannel channel) {
        return LockServiceGrpc.newBlockingStub(channel).getLock(GetLockRequest.newBuilder().setName("lock")
                .build()).getLock().getHolders(0).getClaimant();
    }

    @Test
    void aClientSeesItsOwnSessionsByTheirKeysAndOthersSeeTheNumbers() {
        AttachedSession holder = busy();
        long number = holder.created().getSessionNumber();
        ManagedChannel other = served.connect();

        assertThat(holderSeenOver(served.channel).getSessionId()).isEqualTo(holder.id());
        assertThat(holderSeenOver(other).getSessionId()).isEqualTo(number);
        for (Map.Entry<ManagedChannel, Long> seen : Map.of(served.channel, holder.id(), other, number)
                .entrySet()) {
            var elections = ElectionServiceGrpc.newBlockingStub(seen.getKey());
            assertThat(elections.getLeader(GetLeaderRequest.newBuilder().setName("election").build())
                    .getLeader().getClaimant().getSessionId()).isEqualTo(seen.getValue());
            assertThat(
                    elections.listCandidates(ListCandidatesRequest.newBuilder().setName("election").build())
                            .getElection().getLeader().getClaimant().getSessionId())
                    .isEqualTo(seen.getValue());
            assertThat(ValueServiceGrpc.newBlockingStub(seen.getKey())
                    .getValue(GetValueRequest.newBuilder().setKey("bound").build()).getValue()
                    .getBoundSessionId()).isEqualTo(seen.getValue());
        }
        assertThat(served.sessions().listSessions(ListSessionsRequest.getDefaultInstance())
                .getSessionsList()).extracting(Session::getSessionId).containsExactly(holder.id());
    }

    /**
     * Its calls name no application, so everything that is attached over its connection counts as its own.
     */
    @Test
    void behindAnAgentOfTheFirstReleaseAllApplicationsRecogniseTheirSessions() {
        AttachedSession holder = busy();
        AttachedSession neighbour = served.session("neighbour");
        neighbour.received().next();

        assertThat(holderSeenOver(served.channel).getSessionId()).isEqualTo(holder.id());
        assertThat(served.sessions().listSessions(ListSessionsRequest.getDefaultInstance())
                .getSessionsList()).extracting(Session::getSessionId)
                .containsExactly(holder.id(), neighbour.id());
    }

    @Test
    void watchesShowTheSameAsReadsAlsoWhenTheSessionCameLater() {
        Received<WatchLockResponse> own = new Received<>();
        Received<WatchLockResponse> other = new Received<>();
        var watch = WatchLockRequest.newBuilder().setName("lock").build();
        LockServiceGrpc.newStub(served.channel).watchLock(watch, own);
        LockServiceGrpc.newStub(served.connect()).watchLock(watch, other);
        assertThat(own.next().hasState()).isTrue();
        assertThat(other.next().hasState()).isTrue();

        AttachedSession holder = busy();

        assertThat(own.next().getEvents(0).getGranted().getClaimant().getSessionId()).isEqualTo(holder.id());
        assertThat(other.next().getEvents(0).getGranted().getClaimant().getSessionId())
                .isEqualTo(holder.created().getSessionNumber());

        served.coordinator.expire(holder.created().getSessionNumber());
        assertThat(own.next().getEvents(0).getLeft().getClaimant().getSessionId()).isEqualTo(holder.id());
    }

    @Test
    void administrationActsForOtherSessionsByNumberOnlyOnRequest() {
        AttachedSession holder = busy();
        long number = holder.created().getSessionNumber();
        assertThat(served.sessions().getSession(GetSessionRequest.newBuilder().setSessionId(number).build())
                .getSession().getIdentity()).isEqualTo("holder");
        assertThat(served.sessions().getSession(GetSessionRequest.newBuilder().setSessionId(holder.id())
                .build()).getSession().getIdentity()).isEqualTo("holder");

        var resign = ResignRequest.newBuilder().setName("election").setCandidateId("me").setSessionId(number)
                .setForce(true);
        assertThat(Shown.of(() -> served.elections().resign(resign.clone()
                .setRequest(Request.newBuilder().setRequestId(1)).build())).fields())
                .containsExactly("request");
        assertThat(served.elections().resign(resign.build()).getResigned()).isTrue();
        assertThat(served.sessions().closeSession(CloseSessionRequest.newBuilder().setSessionId(number)
                .setForce(true).build()).getClosed()).isTrue();
        await().until(() -> served.coordinator.look(state -> state.sessions().isEmpty()));
    }

    @Test
    void aPutUnderAUsedRequestIdIsRefusedAndNotAcknowledged() {
        AttachedSession session = served.session("a");
        var put = PutValueRequest.newBuilder().setSessionId(session.id())
                .setRequest(Request.newBuilder().setRequestId(5));
        served.values().putValue(put.clone().setKey("junk").build());

        Shown shown = Shown.of(() -> served.values().putValue(
                put.clone().setKey("balance").setValue(ByteString.copyFromUtf8("100")).build()));

        assertThat(shown.code()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(shown.reason()).isEqualTo("REQUEST_ID_REUSED");
        assertThat(served.values().putValue(put.clone().setKey("junk").build()).getRevision()).isPositive();
    }
}
