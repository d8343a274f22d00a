package dev.synod.charts;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;

/** The chart delivers the rules and the dashboard as they are tested in their files. */
@WithHelm
final class MonitoringTest {
    private static JsonNode tree(Object object) {
        return Serialization.unmarshal(Serialization.asJson(object), JsonNode.class);
    }

    private static JsonNode rules(String values) {
        return tree(Chart.rendered("--set", values).ofKind("PrometheusRule").getFirst()).path("spec");
    }

    @Test
    void rulesAndDashboardAreCreatedOnlyOnRequest() {
        Rendered rendered = Chart.rendered();
        assertThat(rendered.ofKind("PrometheusRule")).isEmpty();
        assertThat(rendered.all(ConfigMap.class)).isEmpty();
    }

    @Test
    void theRulesAreThoseOfTheFileWithLinksToTheDocsOfTheUser() {
        assertThat(rules("prometheusRule.enabled=true"))
                .isEqualTo(Serialization.unmarshal(Chart.text("charts/synod/files/alerts.yaml"),
                        JsonNode.class));
        assertThat(rules("prometheusRule.enabled=true,prometheusRule.docsUrl=https://example.com/synod/")
                .findValuesAsText("runbook_url")).isNotEmpty()
                .allMatch(url -> url.startsWith("https://example.com/synod/operate/alerts.md#synod"));
    }

    @Test
    void theRulesLookForTheOperatorOfTheirOwnRelease() {
        Rendered other = Chart.rendered("--set", "prometheusRule.enabled=true,fullnameOverride=second",
                "--namespace", "platform");
        assertThat(tree(other.ofKind("PrometheusRule").getFirst()).findValuesAsText("expr"))
                .anyMatch(query -> query.contains("{namespace=\"platform\", pod=~\"second-operator.+\"}"))
                .noneMatch(query -> query.contains("synod-system") || query.contains("synod-operator"));
    }

    @Test
    void theAgeOfALockThatRaisesAnAlertIsAValueWhichEarlierReleasesLack() {
        String values = "prometheusRule.enabled=true,prometheusRule.lockAgeSecondsMax=";
        assertThat(rules(values + "2592000").findValuesAsText("expr"))
                .anyMatch(query -> query.endsWith("(synod_locks_oldest_grant_seconds) > 2592000"));
        assertThat(rules(values + "null")).isEqualTo(rules("prometheusRule.enabled=true"));
    }

    @Test
    void theDashboardIsThatOfTheFileWithTheLabelThatGrafanaLooksFor() {
        ConfigMap map =
                Chart.rendered("--set", "grafanaDashboard.enabled=true,grafanaDashboard.namespace=charts")
                        .the(ConfigMap.class);
        assertThat(map.getData()).containsEntry("synod.json",
                Chart.text("charts/synod/files/dashboard.json"));
        assertThat(map.getMetadata().getLabels()).containsEntry("grafana_dashboard", "1");
        assertThat(map.getMetadata().getNamespace()).isEqualTo("charts");
    }

    @Test
    void theMonitorsOfMembersAndAgentsCanBeInTheNamespacesOfTheirPods() {
        assertThat(Chart.rendered("--set", "podMonitor.members.enabled=true,podMonitor.agents.enabled=true",
                "--set", "podMonitor.namespaces={platform,billing}").ofKind("PodMonitor"))
                .noneMatch(monitor -> tree(monitor).path("spec").has("namespaceSelector"))
                .map(monitor -> monitor.getMetadata().getNamespace())
                .containsExactlyInAnyOrder("platform", "billing", "platform", "billing", "synod-system");
    }

    /** The test with a real Prometheus, in the operator, gives its targets the same labels. */
    @Test
    void theMonitorsAddTheLabelsThatRulesAndDashboardUse() {
        assertThat(Chart.rendered("--set", "podMonitor.members.enabled=true,podMonitor.agents.enabled=true")
                .ofKind("PodMonitor")).map(monitor -> tree(monitor).at("/spec/podTargetLabels").toString())
                .containsExactlyInAnyOrder("[\"synod.dev/cluster\",\"synod.dev/set\"]",
                        "[\"synod.dev/agent-of\",\"synod.dev/leader\"]", "");
    }

    @Test
    void onlyPodsInTheNamespaceOfTheOperatorGetTheToken() {
        Rendered rendered =
                Chart.rendered("--set", "podMonitor.members.enabled=true,podMonitor.agents.enabled=true");
        String name = rendered.setting("SYNOD_METRICS_SECRET");

        assertThat(rendered.ofKind("PodMonitor")).map(MonitoringTest::tree)
                .filteredOn(monitor -> monitor.findValue("authorization") != null).singleElement()
                .satisfies(monitor -> {
                    JsonNode endpoint = monitor.at("/spec/podMetricsEndpoints/0");
                    assertThat(monitor.at("/metadata/name").asText()).isEqualTo(name);
                    assertThat(monitor.at("/metadata/namespace").asText()).isEqualTo("synod-system");
                    assertThat(monitor.path("spec").has("namespaceSelector")).isFalse();
                    assertThat(endpoint.path("path").asText()).isEqualTo("/metrics/applications");
                    assertThat(endpoint.path("honorLabels").asBoolean()).isTrue();
                    assertThat(endpoint.at("/authorization/credentials/name").asText()).isEqualTo(name);
                });
    }

    @Test
    void theSecretForTheTokenHasNoDataThatAnUpgradeCouldReplace() {
        Rendered rendered = Chart.rendered();
        Secret secret = rendered.the(Secret.class);
        assertThat(secret.getMetadata().getName()).isEqualTo(rendered.setting("SYNOD_METRICS_SECRET"));
        assertThat(secret.getData()).isEmpty();
        assertThat(secret.getStringData()).isEmpty();
    }
}
