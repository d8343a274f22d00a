package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Progress;
import dev.synod.e2e.kubernetes.Scenario;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * After any valid and invalid changes in any order, a cluster reaches its last valid spec. Runs alone: it
 * starts up to 14 JVMs at once, and beside another scenario the operator gets too little of two cores.
 */
@Isolated
final class WalkScenario extends Scenario {
    private static final int CHANGES = 500;
    /** The minimum number of changes. A slow machine does not make many more in the given time. */
    private static final int ENOUGH = CHANGES / 2;
    private static final Duration TIME = Duration.ofMinutes(66);

    private ClusterUnderTest cluster;

    @BeforeAll
    void create() {
        cluster = cluster("walk", 3);
        cluster.create(3, "");
        cluster.awaitReady(3);
    }

    @Test
    @Tag(LONG)
    void afterRandomChangesTheClusterReachesItsLastSpec() throws InterruptedException {
        long seed = Long.getLong("synod.e2e.seed", new Random().nextInt(1_000_000));
        figure("seed", Long.toString(seed));
        Walk walk = new Walk(cluster, stage(), new Random(seed));
        long ends = System.nanoTime() + TIME.toNanos();
        int made = 0;
        while (made < CHANGES && System.nanoTime() < ends) {
            made++;
            Progress.say("    " + made + " " + walk.change());
            walk.requireNothingUnexpected();
            walk.rest();
        }
        assertThat(made).as("changes in %s", TIME).isGreaterThanOrEqualTo(ENOUGH);
        figure("changes", Integer.toString(made));
        figure("of them refused by the API server", Integer.toString(walk.refused()));
        assertThat(walk.refused()).as("changes refused by the API server").isPositive();
        figure("time until the last spec was reached", walk.settle());
        walk.requireNothingUnexpected();
        cluster.awaitOperations(100);
        judge(cluster);
    }
}
