package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.synod.e2e.kubernetes.AddedNodes;
import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Monitoring;
import dev.synod.e2e.kubernetes.Monitoring.Alert;
import dev.synod.e2e.kubernetes.Nginx;
import dev.synod.e2e.kubernetes.OwnCluster;
import dev.synod.e2e.kubernetes.Page;
import dev.synod.e2e.kubernetes.PodView;
import dev.synod.e2e.kubernetes.ReadmeManifests;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import dev.synod.e2e.kubernetes.WebTraffic;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The manifests of the front page run on three nodes in one zone, while Prometheus watches. Each step begins
 * with a healthy installation, and repairs it at its end. No request may fail and no alert may fire, unless
 * the step says so.
 */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class RoutineScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    /** Pods start no faster for shortened rules. So while they change, the usual shortest wait counts. */
    private static final Duration TRANSIENT = Duration.ofMinutes(1);
    private static final String OPERATOR = "app.kubernetes.io/component=operator";
    private static final String MEMBER = "synod.dev/set=voter";
    private static final String AGENT = "synod.dev/agent-of";
    private static final String CLUSTER = "platform/shared";
    private static final String ELECTION = "web in platform";
    private static final String SERVER =
            "'%s', imagePullPolicy: Never, %s".formatted(Nginx.IMAGE, Nginx.CONTAINER);

    private final List<String> manifests = new Page(Terminal.TREE.resolve("README.md")).manifests();
    private final Map<String, WebTraffic> traffic = new TreeMap<>();
    /** The alerts that may fire in this step, and the Services that may fail. */
    private final Set<String> allowed = new HashSet<>();
    private AddedNodes nodes;
    private Monitoring monitoring;
    private SoftAssertions checks;
    private Instant stepBegan;

    @BeforeAll
    void install() throws IOException {
        nodes = new AddedNodes(client());
        monitoring = new Monitoring(stage(), terminal());
        shared().watchVoters(0); // the steps stop any number of voters
        nodes.add("sidecar", "operator", "nginx");
        type(withInput(INSTALL + " --values -", AddedNodes.PLACEMENT));
        type("kubectl create priorityclass production --value=1000");
        type("kubectl config set-context --current --namespace=platform");
        createNamespace();
        createCluster();
        // Any server needs these to lose no request behind an ordinary Service.
        apply(manifests.get(1).replace("resources:", """
                readinessProbe: {httpGet: {port: 8080}, periodSeconds: 2}, \
                lifecycle: {preStop: {sleep: {seconds: 5}}}, resources:"""));
        type("kubectl create pdb shop --selector=app=shop --min-available=1");
        type("kubectl expose deployment shop --port=80 --target-port=8080");
        apply(manifests.get(2));
        repair();
    }

    @AfterAll
    void removeTheNodes() throws IOException {
        nodes.close();
        type("kubectl delete priorityclass production --ignore-not-found");
        monitoring.close();
    }

    private void createNamespace() {
        type("kubectl create namespace platform");
        type(withInput("kubectl " + Nginx.CREATE, Nginx.configuration("""
                location / { return 200 "$hostname\\n"; } location /fail { return 500; }
                location /hang { limit_rate 1; return 200 %s; }""".formatted("x".repeat(1_000)))));
        type("kubectl wait --for=create serviceaccount/default --timeout=1m");
    }

    private void createCluster() {
        apply(new ReadmeManifests().clusterWithDefaultWait().replace("spec: {", "spec: {scheduling: {%s}, "
                .formatted(AddedNodes.PLACEMENT.strip().replace("\n", ", "))));
        type("kubectl wait --for=condition=Ready coordinationcluster/shared --timeout=4m");
    }

    private void apply(String manifest) {
        String more = AddedNodes.PLACEMENT + "priorityClassName: production\n" + Nginx.VOLUMES;
        type(withInput("kubectl apply -f -", manifest.replace("registry.example.com/server:1.0", SERVER)
                .replace("      containers:", more.indent(6) + "      containers:")));
    }

    @BeforeEach
    void beginStep() {
        checks = new SoftAssertions();
        allowed.clear();
        stepBegan = Instant.now();
        for (String service : List.of("shop", "web")) {
            String address = type("kubectl get -o jsonpath={.spec.clusterIP} service/" + service);
            // For two minutes, the source port of a failed connection would still lead to the deleted pod.
            assertThat(run("PATH=$PATH:/usr/sbin conntrack --delete --orig-dst " + address).err())
                    .contains("have been deleted"); // its status is 1 if there are none
            traffic.put(service, new WebTraffic(address, service.equals("web")));
        }
    }

    @AfterEach
    void judgeStep() throws IOException {
        checks.check(this::repair);
        traffic.forEach((service, clients) -> checks.check(() -> {
            int answers = clients.awaitAnswers();
            List<String> failures = clients.failures();
            figure("failed requests of " + service, failures.size() + " of " + (answers + failures.size()));
            if (!allowed.contains(service)) {
                checks.assertThat(failures.stream().limit(10)).as("failed requests of " + service).isEmpty();
            }
        }));
        for (WebTraffic clients : traffic.values()) {
            clients.close();
        }
        figure("alerts", monitoring.lasted(Monitoring.WAIT, stepBegan).toString());
        checks.assertThat(monitoring.lasted(TRANSIENT, stepBegan)).as("lasting alerts").isSubsetOf(allowed);
        checks.assertAll();
    }

    /** Undoes what a step has done, and waits until the job runs and the alerts have ended. */
    private void repair() {
        type("kubectl uncordon -l synod.e2e/added && kubectl delete deployments,jobs,pods -l step");
        scaleOperator(2);
        change("hibernate: null");
        // A change ends the pause of a ReplicaSet whose pods were refused.
        type("kubectl annotate replicasets --all --overwrite retry=$(date +%s)");
        await("all pods", () -> isReady(MEMBER, 3) && isReady(AGENT, 6));
        type("kubectl wait --for=condition=Ready coordinationcluster/shared --timeout=3m");
        awaitSuccess("timeout 60 kubectl synod job trigger report --wait");
        await("the end of all alerts",
                () -> monitoring.isSilent() || allowed.contains("SynodMajorityOnOneNode")
                        && monitoring.alerts().stream()
                                .allMatch(it -> it.name().equals("SynodMajorityOnOneNode")));
    }

    private void await(String what, Callable<Boolean> condition) {
        Waiting.until(what, PATIENCE, condition,
                () -> monitoring.alerts().stream().map(Alert::name).distinct().toList().toString());
    }

    private void awaitSuccess(String line) {
        Waiting.until("the success of " + line, PATIENCE, () -> run(line).status() == 0,
                () -> run(line).toString());
    }

    private void allow(String... alertsOrServices) {
        Collections.addAll(allowed, alertsOrServices);
    }

    private boolean fires(String alert, String object) {
        return monitoring.alerts().stream()
                .anyMatch(it -> it.fires() && it.name().equals(alert) && it.summary().contains(object));
    }

    /** Waits for an alert that names this object. */
    private void expect(String alert, String object) {
        allow(alert);
        checks.check(() -> await(alert + " for " + object, () -> fires(alert, object)));
    }

    /** Keeps the current state for as long as another alert would need. */
    private void expectNoOtherAlert() {
        Instant end = Instant.now().plus(Monitoring.WAIT).plusSeconds(10); // a new target, and a scrape
        await("the time for an alert", () -> Instant.now().isAfter(end));
        checkFiring();
    }

    private void checkFiring() {
        checks.assertThat(monitoring.alerts()).as("needless alerts")
                .noneMatch(alert -> alert.fires() && !allowed.contains(alert.name()));
    }

    private List<Pod> pods(String selector) {
        return Stream.of(PLATFORM, OPERATORS).flatMap(namespace -> client().pods().inNamespace(namespace)
                .withLabelSelector(selector).list().getItems().stream()).toList();
    }

    private List<String> uids(String... selectors) {
        return Stream.of(selectors).flatMap(selector -> pods(selector).stream())
                .filter(pod -> !pod.isMarkedForDeletion()).map(pod -> pod.getMetadata().getUid()).toList();
    }

    private boolean isReady(String selector, int count) {
        List<Pod> pods = pods(selector);
        return pods.size() == count
                && pods.stream().allMatch(pod -> PodView.isReady(pod) && !pod.isMarkedForDeletion());
    }

    private Pod leader() {
        await("one leader", () -> isReady("synod.dev/leader", 1));
        return pods("synod.dev/leader").getFirst();
    }

    private void scaleOperator(int replicas) {
        type("kubectl -n synod-system scale deployment/synod-operator --replicas=" + replicas);
        await(replicas + " operators", () -> isReady(OPERATOR, replicas));
    }

    private void change(String spec) {
        type("kubectl patch coordinationcluster shared --type=merge -p 'spec: {%s}'".formatted(spec));
    }

    private void stopMembers(String names) {
        type("kubectl cordon -l synod.e2e/added && kubectl delete pods " + names);
    }

    @Test
    @Order(1)
    void everythingIsRolledOut() {
        List<String> old = uids(OPERATOR, MEMBER, AGENT);
        type("kubectl -n synod-system rollout restart deployment/synod-operator");
        type("kubectl -n synod-system rollout status deployment/synod-operator --timeout=3m");
        change("sidecar: {logFormat: json}");
        type("kubectl rollout restart deployment/shop deployment/web");
        await("new pods", () -> Collections.disjoint(old, uids(OPERATOR, MEMBER, AGENT)));
        apply(manifests.get(3).replace("{name: publish}", "{name: publish, labels: {step: lock}}")
                .replace("registry.example.com/tools:1.0", Stage.sidecarImage())
                .replace("./publish.sh", "synodctl, kv, put, published, \"yes\""));
        type("kubectl wait --for=condition=Complete job/publish --timeout=3m");
    }

    @Test
    @Order(2)
    void applicationsPreemptOtherPodsButNotSynod() {
        List<String> synod = uids(OPERATOR, MEMBER);
        for (String node : AddedNodes.ALL) {
            long free = millis(client().nodes().withName(node).require().getStatus().getAllocatable())
                    - client().pods().inAnyNamespace().withField("spec.nodeName", node).list().getItems()
                            .stream()
                            .flatMap(pod -> Stream.concat(pod.getSpec().getContainers().stream(),
                                    pod.getSpec().getInitContainers().stream()))
                            .mapToLong(container -> millis(container.getResources().getRequests())).sum();
            occupy(node, "batch", "", free, true);
            occupy(node, "large", "production", free, true);
            occupy(node, "more", "production", 50, false);
        }
        expectNoOtherAlert();
        assertThat(pods("step=batch")).as("pods without a priority").isEmpty();
        assertThat(uids(OPERATOR, MEMBER)).isEqualTo(synod);
    }

    private static long millis(Map<String, Quantity> resources) {
        return resources.getOrDefault("cpu", new Quantity("0")).getNumericalAmount().movePointRight(3)
                .longValue();
    }

    private void occupy(String node, String name, String priority, long millis, boolean fits) {
        apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: %2$s-%1$s, labels: {step: %2$s}}
                spec:
                  nodeSelector: {kubernetes.io/hostname: %1$s}
                  tolerations: [{operator: Exists}]
                  priorityClassName: "%3$s"
                  terminationGracePeriodSeconds: 0
                  containers:
                    - {name: app, image: '%4$s', command: [sleep, "600"], resources: {requests: {cpu: %5$dm}}}
                """.formatted(node, name, priority, Nginx.IMAGE, millis));
        type("kubectl wait --for=condition=PodScheduled=%b --timeout=1m pod/%s-%s".formatted(fits, name,
                node));
    }

    /** The leader is on each node when that is drained, if possible, and on the first also the operator. */
    @Test
    @Order(3)
    void eachNodeIsDrained() {
        allow("SynodVoterMissing"); // its volume keeps a voter on the drained node
        Set<String> left = new HashSet<>(AddedNodes.ALL);
        moveActiveOperatorTo(leader().getSpec().getNodeName());
        while (!left.isEmpty()) {
            String ofLeader = leader().getSpec().getNodeName();
            String node = left.contains(ofLeader) ? ofLeader : left.iterator().next();
            left.remove(node);
            figure(node + " has the leader, the active operator",
                    node.equals(ofLeader) + ", " + node.equals(activeOperator().getSpec().getNodeName()));
            type("kubectl drain --delete-emptydir-data --timeout=4m " + node); // nginx has such a volume
            repair();
        }
    }

    private Pod activeOperator() {
        String holder =
                client().leases().inNamespace(OPERATORS).withName("synod-operator").require().getSpec()
                        .getHolderIdentity();
        return client().pods().inNamespace(OPERATORS).withName(holder).require();
    }

    private void moveActiveOperatorTo(String node) {
        if (!node.equals(activeOperator().getSpec().getNodeName())) {
            scaleOperator(0);
            type("kubectl cordon -l synod.e2e/added,kubernetes.io/hostname!=" + node);
            scaleOperator(1);
            await("an active operator", () -> node.equals(activeOperator().getSpec().getNodeName()));
            repair();
        }
    }

    @Test
    @Order(4)
    void jobsFailOrHangAndPodsAreRefused() {
        String billing = manifests.get(1).replace("{name: shop}", "{name: shop, labels: {step: jobs}}")
                .replace("shop", "billing").replace("replicas: 3", "replicas: 1")
                // A pod that is deleted waits for its runs, and two of these never end.
                .replaceFirst("terminationGracePeriodSeconds: .*", "terminationGracePeriodSeconds: 30")
                .replaceFirst("report schedule.*", """
                        |
                        weekly schedule=@yearly port=8080 path=/fail
                        daily schedule=@yearly port=8080 path=/fail
                        slow schedule=@yearly port=8080 path=/hang signal=none time-limit=2s
                        stopped schedule=@yearly port=8080 path=/hang signal=none
                        """.indent(10));
        apply(billing.replace("inject: shared", "inject: mistake"));
        expect("SynodPodsRefused", "platform/billing");
        apply(billing);
        List<String> jobs = List.of("stopped", "slow", "weekly", "daily");
        try {
            jobs.forEach(job -> awaitSuccess("kubectl synod job trigger " + job));
            awaitSuccess("kubectl synod job show stopped | grep running");
            type("kubectl synod job stop stopped");
            expect("SynodJobFailed", "/weekly");
            expect("SynodJobFailed", "/daily");
            expect("SynodJobOverdue", "/slow");
            expect("SynodJobNotStopping", "/stopped");
            checkFiring();
        } finally {
            type("kubectl delete deployment billing --cascade=foreground --timeout=2m");
            jobs.forEach(job -> awaitSuccess("kubectl exec shared-0 -c synod -- synodctl job delete " + job));
        }
    }

    @Test
    @Order(5)
    void aMinorityIsDown() {
        stopMembers("shared-0");
        expect("SynodVoterMissing", CLUSTER);
        checkFiring();
    }

    @Test
    @Order(6)
    void theQuorumIsDownAndThenAllOfSynod() {
        allow("web", "SynodVoterMissing", "SynodMemberNotReady", "SynodClusterStalled");
        stopMembers("shared-0 shared-1");
        expect("SynodNoLeader", CLUSTER);
        expect("SynodAgentNotConnected", "platform/shop-");
        expect("SynodServiceWithoutLeader", ELECTION);
        allow("SynodRouteFailing");
        checkFiring();

        scaleOperator(0);
        stopMembers("shared-2");
        expect("SynodNoOperator", OPERATORS);
        expect("SynodNoMember", CLUSTER);
        checkFiring();
    }

    @Test
    @Order(7)
    void noOperatorRunsAndThenTheLeaderIsDeleted() {
        scaleOperator(0);
        allow("SynodWebhookUnreachable");
        await("an alert for the webhook", () -> {
            assertThat(run("kubectl run new --image=none --labels=synod.dev/inject=shared,step=new").err())
                    .contains("failed calling webhook");
            return fires("SynodWebhookUnreachable", "inject.synod.dev");
        });
        expect("SynodNoOperator", OPERATORS);
        checkFiring();
        traffic.forEach((service, clients) -> checks.assertThat(clients.failures()).as(service).isEmpty());

        allow("web");
        type("kubectl delete pod -l synod.dev/leader");
        expect("SynodServiceWithoutLeader", ELECTION);
        checkFiring();
    }

    @Test
    @Order(8)
    void theAgentOfTheLeaderKeepsCrashing() {
        allow("web", "SynodAgentDown");
        String pod = leader().getMetadata().getName();
        await("an alert for " + pod, () -> {
            process(pod, ClusterUnderTest.SIDECAR).ifPresent(ProcessHandle::destroyForcibly);
            return fires("SynodAgentDown", pod);
        });
        traffic.values().forEach(WebTraffic::awaitAnswers);
        await("only that alert", () -> monitoring.alerts().size() <= 1);
    }

    /** The next step must not need a handover, because endpoints may be stale for another minute. */
    @Test
    @Order(9)
    void theApiServerIsDown() {
        OwnCluster.stop("kube-apiserver");
        try {
            expect("SynodNoOperator", OPERATORS);
            checkFiring();
        } finally {
            OwnCluster.up();
        }
    }

    @Test
    @Order(10)
    void theClusterHibernates() {
        allow("web");
        change("hibernate: true");
        await("the end of the members", () -> pods(MEMBER).isEmpty());
        expectNoOtherAlert();
    }

    @Test
    @Order(11)
    void theClusterIsDeletedAndItsNamespaceIsRestoredInVelerosOrder() {
        List<String> early = List.of(saved("pods -l app"), saved("replicasets"),
                saved("services -l '!synod.dev/cluster'"));
        String late = saved("deployments");
        allow("web", "SynodAgentNotConnected", "SynodRouteFailing");
        List.of("shared-0", "shared-1", "shared-2").forEach(shared()::announceReplacement);
        type("kubectl delete coordinationcluster shared");
        expect("SynodPodUnserved", "ClusterMissing");
        expect("SynodServiceWithoutLeader", ELECTION);
        checkFiring();
        checks.assertThat(traffic.get("shop")).matches(shop -> shop.failures().isEmpty(),
                "shop still serves");

        allow("shop");
        // A namespace that still has pods may wait for half of their grace period.
        type("kubectl delete deployments --all --cascade=foreground --timeout=3m");
        type("kubectl delete namespace platform --timeout=5m");
        checks.check(() -> await("no alert for what was deleted on purpose", monitoring::isSilent));

        createNamespace();
        early.forEach(objects -> checks.check(() -> type(withInput("kubectl create -f -", objects))));
        List<String> restored = uids(AGENT);
        type(withInput("kubectl create -f -", late));
        createCluster();
        repair();
        assertThat(uids(AGENT)).as("the restored pods").isEqualTo(restored);
    }

    /** Objects as Velero restores them. Services keep their addresses here, for the clients. */
    private String saved(String objects) {
        JsonNode list = Serialization.unmarshal(type("kubectl get -o json " + objects), JsonNode.class);
        for (JsonNode object : list.path("items")) {
            ((ObjectNode) object).remove("status");
            object.withObject("/metadata").retain("name", "labels", "annotations");
            object.withObject("/spec").remove(List.of("nodeName", "priority"));
        }
        return list + "\n";
    }

    /** This comes last, because only two nodes remain. */
    @Test
    @Order(12)
    void aNodeIsGoneForGood() {
        allow("web", "shop", "SynodMemberDown", "SynodAgentDown", "SynodClusterStalled");
        change("storage: {replaceLostAfter: 1m}");
        String node = leader().getSpec().getNodeName();
        String voter = pods(MEMBER).stream().filter(pod -> node.equals(pod.getSpec().getNodeName())).findAny()
                .orElseThrow().getMetadata().getName();
        Map<String, String> members = shared().memberIds();
        shared().announceReplacement(voter);
        nodes.lose(node);
        type("kubectl delete node " + node);
        expect("SynodVoterMissing", CLUSTER);
        awaitSuccess("kubectl events | grep NodeGone");
        expect("SynodMajorityOnOneNode", CLUSTER);
        repair();
        assertThat(shared().memberIds().get(voter)).isNotNull().isNotEqualTo(members.get(voter));
    }
}
