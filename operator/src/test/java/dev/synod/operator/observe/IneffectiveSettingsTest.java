package dev.synod.operator.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.synod.operator.model.Clusters;
import org.junit.jupiter.api.Test;

final class IneffectiveSettingsTest {
    @Test
    void aMountOfTheTokenOfTheAdministratorIsReportedIfThereAreRules() {
        String rules = "access: {rules: [{clients: [app], verbs: [read], prefixes: [a/]}]}\n";
        String template = """
                template: {spec: {containers: [{name: app, volumeMounts: [{name: %s, mountPath: /t}]}]}}""";
        String mounting = template.formatted("synod-token");

        assertThat(IneffectiveSettings.bypassedRules(Clusters.spec(rules + mounting)))
                .hasValueSatisfying(warning -> assertThat(warning).contains("container app", "all rights"));
        assertThat(IneffectiveSettings.bypassedRules(Clusters.spec(rules + template.formatted("data"))))
                .isEmpty();
        assertThat(IneffectiveSettings.bypassedRules(Clusters.spec(mounting))).isEmpty();
    }
}
