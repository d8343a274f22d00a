package dev.synod.operator.act;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.model.Clusters;
import dev.synod.operator.model.DesiredObjects;
import dev.synod.operator.observe.ObservedObjects;
import dev.synod.operator.plan.PodSet;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** How the operator stores rules and tokens of clients. */
final class AccessKeeperTest {
    private static DesiredObjects desired(String clients, String containers) {
        return Clusters.desired("""
                access: {rules: [{clients: [%s], verbs: [read]}]}
                template: {spec: {containers: [%s]}}
                """.formatted(clients, containers));
    }

    private static ObservedObjects with(String... containers) {
        List<Pod> pods = List.of(containers).stream().map(name -> new PodBuilder().withNewMetadata()
                .withName("orders-0").endMetadata().withNewSpec().addNewContainer().withName(name)
                .endContainer().endSpec().build()).toList();
        return new ObservedObjects(null, null, null, pods, List.of(), null, List.of(), Instant.EPOCH);
    }

    private static Map<String, String> tokens(ScriptedApi api) {
        return api.client.secrets().inNamespace("shop").withName("orders-container-tokens").get().getData();
    }

    private static Map<String, String> rules(ScriptedApi api) {
        ConfigMap stored = api.client.configMaps().inNamespace("shop").withName("orders-access").get();
        return stored.getData();
    }

    @Test
    void aContainerKeepsItsTokenAsLongAsAPodHasIt() throws IOException {
        try (ScriptedApi api = new ScriptedApi()) {
            AccessKeeper keeper = new AccessKeeper(api.client, new SecureRandom());
            keeper.keep(desired("'*'", "{name: app}, {name: web}"), with());
            Map<String, String> first = tokens(api);
            assertThat(first).containsOnlyKeys("app", "web");
            assertThat(first.get("app")).isNotEqualTo(first.get("web"));

            keeper.keep(desired("'*'", "{name: app}, {name: jobs}"), with("web"));
            assertThat(tokens(api)).containsOnlyKeys("app", "jobs", "web").containsAllEntriesOf(first);
            keeper.keep(desired("'*'", "{name: app}, {name: jobs}"), with("app", "jobs"));
            assertThat(tokens(api)).containsOnlyKeys("app", "jobs").containsEntry("app", first.get("app"));
        }
    }

    /**
     * The only pod may be missing when a container is removed from the spec, and it is recreated from the
     * stored template.
     */
    @Test
    void aContainerKeepsItsTokenAsLongAsTheStoredTemplateHasIt() throws IOException {
        try (ScriptedApi api = new ScriptedApi()) {
            AccessKeeper keeper = new AccessKeeper(api.client, new SecureRandom());
            DesiredObjects before = desired("'*'", "{name: app}, {name: web}");
            keeper.keep(before, with());
            Map<String, String> first = tokens(api);

            StatefulSet stored = before.set(PodSet.VOTERS, 1, "1Gi");
            keeper.keep(desired("'*'", "{name: app}"), new ObservedObjects(null, stored, null, List.of(),
                    List.of(), null, List.of(), Instant.EPOCH));
            assertThat(tokens(api)).isEqualTo(first);
            keeper.keep(desired("'*'", "{name: app}"), with());
            assertThat(tokens(api)).containsOnlyKeys("app");
        }
    }

    @Test
    void rulesAreWrittenWhenTheyChangeAndNotOtherwise() throws IOException {
        try (ScriptedApi api = new ScriptedApi()) {
            AccessKeeper keeper = new AccessKeeper(api.client, new SecureRandom());
            keeper.keep(desired("'container:app'", "{name: app}"), with());
            assertThat(rules(api).get("rules")).contains("\ncontainer:app read default/\n");
            api.requests.clear();
            keeper.keep(desired("'container:app'", "{name: app}"), with());
            assertThat(api.requests).allMatch(request -> request.method().equals("GET"));
            keeper.keep(desired("'*'", "{name: app}"), with());
            assertThat(rules(api).get("rules")).contains("\n* read default/\n");
        }
    }

