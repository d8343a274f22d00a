package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Nginx;
import dev.synod.e2e.kubernetes.ReadmeManifests;
import dev.synod.e2e.kubernetes.Scenario;
import dev.synod.e2e.kubernetes.Stage;
import dev.synod.e2e.kubernetes.Waiting;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The examples of the README keep their workers through good and bad rollouts, copies and isolations. */
@Tag(Scenario.LONG)
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class StandingScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String KUBECTL = "kubectl -n " + PLATFORM + " ";
    private static final String SHOW = KUBECTL + "exec shared-0 -c synod -- synodctl group show orders";
    private static final List<String> DEPLOYMENTS = List.of("shop", "web", "orders");

    private final ReadmeManifests readme = new ReadmeManifests();

    @BeforeAll
    void install() {
        type(INSTALL + " && kubectl create namespace " + PLATFORM);
        type(withInput(KUBECTL + Nginx.CREATE, ReadmeManifests.SERVER));
        apply(readme.cluster());
        type(KUBECTL + "wait --for=condition=Ready coordinationcluster/shared --timeout=5m");
        List.of(readme.shop(), readme.web(), readme.orders()).forEach(this::apply);
        awaitRollouts();
    }

    /** With their own requests, the pods of three stopped rollouts and a Job do not fit on two cores. */
    private void apply(String manifest) {
        type(withInput(KUBECTL + "apply -f -", manifest.replace("cpu: 100m", "cpu: 50m")));
    }

    private void awaitRollouts() {
        DEPLOYMENTS.forEach(name -> type(KUBECTL + "rollout status --timeout=5m deployment/" + name));
    }

    private void awaitSuccess(String line) {
        Waiting.until("the success of " + line, PATIENCE, () -> run(line).status() == 0,
                () -> run(line) + "\n" + run(SHOW));
    }

    private void patchApplication(String deployment, String fields) {
        type(KUBECTL
                + """
                                patch deployment %s -p '{"spec": {"template": {"spec": \
                        {"containers": [{"name": "app", %s}]}}}}'"""
                        .formatted(deployment, fields));
    }

    /** The job runs, the leader answers, the Job gets its lock, and all shards run. Returns the runs. */
    private String allHaveWorkers() {
        type("kubectl synod job trigger report --wait -n " + PLATFORM);
        awaitSuccess(KUBECTL + "get --raw /api/v1/namespaces/platform/services/web:80/proxy/");
        type(KUBECTL + "delete job publish --ignore-not-found");
        apply(readme.publish());
        type(KUBECTL + "wait --for=condition=Complete job/publish --timeout=5m");
        awaitSuccess(SHOW + " | grep -E '^state +(ok|1 replica takes fewer shards)$'");
        return type("kubectl synod job show report -n " + PLATFORM);
    }

    /** Waits for the one pod of a Deployment that runs, and that the operator reports as not ready. */
    private String unreadyPod(String deployment) {
        String line = KUBECTL + """
                get pods -l app=%s --field-selector=status.phase=Running -o jsonpath=\
                '{.items[?(@.metadata.annotations.synod\\.dev/not-ready=="true")].metadata.name}' \
                | grep -x '[a-z0-9-]\\+'""".formatted(deployment);
        awaitSuccess(line);
        return type(line).strip();
    }

    @Test
    @Order(1)
    void aGoodRolloutLeavesNoWorkWithoutAWorker() {
        DEPLOYMENTS.forEach(name -> type(KUBECTL + "rollout restart deployment/" + name));
        awaitRollouts();

        assertThat(allHaveWorkers()).containsPattern("succeeded +shop-");
    }

    @Test
    @Order(2)
    void podsThatNeverGetReadyTakeNoWorkAndTheirRolloutCanBeUndone() {
        DEPLOYMENTS.forEach(name -> patchApplication(name,
                "\"readinessProbe\": {\"httpGet\": null, \"tcpSocket\": {\"port\": 9}}"));
        String shop = unreadyPod("shop");
        String web = unreadyPod("web");
        String orders = unreadyPod("orders");
        awaitSuccess(SHOW + " | grep '^%s: its pod is not ready'".formatted(orders));
        for (int run = 0; run < 5; run++) {
            type("kubectl synod job trigger report --wait -n " + PLATFORM);
        }

        // On a slow machine, the minute after which each gets one run or shard on trial may have passed.
        assertThat(allHaveWorkers().lines().filter(line -> line.contains("succeeded") && line.contains(shop)))
                .hasSizeLessThanOrEqualTo(1);
        assertThat(type(SHOW)).containsPattern(orders + " +\\w+ +[01] ");
        assertThat(type(KUBECTL + "get pods -l synod.dev/leader=true -o name")).doesNotContain(web);

        DEPLOYMENTS.forEach(name -> type(KUBECTL + "rollout undo deployment/" + name));
        awaitRollouts();
        assertThat(allHaveWorkers()).containsPattern("succeeded +shop-");
    }

    @Test
    @Order(3)
    void aVersionWhoseWorkFailsStopsItsRollout() {
        patchApplication("orders", "\"args\": [\"synodctl\", \"kv\", \"get\", \"no-such-key\"]");
        String broken = unreadyPod("orders");

        awaitSuccess(KUBECTL + "logs %s -c synod | grep 'healthz/work.*its work fails'".formatted(broken));
        awaitSuccess(SHOW + " | grep -E '^%s +settled +0 '".formatted(broken));
        assertThat(type(KUBECTL + "get deployment orders -o jsonpath={.status.readyReplicas}"))
                .isEqualTo("2");

        type(KUBECTL + "rollout undo deployment/orders");
        awaitRollouts();
        awaitSuccess(SHOW + " | grep -E '^state +ok$'");
    }

    @Test
    @Order(4)
    void isolatedPodsHandTheirWorkToThoseThatRemain() {
        String first = " -o jsonpath={.items[0].metadata.name}";
        String web = type(KUBECTL + "get pods -l app=web,synod.dev/leader=true" + first);
        String shop = type(KUBECTL + "get pods -l app=shop" + first);
        String orders = type(KUBECTL + "get pods -l app=orders" + first);
        List<String> isolated = List.of(web, shop, orders);

        type(KUBECTL + "label pod %s app-".formatted(String.join(" ", isolated)));

        isolated.forEach(
                pod -> awaitSuccess(KUBECTL + "events --for pod/%s | grep LeftWorkload".formatted(pod)));
        isolated.forEach(
                pod -> awaitSuccess(KUBECTL + "logs %s -c synod | grep 'left its workload'".formatted(pod)));
        awaitSuccess(SHOW + " | grep -E '^%s +leaving +0 '".formatted(orders));
        awaitRollouts();
        assertThat(allHaveWorkers().lines().filter(line -> line.contains("succeeded")).findFirst())
                .hasValueSatisfying(newest -> assertThat(newest).doesNotContain(shop));
        assertThat(type(KUBECTL + "get --raw /api/v1/namespaces/platform/services/web:80/proxy/"))
                .startsWith("web-").doesNotContain(web);

        type(KUBECTL + "scale deployment/orders --replicas=0");
        awaitSuccess(SHOW + " | grep -E '^no-capacity +0-3 '");
        assertThat(type(KUBECTL + "events --for pod/" + orders)).doesNotContain("TakesWork");

        type(KUBECTL + "scale deployment/orders --replicas=2");
        type(KUBECTL + "delete pod " + String.join(" ", isolated));
        awaitRollouts();
    }

    @Test
    @Order(5)
    void aDebugCopyGetsShardsOnlyWithTheLabelOfItsOriginal() {
        String original = type(KUBECTL + "get pods -l app=orders -o jsonpath={.items[0].metadata.name}");
        type(KUBECTL + """
                debug %s --copy-to=copy --profile=restricted -c debug --image=%s --image-pull-policy=Never \
                -- synodctl kv watch nothing""".formatted(original, Stage.sidecarImage()));
        awaitSuccess(SHOW + " | grep '^copy: its pod is a copy'");
        type(KUBECTL + "scale deployment/orders --replicas=0");
        awaitSuccess(SHOW + " | grep -E '^no-capacity +0-3 '");
        assertThat(type(KUBECTL + "logs copy -c app")).contains("synod.dev/agent-of")
                .doesNotContain("starts,");

        type(KUBECTL + "label pod copy synod.dev/agent-of=shared");

        awaitSuccess(SHOW + " | grep -E '^copy +\\w+ +4 '");
        type(KUBECTL + "delete pod copy");
    }
}
