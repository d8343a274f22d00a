package dev.synod.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterSpec;
import dev.synod.crd.CoordinationClusterStatus.Condition;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.crd.CoordinationClusterStatus.Upgrade;
import dev.synod.operator.model.Clusters;
import dev.synod.operator.plan.Confirmed.Levels;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UpgradeReportTest {
    private static final List<Condition> READY =
            List.of(new Condition("Ready", Truth.True, "AsDesired", "", "2026-11-23T12:00:00Z", 1L));

    @Test
    void theStatusSaysHowLongThereIsAWayBack() {
        Upgrade told =
                UpgradeReport.of(new Levels(1, 2), CoordinationClusterSpec.DEFAULT, READY);
        assertThat(told.level()).isEqualTo(1);
        assertThat(told.supported()).isEqualTo(2);
        assertThat(told.raisesAt()).isEqualTo("2026-11-23T12:10:00Z");
        assertThat(told.message()).contains("can go back", "until 2026-11-23T12:10:00Z");
        assertThat(
                UpgradeReport.of(new Levels(1, 2), CoordinationClusterSpec.DEFAULT, List.of())
                        .message())
                .contains("can go back", "Ready for 10m");
    }

    @Test
    void aLevelInTheSpecKeepsTheWayBackOpen() {
        Upgrade told =
                UpgradeReport.of(new Levels(1, 2), Clusters.spec("upgrade: {after: 10m, level: 1}"),
                        READY);
        assertThat(told.raisesAt()).isNull();
        assertThat(told.message()).contains("can go back", "spec.upgrade.level is below 2");
    }

    @Test
    void aPauseKeepsTheWayBackOpen() {
        Condition paused =
                new Condition("ReconciliationPaused", Truth.True, "Paused", "", "2026-11-23T12:00:00Z", 1L);
        Upgrade told = UpgradeReport.of(new Levels(1, 2), CoordinationClusterSpec.DEFAULT,
                List.of(READY.getFirst(), paused));
        assertThat(told.raisesAt()).isNull();
        assertThat(told.message()).contains("can go back", "synod.dev/paused");
    }

    @Test
    void dataThatEarlierReleasesCannotReadIsReported() {
        assertThat(UpgradeReport.of(new Levels(2, 2), CoordinationClusterSpec.DEFAULT, READY)
                .message())
                .contains("cannot go back", "level 2");
        assertThat(UpgradeReport.of(new Levels(1, 1), CoordinationClusterSpec.DEFAULT, READY)
                .message())
                .contains("every release supports");
    }
}
