package dev.synod.charts;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.MutatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The objects of the webhook. A test of the operator uses them on a real API server. */
@WithHelm
final class WebhookTest {
    @Test
    void theApiServerReachesTheOperatorThatTheConfigurationIsFor() {
        Rendered rendered = Chart.rendered("--set-json", "networkPolicy.from=[{\"podSelector\":{}}]");
        String name = rendered.setting("SYNOD_WEBHOOK_CONFIGURATION");
        assertThat(rendered.all(MutatingWebhookConfiguration.class)).map(it -> it.getMetadata().getName())
                .containsExactlyInAnyOrder(name, "0-" + name);
        var configuration = rendered.all(MutatingWebhookConfiguration.class).getFirst();
        String called = configuration.getWebhooks().getFirst().getClientConfig().getService().getName();
        var port =
                rendered.all(Service.class).stream().filter(it -> it.getMetadata().getName().equals(called))
                        .findAny().orElseThrow().getSpec().getPorts().getFirst();
        assertThat(port.getPort()).isEqualTo(443);
        assertThat(rendered.pod().getContainers().getFirst().getPorts())
                .anyMatch(it -> it.getName().equals(port.getTargetPort().getStrVal())
                        && it.getContainerPort() == 9_443);
        assertThat(rendered.the(NetworkPolicy.class).getSpec().getIngress()).anyMatch(rule -> rule.getFrom()
                .isEmpty() && rule.getPorts().getFirst().getPort().equals(port.getTargetPort()));
    }

    @Test
    void theSourcesOfTheWebhookCanBeRestricted() {
        Rendered rendered = Chart.rendered("--set", "networkPolicy.webhookFrom[0].ipBlock.cidr=192.0.2.0/28");
        assertThat(rendered.the(NetworkPolicy.class).getSpec().getIngress())
                .filteredOn(rule -> !rule.getFrom().isEmpty()).singleElement().satisfies(rule -> {
                    assertThat(rule.getPorts().getFirst().getPort().getStrVal()).isEqualTo("webhook");
                    assertThat(rule.getFrom().getFirst().getIpBlock().getCidr()).isEqualTo("192.0.2.0/28");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"webhook.enabled=false", "watch.namespaces={shop}", "rbac.create=false"})
    void aReleaseWithLimitedPermissionsHasNoWebhookByDefault(String value) {
        assertThat(Chart.rendered("--set", value + ",crds.create=false").text())
                .doesNotContainIgnoringCase("webhook");
    }

    @Test
    void itSelectsOnlyTheWatchedNamespaces() {
        assertThat(Chart.rendered("--set", "webhook.enabled=true,watch.namespaces={shop,stock}")
                .all(MutatingWebhookConfiguration.class).stream().flatMap(it -> it.getWebhooks().stream()))
                .hasSize(3)
                .allSatisfy(webhook -> assertThat(webhook.getNamespaceSelector().getMatchExpressions())
                        .singleElement().asString().contains("operator=In", "values=[shop, stock]"));
    }

    @Test
    void aksIsAskedNotToChangeTheSelectors() {
        assertThat(Chart.rendered().all(MutatingWebhookConfiguration.class)).hasSize(2)
                .allSatisfy(it -> assertThat(it.getMetadata().getAnnotations())
                        .containsEntry("admissions.enforcer/disabled", "true"));
    }

    @Test
    void thePodsOfTheOperatorCannotDependOnIt() {
        assertThat(Chart.template("synod", "--set", "podLabels.synod\\.dev/inject=orders").err())
                .contains("podLabels contains synod.dev/inject");
    }

    @Test
    void aMonitorFindsAgentsByTheirLabel() {
        assertThat(Chart.rendered("--set", "podMonitor.agents.enabled=true").ofKind("PodMonitor"))
                .singleElement().asString().contains("key=synod.dev/agent-of", "port=synod-probes");
    }
}
