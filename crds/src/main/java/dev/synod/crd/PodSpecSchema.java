package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.crd.generator.annotation.PreserveUnknownFields;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a pod's specification that the CRD's schema contains: the fields with rules. All other fields
 * are accepted, because the complete schema would be larger than {@code kubectl apply} allows for an
 * annotation.
 *
 * @param hostNetwork must not be true
 * @param hostPID must not be true
 * @param hostIPC must not be true
 * @param shareProcessNamespace must not be true
 * @param containers the containers of the application
 * @param initContainers the init containers of the application
 * @param volumes the volumes of the application
 */
@PreserveUnknownFields
@ValidationRule(value = "!has(self.hostNetwork) || !self.hostNetwork", fieldPath = ".hostNetwork",
        reason = "FieldValueForbidden",
        message = """
                spec.template.spec.hostNetwork must be false or left out: otherwise every process of the \
                host could reach the sidecar's loopback ports""",
        messageExpression = "'given: true'")
@ValidationRule(value = "!has(self.hostPID) || !self.hostPID", fieldPath = ".hostPID",
        reason = "FieldValueForbidden",
        message = """
                spec.template.spec.hostPID must be false or left out: otherwise processes of the host and \
                the sidecar could access each other""",
        messageExpression = "'given: true'")
@ValidationRule(value = "!has(self.hostIPC) || !self.hostIPC", fieldPath = ".hostIPC",
        reason = "FieldValueForbidden",
        message = """
                spec.template.spec.hostIPC must be false or left out: a member must not share memory with \
                its host""",
        messageExpression = "'given: true'")
@ValidationRule(value = "!has(self.shareProcessNamespace) || !self.shareProcessNamespace",
        fieldPath = ".shareProcessNamespace", reason = "FieldValueForbidden",
        message = """
                spec.template.spec.shareProcessNamespace must be false or left out: otherwise the \
                application could read the sidecar's keys in /proc""",
        messageExpression = "'given: true'")
@ValidationRule(value = "self.containers.all(c, c.name != 'synod')", fieldPath = ".containers",
        reason = "FieldValueInvalid",
        message = """
                spec.template.spec.containers must not name a container synod, which is reserved for the \
                sidecar: choose another name""",
        messageExpression = "'given: synod'")
@ValidationRule(value = "!has(self.initContainers) || self.initContainers.all(c, c.name != 'synod')",
        fieldPath = ".initContainers", reason = "FieldValueInvalid",
        message = """
                spec.template.spec.initContainers must not name a container synod, which is reserved for the \
                sidecar: choose another name""",
        messageExpression = "'given: synod'")
@ValidationRule(
        value = """
                !has(self.volumes) \
                || self.volumes.all(v, !(v.name in ['synod', 'synod-tls', 'synod-token']))""",
        fieldPath = ".volumes", reason = "FieldValueInvalid",
        message = """
                spec.template.spec.volumes must not name a volume synod, synod-tls or synod-token, which are \
                reserved for the member: choose another name""",
        messageExpression = """
                'given: ' + (self.volumes.exists(v, v.name == 'synod') ? 'synod' : \
                self.volumes.exists(v, v.name == 'synod-tls') ? 'synod-tls' : 'synod-token')""")
record PodSpecSchema(
        @JsonPropertyDescription("Must be false or not set.") @Nullable Boolean hostNetwork,
        @JsonPropertyDescription("Must be false or not set.") @Nullable Boolean hostPID,
        @JsonPropertyDescription("Must be false or not set.") @Nullable Boolean hostIPC,
        @JsonPropertyDescription("Must be false or not set.") @Nullable Boolean shareProcessNamespace,
        @JsonPropertyDescription("""
                Containers of the application, at least one. The name synod is reserved.""") @Required @Size(
                min = 1, max = 32) List<ContainerSchema> containers,
        @JsonPropertyDescription("""
                Containers that run before the application, while the sidecar already runs. The name synod \
                is reserved.""") @Size(
                max = 32) @Nullable List<ContainerSchema> initContainers,
        @JsonPropertyDescription("""
                Volumes of the application. The names synod, synod-tls and synod-token are \
                reserved.""") @Size(max = 128) @Nullable List<VolumeSchema> volumes) {

    /**
     * A container. Only its name has rules.
     *
     * @param name unique in its pod
     */
    @PreserveUnknownFields
    record ContainerSchema(
            @JsonPropertyDescription("Name of the container. The name synod is reserved.") @Required @Size(
                    min = 1,
                    max = 63) String name) {}

    /**
     * A volume. Only its name has rules.
     *
     * @param name unique in its pod
     */
    @PreserveUnknownFields
    record VolumeSchema(
            @JsonPropertyDescription("""
                    Name of the volume. The names synod, synod-tls and synod-token are \
                    reserved.""") @Required @Size(
                    min = 1, max = 63) String name) {}
}
