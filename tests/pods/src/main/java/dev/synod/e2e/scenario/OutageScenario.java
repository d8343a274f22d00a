package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.ClusterUnderTest;
import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Page;
import dev.synod.e2e.kubernetes.ReadmeManifests;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Terminal;
import dev.synod.e2e.kubernetes.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * The servers of the README lose no request of the clients of {@code tests/servers} while pods are replaced
 * and parts of Synod fail. At the end, the commands of {@code docs/operate/outages.md} take Synod out.
 */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class OutageScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String IMAGE = "'synod.e2e/outside:1', imagePullPolicy: Never";
    private static final String SERVER =
            IMAGE + """
                    , command: [outside, serve, ':8080', '1'], readinessProbe: {httpGet: {port: 8080}, \
                    periodSeconds: 2}, livenessProbe: {httpGet: {port: 8080}, periodSeconds: 2, \
                    timeoutSeconds: 2}""";
    private static final String OPERATOR =
            "kubectl -n synod-system scale deployment/synod-operator --replicas=";
    private static final String HIBERNATE = """
            kubectl patch coordinationcluster shared --type=merge -p '{"spec": {"hibernate": true}}'""";

    @BeforeAll
    void install() {
        List<String> manifests = new Page(Terminal.TREE.resolve("README.md")).manifests();
        type(INSTALL + " && kubectl create namespace platform");
        type("kubectl config set-context --current --namespace=platform");
        apply(new ReadmeManifests().clusterWithDefaultWait());
        type("kubectl wait --for=condition=Ready coordinationcluster/shared --timeout=5m");
        type("kubectl create secret generic jobs --from-literal=token=" + UUID.randomUUID());
        apply(manifests.get(1).replace("/jobs/report", "/?ms=40000 header=Token:${secret:jobs/token}")
                .replace("resources:", "lifecycle: {preStop: {sleep: {seconds: 5}}}, resources:"));
        apply(manifests.get(2));
        type("kubectl expose deployment shop --port=80 --target-port=8080");
        type("kubectl rollout status deployment/shop deployment/web --timeout=5m");
        awaitSuccess("kubectl get --raw /api/v1/namespaces/platform/services/web:80/proxy/");
    }

    private void apply(String manifest) {
        type(withInput("kubectl apply -f -", manifest.replace("registry.example.com/server:1.0", SERVER)));
    }

    private void awaitSuccess(String line) {
        Waiting.until("the success of " + line, PATIENCE, () -> run(line).status() == 0,
                () -> run(line + "; kubectl get pods; kubectl events | tail -n 30").toString());
    }

    private List<String> pods(String selector) {
        return client().pods().inNamespace(PLATFORM).withLabelSelector(selector).list().getItems().stream()
                .filter(pod -> !pod.isMarkedForDeletion()).map(pod -> pod.getMetadata().getName()).toList();
    }

    private String leader() {
        awaitSuccess("[ $(kubectl get pods -l synod.dev/leader -o name | wc -l) = 1 ]");
        return pods("synod.dev/leader").getFirst();
    }

    private void rollOut(String name) {
        String old = String.join(" ", pods("app=" + name));
        type("kubectl rollout restart deployment/%s && kubectl rollout status deployment/%1$s --timeout=4m"
                .formatted(name));
        type("kubectl wait --for=delete --timeout=3m pod " + old);
    }

    /** Kills a container, and returns when it has restarted and its pod is ready. */
    private void restart(String pod, String container) {
        ProcessHandle process = process(pod, container).orElseThrow();
        process.destroyForcibly();
        Waiting.until("a restart in " + pod, PATIENCE,
                () -> !process.isAlive() && process(pod, container).isPresent(),
                () -> type("kubectl describe pod " + pod));
        type("kubectl wait --for=condition=Ready --timeout=3m pod " + pod);
    }

    private void assertNoRequestFails(String service, String clients, Runnable faults) throws Exception {
        Path servers = Terminal.TREE.resolve("tests/servers");
        List<String> command =
                new ArrayList<>(List.of("python3", "-B", servers.resolve("traffic.py").toString(),
                        stage().traces().toString(),
                        type("kubectl get -o jsonpath={.spec.clusterIP}:80 service/" + service)));
        command.addAll(List.of(clients.split(" ", -1)));
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("SYNOD_JDK", System.getProperty("java.home"));
        Process traffic = builder.start();
        try (var _ = traffic.getOutputStream()) {
            assertThat(traffic.inputReader().readLine()).isEqualTo("ready");
            faults.run();
        }
        String result = traffic.inputReader().lines().collect(Collectors.joining(", "));
        figure("requests", result);
        assertThat(traffic.waitFor()).as(result).isZero();
    }

    @Test
    @Order(1)
    void poolsAndGrpcLoseNoRequestInARolloutOfTheLeader() throws Exception {
        assertNoRequestFails("web",
                "node-http node-fetch go-http java-http python-http node-grpc go-grpc java-grpc python-grpc",
                () -> rollOut("web"));
    }

    @Test
    @Order(2)
    void anEvictionOnABusyNodeLosesNoRequest() throws Exception {
        type("kubectl scale deployment/shop --replicas=1 && " + OPERATOR + 1); // makes room on two processors
        apply("""
                apiVersion: v1
                kind: Pod
                metadata: {name: neighbour}
                spec:
                  activeDeadlineSeconds: 300
                  terminationGracePeriodSeconds: 1
                  containers:
                    - {name: busy, image: %s, resources: {requests: {cpu: 800m}},
                       command: [dash, -c, '%s wait']}
                """
                .formatted(IMAGE,
                        "while :; do :; done & ".repeat(Runtime.getRuntime().availableProcessors())));
        try {
            type("kubectl wait --for=condition=Ready pod/neighbour --timeout=2m");
            assertNoRequestFails("web", "go-visitors go-http", () -> {
                String leader = leader();
                assertThat(client().pods().inNamespace(PLATFORM).withName(leader).evict()).isTrue();
                type("kubectl wait --for=delete --timeout=3m pod " + leader);
            });
            long began = System.nanoTime();
            restart(pods("app=shop").getFirst(), ClusterUnderTest.SIDECAR);
            figure("restart of an agent", Duration.ofNanos(System.nanoTime() - began));
        } finally {
            type("kubectl delete pod neighbour && kubectl scale deployment/shop --replicas=3");
        }
    }

    @Test
    @Order(3)
    void aHungLeaderHandsOverBeforeTheKubeletHasKilledIt() {
        type("kubectl rollout status deployment/web --timeout=4m");
        String leader = leader();
        ProcessHandle server = process(leader, ClusterUnderTest.APP).orElseThrow();

        type("kill -STOP " + server.pid());

        awaitSuccess(
                "kubectl get pod %s -o jsonpath={.metadata.annotations} | grep not-ready".formatted(leader));
        awaitSuccess("kubectl get pods -l synod.dev/leader -o name | grep -v " + leader);
        assertThat(server.isAlive()).isTrue();
    }

    @Test
    @Order(4)
    void aRunAndTheWaitForItSurviveARollout() throws Exception {
        assertNoRequestFails("shop", "go-visitors", () -> {
            var wait = CompletableFuture.supplyAsync(
                    () -> type(
                            "kubectl synod job trigger report --wait --pod " + pods("app=shop").getFirst()),
                    Thread::startVirtualThread); // the client of the API server needs the common pool
            awaitSuccess("kubectl synod job show report | grep running");
            rollOut("shop");
            assertThat(wait.join()).contains("succeeded");
        });
    }

    @Test
    @Order(5)
    void aServerWithAJobLosesNoRequestWhileMembersAgentsAndOperatorFail() throws Exception {
        assertNoRequestFails("shop", "go-visitors", () -> {
            List.of("shared-0", "shared-1", "shared-2").forEach(shared()::announceDeletion);
            type(HIBERNATE);
            type("kubectl wait --for=delete --timeout=3m pod shared-0 shared-1 shared-2");
            rollOut("shop");
            type(OPERATOR + 0);
            pods("app=shop").forEach(pod -> restart(pod, ClusterUnderTest.SIDECAR));
            restart(pods("app=web").getFirst(), ClusterUnderTest.SIDECAR);
            type(OPERATOR + 1);
        });
    }

    @Test
    @Order(6)
    void podsWithoutTheirClusterOrAgentAreReportedAndSynodCanBeTakenOut() {
        type("kubectl delete coordinationcluster shared --cascade=foreground");
        restart(pods("app=shop").getFirst(), ClusterUnderTest.APP);
        type("kubectl run plain --image=synod.e2e/outside:1 --image-pull-policy=Never -- outside serve :0 1");
        type("kubectl label pod plain synod.dev/inject=shared");
        awaitSuccess("kubectl events --for pod/plain | grep AgentMissing");
        awaitSuccess("kubectl events | grep 'ClusterMissing.*shop-'");
        assertThat(type("""
                curl -sS --noproxy '*' -H "Authorization: Bearer $(kubectl -n synod-system get secret \
                synod-operator-metrics -o jsonpath={.data.token} | base64 -d)" \
                http://$(kubectl -n synod-system get pods \
                -o jsonpath={.items[0].status.podIP}):8080/metrics/applications"""))
                .contains("coordination_pods_unserved{pod_namespace=\"platform\",reason=\"AgentMissing\"} 1");
        type(OPERATOR + "0 && kubectl -n synod-system wait --for=delete --timeout=2m pods --all");

        var page = new Page(Terminal.TREE.resolve("docs/operate/outages.md"));
        page.commandsAfter("A server with jobs").forEach(this::type);
        page.commandsAfter("The leader's Service also").forEach(this::type);

        assertThat(pods("synod.dev/agent-of")).isEmpty();
        for (String service : List.of("shop", "web")) {
            awaitSuccess(
                    "kubectl get --raw /api/v1/namespaces/platform/services/%s:80/proxy/".formatted(service));
        }
    }
}
