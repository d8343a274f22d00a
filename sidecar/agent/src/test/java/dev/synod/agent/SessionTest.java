package dev.synod.agent;

import static dev.synod.agent.ScriptedAgent.GRACE;
import static dev.synod.agent.ScriptedAgent.PATIENCE;
import static dev.synod.agent.ScriptedAgent.SECOND;
import static dev.synod.agent.ScriptedAgent.SESSION;
import static dev.synod.agent.ScriptedAgent.STREAM;
import static dev.synod.agent.ScriptedAgent.TTL;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.AgentEffect.AttachSession;
import dev.synod.agent.AgentEffect.EndSession;
import dev.synod.agent.AgentEffect.FailStream;
import dev.synod.agent.AgentEffect.ReadGeneration;
import dev.synod.agent.AgentEvent.ApplicationLeft;
import dev.synod.member.SessionStatus;
import org.junit.jupiter.api.Test;

/** Checks where an agent attaches a session, what it guarantees, and when it ends the session. */
final class SessionTest {
    private static final SessionMessage MOVED = new SessionMessage.StateChange(SessionStatus.MOVED, 0, false);

    private final ScriptedAgent agent = new ScriptedAgent();

    private void assertEndsAfter(long nanos) {
        agent.pass(nanos - 1);
        assertThat(agent.all(EndSession.class)).isEmpty();
        agent.pass(1);
        assertThat(agent.all(EndSession.class))
                .containsExactly(new EndSession(agent.last(AttachSession.class).request()));
        assertThat(agent.core.sessionCount()).isZero();
    }

    // The end.

    @Test
    void theSessionOfAClientThatHasClosedItsConnectionEndsAfterTheGrace() {
        agent.open();
        agent.happens(new ApplicationLeft(STREAM, true));
        assertEndsAfter(GRACE);
    }

    @Test
    void aSessionWhoseStreamBrokeEndsOneTtlAfterTheLastHeartbeat() {
        agent.open();
        agent.pass(SECOND);
        agent.happens(new AgentEvent.Heartbeat(STREAM, 1));
        agent.pass(SECOND);
        agent.happens(new ApplicationLeft(STREAM, false));
        assertEndsAfter(TTL - SECOND);
    }

    @Test
    void aSilentApplicationLosesItsSessionAfterTheTtl() {
        agent.open();
        assertEndsAfter(TTL);
        assertThat(agent.last(FailStream.class).problem()).isEqualTo(Problem.SILENT);
    }

    @Test
    void anApplicationThatComesBackWithinTheGraceKeepsItsSession() {
        agent.open();
        agent.happens(new ApplicationLeft(STREAM, true));
        agent.join(2);
        agent.confirm(2);
        assertEndsAfter(TTL);
    }

    @Test
    void aClientThatLeavesWhileTheAgentHasNoMemberIsEndedAtTheNextOne() {
        agent.open();
        agent.changeMember();
        agent.happens(new ApplicationLeft(STREAM, true));
        agent.answerRead(1);
        agent.confirm(2);
        assertEndsAfter(GRACE);
    }

    @Test
    void aSessionThatWasTakenFromAnotherSidecarLivesForItsTtl() {
        agent.open();
        agent.changeMember();
        agent.answerRead(1);
        agent.pass(SECOND);
        agent.confirm(3);
        agent.happens(new ApplicationLeft(STREAM, true));
        assertEndsAfter(TTL);
    }

    // Moves.

    /** The application sends a heartbeat, and the member on {@code request} answers the agent's next one. */
    private void renewOn(long request) {
        agent.happens(new AgentEvent.Heartbeat(STREAM, 1));
        agent.pass(SECOND);
        AgentEffect.SendHeartbeat sent = agent.last(AgentEffect.SendHeartbeat.class);
        assertThat(sent.request()).isEqualTo(request);
        agent.happens(new AgentEvent.Heard(request, 0,
                new SessionMessage.HeartbeatReply(sent.sequence(), SessionStatus.ACTIVE, TTL - SECOND)));
    }

    @Test
    void thePreviousMemberRenewsTheSessionWhileAMoveWaitsForSlowDisks() {
        agent.open();
        long previous = agent.last(AttachSession.class).request();
        agent.changeMember();
        agent.answerRead(1);
        for (int i = 0; i < 10; i++) {
            renewOn(previous);
        }

        agent.happens(new AgentEvent.Heard(previous, 0, MOVED));
        agent.memberSays(new SessionMessage.Attached(SESSION, 2, TTL, SessionStatus.JEOPARDY, 0));
        agent.memberSays(new SessionMessage.HeartbeatReply(
                agent.last(AgentEffect.SendHeartbeat.class).sequence(), SessionStatus.JEOPARDY, 0));

        assertThat(agent.core.guarantees(SESSION, agent.now())).isTrue();
        assertThat(agent.all(AgentEffect.Cancel.class)).containsExactly(new AgentEffect.Cancel(previous));
        renewOn(agent.last(AttachSession.class).request());
    }

