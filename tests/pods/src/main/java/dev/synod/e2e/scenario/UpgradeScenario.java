package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.synod.crd.CoordinationClusterStatus.Upgrade;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Keeper;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.Workloads;
import dev.synod.state.Level;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades a cluster from the last release under load. */
@Order(3)
@Tag(Scenario.LONG)
final class UpgradeScenario extends Scenario {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** The level of release 0.11.0. */
    private static final int PREVIOUS_LEVEL = 7;

    /** An application behind an agent of that release keeps its lock, although DNS gives stale addresses. */
    @Test
    void aClusterIsUpgradedFromThePreviousReleaseAndReturnsToIt() {
        String image = Stage.previousSidecarImage();
        assumeThat(image).as("an image of the previous release").isNotEmpty();
        ClusterUnderTest cluster = cluster("previous", 3);
        cluster.create(3, "image: " + image + "\nupgrade: {level: " + PREVIOUS_LEVEL + "}");
        cluster.awaitReady(3);
        cluster.applyWorkload(stage().namespace(),
                Workloads.besideAgent(Workloads.keepers(1, "", ""), cluster.name(), image));
        try {
            Keeper keeper = new Keeper(cluster);
            rollBothWays(cluster);
            keeper.assertKeepsTheLock();
        } finally {
            stage().client().apps().deployments().inNamespace(stage().namespace()).delete();
        }
    }

    private void rollBothWays(ClusterUnderTest cluster) {
        measureFromHere();
        Map<String, String> members = cluster.memberIds();
        figure("upgrade to this release", roll(cluster, Stage.sidecarImage()));
        awaitSupportedLevel(cluster, Level.KNOWN);
        figure("return to the previous release", roll(cluster, Stage.previousSidecarImage()));
        awaitSupportedLevel(cluster, PREVIOUS_LEVEL);
        assertThat(cluster.memberIds()).isEqualTo(members);
        judge(cluster);
    }

    private static Duration roll(ClusterUnderTest cluster, String image) {
        cluster.patch("{\"spec\":{\"image\":\"" + image + "\"}}");
        return cluster.awaitReady(3, image);
    }

    private static void awaitSupportedLevel(ClusterUnderTest cluster, int supported) {
        Waiting.until("level " + PREVIOUS_LEVEL + " in use and " + supported + " supported", PATIENCE, () -> {
            Upgrade upgrade = cluster.status().upgrade();
            return upgrade != null && upgrade.level() == PREVIOUS_LEVEL && upgrade.supported() == supported;
        }, () -> cluster.status().upgrade() + " " + cluster.described());
    }
}
