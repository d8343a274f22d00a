package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.crd.CoordinationClusterStatus.Upgrade;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.state.Level;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Upgrades a cluster from the previous release, returns to that release, and upgrades again permanently. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(3)
final class UpgradeScenario extends Scenario {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private ClusterUnderTest cluster;

    @BeforeAll
    void create() {
        assumeThat(Stage.previousSidecarImage()).as("an image of the previous release").isNotEmpty();
        cluster = cluster("upgrade", 3);
        // The last scenario raises the level.
        cluster.create(3, "image: " + Stage.previousSidecarImage() + "\nupgrade: {level: 1}");
        cluster.awaitReady(3);
    }

    @Test
    @Order(1)
    void aClusterIsUpgradedUnderLoadAndReturnsToThePreviousRelease() {
        Map<String, String> members = cluster.memberIds();
        figure("upgrade to this release", roll(Stage.sidecarImage()));
        awaitLevels(Level.FIRST, Level.KNOWN);
        figure("return to the previous release", roll(Stage.previousSidecarImage()));
        awaitLevels(Level.FIRST, Level.FIRST);
        assertThat(cluster.memberIds()).isEqualTo(members);
        judge(cluster);
    }

    @Test
    @Order(2)
    void afterTheUpgradeThePreviousReleaseIsRejectedAndNoPodIsChanged() {
        figure("second upgrade to this release", roll(Stage.sidecarImage()));
        cluster.patch("{\"spec\":{\"upgrade\":{\"level\":" + Level.KNOWN + "}}}");
        figure("change to the new data formats", awaitLevels(Level.KNOWN, Level.KNOWN));
        cluster.awaitReady(3);
        Map<String, String> pods = cluster.podUids();

        cluster.patch("{\"spec\":{\"image\":\"" + Stage.previousSidecarImage() + "\"}}");
        figure("refused", Waiting.until("the refusal to be reported", PATIENCE,
                () -> cluster.is("Degraded", Truth.True) && cluster.why("Degraded").startsWith("ImageTooOld"),
                cluster::described));
        cluster.awaitOperations(150);
        assertThat(cluster.podUids()).isEqualTo(pods);

        cluster.patch("{\"spec\":{\"image\":\"" + Stage.sidecarImage() + "\"}}");
        cluster.awaitReady(3);
        assertThat(cluster.podUids()).isEqualTo(pods);
        judge(cluster);
    }

    private Duration roll(String image) {
        cluster.patch("{\"spec\":{\"image\":\"" + image + "\"}}");
        return cluster.awaitReady(3, image);
    }

    private Duration awaitLevels(int inUse, int supported) {
        return Waiting.until("level " + inUse + " in use and " + supported + " supported", PATIENCE, () -> {
            Upgrade upgrade = cluster.status().upgrade();
            return upgrade != null && upgrade.level() == inUse && upgrade.supported() == supported;
        }, () -> cluster.status().upgrade() + " " + cluster.described());
    }
}
