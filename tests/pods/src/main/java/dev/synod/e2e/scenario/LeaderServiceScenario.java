package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.AddedNodes;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.WebExample;
import dev.synod.e2e.kubernetes.WebTraffic;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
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
 * An unchanged nginx on three nodes serves clients with open connections through the leader's Service. The
 * three nodes also have the voters, and the operator runs on the first node.
 */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class LeaderServiceScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int ROLLOUTS = 3;
    private static final String POD = AddedNodes.PLACEMENT + """
            topologySpreadConstraints:
              - maxSkew: 1
                topologyKey: kubernetes.io/hostname
                whenUnsatisfiable: DoNotSchedule
                labelSelector: {matchLabels: {app: web}}
                matchLabelKeys: [pod-template-hash]
            """;

    private AddedNodes nodes;
    private WebExample web;

    @BeforeAll
    void install() throws IOException {
        nodes = new AddedNodes(client());
        web = new WebExample(stage(), terminal());
        nodes.add("sidecar", "workload", "nginx");
        type(INSTALL);
        createClusterAndBinding(
                "scheduling:\n" + (AddedNodes.PLACEMENT + "spread: {nodes: Required}").indent(2));
        PodSpec placed = Serialization.unmarshal(POD, PodSpec.class);
        web.create(spec -> spec.getTemplate().setSpec(spec.getTemplate().getSpec().edit()
                .withNodeSelector(placed.getNodeSelector()).withTolerations(placed.getTolerations())
                .withTopologySpreadConstraints(placed.getTopologySpreadConstraints())
                .withTerminationGracePeriodSeconds(45L).editFirstContainer().withNewLifecycle()
                .withNewPreStop().withNewSleep(30L).endPreStop().endLifecycle().endContainer().build()));
    }

    @AfterEach
    void leaveTraces(TestInfo test) {
        web.leaveTraces("LeaderServiceScenario." + test.getTestMethod().orElseThrow().getName());
    }

    @AfterAll
    void removeTheNodes() {
        shared().watchVoters(0);
        web.delete();
        shared().resource().delete();
        nodes.close();
    }

    @Test
    @Order(1)
    void aRolloutHandsOverWhileTheOldApplicationIsStillInItsHook() throws IOException {
        for (int rollout = 1; rollout <= ROLLOUTS; rollout++) {
            try (WebTraffic traffic = web.traffic()) {
                String leader = traffic.awaitLeader();
                type("kubectl -n billing rollout restart deployment/web");
                while (traffic.knows(leader)) {
                    String next = traffic.awaitSuccessor(leader);
                    assertThat(traffic.stillRuns(leader)).as("nginx in " + leader).isTrue();
                    leader = next;
                }
                web.awaitRollout();
                traffic.leaders().stream().filter(traffic::knows).forEach(traffic::awaitEnd);
                List<Duration> gaps = traffic.judge();
                for (int i = 0; i < gaps.size(); i++) {
                    figure("gap %d of rollout %d".formatted(i + 1, rollout), gaps.get(i));
                }
            }
        }
    }

    @Test
    @Order(2)
    void theApplicationOfTheLeaderCrashes() throws IOException {
        // The first restart of a container is so fast that the pod stays the leader. The second one is late.
        web.pods().forEach(pod -> crash(pod.getMetadata().getName(), () -> {}));
        try (WebTraffic traffic = web.traffic()) {
            String leader = traffic.awaitLeader();
            crash(leader, () -> traffic.awaitSuccessor(leader));
            traffic.judge().forEach(gap -> figure("gap", gap));
        }
    }

    /** Kills nginx, and returns when it runs again. */
    private void crash(String name, Runnable meanwhile) {
        PodResource pod = client().pods().inNamespace("billing").withName(name);
        int restarts = pod.require().getStatus().getContainerStatuses().getFirst().getRestartCount();
        web.killServer(name);
        meanwhile.run();
        Waiting.until("the restart of nginx in " + name, PATIENCE,
                () -> pod.require().getStatus().getContainerStatuses().stream()
                        .anyMatch(it -> it.getRestartCount() > restarts && it.getReady()),
                this::pods);
    }

    @Test
    @Order(3)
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
    @Order(4)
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
