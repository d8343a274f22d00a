package dev.synod.crd;

import static dev.synod.crd.GeneratedCrd.property;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceColumnDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceColumnDefinitionBuilder;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaPropsBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;

/** The CRD of bindings, generated like {@link GeneratedCrd}. */
final class GeneratedBindingCrd {
    static final String NAME = "coordinationbindings.synod.dev-v1.yml";

    /** An operator cannot report that it does not watch a namespace, so the API server does. */
    private static final String UNSEEN = """
            {"observedGeneration": -1, "conditions": [{"type": "Ready", "status": "Unknown", \
            "reason": "NotSeen", "message": "%s", "lastTransitionTime": "1970-01-01T00:00:00Z"}]}"""
            .formatted(CoordinationBindingStatus.UNSEEN);

    private GeneratedBindingCrd() {}

    static CustomResourceDefinition crd() {
        CustomResourceDefinition crd = GeneratedCrd.generated(CoordinationBinding.class);
        JSONSchemaProps root = GeneratedCrd.schema(crd);
        root.setDescription("Lets the pods of a namespace use a CoordinationCluster through agents.");
        root.setRequired(List.of("spec"));
        JSONSchemaProps spec = property(root, "spec");
        spec.setDescription("The cluster to use, and the settings of the agents.");
        property(property(spec, "agent"), "resources").getProperties().values()
                .forEach(amounts -> amounts.getAdditionalProperties().setSchema(new JSONSchemaPropsBuilder()
                        .withXKubernetesPreserveUnknownFields(true).withPattern(Sidecar.Resources.QUANTITY)
                        .build()));
        JSONSchemaProps status = property(root, "status");
        status.setDescription("Whether pods can use this binding. Only the operator writes it.");
        status.setDefault(Serialization.unmarshal(UNSEEN, JsonNode.class));
        GeneratedCrd.asMap(property(status, "conditions"), "type");
        JSONSchemaProps condition = property(status, "conditions").getItems().getSchema();
        property(condition, "type").setDescription("Type of the condition, such as Ready.");
        property(condition, "lastTransitionTime").setFormat("date-time");
        SchemaFields.of(root).values().forEach(GeneratedCrd::completeRules);
        String ready = ".status.conditions[?(@.type==\"Ready\")]";
        crd.getSpec().getVersions().getFirst().setAdditionalPrinterColumns(List.of(
                column("Cluster", "string", ".spec.cluster.name"),
                column("Ready", "string", ready + ".status"),
                column("Work", "string", ".status.conditions[?(@.type==\"WorkHealthy\")].reason"),
                column("Age", "date", ".metadata.creationTimestamp"),
                column("Message", "string", ready + ".message")));
        return crd;
    }

    private static CustomResourceColumnDefinition column(String name, String type, String path) {
        return new CustomResourceColumnDefinitionBuilder().withName(name).withType(type).withJsonPath(path)
                .build();
    }
}
