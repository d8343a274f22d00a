package dev.synod.operator.observe;

import dev.synod.spec.JvmNotices;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What the container of a Job has left as its termination message.
 *
 * @param message the result or the error, for people
 * @param restored whether the volume is known to have the data of a backup
 * @param warning what a person should correct after a success; may be empty
 */
record JobReport(String message, boolean restored, String warning) {
    private static final int MESSAGE_MAX = 1_000;

    JobReport(String message) {
        this(message, false, "");
    }

    /** synod-backup leaves lines of NAME=VALUE after a success, and one line after a failure. */
    static JobReport of(ContainerStateTerminated end) {
        String said = JvmNotices.removeFrom(Objects.requireNonNullElse(end.getMessage(), "")).strip();
        Map<String, String> fields = said.lines().map(line -> line.split("=", 2)).filter(it -> it.length == 2)
                .collect(Collectors.toMap(it -> it[0], it -> it[1], (first, later) -> first));
        String result = fields.get("result");
        if (result != null) {
            return new JobReport(result, "true".equals(fields.get("restored")),
                    fields.getOrDefault("warning", ""));
        }
        if (said.lines().count() != 1 || "OOMKilled".equals(end.getReason())) {
            return new JobReport(ContainerEnd.words("the container", end)); // the end of a log, after a crash
        }
        return new JobReport(said.substring(0, Math.min(said.length(), MESSAGE_MAX)));
    }
}
