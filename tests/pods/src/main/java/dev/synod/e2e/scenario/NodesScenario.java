package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.CoordinationClusterStatus.Truth;
import dev.synod.e2e.judge.History.Grant;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.kubernetes.AddedNodes;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.Keeper;
import dev.synod.e2e.kubernetes.NameServers;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Three voters and two DNS pods on three nodes, which fail in the ways of real machines. In the long form,
 * two applications with agents also compete for a lock that one of them keeps.
 */
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Order(1)
final class NodesScenario extends Scenario {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    private AddedNodes nodes;
    private NameServers dns;
    private ClusterUnderTest cluster;

    @BeforeAll
    void spreadOverThreeNodes() {
        nodes = new AddedNodes(stage().client());
        dns = new NameServers(stage().client());
        cluster = cluster("spread", 3);
        nodes.add("sidecar", "workload");
        dns.start();
        cluster.create(3, "scheduling:\n" + (AddedNodes.PLACEMENT + "spread: {nodes: Required}").indent(2));
        cluster.awaitReady(3);
        if (FULL) {
            cluster.applyWorkload(stage().namespace(),
                    Workloads.besideAgent(Workloads.keepers(2, "", AddedNodes.PLACEMENT), cluster.name()));
            cluster.awaitKeeperAfter(0);
        }
        awaitAllApplications();
        assertThat(cluster.pods()).extracting(NodesScenario::nodeOf).hasSameElementsAs(AddedNodes.ALL);
    }

    @AfterAll
    void removeTheNodes() {
        cluster.watchVoters(0);
        cluster.resource().delete();
        dns.close();
        nodes.close();
    }

    @Test
    @Order(1)
    void theNodeOfTheLeaderLosesPower() {
        String node = nodeOf(cluster.leader());
        Map<String, String> members = cluster.memberIds();
        dns.runOneOn(node);
        Optional<Keeper> spared = keeperOutside(node);
        nodes.cutPower(List.of(node));
        awaitServiceWithout(node);
        spared.ifPresent(Keeper::assertKeepsTheLock);
        nodes.switchOn(List.of(node));
        judgeWhenAllAreBack(members);
    }

    @Test
    @Order(2)
    @Tag(LONG)
    void theNodeOfAHolderLosesPower() {
        Grant held = cluster.awaitKeeperAfter(0);
        String node = nodeOf(held.pod());
        Map<String, String> members = cluster.memberIds();
        dns.runOneOn(node);
        Moment cut = Moment.now();
        nodes.cutPower(List.of(node));
        awaitAnotherHolder(held, cut);
        awaitServiceWithout(node);
        nodes.switchOn(List.of(node));
        judgeWhenAllAreBack(members);
    }

    /** Until Kubernetes gives up the node, half of all DNS queries get no answer. */
    @Test
    @Order(3)
    @Tag(LONG)
    void aHolderKeepsItsLockWhenItsMemberAndADnsPodLosePower() {
        Keeper keeper = new Keeper(cluster);
        Map<String, String> members = cluster.memberIds();
        String healthy = nodeOf(keeper.pod());
        dns.runOnAllBut(healthy);
        String member = keeper.member();
        if (nodeOf(member).equals(healthy)) {
            restartMember(member);
        }
        String node = nodeOf(keeper.member());
        assertThat(node).as("the node of the holder's member").isNotEqualTo(healthy);
        nodes.cutPower(List.of(node));
        try {
            awaitServiceWithout(node);
            keeper.assertKeepsTheLock();
        } finally {
            nodes.switchOn(List.of(node));
        }
        judgeWhenAllAreBack(members);
    }

    /** The agent moves twice. The second time, the quorum needs the member that started without DNS. */
    @Test
    @Order(4)
    @Tag(LONG)
    void aHolderKeepsItsLockForFiveMinutesWithoutDnsWhileItsMembersFail() {
        Keeper keeper = new Keeper(cluster);
        Map<String, String> members = cluster.memberIds();
        dns.runOnAllBut(nodeOf(keeper.pod()));
        dns.silence();
        try {
            keeper.assertKeepsTheLockFor(Duration.ofMinutes(1));
            restartMember(keeper.member());
            keeper.assertKeepsTheLockFor(Duration.ofMinutes(3));
            cluster.deletePod(keeper.member(), false);
            keeper.assertKeepsTheLockFor(Duration.ofMinutes(1));
            cluster.awaitOperations(keeper.pod(), Moment.now());
        } finally {
            dns.answerAgain();
        }
        judgeWhenAllAreBack(members);
    }

    /** The applications on the isolated node keep running, so the history shows what they believed. */
    @Test
    @Order(5)
    @Tag(LONG)
    void theNodeOfTheLeaderIsPartitioned() {
        partition(nodeOf(cluster.leader()));
    }

    @Test
    @Order(6)
    @Tag(LONG)
    void theNodeOfAHolderIsPartitioned() {
        partition(nodeOf(cluster.awaitKeeperAfter(0).pod()));
    }

    private void partition(String node) {
        Grant held = cluster.awaitKeeperAfter(0);
        Map<String, String> members = cluster.memberIds();
        dns.runOneOn(node);
        Optional<Keeper> spared = keeperOutside(node);
        Moment cut = Moment.now();
        nodes.isolate(node);
        if (nodeOf(held.pod()).equals(node)) {
            awaitAnotherHolder(held, cut);
        }
        awaitServiceWithout(node);
        Moment from = Moment.now();
        awaitDegraded(node); // Kubernetes needs most of a minute to give up the node
        Moment to = Moment.now();
        nodes.connect(node);
        spared.ifPresent(Keeper::assertKeepsTheLock);
        judgeWhenAllAreBack(members);
        assertThat(podsOn(node)).isNotEmpty().allSatisfy(pod -> assertThat(
                cluster.history().acknowledged(pod, from, to)).as("operations of " + pod).isZero());
    }

