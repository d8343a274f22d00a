package dev.synod.node.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.coordination.v1.AcquireLockRequest;
import dev.synod.coordination.v1.AcquireLockResponse;
import dev.synod.coordination.v1.AttachSessionResponse;
import dev.synod.coordination.v1.CampaignRequest;
import dev.synod.coordination.v1.CampaignResponse;
import dev.synod.coordination.v1.CreateSessionResponse;
import dev.synod.coordination.v1.ElectionServiceGrpc;
import dev.synod.coordination.v1.LockServiceGrpc;
import dev.synod.coordination.v1.Request;
import dev.synod.coordination.v1.SessionState;
import dev.synod.member.Answer;
import dev.synod.member.Failure;
import dev.synod.node.AgentLog;
import dev.synod.node.front.grpc.AttachedSession;
import dev.synod.node.front.grpc.Received;
import dev.synod.node.front.grpc.ServedCoordinator;
import dev.synod.node.front.grpc.Shown;
import dev.synod.node.rpc.ApiSettings;
import dev.synod.node.rpc.Errors;
import dev.synod.node.socket.Sockets;
import dev.synod.transport.v1.Beat;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How an agent handles members that answer late, or in an unusual order. */
class AgentMovesTest {
    /** Provides the event loop and the servers. */
    private final ServedCoordinator served = new ServedCoordinator(Sockets.NIO);
    private final ScriptedMember first = new ScriptedMember(served.group());
    private final ScriptedMember second = new ScriptedMember(served.group());
    private Agent agent;
    private ManagedChannel channel;

    @BeforeEach
    void open() {
        agent = new Agent(ApiSettings.of("orders", "app-7", null),
                new AgentSettings(List.of(first.address(), second.address())), () -> null, served.loop());
        channel = served.connect(served.serve(agent, 0).getPort());
    }

    @AfterEach
    void close() {
        served.coordinator.play(agent::close);
        first.close();
        second.close();
        served.close();
        assertThat(served.defects()).isEmpty();
    }

    /** The agent uses {@code to} from now on, and the other member is gone. */
    private void moveTo(ScriptedMember to) {
        (to == first ? second : first).close();
        to.becomeReady();
    }

    /** Session 7, whose stream waits for its member. */
    private AttachedSession session() {
        return served.attach(channel, CreateSessionResponse.newBuilder().setSessionId(7).build());
    }

    private Received<AcquireLockResponse> acquire() {
        var received = new Received<AcquireLockResponse>();
        LockServiceGrpc.newStub(channel).acquireLock(AcquireLockRequest.newBuilder().setSessionId(7)
                .setName("orders").setOwnerId("worker").build(), received);
        return received;
    }

    private static void grant(StreamObserver<AcquireLockResponse> call, long token) {
        call.onNext(AcquireLockResponse.newBuilder().setAcquired(true).setFencingToken(token).build());
        call.onCompleted();
    }

    private static SessionState stateOf(AttachSessionResponse response) {
        return response.getStateChange().getState();
    }

    @Test
    void theAnswerToABeatIsIgnoredIfAMessageOfTheStreamHasOvertakenIt() {
        moveTo(second);
        AttachedSession session = session();
        ScriptedMember.Attaching member = second.attaching();
        member.attached(1);
        assertThat(session.received().next().hasAttached()).isTrue();
        member.stands(SessionState.SESSION_STATE_JEOPARDY);
        assertThat(stateOf(session.received().next())).isEqualTo(SessionState.SESSION_STATE_JEOPARDY);

        answerBeat(1, SessionState.SESSION_STATE_EXPIRED);
        answerBeat(2, SessionState.SESSION_STATE_MOVED);

        assertThat(stateOf(session.received().next())).isEqualTo(SessionState.SESSION_STATE_MOVED);
    }

    /** The answer has a state, because the application can see that. */
    private void answerBeat(long received, SessionState state) {
        Beat.Builder beat = Beat.newBuilder().setGeneration(1).setReceived(received);
        beat.getAnswerBuilder().getStateChangeBuilder().setState(state);
        served.coordinator.play(() -> Objects.requireNonNull(agent.upstream().current()).beating().values()
                .forEach(stream -> stream.accept(beat.build())));
    }

