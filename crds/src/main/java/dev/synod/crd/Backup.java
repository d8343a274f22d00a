package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import org.jspecify.annotations.Nullable;

/**
 * Scheduled backups, and the store from which {@link Bootstrap.Restore} reads.
 *
 * @param schedule in the format of a CronJob
 * @param keep how many backups of this cluster remain
 * @param maxAge the age at which the newest backup is reported as stale
 * @param s3 null if the store is a claim
 * @param persistentVolumeClaim null if the store is a bucket
 * @param encryptionKeySecret null for the key of the volumes, if they have one
 * @param serviceAccountName null for that of {@link Pods}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
@ValidationRule(value = "has(self.s3) != has(self.persistentVolumeClaim)", reason = "FieldValueInvalid",
        message = "spec.backup must have either s3 or persistentVolumeClaim",
        messageExpression = "'given: ' + (has(self.s3) ? 'both' : 'neither')")
@ValidationRule(
        value = "self.maxAge.matches('" + Tuning.SPAN + "') && duration(self.maxAge) >= duration('1m')",
        fieldPath = ".maxAge", reason = "FieldValueInvalid",
        message = "spec.backup.maxAge must be at least 1m, written as 90m or 25h",
        messageExpression = "'given: ' + self.maxAge")
@ValidationRule(
        value = "self.schedule.matches('^(@[a-z]+|[0-9*/,-]+ [0-9*/,-]+( [0-9A-Za-z*?/,-]+){3})$')",
        fieldPath = ".schedule", reason = "FieldValueInvalid",
        message = "spec.backup.schedule must have the five fields of cron, such as 15 * * * *, or be @daily",
        messageExpression = "'given: ' + self.schedule")
public record Backup(
        @JsonPropertyDescription("""
                When backups are taken, in the format of a CronJob, in UTC.""") @Size(
                max = 128) @Default(SCHEDULE) String schedule,
        @JsonPropertyDescription("""
                How many backups of this cluster are kept. Older ones are deleted after a new one was read \
                back and verified. Backups of earlier clusters are never \
                deleted.""") @Min(1) @Max(10_000) @Default("48") Integer keep,
        @JsonPropertyDescription("""
                The condition BackupFresh is False if the newest backup is older than this. Choose more than \
                the interval of the schedule.""") @Size(max = 20) @Default(MAX_AGE) String maxAge,
        @JsonPropertyDescription("""
                A bucket of Amazon S3 or of a compatible store, for the backups.""") @Nullable S3 s3,
        @JsonPropertyDescription("""
                Name of an existing claim in the namespace of the cluster, for the backups. It is lost with \
                the namespace.""") @Size(min = 1, max = 253) @Nullable String persistentVolumeClaim,
        @JsonPropertyDescription("""
                Name of a Secret whose entry "key" contains the key that encrypts the backups: 32 bytes in \
                Base64, as printed by openssl rand -base64 32. If not set, the key of the volumes is \
                used, if they have one.""") @Size(min = 1, max = 253) @Nullable String encryptionKeySecret,
        @JsonPropertyDescription("""
                ServiceAccount of the pods that back up and restore, for workload identity. It needs no \
                permissions in Kubernetes.""") @Size(min = 1,
                max = 253) @Nullable String serviceAccountName) {
    private static final String SCHEDULE = "15 * * * *";
    private static final String MAX_AGE = "25h";

    public Backup(@Nullable String schedule, @Nullable Integer keep, @Nullable String maxAge, @Nullable S3 s3,
            @Nullable String persistentVolumeClaim, @Nullable String encryptionKeySecret,
            @Nullable String serviceAccountName) {
        this.schedule = schedule == null ? SCHEDULE : schedule;
        this.keep = keep == null ? 48 : keep;
        this.maxAge = maxAge == null ? MAX_AGE : maxAge;
        this.s3 = s3;
        this.persistentVolumeClaim = persistentVolumeClaim;
        this.encryptionKeySecret = encryptionKeySecret;
        this.serviceAccountName = serviceAccountName;
    }

    /**
     * A bucket.
     *
     * @param bucket its name
     * @param prefix null for the namespace of the cluster
     * @param endpoint null for Amazon S3
     * @param region the region with which requests are signed
     * @param credentialsSecret null for workload identity
     * @param caConfigMap null for the public certificate authorities
     * @param virtualHosted whether the bucket is part of the endpoint's host name; null for false
     * @param kmsKey null for the default encryption of the bucket
     * @param proxy null for direct connections
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record S3(
            @JsonPropertyDescription("Name of an existing bucket.") @Required @Size(
                    min = 3, max = 255) @Pattern("^[A-Za-z0-9._-]+$") String bucket,
            @JsonPropertyDescription("""
                    Folder in the bucket. Backups are stored as PREFIX/NAME/CLUSTER-ID/FILE. If not set, the \
                    namespace of the cluster is used. Clusters with the same name need different \
                    prefixes.""") @Size(max = 512) @Pattern("^[A-Za-z0-9._/=-]*$") @Nullable String prefix,
            @JsonPropertyDescription("""
                    URL of the store, such as https://s3.example.com. If not set, Amazon S3 is \
                    used.""") @Size(max = 512) @Pattern("^https?://[^ @$]+$") @Nullable String endpoint,
            @JsonPropertyDescription("Region of the bucket.") @Size(
                    max = 64) @Pattern("^[A-Za-z0-9_-]+$") @Default(REGION) String region,
            @JsonPropertyDescription("""
                    Name of a Secret with the entries AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. If not \
                    set, the identity of the pod is used.""") @Size(
                    min = 1, max = 253) @Nullable String credentialsSecret,
            @JsonPropertyDescription("""
                    Name of a ConfigMap whose entry ca.crt contains the certificate authorities of the \
                    endpoint. If not set, the public ones are trusted.""") @Size(
                    min = 1, max = 253) @Nullable String caConfigMap,
            @JsonPropertyDescription("""
                    If true, the bucket is put before the host name of the endpoint, and not into the \
                    path.""") @Nullable Boolean virtualHosted,
            @JsonPropertyDescription("""
                    Id or ARN of the KMS key with which the store encrypts new backups. If not set, the \
                    default of the bucket is used.""") @Size(
                    max = 2_048) @Pattern("^[A-Za-z0-9:._/-]+$") @Nullable String kmsKey,
            @JsonPropertyDescription("""
                    HTTP proxy for requests to the store, such as http://proxy.example.com:3128.""") @Size(
                    max = 512) @Pattern("^http://[^ @$/]+:[0-9]+$") @Nullable String proxy) {
        private static final String REGION = "us-east-1";

        public S3(String bucket, @Nullable String prefix, @Nullable String endpoint, @Nullable String region,
                @Nullable String credentialsSecret, @Nullable String caConfigMap,
                @Nullable Boolean virtualHosted, @Nullable String kmsKey, @Nullable String proxy) {
            this.bucket = bucket;
            this.prefix = prefix;
            this.endpoint = endpoint;
            this.region = region == null ? REGION : region;
            this.credentialsSecret = credentialsSecret;
            this.caConfigMap = caConfigMap;
            this.virtualHosted = virtualHosted;
            this.kmsKey = kmsKey;
            this.proxy = proxy;
        }
    }
}
