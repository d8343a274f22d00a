package dev.synod.crd;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceColumnDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinitionVersion;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CrdSchemaTest {
    private final CustomResourceDefinition crd = GeneratedCrd.crd();
    private final Map<String, JSONSchemaProps> fields = SchemaFields.of(GeneratedCrd.schema(crd));

    private JSONSchemaProps field(String path) {
        assertThat(fields).containsKey(path);
        return Objects.requireNonNull(fields.get(path));
    }

    private Map<ValidationRule, String> rules() {
        Map<ValidationRule, String> rules = new LinkedHashMap<>();
        fields.forEach((path, schema) -> SchemaFields.rules(schema).forEach(rule -> rules.put(rule, path)));
        return rules;
    }

    @Test
    void everyFieldHasADescription() {
        assertThat(fields).hasSizeGreaterThan(50).allSatisfy((path, schema) -> assertThat(
                schema.getDescription()).as(path).isNotBlank().endsWith("."));
    }

    @Test
    void everyRuleSaysWhichFieldAndWhatIsAllowed() {
        assertThat(rules()).hasSizeGreaterThan(15).allSatisfy((rule, path) -> {
            assertThat(rule.getMessage()).as(rule.getRule())
                    .contains(path.isEmpty() ? "metadata.name" : path).contains(" must ");
            assertThat(rule.getMessageExpression()).as(rule.getRule())
                    .startsWith("\"" + rule.getMessage() + " (\" + ").contains("given: ");
            assertThat(rule.getReason()).as(rule.getRule()).startsWith("FieldValue");
            if (rule.getFieldPath() != null) {
                assertThat(field(path + rule.getFieldPath())).isNotNull();
                assertThat(rule.getMessage()).contains(path + rule.getFieldPath());
            }
        });
    }

    @Test
    void fieldsThatVolumesOrPeersDependOnCannotBeChanged() {
        assertThat(rules().keySet()).extracting(ValidationRule::getRule)
                .filteredOn(rule -> rule.contains("oldSelf"))
                .anyMatch(rule -> rule.contains("storageClassName"))
                .anyMatch(rule -> rule.contains("quantity(oldSelf.size)"))
                .anyMatch(rule -> rule.equals("self == oldSelf")) // each port
                .anyMatch(rule -> rule.contains("self.provider"));
    }

    @Test
    void aTextThatARuleReadsHasAMaximumLength() {
        // The API server refuses a CRD whose rules may cost too much, and counts text and lists at their
        // longest.
        for (String text : new String[] {"spec.storage.size", "spec.sidecar.stateSize",
            "spec.tuning.heartbeat", "spec.tuning.electionTimeout", "spec.upgrade.after",
            "spec.backup.schedule", "spec.backup.maxAge",
            "spec.template.spec.containers[].name"}) {
            assertThat(field(text).getMaxLength()).as(text).isNotNull();
        }
        assertThat(field("spec.template.spec.containers").getMaxItems()).isNotNull();
    }

    @Test
    void everyFieldOfTheSpecHasADefaultUnlessAbsenceMeansSomething() {
        assertThat(fields).allSatisfy((path, schema) -> {
            boolean ofSpec = path.startsWith("spec.") && !path.startsWith("spec.template.");
            if (ofSpec && schema.getDefault() == null
                    && !path.matches("spec.(sidecar.resources|pods|bootstrap.restore.source).*")) {
                assertThat(path).isIn("spec.image", "spec.template", "spec.storage.storageClassName",
                        "spec.storage.encryptionKeySecret", "spec.storage.replaceLostAfter",
                        "spec.sidecar.ports.zookeeper", "spec.tuning.polling",
                        "spec.tuning.optimizingCompiler", "spec.agents.max",
                        "spec.scheduling.affinity", "spec.scheduling.topologySpreadConstraints",
                        "spec.scheduling.spread", "spec.hibernate",
                        "spec.scheduling.priorityClassName", "spec.upgrade", "spec.upgrade.level",
                        "spec.access", "spec.access.rules[].clients", "spec.access.rules[].verbs",
                        "spec.access.mode", "spec.access.zookeeper", "spec.access.zookeeper.mode",
                        "spec.access.zookeeper.rules[].clients", "spec.access.zookeeper.rules[].verbs",
                        "spec.access.zookeeper.rules[].paths",
                        "spec.tls.issuerRef", "spec.tls.issuerRef.name", "spec.bootstrap",
                        "spec.bootstrap.firstRevision", "spec.sidecar.agentNamespace",
                        "spec.bootstrap.restore", "spec.bootstrap.restore.allowPlainText",
                        "spec.backup", "spec.backup.persistentVolumeClaim",
                        "spec.backup.encryptionKeySecret", "spec.backup.serviceAccountName", "spec.backup.s3",
                        "spec.backup.s3.bucket", "spec.backup.s3.prefix", "spec.backup.s3.endpoint",
                        "spec.backup.s3.credentialsSecret", "spec.backup.s3.caConfigMap",
                        "spec.backup.s3.virtualHosted", "spec.backup.s3.kmsKey", "spec.backup.s3.proxy",
                        "spec.sidecar.logLevel", "spec.sidecar.logFormat",
                        "spec.agents", "spec.agents.allow[].namespace", "spec.agents.allow[].name",
                        "spec.agents.allow[].synodNamespace", "spec.agents.wait");
            }
        });
    }

    /**
     * The API server writes defaults into every cluster, and the operator of the first release refuses a spec
     * with a field that it does not know. So such a default would prevent a downgrade.
     */
    @Test
    void noFieldThatIsNewSinceTheFirstReleaseIsPutIntoEveryCluster() {
        Set<String> released = Set.of("spec.voters", "spec.observers", "spec.image", "spec.storage",
                "spec.template", "spec.sidecar", "spec.tls", "spec.tuning", "spec.scheduling");
        assertThat(fields).allSatisfy((path, schema) -> {
            if (path.matches("spec\\.[^.]+") && !released.contains(path)) {
                assertThat(schema.getDefault()).isNull();
            }
        });
    }

    @Test
    void theScaleSubresourceChangesTheObservers() {
        CustomResourceDefinitionVersion version = crd.getSpec().getVersions().getFirst();
        assertThat(version.getSubresources().getScale().getSpecReplicasPath())
                .isEqualTo(".spec.observers.replicas");
        assertThat(version.getSubresources().getScale().getStatusReplicasPath())
                .isEqualTo(".status.observerReplicas");
        assertThat(version.getSubresources().getScale().getLabelSelectorPath())
                .isEqualTo(".status.observerSelector");
        assertThat(version.getSubresources().getStatus()).isNotNull();
    }

    @Test
    void kubectlGetShowsTheMostImportantFields() {
        assertThat(crd.getSpec().getVersions().getFirst().getAdditionalPrinterColumns())
                .extracting(CustomResourceColumnDefinition::getName)
                .containsExactly("Voters", "Ready", "Leader", "Available", "Epoch", "Age");
        assertThat(crd.getSpec().getNames().getShortNames()).containsExactly("cc");
    }

    @Test
    void conditionsAreAMapByTheirType() {
        assertThat(field("status.conditions").getXKubernetesListType()).isEqualTo("map");
        assertThat(field("status.conditions").getXKubernetesListMapKeys()).containsExactly("type");
    }
}
