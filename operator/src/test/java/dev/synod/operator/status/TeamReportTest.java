package dev.synod.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.Agents.Allowed;
import dev.synod.crd.CoordinationClusterStatus;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.Teams;
import dev.synod.operator.plan.Decision;
import dev.synod.operator.plan.Reason;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class TeamReportTest {
    private static final Allowed SEPARATE = new Allowed("billing", "billing", "bills");
    private static final Teams MIXED = Teams.of(List.of(SEPARATE, new Allowed("old", "old")));

    private static CoordinationClusterStatus status(@Nullable Teams teams,
            @Nullable CoordinationClusterStatus before) {
        return new StatusBuilder(Clusters.desired("voters: {}"), 1L, Optional.ofNullable(before),
                Optional.of(false), Instant.EPOCH).accepting(teams).build(Optional.empty(), null,
                        new PassResult.Decided(new Decision.Await(Reason.Bootstrapping, "waits")), null);
    }

    @Test
    void teamsThatShareNamesAddOneConditionAndChangeNoOther() {
        List<Condition> separate = status(Teams.of(List.of(SEPARATE)), null).conditions();
        CoordinationClusterStatus mixed = status(MIXED, null);

        assertThat(mixed.conditions()).containsAll(separate).hasSize(separate.size() + 1);
        assertThat(mixed.conditions().getLast()).matches(it -> it.isTrue("NamesShared"))
                .extracting(Condition::message).asString()
                .contains("own: old.", "Set synodNamespace");
        assertThat(mixed.separateTeams()).isEqualTo(Map.of("billing", "bills"));
    }

    @Test
    void aPassThatFailsKeepsTheTeamsAndTheCondition() {
        CoordinationClusterStatus before = status(MIXED, null);

        assertThat(status(null, before)).isEqualTo(before);
    }
}
