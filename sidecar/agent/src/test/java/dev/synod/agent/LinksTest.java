package dev.synod.agent;

import static dev.synod.agent.ScriptedAgent.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.agent.AgentEvent.Ending;
import dev.synod.agent.AgentEvent.Repetition;
import dev.synod.agent.ScriptedNetwork.Member;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How an agent finds a member, and judges its link. */
final class LinksTest {
    private final ScriptedNetwork network = new ScriptedNetwork("a", "b", "c");
    @SuppressWarnings("NullAway.Init") // each test starts it with its own names
    private ScriptedAgent agent;

    private void start(String... names) {
        agent = new ScriptedAgent(network, names);
    }

    private void killOwnMember() {
        network.kill(network.own());
        agent.pass(SECOND / 2);
    }

    private List<Obstacle> obstacles() {
        return agent.all(LinkEffect.Unusable.class).stream().map(LinkEffect.Unusable::obstacle).toList();
    }

    // Room for agents.

    @Test
    void aNewAgentTakesTheOnlyMemberWithRoom() {
        network.members.forEach(member -> member.full = !member.name.equals("b"));

        start("a", "b", "c");

        assertThat(network.own().name).isEqualTo("b");
        assertThat(agent.all(LinkEffect.Accepted.class)).hasSize(1);
    }

    @Test
    void aNewAgentThatFindsNoRoomClosesItsLinksAndRetriesRarely() {
        network.members.forEach(member -> member.full = true);
        network.members.getFirst().isAtLimit = true;

        start("a", "b", "c");
        agent.pass(9 * SECOND);

        assertThat(obstacles()).containsExactly(Obstacle.FULL, Obstacle.FULL, Obstacle.FULL);
        assertThat(network.links).isEmpty();
        assertThat(agent.all(LinkEffect.RoundFailed.class)).contains(new LinkEffect.RoundFailed(true));
        agent.pass(91 * SECOND);
        assertThat(agent.all(LinkEffect.Open.class)).hasSizeBetween(3 * 5, 3 * 11);
        assertThat(agent.all(LinkEffect.Accepted.class)).isEmpty();

        network.members.getLast().full = false;
        agent.pass(20 * SECOND);
        assertThat(network.own().name).isEqualTo("c");
    }

    @Test
    void aRefusalThatArrivesAfterTheRoundDelaysTheNextOneToo() {
        Member slow = network.members.getFirst();
        slow.answersProbes = false;
        slow.full = true;
        start("a");
        agent.pass(3 * SECOND);

        network.report();
        agent.pass(9 * SECOND);

        assertThat(agent.all(LinkEffect.Open.class)).hasSize(1);
    }

    @Test
    void aRefusedAgentDoesNotUseAnotherClusterAtTheAddressOfAMember() {
        network.members.forEach(member -> member.full = true);
        start("a", "b", "c");

        network.members.getFirst().cluster = "theirs";
        network.members.getFirst().full = false;
        network.names.clear();
        agent.pass(60 * SECOND);

        assertThat(network.used).isZero();
    }

    @Test
    void aServedAgentStaysAtAFullMemberAndFailsOverToOne() {
        start("a", "b", "c");
        Member first = network.own();
        network.members.forEach(member -> member.full = true);
        network.report();
        agent.pass(SECOND / 2);
        assertThat(network.own()).isSameAs(first);
        Member withPlace = network.others().getFirst();
        network.others().getLast().isAtLimit = true;

        killOwnMember();

        assertThat(network.own()).isSameAs(withPlace);
    }

    // Addresses.

    @Test
    void aRolloutIsFollowedWithoutDns() {
        start("a", "b", "c");
        network.answersLookups = false;

        for (int round = 0; round < 6; round++) {
            Member leaving = network.own();
            killOwnMember();
            assertThat(network.used).isNotZero();
            leaving.address = "new-" + round;
            network.report();
        }
        assertThat(agent.all(LinkEffect.LookUp.class)).as("one waits for each name").hasSize(6);
    }

    @Test
    void membersThatReportNoAddressesAreFoundAtTheAddressesOfTheLastLookup() {
        network.members.forEach(member -> member.reportsVoters = false);
        start("a", "b", "c");
        for (Member other : network.others()) {
            other.address = "new-" + other.name;
            network.names.put(other.name, List.of(other.address));
        }
        agent.pass(100 * SECOND);
        network.names.clear();
        agent.pass(100 * SECOND);

        killOwnMember();

        assertThat(network.used).isNotZero();
    }

