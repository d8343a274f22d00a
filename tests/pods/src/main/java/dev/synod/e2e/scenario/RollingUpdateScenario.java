package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Changes of the spec that replace the pods of a cluster. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(7)
@Tag(Scenario.LONG)
final class RollingUpdateScenario extends Scenario {
    /** Long, so that a wait for this timeout cannot be mistaken for an ordinary gap. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

    private ClusterUnderTest cluster;

    @BeforeAll
    void create() {
        cluster = cluster("roll", 3);
        cluster.create(3, "tuning: {electionTimeout: " + ELECTION_TIMEOUT.toSeconds() + "s}");
        cluster.awaitReady(3);
    }

    @Test
    @Order(1)
    void aNewImageUpdatesOnePodAfterTheOtherAndTheLeaderLast() throws IOException {
        long rounds = cluster.rounds();
        int before = cluster.takenDown().size();
        // More memory for the state is changed in the same rolling update.
        cluster.patch("{\"spec\":{\"image\":\"" + Stage.sidecarImageAgain()
                + "\",\"sidecar\":{\"stateSize\":\"64Mi\"}}}");
        // The leader is updated last: the operator waits for the second pod, and then transfers the
        // leadership.
        Duration toSecond = Waiting.until("the second pod to go", Duration.ofMinutes(4),
                () -> cluster.takenDown().size() >= before + 2, cluster::described);
        String leader = cluster.leader();
        figure("to roll", toSecond.plus(cluster.awaitReady(3, Stage.sidecarImageAgain())));
        List<String> rolled = cluster.takenDown().subList(before, cluster.takenDown().size());
        assertThat(rolled).hasSize(3).doesNotHaveDuplicates().last().isEqualTo(leader);
        long elections = cluster.rounds() - rounds;
        figure("elections of the members", Long.toString(elections));
        assertThat(judge(cluster).longestGapMillis()).as("the longest gap in ms")
                .isLessThan((double) ELECTION_TIMEOUT.toMillis());
        // One election for the transfer of the leadership. More elections would mean that the leader did not
        // answer for the election timeout, which the measured gap would show, or that the pod of a leader was
        // deleted, which is an error.
        assertThat(elections).as("elections of the members").isEqualTo(1);
    }

    @Test
    @Order(2)
    void allMembersGetMemoryForALargerState() {
        cluster.patch("{\"spec\":{\"sidecar\":{\"stateSize\":\"64Mi\"}}}"); // for runs of only this scenario
        Quantity memory = new Quantity("464Mi");
        figure("to memory for the larger size",
                Waiting.until("members with " + memory, Duration.ofMinutes(4),
                        () -> cluster.isReady(3) && cluster.pods().stream()
                                .allMatch(pod -> memory.equals(cluster.memoryLimitOf(pod))),
                        cluster::described));
        assertThat(cluster.state().provisioned()).isEqualTo("64Mi");
        judge(cluster);
    }

    @Test
    @Order(3)
    void aMissingImageAffectsOnePodAndCanBeReverted() {
        int before = cluster.takenDown().size();
        cluster.patch("{\"spec\":{\"image\":\"synod/sidecar:not-there\"}}");
        Waiting.until("a pod of that image", Duration.ofMinutes(2), () -> cluster.pods().stream()
                .anyMatch(pod -> cluster.imageOf(pod).endsWith(":not-there")), cluster::described);
        cluster.awaitOperations(150);
        assertThat(cluster.is("Available", Truth.True)).isTrue();
        assertThat(cluster.takenDown().size()).isEqualTo(before + 1);
        cluster.patch("{\"spec\":{\"image\":\"" + Stage.sidecarImageAgain() + "\"}}");
        figure("to ready after the revert", cluster.awaitReady(3, Stage.sidecarImageAgain()));
        judge(cluster);
    }
}
