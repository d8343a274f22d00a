package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.judge.Findings;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.judge.Owners;
import dev.synod.e2e.judge.Owners.Moves;
import dev.synod.e2e.kubernetes.AddedNodes;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.PodView;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The replicas of a Deployment share the shards of a group. They run on three nodes, which also have the
 * voters. Each step ends when all shards have an owner, and the shares are even.
 */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class GroupScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int SHARDS = 64;
    private static final int ROLLOUTS = 3;
    private static final String KUBECTL = "kubectl -n " + PLATFORM + " ";
    /** Two replicas must be on different nodes, so that one survives the power cut. */
    private static final String POD = AddedNodes.PLACEMENT + AddedNodes.spread("workload");
    private static final String GUARDED_ROLLOUTS = """
            patch -p '{"spec": {"strategy": {"rollingUpdate": {"maxUnavailable": 0, "maxSurge": 1}}, \
            "template": {"spec": {"containers": [{"name": "app", "readinessProbe": \
            {"httpGet": {"path": "/healthz/work", "port": 7403}, "periodSeconds": 2}}]}}}}'""";

    private AddedNodes nodes;
    /** Kubernetes needs most of a minute to notice that this node has no power. */
    private String deadNode = "";

    @BeforeAll
    void install() {
        nodes = new AddedNodes(client());
        nodes.add("sidecar", "workload");
        type(INSTALL + " && kubectl create namespace " + PLATFORM);
        shared().createAlone(3,
                "scheduling:\n" + (AddedNodes.PLACEMENT + "spread: {nodes: Required}").indent(2));
        shared().awaitMembers(3);
    }

    @AfterAll
    void removeTheNodes() {
        shared().watchVoters(0);
        type(KUBECTL + "delete deployment orders --ignore-not-found");
        shared().resource().delete();
        nodes.close();
    }

    @Test
    @Order(1)
    void aVersionThatBreaksOneOfFourShardsDoesNotReplaceTheLastOldPod() {
        shared().applyWorkload(PLATFORM, Workloads.group("orders", 2, 4, shared().name(), POD));
        try {
            change(GUARDED_ROLLOUTS);
            awaitEvenShares(2, 4);
            Set<String> old = replicaNodes().keySet();

            type(KUBECTL + "set env deployment/orders -c app SYNOD_WORKLOAD_BROKEN_SHARDS=1");

            String logs = KUBECTL + "logs -l app=workload -c synod --tail=-1 --ignore-errors";
            Waiting.until("a new pod to fail its probe", PATIENCE,
                    () -> run(logs).out().contains("its work fails: shard 0"), () -> run(logs).out());
            // Meanwhile the shard is tried again, and the new pod must not pass with its other shards.
            assertThat(run(KUBECTL + "rollout status deployment/orders --timeout=90s").status()).isNotZero();
            assertThat(replicaNodes().keySet()).hasSize(2).containsAnyElementsOf(old);
            awaitRunningShards(4); // only an old pod can run the first one
        } finally {
            type(KUBECTL + "delete deployment orders --cascade=foreground");
        }
    }

    /** It is the last test, because its node stays without power. */
    @Test
    @Order(2)
    void shardsStayEvenThroughARolloutScalingADrainAndAPowerCut() {
        Moment began = Moment.now();
        shared().applyWorkload(PLATFORM, Workloads.group("orders", 3, SHARDS, shared().name(), POD));
        awaitEvenShares(3, SHARDS);
        step("a pause", 3, this::pauseAndResume);

        int rolloutMoves = 0;
        for (int i = 1; i <= ROLLOUTS; i++) {
            rolloutMoves += step("rollout %d of 3 replicas".formatted(i), 3, () -> change("rollout restart"))
                    .count();
        }
        step("scaling from 3 to 6", 6, () -> change("scale --replicas=6"));
        step("scaling from 6 to 2", 2, () -> change("scale --replicas=2"));
        step("a drain", 2, this::drainTheNodeOfAReplica);
        Moves powerCut = step("a power cut", 1, this::cutThePowerOfAReplica);

        // No shard has had two owners at once, and each owner has had a greater token than the previous one.
        Findings findings = shared().judge(began);
        figure("checked grants", Integer.toString(findings.grants()));
        assertThat((double) rolloutMoves / ROLLOUTS / SHARDS).as("the moves of a shard in a rollout")
                .isBetween(1.0, 2.0);
        assertThat(powerCut.count()).as("the moves of the power cut, in which the survivor keeps its shards")
                .isEqualTo(SHARDS / 2);
    }

    private Moves step(String name, int replicas, Runnable action) {
        Owners before = owners();
        action.run();
        awaitEvenShares(replicas, SHARDS);
        Moves moves = owners().movesSince(before);
        figure(name, String.format(Locale.ROOT, "%d moves, longest gap %.2f s", moves.count(),
                moves.longestGap().toMillis() / 1e3));
        return moves;
    }

    private void change(String command) {
        type(KUBECTL + command + " deployment/orders");
        type(KUBECTL + "rollout status deployment/orders --timeout=4m");
    }

    private void pauseAndResume() {
        type("kubectl synod group pause orders --shard 0 -n " + PLATFORM);
        awaitRunningShards(SHARDS - 1);
        type("kubectl synod group pause orders -n " + PLATFORM);
        awaitRunningShards(0);
        type("kubectl synod group resume orders --shard 0 -n " + PLATFORM);
        awaitRunningShards(1);
        type("kubectl synod group resume orders -n " + PLATFORM);
    }

    /** The voter of the node returns only after the node is uncordoned. */
    private void drainTheNodeOfAReplica() {
        String node = replicaNodes().values().iterator().next();
        shared().pods().stream().filter(member -> nodeOf(member).equals(node))
                .forEach(member -> shared().announceDeletion(member.getMetadata().getName()));
        type("kubectl drain --ignore-daemonsets --delete-emptydir-data --timeout=3m " + node);
        type("kubectl uncordon " + node);
        shared().awaitMembers(3);
    }

    /** Spares the first voter, because the check of the history would wait for it. */
    private void cutThePowerOfAReplica() {
        String spared = nodeOf(shared().pods().getFirst());
        assertThat(replicaNodes().values()).as("the nodes of the replicas").doesNotHaveDuplicates();
        deadNode = replicaNodes().values().stream().filter(node -> !node.equals(spared)).findFirst()
                .orElseThrow();
        figure("the node without power had the leader",
                Boolean.toString(nodeOf(shared().leader()).equals(deadNode)));
        nodes.cutPower(List.of(deadNode));
    }

    private void awaitRunningShards(int shards) {
        Waiting.until("%d running shards".formatted(shards), PATIENCE,
                () -> owners().shares().values().stream().mapToInt(size -> size).sum() == shards,
                () -> "shares " + owners().shares());
    }

    private void awaitEvenShares(int replicas, int shards) {
        Waiting.until("even shares of %d replicas".formatted(replicas), PATIENCE, () -> {
            Map<String, Integer> shares = owners().shares();
            IntSummaryStatistics sizes = shares.values().stream().mapToInt(size -> size).summaryStatistics();
            return shares.size() == replicas && shares.keySet().equals(replicaNodes().keySet())
                    && sizes.getSum() == shards && sizes.getMax() - sizes.getMin() <= 1;
        }, () -> "shares %s, replicas %s".formatted(owners().shares(), replicaNodes()));
    }

    private Owners owners() {
        return new Owners(shared().history());
    }

    /** The nodes of the replicas that run, by pod. */
    private Map<String, String> replicaNodes() {
        Map<String, String> found = new TreeMap<>();
        client().pods().inNamespace(PLATFORM).withLabel("app", "workload").list().getItems().stream()
                .filter(pod -> PodView.isReady(pod) && !nodeOf(pod).equals(deadNode))
                .forEach(pod -> found.put(pod.getMetadata().getName(), nodeOf(pod)));
        return found;
    }

    private String nodeOf(String pod) {
        return nodeOf(client().pods().inNamespace(PLATFORM).withName(pod).require());
    }

    private static String nodeOf(Pod pod) {
        return pod.getSpec().getNodeName();
    }
}
