package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.AddedNodes;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.OwnCluster;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.WebExample;
import dev.synod.e2e.kubernetes.WebTraffic;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * An unchanged nginx on three nodes serves clients that never retry through the leader's Service. The three
 * nodes also have the voters. The operator and the {@link Databases} run on the first node.
 */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LeaderServiceScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int HANDOVERS = 10;
    /** MariaDB would have blocked a check that connects after 100 s. */
    private static final Duration STANDBY_TIME = Duration.ofMinutes(5);
    private static final String KUBECTL = "kubectl -n billing ";
    private static final String POD = AddedNodes.PLACEMENT + AddedNodes.spread("web");

    private AddedNodes nodes;
    private WebExample web;
    private Databases databases;
    private Instant standbysSince;

    @BeforeAll
    void install() throws IOException {
        nodes = new AddedNodes(client());
        web = new WebExample(stage(), terminal());
        databases = new Databases(terminal());
        nodes.add("sidecar", "workload", "nginx");
        type(INSTALL);
        createClusterAndBinding(
                "scheduling:\n" + (AddedNodes.PLACEMENT + "spread: {nodes: Required}").indent(2));
        databases.create();
        databases.awaitAnswer(databases.leader("redis"), "redis-cli -h redis set written-before 1", "OK");
        standbysSince = Instant.now();
        PodSpec placed = Serialization.unmarshal(POD, PodSpec.class);
        web.create(spec -> spec.getTemplate().setSpec(spec.getTemplate().getSpec().edit()
                .withNodeSelector(placed.getNodeSelector()).withTolerations(placed.getTolerations())
                .withTopologySpreadConstraints(placed.getTopologySpreadConstraints()).build()));
    }

    @AfterEach
    void leaveTraces(TestInfo test) {
        web.leaveTraces("LeaderServiceScenario." + test.getTestMethod().orElseThrow().getName());
    }

    @AfterAll
    void removeTheNodes() {
        shared().watchVoters(0);
        web.delete();
        databases.delete();
        shared().resource().delete();
        nodes.close();
    }

    /** Runs an action that removes the leader. There must be one handover, and no request may fail. */
    private Duration handOver(Consumer<String> action) throws IOException {
        try (WebTraffic traffic = web.traffic()) {
            String leader = traffic.awaitLeader();
            action.accept(leader);
            traffic.awaitSuccessor(leader);
            web.awaitRollout();
            traffic.awaitEnd(leader);
            Waiting.until("the end of the old pods", PATIENCE,
                    () -> type(KUBECTL + "get pods -l app=web -o name").lines().count() == 3, this::pods);
            assertThat(traffic.leaders()).as("the leaders").hasSize(2);
            traffic.judge();
            assertThat(traffic.failures()).isEmpty();
            return traffic.longestWait();
        }
    }

    private void handOverRepeatedly(Consumer<String> action) throws IOException {
        List<Duration> waits = new ArrayList<>();
        while (waits.size() < HANDOVERS) {
            waits.add(handOver(action));
        }
        figure("longest wait in each, in ms",
                waits.stream().map(Duration::toMillis).sorted().toList().toString());
    }

    private void rollOut() {
        type(KUBECTL + "rollout restart deployment/web");
    }

    @Test
    @Order(1)
    void eachRolloutHasOneHandoverAndFailsNoRequest() throws IOException {
        handOverRepeatedly(leader -> rollOut());
    }

    @Test
    @Order(2)
    void databasesServeAfterFiveMinutesAsStandbys() {
        Waiting.until("five minutes", STANDBY_TIME.multipliedBy(2),
                () -> Instant.now().isAfter(standbysSince.plus(STANDBY_TIME)), () -> "the standbys wait");
        Databases.ALL.forEach(databases::assertStandbyServes);
        type(KUBECTL + "delete deployment mariadb postgres");
    }

    @Test
    @Order(3)
    void redisKeepsItsDataWhenTheLeaderRestartsOrIsNotReady() {
        type(KUBECTL + "rollout status deployment/redis --timeout=4m");
        String first = databases.leader("redis");
        databases.awaitAnswer(first, "redis-cli -h redis set a 1", "OK");
        databases.pods("redis", "!synod.dev/leader")
                .forEach(replica -> databases.awaitAnswer(replica, "redis-cli get a", "1"));

        web.killer(first).run(); // the kubelet restarts it at once, without data
        String second = databases.awaitLeaderOtherThan("redis", first);
        databases.awaitAnswer(first, "redis-cli get a", "1");

        databases.awaitAnswer(second, "redis-cli client pause 600000 all", "OK");
        String third = databases.awaitLeaderOtherThan("redis", second);
        databases.awaitAnswer(third, "redis-cli -h redis del a", "1");
        assertThat(type(KUBECTL + "events --for pod/" + second)).contains("HandingOver");
        databases.delete();
    }

    @Test
    @Order(4)
    void anEvictionOfTheLeaderFailsNoRequest() throws IOException {
        handOverRepeatedly(
                leader -> assertThat(client().pods().inNamespace("billing").withName(leader).evict())
                        .isTrue());
    }

    @Test
    @Order(5)
    void theServerOfTheLeaderCrashes() throws IOException {
        crash(() -> {});
    }

    @Test
    @Order(6)
    void theServerOfTheLeaderCrashesWithoutAnApiServer() throws IOException {
        try {
            crash(() -> OwnCluster.stop("kube-apiserver"));
        } finally {
            OwnCluster.up();
        }
    }

    private void crash(Runnable before) throws IOException {
        web.awaitRollout();
        try (WebTraffic traffic = web.traffic()) {
            String leader = traffic.awaitLeader();
            Runnable kill = web.killer(leader);
            before.run();
            kill.run();
            traffic.awaitSuccessor(leader);
            traffic.judge().forEach(gap -> figure("gap", gap));
            figure("failed requests", Integer.toString(traffic.failures().size()));
        }
    }

    @Test
    @Order(7)
    void aServiceWithoutTheLabelFailsNoRequestInARollout() throws IOException {
        String patch = KUBECTL + """
                patch service web -p '{"spec": {"publishNotReadyAddresses": %s, \
                "selector": {"synod.dev/leader": %s}}}'""";
        // The operator sets the deletion cost, which leaves one handover.
        type(KUBECTL + "wait --for=condition=Ready pods -l app=web --timeout=3m");
        try (WebTraffic traffic = web.traffic()) {
            type(KUBECTL + """
                    wait --for='jsonpath={.metadata.labels.synod\\.dev/leader}=true' --timeout=3m pod/"""
                    + traffic.awaitLeader());
        }
        type(patch.formatted(false, "null"));
        try {
            figure("longest wait", handOver(leader -> rollOut()));
        } finally {
            type(patch.formatted(true, "\"true\""));
        }
    }

    @Test
    @Order(8)
    void anApplicationThatCampaignsItselfGetsTheLabel() {
        type(withInput("kubectl apply -f -", """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: own, namespace: billing}
                spec:
                  replicas: 2
                  selector: {matchLabels: {app: own}}
                  template:
                    metadata:
                      labels: {app: own, synod.dev/inject: shared}
                      annotations: {synod.dev/election: billing/own}
                    spec:
                      containers:
                        - name: app
                          image: %s
                          command: [synodctl, election, run, billing/own, --again, --]
                          args: [synodctl, kv, watch, billing/]
                """.formatted(Stage.sidecarImage())));
        Waiting.until("a label", PATIENCE, () -> own("synod.dev/leader").size() == 1, this::pods);
        String other = own("!synod.dev/leader").getFirst();
        String transfer = """
                kubectl -n billing exec %s -c synod -- synodctl election transfer billing/own --to %1$s"""
                .formatted(other);
        Waiting.until("a transfer", PATIENCE, () -> run(transfer).status() == 0, this::pods);
        figure("to the label",
                Waiting.until("the label to follow", PATIENCE,
                        () -> own("synod.dev/leader").equals(List.of(other)), this::pods));
        type("kubectl -n billing delete deployment own --cascade=foreground");
    }

    private List<String> own(String selector) {
        return client().pods().inNamespace("billing").withLabelSelector("app=own," + selector).list()
                .getItems().stream().map(pod -> pod.getMetadata().getName()).toList();
    }

    private String pods() {
        return type("kubectl -n billing get pods -L synod.dev/leader");
    }

    @Test
    @Order(9)
    void theNodeOfTheLeaderLosesPower() throws IOException {
        try (WebTraffic traffic = web.traffic()) {
            String leader = traffic.awaitLeader();
            String node = traffic.nodeOf(leader);
            String nodeOfTheClustersLeader = client().pods().inNamespace(PLATFORM).withName(shared().leader())
                    .require().getSpec().getNodeName();
            nodes.cutPower(List.of(node));
            String next = traffic.awaitSuccessor(leader);
            traffic.judge().forEach(gap -> figure("gap", gap));
            figure("the node also had the leader of the cluster",
                    Boolean.toString(node.equals(nodeOfTheClustersLeader)));
            assertThat(type("kubectl -n billing get pods -l app=web,synod.dev/leader -o name").lines())
                    .containsExactly("pod/" + next);
        }
        assertNoFaultOfTheOperator();
    }
}
