package dev.synod.paxos;

import static dev.synod.paxos.Role.FAULTY;
import static dev.synod.paxos.Role.FOLLOWER;
import static dev.synod.paxos.Role.LEADER;
import static dev.synod.paxos.Role.OBSERVER;
import static dev.synod.paxos.Role.PREPARING;
import static dev.synod.paxos.Role.PROBING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.EnumSet;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tries each transition in each role. */
final class RoleStateTest {
    private static final Set<Role> VOTERS = EnumSet.of(FOLLOWER, PROBING, PREPARING, LEADER);

    private static RoleState inRole(Role role) {
        Core core = CoreTest.core();
        switch (role) {
            case FOLLOWER -> {}
            case PROBING -> core.roles.becomeProbing();
            case PREPARING -> core.roles.becomePreparing();
            case LEADER -> {
                core.roles.becomePreparing();
                core.roles.becomeLeader();
            }
            case OBSERVER -> {
                core.activated = false;
                core.roles.stepDown();
                core.activated = true;
            }
            case FAULTY -> core.roles.becomeFaulty("damaged");
        }
        assertThat(core.role()).isEqualTo(role);
        return core.roles;
    }

    private static void assertTransition(Consumer<RoleState> transition, Set<Role> allowed, Role to) {
        for (Role from : Role.values()) {
            RoleState roles = inRole(from);
            if (allowed.contains(from)) {
                transition.accept(roles);
                assertThat(roles.current()).as("from %s", from).isEqualTo(to);
            } else {
                assertThatThrownBy(() -> transition.accept(roles), "from %s", from)
                        .isInstanceOf(InvariantViolation.class).hasMessageStartingWith("I21 broken");
                assertThat(roles.current()).isEqualTo(from);
            }
        }
    }

    @Test
    void onlyAnObserverBecomesAVoter() {
        assertTransition(RoleState::becomeVoter, EnumSet.of(OBSERVER), FOLLOWER);
    }

    @Test
    void onlyAVoterWithoutABallotProbes() {
        assertTransition(RoleState::becomeProbing, EnumSet.of(FOLLOWER, PROBING), PROBING);
    }

    @Test
    void onlyAProbeEndsWithoutSteppingDown() {
        assertTransition(RoleState::becomeFollower, EnumSet.of(PROBING), FOLLOWER);
    }

    @Test
    void onlyAVoterCampaigns() {
        assertTransition(RoleState::becomePreparing, VOTERS, PREPARING);
    }

    @Test
    void onlyACandidateBecomesLeader() {
        assertTransition(RoleState::becomeLeader, EnumSet.of(PREPARING), LEADER);
    }

    @Test
    void everyMemberButAFaultyOneStepsDown() {
        assertTransition(RoleState::stepDown, EnumSet.complementOf(EnumSet.of(FAULTY)), FOLLOWER);
    }

    @Test
    void aMemberBecomesFaultyInEveryOtherRole() {
        assertTransition(roles -> roles.becomeFaulty("damaged"), EnumSet.complementOf(EnumSet.of(FAULTY)),
                FAULTY);
    }
}