    // Grants.

    @Test
    void aGrantInJeopardyIsNotReportedIfTheSessionEnds() {
        moveTo(second);
        AttachedSession session = session();
        ScriptedMember.Attaching member = second.attaching();
        member.attached(1);
        assertThat(session.received().next().hasAttached()).isTrue();
        Received<AcquireLockResponse> asked = acquire();
        StreamObserver<AcquireLockResponse> call = second.acquiring();
        member.stands(SessionState.SESSION_STATE_JEOPARDY);
        assertThat(stateOf(session.received().next())).isEqualTo(SessionState.SESSION_STATE_JEOPARDY);

        grant(call, 5);
        member.end(SessionState.SESSION_STATE_EXPIRED);

        Shown shown = Shown.of(asked.error());
        assertThat(shown.code()).isEqualTo(Status.Code.FAILED_PRECONDITION);
        assertThat(shown.reason()).isEqualTo("CLAIM_LOST");
        assertThat(shown.metadata()).containsEntry("cause", "SESSION_EXPIRED");
    }

    @Test
    void aGrantInJeopardyIsReportedWhenTheSessionIsActiveAgain() {
        moveTo(second);
        AttachedSession session = session();
        ScriptedMember.Attaching member = second.attaching();
        member.attached(1);
        assertThat(session.received().next().hasAttached()).isTrue();
        Received<AcquireLockResponse> asked = acquire();
        StreamObserver<AcquireLockResponse> call = second.acquiring();
        member.stands(SessionState.SESSION_STATE_JEOPARDY);
        assertThat(stateOf(session.received().next())).isEqualTo(SessionState.SESSION_STATE_JEOPARDY);

        grant(call, 5);
        member.answerNext();

        assertThat(stateOf(session.received().next())).isEqualTo(SessionState.SESSION_STATE_ACTIVE);
        assertThat(asked.next().getFencingToken()).isEqualTo(5);
        asked.end();
    }

    @Test
    void aRefusedLockIsAlsoReportedInJeopardy() {
        moveTo(second);
        AttachedSession session = session();
        ScriptedMember.Attaching member = second.attaching();
        member.attached(1);
        assertThat(session.received().next().hasAttached()).isTrue();
        Received<AcquireLockResponse> asked = acquire();
        StreamObserver<AcquireLockResponse> call = second.acquiring();
        member.stands(SessionState.SESSION_STATE_JEOPARDY);

        call.onNext(AcquireLockResponse.getDefaultInstance());
        call.onCompleted();

        assertThat(asked.next().getAcquired()).isFalse();
        asked.end();
    }

    @Test
    void aDelayedGrantIsRequestedAgainAtTheNewMemberOfItsSession() {
        first.becomeReady();
        AttachedSession session = session();
        ScriptedMember.Attaching before = first.attaching();
        before.attached(1);
        assertThat(session.received().next().hasAttached()).isTrue();
        Received<AcquireLockResponse> asked = acquire();
        StreamObserver<AcquireLockResponse> call = first.acquiring();
        before.stands(SessionState.SESSION_STATE_JEOPARDY);
        assertThat(stateOf(session.received().next())).isEqualTo(SessionState.SESSION_STATE_JEOPARDY);
        grant(call, 5);

        moveTo(second);
        second.attaching().attached(2);
        grant(second.acquiring(), 6);

        assertThat(asked.next().getFencingToken()).isEqualTo(6);
        asked.end();
    }

    // Retries.

    @Test
    void anErrorAfterARetrySaysThatTheCallMayHaveBeenApplied() {
        first.becomeReady();
        var asked = new Received<AcquireLockResponse>();
        LockServiceGrpc.newStub(channel).acquireLock(AcquireLockRequest.newBuilder().setSessionId(7)
                .setRequest(Request.newBuilder().setRequestId(1)).build(), asked);
        first.acquiring();

        moveTo(second);
        second.acquiring().onError(Errors.failed(new Answer.Failed(Failure.NO_LEADER, false, null, 0)));

        Shown shown = Shown.of(asked.error());
        assertThat(shown.reason()).isEqualTo("NO_LEADER");
        assertThat(shown.metadata()).containsEntry("maybe_applied", "true");
        assertThat(shown.retryable()).isTrue();
    }

