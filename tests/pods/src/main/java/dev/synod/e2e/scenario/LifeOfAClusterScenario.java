package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.synod.crd.CoordinationClusterStatus.Health;
import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Metrics;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Sidecars;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * The events in the life of a cluster of three members. After each scenario, the cluster is ready for the
 * next one.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(3)
final class LifeOfAClusterScenario extends Scenario {
    /** An idle operator looks at a cluster every ten seconds. */
    private static final int IDLE_PASSES = FULL ? 6 : 2;

    private ClusterUnderTest cluster;
    private Duration toReady = Duration.ZERO;
    private Duration toAvailable = Duration.ZERO;
    /** The ids of the members when the cluster first had five. */
    private Map<String, String> ofFive = Map.of();

    @BeforeAll
    void create() {
        cluster = cluster("life", 3);
        cluster.create(3, "");
        Waiting.until("the condition Available", Duration.ofMinutes(2),
                () -> !cluster.status().conditions().isEmpty(), cluster::described);
        assertThat(cluster.is("Available", Truth.True)).as("available before any pod runs").isFalse();
        toAvailable = Waiting.until("Available to be True", Duration.ofMinutes(3),
                () -> cluster.is("Available", Truth.True), cluster::described);
        toReady = toAvailable.plus(cluster.awaitReady(3));
    }

    @Test
    @Order(1)
    void threeVotersFormOneClusterAndTheStatusNamesTheLeader() {
        figure("to available", toAvailable);
        figure("to ready", toReady);
        Waiting.until("the status to name the leader", Duration.ofMinutes(1),
                () -> cluster.leader().equals(cluster.status().leader()), cluster::described);
        assertThat(cluster.memberIds().values()).doesNotHaveDuplicates().hasSize(3);
        judge(cluster);
    }

    @Test
    @Order(2)
    @Tag(LONG)
    void anIdleOperatorWritesNothing() throws IOException {
        Waiting.until("the status to show that all pods are ready", Duration.ofMinutes(2),
                () -> cluster.is("DisruptionAllowed", Truth.True) && cluster.is("Reconciling", Truth.False),
                cluster::described);
        Map<String, String> before = cluster.versions();
        Metrics then = stage().operator().metrics();
        Waiting.until(IDLE_PASSES + " passes", Duration.ofMinutes(3),
                () -> stage().operator().metrics().sum(LifeOfAClusterScenario::countsPasses)
                        >= then.sum(LifeOfAClusterScenario::countsPasses) + IDLE_PASSES,
                cluster::described);
        Metrics now = stage().operator().metrics();
        long writes = now.sum(LifeOfAClusterScenario::countsWrites)
                - then.sum(LifeOfAClusterScenario::countsWrites);
        figure("API writes at idle", Long.toString(writes));
        assertThat(cluster.versions()).isEqualTo(before);
        assertThat(writes).as("requests to the API server other than GET").isZero();
        judge(cluster);
    }

    @Test
    @Order(3)
    void severalPodsAreDeletedAtOnceAndTheClusterContinues() {
        String id = cluster.status().clusterId();
        Map<String, String> members = cluster.memberIds();
        for (int count = FULL ? 1 : 3; count <= 3; count++) {
            for (int place = 0; place < count; place++) {
                cluster.deletePod("life-" + place, false);
            }
            figure("to ready after " + count + " deleted", cluster.awaitReady(3));
            assertThat(cluster.status().clusterId()).isEqualTo(id);
            assertThat(cluster.memberIds()).isEqualTo(members);
        }
        judge(cluster);
    }

    @Test
    @Order(4)
    @Tag(LONG)
    void theLeadersPodIsDeleted() {
        String leader = cluster.leader();
        cluster.deletePod(leader, false);
        figure("to ready", cluster.awaitReady(3));
        judge(cluster);
    }

    @Test
    @Order(5)
    @Tag(LONG)
    void theLeadersProcessIsKilled() {
        String leader = cluster.leader();
        assumeThat(cluster.killProcess(leader, ClusterUnderTest.SIDECAR))
                .as("the pods run on this machine").isTrue();
        cluster.awaitOperations(50);
        figure("to ready", cluster.awaitReady(3));
        judge(cluster);
    }

    @Test
    @Order(6)
    @Tag(LONG)
    void anApplicationIsKilledAndItsLocksAreGrantedAgain() {
        assumeThat(cluster.killProcess("life-0", ClusterUnderTest.APP))
                .as("the pods run on this machine").isTrue();
        Moment killed = Moment.now();
        Waiting.until("grants of both locks and the election", Duration.ofMinutes(2),
                () -> cluster.history().grantedSince(killed).containsAll(ClusterUnderTest.CLAIMS),
                () -> cluster.history().grantedSince(killed).toString());
        cluster.awaitReady(3);
        judge(cluster);
    }

    @Test
    @Order(7)
    void aLostVolumeIsReplacedByANewMemberThatLearnsBeforeItVotes() {
        String lost = cluster.leader().equals("life-1") ? "life-2" : "life-1";
        String old = cluster.memberIds().get(lost);
        cluster.deleteVolume(lost);
        Duration took = Waiting.until("another member in " + lost, Duration.ofMinutes(3), () -> {
            String now = cluster.memberIds().get(lost);
            return now != null && !now.equals(old);
        }, cluster::described);
        figure("to ready with another member", took.plus(cluster.awaitReady(3)));
        assertThat(cluster.memberIds().values()).doesNotContain(old).hasSize(3);
        judge(cluster);
    }

