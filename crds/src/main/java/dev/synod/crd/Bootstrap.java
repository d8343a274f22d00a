package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * How a new cluster starts.
 *
 * @param firstRevision {@link #TIME} or a number; null for the time, if the image supports that
 * @param restore null for an empty cluster
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(
        value = """
                !has(self.firstRevision) || type(self.firstRevision) == string \
                || self.firstRevision >= 1 && self.firstRevision <= 8999999999999999""",
        fieldPath = ".firstRevision", reason = "FieldValueInvalid",
        message = "spec.bootstrap.firstRevision must be Time or a number from 1 to 8999999999999999",
        messageExpression = "'given: a number outside this range'")
public record Bootstrap(
        @JsonPropertyDescription("""
                Revision at which a new or recovered cluster starts; its fencing tokens are greater. Time, \
                or a number from 1 to 8999999999999999. Time is the clock in microseconds, so tokens are \
                greater than those of earlier clusters. If not set, Time is \
                used.""") @Nullable String firstRevision,
        @JsonPropertyDescription("""
                Creates the cluster from a backup. This has no effect if volumes of the cluster exist, so it \
                can stay in the manifest.""") @Nullable Restore restore) {
    /** The value for the clock in microseconds. */
    public static final String TIME = "Time";
    /** The defaults for a spec without this part. */
    public static final Bootstrap DEFAULT = new Bootstrap(null, null);

    /**
     * The backup from which a new cluster starts.
     *
     * @param backup {@link #LATEST}, or the name of a backup
     * @param ifMissing what happens if the store has no backup
     * @param source null for the store of {@link Backup}
     * @param allowPlainText null for false
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(value = "self.backup == 'Latest' || self.ifMissing == 'Fail'", fieldPath = ".ifMissing",
            reason = "FieldValueInvalid",
            message = """
                    spec.bootstrap.restore.ifMissing must be Fail with the name of a backup, so that a wrong \
                    name does not create an empty cluster""",
            messageExpression = "'given: Empty'")
    public record Restore(
            @JsonPropertyDescription("""
                    Latest for the newest backup of a cluster with this name, or the name of a backup, as in \
                    status.backup.lastName.""") @Size(
                    max = 512) @Pattern("^[A-Za-z0-9][A-Za-z0-9._/-]*$") @Default(LATEST) String backup,
            @JsonPropertyDescription("""
                    What to do if the store certainly has no backup of a cluster with this name: Fail \
                    waits for one, Empty creates an empty cluster. An error never creates an empty \
                    cluster.""") @Default("Fail") IfMissing ifMissing,
            @JsonPropertyDescription("""
                    The store from which the backup is read, for a drill or a copy. Nothing is written to \
                    it. If not set, the store of spec.backup is used.""") @Nullable Source source,
            @JsonPropertyDescription("""
                    Accepts an unencrypted backup although the backups or the volumes have a key. Anybody \
                    who can write to the store can create such a backup, so remove this field after the \
                    restore.""") @Nullable Boolean allowPlainText) {
        /** The value for the newest backup. */
        public static final String LATEST = "Latest";

        /** A restore from the store of {@link Backup}. */
        public Restore(@Nullable String backup, @Nullable IfMissing ifMissing) {
            this(backup, ifMissing, null, null);
        }

        public Restore(@Nullable String backup, @Nullable IfMissing ifMissing, @Nullable Source source,
                @Nullable Boolean allowPlainText) {
            this.backup = backup == null ? LATEST : backup;
            this.ifMissing = ifMissing == null ? IfMissing.Fail : ifMissing;
            this.source = source;
            this.allowPlainText = allowPlainText;
        }
    }

    /**
     * The backups of another cluster. No field is taken from {@link Backup}.
     *
     * @param name null for the name of this cluster
     * @param s3 null if the store is a claim
     * @param persistentVolumeClaim null if the store is a bucket
     * @param encryptionKeySecret null if the backups have no key, or that of this cluster's volumes
     * @param serviceAccountName null for that of {@link Pods}
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    @ValidationRule(value = "has(self.s3) != has(self.persistentVolumeClaim)", reason = "FieldValueInvalid",
            message = "spec.bootstrap.restore.source must have either s3 or persistentVolumeClaim",
            messageExpression = "'given: ' + (has(self.s3) ? 'both' : 'neither')")
    public record Source(
            @JsonPropertyDescription("""
                    Name of the cluster that wrote the backups. If not set, the name of this cluster is \
                    used.""") @Size(max = 63) @Pattern("^[a-z0-9][-a-z0-9]*$") @Nullable String name,
            @JsonPropertyDescription("The bucket that has the backups.") Backup.@Nullable S3 s3,
            @JsonPropertyDescription("""
                    Name of a claim in the namespace of this cluster that has the backups.""") @Size(
                    min = 1, max = 253) @Nullable String persistentVolumeClaim,
            @JsonPropertyDescription("""
                    Name of a Secret whose entry "key" contains the key of the backups.""") @Size(
                    min = 1, max = 253) @Nullable String encryptionKeySecret,
            @JsonPropertyDescription("""
                    ServiceAccount of the pod that restores, for workload identity.""") @Size(
                    min = 1, max = 253) @Nullable String serviceAccountName) {}

    /** What happens if there is no backup to restore. The names are those in the API. */
    public enum IfMissing {
        /** The cluster is not created. */
        Fail,
        /** An empty cluster is created. */
        Empty
    }
}
