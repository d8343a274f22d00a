package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * The volume of each member.
 *
 * @param size a quantity of bytes
 * @param storageClassName null for the default class of Kubernetes
 * @param encryptionKeySecret null if Synod does not encrypt the volumes
 * @param retention what happens to the volumes of a deleted cluster
 * @param existing what happens if volumes exist before the cluster is created
 * @param replaceLostAfter null if only a person replaces a member whose node was deleted
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = """
                isQuantity(self.size) && quantity(self.size).compareTo(quantity('256Mi')) >= 0 \
                && quantity(self.size).compareTo(quantity('1Ti')) <= 0""",
        fieldPath = ".size", reason = "FieldValueInvalid",
        message = "spec.storage.size must be 256Mi to 1Ti, such as 1Gi",
        messageExpression = "'given: ' + self.size")
@ValidationRule(
        value = """
                !isQuantity(self.size) || !isQuantity(oldSelf.size) \
                || quantity(self.size).compareTo(quantity(oldSelf.size)) >= 0""",
        fieldPath = ".size", reason = "FieldValueInvalid",
        message = "spec.storage.size must not be lowered, because volumes cannot shrink",
        messageExpression = "'was: ' + oldSelf.size + ', given: ' + self.size")
@ValidationRule(
        value = """
                has(self.storageClassName) == has(oldSelf.storageClassName) \
                && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)""",
        fieldPath = ".storageClassName", reason = "FieldValueForbidden",
        message = """
                spec.storage.storageClassName must stay as it was when the cluster was created: to use \
                another class, create another cluster""",
        messageExpression = """
                'was: ' + (has(oldSelf.storageClassName) ? oldSelf.storageClassName : 'not set') \
                + ', given: ' + (has(self.storageClassName) ? self.storageClassName : 'not set')""")
@ValidationRule(
        value = "!has(self.replaceLostAfter) || self.replaceLostAfter.matches('" + Tuning.SPAN + """
                ') && duration(self.replaceLostAfter) >= duration('1m') \
                && duration(self.replaceLostAfter) <= duration('168h')""",
        fieldPath = ".replaceLostAfter", reason = "FieldValueInvalid",
        message = "spec.storage.replaceLostAfter must be 1m to 168h, written as 10m or 1h30m",
        messageExpression = "'given: ' + self.replaceLostAfter")
public record Storage(
        @JsonPropertyDescription("""
                Size of each volume, 256Mi to 1Ti. It can be raised if the storage class allows it, but \
                never lowered.""") @Size(min = 1, max = 20) @Default("1Gi") String size,
        @JsonPropertyDescription("""
                Storage class of the volumes. If not set, the default class of Kubernetes is used. Cannot be \
                changed.""") @Size(min = 1, max = 253) @Nullable String storageClassName,
        @JsonPropertyDescription("""
                Name of a Secret in the namespace of the cluster, whose entry "key" contains the key that \
                encrypts the data on the volumes: 32 bytes in Base64, as printed by openssl rand -base64 32. \
                If not set, the data is not encrypted by \
                Synod.""") @Size(min = 1, max = 253) @Nullable String encryptionKeySecret,
        @JsonPropertyDescription("""
                What happens to the volumes when the cluster is deleted: Retain keeps them, Delete deletes \
                them. The volume of a member that is removed from the cluster is always \
                deleted.""") @Default("Retain") Retention retention,
        @JsonPropertyDescription("""
                What to do if volumes of an earlier cluster with the same name exist when this cluster is \
                created: Refuse reports an error, Adopt continues the cluster on these volumes. A change \
                has no effect on a cluster that runs.""") @Default("Refuse") Existing existing,
        @JsonPropertyDescription("""
                If the Node of a local volume has been deleted for this long, 1m to 168h, the operator \
                deletes the claim and replaces the member. If not set, it does that only on \
                request.""") @Size(max = 20) @Nullable String replaceLostAfter) {
    /** The defaults for a spec without this part. */
    public static final Storage DEFAULT = new Storage(null, null, null, null, null);

    /** Without {@code replaceLostAfter}. */
    public Storage(@Nullable String size, @Nullable String storageClassName,
            @Nullable String encryptionKeySecret, @Nullable Retention retention,
            @Nullable Existing existing) {
        this(size, storageClassName, encryptionKeySecret, retention, existing, null);
    }

    public Storage(@Nullable String size, @Nullable String storageClassName,
            @Nullable String encryptionKeySecret, @Nullable Retention retention,
            @Nullable Existing existing, @Nullable String replaceLostAfter) {
        this.size = size == null ? "1Gi" : size;
        this.storageClassName = storageClassName;
        this.encryptionKeySecret = encryptionKeySecret;
        this.retention = retention == null ? Retention.Retain : retention;
        this.existing = existing == null ? Existing.Refuse : existing;
        this.replaceLostAfter = replaceLostAfter;
    }

    /** What happens to the volumes of a deleted cluster. The names are those in the API. */
    public enum Retention {
        /** They are kept. */
        Retain,
        /** They are deleted. */
        Delete
    }

    /** What happens if volumes exist before the cluster is created. The names are those in the API. */
    public enum Existing {
        /** The cluster is not created. */
        Refuse,
        /** The cluster on these volumes is continued. */
        Adopt
    }
}