    @Test
    void theAgentOfASingleVoterFindsLaterVoters() {
        network.members.subList(1, 3).clear();
        start("a");
        Member added = network.add("d");
        network.report();

        killOwnMember();

        assertThat(network.own()).isSameAs(added);
    }

    @Test
    void theAddressOfARemovedVoterIsForgotten() {
        start("a", "b");
        network.members.removeLast();
        network.report();

        network.members.forEach(network::kill);
        agent.pass(10 * SECOND);

        assertThat(agent.all(LinkEffect.Open.class)).noneMatch(open -> open.target().name().equals("c"));
    }

    @Test
    void anAgentThatWasGivenOneOfSeveralMembersUsesNoOther() {
        network.names.put("a", List.of("ip-a", "[ip-a]"));
        start("a");
        agent.pass(10 * SECOND);

        killOwnMember();

        assertThat(agent.all(LinkEffect.Open.class)).allMatch(open -> open.target().name().equals("a"));
    }

    @Test
    void anAgentBehindProxiesDialsNothingElse() {
        network.proxies.put("proxy-1", network.members.get(0));
        network.proxies.put("proxy-2", network.members.get(1));
        network.names.put("proxy", List.copyOf(network.proxies.keySet()));
        start("proxy");
        agent.pass(10 * SECOND);

        killOwnMember();

        assertThat(network.used).isNotZero();
        assertThat(agent.all(LinkEffect.Open.class)).allMatch(open -> open.target().name().equals("proxy"));
    }

    @Test
    void anotherClusterAtAKnownAddressIsUsedOnlyWhenANameLeadsToIt() {
        start("a", "b", "c");
        network.members.forEach(network::kill);
        network.add("b").cluster = "restored";
        network.names.clear();
        agent.pass(10 * SECOND);
        assertThat(network.used).isZero();
        assertThat(obstacles()).contains(Obstacle.OTHER_CLUSTER, Obstacle.NO_ADDRESS);

        network.names.put("b", List.of("ip-b"));
        agent.pass(4 * SECOND);

        assertThat(network.own().cluster).isEqualTo("restored");
    }

    @Test
    void aWatchDoesNotContinueInAnotherCluster() {
        start("a");
        agent.happens(new AgentEvent.Called(1, Repetition.READS, 0, Long.MAX_VALUE, true,
                new AgentEvent.Watched(ScriptedNetwork.ERROR, null)));
        long request = agent.last(AgentEffect.Forward.class).request();
        agent.happens(new AgentEvent.Answered(request, ScriptedNetwork.ERROR, false));
        network.members.forEach(network::kill);
        network.add("a").cluster = "restored";
        agent.pass(SECOND / 2);

        agent.happens(new AgentEvent.Ended(request, Ending.NOT_SENT, ScriptedNetwork.ERROR));
        agent.pass(ScriptedAgent.PATIENCE);

        assertThat(agent.all(AgentEffect.ContinueWatch.class)).isEmpty();
        assertThat(agent.all(AgentEffect.FailCall.class))
                .containsExactly(new AgentEffect.FailCall(1, Problem.MEMBER_LOST, false));
    }

    @Test
    void aCachedAddressLeadsToNoOtherClusterWhileTheKnownOneAnswers() {
        start("a", "b", "c");
        Member gone = network.own();
        network.members.forEach(member -> member.ready = false);
        network.kill(gone);
        network.add(gone.name).cluster = "theirs";

        agent.pass(30 * SECOND);

        assertThat(network.used).isZero();
    }

    @Test
    void aNewAddressDoesNotWaitForTheTimeoutsOfStaleOnes() {
        start("a", "b", "c");
        network.members.forEach(network::kill);
        network.members.getFirst().address = "new";
        network.names.put("a", List.of("new"));

        agent.pass(SECOND / 2);

        assertThat(network.used).isNotZero();
    }

    // Rounds.

    @Test
    void aMemberThatAnswersAfterItsTurnIsUsedWithoutAnotherConnection() {
        network.members.getFirst().answersProbes = false;
        start("a");
        agent.pass(5 * SECOND);

        network.report();
        agent.pass(0);

        assertThat(network.used).isNotZero();
        assertThat(agent.all(LinkEffect.Open.class)).hasSize(1);
    }

