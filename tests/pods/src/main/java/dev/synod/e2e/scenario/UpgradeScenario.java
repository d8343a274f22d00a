package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.synod.crd.CoordinationClusterStatus.Truth;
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

/** Upgrades clusters from earlier releases under load. */
@Order(3)
@Tag(Scenario.LONG)
final class UpgradeScenario extends Scenario {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    /** The level of release 0.9.0. */
    private static final int PREVIOUS_LEVEL = 6;
    /** The level of release 0.8.0. */
    private static final int EIGHTH_LEVEL = 6;
    /** The level of release 0.7.0. */
    private static final int SEVENTH_LEVEL = 5;
    /** The level of release 0.6.0. */
    private static final int SIXTH_LEVEL = 5;
    /** The level of release 0.5.0. */
    private static final int FIFTH_LEVEL = 5;
    /** The level of release 0.4.0. */
    private static final int FOURTH_LEVEL = 5;
    /** The level of release 0.3.0. */
    private static final int THIRD_LEVEL = 5;
    /** The level of release 0.2.0. */
    private static final int SECOND_LEVEL = 4;

    @SuppressWarnings("NullAway.Init") // each scenario begins with create
    private ClusterUnderTest cluster;

    /** An application behind an agent of that release keeps its lock, although DNS gives stale addresses. */
    @Test
    void aClusterIsUpgradedFromThePreviousReleaseAndReturnsToIt() {
        String image = create("previous", PREVIOUS_LEVEL);
        cluster.applyWorkload(stage().namespace(),
                Workloads.besideAgent(Workloads.keepers(1, "", ""), cluster.name(), image));
        try {
            Keeper keeper = new Keeper(cluster);
            rollBothWays("previous", PREVIOUS_LEVEL);
            keeper.assertKeepsTheLock();
        } finally {
            stage().client().apps().deployments().inNamespace(stage().namespace()).delete();
        }
    }

    @Test
    void aClusterIsUpgradedFromTheEighthReleaseAndReturnsToIt() {
        upgradeAndReturn("eighth", EIGHTH_LEVEL);
    }

    @Test
    void aClusterIsUpgradedFromTheSeventhReleaseAndReturnsToIt() {
        upgradeAndReturn("seventh", SEVENTH_LEVEL);
    }

    @Test
    void aClusterIsUpgradedFromTheSixthReleaseAndReturnsToIt() {
        upgradeAndReturn("sixth", SIXTH_LEVEL);
    }

    @Test
    void aClusterIsUpgradedFromTheFifthReleaseAndReturnsToIt() {
        upgradeAndReturn("fifth", FIFTH_LEVEL);
    }

    @Test
    void aClusterIsUpgradedFromTheFourthReleaseAndReturnsToIt() {
        upgradeAndReturn("fourth", FOURTH_LEVEL);
    }

    @Test
    void aClusterIsUpgradedFromTheThirdReleaseAndReturnsToIt() {
        upgradeAndReturn("third", THIRD_LEVEL);
    }

    @Test
    void aClusterIsUpgradedFromTheSecondReleaseAndReturnsToIt() {
        upgradeAndReturn("second", SECOND_LEVEL);
    }

    @Test
    void aClusterOfTheFirstReleaseGetsTheNewFormatsAndThenRejectsThatRelease() {
        String first = upgradeAndReturn("first", Level.FIRST);
        figure("second upgrade to this release", roll(Stage.sidecarImage()));
        cluster.patch("{\"spec\":{\"upgrade\":{\"level\":" + Level.KNOWN + "}}}");
        figure("change to the new data formats", awaitLevels(Level.KNOWN, Level.KNOWN));
        cluster.awaitReady(3);
        Map<String, String> pods = cluster.podUids();

        cluster.patch("{\"spec\":{\"image\":\"" + first + "\"}}");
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

    private String upgradeAndReturn(String release, int level) {
        String image = create(release, level);
        rollBothWays(release, level);
        return image;
    }

    /** Creates a cluster of a release that keeps its level. Returns the image of that release. */
    private String create(String release, int level) {
        String image = Stage.releasedSidecarImage(release);
        assumeThat(image).as("an image of the %s release", release).isNotEmpty();
        if (cluster != null) {
            cluster.delete(); // its workload would take the processors from this scenario
        }
        cluster = cluster(release, 3);
        cluster.create(3, "image: " + image + "\nupgrade: {level: " + level + "}");
        cluster.awaitReady(3);
        return image;
    }

    private void rollBothWays(String release, int level) {
        measureFromHere();
        Map<String, String> members = cluster.memberIds();
        figure("upgrade to this release", roll(Stage.sidecarImage()));
        awaitLevels(level, Level.KNOWN);
        figure("return to the " + release + " release", roll(Stage.releasedSidecarImage(release)));
        awaitLevels(level, level);
        assertThat(cluster.memberIds()).isEqualTo(members);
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