    @Test
    void anAgentAsksAtOnceWhenItsMemberRenewsAgainAndThenNotifiesTheApplication() {
        agent.open();
        agent.memberSays(new SessionMessage.StateChange(SessionStatus.SUSPENDED, 2 * SECOND, false));

        agent.memberSays(new SessionMessage.StateChange(SessionStatus.ACTIVE, TTL, false));
        agent.memberSays(new SessionMessage.HeartbeatReply(
                agent.last(AgentEffect.SendHeartbeat.class).sequence(), SessionStatus.ACTIVE, TTL));

        assertThat(agent.told()).isEqualTo(new SessionMessage.StateChange(SessionStatus.ACTIVE, TTL, false));
    }

    @Test
    void aSessionThatHasMovedIsNeitherAttachedAgainNorEnded() {
        agent.open();
        agent.changeMember();
        agent.answerRead(2);

        assertThat(agent.told()).isEqualTo(MOVED);
        agent.pass(2 * TTL);
        assertThat(agent.all(AttachSession.class)).hasSize(1);
        assertThat(agent.all(EndSession.class)).isEmpty();
    }

    @Test
    void aSessionWithoutAStreamDoesNotFollowTheAgent() {
        agent.open();
        agent.happens(new ApplicationLeft(STREAM, false));
        agent.changeMember();

        assertThat(agent.all(ReadGeneration.class)).isEmpty();
        assertThat(agent.all(AttachSession.class)).hasSize(1);
    }

    @Test
    void aSessionThatAStrayRequestHasMovedIsAttachedAgainAtTheNextHeartbeat() {
        agent.join(STREAM);
        agent.changeMember();
        agent.confirm(2);

        agent.memberReports(SessionStatus.MOVED);
        agent.pass(SECOND);
        assertThat(agent.all(AttachSession.class)).hasSize(2);
        agent.happens(new AgentEvent.Heartbeat(STREAM, 1));
        agent.confirm(4);
        assertThat(agent.told()).isInstanceOf(SessionMessage.Attached.class);

        agent.memberReports(SessionStatus.MOVED); // there was only one such request
        assertThat(agent.told()).isEqualTo(MOVED);
    }

    @Test
    void aHeartbeatReplacesAReadThatTheMemberRefuses() {
        agent.open();
        agent.changeMember();
        agent.happens(new AgentEvent.Ended(agent.last(ReadGeneration.class).request(),
                AgentEvent.Ending.FAILED, new ScriptedAgent.Text("permission denied")));
        assertThat(agent.all(AttachSession.class)).hasSize(1);

        agent.happens(new AgentEvent.Heartbeat(STREAM, 1));

        assertThat(agent.all(AttachSession.class)).hasSize(2);
    }

    @Test
    void aNewStreamIsNotAnsweredWithTheOldAttachment() {
        agent.open();
        agent.loseMember();
        agent.join(2);
        agent.pass(PATIENCE);

        assertThat(agent.all(AgentEffect.SendToStream.class)).noneMatch(tell -> tell.stream() == 2);
        assertThat(agent.all(FailStream.class))
                .containsExactly(new FailStream(2, Problem.NO_MEMBER, SESSION, TTL));
    }

    // Guarantees.

    @Test
    void aGuaranteeCountsFromWhenTheHeartbeatWasSent() {
        agent.open();
        agent.pass(3 * SECOND / 2);
        agent.memberSays(new SessionMessage.HeartbeatReply(1, SessionStatus.ACTIVE, 9 * SECOND));
        agent.happens(new AgentEvent.Heartbeat(STREAM, 5));

        assertThat(agent.told())
                .isEqualTo(new SessionMessage.HeartbeatReply(5, SessionStatus.ACTIVE, 17 * SECOND / 2));
    }

    @Test
    void aNoticeDoesNotExtendTheGuarantee() {
        agent.open();
        agent.memberSays(new SessionMessage.StateChange(SessionStatus.ACTIVE, 2 * TTL, false));
        agent.pass(TTL - SECOND);

        assertThat(agent.told()).isEqualTo(new SessionMessage.StateChange(SessionStatus.JEOPARDY, 0, false));
    }

    @Test
    void aSessionThatIsActiveAgainAtAnotherMemberGetsAStateChange() {
        agent.open();
        agent.memberReports(SessionStatus.JEOPARDY);
        agent.changeMember();
        agent.answerRead(1);
        agent.confirm(2);

        assertThat(agent.told())
                .isEqualTo(new SessionMessage.StateChange(SessionStatus.ACTIVE, TTL - SECOND, false));
    }

    @Test
    void nothingIsGuaranteedAfterTheMachineSlept() {
        agent.open();
        assertThat(agent.core.guarantees(SESSION, agent.now())).isTrue();
        agent.sleep(3 * SECOND);
        assertThat(agent.core.guarantees(SESSION, agent.now())).isFalse();
    }
}
