package dev.synod.crd;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import org.jspecify.annotations.Nullable;

/**
 * The backups of a cluster.
 *
 * @param lastSuccessTime RFC 3339; null before the first backup
 * @param lastName null before the first backup, and if the pod that took it was deleted unobserved
 * @param lastWarning null if that backup had none
 * @param request null without the annotation {@link Annotations#BACKUP_NOW}
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupStatus(
        @JsonPropertyDescription("""
                Time at which the newest backup was complete and \
                verified.""") @Nullable String lastSuccessTime,
        @JsonPropertyDescription("""
                Name of that backup, as spec.bootstrap.restore.backup accepts \
                it.""") @Nullable String lastName,
        @JsonPropertyDescription("""
                What should be corrected, although that backup is good.""") @Nullable String lastWarning,
        @JsonPropertyDescription("""
                The backup that the annotation synod.dev/backup-now requests.""") @Nullable Request request) {
    /** Whether the request with this value has succeeded or failed. */
    public boolean hasEnded(String id) {
        return request != null && request.id().equals(id) && request.state() != State.Running;
    }

    /**
     * A requested backup.
     *
     * @param id the value of the annotation
     * @param state whether it has ended, and how
     * @param message the name of the backup, or why there is none
     */
    public record Request(
            @JsonPropertyDescription("Value of the annotation.") @Required String id,
            @JsonPropertyDescription("Whether the backup has ended, and how.") @Required State state,
            @JsonPropertyDescription("""
                    Name of the backup, or why it failed or waits.""") @Required String message) {}

    /** The state of a requested backup. The names are those in the API. */
    public enum State {
        /** It has not ended, or has not started. */
        Running,
        /** It is stored and verified. */
        Succeeded,
        /** It failed, and is not tried again. */
        Failed
    }
}
