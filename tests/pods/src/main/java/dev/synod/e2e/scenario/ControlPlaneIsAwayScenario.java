package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.OwnCluster;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Waiting;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Stops parts of Kubernetes, in a Kubernetes cluster that nobody else uses, and while no other scenario runs.
 */
@Isolated
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag(Scenario.LONG)
final class ControlPlaneIsAwayScenario extends Scenario {
    private static final Duration NAMELESS = Duration.ofMinutes(2);
    private static final Duration AWAY = Duration.ofMinutes(5);
    private static final int PARTS = 3;
    /** The minimum number of acknowledged operations in each part: even a slow machine reaches it easily. */
    private static final long OPERATIONS_MIN = AWAY.toSeconds() / PARTS;

    private ClusterUnderTest cluster;

    @BeforeAll
    void prepareCluster() {
        cluster = cluster("headless", 3);
    }

    @AfterEach
    void allIsBack() {
        OwnCluster.up();
        nameServers(1);
    }

    private void nameServers(int replicas) {
        stage().client().apps().deployments().inNamespace("kube-system").withName("coredns").scale(replicas);
    }

    private static boolean runs(Pod pod) {
        return pod.getStatus().getInitContainerStatuses().stream()
                .anyMatch(container -> container.getState().getRunning() != null);
    }

    @Test
    @Order(1)
    void withoutDnsNoClusterStartsAndWithDnsExactlyOneDoes() throws InterruptedException {
        nameServers(0);
        Waiting.until("the name servers to go", Duration.ofMinutes(1), () -> stage().client().pods()
                .inNamespace("kube-system").withLabel("k8s-app", "kube-dns").list().getItems().isEmpty(),
                () -> "still running");
        cluster.create(3, "");
        Waiting.until("three pods whose members run", Duration.ofMinutes(3),
                () -> cluster.pods().stream().filter(ControlPlaneIsAwayScenario::runs).count() == 3,
                cluster::described);
        Thread.sleep(NAMELESS.toMillis()); // the scenario needs this time without names
        String id = cluster.status().clusterId();
        assertThat(id).as("the id of the cluster, which is recorded before DNS works").isNotNull();
        assertThat(cluster.is("Available", Truth.True)).as("available without DNS").isFalse();
        nameServers(1);
        figure("time until ready with DNS", cluster.awaitReady(3));
        measureFromHere();
        assertThat(cluster.status().clusterId()).isEqualTo(id);
        judge(cluster);
    }

    @Test
    @Order(2)
    void theLeaderFailsWithoutAnApiServerAndApplicationsContinue() throws InterruptedException {
        if (cluster.resource().get() == null) { // this scenario runs first
            cluster.create(3, "");
        }
        cluster.awaitReady(3);
        measureFromHere();
        String leader = cluster.leader();
        Runnable killLeader = cluster.processes().killer(leader, ClusterUnderTest.SIDECAR);
        Moment before = Moment.now();
        OwnCluster.stop("kube-apiserver");
        killLeader.run();
        List<Moment> moments = new ArrayList<>(List.of(Moment.now()));
        for (int part = 0; part < PARTS; part++) {
            Thread.sleep(AWAY.dividedBy(PARTS).toMillis()); // the scenario needs this time
            moments.add(Moment.now());
        }
        OwnCluster.up();
        cluster.awaitReady(3);
        judge(cluster);
        for (int part = 0; part < PARTS; part++) {
            long acknowledged = cluster.history().acknowledged(moments.get(part), moments.get(part + 1));
            figure("acknowledged in part " + (part + 1) + " without an API server",
                    Long.toString(acknowledged));
            assertThat(acknowledged).as("operations acknowledged in part %s without an API server", part + 1)
                    .isGreaterThan(OPERATIONS_MIN);
        }
        assertThat(cluster.history().granted(moments.getFirst(), moments.getLast()))
                .as("locks and elections granted meanwhile").containsAll(ClusterUnderTest.CLAIMS);
        assertThat(cluster.history().expiredSince(before)).as("expired sessions").isEmpty();
    }
}
