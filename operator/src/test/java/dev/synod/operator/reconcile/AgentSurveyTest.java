package dev.synod.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.synod.crd.CoordinationBinding;
import dev.synod.operator.act.ScriptedApi;
import dev.synod.operator.api.Watched;
import dev.synod.operator.sources.Sources;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AgentSurveyTest {
    @Test
    void onlyTheActiveOperatorReportsTheClusterOfABinding() {
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        try (var api = new ScriptedApi()) {
            api.has("/api/v1/namespaces/shop/pods/web", Serialization.unmarshal("""
                    metadata: {name: web, namespace: shop, uid: u, labels: {synod.dev/agent-of: team}}
                    spec: {}
                    """, Pod.class));
            api.has("/apis/synod.dev/v1alpha1/namespaces/shop/coordinationbindings/team",
                    Serialization.unmarshal("""
                            metadata: {name: team, namespace: shop}
                            spec: {cluster: {namespace: platform, name: shared}}
                            """, CoordinationBinding.class));
            var events = new Events(api.client, InstantSource.system(), "operator");
            var scope = new Watched.Scope(api.client, Set.of("shop"), registry);
            try (var sources = new Sources(scope);
                    var survey = new AgentSurvey(scope, sources, events, pod -> {})) {
                sources.start();
                await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                    survey.report(true);
                    assertThat(registry.scrape()).contains("""
                            coordinationbinding_cluster{cluster_namespace="platform",pod_namespace="shop",\
                            synod_dev_agent_of="team",synod_dev_cluster="shared"} 1.0""");
                });
                survey.report(false);
                assertThat(registry.scrape()).doesNotContain("platform");
            }
        }
    }
}
