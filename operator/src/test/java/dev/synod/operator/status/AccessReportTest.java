package dev.synod.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus.Health;
import dev.synod.crd.CoordinationClusterStatus.Member;
import dev.synod.crd.CoordinationClusterStatus.Role;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.Clusters;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AccessReportTest {
    private static Fact report(String access, String ports, String version, boolean isApplied) {
        String spec = "{access: {%s}, sidecar: {ports: {%s}}}"
                .formatted(access.replace("RULES", "rules: [{clients: ['*'], verbs: [read]}]"), ports);
        return AccessReport.of(Clusters.desired(spec).spec(),
                List.of(new Member("orders-0", null, Role.Voter, Health.Healthy, version, null, null, null)),
                isApplied);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "''                              | ''              | NoRules           | all keys",
        "''                              | zookeeper: 2181 | NoRules           | port is open to all",
        "RULES                           | ''              | Enforced          | refuse",
        "RULES                           | zookeeper: 2181 | ZooKeeperPortOpen | port is open to all",
        "RULES, zookeeper: {}            | zookeeper: 2181 | Enforced          | refuse",
        "RULES, mode: Audit              | ''              | Audit             | only logged",
        "RULES, zookeeper: {mode: Audit} | zookeeper: 2181 | Audit             | ZooKeeper",
    })
    void theConditionNamesWhatIsOpen(String access, String ports, String reason, String message) {
        Fact fact = report(access, ports, "0.10.0", true);

        assertThat(fact.truth()).isEqualTo(reason.equals("Enforced") ? Truth.True : Truth.False);
        assertThat(fact.reason()).isEqualTo(reason);
        assertThat(fact.message()).contains(message);
    }

    @Test
    void anyRuleClosesBothPortsOfCurrentMembers() {
        assertThat(report("RULES", "zookeeper: 2181", "0.10.0", true).reason())
                .isEqualTo("ZooKeeperPortOpen");
        assertThat(report("RULES", "zookeeper: 2181", "0.11.0", true).reason()).isEqualTo("Enforced");
        assertThat(report("zookeeper: {}", "zookeeper: 2181", "0.11.0", true).reason()).isEqualTo("Enforced");
    }

    @Test
    void rulesAreNotReportedAsEnforcedWhileAMemberMayLackThem() {
        assertThat(report("RULES", "", "0.10.0", false).truth()).isEqualTo(Truth.Unknown);
    }
}
