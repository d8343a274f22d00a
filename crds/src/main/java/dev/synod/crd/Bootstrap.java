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
                greater than those of earlier clusters. If not set, Time is used, but a cluster with an \
                image before release 0.3.0 starts at 1. If set, no cluster is created with such an \
                image.""") @Nullable String firstRevision,
        @JsonPropertyDescription("""
                Creates the cluster from a backup in the store of spec.backup. This has no effect if volumes \
                of the cluster exist, so it can stay in the manifest.""") @Nullable Restore restore) {
    /** The value for the clock in microseconds. */
    public static final String TIME = "Time";
    /** The defaults for a spec without this part. */
    public static final Bootstrap DEFAULT = new Bootstrap(null, null);

    /**
     * The backup from which a new cluster starts.
     *
     * @param backup {@link #LATEST}, or the name of a backup
     * @param ifMissing what happens if the store has no backup
     */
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
                    What to do if the store answers and has no backup of a cluster with this name: Fail \
                    waits for one, Empty creates an empty cluster. An error never creates an empty \
                    cluster.""") @Default("Fail") IfMissing ifMissing) {
        /** The value for the newest backup. */
        public static final String LATEST = "Latest";

        public Restore(@Nullable String backup, @Nullable IfMissing ifMissing) {
            this.backup = backup == null ? LATEST : backup;
            this.ifMissing = ifMissing == null ? IfMissing.Fail : ifMissing;
        }
    }

    /** What happens if there is no backup to restore. The names are those in the API. */
    public enum IfMissing {
        /** The cluster is not created. */
        Fail,
        /** An empty cluster is created. */
        Empty
    }
}
