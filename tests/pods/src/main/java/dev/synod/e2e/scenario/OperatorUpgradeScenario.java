package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import dev.synod.crd.Annotations;
import dev.synod.crd.Labels;
import dev.synod.e2e.judge.History.Grant;
import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Nginx;
import dev.synod.e2e.kubernetes.Page;
import dev.synod.e2e.kubernetes.ReadmeManifests;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.Workloads;
import io.fabric8.kubernetes.api.model.Container;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Upgrades a whole installation of the previous release under load: chart, members, and then agents. Its two
 * teams share their names and a port is open, which holds back the members. Then one team moves, and a third
 * one joins. Each test continues where the previous one ended.
 */
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OperatorUpgradeScenario extends InstalledScenario {
    private static final String AGENT_IMAGES =
            "kubectl -n billing get pods -o jsonpath={.items[*].spec.initContainers[*].image}";
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String KUBECTL = "kubectl -n platform ";
    private static final String OPEN_RULE = "{clients: [\"*\"], verbs: [\"*\"], namespace: \"*\"}";

    /** The record of release 0.11.0 for two teams without a Synod namespace. */
    private static final String SHARING_TEAMS = """
            apiVersion: v1
            kind: ConfigMap
            metadata: {name: shared-synod-teams, labels: {%s: shared}}
            data: {teams: "billing\\nshipping\\n"}
            """.formatted(Labels.TEAMS_OF);

    /** Its rules for a cluster whose names are open, although ZooKeeper's port has rules. */
    private static final String OPEN_NAMES = """
            data: {rules: "# Written from spec.access\\n* * *\\nmode paths enforce\\napplication * path:/\\n"}
            """;

    /** A cluster with a team and with rules, which nothing holds back. */
    private static final String ORDINARY = """
            apiVersion: synod.dev/v1alpha1
            kind: CoordinationCluster
            metadata: {name: ordinary}
            spec:
              voters: {replicas: 1}
              agents: {allow: [{namespace: billing}]}
              access: {zookeeper: {}}
            """;

    private final ReadmeManifests readme = new ReadmeManifests();

    private Team team(String name) {
        return new Team(terminal(), client(), name);
    }

    private List<Team> teams() {
        return List.of(team("billing"), team("shipping"), team("staging"));
    }

    /**
     * Without its cluster, a pod that has the outcome of a run waits for its whole grace period. With its
     * cluster, each pod must stop long before that, even if the share of its team is full.
     */
    @AfterAll
    void stopTheJobs() {
        teams().forEach(team -> team
                .kubectl("delete deployment shop --ignore-not-found --cascade=foreground --timeout=3m"));
    }

    @Test
    @Order(1)
    void theNewOperatorHoldsBackOnlyMembersWithSharingTeamsOrAnOpenPortAndChangesNoPod() {
        installThePreviousRelease();
        ClusterUnderTest cluster = shared();
        Grant held = cluster.awaitKeeperAfter(0);
        team("shipping").awaitEachPlannedTime();
        team("shipping").synodctl("kv put shipping/rate 19");
        Map<String, String> pods = cluster.podUids();
        measureFromHere();
        Moment before = Moment.now();

        type(INSTALL);
        type("kubectl -n synod-system wait --for=delete pod --timeout=3m -l app.kubernetes.io/version!="
                + Stage.sidecarImage().replaceFirst(".*:", ""));
        for (String name : List.of("shared", "ordinary")) {
            patch("coordinationcluster " + name, "spec: {image: '%s'}\n".formatted(Stage.sidecarImage()));
        }

        awaitCondition("Ready", "UpgradeHeld", "own: billing, shipping.", OPEN_RULE);
        type(KUBECTL + """
                wait coordinationcluster/ordinary --timeout=4m \
                --for=jsonpath='{.status.members[0].version}'=%s"""
                .formatted(Stage.sidecarImage().replaceFirst(".*:", "")));
        type(KUBECTL + "delete coordinationcluster ordinary");
        assertThat(cluster.podUids()).as("the pods under the new operator").isEqualTo(pods);
        team("shipping").kubectl("rollout restart deployment/shop");
        team("shipping").awaitEachPlannedTime();
        assertThat(team("shipping").shop().getSpec().getInitContainers()).extracting(Container::getImage)
                .containsExactly(Stage.previousSidecarImage());
        assertThat(team("shipping").synodctl("lock show " + Workloads.KEPT)).contains(held.pod());
        assertUndisturbed(held, before);
    }

    /** Writes the objects as that release has stored them, and lets its operator confirm both states. */
    private void installThePreviousRelease() {
        String chart = System.getProperty("synod.e2e.previousChart", "");
        assumeThat(chart).as("the chart of the previous release").isNotEmpty();
        type(INSTALL.replace("charts/synod", "'" + chart + "'")
                + " --set image.tag=previous --set sidecar.image.tag=previous");
        type("kubectl create namespace platform");
        type(withInput(KUBECTL + "apply -f -", SHARING_TEAMS + "---\n" + ORDINARY));
        shared().create(3, """
                agents: {allow: [{namespace: billing}, {namespace: shipping}]}
                access: {rules: [%s], zookeeper: {}}""".formatted(OPEN_RULE));
        shared().awaitReady(3);

        shared().annotate(Annotations.PAUSED, "true");
        awaitCondition("ReconciliationPaused", "Paused");
        patch("configmap shared-access", OPEN_NAMES);
        patch("coordinationcluster shared", "spec: {access: {rules: null}}\n");
        shared().annotate(Annotations.PAUSED, null);
        awaitCondition("AccessEnforced", "PortKeptOpen");
        awaitCondition("NamesShared", "NoOwnNamespace", "billing, shipping");

        List.of("billing", "shipping").forEach(this::bind);
        team("shipping").kubectl(withInput(Nginx.CREATE, ReadmeManifests.SERVER));
        team("shipping").apply(Team.withFrequentJob(readme.shop()));
        shared().applyWorkload("billing", Workloads.keepers(1, "shared", ""));
    }

    private void patch(String object, String yaml) {
        type(withInput(KUBECTL + "patch " + object + " --type=merge --patch-file=/dev/stdin", yaml));
    }

    private void awaitCondition(String type, String reason, String... texts) {
        Waiting.until(type + " to have the reason " + reason, PATIENCE, () -> {
            String why = shared().why(type);
            return why.startsWith(reason + ": ") && Stream.of(texts).allMatch(why::contains);
        }, () -> shared().why(type));
    }

    @Test
    @Order(2)
    void withTheFieldsOfThePageMembersAndAgentsAreUpgradedAndAHolderKeepsItsLock() {
        ClusterUnderTest cluster = shared();
        Grant held = cluster.history().lastGrant(Workloads.KEPT).orElseThrow();
        Map<String, String> members = cluster.memberIds();
        String keep = new Page(Terminal.TREE.resolve("docs/operate/upgrade.md"))
                .scriptsUnder("## A held upgrade").getFirst();

        List.of("billing", "shipping").forEach(team -> type("set -e\n" + keep.replace("billing", team)));
        Waiting.until("a hold that no longer names the teams", PATIENCE,
                () -> !cluster.why("Ready").contains("no Synod namespace"), () -> cluster.why("Ready"));
        awaitCondition("Ready", "UpgradeHeld", "because keys, locks and elections are open");
        assertThat(cluster.status().separateTeams())
                .isEqualTo(Map.of("billing", "default", "shipping", "default"));
        patch("coordinationcluster shared", "spec: {access: {rules: [%s]}}\n".formatted(OPEN_RULE));

        figure("upgrade of the members", cluster.awaitReady(3, Stage.sidecarImage()));
        cluster.awaitOperations("keeper", Moment.now());
        assertThat(cluster.memberIds()).isEqualTo(members);
        assertThat(cluster.history().lastGrant(Workloads.KEPT)).as("the holder behind the old agent")
                .contains(held);
        assertThat(team("shipping").synodctl("lock show " + Workloads.KEPT)).contains(held.pod());
        team("shipping").awaitEachPlannedTime();
        assertThat(type(AGENT_IMAGES)).isEqualTo(Stage.previousSidecarImage());

        type("kubectl -n billing rollout restart deployment/keeper");
        assertThat(cluster.awaitKeeperAfter(held.token()).pod()).isNotEqualTo(held.pod());
        assertThat(type(AGENT_IMAGES)).contains(Stage.sidecarImage());
        assertThat(team("billing").kubectl("exec deploy/keeper -c synod -- synodctl kv get shipping/rate"))
                .as("a shared value behind a new agent").startsWith("19");
        assertThat(type("kubectl get coordinationclusters,coordinationbindings -A -o yaml"))
                .doesNotContain("NamesShared", "PortKeptOpen");
        judge(cluster);
        assertNoFaultOfTheOperator();
    }

    @Test
    @Order(3)
    void theStepsOfThePageMoveATeamWithItsValuesAndAnotherOneKeepsItsLock() {
        Grant held = shared().history().lastGrant(Workloads.KEPT).orElseThrow();
        Map<String, String> members = shared().podUids();
        Moment before = Moment.now();
        List<String> steps = new Page(Terminal.TREE.resolve("docs/operate/many-teams.md"))
                .scriptsUnder("## Change the Synod namespace of a team");
        assertThat(steps).hasSize(5);

        String move = String.join("\n", steps).replace("billing", "shipping").replace(" '' ", " shipping/ ");
        assertThat(type("set -e\nexec 2>&1\n" + move)).doesNotContain("NOT COPIED");

        Team shipping = team("shipping");
        shipping.kubectl("rollout status deployment/shop --timeout=4m");
        shipping.awaitDenial("lock show @default/" + Workloads.KEPT);
        assertThat(shipping.synodctl("kv get shipping/rate")).startsWith("19");
        assertUndisturbed(held, before);
        assertThat(shared().podUids()).isEqualTo(members);
    }

    private void assertUndisturbed(Grant held, Moment since) {
        shared().awaitOperations("keeper", Moment.now());
        assertThat(shared().history().lastGrant(Workloads.KEPT)).contains(held);
        assertThat(shared().history().expiredSince(since)).as("expired sessions").isEmpty();
        judge(shared());
        assertNoFaultOfTheOperator();
    }

    @Test
    @Order(4)
    void aNewTeamRestartsNoMemberAndTheJobOfTheReadmeRunsInEachTeamOnlyForItsAgent() {
        Map<String, String> members = shared().podUids();
        type("""
                kubectl -n platform patch coordinationcluster shared --type=json \
                -p '[{"op": "add", "path": "/spec/agents/allow/-", "value": {"namespace": "staging"}}]'""");
        bind("staging");

        teams().forEach(team -> team.apply(Team.withFrequentJob(readme.shopThatChecksItsSecret())));

        teams().forEach(Team::awaitEachPlannedTime);
        assertThat(shared().podUids()).isEqualTo(members);
        Neighbour staging = staging();
        for (Team other : List.of(team("billing"), team("shipping"))) {
            String path = "http://%s:8080/jobs/report".formatted(other.shop().getStatus().getPodIP());
            assertThat(staging.status("-X POST " + path)).isEqualTo(403);
            assertThat(staging.status("-X POST -H 'Synod-Secret: %s' %s"
                    .formatted(team("staging").secret(), path))).isEqualTo(403);
            assertThat(staging.status("-X POST -H 'Synod-Secret: %s' %s".formatted(other.secret(), path)))
                    .isEqualTo(200);
        }
    }

    private Neighbour staging() {
        return new Neighbour(terminal(), process(team("staging").shop(), "app").orElseThrow().pid());
    }

    @Test
    @Order(5)
    @Tag(LONG)
    void theOtherManifestsOfTheReadmeWorkInAllTeamsAtOnce() {
        List.of("billing", "staging")
                .forEach(name -> team(name).kubectl(withInput(Nginx.CREATE, ReadmeManifests.SERVER)));
        teams().forEach(team -> team.apply(readme.web().replace("replicas: 3", "replicas: 1")));
        teams().forEach(team -> team.await("get --raw /api/v1/namespaces/%s/services/web:80/proxy/"
                .formatted(team.name()), "web-"));
        teams().forEach(team -> team.kubectl("delete deployment web"));

        teams().forEach(team -> team.apply(readme.publish()));
        for (Team team : teams()) {
            team.kubectl("wait --for=condition=Complete job/publish --timeout=5m");
            assertThat(team.synodctl("kv get published")).startsWith("yes");
        }

        teams().forEach(team -> team.apply(readme.orders().replace("replicas: 2", "replicas: 1")));
        teams().forEach(team -> team.await(Team.SYNODCTL + "group list", "orders +1 +4 +4 +ok"));
        teams().forEach(team -> team.kubectl("delete deployment orders --cascade=foreground"));
    }

    @Test
    @Order(6)
    @Tag(LONG)
    void aTeamFillsItsShareFloodsItsAgentAndTriesEverythingAndTheOthersNoticeNothing() {
        List<Team> others = List.of(team("billing"), team("shipping"));
        others.forEach(Team::awaitEachPlannedTime);
        Grant held = shared().history().lastGrant(Workloads.KEPT).orElseThrow();
        Moment before = Moment.now();
        measureFromHere();
        Neighbour staging = staging();

        staging.fillItsShare();
        others.forEach(team -> team.synodctl("kv put after %s".formatted("x".repeat(2_000))));
        figure("answers to the flood", staging.flood().toString());
        others.forEach(team -> team.assertNoRunWasMissedSince(Instant.ofEpochMilli(before.wallMillis())));
        staging.tryEveryCall("default", Workloads.KEPT, held.token());
        staging.tryEveryCall("shipping", "report", 1);
        others.forEach(team -> staging.tryEveryPort(team.shop()));
        shared().pods().forEach(staging::tryEveryPort);

        assertThat(team("shipping").synodctl("kv get shipping/rate")).startsWith("19");
        others.forEach(Team::awaitEachPlannedTime);
        assertUndisturbed(held, before);
    }

    @Test
    @Order(7)
    @Tag(LONG)
    void theAdministratorOfOneNamespaceLearnsThatItsJobFails() {
        Team shipping = team("shipping");
        shipping.kubectl("create rolebinding anna --clusterrole=admin --user=anna");
        String asAnna = """
                kubectl config view --raw -o json | jq '.users[].user.as = "anna"' >"$KUBECONFIG-anna"
                KUBECONFIG=$KUBECONFIG-anna kubectl\s""";
        assertThat(run(asAnna + "-n platform get coordinationclusters").err()).contains("Forbidden");

        shipping.apply(
                Team.withFrequentJob(readme.shopThatChecksItsSecret()).replace("200 \"done", "500 \"no"));
        shipping.kubectl("delete pod -l app=shop");

        shipping.kubectl("rollout status deployment/shop --timeout=4m");
        shipping.await("events --types=Warning", "JobFailing +Pod/shop-.*report");
        shipping.await("get coordinationbinding shared -o jsonpath={.status.troubles}", "report.*Failing");
        assertThat(type(asAnna + "synod status -n shipping")).contains("report", "Failing");
        assertThat(type(asAnna + "synod job show report -n shipping")).contains("HTTP status 500");
        assertThat(type(asAnna + "synod jobs -n shipping")).contains("shipping").doesNotContain("staging");
        assertThat(type(asAnna + "synod locks -n shipping")).doesNotContain(Workloads.KEPT);
        assertThat(team("billing").kubectl("get coordinationbinding shared -o jsonpath={.status.troubles}"))
                .doesNotContain("report");
    }
}
