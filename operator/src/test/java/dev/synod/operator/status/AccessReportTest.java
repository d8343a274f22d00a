package dev.synod.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.operator.model.Clusters;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AccessReportTest {
    private static Fact report(String access, String ports, boolean isApplied) {
        String spec = "{access: {%s}, sidecar: {ports: {%s}}}"
                .formatted(access.replace("RULES", "rules: [{clients: ['*'], verbs: [read]}]"), ports);
        return AccessReport.of(Clusters.desired(spec), isApplied);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "''                              | ''              | NoRules           | all keys",
        "''                              | zookeeper: 2181 | NoRules           | port is open to all",
        "RULES                           | ''              | Enforced          | refuse",
        "RULES                           | zookeeper: 2181 | Enforced          | refuse",
        "RULES, zookeeper: {}            | zookeeper: 2181 | Enforced          | refuse",
        "zookeeper: {}                   | zookeeper: 2181 | Enforced          | refuse",
        "RULES, mode: Audit              | ''              | Audit             | only logged",
        "RULES, zookeeper: {mode: Audit} | zookeeper: 2181 | Audit             | ZooKeeper",
    })
    void theConditionNamesWhatIsOpen(String access, String ports, String reason, String message) {
        Fact fact = report(access, ports, true);

        assertThat(fact.truth()).isEqualTo(reason.equals("Enforced") ? Truth.True : Truth.False);
        assertThat(fact.reason()).isEqualTo(reason);
        assertThat(fact.message()).contains(message);
    }

    @Test
    void aPortThatIsKeptOpenIsReportedWithTheFieldToSet() {
        Fact fact = AccessReport.of(Clusters.desired("access: {zookeeper: {}}").keepingPortOpen(true), true);

        assertThat(fact.truth()).isEqualTo(Truth.False);
        assertThat(fact.reason()).isEqualTo("PortKeptOpen");
        assertThat(fact.message()).contains("Set spec.access.rules");
    }

    @Test
    void rulesAreNotReportedAsEnforcedWhileAMemberMayLackThem() {
        assertThat(report("RULES", "", false).truth()).isEqualTo(Truth.Unknown);
    }
}
