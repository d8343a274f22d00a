package dev.synod.agent;

import static dev.synod.agent.ScriptedAgent.PATIENCE;
import static dev.synod.agent.ScriptedAgent.SECOND;
import static dev.synod.agent.ScriptedAgent.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.AgentEffect.Answer;
import dev.synod.agent.AgentEffect.EndCall;
import dev.synod.agent.AgentEffect.FailCall;
import dev.synod.agent.AgentEffect.Forward;
import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.AgentEvent.Repetition;
import dev.synod.member.SessionStatus;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which calls an agent repeats, and what it says about their effects. */
final class CallsTest {
    private static final long CALL = 9;
    private static final Opaque TEXT = new ScriptedAgent.Text("text");

    private final ScriptedAgent agent = new ScriptedAgent();

    private void call(Repetition repetition, long claimant) {
        agent.happens(new AgentEvent.Called(CALL, repetition, claimant, Long.MAX_VALUE, false));
    }

    private void end(Ending ending) {
        agent.happens(new AgentEvent.Ended(agent.last(Forward.class).request(), ending, TEXT));
        agent.pass(SECOND / 10);
    }

    private void grantInJeopardy() {
        agent.open();
        call(Repetition.HARMFUL, SESSION);
        agent.memberReports(SessionStatus.JEOPARDY);
        agent.happens(new AgentEvent.Answered(agent.last(Forward.class).request(), TEXT, true));
        end(Ending.COMPLETED);
    }

    @ParameterizedTest
    @CsvSource({"REMEMBERED, LOST, FAILED, true", "REMEMBERED, LOST, SESSION_GONE, true",
        "REMEMBERED, LOST, REFUSED, false", "HARMFUL, NOT_SENT, FAILED, false",
        "HARMFUL, INTERRUPTED, FAILED, true", "READS, LOST, FAILED, false"})
    void theErrorOfARetryTellsWhetherTheFirstAttemptMayHaveAnEffect(Repetition repetition, Ending first,
            Ending second, boolean maybeApplied) {
        call(repetition, 0);
        end(first);
        end(second);
        assertThat(agent.all(EndCall.class)).containsExactly(new EndCall(CALL, TEXT, maybeApplied));
    }

    @Test
    void aRetryThatFindsNoMemberMayHaveBeenApplied() {
        call(Repetition.REMEMBERED, 0);
        agent.loseMember();
        end(Ending.LOST);
        agent.pass(PATIENCE);
        assertThat(agent.all(FailCall.class)).containsExactly(new FailCall(CALL, Problem.NO_MEMBER, true));
    }

    @Test
    void retriesThatWereNotSentDoNotHideTheFirstAttempt() {
        call(Repetition.REMEMBERED, 0);
        end(Ending.LOST);
        for (int retry = 0; retry < 4; retry++) {
            end(Ending.NOT_SENT);
        }
        assertThat(agent.all(FailCall.class)).containsExactly(new FailCall(CALL, Problem.MEMBER_LOST, true));
    }

    @Test
    void aWriteWithoutARequestIdIsNotRepeated() {
        call(Repetition.HARMFUL, 0);
        end(Ending.LOST);
        assertThat(agent.all(Forward.class)).hasSize(1);
        assertThat(agent.all(FailCall.class)).containsExactly(new FailCall(CALL, Problem.MEMBER_LOST, true));
    }

    @Test
    void aStreamThatHasDeliveredAMessageIsNotRepeated() {
        call(Repetition.READS, 0);
        agent.happens(new AgentEvent.Answered(agent.last(Forward.class).request(), TEXT, false));
        end(Ending.LOST);
        assertThat(agent.all(FailCall.class)).containsExactly(new FailCall(CALL, Problem.MEMBER_LOST, false));
    }

    @Test
    void aCampaignThatAStoppingMemberEndsMayHaveBeenApplied() {
        call(Repetition.REMEMBERED, 0);
        agent.happens(new AgentEvent.Answered(agent.last(Forward.class).request(), TEXT, false));
        end(Ending.INTERRUPTED);
        assertThat(agent.all(FailCall.class)).containsExactly(new FailCall(CALL, Problem.MEMBER_LOST, true));
    }

    @Test
    void aCancelledCallLeavesNothingBehind() {
        agent.loseMember();
        call(Repetition.READS, 0);
        agent.happens(new AgentEvent.Cancelled(CALL));
        agent.changeMember();
        agent.pass(2 * ScriptedAgent.PATIENCE);
        assertThat(agent.all(Forward.class)).isEmpty();
        assertThat(agent.all(AgentEffect.FailCall.class)).isEmpty();
    }

    @Test
    void aClaimWaitsUntilItsSessionIsAttachedToTheMember() {
        agent.open();
        agent.changeMember();
        call(Repetition.REMEMBERED, SESSION);
        agent.answerRead(1);
        assertThat(agent.all(Forward.class)).isEmpty();
        agent.confirm(2);
        assertThat(agent.all(Forward.class)).hasSize(1);
    }

    @Test
    void aGrantIsHeldBackUntilTheSessionIsActive() {
        grantInJeopardy();
        agent.pass(SECOND);
        assertThat(agent.all(Answer.class)).isEmpty();

        agent.memberSays(new SessionMessage.HeartbeatReply(1, SessionStatus.ACTIVE, 9 * SECOND));

        assertThat(agent.all(Answer.class)).containsExactly(new Answer(CALL, TEXT));
        assertThat(agent.all(EndCall.class)).containsExactly(new EndCall(CALL, TEXT, false));
    }

    @Test
    void aGrantThatWasHeldBackMayRemainWhenItsSessionMoves() {
        grantInJeopardy();
        agent.memberReports(SessionStatus.MOVED);
        assertThat(agent.all(FailCall.class)).containsExactly(new FailCall(CALL, Problem.NOT_ATTACHED, true));
    }

    @Test
    void aWaitingClaimFollowsItsSessionToAnotherMember() {
        agent.open();
        call(Repetition.REMEMBERED, SESSION);
        agent.changeMember();
        agent.answerRead(1);
        assertThat(agent.all(Forward.class)).hasSize(1);

        agent.confirm(2);
        agent.pass(SECOND / 10);

        assertThat(agent.all(Forward.class)).hasSize(2);
    }
}