    @Test
    @Order(8)
    @Tag(LONG)
    void theClusterIsScaledToFiveAndBackToThree() {
        cluster.voters(5);
        figure("3 to 5", cluster.awaitReady(5));
        ofFive = cluster.memberIds();
        cluster.voters(3);
        figure("5 to 3", cluster.awaitReady(3));
        Waiting.until("the volumes of removed members to be deleted", Duration.ofMinutes(2),
                () -> cluster.claims().size() == 3, () -> cluster.claims().toString());
        judge(cluster);
    }

    @Test
    @Order(9)
    @Tag(LONG)
    void theClusterIsScaledToFiveAgainWithNewMembers() {
        cluster.voters(5);
        figure("3 to 5 again", cluster.awaitReady(5));
        assertThat(cluster.memberIds().get("life-3")).isNotEqualTo(ofFive.get("life-3"));
        assertThat(cluster.memberIds().get("life-4")).isNotEqualTo(ofFive.get("life-4"));
        cluster.voters(3);
        figure("5 to 3 again", cluster.awaitReady(3));
        judge(cluster);
    }

    @Test
    @Order(10)
    void podsAreDrainedInTurnAndTheBudgetAllowsOneAtATime() {
        for (int place = 0; place < 3; place++) {
            String pod = "life-" + place;
            // The status of the PodDisruptionBudget is updated after the pod is ready.
            Waiting.until("the budget to allow the eviction of " + pod, Duration.ofMinutes(1),
                    () -> cluster.evict(pod), cluster::described);
            assertThat(cluster.evict("life-" + (place + 1) % 3)).as("a second eviction at once").isFalse();
            figure("to ready after " + pod, cluster.awaitReady(3));
        }
        judge(cluster);
        Sidecars.Seen seen = cluster.sidecars();
        figure("pods with the right order of containers",
                seen.begun() + " pods, " + seen.ended() + " pods");
        assertThat(seen.begun()).as("pods whose start was observed").isGreaterThan(3);
        assertThat(seen.ended()).as("pods whose end was observed").isPositive();
    }

    @Test
    @Order(11)
    @Tag(LONG)
    void unreachableMembersAreReportedAndNotChanged() {
        Map<String, String> members = cluster.memberIds();
        int before = cluster.takenDown().size();
        try {
            assumeThat(hide("-A", "life-0")).as("the pods run on this machine").isTrue();
            figure("time until one is reported as unreachable", Waiting.until(
                    "life-0 to be reported as unreachable",
                    Duration.ofMinutes(2), () -> isUnreachable("life-0"), cluster::described));
            assertThat(hide("-A", "life-1") && hide("-A", "life-2")).isTrue();
            figure("time until all are reported as unknown",
                    Waiting.until("Available to be Unknown", Duration.ofMinutes(2),
                            () -> cluster.is("Available", Truth.Unknown), cluster::described));
            cluster.awaitOperations(100);
        } finally {
            for (int place = 0; place < 3; place++) {
                hide("-D", "life-" + place);
            }
        }
        cluster.awaitReady(3);
        assertThat(cluster.memberIds()).isEqualTo(members);
        assertThat(cluster.takenDown()).hasSize(before);
        judge(cluster);
    }

    @Test
    @Order(12)
    @Tag(LONG)
    void aLeaderFailsWithoutAnOperatorAndApplicationsContinue() {
        String leader = cluster.leader();
        stage().operator().kill();
        try {
            assumeThat(cluster.killProcess(leader, ClusterUnderTest.SIDECAR))
                    .as("the pods run on this machine").isTrue();
            cluster.awaitOperations(150);
        } finally {
            stage().operator().start();
        }
        cluster.awaitReady(3);
        judge(cluster);
    }

    @Test
    @Order(13)
    @Tag(LONG)
    void theLivePageKeepsItsAddressAndItsFilterWhenItsMemberIsDeleted() throws IOException {
        try (Terminal terminal = new Terminal(cluster.namespace()); LivePage page = new LivePage(terminal)) {
            JsonNode before = page.await("", "the election", it -> it.path("elections").size() == 1);
            String lost = LivePage.answering(before);
            long began = System.nanoTime();

            cluster.deletePod(lost, false);

            JsonNode after = page.await("filter=leader", "the election from another member",
                    it -> !LivePage.answering(it).equals(lost) && it.path("elections").size() == 1);
            figure("to the page from another member", Duration.ofNanos(System.nanoTime() - began));
            assertThat(after.path("confirmedTime").asLong()).isEqualTo(after.path("time").asLong());
            assertThat(after.path("revision").asLong()).isGreaterThan(before.path("revision").asLong());
            assertThat(page.await("filter=absent", "no match", _ -> true).path("elections").size()).isZero();
            cluster.awaitReady(3);
            page.await("", "all members as connected", it -> it.path("members").valueStream()
                    .filter(member -> member.path("connected").asBoolean()).count() == 3);
        }
        judge(cluster);
    }

    private boolean hide(String change, String pod) {
        return cluster.processes().inNetworkOf(pod, "/usr/sbin/iptables", change, "INPUT", "-p", "tcp",
                "--dport", "7402",
                "-j", "DROP");
    }

    private boolean isUnreachable(String pod) {
        return cluster.status().members().stream()
                .anyMatch(member -> member.name().equals(pod) && member.health() == Health.Unreachable);
    }

    private static boolean countsPasses(String metric) {
        return metric.startsWith("operator_sdk_reconciliations_success_total");
    }

    private static boolean countsWrites(String metric) {
        return metric.startsWith("synod_operator_api_requests_total") && !metric.contains("\"get\"");
    }
}
