package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.judge.Moment;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Metrics;
import dev.synod.e2e.kubernetes.Nginx;
import dev.synod.e2e.kubernetes.OwnCluster;
import dev.synod.e2e.kubernetes.Page;
import dev.synod.e2e.kubernetes.ProgramResult;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.WebExample;
import dev.synod.e2e.kubernetes.WebTraffic;
import dev.synod.e2e.kubernetes.Workloads;
import io.fabric8.kubernetes.api.model.Pod;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Follows docs/operate/many-teams.md, and then disturbs the teams under load. Each test continues where the
 * previous one ended.
 */
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class ManyTeamsScenario extends InstalledScenario {
    private static final String STAYING = "billing";
    private static final String REMOVED = "shipping";
    private static final List<String> TEAMS = List.of(STAYING, REMOVED);
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /** Longer than the TTL of a session. */
    private static final Duration AWAY = Duration.ofMinutes(2);
    /** Enough for both teams to have a part in them. */
    private static final int WRITES = 100;
    private static final int PROBES_PORT = 7_403;
    private static final int DENIED = 77;
    private static final long ASSIGNED_USER = 1_000_660_000;

    /** Does what OpenShift does: it gives each pod a user that no image knows. */
    private static final String ASSIGN_USERS = """
            apiVersion: admissionregistration.k8s.io/v1beta1
            kind: MutatingAdmissionPolicy
            metadata: {name: synod-e2e-users}
            spec:
              reinvocationPolicy: Never
              matchConstraints:
                namespaceSelector:
                  matchExpressions: [{key: kubernetes.io/metadata.name, operator: In, values: %s}]
                resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
              mutations:
                - patchType: ApplyConfiguration
                  applyConfiguration:
                    expression: >
                      Object{spec: Object.spec{securityContext:
                      Object.spec.securityContext{runAsUser: %d, fsGroup: %2$d}}}
            ---
            apiVersion: admissionregistration.k8s.io/v1beta1
            kind: MutatingAdmissionPolicyBinding
            metadata: {name: synod-e2e-users}
            spec: {policyName: synod-e2e-users}
            """.formatted(NAMESPACES, ASSIGNED_USER);

    private static final String SESSIONS = "kubectl -n platform exec shared-0 -- synodctl session list";
    private static final String RIGHTS_OF_THE_WORKLOAD = """
            kubectl -n platform patch coordinationcluster shared --type=json -p '[{"op": "add", \
            "path": "/spec/access/rules/-", "value": {"clients": ["*"], "verbs": ["read", "write", "hold"], \
            "prefixes": ["own/", "shared/", "store/", "lock/", "leader"]}}]'""";

    private final Page page = new Page(Terminal.TREE.resolve("docs/operate/many-teams.md"));
    private ClusterUnderTest cluster;

    @BeforeAll
    void assignUsers() {
        cluster = shared();
        type(withInput("kubectl apply -f -", ASSIGN_USERS));
    }

    @AfterAll
    void stopAssigningUsers() {
        OwnCluster.up();
        type(withInput("kubectl delete --ignore-not-found -f -", ASSIGN_USERS));
    }

    @Test
    @Order(1)
    void theCommandsOfThePageGiveTwoTeamsOneLockAndKeepTheirOtherNamesApart() {
        List<String> platform = page.commandsAfter("## The platform team");
        assertThat(type(platform.get(0) + " --set fixedUser=false"))
                .contains("manages CoordinationClusters in all namespaces");
        assertThat(definition().release()).isEqualTo("synod");
        type(platform.get(1));
        type(platform.get(2));
        type(RIGHTS_OF_THE_WORKLOAD);

        long began = System.nanoTime();
        List<String> teams = page.commandsAfter("## Each application team");
        teams.subList(0, teams.size() - 1).forEach(this::type);
        // The last command follows a log, and ends at the next line after its reader has left.
        type("timeout 3m " + teams.getLast() + " | grep --max-count=1 stored");
        figure("to a running team", Duration.ofNanos(System.nanoTime() - began));
        for (String team : TEAMS) {
            String log = "kubectl -n " + team + " logs deployment/worker -c app";
            // The line of a second turn, in which the token of the first one was refused.
            Waiting.until("turns of " + team, PATIENCE, () -> run(log).out().contains(": refused"),
                    () -> run(log).toString());
            assertThat(type(log)).doesNotContain("FAULT");
        }
        new PluginSteps(terminal(), cluster).showTheTeams(STAYING, REMOVED);

        List<String> rights = page.commandsAfter("## Check the rights");
        type(rights.get(0));
        ProgramResult denied = run(rights.get(1));
        assertThat(denied.status()).isEqualTo(DENIED);
        assertThat(denied.err()).contains("the client agent:shipping may not read billing/rate");
        assertThat(type("kubectl get clusterrole edit --output=yaml")).as("the default role edit")
                .contains("coordinationclusters", "coordinationbindings");
        assertThat(Stream.concat(cluster.pods().stream(), pods(STAYING, "worker").stream()))
                .hasSize(4).allSatisfy(ManyTeamsScenario::runsAsTheAssignedUser);
    }

    private static void runsAsTheAssignedUser(Pod pod) {
        assertThat(pod.getSpec().getSecurityContext().getRunAsUser()).isEqualTo(ASSIGNED_USER);
        assertThat(Stream.concat(pod.getSpec().getInitContainers().stream(),
                pod.getSpec().getContainers().stream())).allSatisfy(
                        container -> assertThat(container.getSecurityContext().getRunAsUser()).isNull());
    }

    @Test
    @Order(2)
    @Tag(LONG)
    void theJobOfTheManualRunsInATeam() {
        List<String> job = new Page(Terminal.TREE.resolve("docs/use/jobs.md")).commandsAfter("## Try it");
        type(job.getFirst());
        new PluginSteps(terminal(), cluster).showTheJob(STAYING, "billing/report", "report");
        job.subList(1, job.size()).forEach(this::type);
    }

    @Test
    @Order(3)
    void aRuleLetsTheWorkloadsOfBothTeamsUseTheSameNames() {
        Moment start = Moment.now();
        for (String team : TEAMS) {
            type("kubectl -n " + team + " delete deployment worker");
            cluster.applyWorkload(team, Workloads.labelled(team, cluster.name()));
        }
        TEAMS.forEach(team -> awaitOperations(team, start));
    }

    @Test
    @Order(4)
    @Tag(LONG)
    void allCertificatesAndTheirAuthorityAreReplacedAndNoSessionExpires() {
        measureFromHere();
        Moment before = Moment.now();
        String authority = authorityOf(STAYING);
        Map<String, String> members = cluster.podUids();

        new AuthorityReplacement(client(), cluster,
                Stream.concat(cluster.pods().stream(), workloads().stream()).toList()).run();

        Moment after = Moment.now();
        figure("to the new authority alone", Duration.ofMillis(after.wallMillis() - before.wallMillis()));
        TEAMS.forEach(team -> awaitOperations(team, after));
        assertThat(authorityOf(STAYING)).isNotEqualTo(authority).isEqualTo(authorityOf(REMOVED));
        assertThat(cluster.podUids()).isEqualTo(members);
        assertThat(cluster.history().expiredSince(before)).as("expired sessions").isEmpty();
        judge(cluster);
        assertNoFaultOfTheOperator();
    }

    @Test
    @Order(5)
    @Tag(LONG)
    void thePluginShowsTheClusterAndWritesAReportWithoutSecrets() throws IOException {
        cluster.awaitMembers(3);
        PluginSteps plugin = new PluginSteps(terminal(), cluster);
        plugin.showTheCluster();
        plugin.writeAReportWithoutSecrets(client().secrets().inNamespace(PLATFORM).list().getItems());
    }

    @Test
    @Order(6)
    @Tag(LONG)
    void theServiceOfTheExampleMovesToAStandbyWhenTheLeaderIsDeleted() throws IOException {
        WebExample web = new WebExample(stage(), terminal());
        web.create(spec -> spec.setReplicas(2));
        try (WebTraffic traffic = web.traffic()) {
            String leader = traffic.awaitLeader();
            type("""
                    kubectl -n billing debug %s --copy-to=copy --profile=restricted --image=%s \
                    --image-pull-policy=Never -- sleep 600""".formatted(leader, Nginx.IMAGE));
            type("kubectl -n billing delete pod --wait=false " + leader);
            traffic.awaitSuccessor(leader);
            traffic.awaitEnd(leader);
            traffic.judge().forEach(gap -> figure("gap", gap));
            assertThat(traffic.failures()).isEmpty();
            String log = "kubectl -n billing logs copy -c synod";
            Waiting.until("the debug copy to refuse to campaign", Duration.ofMinutes(3),
                    () -> run(log).out().contains("lacks the label"), () -> run(log).toString());
        } finally {
            run("kubectl -n billing delete pod copy --wait=false --now");
            web.leaveTraces("ManyTeamsScenario.web");
            web.delete();
        }
    }

    @Test
    @Order(7)
    @Tag(LONG)
    void withoutTheOperatorOnlyPodsWithTheLabelAreRefused() {
        Moment before = Moment.now();
        type("kubectl -n " + OPERATORS + " scale deployment/synod-operator --replicas=0");
        awaitEndOfTheOperator();
        Moment stopped = Moment.now();

        assertThat(createPod(STAYING, true).err()).contains("failed calling webhook");
        assertThat(createPod(STAYING, false).out()).contains("created");
        type("kubectl -n " + STAYING + " wait --for=jsonpath={.status.phase}=Succeeded pod/new --timeout=3m");

        TEAMS.forEach(team -> awaitOperations(team, stopped));
        assertThat(cluster.history().expiredSince(before)).as("expired sessions").isEmpty();
    }

    @Test
    @Order(8)
    @Tag(LONG)
    void withoutTheApiServerTheLeaderFailsAndBothTeamsContinue() throws Exception {
        String leader = cluster.leader();
        Runnable killLeader = cluster.processes().killer(leader, ClusterUnderTest.SIDECAR);
        String follower = cluster.pods().stream().filter(pod -> !pod.getMetadata().getName().equals(leader))
                .findAny().orElseThrow().getStatus().getPodIP();
        Moment before = Moment.now();
        OwnCluster.stop("kube-apiserver");
        killLeader.run();
        Moment from = Moment.now();
        long revision = revisionAt(follower);
        Thread.sleep(AWAY.toMillis()); // the scenario needs this time
        Waiting.until("writes under a new leader", PATIENCE, () -> revisionAt(follower) > revision + WRITES,
                () -> "too few");
        Moment to = Moment.now();
        OwnCluster.up();
        type("kubectl -n " + OPERATORS + " scale deployment/synod-operator --replicas=1");

        for (String team : TEAMS) {
            awaitOperations(team, to);
            long acknowledged = cluster.history().acknowledged(team, from, to);
            figure("acknowledged for " + team + " without an API server", Long.toString(acknowledged));
            assertThat(acknowledged).isPositive();
        }
        assertThat(cluster.history().expiredSince(before)).as("expired sessions").isEmpty();
        type("kubectl -n " + OPERATORS + " rollout status deployment/synod-operator --timeout=5m");
        cluster.awaitMembers(3);
        judge(cluster);
    }

    @Test
    @Order(9)
    void aRemovedTeamIsCutOffAndTheOtherOneGetsAllLocks() {
        Map<String, String> members = cluster.podUids();
        assertThat(type(SESSIONS)).contains(REMOVED);
        page.commandsAfter("## Remove a team").forEach(this::type);

        String log = "kubectl -n " + REMOVED + " logs -l app=workload -c synod --tail=-1";
        figure("to the refusal of the agent", Waiting.until("the members to refuse " + REMOVED, PATIENCE,
                () -> type(log).contains("does not list the namespace " + REMOVED), cluster::described));
        Waiting.until("the binding to report it", PATIENCE,
                () -> type("kubectl -n " + REMOVED + " get coordinationbindings").contains("does not allow"),
                () -> type("kubectl get coordinationbindings --all-namespaces"));
        assertThat(createPod(REMOVED, true).err())
                .contains("does not exist or does not allow this namespace");
        Waiting.until("the sessions of " + REMOVED + " to expire", PATIENCE,
                () -> !type(SESSIONS).contains(REMOVED), () -> type(SESSIONS));
        Moment cut = Moment.now();
        Waiting.until("a grant of each lock and election", PATIENCE,
                () -> cluster.history().grantedSince(cut).containsAll(ClusterUnderTest.CLAIMS),
                () -> cluster.history().grantedSince(cut).toString());

        assertThat(cluster.history().acknowledged(REMOVED, cut, Moment.now())).isZero();
        assertThat(type(SESSIONS)).contains(STAYING);
        assertThat(cluster.podUids()).isEqualTo(members);
        judge(cluster);
    }

    /** The same happens at the end of a restore: a new cluster with a new authority adopts volumes. */
    @Test
    @Order(10)
    @Tag(LONG)
    void runningAgentsReturnToAClusterThatIsCreatedAgainAndAllowsBothTeams() {
        List<Pod> before = workloads();
        String authority = authorityOf(STAYING);
        cluster.deleteObject();
        type(page.commandsAfter("## The platform team").get(1));
        type(RIGHTS_OF_THE_WORKLOAD);
        cluster.patch("{\"spec\":{\"storage\":{\"existing\":\"Adopt\"}}}");
        cluster.awaitMembers(3);

        Moment ready = Moment.now();
        TEAMS.forEach(team -> awaitOperations(team, ready));
        figure("to operations of both teams",
                Duration.ofMillis(Moment.now().wallMillis() - ready.wallMillis()));
        assertThat(authorityOf(STAYING)).isNotEqualTo(authority);
        assertThat(workloads()).extracting(pod -> pod.getStatus().getInitContainerStatuses())
                .as("the containers of the agents").containsExactlyElementsOf(
                        before.stream().map(pod -> pod.getStatus().getInitContainerStatuses()).toList());
        judge(cluster);
    }

    @Test
    @Order(11)
    @Tag(LONG)
    void withoutTheReleaseTheClusterAndItsTeamContinue() {
        String made = definition().uid();
        Map<String, String> members = cluster.podUids();
        type("helm uninstall synod --namespace " + OPERATORS + " --wait");
        awaitEndOfTheOperator();

        awaitOperations(STAYING, Moment.now());
        assertThat(definition().uid()).isEqualTo(made);
        assertThat(type("kubectl -n " + STAYING + " get coordinationbindings")).contains("True");
        assertThat(cluster.podUids()).isEqualTo(members);
    }

    private static long revisionAt(String member) throws IOException {
        return Metrics.at(member, PROBES_PORT).sum("synod_state_revision"::equals);
    }

    private void awaitEndOfTheOperator() {
        Waiting.until("the end of the operator", PATIENCE,
                () -> client().pods().inNamespace(OPERATORS).list().getItems().isEmpty(), () -> "it runs");
    }

    private void awaitOperations(String team, Moment since) {
        Waiting.until("operations of " + team, PATIENCE,
                () -> cluster.history().acknowledged(team, since, Moment.now()) >= 5,
                () -> run("kubectl -n " + team + " get pods").out());
    }

    /** Creates a pod that ends at once. */
    private ProgramResult createPod(String team, boolean labelled) {
        return run(withInput("kubectl create -f -", """
                apiVersion: v1
                kind: Pod
                metadata: {name: new, namespace: %s, labels: {%s}}
                spec:
                  restartPolicy: Never
                  securityContext: {runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
                  containers:
                    - name: app
                      image: %s
                      command: [synodctl, --version]
                      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
                """.formatted(team, labelled ? "synod.dev/inject: shared" : "", Stage.sidecarImage())));
    }

    private @Nullable String authorityOf(String team) {
        return client().secrets().inNamespace(team).withName("shared-binding").require().getData()
                .get("ca.crt");
    }

    private List<Pod> workloads() {
        return TEAMS.stream().flatMap(team -> pods(team, "workload").stream()).toList();
    }

    private List<Pod> pods(String team, String application) {
        return client().pods().inNamespace(team).withLabel("app", application).list().getItems();
    }
}
