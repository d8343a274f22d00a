package dev.synod.agent;

import static dev.synod.agent.ScriptedAgent.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.AgentEvent.Repetition;
import dev.synod.agent.ScriptedNetwork.Member;
import org.junit.jupiter.api.Test;

/** When an agent leaves a member that works. */
final class SurveyTest {
    private static final long MILLISECOND = SECOND / 1_000;
    private static final long HOUR = 3_600 * SECOND;

    private final ScriptedNetwork network = new ScriptedNetwork("a", "b", "c");
    private final ScriptedAgent agent = new ScriptedAgent(network, "a", "b", "c");
    private final Member first = network.own();
    private final Member second = network.others().getFirst();

    private void inZoneOf(Member near) {
        network.members.forEach(member -> member.tripNanos = member == near ? MILLISECOND / 5 : MILLISECOND);
    }

    private void call(long number, boolean isResumable) {
        agent.happens(new AgentEvent.Called(number, Repetition.READS, 0, Long.MAX_VALUE, isResumable));
    }

    private void end(AgentEffect.Forward call) {
        agent.happens(new AgentEvent.Ended(call.request(), Ending.COMPLETED, ScriptedNetwork.ERROR));
    }

    @Test
    void anAgentMovesToItsZoneOnceEvenIfThatMemberHasMoreAgents() {
        inZoneOf(second);
        second.otherAgents = 100;

        agent.pass(5 * SECOND);
        assertThat(network.own()).isSameAs(second);
        agent.pass(10 * HOUR);

        assertThat(agent.all(LinkEffect.Moved.class)).hasSize(1);
        assertThat(agent.all(LinkEffect.Open.class)).as("a survey an hour").hasSize(1 + 10 * 3);
        assertThat(network.links).hasSize(1);
    }

    @Test
    void anAgentAtANearMemberOpensNoLinkUntilAnotherOneHasFewerAgents() {
        network.members.forEach(member -> member.otherAgents = 100);
        network.members.forEach(member -> member.tripNanos = MILLISECOND / 5);

        agent.pass(10 * HOUR);
        assertThat(agent.all(LinkEffect.Open.class)).hasSize(1);

        second.otherAgents = 50;
        agent.pass(2 * HOUR);
        assertThat(network.own()).isSameAs(second);
    }

    @Test
    void aMemberNearItsLimitsAttractsNoAgent() {
        inZoneOf(second);
        second.otherAgents = 1_100;
        second.crowded = true;

        agent.pass(2 * HOUR);

        assertThat(network.own()).isSameAs(first);
    }

    @Test
    void amongEqualsItMovesToTheMemberWithTheFewestAgents() {
        network.members.forEach(member -> member.otherAgents = member == first ? 150 : 100);
        second.otherAgents = 50;
        second.tripNanos = MILLISECOND / 10;

        agent.pass(5 * SECOND);

        assertThat(network.own()).isSameAs(second);
    }

    @Test
    void aSmallDifferenceIsNoReasonToMove() {
        network.members.forEach(member -> member.otherAgents = member == first ? 104 : 100);
        first.tripNanos = MILLISECOND / 5;

        agent.pass(2 * HOUR);

        assertThat(agent.all(LinkEffect.Moved.class)).isEmpty();
    }

    @Test
    void itMovesOnlyWhenTheClusterHasBeenHealthyForLongerThanThePausesOfARollout() {
        inZoneOf(second);
        network.healthy = false;
        network.report();
        agent.pass(2 * HOUR);
        network.healthy = true;
        network.report();
        agent.pass(40 * SECOND);
        assertThat(agent.all(LinkEffect.Open.class)).hasSize(1);

        agent.pass(10 * SECOND);

        assertThat(network.own()).isSameAs(second);
    }

    @Test
    void itStaysWhileAThirdMemberIsNotReady() {
        inZoneOf(second);
        network.others().getLast().ready = false;

        agent.pass(HOUR);

        assertThat(network.own()).isSameAs(first);
    }

    @Test
    void aMemberThatOnlyThisAgentCannotReachPreventsNoMove() {
        inZoneOf(second);
        network.others().getLast().answersProbes = false;

        agent.pass(10 * SECOND);

        assertThat(network.own()).isSameAs(second);
    }

    @Test
    void aLongCallDelaysTheMoveUnlessItsClientResumesIt() {
        inZoneOf(second);
        call(1, true);
        call(2, false);
        agent.pass(30 * SECOND);
        assertThat(network.own()).isSameAs(first);

        end(agent.last(AgentEffect.Forward.class));
        agent.pass(60 * SECOND);

        assertThat(network.own()).isSameAs(second);
    }

    @Test
    void aWatchEndsSoonAfterAMoveButAWaitOnlyWhenItsSessionHasFollowed() {
        inZoneOf(second);
        agent.open();
        call(2, true);
        var watch = new AgentEffect.Cancel(agent.last(AgentEffect.Forward.class).request());
        agent.happens(
                new AgentEvent.Called(3, Repetition.REMEMBERED, ScriptedAgent.SESSION, Long.MAX_VALUE, true));
        var wait = new AgentEffect.Cancel(agent.last(AgentEffect.Forward.class).request());

        agent.renew(30);
        assertThat(agent.all(AgentEffect.Cancel.class)).containsExactly(watch);
        agent.answerRead(1);
        agent.confirm(2);

        assertThat(agent.all(AgentEffect.Cancel.class)).contains(wait);
    }

    @Test
    void aWatchFollowsAMove() {
        inZoneOf(second);
        agent.happens(new AgentEvent.Called(1, Repetition.READS, 0, Long.MAX_VALUE, true,
                new AgentEvent.Watched(ScriptedNetwork.ERROR, null)));
        long request = agent.last(AgentEffect.Forward.class).request();
        agent.happens(new AgentEvent.Answered(request, ScriptedNetwork.ERROR, false));

        agent.pass(5 * SECOND);

        assertThat(network.own()).isSameAs(second);
        assertThat(agent.all(AgentEffect.Cancel.class)).containsExactly(new AgentEffect.Cancel(request));
        assertThat(agent.all(AgentEffect.ContinueWatch.class)).hasSize(1);
    }

    @Test
    void anAgentThatAlwaysHasACallMovesBetweenTwoOfThem() {
        inZoneOf(second);
        call(1, false);

        for (int i = 1; i < 500; i++) {
            agent.pass(10 * MILLISECOND);
            Member before = network.own();
            call(i + 1, false);
            assertThat(network.own()).isSameAs(before);
            end(agent.all(AgentEffect.Forward.class).get(i - 1));
        }

        assertThat(network.own()).isSameAs(second);
        assertThat(agent.all(AgentEffect.Forward.class)).extracting(AgentEffect.Forward::call).hasSize(500)
                .isSorted();
    }
}