    /** A volume keeps its pod on its node, so the pod returns only after the node is uncordoned. */
    @Test
    @Order(7)
    @Tag(LONG)
    void eachNodeIsDrainedInTurnAndNeverTwoAtOnce() {
        Map<String, String> members = cluster.memberIds();
        try (Terminal terminal = new Terminal(stage().namespace())) {
            for (int place = 0; place < 3; place++) {
                String pod = "spread-" + place;
                String node = nodeOf(pod);
                cluster.announceDeletion(pod);
                terminal.type(
                        "kubectl drain --ignore-daemonsets --delete-emptydir-data --timeout=3m " + node);
                awaitServiceWithout(node);
                assertThat(cluster.evict("spread-" + (place + 1) % 3)).as("a second eviction").isFalse();
                terminal.type("kubectl uncordon " + node);
                cluster.awaitReady(3);
            }
        }
        judgeWhenAllAreBack(members);
    }

    @Test
    @Order(8)
    @Tag(LONG)
    void allNodesLosePowerAndReturnWithoutAnOperator() {
        Map<String, String> members = cluster.memberIds();
        stage().operator().kill();
        nodes.cutPower(AddedNodes.ALL);
        Moment on = Moment.now();
        nodes.switchOn(AddedNodes.ALL);
        cluster.awaitOperations(cluster.name(), on);
        stage().operator().start();
        judgeWhenAllAreBack(members);
    }

    /** Follows docs/operate/replace-a-member.md, and then the status, because only two nodes are left. */
    @Test
    @Order(9)
    @Tag(LONG)
    void aNodeIsLostForGoodAndItsMemberIsReplacedOnAnother() {
        String pod = cluster.leader();
        String node = nodeOf(pod);
        Map<String, String> members = cluster.memberIds();
        nodes.lose(node);
        awaitServiceWithout(node);
        awaitDegraded(node);

        cluster.announceReplacement(pod);
        cluster.announceDeletion(pod);
        try (Terminal terminal = new Terminal(stage().namespace())) {
            terminal.type("kubectl delete pvc synod-" + pod + " --wait=false");
            terminal.type("kubectl delete pod " + pod + " --force");
        }
        awaitDegraded("change spec.scheduling");
        cluster.patch("{\"spec\":{\"scheduling\":{\"spread\":{\"nodes\":\"Preferred\"}}}}");
        figure("to ready on two nodes", cluster.awaitReady(3));

        assertThat(cluster.memberIds().get(pod)).isNotEqualTo(members.get(pod));
        assertThat(cluster.is("FaultTolerant", Truth.False)).as(cluster.why("FaultTolerant")).isTrue();
        awaitServiceWithout(node);
        judge(cluster);
    }

    private Optional<Keeper> keeperOutside(String node) {
        return FULL
                ? Optional.of(new Keeper(cluster)).filter(keeper -> !nodeOf(keeper.pod()).equals(node))
                : Optional.empty();
    }

    private void restartMember(String pod) {
        assertThat(cluster.killProcess(pod, ClusterUnderTest.SIDECAR)).isTrue();
        cluster.awaitOperations(pod, Moment.now());
    }

    private void awaitAnotherHolder(Grant lost, Moment cut) {
        Grant next = cluster.awaitKeeperAfter(lost.token());
        assertThat(next.pod()).isNotEqualTo(lost.pod());
        figure("time without a holder", Duration.ofMillis(next.wallMillis() - cut.wallMillis()));
    }

    /** Waits for the members on the other nodes, and for the claims that this node may have held. */
    private void awaitServiceWithout(String node) {
        Moment since = Moment.now();
        cluster.pods().stream()
                .filter(pod -> pod.getSpec().getNodeName() != null && !nodeOf(pod).equals(node))
                .forEach(pod -> cluster.awaitOperations(pod.getMetadata().getName(), since));
        Waiting.until("a grant of each lock and election", PATIENCE,
                () -> cluster.history().grantedSince(since).containsAll(ClusterUnderTest.CLAIMS),
                () -> cluster.history().grantedSince(since).toString());
    }

    private void awaitDegraded(String text) {
        Waiting.until("the status to say: " + text, PATIENCE,
                () -> cluster.is("Degraded", Truth.True) && cluster.why("Degraded").contains(text),
                () -> cluster.why("Degraded"));
        figure("the status", cluster.why("Degraded"));
    }

    /** The status may be older than the fault, so only new operations show that a pod is back. */
    private void awaitAllApplications() {
        Moment since = Moment.now();
        AddedNodes.ALL.forEach(node -> podsOn(node).forEach(pod -> cluster.awaitOperations(pod, since)));
    }

    private void judgeWhenAllAreBack(Map<String, String> members) {
        awaitAllApplications();
        cluster.awaitMembers(3);
        assertThat(cluster.memberIds()).as("the members, which keep their volumes").isEqualTo(members);
        judge(cluster);
    }

    private List<String> podsOn(String node) {
        return stage().client().pods().inNamespace(stage().namespace()).withField("spec.nodeName", node)
                .list().getItems().stream().map(pod -> pod.getMetadata().getName()).toList();
    }

    private String nodeOf(String pod) {
        return nodeOf(stage().client().pods().inNamespace(stage().namespace()).withName(pod).require());
    }

    private static String nodeOf(Pod pod) {
        return pod.getSpec().getNodeName();
    }
}