    @Test
    void theFirstMemberThatIsReadyAgainIsUsedAndNoOtherConnectionRemains() {
        start("a", "b", "c");
        long link = network.used;
        network.members.forEach(member -> member.ready = false);
        network.report();
        agent.pass(60 * SECOND);
        assertThat(agent.all(LinkEffect.Open.class)).hasSize(3);
        assertThat(agent.all(LinkEffect.RoundFailed.class)).extracting(LinkEffect.RoundFailed::lasts)
                .startsWith(false, false).endsWith(true);

        network.at(link).ready = true;
        network.report();
        agent.pass(0);

        assertThat(network.links).containsOnlyKeys(link);
        assertThat(network.used).isEqualTo(link);
    }

    @Test
    void aStarvedMemberGetsFewerCallsAndItsLinkIsUsedAgain() {
        start("a");
        long link = network.used;
        network.own().answersProbes = false;
        agent.pass(5 * SECOND);
        assertThat(network.used).isZero();

        network.members.getFirst().answersProbes = true;
        agent.happens(new LinkEvent.ProbeAnswered(link, agent.last(LinkEffect.Probe.class).probe()));

        assertThat(network.used).isEqualTo(link);
        assertThat(agent.core.callsMax()).isLessThan(AgentCore.CALLS_MAX);
        agent.pass(5 * SECOND);
        assertThat(agent.core.callsMax()).isEqualTo(AgentCore.CALLS_MAX);
    }

    @Test
    void aWatchEndsWhenItsMemberFallsSilentEvenIfNoOtherOneAnswers() {
        start("a");
        agent.happens(new AgentEvent.Called(1, Repetition.READS, 0, Long.MAX_VALUE, true,
                new AgentEvent.Watched(ScriptedNetwork.ERROR, null)));
        agent.happens(new AgentEvent.Answered(agent.last(AgentEffect.Forward.class).request(),
                ScriptedNetwork.ERROR, false));
        network.members.forEach(member -> member.answersProbes = false);

        agent.pass(2 * SECOND);
        assertThat(agent.all(AgentEffect.FailCall.class)).isEmpty();
        agent.pass(3 * SECOND);

        assertThat(agent.last(AgentEffect.FailCall.class).problem()).isEqualTo(Problem.MEMBER_LOST);
    }

    // Old streams.

    private void call() {
        agent.happens(new AgentEvent.Called(2, Repetition.HARMFUL, 0, Long.MAX_VALUE, false));
    }

    @Test
    void aLinkThatPassesOnlyOldStreamsIsNotConnectedAndRenewsNoSession() {
        start("a");
        agent.open();
        network.own().answersProbes = false;
        call();

        agent.renew(7);
        int heartbeats = agent.all(AgentEffect.SendHeartbeat.class).size();
        agent.renew(3);

        assertThat(network.used).isZero();
        assertThat(obstacles()).contains(Obstacle.NO_NEW_CALLS);
        assertThat(agent.all(AgentEffect.SendHeartbeat.class)).hasSize(heartbeats);
    }

    @Test
    void anIdleAgentProbesRarelyButNoticesSuchALink() {
        start("a");
        agent.open();
        agent.renew(60);
        assertThat(agent.all(LinkEffect.Probe.class)).hasSize(2);

        network.own().answersProbes = false;
        agent.renew(40);

        assertThat(network.used).isZero();
    }

    @Test
    void aCallThatCannotBeSentGetsANewLink() {
        start("a");
        long link = network.used;
        Member member = network.own();
        member.answersProbes = false;
        call();

        agent.happens(new AgentEvent.Ended(agent.last(AgentEffect.Forward.class).request(), Ending.NOT_SENT,
                ScriptedNetwork.ERROR));
        agent.happens(
                new LinkEvent.ProbeFailed(agent.last(LinkEffect.Probe.class).link(), ScriptedNetwork.ERROR));
        member.answersProbes = true;
        agent.pass(SECOND / 2);

        assertThat(network.used).isGreaterThan(link);
        assertThat(agent.all(AgentEffect.Forward.class)).hasSize(2);
    }

    @Test
    void aCallThatWaitsForSlowDisksFailsNoLink() {
        start("a");
        agent.open();
        call();

        agent.renew(60);

        assertThat(agent.all(LinkEffect.Use.class)).hasSize(1);
    }

    @Test
    void aStoppedAgentHasNoLinkAndNoTimer() {
        start("a", "b", "c");

        agent.happens(new AgentEvent.Stop());

        assertThat(network.links).isEmpty();
        assertThat(agent.core.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }
}
