package dev.synod.backup;

import dev.synod.admin.output.Printable;
import java.util.List;

/**
 * The result of a command that has succeeded.
 *
 * @param text the name of the new backup, or a sentence about a restore
 * @param restored whether a volume has the data of a backup
 * @param warnings what a person should correct
 */
record Result(String text, boolean restored, List<String> warnings) {
    /** Kubernetes drops the start of a report with more than 4 KiB. */
    private static final int WARNING_MAX = 1_000;

    Result(String text, boolean restored) {
        this(text, restored, List.of());
    }

    /** The lines that the operator reads. Later releases may only add fields. */
    String fields() {
        String warning = Printable.line(String.join("; ", warnings));
        return "result=%s\nrestored=%s\nwarning=%s\n".formatted(Printable.line(text), restored,
                warning.substring(0, Math.min(warning.length(), WARNING_MAX)));
    }
}
