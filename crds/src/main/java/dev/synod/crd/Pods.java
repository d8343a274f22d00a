package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Settings for all pods of a cluster, with or without an application.
 *
 * @param labels additional labels
 * @param annotations additional annotations
 * @param serviceAccountName null for that of the template, or else the default of the namespace
 * @param imagePullSecrets additional Secrets for pulling images
 */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
@ValidationRule(
        value = """
                !has(self.labels) || self.labels.all(k, !k.startsWith('synod.dev/') && !(k in [\
                'app.kubernetes.io/name', 'app.kubernetes.io/instance', 'app.kubernetes.io/part-of', \
                'app.kubernetes.io/component', 'app.kubernetes.io/managed-by', 'controller-revision-hash', \
                'statefulset.kubernetes.io/pod-name', 'apps.kubernetes.io/pod-index']))""",
        fieldPath = ".labels", reason = "FieldValueInvalid",
        message = """
                spec.pods.labels must not contain labels that the operator or the StatefulSet sets: those \
                that begin with synod.dev/, and name, instance, part-of, component and managed-by of \
                app.kubernetes.io/""",
        messageExpression = "'given: such a label'")
@ValidationRule(value = "!has(self.annotations) || self.annotations.all(k, !k.startsWith('synod.dev/'))",
        fieldPath = ".annotations", reason = "FieldValueInvalid",
        message = """
                spec.pods.annotations must not contain annotations that begin with synod.dev/: requests to \
                the operator belong in metadata.annotations""",
        messageExpression = "'given: such an annotation'")
public record Pods(
        @JsonPropertyDescription("""
                Additional labels. Running pods get a change without a restart.""") @Size(
                max = 64) Map<String, String> labels,
        @JsonPropertyDescription("""
                Additional annotations. Running pods get a change without a restart.""") @Size(
                max = 64) Map<String, String> annotations,
        @JsonPropertyDescription("""
                ServiceAccount of the pods. Members need no permissions. A change restarts the pods one by \
                one.""") @Size(max = 253) @Nullable String serviceAccountName,
        @JsonPropertyDescription("""
                Secrets for pulling images, in addition to those in template. A change restarts the pods one \
                by one.""") @Size(max = 16) List<PullSecret> imagePullSecrets) {
    /** The defaults for a spec without this part. */
    public static final Pods DEFAULT = new Pods(null, null, null, null);

    public Pods(@Nullable Map<String, String> labels, @Nullable Map<String, String> annotations,
            @Nullable String serviceAccountName, @Nullable List<PullSecret> imagePullSecrets) {
        this.labels = labels == null ? Map.of() : Map.copyOf(labels);
        this.annotations = annotations == null ? Map.of() : Map.copyOf(annotations);
        // Charts often write an empty text for a value that is not set.
        this.serviceAccountName = "".equals(serviceAccountName) ? null : serviceAccountName;
        this.imagePullSecrets = imagePullSecrets == null ? List.of() : List.copyOf(imagePullSecrets);
    }

    /**
     * A Secret with the credentials for a registry.
     *
     * @param name its name
     */
    public record PullSecret(
            @JsonPropertyDescription("Name of a Secret in the namespace of the cluster.") @Required @Size(
                    min = 1, max = 253) String name) {}
}
