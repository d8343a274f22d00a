package dev.synod.agent;

import static dev.synod.agent.ScriptedAgent.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** An agent among thousands opens no connection that would only add to the work of busy members. */
final class CrowdTest {
    private final ScriptedNetwork network = new ScriptedNetwork("a", "b", "c");

    private ScriptedAgent startAmong(int agents) {
        network.members.forEach(member -> member.otherAgents = agents);
        network.healthy = false; // no survey opens links
        return new ScriptedAgent(network, "a", "b", "c");
    }

    private static int opened(ScriptedAgent agent) {
        return agent.all(LinkEffect.Open.class).size();
    }

    @Test
    void itWaitsLongerForTheEndOfAnElectionButNotWithoutEnd() {
        ScriptedAgent agent = startAmong(3_000);
        network.own().ready = false;
        network.report();

        agent.pass(SECOND / 2);
        assertThat(opened(agent)).isEqualTo(1);

        agent.pass(3 * SECOND / 2);
        assertThat(network.own().ready).isTrue();
    }

    @Test
    void aWaitingCallEndsThatWait() {
        ScriptedAgent agent = startAmong(3_000);
        network.own().ready = false;
        network.report();
        agent.pass(0);

        agent.happens(new AgentEvent.Called(2, AgentEvent.Repetition.HARMFUL, 0, Long.MAX_VALUE, false));
        agent.pass(SECOND / 2);

        assertThat(agent.all(AgentEffect.Forward.class)).hasSize(1);
    }

    @Test
    void soDoesTheEndOfTheMember() {
        ScriptedAgent agent = startAmong(3_000);
        ScriptedNetwork.Member stopping = network.own();
        stopping.ready = false;
        network.report();
        agent.pass(0);

        network.kill(stopping);
        agent.pass(SECOND / 2);

        assertThat(network.own().ready).isTrue();
    }

    @Test
    void itLeavesADeadMemberAtOnceAndWaitsLongerForTheNextOne() {
        ScriptedAgent agent = startAmong(3_000);
        network.others().forEach(member -> member.answersProbes = false);
        network.kill(network.own());

        agent.pass(SECOND / 10);
        assertThat(opened(agent)).isEqualTo(2);

        agent.pass(5 * SECOND);
        assertThat(opened(agent)).isEqualTo(2);

        agent.pass(SECOND);
        assertThat(network.links.values()).containsAll(network.members.stream()
                .filter(member -> !member.answersProbes).toList());
    }

    @Test
    void itLeavesItsSessionsEnoughTimeForAFurtherMember() {
        ScriptedAgent agent = startAmong(3_000);
        agent.open();
        network.others().forEach(member -> member.answersProbes = false);
        network.kill(network.own());

        agent.pass(9 * SECOND / 2);

        assertThat(network.links.values()).containsAll(network.members.stream()
                .filter(member -> !member.answersProbes).toList());
    }
}
