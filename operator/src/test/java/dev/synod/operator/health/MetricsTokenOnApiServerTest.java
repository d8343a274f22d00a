package dev.synod.operator.health;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.crd.ApiServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.util.Base64;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("apiserver")
final class MetricsTokenOnApiServerTest {
    @RegisterExtension static final ApiServer api = new ApiServer();

    private static final String SECRET = "{apiVersion: v1, kind: Secret, metadata: {name: metrics}}";

    private final String namespace = "token-" + UUID.randomUUID().toString().substring(0, 8);
    private final KubernetesClient client = new KubernetesClientBuilder().build();
    private final MetricsToken active = new MetricsToken(client, namespace, "metrics", () -> true);
    private final MetricsToken standby = new MetricsToken(client, namespace, "metrics", () -> false);

    @BeforeEach
    void start() {
        api.kubectlSucceeds("", "create", "namespace", namespace);
        apply(SECRET);
    }

    @AfterEach
    void stop() {
        client.close();
    }

    private void apply(String object) {
        api.kubectlSucceeds("---\n" + object, "-n", namespace, "apply", "-f", "-");
    }

    private String stored() {
        return new String(Base64.getDecoder().decode(client.secrets().inNamespace(namespace)
                .withName("metrics").require().getData().getOrDefault("token", "")), UTF_8);
    }

    @Test
    void theActiveOperatorCreatesATokenThatOutlastsAnUpgradeAndThatTheOthersAccept() {
        standby.turn();
        assertThat(stored()).isEmpty();
        assertThat(standby.accepts("")).isFalse();

        active.turn();
        String token = stored();
        apply(SECRET.replace("metrics}", "metrics, labels: {version: next}}"));
        active.turn();
        standby.turn();

        assertThat(stored()).hasSize(64).isEqualTo(token);
        assertThat(active.accepts(token) && standby.accepts(token)).isTrue();
        assertThat(active.accepts(token + "0")).isFalse();
    }

    @Test
    void aRemovedTokenIsReplacedAndThePodMonitorChanges() {
        apply("""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: {name: podmonitors.monitoring.coreos.com}
                spec:
                  group: monitoring.coreos.com
                  names: {kind: PodMonitor, plural: podmonitors}
                  scope: Namespaced
                  versions:
                    - name: v1
                      served: true
                      storage: true
                      schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
                """);
        api.awaitDefinition("crd/podmonitors.monitoring.coreos.com");
        apply("{apiVersion: monitoring.coreos.com/v1, kind: PodMonitor, metadata: {name: metrics}}");
        active.turn();
        String first = stored();
        String announced = announced();

        api.kubectlSucceeds("", "-n", namespace, "patch", "secret", "metrics", "-p", "{\"data\": null}");
        active.turn();

        assertThat(active.accepts(first)).isFalse();
        assertThat(active.accepts(stored())).isTrue();
        assertThat(announced).isNotEmpty().isNotEqualTo(announced());
    }

    private String announced() {
        return api.kubectlSucceeds("", "-n", namespace, "get", "podmonitor", "metrics", "-o",
                "jsonpath={.metadata.annotations.synod\\.dev/token-version}");
    }
}