    @Test
    void aCallWithoutARequestIdThatAStoppingMemberRefusesGoesToTheNextOne() {
        first.becomeReady();
        Received<AcquireLockResponse> asked = acquire();
        StreamObserver<AcquireLockResponse> refused = first.acquiring();

        first.becomeUnready();
        refused.onError(Errors.draining());
        second.becomeReady();
        grant(second.acquiring(), 6);

        assertThat(asked.next().getFencingToken()).isEqualTo(6);
    }

    @Test
    void aCampaignThatAStoppingMemberEndsMayHaveBeenApplied() {
        first.becomeReady();
        var campaign = new Received<CampaignResponse>();
        ElectionServiceGrpc.newStub(channel).campaign(CampaignRequest.getDefaultInstance(), campaign);
        StreamObserver<CampaignResponse> call = first.campaigning();
        call.onNext(CampaignResponse.newBuilder()
                .setQueued(CampaignResponse.Queued.getDefaultInstance()).build());
        campaign.next();

        call.onError(Errors.draining());

        assertThat(Shown.of(campaign.error()).metadata()).containsEntry("maybe_applied", "true");
    }

    // Moves.

    @Test
    void aLinkThatPassesOnlyOldStreamsIsReportedAndReplaced() {
        first.becomeReady();
        AttachedSession session = session();
        ScriptedMember.Attaching before = first.attaching();
        before.attached(1, 600);
        assertThat(session.received().next().hasAttached()).isTrue();

        var log = new AgentLog();
        int port = first.address().getPort();
        second.becomeUnready();
        first.refuseNewCalls();
        before.answerNext();

        log.awaitReason(port, "was refused");
        assertThat(agent.connected()).isFalse();
        second.becomeReady();
        second.attaching();
    }

    @Test
    void aLookupThatHangsDelaysNoOther() {
        first.becomeReady();
        var lost = new CompletableFuture<InetAddress[]>();
        var isFirst = new AtomicBoolean(true);
        InetAddress[] found = {first.address().getAddress()};
        var names = new AgentSettings(Stream.of("one", "two")
                .map(name -> InetSocketAddress.createUnresolved(name, first.address().getPort())).toList());

        var other = new Agent(ApiSettings.of("orders", "app-8", null), names,
                name -> isFirst.getAndSet(false) ? lost.join() : found, () -> null, served.loop());

        await().atMost(Duration.ofMinutes(1)).until(other::connected);
        served.coordinator.play(other::close);
        lost.complete(found);
    }

    @Test
    void aSessionThatItsApplicationAttachedElsewhereIsNotAttachedAgain() {
        moveTo(second);
        AttachedSession session = session();
        ScriptedMember.Attaching member = second.attaching();
        member.attached(1);
        assertThat(session.received().next().hasAttached()).isTrue();

        member.end(SessionState.SESSION_STATE_MOVED);

        assertThat(stateOf(session.received().next())).isEqualTo(SessionState.SESSION_STATE_MOVED);
        session.received().end();
    }

    @Test
    void aSilentMemberGetsTheHeartbeatsOfASessionUntilItsMoveIsAnswered() {
        first.becomeReady();
        AttachedSession session = session();
        ScriptedMember.Attaching before = first.attaching();
        before.attached(1, 600);
        assertThat(session.received().next().hasAttached()).isTrue();
        Received<AcquireLockResponse> asked = acquire();
        first.acquiring();

        var _ = first.starve();
        second.becomeReady();
        second.attaching();

        assertThat(Shown.of(asked.error()).code()).as("other calls end").isEqualTo(Status.Code.UNAVAILABLE);
        before.answerNext();
    }
}
