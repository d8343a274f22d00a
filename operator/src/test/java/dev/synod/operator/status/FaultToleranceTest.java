package dev.synod.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus.Health;
import dev.synod.crd.CoordinationClusterStatus.Member;
import dev.synod.crd.CoordinationClusterStatus.Role;
import dev.synod.operator.observe.Location;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FaultToleranceTest {
    /** Each voter is given by its node and its zone: - is none, and ? is not known. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            1a 2b 3c,       True Spread
            1a 2a 3b 4b 5c, True Spread
            1- 2- 3-,       True NodesWithoutZone
            1a,             False SingleVoter
            1a 1a 2b,       False NodeHasMajority
            1? 1? --,       False NodeHasMajority
            1a 2a 3b,       False ZoneHasMajority
            1a 2a 3a 4b 5c, False ZoneHasMajority
            1a 2b --,       Unknown NotScheduled
            1? 2? 3?,       Unknown ZonesUnknown""")
    void aMajorityInOnePlaceIsReported(String voters, String expected) {
        List<Member> members = new ArrayList<>();
        Map<String, Location> locations = new HashMap<>();
        for (String voter : voters.split(" ", -1)) {
            String name = "orders-" + members.size();
            String node = voter.startsWith("-") ? null : voter.substring(0, 1);
            String zone = Character.isLetter(voter.charAt(1)) ? voter.substring(1) : null;
            members.add(new Member(name, null, Role.Voter, Health.Healthy, null, null, node, zone));
            if (node != null) {
                locations.put(name, new Location(node, zone, voter.endsWith("?") ? "it is forbidden" : ""));
            }
        }
        Fact fact = FaultTolerance.of(members, members.size(), locations);
        assertThat(fact.truth() + " " + fact.reason()).isEqualTo(expected);
    }

    @Test
    void twoVotersOnOneNodeAreNamed() {
        var voter = new Member("a", null, Role.Voter, Health.Healthy, null, null, "n1", null);
        for (Role role : Role.values()) {
            var other = new Member("b", null, role, Health.Healthy, null, null, "n1", null);
            assertThat(FaultTolerance.sharedNode(List.of(voter, other)).orElse("")
                    .contains("a and b share the node n1")).isEqualTo(role == Role.Voter);
        }
    }
}
