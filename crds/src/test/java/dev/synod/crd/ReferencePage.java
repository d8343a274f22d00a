package dev.synod.crd;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.api.model.apiextensions.v1.ValidationRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** {@code docs/operate/crd.md}, written from the schema. */
final class ReferencePage {
    static final String FILE = "docs/operate/crd.md";

    // spotless:off
    private static final String HEAD = """
        # CoordinationCluster, field by field

        This page lists all fields, validation rules, annotations and status fields of a
        `CoordinationCluster` (`synod.dev/v1alpha1`, short name `cc`). For a minimal one, see
        [deploy/examples/minimal.yaml](../../deploy/examples/minimal.yaml). The
        [local mode](../use/local-mode.md) reads the same file.

        <!-- Written from the types in crds/src/main/java by
             %s -->
        """.formatted(GeneratedCrd.REGENERATE);

    private static final String HEAD_OF_BINDINGS = """
        # CoordinationBinding, field by field

        This page lists all fields, validation rules and status fields of a `CoordinationBinding`
        (`synod.dev/v1alpha1`, short name `cb`). It lets the pods of its namespace use a
        [CoordinationCluster](crd.md) of another namespace.

        <!-- Written from the types in crds/src/main/java by
             %s -->
        """.formatted(GeneratedCrd.REGENERATE);

    private static final String ANNOTATIONS = """

        ## Annotations

        Annotations request a single action. They are not part of the spec, so they do not conflict with
        tools that apply the spec from a repository.

        | Annotation | Value | What happens |
        |---|---|---|
        | `%s` | `true` | the operator only renews certificates, applies `retention: Retain` and \
        removals from `spec.agents.allow`, and \
        updates the status |
        | `%s` | any new text, such as a time | the operator restarts all pods one by one, the leader last |
        | `%s` | UUID of a member | a new member with an empty volume replaces this member \
        ([replace a member](replace-a-member.md)) |
        | `%s` | any new text, such as a date | the operator replaces all certificates and their authority \
        without interruption ([rotate certificates](rotate-certificates.md)) |
        | `%s` | UUID of a member | after the permanent loss of a quorum, the operator creates a new \
        cluster from the volume of this member ([recovery](recovery.md)) |
        | `%s` | any new text, such as a time | the operator takes one \
        [backup](back-up-and-restore.md#back-up-now) |

        `status.members` has the UUIDs. These annotations may stay, because the new members have other UUIDs.
        """.formatted(Annotations.PAUSED, Annotations.RESTART, Annotations.REPLACE_MEMBER,
                Annotations.RENEW_CERTIFICATES, Annotations.RECOVER_FROM, Annotations.BACKUP_NOW);
    // spotless:on

    private ReferencePage() {}

    static String text() {
        return page(GeneratedCrd.crd(), HEAD, ANNOTATIONS);
    }

    static String ofBindings() {
        return page(GeneratedBindingCrd.crd(), HEAD_OF_BINDINGS, "");
    }

    private static String page(CustomResourceDefinition crd, String head, String annotations) {
        Map<String, JSONSchemaProps> fields = SchemaFields.of(GeneratedCrd.schema(crd));
        StringBuilder page = new StringBuilder(head);
        table(page, "spec", fields);
        page.append(
                "\n## What is refused\n\nThe API server refuses invalid objects with these messages, followed"
                        + " by the value in brackets, and the previous value if it must not change.\n\n"
                        + "| Where | Message |\n|---|---|\n");
        fields.forEach((path, schema) -> {
            for (ValidationRule rule : SchemaFields.rules(schema)) {
                String field = rule.getFieldPath() == null ? "" : rule.getFieldPath();
                page.append("| `").append(path.isEmpty() ? "metadata.name" : path + field).append("` | ")
                        .append(rule.getMessage()).append(" |\n");
            }
        });
        page.append(annotations);
        table(page, "status", fields);
        return page.toString();
    }

    private static void table(StringBuilder page, String root, Map<String, JSONSchemaProps> fields) {
        page.append("\n## ").append(root).append("\n\n")
                .append(Objects.requireNonNull(fields.get(root)).getDescription())
                .append("\n\n| Field | Type | Default | What it is |\n|---|---|---|---|\n");
        fields.forEach((path, schema) -> {
            if (path.startsWith(root + ".")) {
                page.append("| `").append(path).append("` | ").append(type(schema)).append(" | ")
                        .append(fallback(schema)).append(" | ").append(schema.getDescription().strip())
                        .append(bounds(schema)).append(" |\n");
            }
        });
    }

    private static String type(JSONSchemaProps schema) {
        if (schema.getEnum() != null && !schema.getEnum().isEmpty()) {
            return String.join(", ", schema.getEnum().stream().map(JsonNode::asText).toList());
        }
        if (Boolean.TRUE.equals(schema.getXKubernetesIntOrString())) {
            return "integer or string";
        }
        if (schema.getType() == null) {
            return "number or string";
        }
        if ("array".equals(schema.getType())) {
            return "list of " + schema.getItems().getSchema().getType() + "s";
        }
        return schema.getAdditionalProperties() == null ? schema.getType() : "map";
    }

    /** The default of an object follows from the defaults of its fields. */
    private static String fallback(JSONSchemaProps schema) {
        JsonNode value = schema.getDefault();
        if (value == null || schema.getProperties() != null
                && schema.getProperties().values().stream().anyMatch(field -> field.getDefault() != null)) {
            return "–";
        }
        return "`" + (value.isTextual() ? value.asText() : value.toString()) + "`";
    }

    private static String bounds(JSONSchemaProps schema) {
        List<String> bounds = new ArrayList<>();
        if (schema.getMinimum() != null) {
            bounds.add(schema.getMinimum().longValue() + " to " + schema.getMaximum().longValue());
        }
        if (schema.getMaxItems() != null) {
            bounds.add("at most " + schema.getMaxItems());
        }
        if (schema.getMaxProperties() != null) {
            bounds.add("at most " + schema.getMaxProperties());
        }
        if (schema.getPattern() != null) {
            bounds.add("matches `" + schema.getPattern().replace("|", "\\|") + "`");
        }
        return bounds.isEmpty() ? "" : " (" + String.join("; ", bounds) + ")";
    }
}
