package dev.synod.e2e.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.e2e.kubernetes.InstalledScenario;
import dev.synod.e2e.kubernetes.Nginx;
import dev.synod.e2e.kubernetes.ReadmeManifests;
import dev.synod.e2e.kubernetes.Waiting;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Applies the manifests of the README. */
@EnabledIfSystemProperty(named = "synod.e2e.own", matches = "true")
final class ReadmeScenario extends InstalledScenario {
    private static final Duration PATIENCE = Duration.ofMinutes(4);
    private static final String KUBECTL = "kubectl -n " + PLATFORM + " ";

    private final ReadmeManifests readme = new ReadmeManifests();

    @BeforeAll
    void install() {
        type(INSTALL + " && kubectl create namespace " + PLATFORM);
        type(withInput(KUBECTL + Nginx.CREATE, ReadmeManifests.SERVER));
        apply(readme.cluster());
        type(KUBECTL + "wait --for=condition=Ready coordinationcluster/shared --timeout=5m");
    }

    private void apply(String manifest) {
        type(withInput(KUBECTL + "apply -f -", manifest));
    }

    private void awaitSuccess(String line) {
        Waiting.until("the success of " + line, PATIENCE, () -> run(line).status() == 0,
                () -> run(line).toString());
    }

    @Test
    void theJobRunsWhenItIsTriggered() {
        apply(readme.shop());
        awaitSuccess("kubectl synod job show report -n " + PLATFORM);

        type("kubectl synod job trigger report --wait -n " + PLATFORM);

        assertThat(type("kubectl synod job show report -n " + PLATFORM)).containsPattern("succeeded +shop-");
    }

    @Test
    void theServiceReachesTheLeader() {
        apply(readme.web());
        type(KUBECTL + "rollout status deployment/web --timeout=5m");
        String request = KUBECTL + "get --raw /api/v1/namespaces/platform/services/web:80/proxy/";
        awaitSuccess(request);

        assertThat(type(KUBECTL + "get pods -l synod.dev/leader=true -o name").strip())
                .isEqualTo("pod/" + type(request).strip());
    }

    @Test
    void bothPodsOfTheJobGetTheLock() {
        apply(readme.publish());
        type(KUBECTL + "wait --for=condition=Complete job/publish --timeout=5m");

        assertThat(type(KUBECTL + "exec shared-0 -c synod -- synodctl kv get published")).contains("yes");
    }

    @Test
    void eachReplicaOfTheGroupRunsHalfOfTheShards() {
        apply(readme.orders());
        type(KUBECTL + "rollout status deployment/orders --timeout=5m");
        String synodctl = KUBECTL + "exec shared-0 -c synod -- synodctl ";
        String logs = KUBECTL + "logs -l app=orders -c app --tail=-1 --prefix";

        // Each process prints the keys that are written after its start.
        Waiting.until("four processes to print a key", PATIENCE, () -> {
            String key = "orders/" + UUID.randomUUID();
            type(synodctl + "kv put " + key + " new");
            return type(logs).lines().filter(line -> line.contains(key)).count() == 4;
        }, () -> run(logs).out());

        awaitSuccess(synodctl + "group list | grep -E 'orders +2 +4 +2 +ok'");
    }
}