    @Test
    void rulesForZooKeepersPortAloneGiveAgentsNamesAndContainersTokens() throws IOException {
        try (ScriptedApi api = new ScriptedApi()) {
            new AccessKeeper(api.client, new SecureRandom()).keep(Clusters.desired("""
                    access:
                      mode: Audit
                      zookeeper: {rules: [{clients: ['agent:billing'], verbs: [read], paths: [/a]}]}
                    template: {spec: {containers: [{name: app}]}}
                    """), with());
            assertThat(rules(api).get("rules"))
                    .contains("\nmode paths audit\n", "agent:billing read path:/a");
            assertThat(rules(api)).containsEntry("agents", "billing");
            assertThat(tokens(api)).containsOnlyKeys("app");
        }
    }

    @Test
    void aClusterWithoutRulesCostsNoRequest() throws IOException {
        try (ScriptedApi api = new ScriptedApi()) {
            new AccessKeeper(api.client, new SecureRandom()).keep(Clusters.desired("voters: {}"), with());
            assertThat(api.requests).isEmpty();
        }
    }

    @Test
    void anAgentWithANameHasACertificateThatIsRenewedEvenWhenNoRuleHasTheNameAnyMore() throws IOException {
        try (ScriptedApi api = new ScriptedApi()) {
            Instant begin = Instant.parse("2026-11-23T12:00:00Z");
            DesiredObjects named = desired("'agent:billing'", "{name: app}");
            new AccessKeeper(api.client, new SecureRandom()).keep(named, with());
            keepCertificates(api, named, begin);
            Secret first = agent(api);
            assertThat(first.getData()).containsKeys("tls.crt", "tls.key", "ca.crt");

            DesiredObjects without = desired("'*'", "{name: app}");
            new AccessKeeper(api.client, new SecureRandom()).keep(without, with());
            keepCertificates(api, without, begin.plus(Duration.ofDays(10)));
            assertThat(agent(api).getData()).isEqualTo(first.getData());
            keepCertificates(api, without, begin.plus(Duration.ofDays(85)));
            assertThat(agent(api).getData().get("tls.crt")).isNotEqualTo(first.getData().get("tls.crt"));
            assertThat(agent(api).getData().get("ca.crt")).isEqualTo(first.getData().get("ca.crt"));
        }
    }

    @Test
    void aForeignSecretOfOneAgentDelaysNoOtherCertificate() throws IOException {
        try (ScriptedApi api = new ScriptedApi()) {
            Instant begin = Instant.parse("2026-11-23T12:00:00Z");
            keepCertificates(api, desired("'*'", "{name: app}"), begin);
            Map<String, String> first = members(api);
            Secret foreign = new SecretBuilder().withNewMetadata().withName("orders-client-billing")
                    .withNamespace("shop").endMetadata().withData(Map.of("mine", "eWVz")).build();
            api.client.resource(foreign).create();

            DesiredObjects named = desired("'agent:billing'", "{name: app}");
            CertificateProblems problems = keepCertificates(api, named, begin.plus(Duration.ofDays(85)));
            assertThat(problems.first(named.names())).get().extracting(Obstacle::getMessage)
                    .isEqualTo("Secret orders-client-billing does not belong to this cluster, and"
                            + " agent:billing in spec.access.rules needs that name: delete the Secret, or"
                            + " give the agent another name");
            assertThat(members(api).get("tls.crt")).isNotEqualTo(first.get("tls.crt"));
            assertThat(agent(api).getData()).isEqualTo(foreign.getData());
        }
    }

    private static Map<String, String> members(ScriptedApi api) {
        return api.client.secrets().inNamespace("shop").withName("orders-member-tls").get().getData();
    }

    private static CertificateProblems keepCertificates(ScriptedApi api, DesiredObjects desired,
            Instant now) {
        Keepers keepers = Keepers.of(api.client, () -> now);
        keepers.keep(desired, "");
        return keepers.problems();
    }

    private static Secret agent(ScriptedApi api) {
        return Objects.requireNonNull(
                api.client.secrets().inNamespace("shop").withName("orders-client-billing").get());
    }
}
